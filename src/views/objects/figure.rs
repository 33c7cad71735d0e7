//! Live figures: the objects that a note names, drawn as in the tab Objects.

use super::{Objects, sheet::chain_of};
use crate::base::{dom, lazy::LazyView};
use crate::link::world_link::ObjectsFacet;
use leptos::prelude::*;
use protocol::Subscription;
use protocol::objects::{App, Card, ObjectsView};
use wasm_bindgen::JsCast;
use wasm_split_helpers::wasm_split;

/// An object as the content format names it: `Deployment/web`.
pub type Name = String;

#[wasm_split(views, fallible)]
pub fn lazy_figures(body: NodeRef<leptos::html::Div>) -> LazyView {
    Ok(ViewFn::from(move || view! { <Figures body /> }))
}

/// Fills the live figures in the body of a page.
#[component]
fn Figures(body: NodeRef<leptos::html::Div>) -> impl IntoView {
    let world = ObjectsFacet::from_context();
    world.inside.figures.update(|count| *count += 1);
    on_cleanup(move || world.inside.figures.update(|count| *count = count.saturating_sub(1)));
    let mut mounted = Vec::new();
    Effect::new(move |_| {
        let Some(body) = body.get() else { return };
        mounted.clear();
        for pane in dom::all(&body, ".live [data-objects]") {
            let only = pane.get_attribute("data-objects").unwrap_or_default().split(' ').map(Name::from).collect();
            mounted.push(leptos::mount::mount_to(pane.unchecked_into(), move || figure(world, only).into_any()));
        }
    });
}

fn figure(world: ObjectsFacet, only: Vec<Name>) -> impl IntoView {
    // The world reports on one view at a time.
    let is_live = Memo::new(move |_| world.inside.subscription.with(|now| matches!(now, Subscription::Objects(_))));
    move || {
        match is_live.get() {
        true => view! { <Objects shown=Signal::derive(|| true) only=only.clone() /> }.into_any(),
        false => view! {
            <div class="object-sheet"><p class="object-note">"This figure pauses while the members or the keys of etcd are shown."</p></div>
        }
        .into_any(),
    }
    }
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
