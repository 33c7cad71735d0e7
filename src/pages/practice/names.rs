//! The names in a task, which a click copies.

use crate::base::paint::{Create, el};
use crate::base::{clipboard, dom};
use crate::views::console::type_on_after_click;
use crate::views::hooks::{closest, in_next_frame};
use leptos::{ev, prelude::*, task::spawn_local};
use web_sys::{Element, MouseEvent};

pub const INVITATION: &str = "Click a name to copy it.";
const CONFIRMATION_MS: i32 = 2_000;

/// Copies the name that you have clicked, if it is one, and says so there and in `status`.
pub fn copy_name(event: &MouseEvent, status: RwSignal<String>) {
    let Some(button) = closest(event, ".copyable") else { return };
    let Some(name) = button.text_content() else { return };
    let copying = clipboard::copy(&name);
    spawn_local(async move {
        let is_copied = copying.await;
        let text = if is_copied { format!("Copied: {name}") } else { "The browser does not allow copying.".into() };
        status.try_set(text);

        // The status can be out of view. The stylesheet shows this title above the name.
        dom::set(&button, "title", if is_copied { "Copied" } else { "Not copied" });
        dom::after(CONFIRMATION_MS, move || dom::set(&button, "title", "Copy"));
    });
    type_on_after_click();
}

/// Turns the names in some parts of the page into buttons, and says what you have copied. Its card announces that.
#[component]
pub fn CopyableNames(
    /// A selector for those parts.
    within: &'static str,
) -> impl IntoView {
    let status = RwSignal::new(String::new());
    dom::listen(document(), ev::click, move |event| copy_name(&event, status));

    in_next_frame(move || {
        let Some(page) = document().document_element() else { return };
        for code in dom::all(&page, &format!(":is({within}) code:not(pre *, a *, button *, [role='button'] *)")) {
            put_into_button(&code);
        }
        if dom::query(&page, ".copyable").is_some() {
            status.set(INVITATION.to_owned());
        }
    });
    view! { <p class="quiet exam-said" role="status" aria-live="off">{status}</p> }
}

fn put_into_button(code: &Element) {
    let button = el("button", "copyable").build().expect("a page can create a <button>");
    dom::set(&button, "type", "button");
    dom::set(&button, "title", "Copy");
    _ = code.before_with_node_1(&button);
    _ = button.append_child(code);
}
