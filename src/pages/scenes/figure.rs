//! A scene in its place: when it runs, and its picture.

use super::controls::Controls;
use super::link::SceneLink;
use super::report::{Bar, Progress, Transcript};
use crate::base::{dom, flow::FlowLink, island::Place, paint::use_painter};
use leptos::{html, prelude::*};
use leptos_use_document_visibility::use_document_visibility;
use leptos_use_intersection_observer::{UseIntersectionObserverOptions, use_intersection_observer_with_options};
use leptos_use_timeout_fn::use_timeout_fn;
use lesson::scene::Scene;
use page::scene::{Event, Stage};
use picture::raft::replay::Replay;
use picture::scene::{Easel, act_of};
use std::sync::Arc;
use web_sys::{KeyboardEvent, MouseEvent, VisibilityState};

/// How long a scene has to stay in view before it starts, in milliseconds. Scrolling past starts none.
const LINGERING: f64 = 300.0;
/// The time between two drawings of moving messages, in milliseconds.
const FRAME: f64 = 33.0;

/// Which one of the scenes on a page may have workers.
#[derive(Clone, Copy, Default)]
pub struct Turn {
    holder: RwSignal<Option<Place>>,
    is_holder_seen: RwSignal<bool>,
}

#[component]
pub fn SceneFigure(at: Place, scene: Scene, turn: Turn) -> impl IntoView {
    let link = SceneLink::new(Arc::new(scene));
    take_turns(link, at, turn);

    // The stylesheet shows the parts from the build, or hides them.
    let states = [
        ("data-has-picture", link.select(|stage| stage.runs.iter().all(|run| run.has_picture))),
        ("data-ticking", link.select(Stage::is_ticking)),
        ("data-solved", link.select(|stage| stage.main_run().is_solved)),
    ];
    Effect::new(move || {
        dom::set(&at.element(), "data-live", "");
        states.iter().for_each(|(name, is_so)| _ = at.element().toggle_attribute_with_force(name, is_so.get()));
    });

    let claim = move || turn.holder.set(Some(at));
    view! {
        <div class="scene-live" on:pointerdown=move |_| claim() on:click=move |_| claim() on:change=move |_| claim()>
            <Controls link />
            <Progress link />
            <Picture link />
            <Transcript link />
            <Bar link />
        </div>
    }
}

/// Gives the scene the turn when it is in view, unless the one that has the turn is in view as well.
fn take_turns(link: SceneLink, at: Place, Turn { holder, is_holder_seen }: Turn) {
    let is_in_view = RwSignal::new(false);
    // A strip at the edge of the screen does not count.
    let options = UseIntersectionObserverOptions::default().root_margin("-15% 0px");
    let observe = move |entries: Vec<web_sys::IntersectionObserverEntry>, _| {
        is_in_view.set(entries.last().is_some_and(web_sys::IntersectionObserverEntry::is_intersecting));
    };
    use_intersection_observer_with_options(at.element(), observe, options);

    let visibility = use_document_visibility();
    let has_turn = Memo::new(move |_| holder.get() == Some(at));
    let is_seen = Memo::new(move |_| is_in_view.get() && visibility.get() == VisibilityState::Visible);

    Effect::new(move || link.send(Event::Turn(has_turn.get())));
    Effect::new(move || {
        link.send(Event::Seen(is_seen.get()));
        if has_turn.get() {
            is_holder_seen.set(is_seen.get());
        }
    });

    let is_due = Memo::new(move |_| is_seen.get() && !is_holder_seen.get());
    let claim = move |()| {
        if is_due.get_untracked() {
            is_holder_seen.set(true);
            holder.set(Some(at));
        }
    };
    let wait = use_timeout_fn(claim, LINGERING).start;
    Effect::new(move || {
        if is_due.get() {
            wait(());
        }
    });
}

#[component]
fn Picture(link: SceneLink) -> impl IntoView {
    let replay = use_replay(link);
    let host = NodeRef::<html::Div>::new();
    let mut easel = (0, Easel::default());

    let painted = use_painter(host, move || {
        let (stage, replay) = (link.flow().read(), replay.read());
        if easel.0 != stage.restarts {
            easel = (stage.restarts, Easel::default());
        }

        let is_complete = stage.runs.iter().all(|run| run.has_picture);
        Some(if is_complete { easel.1.draw(&stage, &replay.packets(dom::now())) } else { Vec::new() })
    });

    let press = move |event: &web_sys::Event| {
        let act = painted.pressed(event).and_then(|action| link.peek(|stage| act_of(action, stage.main_run())));
        act.into_iter().for_each(|act| link.send(Event::Act(act)));
    };
    let key = move |event: KeyboardEvent| {
        // Drawn elements do not turn these keys into a click.
        let is_drawn = event_target::<web_sys::Element>(&event).tag_name() != "BUTTON";
        if is_drawn && matches!(event.key().as_str(), "Enter" | " ") && painted.pressed(&event).is_some() {
            event.prevent_default();
            press(&event);
        }
    };

    view! { <div class="scene-sides" translate="no" node_ref=host on:click=move |event: MouseEvent| press(&event) on:keydown=key></div> }
}

/// The messages between members, slowed down. The signal changes for each drawing while one is on its way.
fn use_replay(link: SceneLink) -> RwSignal<Replay> {
    let replay = RwSignal::new(Replay::default());
    let wire =
        link.select(|stage| if stage.scene.has_kubernetes() { Vec::new() } else { stage.main_run().wire.clone() });
    let next_frame = use_timeout_fn(move |()| replay.notify(), FRAME).start;

    Effect::new(move || {
        if !wire.read().is_empty() && !dom::reduced_motion() {
            replay.update(|replay| replay.add(&wire.read(), dom::now()));
        }
    });
    Effect::new(move || {
        replay.track();
        if replay.write_untracked().advance(dom::now()) {
            next_frame(());
        }
    });
    replay
}
