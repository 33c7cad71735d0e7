//! The diagram of a world without Kubernetes: the members, without their store and their tables.

use super::Shared;
use super::members::{IN_DIAGRAM, Members};
use crate::base::lazy::{LazyView, wasm_split};
use crate::base::paint::use_painter;
use crate::link::world_link::EtcdFacet;
use crate::views::{diagram::LegendButton, player::SaveMenu};
use leptos::{html, prelude::*};
use picture::raft::surroundings;
use web_sys::MouseEvent;

#[wasm_split(stories, fallible)]
pub(crate) fn lazy_members_diagram(shown: Signal<bool>) -> LazyView {
    Ok(ViewFn::from(move || view! { <Show when=move || shown.get()><MembersDiagram /></Show> }))
}

#[component]
fn MembersDiagram() -> impl IntoView {
    let world = EtcdFacet::from_context();
    let shared = Shared::new(world, Signal::derive(move || !world.inside.is_page_hidden.get()));

    let below = NodeRef::<html::Div>::new();
    let painted =
        use_painter(below, move || Some(surroundings::draw(&world.inside.watches.read(), &world.highlighted.read())));
    let select = move |event: MouseEvent| {
        if let Some(part) = painted.pressed(&event) {
            world.shown.select(part);
        }
    };

    view! {
        <div class="members-diagram" role="group" aria-label="Cluster diagram">
            <Members shared is_diagram=true />
            <div class="raft-surroundings" node_ref=below on:click=select></div>
        </div>
        <div class="diagram-tools">
            <LegendButton />
            <SaveMenu picture=|| document().get_element_by_id(IN_DIAGRAM) />
        </div>
    }
}
