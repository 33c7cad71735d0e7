//! Live figures: the objects that a note names, drawn as in the tab Objects.

use super::{Objects, sheet::chain_of};
use crate::base::{
    island::{Mount, Text},
    lazy::{LazyView, wasm_split},
};
use crate::link::world_link::ObjectsFacet;
use leptos::prelude::*;
use lesson::data::Island;
use protocol::objects::{App, Card, ObjectsView};

/// An object as the content format names it: `Deployment/web`.
pub type Name = String;

#[wasm_split(views, fallible)]
pub(crate) fn lazy_figures(text: Text) -> LazyView {
    Ok(ViewFn::from(move || view! { <Figures text /> }))
}

/// Fills the live figures of a text.
#[component]
fn Figures(text: Text) -> impl IntoView {
    let world = ObjectsFacet::from_context();
    world.inside.figures.update(|count| *count += 1);
    on_cleanup(move || world.inside.figures.update(|count| *count = count.saturating_sub(1)));

    let figures = text.islands(|island| if let Island::Objects(names) = island { Some(names.clone()) } else { None });
    let shown = Signal::stored(true);
    figures.into_iter().map(|(at, only)| view! { <Mount at><Objects shown only /></Mount> }).collect_view()
}

/// The part of a view with the named objects and all that belongs to them.
pub(super) fn narrowed(mut view: ObjectsView, names: &[Name]) -> ObjectsView {
    let is_named = |card: &Card| {
        names.iter().any(|name| name.split_once('/') == Some((card.subject.kind.as_str(), card.subject.name.as_str())))
    };
    for space in &mut view.spaces {
        let has_named = |app: &App| app.cards().into_iter().any(is_named);
        let chains: Vec<u64> = space.apps.iter().filter(|app| has_named(app)).filter_map(chain_of).collect();
        space.apps.retain(|app| has_named(app) || chain_of(app).is_some_and(|chain| chains.contains(&chain)));
        space.shelf.retain(|chain| chain.iter().any(is_named));
        space.more = 0;
    }
    view.spaces.retain(|space| space.cards().next().is_some());
    ObjectsView { more: 0, ..view }
}
