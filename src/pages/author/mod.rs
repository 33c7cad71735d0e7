//! For authors: the editor at `/write`, labs from elsewhere, and commands from the page around an embedded one.
//!
//! `docs/embed.md` describes them. The editor and foreign labs are in the part `author`, with the parser of the content
//! format; everything else is in `views`.

mod draft;
mod editor;
mod folder;
mod foreign;
mod proof;
mod remote;
mod source;
mod steps;
mod typist;
mod walk;
mod write;

pub use foreign::lazy_foreign_lab;
pub use remote::lazy_remote;
pub use write::lazy_write;

use js_sys::{Object, Reflect};
use wasm_bindgen::JsValue;

/// A message with one property, for `postMessage`.
fn message(name: &str, value: impl Into<JsValue>) -> Object {
    with(Object::new(), name, value)
}

/// The message with another property.
fn with(message: Object, name: &str, value: impl Into<JsValue>) -> Object {
    // Setting a property of a plain object cannot fail.
    let _ = Reflect::set(&message, &name.into(), &value.into());
    message
}

/// A property of a value; undefined if the value is no object.
fn property(of: &JsValue, name: &str) -> JsValue {
    Reflect::get(of, &name.into()).unwrap_or_default()
}
