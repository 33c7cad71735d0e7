//! Drills: the page `/drills` with its map, and the rounds on that page and at the end of notes.
//!
//! All but this file is the part `drills`. A round has a worker of its own, so it never touches the learner's cluster.

mod backup;
mod map;
mod prompt;
mod round;
mod screen;
mod summary;
mod verdict;
mod view;
mod world;

use crate::base::router::{MAIN, Router};
use crate::base::{
    dom, lazy,
    paint::{Create, el},
};
use leptos::prelude::*;
use wasm_bindgen_futures::spawn_local;
use wasm_split_helpers::{SplitLoaderError, wasm_split};
use web_sys::{Element, Event};

/// Brings the drills of a page to life, if it has any.
pub fn add_to(body: &Element) -> Option<()> {
    let (host, router) = (dom::query(body, ".drills")?, use_context::<Router>()?);
    if let Some(link) = dom::query(&host, "[data-drills]") {
        let names = link.get_attribute("data-drills")?;
        dom::listen(&link, "click", move |event: Event| {
            event.prevent_default();
            open(host.clone(), router, names.clone());
        });
    } else {
        // The link that skips to the content must not end a round.
        let mut is_first = true;
        Effect::new(move |_| {
            let names = router.fragment.get();
            if std::mem::take(&mut is_first) || names != MAIN {
                open(host.clone(), router, names);
            }
        });
    }
    Some(())
}

fn open(host: Element, router: Router, names: String) {
    lazy::enable_styles();
    spawn_local(async move {
        if show(host.clone(), router, names).await.is_err() {
            host.set_text_content(None);
            el("p", "late")
                .with("role", "alert")
                .text("The drills could not be loaded. Reload the page to try again.")
                .add_to(&host);
        }
    });
}

#[wasm_split(drills, fallible)]
fn show(host: Element, router: Router, names: String) -> Result<(), SplitLoaderError> {
    spawn_local(async move { _ = screen::show(&host, router, &names).await });
    Ok(())
}
