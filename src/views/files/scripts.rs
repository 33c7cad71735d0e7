//! The scripts in `js/files` and `js/bundles`, which are fetched when they are first needed.

use crate::base::script;
use js_sys::{Array, Promise, Uint8Array};
use protocol::files::Bytes;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;

#[wasm_bindgen]
extern "C" {
    /// The exports of `js/files/transfer.js`.
    pub type Transfer;
    #[wasm_bindgen(method)]
    pub fn listen(this: &Transfer, over: &JsValue, dropped: &JsValue);
    #[wasm_bindgen(method)]
    pub fn choose(this: &Transfer, is_folder: bool) -> Promise;
    #[wasm_bindgen(method)]
    pub fn pack(this: &Transfer, sources: &JsValue, progress: &JsValue, select_notes: &JsValue) -> Promise;
    #[wasm_bindgen(method, js_name = packOne)]
    pub fn pack_one(this: &Transfer, sources: &JsValue, address: &str) -> Promise;
    #[wasm_bindgen(method, js_name = packBytes)]
    pub fn pack_bytes(this: &Transfer, bytes: &Uint8Array) -> Promise;
    #[wasm_bindgen(method, js_name = packUrl)]
    pub fn pack_url(this: &Transfer, url: &str, progress: &JsValue) -> Promise;
    #[wasm_bindgen(method)]
    pub fn cancel(this: &Transfer);
    #[wasm_bindgen(method)]
    pub fn save(this: &Transfer, name: &str, bytes: &Uint8Array);

    /// The result of [`Transfer::pack`].
    pub type Packed;
    #[wasm_bindgen(method, getter)]
    pub fn files(this: &Packed) -> Array;
    #[wasm_bindgen(method, getter)]
    pub fn gzip(this: &Packed) -> JsValue;
    #[wasm_bindgen(method, getter)]
    pub fn remark(this: &Packed) -> String;
    #[wasm_bindgen(method, getter)]
    pub fn dropped(this: &Packed) -> Option<DroppedNotes>;

    /// What [`Transfer::pack`] has found instead, if the files are notes.
    pub type DroppedNotes;
    #[wasm_bindgen(method, getter)]
    pub fn notes(this: &DroppedNotes) -> Array;
    #[wasm_bindgen(method, getter, js_name = leftOut)]
    pub fn left_out(this: &DroppedNotes) -> Array;

    /// It only has its content among [`DroppedNotes`].
    pub type DroppedNote;
    #[wasm_bindgen(method, getter)]
    pub fn path(this: &DroppedNote) -> String;
    #[wasm_bindgen(method, getter)]
    pub fn size(this: &DroppedNote) -> f64;
    #[wasm_bindgen(method, getter)]
    pub fn content(this: &DroppedNote) -> Uint8Array;

    pub type PackedFile;
    #[wasm_bindgen(method, getter)]
    pub fn path(this: &PackedFile) -> String;
    #[wasm_bindgen(method, getter)]
    pub fn size(this: &PackedFile) -> u32;
    #[wasm_bindgen(method, getter, js_name = isExecutable)]
    pub fn is_executable(this: &PackedFile) -> bool;

    /// The exports of `js/files/editing.js`.
    pub type Editing;
    #[wasm_bindgen(method)]
    pub fn create(
        this: &Editing,
        parent: &web_sys::Element,
        changed: &JsValue,
        save: &JsValue,
        apply: &JsValue,
        schema: &JsValue,
    ) -> Promise;

    #[derive(Clone)]
    pub type Editor;
    #[wasm_bindgen(method)]
    pub fn open(this: &Editor, path: &str, text: &str, is_checked: bool);
    #[wasm_bindgen(method)]
    pub fn refresh(this: &Editor);
    #[wasm_bindgen(method)]
    pub fn expire(this: &Editor);
    #[wasm_bindgen(method)]
    pub fn text(this: &Editor) -> String;
    #[wasm_bindgen(method)]
    pub fn focus(this: &Editor);

    type Thrown;
    #[wasm_bindgen(method, getter)]
    fn message(this: &Thrown) -> Option<String>;
}

/// Waits for the result of a script.
///
/// # Errors
/// The message of its error, which is the end of a sentence.
pub async fn result<T: JsCast>(promise: Promise) -> Result<T, String> {
    let words = |error: JsValue| error.is_object().then(|| error.unchecked_into::<Thrown>().message()).flatten();
    let done = JsFuture::from(promise).await;
    done.map(JsCast::unchecked_into).map_err(|error| words(error).unwrap_or_else(|| "the browser has refused".into()))
}

/// Waits for bytes from a script.
///
/// # Errors
/// See [`result`].
pub async fn bytes(promise: Promise) -> Result<Bytes, String> {
    result(promise).await.map(|array: JsValue| bytes_of(&array))
}

/// Copies a `Uint8Array`.
pub fn bytes_of(array: &JsValue) -> Bytes {
    Bytes(array.unchecked_ref::<Uint8Array>().to_vec().into())
}

async fn load<T: JsCast>(name: &str) -> Result<T, String> {
    script::load(name).await.ok_or_else(|| "a part of the page could not be loaded".to_owned())
}

/// # Errors
/// If the script cannot be fetched.
pub async fn transfer() -> Result<Transfer, String> {
    load("transfer.js").await
}

/// # Errors
/// If the script cannot be fetched.
pub async fn editing() -> Result<Editing, String> {
    load("editing.js").await
}

/// A function with one argument for a script.
pub fn callback(call: impl FnMut(JsValue) -> JsValue + 'static) -> JsValue {
    let call: Box<dyn FnMut(JsValue) -> JsValue> = Box::new(call);
    Closure::wrap(call).into_js_value()
}

/// The same without a result.
pub fn listener(mut call: impl FnMut(JsValue) + 'static) -> JsValue {
    callback(move |value| {
        call(value);
        JsValue::UNDEFINED
    })
}
