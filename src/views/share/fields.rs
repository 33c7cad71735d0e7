//! The controls by which text and files leave and enter a dialog.

use crate::link::opening::ACCEPT;
use leptos::{either::Either, html, prelude::*, task::spawn_local};
use wasm_bindgen_futures::JsFuture;
use web_sys::Event;

/// A text in a field, and the button that copies it.
#[component]
pub fn CopyField(
    /// Its first value decides whether the field has several lines.
    #[prop(into)]
    text: Signal<String>,
    /// What the button and the messages call the text, such as "link".
    what: &'static str,
    /// The accessible name of the field.
    label: &'static str,
    /// Gets a sentence about the result.
    said: RwSignal<String>,
) -> impl IntoView {
    let line = NodeRef::<html::Input>::new();
    let lines = NodeRef::<html::Textarea>::new();

    // The dialog may have closed by the time that the browser refuses.
    let select = move || {
        if let Some(line) = line.try_get_untracked().flatten() {
            let _ = line.focus();
            line.select();
        }
        if let Some(lines) = lines.try_get_untracked().flatten() {
            let _ = lines.focus();
            lines.select();
        }
    };
    let copy = move |_| {
        // Otherwise, a second press would change nothing that you can see or hear.
        said.set(String::new());
        let clipboard = window().navigator().clipboard();
        // A page that is served without HTTPS has no clipboard.
        let copying = (!clipboard.is_undefined()).then(|| JsFuture::from(clipboard.write_text(&text.get_untracked())));
        spawn_local(async move {
            if let Some(copying) = copying
                && copying.await.is_ok()
            {
                return said.set(format!("The {what} is copied."));
            }
            select();
            said.set(format!(
                "The browser did not allow the page to copy the {what}. It is selected: press Ctrl-C to copy it."
            ));
        });
    };

    let field = if text.with_untracked(|text| text.contains('\n')) {
        Either::Left(view! {
            <textarea readonly rows="3" wrap="off" aria-label=label node_ref=lines prop:value=text></textarea>
        })
    } else {
        Either::Right(view! { <input type="text" readonly aria-label=label node_ref=line value=text /> })
    };
    view! {
        <div class="share-link">
            {field}
            <button type="button" class="button primary" on:click=copy>{format!("Copy the {what}")}</button>
        </div>
    }
}

/// A button that lets the visitor choose a session, a backup or another file that the site can open.
#[component]
pub fn FileButton(
    /// Gets the `change` event, from which `Chosen::of` reads the file.
    on_change: impl Fn(Event) + 'static,
    children: Children,
) -> impl IntoView {
    view! {
        <label class="button file-button">
            {children()}
            <input type="file" accept=ACCEPT class="visually-hidden" on:change=on_change />
        </label>
    }
}
