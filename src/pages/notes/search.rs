//! Ctrl-K: searches the site's pages, notes, labs and terms.

use crate::base::verbatim::verbatim;
use crate::base::{
    dialog::{Dialog, SiteDialog, use_dialogs},
    dom, fetch,
    lazy::{DownloadFailed, LazyView, wasm_split},
    router::Router,
};
use crate::link::own_notes::{Notes, OwnNotes};
use crate::views::console::field;
use leptos::{either::Either, ev, html, prelude::*};
use lesson::search::{Hit, Library, Passage};
use std::sync::Arc;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement, KeyboardEvent};

/// The most results.
const LIMIT: usize = 12;
/// The most results from your own notes, which come first.
const OWN_LIMIT: usize = 6;

#[component]
pub fn SearchButton() -> impl IntoView {
    let dialogs = use_dialogs();
    let open = move || {
        if untrack(|| dialogs.current().is_none()) {
            dialogs.open(SiteDialog::Search { query: String::new() });
        }
    };

    dom::listen(window(), ev::keydown, move |event| {
        // A prompt with text, or an editor, has used the key itself.
        let key = field::key_event(&event);
        let has_modifier = key.command || key.ctrl && !key.alt && !event.default_prevented();
        if has_modifier && matches!(key.shortcut_key(), Some('k' | 'K')) {
            event.prevent_default();
            open();
        }
    });

    view! {
        <button type="button" class="header-button search-button" on:click=move |_| open()>
            <svg viewBox="0 0 20 20" width="16" height="16" aria-hidden="true">
                <path d="M13 13a6 6 0 1 0-.1.1L18 18" fill="none" stroke="currentColor" stroke-width="1.6" />
            </svg>
            <span>"Search"</span>
            <kbd>"Ctrl K"</kbd>
        </button>
    }
}

#[wasm_split(views, fallible)]
pub(crate) fn lazy_search(query: String) -> LazyView {
    Ok(ViewFn::from(move || view! { <SearchDialog query=query.clone() /> }))
}

#[component]
fn SearchDialog(query: String) -> impl IntoView {
    let router: Router = expect_context();
    let dialogs = use_dialogs();
    let query = RwSignal::new(query);
    let library = LocalResource::new(move || read_library(router.asset("content/search.txt")));

    let hits = Memo::new(move |_| match library.get() {
        Some(Ok(library)) => library.find(&query.read(), LIMIT),
        _ => Vec::new(),
    });
    let own_library = use_own_library();
    let own_hits = Memo::new(move |_| match own_library.get().flatten() {
        Some(library) => library.find(&query.read(), OWN_LIMIT),
        None => Vec::new(),
    });
    let excuse = Memo::new(move |_| match library.get() {
        None => Some("Loading the text of all pages…".to_owned()),
        Some(Err(reason)) => Some(format!("The text of the pages could not be loaded: {reason}.")),
        Some(Ok(_)) if hits.read().is_empty() && own_hits.read().is_empty() => {
            Some("Nothing found. Try fewer or other words, such as quorum, pod or snapshot.".to_owned())
        }
        Some(Ok(_)) => None,
    });

    let field = NodeRef::<html::Input>::new();
    let results = NodeRef::<html::Ul>::new();
    let handle_key = move |event: KeyboardEvent| {
        if field::key_event(&event).is_composing {
            return;
        }

        if event.key() == "Escape" {
            // In a field with text, browsers clear the text by default.
            event.prevent_default();
            dialogs.close();
        } else if let (Some(field), Some(results)) = (field.get_untracked(), results.get_untracked()) {
            walk(&event, &field, &results);
        }
    };

    view! {
        <Dialog
            class="search"
            attr:aria-label="Search the site: search notes and labs"
            on:keydown=handle_key
            on_close=move || dialogs.close()
        >
            <div class="search-line">
                <input
                    {..verbatim()}
                    type="search"
                    aria-label="Search for"
                    placeholder="Search the site"
                    autofocus
                    node_ref=field
                    bind:value=query
                />
                <button type="button" class="button" on:click=move |_| dialogs.close()>"Close"</button>
            </div>
            <p class="visually-hidden" role="status">{move || format!("{} pages found", own_hits.read().len() + hits.read().len())}</p>
            <p class="quiet nothing" hidden=move || excuse.read().is_none()>{excuse}</p>
            <ul node_ref=results>
                {move || own_hits.get().into_iter().map(|hit| view! { <li><Found hit is_own=true /></li> }).collect_view()}
                {move || hits.get().into_iter().map(|hit| view! { <li><Found hit /></li> }).collect_view()}
            </ul>
        </Dialog>
    }
}

