//! Fetches files of the site.

use leptos::prelude::window;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::JsFuture;
use web_sys::Response;

/// Fetches the text of a file of the site.
///
/// # Errors
/// If the file does not exist or the network is down.
pub async fn text(address: &str) -> Result<String, String> {
    let answer = JsFuture::from(window().fetch_with_str(address))
        .await
        .map_err(|_| "the server cannot be reached; check your network connection".to_owned())?;
    let response: Response = answer.dyn_into().map_err(|_| "the browser gave no response".to_owned())?;
    if !response.ok() {
        return Err(format!("the server answered {} {}", response.status(), response.status_text()));
    }
    let body = response.text().map_err(|_| "the answer has no text".to_owned())?;
    let text = JsFuture::from(body).await.map_err(|_| "the answer broke off".to_owned())?;
    text.as_string().ok_or_else(|| "the answer is no text".to_owned())
}
