//! The first page of the notes: the ways to add some, and those that are stored.

use super::PageTitle;
use crate::base::verbatim::verbatim;
use crate::base::{route::Route, router::Router};
use crate::link::own_notes::{Notes, OwnNotes};
use crate::link::store::{
    self,
    notes::{Bundle, Content, free_name},
};
use crate::views::files::Hub;
use leptos::{prelude::*, task::spawn_local};
use lesson::site::YOUR_NOTES;
use page::words::count;
use std::sync::Arc;
use tutorial::notes::{Address, hosted::Entrance, intake};

/// The key of a pasted text that is not opened yet.
const PASTED: &str = "kubarium.pasted-notes";

#[component]
pub fn Start(notes: Arc<Notes>) -> impl IntoView {
    let hub: Hub = expect_context();
    let rows = notes.bundles.iter().map(|bundle| row(&notes, bundle)).collect_view();
    // A served folder can arrive after the stored notes.
    let entrance = expect_context::<OwnNotes>().entrance;
    let hosted = move || {
        let Entrance { href, title, .. } = entrance.get()?;
        let title = title.unwrap_or_else(|| "Beside the lessons".to_owned());
        Some(view! { <li><div><a href=href dir="auto">{title}</a><p class="quiet">"Part of this site"</p></div></li> })
    };
    let has_stored = !notes.bundles.is_empty();
    let is_empty = move || !has_stored && entrance.read().is_none();

    view! {
        <div class="note">
            <PageTitle words=YOUR_NOTES.title.to_owned() />
            <p class="summary">
                "Open the notes from any course beside the cluster. Their commands become buttons, and outdated ones are marked. "
                <a href=Address::Example.href()>"See an example"</a>
            </p>
            <ul class="own-list" aria-label="Stored notes" hidden=is_empty>{hosted}{rows}</ul>
            <div class="own-drop">
                <p><strong>"Drop Markdown or text files, a folder or an archive"</strong></p>
                <div class="actions">
                    <button type="button" class="button" class:primary=is_empty on:click=move |_| hub.choose_notes(false)>
                        "Choose files"
                    </button>
                    <button type="button" class="button" on:click=move |_| hub.choose_notes(true)>"Choose a folder"</button>
                </div>
                <p class="quiet">"They replace earlier ones with the same name. A folder can have 10,000 files and 256 MiB, an archive 64 MiB."</p>
            </div>
            <Paste />
        </div>
    }
}

fn row(notes: &Notes, bundle: &Bundle) -> impl IntoView + use<> {
    let name = bundle.name.clone();
    let pages: usize = notes.library.notes_in(&name).len();
    let pictures = count(bundle.pictures.len() as u32, "picture");
    let (title, about) = match (notes.text(&name), pages, bundle.pictures.len()) {
        (Some(_), ..) => (notes.title(&name), name.clone()),
        (None, 0, 0) => (name.clone(), count(bundle.texts.len() as u32, "file")),
        (None, 0, _) => (name.clone(), pictures),
        (None, _, 0) => (name.clone(), count(pages as u32, "note")),
        (None, ..) => (name.clone(), format!("{}, {pictures}", count(pages as u32, "note"))),
    };
    let href = (pages > 0 || notes.text(&name).is_some()).then(|| Address::of(&name).href());

    view! {
        <li>
            <div><a href=href dir="auto">{title}</a><p class="quiet">{about}</p></div>
            <Remove name />
        </li>
    }
}

/// Asks first, because pasted notes may have no other copy.
#[component]
fn Remove(name: String) -> impl IntoView {
    let name = StoredValue::new(name);
    let is_asking = RwSignal::new(false);
    let failure = RwSignal::new(None::<String>);

    let toggle = move |_| is_asking.update(|is_asking| *is_asking = !*is_asking);
    let remove = move |_| {
        let name = name.get_value();
        spawn_local(async move {
            match store::get().remove_notes(&name).await {
                Ok(()) => store::announce(),
                Err(trouble) => _ = failure.try_set(Some(format!("Nothing was removed: {}.", String::from(trouble)))),
            }
        });
    };
    let words = move || if is_asking.get() { "Keep" } else { "Remove" };

    view! {
        <button
            type="button"
            class="button small"
            aria-label=move || format!("{} {}", words(), name.get_value())
            on:click=toggle
        >
            {words}
        </button>
        <Show when=move || is_asking.get()>
            <button type="button" class="button small danger" on:click=remove>"Remove from this browser"</button>
        </Show>
        {move || failure.get().map(|words| view! { <p role="alert">{words}</p> })}
    }
}

/// Stores a text as a new note, and opens it. Unlike a file, it replaces none, so its name may get a number.
///
/// # Errors
/// Why the browser has not stored it, as the end of a sentence.
pub async fn add_text(router: Router, name: &str, text: String) -> Result<(), String> {
    let name = free_name(name, &store::get().notes().await?);
    store::get().add_notes([(name.clone(), Content::Text(text))].into_iter()).await?;
    store::announce();
    router.go_to_fragment(&Route::YourNotes, &Address::of(&name).fragment());
    Ok(())
}

#[component]
fn Paste() -> impl IntoView {
    let router: Router = expect_context();
    let text = RwSignal::new(store::scratch(PASTED));
    Effect::new(move || store::set_scratch(PASTED, &text.read()));
    let failure = RwSignal::new(None::<String>);

    let open = move |event: web_sys::SubmitEvent| {
        event.prevent_default();
        let text = text.get_untracked();
        spawn_local(async move {
            let stored = async {
                let name = intake::name_of_pasted(&text).map_err(|refusal| refusal.to_string())?;
                add_text(router, &name, text).await
            };
            match stored.await {
                Ok(()) => store::set_scratch(PASTED, ""),
                Err(reason) => _ = failure.try_set(Some(format!("Nothing was added: {reason}."))),
            }
        });
    };

    view! {
        <form class="own-paste" on:submit=open>
            <label for="pasted-notes">"Or paste your notes"</label>
            <textarea
                {..verbatim()}
                id="pasted-notes"
                rows="3"
                required
                prop:value=text
                on:input=move |event| text.set(event_target_value(&event))
            ></textarea>
            <button class="button">"Open the text"</button>
            {move || failure.get().map(|words| view! { <p role="alert">{words}</p> })}
        </form>
    }
}
