//! Fetches what the site knows about the content, and tells when the progress in it changes.

use crate::base::{fetch, router::Router};
use crate::link::store;
use leptos::prelude::*;
use page::track::Course;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::Arc;
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::{JsFuture, future_to_promise};

thread_local! {
    /// By address. Several parts of a page need the course at the same time.
    static DOWNLOADS: RefCell<BTreeMap<String, js_sys::Promise>> = RefCell::default();
}

/// The course; `None` if its files cannot be fetched.
pub fn use_course() -> LocalResource<Option<Arc<Course>>> {
    let router: Router = expect_context();

    LocalResource::new(move || async move {
        let tracks = fetch_once(router.asset("content/pages/tracks.txt")).await?;
        let syllabus = fetch_once(router.asset("content/today.txt")).await?;
        Course::read(&tracks, &syllabus).map(Arc::new)
    })
}

/// The text of a file, which is only requested again after a failure.
async fn fetch_once(address: String) -> Option<String> {
    let start = |address: &String| {
        let address = address.clone();
        future_to_promise(async move { fetch::text(&address).await.map(JsValue::from).map_err(JsValue::from) })
    };
    let download = DOWNLOADS.with_borrow_mut(|all| all.entry(address.clone()).or_insert_with_key(start).clone());

    let text = JsFuture::from(download).await.ok();
    if text.is_none() {
        DOWNLOADS.with_borrow_mut(|all| all.remove(&address));
    }
    text?.as_string()
}

/// Notifies its readers when another tab or an import may have changed the learner's progress.
pub fn use_progress_changes() -> Trigger {
    let changes = Trigger::new();
    store::watch(move || changes.notify());
    changes
}
