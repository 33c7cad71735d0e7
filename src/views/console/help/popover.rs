//! The menu and the explanation lie above the page, because a low console has no room for them.

use crate::base::dom;
use leptos::prelude::document;
use web_sys::{Element, HtmlElement};

/// Puts a popover above or below its anchor, where the window has more room.
pub fn place(popover: &HtmlElement, anchor: &Element) {
    let Some(page) = document().document_element() else { return };
    let (anchor, height) = (anchor.get_bounding_client_rect(), f64::from(page.client_height()));
    let is_above = anchor.top() > height - anchor.bottom();

    dom::set(popover, "data-side", if is_above { "above" } else { "below" });
    for (name, pixels) in [
        ("--offset", if is_above { height - anchor.top() } else { anchor.bottom() }),
        ("--right", f64::from(page.client_width()) - anchor.right()),
        ("--anchor-width", anchor.width()),
    ] {
        _ = popover.style().set_property(name, &format!("{}px", pixels as i32));
    }
}

pub fn is_open(popover: &Element) -> bool {
    popover.matches(":popover-open") == Ok(true)
}
