//! Fetches a script of `js/files` when it is first needed.

use crate::base::dom;
use js_sys::Promise;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;

#[wasm_bindgen]
extern "C" {
    /// Defined in `js/start.js`.
    #[wasm_bindgen(js_name = loadScript)]
    fn load_script(path: &str) -> Promise;
}

/// The exports of the script with this name; `None` if it cannot be fetched.
pub async fn load<T: JsCast>(name: &str) -> Option<T> {
    let path = dom::meta("kubarium-files").unwrap_or_default() + name;
    JsFuture::from(load_script(&path)).await.ok().map(JsCast::unchecked_into)
}
