//! The order in which a visit downloads its code: first what the visitor sees, then what the first answer needs.

use crate::base::{
    dom,
    layout::{Arrangement, ClusterView, Layout, Stage},
    lazy::use_downloads,
    router::Router,
};
use crate::link::{
    embed::{self, Event},
    world_link::{AppFacet, Phase},
};
use crate::views::{breakage::preload_story, diagram::preload_diagram, hooks::after};
use leptos::{ev, prelude::*, task::spawn_local};

/// The delay before the worker loads, so that its code does not slow down the first paint.
const WORKER_DELAY_MS: u64 = 50;
/// The pause before everything else is downloaded, so that it does not slow down a command that was typed ahead.
const PREFETCH_DELAY_MS: u64 = 1_000;
/// How long a page without a cluster has the line to itself.
const OFFLINE_DELAY_MS: u64 = 15_000;

/// Starts each download when its turn comes. One that fails is tried again by the view that needs it.
pub fn schedule_downloads() {
    let router: Router = expect_context();
    let layout: Layout = expect_context();
    let stage: Stage = expect_context();
    let world = AppFacet::from_context();
    let downloads = use_downloads();

    Effect::new(move || {
        // The page around an embedded one waits for its cluster. A foreign lab starts it when it knows its world.
        let is_shown =
            if router.embedded { !router.is_foreign(&router.route.get()) } else { !layout.is(Arrangement::Page) };
        if !is_shown || !world.is_decided.get() {
            return;
        }
        if is_line_fast() {
            after(0, move || world.wake());
        } else if stage.is_built() {
            after(WORKER_DELAY_MS, move || world.wake());
        }
    });

    Effect::new(move || {
        if world.phase.get() == Phase::Ready {
            if layout.shown.view.get_untracked() == ClusterView::Diagram && world.has_kubernetes() {
                spawn_local(async { _ = preload_diagram().await });
            }
            if !world.is_back_from_story() {
                embed::tell(router, Event::Ready);
            }
        }
    });

    let is_touched = use_is_touched();
    Effect::new(move || {
        if world.phase.get() == Phase::Ready && world.can_answer.get() {
            // The page around an embedded cluster can give commands without any touch.
            let is_in_use = is_touched.get() || router.embedded;
            after(PREFETCH_DELAY_MS, move || {
                if is_in_use {
                    world.prefetch();
                } else {
                    world.prefetch_common();
                }
                keep_offline(router);
            });
        }
    });

    Effect::new(move || {
        if world.has_common_code.get() {
            spawn_local(async { _ = preload_story().await });
            downloads.start_background();
        }
    });

    // A page without a cluster only needs the code that takes a drop once there is one.
    dom::listen(window(), ev::Custom::<web_sys::Event>::new("drop"), move |_| {
        if untrack(|| layout.is(Arrangement::Page)) {
            downloads.start_background();
        }
    });

    after(OFFLINE_DELAY_MS, move || {
        if world.phase.get_untracked() == Phase::Waiting {
            keep_offline(router);
        }
    });
}

/// Whether `js/start.js` has found the line fast, and has already asked for the worker's files.
fn is_line_fast() -> bool {
    document().document_element().is_some_and(|root| root.has_attribute("data-fast-line"))
}

/// Whether the visitor has pointed, typed or scrolled. One who has not may leave again, and needs no further code.
fn use_is_touched() -> Signal<bool> {
    let is_touched = RwSignal::new(false);
    let touch = move || is_touched.maybe_update(|is_touched| !std::mem::replace(is_touched, true));

    // A screen reader or voice control may only click, or dictate.
    for name in ["pointerdown", "keydown", "wheel", "click", "input"] {
        dom::listen(window(), ev::Custom::<web_sys::Event>::new(name), move |_| touch());
    }
    is_touched.into()
}

/// Tells `js/offline.js` that the line is free. Visitors of another site did not ask for a copy of this one.
fn keep_offline(router: Router) {
    if !router.embedded {
        dom::tell_scripts("kubarium-stands");
    }
}
