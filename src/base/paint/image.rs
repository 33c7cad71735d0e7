//! Saves a picture as a file, in the current theme. `js/files/picture.js` writes it.

use crate::base::script;
use js_sys::Promise;
use leptos::prelude::window;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use web_sys::Element;

/// The class with which a picture has the width of an image, and no controls.
const POSING: &str = "is-posing";

#[wasm_bindgen]
extern "C" {
    type Saver;
    /// Copies the picture before it returns.
    #[wasm_bindgen(method)]
    fn save(this: &Saver, picture: &Element, name: &str) -> Promise;
}

/// The kind of a picture's file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    Png,
    Svg,
}

impl Format {
    pub fn extension(self) -> &'static str {
        match self {
            Self::Png => "png",
            Self::Svg => "svg",
        }
    }
}

/// Offers an `<svg>` element, or a view that is made of HTML, as a download. `name` has no extension. `fit` is called
/// whenever the picture has changed its size.
pub async fn save(picture: &Element, name: &str, format: Format, fit: impl Fn()) {
    // The page has a banner for a script that does not load.
    let Some(saver) = script::load::<Saver>("picture.js").await else { return };
    let scrolled = picture.scroll_top();

    _ = picture.class_list().add_1(POSING);
    fit();
    let saving = saver.save(picture, &format!("{name}.{}", format.extension()));

    _ = picture.class_list().remove_1(POSING);
    picture.set_scroll_top(scrolled);
    fit();

    if JsFuture::from(saving).await.is_err() {
        _ = window().alert_with_message("This browser could not draw the image. Take a screenshot instead.");
    }
}
