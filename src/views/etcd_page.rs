//! What the page `/etcd` adds to the view of etcd.

use crate::base::{
    layout::{Breakage, ClusterView, Layout},
    reactive::{Effect, Memo, RwSignal, each, live_text, on},
};
use crate::link::world_link::{EtcdFacet, WorkbenchFacet};
use leptos::prelude::*;
use page::breakage::{STORY_KEY, leader};
use protocol::{KeysQuery, Setup};

const SIZES: [u8; 3] = [1, 3, 5];

/// The buttons that start a cluster of another size.
#[component]
pub fn Choices() -> impl IntoView {
    let world = WorkbenchFacet::from_context();
    let layout: Layout = expect_context();
    keep_picture(world, layout);

    let choice = move |members: u8| {
        let setup = Setup::Etcd { members };
        let is_chosen = move || {
            // A new world begins with a new phase.
            world.phase.track();
            (world.setup() == setup).to_string()
        };
        let choose = move |_| {
            if world.setup() != setup {
                world.start_fresh(setup);
            }
        };
        view! { <button type="button" aria-pressed=live_text(is_chosen) on:click=on(choose)>{members.to_string()}</button> }
    };

    view! {
        <div class="etcd-choices" role="group" aria-label="Number of members">
            <span aria-hidden="true">"Members"</span>
            {each(SIZES.map(choice))}
        </div>
    }
}

/// Returns from an inside or a replay, which take the place of the diagram. The page has no tabs for that.
fn keep_picture(world: WorkbenchFacet, layout: Layout) {
    Effect::new(move |_| {
        let needs_diagram = layout.inside.with(Option::is_some) || world.playback.story.with(Option::is_some);
        let wanted = if needs_diagram { ClusterView::Diagram } else { ClusterView::Raft };
        let shown = layout.view.get();

        if layout.is_etcd() && shown != wanted && shown != ClusterView::Files {
            layout.view.set(wanted);
        }
    });
}

/// While a story of etcd is told, shows the history of its key in the store of whichever member leads.
pub fn follow_story(query: RwSignal<KeysQuery>) {
    let world = EtcdFacet::from_context();
    let layout: Layout = expect_context();
    let leader_name = Memo::new(move |_| world.members.with(|members| Some(leader(members)?.name.clone())));

    Effect::new(move |_| {
        if let (Some(Breakage::Etcd(_)), Some(name)) = (layout.pressed.get(), leader_name.get()) {
            query.update(|query| {
                query.member = name;
                query.key = Some(STORY_KEY.into());
            });
        }
    });
}
