//! Saves a picture as a PNG file, in the current theme and with the site's name and address.

use super::{Create, el};
use crate::base::dom;
use leptos::prelude::{document, window};
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{CanvasRenderingContext2d, Element, HtmlCanvasElement, HtmlImageElement, XmlSerializer};

/// The width of the image, its margin, and the height of the line with the name, in pixels.
const WIDTH: f64 = 2_400.0;
const MARGIN: f64 = 60.0;
const FOOTER: f64 = 60.0;
/// A taller picture is scaled down: Safari refuses a canvas of more than 16 million pixels.
const HEIGHT_MAX: f64 = 6_400.0;

/// The path of the icon for saving, in a square of 20.
pub const ICON: &str = "M10 3v10M6 9l4 4 4-4M3.5 14v3h13v-3";

/// Offers an SVG element with a `viewBox` of this size as a download. It has to contain its styles.
pub fn save(svg: &Element, (width, height): (f64, f64)) -> Option<()> {
    let scale = ((WIDTH - 2.0 * MARGIN) / width).min(HEIGHT_MAX / height);
    let size = (width * scale, height * scale);
    dom::set(svg, "width", &(size.0 as u32).to_string());
    dom::set(svg, "height", &(size.1 as u32).to_string());
    let text = XmlSerializer::new().ok()?.serialize_to_string(svg).ok()?;
    // The serializer passes on characters that XML forbids.
    let is_forbidden =
        |letter| matches!(letter, '\0'..='\x08' | '\x0b' | '\x0c' | '\x0e'..='\x1f' | '\u{fffe}' | '\u{ffff}');
    let text = text.replace(is_forbidden, "\u{fffd}");
    let image = HtmlImageElement::new().ok()?;
    image.set_src(&format!("data:image/svg+xml,{}", String::from(js_sys::encode_uri_component(&text))));
    let loading = js_sys::Promise::new(&mut |resolve, reject| {
        image.set_onload(Some(&resolve));
        image.set_onerror(Some(&reject));
    });
    spawn_local(async move {
        JsFuture::from(loading).await.ok().and_then(|_| download(&image, size)).or_else(report_failure);
    });
    Some(())
}

fn report_failure() -> Option<()> {
    window().alert_with_message("This browser could not draw the image. Take a screenshot instead.").ok()
}

fn download(image: &HtmlImageElement, (width, height): (f64, f64)) -> Option<()> {
    let (window, page) = (window(), document());
    let style = |of: &Element, name: &str| window.get_computed_style(of).ok()??.get_property_value(name).ok();
    let (root, body) = (page.document_element()?, page.body()?);
    let canvas: HtmlCanvasElement = el("canvas", "").build()?.dyn_into().ok()?;
    let baseline = MARGIN + height + FOOTER;
    canvas.set_width(WIDTH as u32);
    canvas.set_height((baseline + MARGIN) as u32);
    let context: CanvasRenderingContext2d = canvas.get_context("2d").ok()??.dyn_into().ok()?;
    context.set_fill_style_str(&style(&root, "background-color")?);
    context.fill_rect(0.0, 0.0, WIDTH, baseline + MARGIN);
    context.draw_image_with_html_image_element(image, (WIDTH - width) / 2.0, MARGIN).ok()?;
    context.set_fill_style_str(&style(&body, "color")?);
    let base = page.base_uri().ok()??;
    let address = base.split_once("://")?.1.trim_end_matches('/');
    for (words, font, side, x) in [("Kubarium", "700 44px", "left", MARGIN), (address, "36px", "right", WIDTH - MARGIN)]
    {
        context.set_font(&format!("{font} {}", style(&body, "font-family")?));
        context.set_text_align(side);
        context.fill_text(words, x, baseline).ok()?;
    }
    super::download_from("kubarium.png", &canvas.to_data_url().ok()?)
}
