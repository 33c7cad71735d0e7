//! Shows a panic of the page. No Rust code can be trusted afterward, so a script draws the banner (`js/panic.js`).

use crate::base::dom;
use wasm_bindgen::prelude::wasm_bindgen;

#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_name = showPanic)]
    fn show_panic(message: &str, place: &str, version: &str);
}

/// From now on, a panic appears on the page, and with its stack in the browser's console.
pub fn set_hook() {
    let version = version();
    std::panic::set_hook(Box::new(move |panic| {
        console_error_panic_hook::hook(panic);
        let place = panic.location().map(ToString::to_string).unwrap_or_default();
        show_panic(panic.payload_as_str().unwrap_or_default(), &place, &version);
    }));
}

/// The release, and the hashed folders that identify its build.
pub fn version() -> String {
    let folder = |name: &str| Some(dom::meta(name)?.split_once('/')?.0.to_owned());
    let folders: Vec<String> = ["kubarium-site", "kubarium-worker"].into_iter().filter_map(folder).collect();
    format!("{} ({})", env!("CARGO_PKG_VERSION"), folders.join(", "))
}
