//! Reports your calls of etcd beside the diagram of Kubernetes, which draws them. The panel explains them, unless it would
//! cover Architecture's text.

use crate::base::shown::ShownEvent;
use crate::base::{
    layout::{Layout, PageKind, Pane},
    router::Router,
};
use crate::link::world_link::{Phase, WorkbenchFacet};
use leptos::prelude::*;

pub fn follow_calls(world: WorkbenchFacet, layout: Layout) {
    let router: Router = expect_context();

    // A reopened session reports its last call again, before any new input.
    let has_new_input = RwSignal::new(false);
    world.on_reset(move || has_new_input.set(false));
    Effect::new(move |previous: Option<()>| {
        world.playback.logged.track();
        has_new_input.set(previous.is_some());
    });

    let report = move || {
        // Steps and exercises choose their own picture, and so does the author of a page that embeds ours.
        let is_own = world.prepared_for().is_none() && !router.embedded;
        let is_beside_text = layout.kind.get() == PageKind::Architecture;
        let has_picture = is_beside_text || layout.shows(Pane::Cluster);
        if is_own && has_picture && world.has_kubernetes() && world.phase.get() == Phase::Ready {
            world.shown.send(if is_beside_text { ShownEvent::EtcdCalledBesideText } else { ShownEvent::EtcdCalled });
        }
    };
    Effect::new(move || {
        if world.inside.direct_call.read().is_some() && has_new_input.get_untracked() {
            untrack(report);
        }
    });
}
