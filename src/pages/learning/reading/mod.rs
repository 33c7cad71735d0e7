//! Connects the steps or the run blocks of the open note to [`page::reading`], and draws their states.

mod blocks;
mod predict;
mod steps;

use crate::base::paint::{self, Node, Painter, el};
use crate::base::{dom, island::Text};
use crate::link::{note::Run, world_link::ReadingFacet};
use leptos::prelude::*;
use leptos::prelude::{IntoView, component, expect_context};
use page::reading::{Outage, Repair, Trouble, outages};
use predict::Prediction;
use protocol::Frame;
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::{Element, Event};

/// The steps or the blocks of a note.
trait View {
    fn observe(&mut self, frame: &Frame, outages: &[Outage]);
    /// Takes the action of a button in the text.
    fn press(&mut self, action: &str, button: &Element);
    fn draw(&mut self);
    fn leave(&mut self);
}

thread_local! {
    /// The body of the open note, with its view.
    static OPEN: RefCell<Option<(Element, Box<dyn View>)>> = const { RefCell::new(None) };
    /// The world keeps its listeners forever, so all notes share them.
    static IS_LISTENING: Cell<bool> = const { Cell::new(false) };
}

/// Starts to follow the reader through a text, if it has steps or run blocks.
#[component]
pub fn Reading(text: Text, runs: Vec<Run>) -> impl IntoView {
    drop(runs);
    build(&text.root().element());
}

fn build(body: &Element) -> Option<()> {
    let (world, layout, router) = (ReadingFacet::from_context(), expect_context(), expect_context());
    let view: Box<dyn View> = match steps::StepsView::build(body, world, layout, router) {
        Some(steps) => Box::new(steps),
        None => Box::new(blocks::BlocksView::build(body, world, layout)?),
    };
    if let Some((_, mut previous)) = OPEN.replace(Some((body.clone(), view))) {
        previous.leave();
    }
    update(&|_| {});

    dom::listen(body, "click", |event: Event| {
        let button = event.target().and_then(|target| target.dyn_into::<Element>().ok());
        if let Some((action, button)) = paint::pressed(event.target()).zip(button) {
            update(&|view| view.press(&action, &button));
        }
    });

    if !IS_LISTENING.replace(true) {
        world.on_reset(|| update(&|_| {}));
        world.on_frame(move |frame| {
            update(&|view| {
                let outages = world.kubernetes.with_untracked(|known| outages(&frame.members, known));
                view.observe(frame, &outages);
            });
        });
    }
    Some(())
}

/// Gives the open note an event, and draws it.
fn update(event: &dyn Fn(&mut dyn View)) {
    // It is taken out meanwhile, because an event can reset the world.
    let Some((body, mut view)) = OPEN.take() else { return };
    if !body.is_connected() {
        return view.leave();
    }

    event(&mut *view);
    view.draw();
    OPEN.set(Some((body, view)));
}

/// A step or a block in the text, with the state that it shows.
struct Card<State> {
    root: Element,
    /// Where its status and its buttons are.
    controls: Element,
    painter: Painter,
    prediction: Option<Rc<Prediction>>,
    shown: Option<State>,
}

impl<State> Card<State> {
    fn new(root: Element, controls: Element) -> Self {
        Self { prediction: Prediction::build(&root), root, controls, painter: Painter::default(), shown: None }
    }

    fn has_focus(&self) -> bool {
        dom::query(&self.controls, ":focus").is_some()
    }

    /// Draws a status with the things that follow it. `name` is the state for styles.
    fn paint(&self, name: &str, status: Vec<Node>, actions: Vec<Node>) {
        let status = el("p", "step-status").with("aria-live", "polite").kids(status);
        dom::set(&self.root, "data-state", name);
        self.painter.paint(&self.controls, [status].into_iter().chain(actions).collect());
    }
}

fn sentence(text: &str) -> Vec<Node> {
    Vec::from_iter((!text.is_empty()).then(|| el("span", "").text(text)))
}

/// What has gone wrong, and what the repair does to the reader's work.
fn explanation(trouble: &Trouble) -> Vec<Node> {
    let promise = match trouble.repair {
        Repair::NewCluster => " If you redo this, you can bring your current cluster back.",
        Repair::InPlace => "",
    };
    vec![el("strong", "").text(&trouble.explanation()), el("span", "").text(&format!(" {}{promise}", trouble.symptom))]
}
