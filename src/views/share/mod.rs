//! Shares the session as a link or a file, and restores the saved one.

pub mod snippet;

use crate::base::{
    dialog::{SiteDialog, opened_dialog, use_dialogs},
    dom,
    lazy::LazyView,
    paint,
    router::Router,
};
use crate::link::{
    opening::{ACCEPT, Chosen},
    session, store,
    world_link::ShareFacet,
};
use leptos::prelude::*;
use snippet::SessionSnippet;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use wasm_split_helpers::wasm_split;
use web_sys::{Event, HtmlInputElement, HtmlTextAreaElement};

/// The name of a session's file.
pub const FILE: &str = "kubarium-session.txt";

#[component]
pub fn ShareButton() -> impl IntoView {
    let dialogs = use_dialogs();
    view! {
        <button
            type="button"
            class="icon-button new-cluster shares"
            aria-label="Share"
            title="Share: this session as a link or a file"
            on:click=move |_| dialogs.open(SiteDialog::Share)
        >
            <svg viewBox="0 0 20 20" width="16" height="16" aria-hidden="true">
                <path d="M10 12V3M6.5 6 10 2.5 13.5 6M5 9.5H4v7.5h12V9.5h-1" fill="none" stroke="currentColor" stroke-width="1.6" />
            </svg>
            <span>"Share"</span>
        </button>
    }
}

/// A text in a field, and the button that copies it. `what` names it, and the result appears in `said`.
#[component]
pub fn CopyField(text: String, what: &'static str, label: &'static str, said: RwSignal<String>) -> impl IntoView {
    let row = NodeRef::<leptos::html::Div>::new();
    let copied = text.clone();
    let copy = move |_| {
        let Some(clipboard) = dom::window().map(|window| window.navigator().clipboard()) else { return };
        // A page that is served without HTTPS has no clipboard.
        let copying = (!clipboard.is_undefined()).then(|| JsFuture::from(clipboard.write_text(&copied)));
        spawn_local(async move {
            if let Some(copying) = copying
                && copying.await.is_ok()
            {
                return said.set(format!("The {what} is copied."));
            }
            // If the browser refuses, the reader can still copy the text by hand.
            if let Some(field) = row.get_untracked().and_then(|row| row.first_element_child()) {
                dom::focus_element(&field);
                field.dyn_ref().into_iter().for_each(HtmlInputElement::select);
                field.dyn_ref().into_iter().for_each(HtmlTextAreaElement::select);
            }
            said.set(format!(
                "The browser did not allow the page to copy the {what}. It is selected: press Ctrl-C to copy it."
            ));
        });
    };
    let field = if text.contains('\n') {
        view! { <textarea readonly rows="3" wrap="off" aria-label=label>{text}</textarea> }.into_any()
    } else {
        view! { <input type="text" readonly aria-label=label value=text /> }.into_any()
    };
    view! {
        <div class="share-link" node_ref=row>
            {field}
            <button type="button" class="button primary" on:click=copy>{format!("Copy the {what}")}</button>
        </div>
    }
}

#[wasm_split(views, fallible)]
pub fn lazy_share() -> LazyView {
    Ok(ViewFn::from(Share))
}

/// The dialog, which opens when it is created.
#[component]
fn Share() -> impl IntoView {
    let world = ShareFacet::from_context();
    let router: Router = expect_context();
    let dialogs = use_dialogs();
    let dialog = opened_dialog();
    let close = move || {
        if let Some(dialog) = dialog.get_untracked() {
            dialog.close();
        }
    };
    let said = RwSignal::new(String::new());
    let link = session::to_link(&world.session()).map(|text| router.with_fragment(&world.moment(), &text));
    let opened = move |result: Result<(), String>| match result {
        Ok(()) => close(),
        Err(reason) => said.set(format!("The session could not be opened: {reason}.")),
    };
    let choose = move |event: Event| {
        let chosen = Chosen::of(&event);
        spawn_local(async move {
            match async { chosen.await?.open(*world).await }.await {
                Ok(None) => close(),
                Ok(Some(words)) => said.set(words),
                Err(reason) => said.set(format!("The file could not be opened: {reason}.")),
            }
        });
    };
    let keep = move || paint::download(FILE, &session::to_text(&world.session()));
    let snippet = link.clone().ok().map(|link| view! { <SessionSnippet link said /> });
    let link = match link {
        Ok(text) => view! { <CopyField text what="link" label="Link to this session" said /> }.into_any(),
        Err(reason) => {
            view! { <p>{format!("There is no link: {reason}. You can still share the session as a file.")}</p> }
                .into_any()
        }
    };
    let put_aside = world.aside().map(|aside| {
        let old = aside.clone();
        let words = match aside.entry.inputs {
            1 => "It holds one input.".to_owned(),
            count => format!("It holds {count} inputs."),
        };
        view! {
            <h3>"The session that was put aside"</h3>
            <p class="quiet">{words}</p>
            <div class="actions">
                <button type="button" class="button" on:click=move |_| opened(world.open_stored(aside.clone()))>"Bring it back"</button>
                <button
                    type="button"
                    class="button"
                    on:click=move |_| paint::download(FILE, &old.to_text())
                >
                    "Download it"
                </button>
            </div>
        }
        .into_any()
    });
    view! {
        <dialog class="search share" aria-labelledby="share" node_ref=dialog on:close=move |_: Event| dialogs.close()>
            <h2 id="share">"Share this session"</h2>
            <p class="quiet">
                "A session contains a random seed and everything that you typed and did. Anyone who opens it replays your inputs, and gets exactly this cluster. After an update of the site, the results can differ: to keep your files and objects, export them in Your clusters."
            </p>
            {world.is_cut().then(|| view! { <p role="alert">"This session has reached its limit, so your latest inputs are missing from the link and the file."</p> })}
            {link}
            {world.playback.story.with_untracked(Option::is_some).then(|| {
                view! { <p class="quiet">"The link opens the replay at the step that is shown now, with diagram and caption on the whole page."</p> }
            })}
            <div class="actions">
                <button type="button" class="button" on:click=move |_| keep()>"Download it as a file"</button>
                <label class="button file-button">
                    "Open a file" <input type="file" accept=ACCEPT class="visually-hidden" on:change=choose />
                </label>
            </div>
            {snippet}
            {put_aside}
            <p role="status">{move || said.get()}</p>
            <div class="actions">
                {store::is_lasting().then(|| view! {
                    <button type="button" class="button" on:click=move |_| dialogs.open(SiteDialog::Clusters)>"Your clusters"</button>
                })}
                <button type="button" class="button" on:click=move |_| close()>"Close"</button>
            </div>
        </dialog>
    }
}
