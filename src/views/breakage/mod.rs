//! The card that tells a story of `page::breakage`, and its caption on the diagram.

mod card;
mod theater;
mod why;

use crate::base::{
    dom,
    layout::{Breakage, Layout},
    lazy::{LazyView, wasm_split},
};
use crate::link::{
    session::TOUR,
    world_link::{BreakageFacet, Phase},
};
use crate::views::{
    hooks::{after, keep_focus},
    timeline,
};
use card::{Bubble, Choice, Content};
use leptos::{html, prelude::*};
use page::breakage::{Card, Director, Ending};
use std::sync::{Arc, Weak};
use theater::PageTheater;

fn close(layout: Layout) {
    let focused = document().active_element();
    if focused.is_some_and(|focused| matches!(focused.closest(".captions"), Ok(Some(_)))) {
        dom::focus_first(".diagram [tabindex='0']");
        dom::focus_first("[data-break][aria-current='true']");
    }
    layout.pressed.set(None);
}

#[wasm_split(stories, preload(preload_captions), fallible)]
pub(crate) fn lazy_captions() -> LazyView {
    Ok(ViewFn::from(Captions))
}

#[component]
fn Captions() -> impl IntoView {
    let world = BreakageFacet::from_context();
    let layout: Layout = expect_context();
    let card = RwSignal::new(Card::default());
    let report = timeline::report(world.history);
    let director = move |alive| Director::new(PageTheater { world, report, card, alive });

    // Replacing it cancels the running story.
    let running = RwSignal::new(Arc::new(()));
    let start = move |breakage: Option<Breakage>| {
        running.set(Arc::default());
        world.look_at(None);
        layout.show_picture();
        let alive = running.with_untracked(Arc::downgrade);
        wasm_bindgen_futures::spawn_local(async move {
            if alive.strong_count() > 0 {
                director(alive).run(breakage).await;
            }
        });
    };
    Effect::new(move |_| {
        if let Some(breakage) = layout.pressed.get() {
            start(Some(breakage));
        }
    });
    Effect::new(move |_| {
        let is_ready = world.phase.get() == Phase::Ready;
        if card.with(|card| card.ending == Ending::Closed || card.has_world && !is_ready) {
            close(layout);
        }
    });

    let began_on_front = untrack(|| layout.is_front());
    on_cleanup(move || {
        let is_front = untrack(|| layout.is_front());
        if world.phase.get_untracked() == Phase::Ready {
            if is_front != began_on_front {
                director(Weak::new()).leave();
            } else if !is_front {
                world.send_visitors(false);
            }
        }
        running.set(Arc::default());
        world.highlighted.set(Vec::new());
        director(Weak::new()).release();
    });

    let host = NodeRef::<html::Section>::new();
    keep_focus(host, move || card.track());
    // The button of an inside is gone once its story begins.
    after(0, move || {
        if let Some(host) = host.get_untracked().filter(|_| dom::nobody_has_focus()) {
            dom::focus_element(&host);
        }
    });

    let asked = RwSignal::new(None);
    let on_choice = Callback::new(move |choice| match choice {
        Choice::AskWhy(subject) => asked.set(Some(subject)),
        Choice::LookInside(target) => layout.inside.set(Some(target)),
        Choice::Repair => start(None),
        Choice::Close => close(layout),
        Choice::RepairAndRetry(repair) => {
            card.update(|card| card.repair = Some(repair));
            layout.pressed.notify();
        }
        Choice::RetryElsewhere => {
            card.set(Card::default());
            if untrack(|| layout.is_etcd()) {
                world.start_fresh_with(protocol::Setup::default(), world.etcd_release());
            } else {
                world.start_fresh(TOUR);
            }
            layout.pressed.notify();
        }
    });
    let spoken = Memo::new(move |_| match card.with(|card| (card.ending.clone(), card.captions.last().cloned())) {
        (Ending::Refused(obstacle), _) => obstacle.reason,
        (_, Some(last)) => format!("{}. {}", last.title, last.text),
        (_, None) => String::new(),
    });
    view! {
        <section class="captions" aria-label="What happens" tabindex="-1" node_ref=host>
            <Content card=card.read_only() on_choice />
        </section>
        <Bubble card=card.read_only() />
        <p class="visually-hidden" aria-live="polite">{move || spoken.get()}</p>
        {move || asked.get().map(|subject| view! { <why::Answer subject asked /> })}
    }
}
