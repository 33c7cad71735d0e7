//! Scenes: the figures that a reader controls. `page::scene` decides what they do, and `picture::scene` draws them.
//!
//! All but this file is the part `scenes`. A scene has workers of its own, so it never touches the reader's cluster.

mod controls;
mod figure;
mod link;
mod report;

use crate::base::{
    island::{Mount, Text},
    lazy::{Lazy, LazyView, wasm_split},
};
use figure::{SceneFigure, Turn};
use leptos::prelude::*;
use lesson::data::Island;

/// Brings the scenes of a text to life.
#[component]
pub fn Scenes(text: Text) -> impl IntoView {
    let has_scenes = text.data().islands.iter().any(|island| matches!(island, Island::Scene(_)));
    has_scenes.then(|| view! { <Lazy view=move || lazy_scenes(text) fallback=|| () /> })
}

#[wasm_split(scenes, fallible)]
pub(crate) fn lazy_scenes(text: Text) -> LazyView {
    Ok(ViewFn::from(move || {
        let turn = Turn::default();
        let scenes = text.islands(|island| if let Island::Scene(scene) = island { scene.open() } else { None });
        let figure = move |(at, scene)| view! { <Mount at><SceneFigure at scene turn /></Mount> };
        scenes.into_iter().map(figure).collect_view()
    }))
}
