//! Ctrl-K: searches the site's pages, notes, labs and terms.

use crate::base::{
    dialog::{SiteDialog, opened_dialog, use_dialogs},
    dom, fetch,
    lazy::LazyView,
    router::Router,
};
use crate::link::catalog::Loaded;
use crate::views::console::PROMPT;
use leptos::prelude::*;
use lesson::search::{Hit, Library};
use std::sync::Arc;
use wasm_bindgen::JsCast;
use wasm_split_helpers::wasm_split;
use web_sys::{Event, HtmlElement, KeyboardEvent};

/// The most results.
const LIMIT: usize = 12;

#[component]
pub fn SearchButton() -> impl IntoView {
    let dialogs = use_dialogs();
    let open = move || {
        if untrack(|| dialogs.current().is_none()) {
            dialogs.open(SiteDialog::Search);
        }
    };
    if let Some(window) = dom::window() {
        dom::listen(&window, "keydown", move |event: KeyboardEvent| {
            // At the prompt, Ctrl-K belongs to the shell.
            let at_prompt =
                || dom::document().and_then(|page| page.active_element()).is_some_and(|at| at.id() == PROMPT);
            let asks = event.meta_key() || event.ctrl_key() && !at_prompt();
            if asks && event.key().eq_ignore_ascii_case("k") {
                event.prevent_default();
                open();
            }
        });
    }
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
pub fn lazy_search() -> LazyView {
    Ok(ViewFn::from(Search))
}

/// The search dialog, which opens when it is created.
#[component]
fn Search() -> impl IntoView {
    let router: Router = expect_context();
    let dialogs = use_dialogs();
    let dialog = opened_dialog();
    let query = RwSignal::new(String::new());
    let library: RwSignal<Loaded<Arc<Library>>> = RwSignal::new(Loaded::Loading);
    let address = router.asset("content/search.txt");
    wasm_bindgen_futures::spawn_local(async move {
        let found = fetch::text(&address).await;
        library.set(found.map_or_else(Loaded::Failed, |text| Loaded::Here(Arc::new(Library::read(&text)))));
    });
    let close = move || {
        if let Some(dialog) = dialog.get_untracked() {
            dialog.close();
        }
    };
    let hits = Memo::new(move |_| {
        let query = query.get();
        library.with(|library| match library {
            Loaded::Here(library) => library.find(&query, LIMIT),
            _ => Vec::new(),
        })
    });
    // Enter opens the first page, and the arrow keys move between the field and the results.
    let walk = move |event: KeyboardEvent| {
        let step: isize = match &*event.key() {
            "ArrowDown" => 1,
            "ArrowUp" => -1,
            "Enter" => 0,
            // In a field with text, browsers clear the text by default.
            "Escape" => {
                event.prevent_default();
                return close();
            }
            _ => return,
        };
        let Some(dialog) = dialog.get_untracked() else { return };
        let stops = dom::all(&dialog, "input, li a");
        let focused = dom::document().and_then(|page| page.active_element());
        let at = stops.iter().position(|stop| Some(stop) == focused.as_ref()).unwrap_or(0);
        if step == 0 {
            // Links and buttons handle Enter themselves.
            if focused.as_ref() == stops.first()
                && let Some(first) = stops.get(1).and_then(|first| first.dyn_ref::<HtmlElement>())
            {
                event.prevent_default();
                first.click();
            }
            return;
        }
        event.prevent_default();
        if let Some(stop) = stops.get(at.saturating_add_signed(step)) {
            dom::focus_element(stop);
        }
    };
    let state = move || {
        library.with(|library| match library {
            Loaded::Loading => "Loading the text of all pages…".to_owned(),
            Loaded::Failed(reason) => format!("The text of the pages could not be loaded: {reason}."),
            Loaded::Here(_) if hits.with(Vec::is_empty) => {
                "Nothing found. Try fewer or other words, such as quorum, pod or snapshot.".to_owned()
            }
            Loaded::Here(_) => String::new(),
        })
    };
    view! {
        <dialog
            class="search"
            aria-label="Search the site: search notes and labs"
            node_ref=dialog
            on:close=move |_: Event| dialogs.close()
            on:keydown=walk
        >
            <div class="search-line">
                <input
                    type="search"
                    aria-label="Search for"
                    placeholder="Search the site"
                    autofocus
                    prop:value=move || query.get()
                    on:input=move |event| query.set(event_target_value(&event))
                />
                <button type="button" class="button" on:click=move |_| close()>"Close"</button>
            </div>
            <p class="visually-hidden" role="status">
                {move || format!("{} pages found", hits.with(Vec::len))}
            </p>
            <p class="quiet nothing" hidden=move || state().is_empty()>{state}</p>
            <ul>{move || hits.get().into_iter().map(|hit| found(router, hit, close)).collect_view()}</ul>
        </dialog>
    }
}

/// A search result: a page with a link to the matching passage, or a term with its explanation.
fn found(router: Router, hit: Hit, close: impl Fn() + Copy + 'static) -> impl IntoView {
    let Hit { passage, sentence } = hit;
    let page = passage.page.map(|page| {
        let anchor = if passage.anchor.is_empty() { String::new() } else { format!("#{}", passage.anchor) };
        let kind = match page.split_once('/') {
            Some(("notes", _)) => None,
            Some(("labs", _)) => Some("Lab"),
            Some(("tracks", _)) => Some("Track"),
            _ => Some("Page"),
        };
        (kind, router.asset(&page) + &anchor)
    });
    let kind = page.as_ref().map_or(Some("Term"), |(kind, _)| *kind);
    let words = view! {
        <strong>{passage.title}</strong>
        {(!passage.heading.is_empty()).then(|| view! { <span class="heading">{passage.heading}</span> })}
        {kind.map(|kind| view! { <em class="kind">{kind}</em> })}
        <span class="sentence">
            {sentence.into_iter().map(|(part, is_found)| {
                if is_found { view! { <mark>{part}</mark> }.into_any() } else { part.into_any() }
            }).collect_view()}
        </span>
    };
    match page {
        Some((_, address)) => view! { <li><a href=address on:click=move |_| close()>{words}</a></li> }.into_any(),
        None => view! { <li><div class="term">{words}</div></li> }.into_any(),
    }
}
