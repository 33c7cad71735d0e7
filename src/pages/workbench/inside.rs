//! Puts the inside of a component in the place of the diagram.

use crate::base::layout::{ClusterView, Layout, Pane};
use crate::link::world_link::WorkbenchFacet;
use leptos::prelude::*;
use protocol::decisions::Target;

/// The inside that has the place of the diagram now.
pub fn visible_target(world: WorkbenchFacet, layout: Layout) -> Memo<Option<Target>> {
    // A panel and a story are about the diagram.
    Effect::new(move |_| {
        if world.selected.with(Option::is_some) {
            layout.inside.set(None);
        }
    });
    Effect::new(move |_| {
        if layout.pressed.with(Option::is_some) {
            layout.show_picture();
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

    Memo::new(move |_| layout.inside.get().filter(|_| layout.view.get() == ClusterView::Diagram))
}
