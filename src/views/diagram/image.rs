//! Saves the diagram as a PNG file, in the current theme.

use crate::base::{dom, paint::image};
use leptos::prelude::window;
use wasm_bindgen::JsCast;
use web_sys::Element;

/// An image cannot use the page's stylesheet, so these properties become attributes.
const PROPERTIES: [&str; 13] = [
    "fill",
    "fill-opacity",
    "stroke",
    "stroke-width",
    "stroke-opacity",
    "stroke-dasharray",
    "stroke-linecap",
    "stroke-linejoin",
    "font-family",
    "font-size",
    "font-weight",
    "text-anchor",
    "visibility",
];

/// Offers the diagram, without its moving messages, as a download.
pub fn save(root: &Element, (width, height): (f32, f32)) -> Option<()> {
    let window = window();
    let copy: Element = root.clone_node_with_deep(true).ok()?.dyn_into().ok()?;
    for (original, copy) in dom::all(root, "*").iter().zip(dom::all(&copy, "*")) {
        let style = window.get_computed_style(original).ok()??;
        for property in PROPERTIES {
            dom::set(&copy, property, &style.get_property_value(property).ok()?);
        }
    }
    // A slide cannot be clicked.
    dom::all(&copy, ".click-hint, .lens").iter().for_each(Element::remove);
    image::save(&copy, (width.into(), height.into()))
}
