//! A scene in its place: when it runs, and its picture.

use super::bar::{Clock, Rewind, SceneBar};
use super::panel::{ScenePanel, SceneSelection};
use super::{console::Console, link::SceneLink};
use crate::base::paint::{takes_as_press, use_painter};
use crate::base::{dom, flow::FlowLink, layout::Pane};
use crate::views::hooks::{use_is_in_view, use_width};
use crate::views::lending::{Borrower, Lent, ToPanes};
use leptos::{html, prelude::*};
use leptos_use_document_visibility::use_document_visibility;
use leptos_use_timeout_fn::use_timeout_fn;
use lesson::scene::Scene;
use page::scene::{Event, Stage};
use picture::raft::replay::Replay;
use picture::scene::{Easel, Press};
use picture::selecting::marked;
use std::sync::Arc;
use web_sys::{KeyboardEvent, MouseEvent, VisibilityState};

/// The time between two drawings of moving messages, in milliseconds.
const FRAME: f64 = 33.0;

#[component]
pub fn SceneFigure(
    scene: Scene,
    borrower: Borrower,
    /// Whether it is the scene that you were at last.
    is_latest: Memo<bool>,
) -> impl IntoView {
    let link = SceneLink::new(Arc::new(scene));
    let figure = borrower.place;
    let is_in_pane = Memo::new(move |_| borrower.uses(Pane::Cluster));
    borrower.stay_while(link.select(|stage| stage.main_run().is_busy() && stage.is_ticking()));

    let is_in_view = use_is_in_view(figure.element());
    let visibility = use_document_visibility();
    let is_shown = Memo::new(move |_| if is_in_pane.get() { borrower.is_at.get() } else { is_in_view.get() });
    // A frame that is still outside of the screen starts no cluster.
    let has_turn = Memo::new(move |had_turn| is_latest.get() && (had_turn == Some(&true) || is_shown.get()));
    Effect::new(move || link.send(Event::Turn(has_turn.get())));
    Effect::new(move || link.send(Event::Seen(is_shown.get() && visibility.get() == VisibilityState::Visible)));

    // The stylesheet shows the parts from the build, or hides them.
    let has_picture = link.select(|stage| stage.runs.iter().all(|run| run.has_picture));
    let states = [
        ("data-has-picture", has_picture),
        ("data-in-pane", is_in_pane),
        ("data-ticking", link.select(Stage::is_ticking)),
        ("data-solved", link.select(|stage| stage.is_ticked)),
    ];
    Effect::new(move || {
        dom::set(&figure.element(), "data-live", "");
        for (name, is_so) in states {
            let _ = figure.element().toggle_attribute_with_force(name, is_so.get());
        }
    });

    // Until its cluster runs, the pane shows the picture from the build.
    let still = move || {
        let still = dom::query(&figure.element(), ".scene-still").filter(|_| is_in_pane.get() && !has_picture.get())?;
        Some(view! { <div class="scene-still" inner_html=still.inner_html()></div> })
    };
    let selection = SceneSelection::new(borrower.spot, has_turn);
    let has_prompt = Memo::new(move |_| borrower.uses(Pane::Console));

    view! {
        <div class="scene-live">
            <SceneBar link borrower />
            <ScenePanel link selection />
            <ToPanes borrower label="Go to its cluster" />
            <Lent borrower=Some(borrower) pane=Pane::Cluster title="The cluster of this figure">
                // In the text, Pause stays within sight of the card, which answers it.
                <Show when=move || !is_in_pane.get()><Clock link /></Show>
                <div class="scene-picture" tabindex=move || is_in_pane.get().then_some(0) class:is-ticking=link.select(Stage::is_ticking)>{still}<Picture link selection /></div>
                <Show when=move || !is_in_pane.get()><div class="scene-bar"><Rewind link /></div></Show>
            </Lent>
            <Lent borrower=Some(borrower) pane=Pane::Console title="The console of this figure">
                <Show when=move || is_in_pane.get()><Clock link><Rewind link /></Clock></Show>
                <Console link is_in_pane=has_prompt.get_untracked() />
            </Lent>
        </div>
    }
}

#[component]
fn Picture(link: SceneLink, selection: SceneSelection) -> impl IntoView {
    let replay = use_replay(link);
    let host = NodeRef::<html::Div>::new();
    let width = use_width(host);
    let mut easel = (0, Easel::default());

    let painted = use_painter(host, move || {
        let (stage, replay) = (link.flow().read(), replay.read());
        if easel.0 != stage.restarts {
            easel = (stage.restarts, Easel::default());
        }

        let current = selection.current.get();
        let is_selected = |press: &Press| {
            let Press::Select(side, selection) = press else { return None };
            Some(current.as_ref().is_some_and(|current| current.0 == *side && current.1 == *selection))
        };

        let is_complete = stage.runs.iter().all(|run| run.has_picture);
        Some(if is_complete {
            marked(easel.1.draw(&stage, &replay.packets(dom::now()), width.get() as f32), &is_selected)
        } else {
            Vec::new()
        })
    });

    let press = move |event: &web_sys::Event| match painted.pressed(event) {
        Some(Press::Select(side, pressed)) => selection.click(side, pressed),
        Some(Press::Browse(side, press)) => link.browse(side, press),
        Some(Press::Act(act)) => link.send(Event::Act(act)),
        None => {}
    };
    let key = move |event: KeyboardEvent| {
        if takes_as_press(&event) {
            press(&event);
        }
    };

    view! { <div class="scene-sides" node_ref=host on:click=move |event: MouseEvent| press(&event) on:keydown=key></div> }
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
