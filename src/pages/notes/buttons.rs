//! The buttons beside commands. They take the commands as they are shown, so they also work in a text without data, and
//! with the values of a lab filled in.

use crate::base::{
    clipboard, dom,
    island::{Mount, Place},
    layout::{Layout, Pane},
    lazy::{Lazy, use_downloads},
};
use crate::link::world_link::NoteFacet;
use crate::views::console::lazy_explanation;
use leptos::{ev, prelude::*, task::spawn_local};
use std::time::Duration;

/// How long a button shows whether it has copied.
const RESULT_SHOWN: Duration = Duration::from_secs(2);
const COPY: &str = "Copy";

/// Adds the buttons to all commands below `root` that are not run blocks.
#[component]
pub fn CommandButtons(root: Place) -> impl IntoView {
    let written = root.all(".copy-button").into_iter().map(|button| view! { <WrittenCopyButton button /> });
    let beside_commands = root.all(".commands").into_iter().map(|block| {
        view! { <Mount at=block><CopyButton block /><ExplainButton block /></Mount> }
    });
    let beside_solutions = root.all(".typed").into_iter().map(|block| {
        view! { <Mount at=block><PutButton block /><ExplainButton block /></Mount> }
    });
    (written.collect_view(), beside_commands.collect_view(), beside_solutions.collect_view())
}

/// Copies the commands of a block.
#[component]
pub fn CopyButton(block: Place) -> impl IntoView {
    let label = RwSignal::new(COPY);
    view! {
        <button type="button" class="button small copy-button" on:click=move |_| copy(commands(block), label)>
            {label}
        </button>
    }
}

/// Makes a button work that is part of the markup, beside its commands.
#[component]
fn WrittenCopyButton(button: Place) -> impl IntoView {
    let label = RwSignal::new(COPY);
    if let Some(block) = button.element().parent_element().map(Place::new) {
        dom::listen(button.element(), ev::click, move |_| copy(commands(block), label));
    }
    view! { <Mount at=button replace=true>{label}</Mount> }
}

/// Puts the commands of a block at the prompt, without running them.
#[component]
fn PutButton(block: Place) -> impl IntoView {
    let world = NoteFacet::from_context();
    let layout: Layout = expect_context();
    let put = move |_| {
        layout.reveal(Pane::Console);
        world.draft.set(Some(commands(block)));
    };
    view! { <button type="button" class="button small put-button" on:click=put>"Put into the console"</button> }
}

/// Opens and closes the explanation of its block.
#[component]
pub fn ExplainButton(block: Place) -> impl IntoView {
    let downloads = use_downloads();
    let is_open = RwSignal::new(false);
    let toggle = move |_| {
        is_open.update(|is_open| *is_open = !*is_open);
        downloads.start_background();
    };
    view! {
        <button
            type="button"
            class="button small explain-button"
            aria-expanded=move || is_open.get().to_string()
            on:click=toggle
        >
            "Explain"
        </button>
        <Show when=move || is_open.get()>
            <Mount at=block.find("pre").unwrap_or(block) after=true>
                <Lazy view=move || lazy_explanation(commands(block)) fallback=|| () />
            </Mount>
        </Show>
    }
}

/// The commands of a block, as they are shown.
pub fn commands(block: Place) -> String {
    dom::query(&block.element(), "code").and_then(|code| code.text_content()).unwrap_or_default()
}

/// Copies a text, and shows the result in `label` for a moment.
fn copy(text: String, label: RwSignal<&'static str>) {
    let copying = clipboard::copy(&text);
    spawn_local(async move {
        label.try_set(if copying.await { "Copied" } else { "Not allowed" });
        set_timeout(move || _ = label.try_set(COPY), RESULT_SHOWN);
    });
}
