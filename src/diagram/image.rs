//! Saves the diagram as a PNG file, in the current theme.

use crate::dom;
use wasm_bindgen::JsCast;
use web_sys::{
    CanvasRenderingContext2d, Element, HtmlAnchorElement, HtmlCanvasElement, HtmlImageElement, XmlSerializer,
};

/// The width of the image and of its margin, in pixels.
const WIDTH: f64 = 2_400.0;
const MARGIN: f64 = 60.0;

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
    let (window, page) = (dom::window()?, dom::document()?);
    let copy: Element = root.clone_node_with_deep(true).ok()?.dyn_into().ok()?;
    for (original, copy) in dom::all(root, "*").iter().zip(dom::all(&copy, "*")) {
        let style = window.get_computed_style(original).ok()??;
        for property in PROPERTIES {
            dom::set(&copy, property, &style.get_property_value(property).ok()?);
        }
    }
    let inner = (WIDTH - 2.0 * MARGIN, (WIDTH - 2.0 * MARGIN) * f64::from(height / width));
    dom::set(&copy, "width", &(inner.0 as u32).to_string());
    dom::set(&copy, "height", &(inner.1 as u32).to_string());
    let background = window.get_computed_style(&page.document_element()?).ok()??;
    let background = background.get_property_value("background-color").ok()?;
    let text = XmlSerializer::new().ok()?.serialize_to_string(&copy).ok()?;
    let image = HtmlImageElement::new().ok()?;
    image.set_src(&format!("data:image/svg+xml,{}", String::from(js_sys::encode_uri_component(&text))));
    let loaded = image.clone();
    dom::listen(&image, "load", move |_: web_sys::Event| {
        download(&loaded, inner.1, &background);
    });
    Some(())
}

fn download(image: &HtmlImageElement, height: f64, background: &str) -> Option<()> {
    let page = dom::document()?;
    let canvas: HtmlCanvasElement = page.create_element("canvas").ok()?.dyn_into().ok()?;
    let height = height + 2.0 * MARGIN;
    canvas.set_width(WIDTH as u32);
    canvas.set_height(height as u32);
    let context: CanvasRenderingContext2d = canvas.get_context("2d").ok()??.dyn_into().ok()?;
    context.set_fill_style_str(background);
    context.fill_rect(0.0, 0.0, WIDTH, height);
    context.draw_image_with_html_image_element(image, MARGIN, MARGIN).ok()?;
    let link: HtmlAnchorElement = page.create_element("a").ok()?.dyn_into().ok()?;
    link.set_href(&canvas.to_data_url().ok()?);
    link.set_download("kubarium.png");
    link.click();
    Some(())
}
