//! The card that tells a story of `page::breakage`, and its caption on the diagram.

mod theater;
mod why;

use crate::base::{
    component::short_title,
    dom, inside,
    layout::{Breakage, Layout},
    lazy::LazyView,
    paint::{self, Node, Painter, button, el},
    route::Route,
};
use crate::link::{
    session::TOUR,
    world_link::{BreakageFacet, Phase},
};
use crate::views::{
    diagram::callout::{self, Anchor},
    timeline,
};
use leptos::prelude::*;
use page::breakage::{Caption, Card, Conclusion, Director, Ending, Obstacle};
use protocol::decisions::{Focus, Target};
use std::sync::{Arc, Weak};
use theater::PageTheater;
use wasm_split_helpers::wasm_split;
use web_sys::MouseEvent;

/// The inside that shows the point of a story.
fn way_in(conclusion: &Conclusion) -> Option<Target> {
    let focus = conclusion.decided_at.map(|at| Focus { at, object: None, revision: None });
    Some(Target { focus, ..inside::target_of(conclusion.actor.as_ref()?)? })
}

/// The index of the caption for the time that the views show.
fn open_index(captions: &[Caption], looked_at: Option<u64>) -> usize {
    captions.iter().rposition(|caption| looked_at.is_none_or(|at| caption.at <= at)).unwrap_or(0)
}

/// Puts the open caption beside the parts that it names, and highlights them.
fn show_on_diagram(world: BreakageFacet, card: RwSignal<Card>) {
    let open = Memo::new(move |_| {
        card.with(|card| card.captions.get(open_index(&card.captions, world.history.looked_at.get())).cloned())
    });
    Effect::new(move |_| world.highlighted.set(open.get().map_or_else(Vec::new, |caption| caption.about)));

    callout::show(move || {
        let caption = open.get()?;
        // The card has the same words for screen readers.
        let bubble = el("div", "bubble is-caption").with("aria-hidden", "true");
        Some((
            Anchor::Parts(caption.about),
            bubble.kid(el("strong", "").text(&caption.title)).kid(el("p", "").text(&caption.text)),
        ))
    });
}

fn close(layout: Layout) {
    let focused = dom::document().and_then(|page| page.active_element());
    if focused.is_some_and(|focused| matches!(focused.closest(".captions"), Ok(Some(_)))) {
        dom::focus_first(".diagram [tabindex='0']");
        dom::focus_first("[data-break][aria-current='true']");
    }
    layout.pressed.set(None);
}

#[wasm_split(stories, preload(preload_captions), fallible)]
pub fn lazy_captions() -> LazyView {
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

    let host = NodeRef::<leptos::html::Section>::new();
    let painter = Painter::default();
    Effect::new(move |_| {
        if let Some(host) = host.get() {
            painter.paint(&host, draw(card.get(), layout.pressed.get_untracked(), world.history.looked_at.get()));
        }
    });
    show_on_diagram(world, card);
    // The button of an inside is gone once its story begins.
    dom::after(0, || {
        if dom::nobody_has_focus() {
            dom::focus_first(".captions");
        }
    });

    let asked = RwSignal::new(None);
    let press = move |event: MouseEvent| match (paint::pressed(event.target()).as_deref(), card.get_untracked().ending)
    {
        (Some("story-why"), Ending::Told(conclusion)) => asked.set(Some(conclusion.subject)),
        (Some("story-back"), _) => start(None),
        (Some("story-close"), _) => close(layout),
        (Some("story-inside"), Ending::Told(conclusion)) => layout.inside.set(way_in(&conclusion)),
        (Some("story-repair"), Ending::Refused(obstacle)) => {
            card.update(|card| card.repair = obstacle.repair);
            layout.pressed.update(|_| {});
        }
        (Some("story-elsewhere"), _) => {
            card.set(Card::default());
            if untrack(|| layout.is_etcd()) {
                world.start_fresh_with(protocol::Setup::default(), world.etcd_release());
            } else {
                world.start_fresh(TOUR);
            }
            layout.pressed.update(|_| {});
        }
        (Some(does), _) => world.look_at(does.strip_prefix("caption ").and_then(|at| at.parse().ok())),
        (None, _) => {}
    };
    let spoken = Memo::new(move |_| match card.with(|card| (card.ending.clone(), card.captions.last().cloned())) {
        (Ending::Refused(obstacle), _) => obstacle.reason,
        (_, Some(last)) => format!("{}. {}", last.title, last.text),
        (_, None) => String::new(),
    });
    view! {
        <section class="captions" aria-label="What happens" tabindex="-1" node_ref=host on:click=press></section>
        <p class="visually-hidden" aria-live="polite">{move || spoken.get()}</p>
        {move || asked.get().map(|subject| view! { <why::Answer subject asked /> })}
    }
}

fn draw(card: Card, pressed: Option<Breakage>, looked_at: Option<u64>) -> Vec<Node> {
    let captions = card.captions;
    let actions = el("div", "captions-actions");
    match card.ending {
        Ending::Busy(words) if captions.is_empty() => {
            vec![el("p", "captions-busy").kid(el("span", "spinner")).kid(el("span", "").text(words))]
        }
        Ending::Busy(_) => vec![steps(&captions, looked_at), el("div", "captions-progress").key(captions.len() as u64)],
        Ending::Closed => Vec::new(),
        Ending::Told(conclusion) => {
            let (does, text) = card.repair.map_or(("story-close", "Done"), |repair| ("story-back", repair.label()));
            let enter = conclusion.actor.map(|actor| {
                button("button small primary", "story-inside", &format!("Look inside: {}", short_title(&actor)))
            });
            let actions = match pressed {
                Some(Breakage::Etcd(story)) => {
                    let address = Route::Note(story.note().into()).path();
                    actions.kid(el("a", "button small primary").with("href", &address).text("Read how it works"))
                }
                _ => actions.kids_after(enter).kid(button("button small", "story-why", "Why?")),
            };
            vec![steps(&captions, looked_at), actions.kid(button("button small", does, text))]
        }
        Ending::Refused(Obstacle { reason, repair, .. }) => {
            let promise = " If you use a new cluster, your work in this one is kept.";
            let class = if repair.is_some() { "button small" } else { "button small primary" };
            let actions = actions
                .kids_after(repair.map(|repair| button("button small primary", "story-repair", repair.label())))
                .kid(button(class, "story-elsewhere", "Use a new cluster"))
                .kid(button("button small", "story-close", "Cancel"));
            vec![el("strong", "").text("Not in this cluster"), el("p", "").text(&(reason + promise)), actions]
        }
    }
}

/// The titles so far, with the text of the one that the diagram shows. Each title leads to its moment.
fn steps(captions: &[Caption], looked_at: Option<u64>) -> Node {
    let open = open_index(captions, looked_at);
    let step = |(index, caption): (usize, &Caption)| {
        let time = if index == 0 { String::new() } else { caption.elapsed() };
        let does = if index + 1 == captions.len() { "caption now".into() } else { format!("caption {}", caption.at) };
        let title = button("", &does, "").with("aria-expanded", if index == open { "true" } else { "false" });
        el("li", if index == open { "is-open" } else { "" })
            .kid(title.kid(el("span", "grow").text(&caption.title)).kid(el("span", "time").text(&time)))
            .kids_after((index == open).then(|| el("p", "").text(&caption.text)))
    };
    el("ol", "").kids(captions.iter().enumerate().map(step).collect())
}
