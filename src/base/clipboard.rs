//! Copies a text.

use wasm_bindgen_futures::JsFuture;

/// Begins to copy at once, because browsers only allow it during a click. The future says whether it has worked.
pub fn copy(text: &str) -> impl Future<Output = bool> + use<> {
    // A page that is served without HTTPS has no clipboard.
    let clipboard = leptos::prelude::window().navigator().clipboard();
    let copying = (!clipboard.is_undefined()).then(|| JsFuture::from(clipboard.write_text(text)));

    async move { if let Some(copying) = copying { copying.await.is_ok() } else { false } }
}
