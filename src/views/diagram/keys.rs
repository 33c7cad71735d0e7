//! The diagram is one stop for the Tab key. Arrow keys move between its buttons.

use super::layout::Point;
use crate::base::dom;
use picture::diagram::keys::target;
use web_sys::Element;

const BUTTONS: &str = "[role=button]";
const STOP: &str = "[tabindex='0']";

/// Makes a button the diagram's tab stop.
pub fn stop_at(root: &Element, button: &Element) {
    if let Some(before) = dom::query(root, STOP) {
        dom::set(&before, "tabindex", "-1");
    }
    dom::set(button, "tabindex", "0");
}

/// Gives the diagram a tab stop if it has none, because it is new or its pod is gone.
pub fn keep_a_stop(root: &Element) {
    if dom::query(root, STOP).is_none()
        && let Some(first) = dom::query(root, "[data-component=learner]").or_else(|| dom::query(root, BUTTONS))
    {
        dom::set(&first, "tabindex", "0");
    }
}

/// Moves the focus as a key says. Returns whether it is one of the diagram's keys.
pub fn step(root: &Element, from: &Element, key: &str) -> bool {
    let buttons = dom::all(root, BUTTONS);
    let middle = |button: &Element| {
        let at = button.get_bounding_client_rect();
        // The left part, because the name of a node and the hub are long.
        ((at.left() + at.width().min(120.0) / 2.0) as f32, (at.top() + at.height() / 2.0) as f32)
    };
    let places: Vec<Point> = buttons.iter().map(middle).collect();
    let next = target(&places, buttons.iter().position(|button| button == from).unwrap_or(0), key);
    next.and_then(|next| buttons.get(next)).map(dom::focus_element).is_some()
}
