//! For authors: the editor at `/write`, labs from elsewhere, and commands from the page around an embedded one.
//!
//! `docs/embed.md` describes them. The editor and foreign labs are in the part `author`, with the parser of the content
//! format; everything else is in `views`.

mod folder;
mod foreign;
mod remote;
mod steps;
mod typist;
mod walk;
mod write;

pub(crate) use foreign::lazy_foreign_lab;
pub(crate) use remote::lazy_remote;
pub use typist::provide_typist;
pub(crate) use write::lazy_write;

use crate::base::{fetch, router::Router};
use js_sys::{Object, Reflect};
use leptos::prelude::*;
use lesson::Glossary;
use wasm_bindgen::JsValue;

/// The site's glossary; empty if it cannot be fetched, which only leaves terms without their explanation.
fn use_glossary() -> LocalResource<Glossary> {
    let router: Router = expect_context();
    let address = router.asset("content/glossary.md");

    LocalResource::new(move || {
        let address = address.clone();
        async move {
            let text = fetch::text(&address).await;
            text.ok().and_then(|text| lesson::parse_glossary(&text).ok()).unwrap_or_default()
        }
    })
}

/// The page around this one; `None` unless this one is in a frame.
fn outer_page() -> Option<web_sys::Window> {
    window().parent().ok()?.filter(|parent| *parent != window())
}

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
