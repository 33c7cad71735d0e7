//! Paints pictures and the lines of the console. They change with every frame and have hundreds of elements, so they are
//! functions from the known state to values, and only the differences touch the document.

pub mod image;
mod painter;

use crate::base::dom;
use painter::{create, is_svg, make};
use web_sys::{Blob, BlobPropertyBag, Element, KeyboardEvent, Url};

pub use painter::{Painter, use_painter};
pub use picture::element::{Node, el};

/// Makes an element of the document from a value.
pub trait Create {
    /// Creates the element at the end of `parent`, for content that is added once and not painted again.
    fn add_to(&self, parent: &Element) -> Option<Element>;
    /// Creates the element outside of the document.
    fn build(&self) -> Option<Element>;
}

impl Create for Node {
    fn add_to(&self, parent: &Element) -> Option<Element> {
        make(parent, is_svg(parent), self)
    }

    fn build(&self) -> Option<Element> {
        create(false, self)
    }
}

/// Whether a key presses a drawn button, which unlike a `<button>` makes no click of it. If so, it does nothing else.
pub fn takes_as_press(event: &KeyboardEvent) -> bool {
    let is_drawn = leptos::prelude::event_target::<Element>(event).matches("[role=button]") == Ok(true);
    let is_press = is_drawn && matches!(event.key().as_str(), "Enter" | " ");
    if is_press {
        event.prevent_default();
        event.stop_propagation();
    }
    is_press
}

/// Offers a text as a file download.
pub fn download(name: &str, text: &str) {
    download_parts(name, &js_sys::Array::of1(&text.into()));
}

/// The same for a list of strings, which together may be longer than a string can be.
pub fn download_parts(name: &str, parts: &js_sys::Array) {
    let options = BlobPropertyBag::new();
    // Some browsers add an extension that fits the type.
    options.set_type(if name.ends_with(".gz") { "application/gzip" } else { "text/plain" });
    let Ok(blob) = Blob::new_with_str_sequence_and_options(parts, &options) else { return };
    let Ok(address) = Url::create_object_url_with_blob(&blob) else { return };
    download_from(name, &address);
    // The download may begin after the click has returned.
    dom::after(10_000, move || _ = Url::revoke_object_url(&address));
}

/// Offers what is at an address as a file download.
fn download_from(name: &str, address: &str) -> Option<()> {
    let link = el("a", "").with("href", address).with("download", name).build()?;
    wasm_bindgen::JsCast::dyn_ref::<web_sys::HtmlElement>(&link)?.click();
    Some(())
}
