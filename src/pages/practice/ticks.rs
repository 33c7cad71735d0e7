//! Draws a tick on each item of the goal that is reached.

use crate::base::{dom, paint::el};
use web_sys::Element;

/// The items of the goal on the page. A goal without a list is a single item.
pub fn items() -> Vec<Element> {
    let Some(goal) = dom::document().and_then(|page| page.query_selector(".goal").ok().flatten()) else {
        return Vec::new();
    };
    let items = dom::all(&goal, ".prose > :is(ul, ol) > li");
    if items.is_empty() { dom::all(&goal, ".prose > p") } else { items }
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
