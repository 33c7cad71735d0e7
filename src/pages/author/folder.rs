//! The files of a lab in steps. The frame has no connection to the author's host, so it asks the page around it: the
//! element (`npm/elements/files.js`), or the dialog for a dropped folder (`js/files/scenario.js`).

use super::{message, outer_page, property, with};
use crate::base::router::Router;
use js_sys::{Array, Promise, Uint8Array};
use page::query::Parameter;
use tutorial::{Folder, foreign::Foreign, scenario::Format};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;

/// What the outer page is asked for.
enum Question<'a> {
    Names,
    File(&'a str),
}

/// The files that have arrived. Any other one seems empty, and is noted.
#[derive(Default)]
struct Fetched {
    files: Vec<(String, Result<Vec<u8>, String>)>,
    assets: Option<Vec<String>>,
    wanted: Vec<String>,
}

impl Folder for Fetched {
    fn read(&mut self, path: &str) -> Result<Vec<u8>, String> {
        let known = self.files.iter().find(|(name, _)| name == path).map(|(_, content)| content.clone());
        if known.is_none() && !self.wanted.iter().any(|name| name == path) {
            self.wanted.push(path.to_owned());
        }
        known.unwrap_or(Ok(Vec::new()))
    }

    fn assets(&mut self) -> Option<Vec<String>> {
        self.assets.clone()
    }
}

/// Reads a lab again and again, until all the files that it names have arrived.
///
/// # Errors
/// The first mistake that keeps it from running.
pub async fn open(router: Router, text: &str) -> Result<Foreign, String> {
    let mut folder = Fetched::default();
    if Format::of(text) != Format::Page {
        let names = property(&ask(router, Question::Names).await, "names").dyn_into::<Array>().ok();
        folder.assets = names.map(|names| names.iter().filter_map(|name| name.as_string()).collect());
    }

    loop {
        let lab = Foreign::open(text, &mut folder);
        if folder.wanted.is_empty() {
            return lab;
        }

        let asked: Vec<_> = folder.wanted.drain(..).map(|path| (ask(router, Question::File(&path)), path)).collect();
        for (answer, path) in asked {
            folder.files.push((path, content(&answer.await)));
        }
    }
}

/// The bytes of a file, or why the outer page has none.
fn content(answer: &JsValue) -> Result<Vec<u8>, String> {
    match property(answer, "bytes").dyn_into::<Uint8Array>() {
        Ok(bytes) => Ok(bytes.to_vec()),
        Err(_) => Err(property(answer, "error").as_string().unwrap_or("a link only has the text of a lab".to_owned())),
    }
}

/// Sends a question at once. The answer is undefined if the outer page has not offered files.
fn ask(router: Router, question: Question<'_>) -> impl Future<Output = JsValue> + use<> {
    let (kind, path) = match question {
        Question::Names => ("kubarium-list", ""),
        Question::File(path) => ("kubarium-fetch", path),
    };
    let question = with(with(message("type", kind), "version", 1), "path", path);

    let send = || {
        let outer_page = outer_page().filter(|_| router.has_flag(Parameter::Folder))?;
        let channel = web_sys::MessageChannel::new().ok()?;
        outer_page.post_message_with_transfer(&question, "*", &Array::of1(&channel.port2())).ok()?;
        Some(Promise::new(&mut |resolve, _| channel.port1().set_onmessage(Some(&resolve))))
    };
    let event = JsFuture::from(send().unwrap_or_else(|| Promise::resolve(&JsValue::UNDEFINED)));
    async { property(&event.await.unwrap_or_default(), "data") }
}
