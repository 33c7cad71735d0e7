//! Scenes: the figures that a reader controls. `page::scene` decides what they do, and `picture::scene` draws them.
//!
//! All but this file is the part `scenes`. A scene has workers of its own, so it never touches the reader's cluster.

mod bar;
mod console;
mod controls;
mod figure;
mod link;
mod panel;

use crate::base::{
    island::{Mount, Text},
    lazy::{Lazy, LazyView, wasm_split},
    router::Router,
};
use crate::views::lending::Lender;
use figure::SceneFigure;
use leptos::prelude::*;
use lesson::data::Island;

/// Brings the scenes of a text to life.
#[component]
pub fn Scenes(text: Text, lender: Lender) -> impl IntoView {
    let has_scenes = text.data().islands.iter().any(|island| matches!(island, Island::Scene(_)));
    has_scenes.then(|| view! { <Lazy view=move || lazy_scenes(text, lender) fallback=|| () /> })
}

#[wasm_split(scenes, fallible)]
pub(crate) fn lazy_scenes(text: Text, lender: Lender) -> LazyView {
    Ok(ViewFn::from(move || {
        let router: Router = expect_context();
        // Other people's pages may have no panes.
        let may_borrow = !router.embedded && !router.is_foreign(&router.route.get_untracked());
        let scenes = text.islands(|island| if let Island::Scene(scene) = island { scene.open() } else { None });
        let borrowers: Vec<_> = scenes.iter().map(|(at, _)| lender.borrower(*at, may_borrow)).collect();

        // Only the scene that you were at last has workers.
        let all = borrowers.clone();
        let latest = Memo::new(move |before: Option<&Option<usize>>| {
            all.iter().position(|borrower| borrower.is_at.get()).or(before.copied().flatten())
        });

        let figure = |(index, (at, scene)): (usize, _)| {
            let borrower = borrowers[index];
            let is_latest = Memo::new(move |_| latest.get() == Some(index));
            view! { <Mount at><SceneFigure scene borrower is_latest /></Mount> }
        };
        scenes.into_iter().enumerate().map(figure).collect::<Vec<_>>()
    }))
}
