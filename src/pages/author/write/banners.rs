//! The banners above the editor: where its text comes from, and which other drafts there are.

use super::draft::{Draft, Standing};
use leptos::{either::EitherOf3, prelude::*};
use tutorial::foreign;

/// The most other drafts that are offered at a time.
const OTHERS_MAX: usize = 3;

/// Says if the text is not the author's stored draft, and offers the other drafts.
#[component]
pub fn Banners(
    draft: Draft,
    /// Called when a pressed button disappears with its banner.
    #[prop(into)]
    on_replaced: Callback<()>,
) -> impl IntoView {
    let standing = move || match draft.standing.get() {
        Standing::Stored => EitherOf3::A(()),
        Standing::Unstored => EitherOf3::B(view! {
            <p class="banner failed">"This browser cannot store your draft. Download it before you close the page."</p>
        }),
        Standing::Foreign(origin) => EitherOf3::C(view! { <ForeignText draft origin on_replaced /> }),
    };

    view! {
        <section aria-label="About this text" aria-live="polite">
            <Show when=move || !draft.refusal.read().is_empty()>
                <p class="banner failed">{draft.refusal}</p>
            </Show>
            <Show when=move || !draft.imported.read().is_empty()>
                <p class="banner">{draft.imported}</p>
            </Show>
            {standing}
            <For each=move || draft.others.get().into_iter().take(OTHERS_MAX) key=String::clone let:text>
                <OtherDraft draft text on_replaced />
            </For>
        </section>
    }
}

/// Asks what to do with a text from a link or a file.
#[component]
fn ForeignText(draft: Draft, origin: &'static str, on_replaced: Callback<()>) -> impl IntoView {
    let keep = move |_| {
        draft.keep();
        on_replaced.run(());
    };
    let go_back = move |_| {
        draft.go_back();
        on_replaced.run(());
    };

    view! {
        <div class="banner">
            <p>"This text comes from " {origin} ". Your own draft is unchanged, and edits here are not stored."</p>
            <div class="actions">
                <button type="button" class="button small" on:click=keep>"Replace my draft with it"</button>
                <button type="button" class="button small" on:click=go_back>"Return to my draft"</button>
            </div>
        </div>
    }
}

/// Offers a draft from another tab or an import.
#[component]
fn OtherDraft(draft: Draft, text: String, on_replaced: Callback<()>) -> impl IntoView {
    let title = foreign::written(&text).map_or(String::new(), |lab| format!("“{}”, ", lab.title));
    let sentence = format!("You have another draft ({title}{} characters). Both are kept.", text.chars().count());
    let text = StoredValue::new(text);
    let is_confirming = RwSignal::new(false);

    let open = move |_| {
        draft.turn_to(&text.get_value());
        on_replaced.run(());
    };
    let delete = move |_| {
        if is_confirming.get_untracked() {
            draft.delete(&text.get_value());
            on_replaced.run(());
        } else {
            is_confirming.set(true);
        }
    };

    view! {
        <div class="banner">
            <p>{sentence}</p>
            <div class="actions">
                <button type="button" class="button small" on:click=open>"Open the other draft"</button>
                <button type="button" class="button small" on:click=delete>
                    {move || if is_confirming.get() { "Yes, delete it" } else { "Delete the other draft" }}
                </button>
            </div>
        </div>
    }
}
