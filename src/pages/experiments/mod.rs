//! Experiments: the figures that a reader controls.
//!
//! All but this file is the part `experiments`. A figure has a worker of its own, so it never touches the reader's cluster.

mod application;
mod autoscaler;
mod chart;
mod figure;
mod raft;
mod rollout;
mod stage;

use crate::base::{
    dom, lazy,
    paint::{Create, el},
    router::Router,
};
use leptos::prelude::use_context;
use wasm_bindgen_futures::spawn_local;
use wasm_split_helpers::{SplitLoaderError, wasm_split};
use web_sys::Element;

/// Brings the experiment of a page to life, if it has one.
pub fn add_to(body: &Element) -> Option<()> {
    let (host, router) = (dom::query(body, "[data-experiment]")?, use_context::<Router>()?);
    lazy::enable_styles();
    spawn_local(async move {
        if show_experiment(host.clone(), router).await.is_err() {
            el("p", "late").text("This figure could not be loaded. Reload the page to try again.").add_to(&host);
        }
    });
    Some(())
}

#[wasm_split(experiments, fallible)]
fn show_experiment(host: Element, router: Router) -> Result<(), SplitLoaderError> {
    spawn_local(async move { _ = stage::show(&host, router).await });
    Ok(())
}
