//! Puts the inside of a component in the place of the diagram, and connects it to the world.

use crate::base::{
    layout::{ClusterView, Layout, Pane},
    parts::{InsideInputs, View, late},
    reactive::{Effect, Memo, live_view},
};
use crate::link::world_link::WorldLink;
use leptos::prelude::*;
use protocol::decisions::Target;
use protocol::timeline::{DEPLOYMENT, NAMESPACE};

/// The inside that has the place of the diagram now.
pub fn visible_target(world: WorldLink, layout: Layout) -> Memo<Option<Target>> {
    // A panel and a story are about the diagram.
    Effect::new(move |_| {
        if world.selected.with(Option::is_some) || world.playback.story.with(Option::is_some) {
            layout.inside.set(None);
        }
    });
    Effect::new(move |_| {
        if layout.pressed.with(Option::is_some) {
            layout.inside.set(None);
        }
    });
    Effect::new(move |_| {
        if layout.inside.with(Option::is_some) {
            world.selected.set(None);
            layout.view.set(ClusterView::Diagram);
            layout.reveal(Pane::Cluster);
        }
    });

    Memo::new(move |_| {
        // A new world begins with a new phase.
        world.phase.track();
        layout.inside.get().filter(|_| layout.view.get() == ClusterView::Diagram && world.has_kubernetes())
    })
}

pub fn view(world: WorldLink, is_open: Memo<bool>) -> impl IntoView {
    let inputs = InsideInputs {
        report: world.inside.decisions,
        selected: world.selected,
        is_exercise: Memo::new(move |_| world.lab.with(Option::is_some)),
        has_web: Memo::new(move |_| {
            world
                .kubernetes
                .with(|known| known.pods.iter().any(|pod| pod.namespace == NAMESPACE && pod.workload == DEPLOYMENT))
        }),
        run: Callback::new(move |command| world.run(command)),
        fault: Callback::new(move |(part, fault)| world.fault(&part, fault)),
    };
    live_view(move || is_open.get().then(|| late(View::Inside(inputs))))
}
