//! Gives each step of a note its status and its buttons.

use super::{Card, View, explanation, sentence};
use crate::base::paint::{button, el};
use crate::base::{dom, layout::Layout, route::Route, router::Router};
use crate::link::{embed, note, world_link::ReadingFacet};
use leptos::prelude::*;
use lesson::step::from_attribute;
use page::reading::{Outage, Progress, Request, StepState, Steps};
use protocol::Frame;
use web_sys::Element;

pub struct StepsView {
    world: ReadingFacet,
    layout: Layout,
    router: Router,
    flow: Steps,
    cards: Vec<Card<StepState>>,
}

impl StepsView {
    /// `None` without steps.
    pub fn build(body: &Element, world: ReadingFacet, layout: Layout, router: Router) -> Option<Self> {
        let note = note::own_cluster(body)?;
        let mut tasks = Vec::new();
        let mut cards = Vec::new();

        for root in dom::all(body, ".note-step") {
            tasks.push(from_attribute(&root.get_attribute("data-task")?)?);
            let controls = dom::query(&root, ".step-controls")?;
            dom::set(&controls, "tabindex", "-1");
            cards.push(Card::new(root, controls));
        }

        let flow = world.inspect(|cluster| Steps::new(note, tasks, cluster));
        Some(Self { world, layout, router, flow, cards })
    }

    fn show_open_step(&self) {
        let is_open = |card: &&Card<StepState>| card.root.has_attribute("aria-current");
        if let Some(card) = self.cards.iter().find(is_open) {
            dom::focus_element(&card.controls);
            dom::keep_in_sight(&card.root);
        }
    }
}

impl View for StepsView {
    fn observe(&mut self, frame: &Frame, outages: &[Outage]) {
        if let Some(verdict) = self.world.last_verdict.get_untracked() {
            self.world.last_verdict.set(None);
            self.flow.take_verdict(&verdict);
        }
        self.world.drive(|cluster| self.flow.observe(cluster, frame, outages));
    }

    fn press(&mut self, action: &str, button: &Element) {
        let Some(index) = self.cards.iter().position(|card| card.controls.contains(Some(button))) else { return };
        let request = match action {
            "solve" | "fast-forward" => Request::Solve,
            "go" => Request::GoTo(index),
            "cancel" => Request::Cancel,
            "repair" => Request::Repair,
            "open" => Request::OpenCluster,
            _ => return self.show_open_step(),
        };

        // Another button takes its place, which a second Enter must not press.
        let controls = self.cards[index].controls.clone();
        dom::focus_element(&controls);
        self.world.drive(|cluster| self.flow.request(cluster, request));

        // The result may take some of the space.
        self.layout.reveal_result();
        dom::on_next_frame(move |_| dom::keep_in_sight(&controls));
    }

    fn draw(&mut self) {
        let states = self.world.inspect(|cluster| {
            self.flow.follow_world(cluster);
            self.flow.states(cluster)
        });

        let was_solved = self.cards.last().is_some_and(|card| card.shown == Some(StepState::Done));
        let is_lab = self.router.route.with_untracked(|route| matches!(route, Route::Lab(_)));
        if is_lab && !was_solved && states.last() == Some(&StepState::Done) {
            embed::tell(self.router, embed::Event::Solved);
        }

        let count = states.len();
        for (index, (card, state)) in self.cards.iter_mut().zip(states).enumerate() {
            if card.shown.as_ref() != Some(&state) {
                draw_step(card, index, count, &state);
                card.shown = Some(state);
            }
        }
    }

    fn leave(&mut self) {
        self.world.drive(|cluster| self.flow.leave(cluster));
    }
}

fn draw_step(card: &Card<StepState>, index: usize, count: usize, state: &StepState) {
    let had_focus = card.has_focus();
    let go_back = button("button step-jump", "go", if index == 0 { "Start again" } else { "Go back to here" }).key(1);
    let skip = button("button step-jump", "go", "Skip to here").key(2);

    let (name, status, actions) = match state {
        StepState::Done if index + 1 == count => ("done", sentence("Done. That was the last step."), vec![go_back]),
        StepState::Done => ("done", sentence(&format!("Step {} of {count} is done.", index + 1)), vec![go_back]),
        StepState::Skipped => ("skipped", sentence("Skipped"), vec![go_back]),
        StepState::Current(Progress::Open(missing)) => {
            ("current", sentence(missing), vec![button("button primary", "solve", "Do it for me")])
        }
        StepState::Current(Progress::Running) => ("current", sentence("Running…"), vec![]),
        StepState::Current(Progress::Waiting(missing)) if missing.is_empty() => {
            ("current", sentence("Checking…"), vec![])
        }
        StepState::Current(Progress::Waiting(missing)) => {
            let status = vec![el("strong", "").text("Waiting. "), el("span", "").text(missing)];
            ("current", status, vec![button("button", "fast-forward", "Fast-forward")])
        }
        StepState::Troubled(trouble) => {
            ("troubled", explanation(trouble), vec![button("button primary", "repair", trouble.offer()).key(3)])
        }
        StepState::OtherCluster => {
            let status = sentence("These steps have a cluster of their own, and another one is open.");
            ("current", status, vec![button("button primary", "open", "Open their cluster")])
        }
        StepState::Later => ("later", vec![], vec![skip]),
        StepState::TooEarly => {
            let status = sentence("This step builds on an earlier one that is not done yet.");
            ("early", status, vec![button("button", "show", "Show that step"), skip])
        }
        StepState::Approaching(left) => {
            let status = format!("Doing the earlier steps for you: {left} to go…");
            ("later", sentence(&status), vec![button("button step-jump", "cancel", "Cancel")])
        }
    };
    card.paint(name, status, actions);

    if matches!(state, StepState::Current(_) | StepState::Troubled(_) | StepState::OtherCluster) {
        dom::set(&card.root, "aria-current", "step");
    } else {
        let _ = card.root.remove_attribute("aria-current");
    }
    card.prediction.iter().for_each(|prediction| prediction.show(*state == StepState::Done));

    if had_focus && !card.has_focus() {
        dom::focus_element(&card.controls);
    }
}
