//! Saves a view that is made of HTML as an image. An SVG image can contain it together with the page's styles.

use crate::base::{
    dom,
    paint::{Create, el, image},
};
use js_sys::{Array, Reflect};
use leptos::prelude::document;
use wasm_bindgen::JsValue;
use web_sys::Element;

/// The class with which the pane has the width of an image, and no controls.
const POSING: &str = "is-posing";

/// Offers a pane as a download. `draw_lines` fits the lines to the places of the cards.
pub fn save(pane: &Element, draw_lines: impl FnOnce()) -> Option<()> {
    let scrolled = pane.scroll_top();
    pane.class_list().add_1(POSING).ok()?;
    draw_lines();
    let bounds = pane.get_bounding_client_rect();
    let copy = pane.clone_node_with_deep(true);
    pane.class_list().remove_1(POSING).ok()?;
    pane.set_scroll_top(scrolled);
    let (page, size) = (document(), (bounds.width().ceil(), bounds.height().ceil()));
    let theme = page.document_element()?.get_attribute("data-theme");
    let preferred = if dom::matches_media("(prefers-color-scheme: dark)") { "dark" } else { "light" };
    let svg = el("svg", "")
        .with("viewBox", &format!("0 0 {} {}", size.0 as u32, size.1 as u32))
        .with("data-theme", theme.as_deref().unwrap_or(preferred))
        .kid(el("style", "").text(&rules(&page)))
        .kid(el("foreignObject", "").with("width", "100%").with("height", "100%"))
        .build()?;
    svg.last_element_child()?.append_child(&copy.ok()?).ok()?;
    image::save(&svg, size)
}

/// The text of the page's style sheets.
fn rules(page: &JsValue) -> String {
    let list =
        |of: &JsValue, name: &str| Reflect::get(of, &name.into()).into_iter().flat_map(|list| Array::from(&list));
    let rules = list(page, "styleSheets").flat_map(|sheet| list(&sheet, "cssRules"));
    rules.filter_map(|rule| Reflect::get(&rule, &"cssText".into()).ok()?.as_string()).collect()
}