async fn read_library(address: String) -> Result<Arc<Library>, String> {
    Ok(Arc::new(Library::read(&fetch::text(&address).await?)))
}

/// The text of your own notes; `None` without any, or without the code that reads them.
fn use_own_library() -> LocalResource<Option<Arc<Library>>> {
    let own_notes: OwnNotes = expect_context();
    LocalResource::new(move || {
        let all = own_notes.all();
        async move {
            all.first()?;
            let passages = read_passages(all).await.ok()?.await;
            Some(Arc::new(Library::read(&lesson::search::write(&passages))))
        }
    })
}

type Reading = std::pin::Pin<Box<dyn Future<Output = Vec<Passage>>>>;

#[wasm_split(author, fallible)]
fn read_passages(all: Vec<Arc<Notes>>) -> Result<Reading, DownloadFailed> {
    Ok(Box::pin(async move {
        let mut passages = Vec::new();
        for notes in all {
            for outline in notes.outlines().await {
                passages.extend(tutorial::notes::passages(&outline.path, &outline.sections, &notes.library));
            }
        }
        passages
    }))
}

/// Enter in the field opens the first page, and the arrow keys move between the field and the results.
fn walk(event: &KeyboardEvent, field: &Element, results: &Element) {
    let links = dom::all(results, "a");
    let stops: Vec<&Element> = std::iter::once(field).chain(&links).collect();
    let focused = document().active_element();
    let place = stops.iter().position(|stop| Some(*stop) == focused.as_ref());

    let next = match event.key().as_str() {
        "ArrowDown" => place.unwrap_or(0) + 1,
        "ArrowUp" => place.unwrap_or(0).saturating_sub(1),
        "Enter" if place == Some(0) => {
            if let Some(first) = links.first().and_then(Element::dyn_ref::<HtmlElement>) {
                event.prevent_default();
                first.click();
            }
            return;
        }
        _ => return,
    };
    event.prevent_default();
    if let Some(stop) = stops.get(next) {
        dom::focus_element(stop);
    }
}

/// A search result: a page with a link to the matching passage, or a term with its explanation.
#[component]
fn Found(hit: Hit, #[prop(optional)] is_own: bool) -> impl IntoView {
    let router: Router = expect_context();
    let dialogs = use_dialogs();
    let Hit { passage, sentence } = hit;

    let kind = match passage.page.as_deref().map(|page| page.split_once('/')) {
        _ if is_own => Some("Your notes"),
        None => Some("Term"),
        Some(Some(("notes", _))) => None,
        Some(Some(("labs", _))) => Some("Lab"),
        Some(Some(("tracks", _))) => Some("Track"),
        Some(_) => Some("Page"),
    };
    let anchor = if passage.anchor.is_empty() || is_own { passage.anchor } else { format!("#{}", passage.anchor) };
    let highlight = |(words, is_match): (String, bool)| match is_match {
        true => Either::Left(view! { <mark>{words}</mark> }),
        false => Either::Right(words),
    };
    let summary = view! {
        <strong>{passage.title}</strong>
        {(!passage.heading.is_empty()).then(|| view! { <span class="heading">{passage.heading}</span> })}
        {kind.map(|kind| view! { <em class="kind">{kind}</em> })}
        <span class="sentence">{sentence.into_iter().map(highlight).collect_view()}</span>
    };

    match passage.page.map(|page| router.asset(&page) + &anchor) {
        Some(address) => Either::Left(view! { <a href=address on:click=move |_| dialogs.close()>{summary}</a> }),
        None => Either::Right(view! { <div class="term">{summary}</div> }),
    }
}
