//! A text that the styles end with an ellipsis shows whole, as a tooltip, under the pointer.

use crate::base::dom;
use leptos::{ev, prelude::*};
use std::iter::successors;
use web_sys::Element;

/// The attribute of an element whose tooltip is from here, and not from its view.
const HAS_TOOLTIP: &str = "data-whole";
/// How many elements around the one under the pointer may be the one that cuts its text.
const DEPTH: usize = 4;

/// Listens until the current owner ends. Only the layout knows which texts are cut, so no view can say it.
pub fn listen() {
    dom::listen(document(), ev::pointerover, |event| {
        for element in successors(Some(event_target::<Element>(&event)), |it| it.parent_element()).take(DEPTH) {
            update_tooltip(&element);
        }
    });
}

fn update_tooltip(element: &Element) {
    if element.has_attribute(HAS_TOOLTIP) {
        _ = element.remove_attribute(HAS_TOOLTIP);
        _ = element.remove_attribute("title");
    }
    if !element.has_attribute("title") && is_cut(element) {
        dom::set(element, HAS_TOOLTIP, "");
        dom::set(element, "title", element.text_content().unwrap_or_default().trim());
    }
}

fn is_cut(element: &Element) -> bool {
    let Ok(Some(style)) = window().get_computed_style(element) else { return false };
    let value = |name| style.get_property_value(name).unwrap_or_default();

    let has_cut_line = value("text-overflow") == "ellipsis" && element.scroll_width() > element.client_width();
    let is_clamped = value("-webkit-line-clamp").parse::<u32>().is_ok();
    has_cut_line || is_clamped && element.scroll_height() > element.client_height()
}
