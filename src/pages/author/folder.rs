//! The files of a lab in steps. The frame has no connection to the author's host, so it asks the page around it: the
//! element (`npm/elements/files.js`), or the dialog for a dropped folder (`js/files/scenario.js`).

use super::{message, property, with};
use crate::base::{dom, router::Router};
use js_sys::{Array, Promise, Uint8Array};
use page::query::Parameter;
use tutorial::scenario::{self, Scenario};
use tutorial::{Folder, Mistake};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;

/// The name of a lab's own text in messages.
const TEXT: &str = "lab";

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

/// Reads a lab without looking at its files.
pub fn outline(text: &str) -> Result<Scenario, Mistake> {
    scenario::open(TEXT, text, &mut Fetched::default())
}

/// Reads a lab again and again, until all the files that it names have arrived.
pub async fn open(router: Router, text: &str) -> Result<Scenario, Mistake> {
    let names = property(&ask(router, "kubarium-list", "").await, "names").dyn_into::<Array>().ok();
    let assets = names.map(|names| names.iter().filter_map(|name| name.as_string()).collect());
    let mut folder = Fetched { assets, ..Fetched::default() };
    loop {
        let result = scenario::open(TEXT, text, &mut folder);
        if folder.wanted.is_empty() {
            return result;
        }
        let asked: Vec<_> = folder.wanted.drain(..).map(|path| (ask(router, "kubarium-fetch", &path), path)).collect();
        for (answer, path) in asked {
            let answer = answer.await;
            let why =
                |_| property(&answer, "error").as_string().unwrap_or("a link only has the text of a lab".to_owned());
            folder.files.push((
                path,
                property(&answer, "bytes").dyn_into().map(|bytes: Uint8Array| bytes.to_vec()).map_err(why),
            ));
        }
    }
}

/// Sends a question at once. The answer is undefined if the outer page has not offered files.
fn ask(router: Router, kind: &str, path: &str) -> impl Future<Output = JsValue> + use<> {
    let send = || {
        let (window, channel) =
            (dom::window().filter(|_| router.has_flag(Parameter::Folder))?, web_sys::MessageChannel::new().ok()?);
        let parent = window.parent().ok()?.filter(|parent| *parent != window)?;
        let question = with(with(message("type", kind), "version", 1), "path", path);
        parent.post_message_with_transfer(&question, "*", &Array::of1(&channel.port2())).ok()?;
        Some(Promise::new(&mut |resolve, _| channel.port1().set_onmessage(Some(&resolve))))
    };
    let event = JsFuture::from(send().unwrap_or_else(|| Promise::resolve(&JsValue::UNDEFINED)));
    async { property(&event.await.unwrap_or_default(), "data") }
}
