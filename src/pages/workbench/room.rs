//! Tells `page::room` where you point and what you use, and stores the sizes that you choose.

use crate::base::{dom, layout::Layout, router::Router};
use crate::link::{
    store::{self, Kind},
    world_link::WorkbenchFacet,
};
use leptos::prelude::*;
use page::room::{Emphasis, Event, Pointer, Sizes};
use wasm_bindgen::JsCast;
use web_sys::{Element, KeyboardEvent, PointerEvent};

/// The parts of the cluster's pane that are laid out from its top, and so stay in place when it grows.
const ANCHORED: &str = ".cluster > .pane-bar, .object-pane, .stage > .inside";
/// The tabs and the views of the cluster, without the timeline.
const CLUSTER_VIEWS: &str = ".cluster .views, .cluster .stage";

/// The value of `data-room` in `style/room.css`.
pub fn name(emphasis: Emphasis) -> &'static str {
    match emphasis {
        Emphasis::Neither => "",
        Emphasis::Cluster => "cluster",
        Emphasis::Console => "console",
        Emphasis::Document => "document",
    }
}

pub fn store_sizes(layout: Layout) {
    // Without storage, they last until the page is closed.
    store::change(Kind::Panes, |_| untrack(|| layout.room().sizes().to_text()));
}

pub fn follow(layout: Layout) {
    let router: Router = expect_context();
    let world = WorkbenchFacet::from_context();
    layout.report(Event::Resized(Sizes::parse(&store::read(Kind::Panes))));

    let mut had_sidebar = false;
    Effect::new(move |_| {
        router.route.track();
        let has_sidebar = untrack(|| layout.has_sidebar());
        layout.report(Event::Navigated { keeps_sidebar: had_sidebar && has_sidebar });
        had_sidebar = has_sidebar;
    });

    Effect::new(move |_| {
        // A new world begins with a new phase.
        world.phase.track();
        layout.report(Event::TallDiagram(world.nodes().is_some_and(|nodes| nodes.is_highly_available())));
    });

    Effect::new(move |_| {
        if layout.pressed.get().is_some() {
            layout.report(Event::ClusterUsed);
        }
    });

    listen(layout);
}

fn listen(layout: Layout) {
    let Some(document) = dom::document() else { return };

    dom::listen(&document, "pointerover", move |event: PointerEvent| {
        let pointer = if is_in(&event, ".pane-notes") {
            Pointer::Notes
        } else if is_in(&event, ".column") && !is_in(&event, ANCHORED) {
            Pointer::Column
        } else {
            Pointer::Elsewhere
        };
        layout.report(Event::PointerMoved(pointer));
    });

    dom::listen(&document, "pointerup", move |event: PointerEvent| {
        if is_in(&event, CLUSTER_VIEWS) {
            layout.report(Event::ClusterUsed);
        }
    });

    dom::listen(&document, "keydown", move |event: KeyboardEvent| {
        // Tab only passes through. With any other key, the mouse is not in use.
        if is_in(&event, CLUSTER_VIEWS) && !matches!(event.key().as_str(), "Tab" | "Shift") {
            layout.report(Event::PointerMoved(Pointer::Elsewhere));
            layout.report(Event::ClusterUsed);
        }
    });
}

fn is_in(event: &web_sys::Event, selector: &str) -> bool {
    event.target().and_then(|target| target.dyn_into::<Element>().ok()?.closest(selector).ok()?).is_some()
}
