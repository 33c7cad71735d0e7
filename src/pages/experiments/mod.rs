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
    island::{Mount, Text},
    lazy::{Lazy, LazyView, wasm_split},
};
use leptos::prelude::*;
use lesson::{Experiment, data::Island};
use stage::Stage;

/// Brings the experiments of a text to life.
#[component]
pub fn Experiments(text: Text) -> impl IntoView {
    let figures = text.islands(|island| if let Island::Experiment(subject) = island { Some(*subject) } else { None });
    let figure = |(at, subject)| view! { <Mount at><Lazy view=move || lazy_stage(subject) fallback=|| () /></Mount> };

    figures.into_iter().map(figure).collect_view()
}

#[wasm_split(experiments, fallible)]
fn lazy_stage(subject: Experiment) -> LazyView {
    Ok(ViewFn::from(move || view! { <Stage subject /> }))
}
