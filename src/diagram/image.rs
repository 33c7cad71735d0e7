//! Saves a picture as a PNG file, in the current theme and with the name and the address of the site.

use crate::dom;
use wasm_bindgen::JsCast;
use web_sys::{
    CanvasRenderingContext2d, Element, HtmlAnchorElement, HtmlCanvasElement, HtmlImageElement, XmlSerializer,
};

/// The width of the image and of its margin, in pixels.
const WIDTH: f64 = 2_400.0;
const MARGIN: f64 = 60.0;
/// The height of the line with the name and the address.
const FOOT: f64 = 64.0;

/// An image cannot use the page's stylesheet, so these properties become attributes.
const PROPERTIES: [&str; 15] = [
    "opacity",
    "text-decoration",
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

/// Offers an `<svg>` of the page as a download, given the size of its view box.
pub fn save(root: &Element, (width, height): (f32, f32)) -> Option<()> {
    let window = dom::window()?;
    let copy: Element = root.clone_node_with_deep(true).ok()?.dyn_into().ok()?;
    for (original, copy) in dom::all(root, "*").iter().zip(dom::all(&copy, "*")) {
        let style = window.get_computed_style(original).ok()??;
        for property in PROPERTIES {
            dom::set(&copy, property, &style.get_property_value(property).ok()?);
        }
    }
    dom::set(&copy, "width", &(width as u32).to_string());
    dom::set(&copy, "height", &(height as u32).to_string());
    save_markup(&XmlSerializer::new().ok()?.serialize_to_string(&copy).ok()?, (width, height))
}

/// Offers an SVG document of this size as a download. It has to contain its styles.
pub fn save_markup(text: &str, (width, height): (f32, f32)) -> Option<()> {
    let image = HtmlImageElement::new().ok()?;
    image.set_src(&format!("data:image/svg+xml,{}", String::from(js_sys::encode_uri_component(text))));
    let loaded = image.clone();
    dom::listen(&image, "load", move |_: web_sys::Event| {
        download(&loaded, (WIDTH - 2.0 * MARGIN) * f64::from(height / width));
    });
    Some(())
}

fn download(image: &HtmlImageElement, inner: f64) -> Option<()> {
    let page = dom::document()?;
    let canvas: HtmlCanvasElement = page.create_element("canvas").ok()?.dyn_into().ok()?;
    let height = inner + 2.0 * MARGIN + FOOT;
    let style = dom::window()?.get_computed_style(page.body()?.as_ref()).ok()??;
    let [background, colour, font] =
        ["background-color", "color", "font-family"].map(|of| style.get_property_value(of).ok());
    let (font, address) = (font?, page.base_uri().ok()??);
    canvas.set_width(WIDTH as u32);
    canvas.set_height(height as u32);
    let context: CanvasRenderingContext2d = canvas.get_context("2d").ok()??.dyn_into().ok()?;
    context.set_fill_style_str(&background?);
    context.fill_rect(0.0, 0.0, WIDTH, height);
    context
        .draw_image_with_html_image_element_and_dw_and_dh(image, MARGIN, MARGIN, WIDTH - 2.0 * MARGIN, inner)
        .ok()?;
    context.set_fill_style_str(&colour?);
    let address = address.split("://").last()?.trim_end_matches('/');
    for (words, weight, align, x) in [("Kubarium", 700, "left", MARGIN), (address, 400, "right", WIDTH - MARGIN)] {
        context.set_font(&format!("{weight} 38px {font}"));
        context.set_text_align(align);
        context.fill_text(words, x, height - MARGIN + 10.0).ok()?;
    }
    let link: HtmlAnchorElement = page.create_element("a").ok()?.dyn_into().ok()?;
    link.set_href(&canvas.to_data_url().ok()?);
    link.set_download("kubarium.png");
    link.click();
    Some(())
}
