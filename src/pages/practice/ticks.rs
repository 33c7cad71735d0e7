//! Draws a tick on each item of the goal that is reached.

use crate::base::{
    dom,
    paint::{Create, el},
};
use web_sys::Element;

/// The section of the page with the goal.
pub fn section() -> Option<Element> {
    dom::document()?.query_selector(".goal").ok()?
}

/// The items of the goal that the page shows.
pub fn items() -> Vec<Element> {
    items_in(".prose:not([hidden])")
}

/// The items in the goal's text with this selector. A goal without a list is a single item.
pub fn items_in(text: &str) -> Vec<Element> {
    let Some(goal) = section() else { return Vec::new() };
    let items = dom::all(&goal, &format!("{text} > :is(ul, ol) > li"));
    if items.is_empty() { dom::all(&goal, &format!("{text} > p")) } else { items }
}

/// An item without a mark is not reached.
pub fn draw(marks: &[bool]) {
    for (at, item) in items().iter().enumerate() {
        match (dom::query(item, ".tick"), marks.get(at) == Some(&true)) {
            (Some(tick), false) => tick.remove(),
            (None, true) => {
                el("span", "tick").with("role", "img").with("aria-label", "Reached").text("✓").add_to(item);
            }
            _ => {}
        }
    }
}
