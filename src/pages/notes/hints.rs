//! Reveals hints one at a time. The static page lists all of them.

use crate::base::{dom, paint::el};
use crate::pages::notes::all;
use std::cell::Cell;
use web_sys::{Element, Event};

/// Hides the hints of a section behind a button that shows the next one.
pub fn build(section: &Element) {
    let hints = all(section, "ol > li");
    for hint in &hints {
        dom::set(hint, "hidden", "");
    }
    // Screen readers announce a hint when it appears.
    if let Some(list) = hints.first().and_then(|hint| hint.parent_element()) {
        dom::set(&list, "aria-live", "polite");
    }
    let Some(button) = el("button", "button").with("type", "button").text("Show a hint").add_to(section) else {
        return;
    };
    let shown = Cell::new(0);
    let this = button.clone();
    dom::listen(&button, "click", move |_: Event| {
        if let Some(hint) = hints.get(shown.get()) {
            let _ = hint.remove_attribute("hidden");
            shown.set(shown.get() + 1);
        }
        if shown.get() < hints.len() {
            this.set_text_content(Some("Show another hint"));
        } else {
            // Removing the button would lose the focus.
            dom::set(&this, "aria-disabled", "true");
            this.set_text_content(Some("That was the last hint"));
        }
    });
}
