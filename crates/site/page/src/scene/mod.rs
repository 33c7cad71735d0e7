//! The flow of a scene: its controls, its goal, and the workers of its clusters.
//!
//! Only one scene of a page has workers at a time. The others keep their sessions, and replay them on their turn.

mod bar;
mod clock;
pub mod proof;
pub mod rehearsal;
mod run;
mod series;
mod transcript;
pub mod wording;

pub use bar::Action;
pub use clock::Pace;
pub use run::{Phase, Run};
pub use series::{COLUMNS, Column, Series};
pub use transcript::{Line, LineKind};

use crate::console::{chips::Chip, line::Line as PromptLine};
use crate::drills::{Candidates, Completion};
use crate::route::Route;
use crate::store::kinds::learning::Level;
use lesson::scene::{Act, Choice, ControlKind, Scene};
use protocol::{FromWorld, KeysQuery, Session, ToWorld};
use std::sync::Arc;

/// The most lines of earlier commands that its console keeps.
const EARLIER_MAX: usize = 400;

/// What happens to a scene. A side is named by its index.
#[derive(Clone, Debug)]
#[expect(clippy::large_enum_variant, reason = "an event is handled at once")]
pub enum Event {
    /// Whether it is this scene's turn to have workers.
    Turn(bool),
    /// Whether it is on the screen.
    Seen(bool),
    Choose(Choice),
    /// A press in the picture or its panel.
    Act(Act),
    /// Asks a side for other rows of its store, or for the history of a key.
    Browse(usize, KeysQuery),
    /// A line from its prompt.
    Type(String),
    Interrupt,
    Complete(PromptLine),
    /// The answer to that, with the current line of the prompt.
    Completed(Candidates, PromptLine),
    /// The line has changed on a screen that shows [`Stage::chips`].
    Edited(PromptLine),
    /// Shows the next stage of help.
    Hint,
    /// Hurries until the latest control has had its effect.
    SkipAhead,
    /// Pauses the clock, resumes it, or lets a scene at rest run on.
    ToggleClock,
    /// Shows an earlier world time and holds the clock, or returns to the present.
    LookAt(Option<u64>),
    /// Takes back the latest choice or line.
    Undo,
    Restart,
    Report(usize, FromWorld),
    /// A worker has ended, for this reason.
    Died(usize, String),
}

/// What a scene asks of the page, or of the worker of a side.
#[derive(Clone, Debug, PartialEq)]
#[expect(clippy::large_enum_variant, reason = "an effect is carried out at once")]
pub enum Effect {
    Spawn(usize),
    Send(usize, ToWorld),
    End(usize),
    /// Replaces the line in the prompt.
    Show(PromptLine),
    /// You have reached the goal.
    Record(Level),
}

/// A scene as the reader has left it.
#[derive(Clone)]
pub struct Stage {
    pub scene: Arc<Scene>,
    /// One for each side.
    pub runs: Vec<Run>,
    /// For each control, the index of its position.
    pub positions: Vec<usize>,
    /// How often it has started again or gone back.
    pub restarts: u32,
    /// Whether you have ever reached the goal, also on an earlier visit.
    pub is_ticked: bool,
    /// Whether the goal has been recorded since the latest start.
    is_recorded: bool,
    /// The earlier world time that the picture shows.
    pub looks_at: Option<u64>,
    /// The stages of help that you have opened.
    hints: u8,
    /// Your latest choices, since you last typed a line or pressed the picture.
    choices: Vec<Choice>,
    /// The lines before those of the latest control.
    earlier: Vec<Line>,
    completion: Completion,
    /// The scene before your latest choice or line. Its clusters are asleep.
    before: Option<Box<Self>>,
    has_turn: bool,
    is_seen: bool,
    is_paused: bool,
}

impl Stage {
    pub fn new(scene: Arc<Scene>) -> Self {
        Self {
            runs: (0..scene.sides.len()).map(|side| Run::new(Arc::clone(&scene), side)).collect(),
            positions: scene.controls.iter().map(|control| control.start).collect(),
            scene,
            restarts: 0,
            is_ticked: false,
            is_recorded: false,
            looks_at: None,
            hints: 0,
            choices: Vec::new(),
            earlier: Vec::new(),
            completion: Completion::default(),
            before: None,
            has_turn: false,
            is_seen: false,
            is_paused: false,
        }
    }

    pub fn handle(&mut self, event: Event) -> Vec<Effect> {
        let mut effects = Vec::new();
        match event {
            Event::Turn(has_turn) => self.has_turn = has_turn,
            Event::Seen(is_seen) => self.is_seen = is_seen,
            Event::Choose(choice) => self.choose(choice),
            Event::Type(text) if self.runs.iter().all(Run::takes_input) => {
                self.runs.iter_mut().for_each(|run| run.give_line(&text));
            }
            Event::Type(text) if text.trim().is_empty() => {}
            Event::Type(text) => self.act(Act::Run(text)),
            Event::Act(act) => self.act(act),
            Event::Browse(side, query) => self.runs[side].browse(query),
            Event::Interrupt => self.runs.iter_mut().for_each(Run::interrupt),
            Event::Complete(line) => {
                let id = self.completion.request(line.clone());
                self.runs.last_mut().expect("a scene has a side").complete(id, line);
            }
            Event::Edited(line) => {
                if let Some(id) = self.completion.request_chips(&line) {
                    self.runs.last_mut().expect("a scene has a side").complete(id, line);
                }
            }
            Event::Completed(candidates, typed) => {
                effects.extend(self.completion.finish(candidates, &typed, "").map(Effect::Show));
            }
            Event::Hint => self.hints = self.hints.saturating_add(1),
            Event::SkipAhead => {
                self.is_paused = false;
                self.looks_at = None;
                self.runs.iter_mut().for_each(Run::hurry);
            }
            Event::LookAt(time) => {
                let (first, now) = self.main_run().span().into_inner();
                self.looks_at = time.filter(|time| *time < now).map(|time| time.max(first));
            }
            Event::ToggleClock if self.looks_at.is_some() => self.looks_at = None,
            Event::ToggleClock if self.can_run_on() => self.runs.iter_mut().for_each(Run::wake),
            Event::ToggleClock => self.is_paused = !self.is_paused,
            Event::Undo => {
                if let Some(before) = self.before.take() {
                    self.return_to(*before, &mut effects);
                }
            }
            Event::Restart => self.return_to(Self::new(Arc::clone(&self.scene)), &mut effects),
            Event::Report(side, report) => self.runs[side].receive(report),
            Event::Died(side, reason) => self.runs[side].fail(reason),
        }

        if self.main_run().is_solved && !self.is_recorded {
            self.is_recorded = true;
            self.is_ticked = true;
            effects.push(Effect::Record(if self.hints > 0 { Level::Helped } else { Level::Alone }));
        }

        let may_tick = self.is_seen && !self.is_paused && self.looks_at.is_none();
        for run in &mut self.runs {
            effects.extend(run.go_on(self.has_turn, may_tick));
        }
        effects
    }

    /// Replaces the clusters and the controls. What you have achieved and the help that you have had stay.
    fn return_to(&mut self, earlier: Self, effects: &mut Vec<Effect>) {
        effects.extend((0..self.runs.len()).map(Effect::End));
        let Self { has_turn, is_seen, restarts, is_ticked, hints, .. } = *self;
        *self = Self { has_turn, is_seen, restarts: restarts + 1, is_ticked, hints, is_paused: false, ..earlier };
    }

    /// Returns to a running present, and remembers it for Undo. Acts that you queue while a command runs are undone
    /// together with it.
    fn begin_act(&mut self) {
        self.looks_at = None;
        self.is_paused = false;
        if self.runs.iter().any(Run::is_busy) {
            return;
        }

        self.before = None;
        let mut before = self.clone();
        for run in &mut before.runs {
            run.fall_asleep();
        }
        self.before = Some(Box::new(before));
    }

    fn choose(&mut self, Choice { control: index, position }: Choice) {
        let control = &self.scene.controls[index];
        if control.kind != ControlKind::Button && self.positions[index] == position {
            return;
        }

        let acts = control.positions[position].acts.clone();
        self.begin_act();
        self.positions[index] = position;
        self.choices.push(Choice { control: index, position });
        self.enqueue(Some(index), &acts);
    }

    fn act(&mut self, act: Act) {
        self.begin_act();
        self.choices.clear();
        self.enqueue(None, &[act]);
    }

    fn enqueue(&mut self, control: Option<usize>, acts: &[Act]) {
        if !self.main_run().is_busy() {
            self.earlier.extend(wording::transcript(self));
            self.earlier.drain(..self.earlier.len().saturating_sub(EARLIER_MAX));
        }

        self.completion.choices.clear();
        self.runs.iter_mut().for_each(|run| run.enqueue(control, acts));
    }

    /// What its console shows: the earlier commands, and then [`wording::transcript`].
    pub fn console(&self) -> Vec<Line> {
        [&self.earlier[..], &wording::transcript(self)].concat()
    }

    /// The words to choose from, if the latest completion has several.
    pub fn completions(&self) -> &[String] {
        &self.completion.choices
    }

    /// The words to tap.
    pub fn chips(&self) -> Vec<Chip> {
        self.completion.chips(if self.scene.has_kubernetes() { "kubectl" } else { "etcdctl" }, "")
    }

    /// The side that the goal is about, and that the console continues with.
    pub fn main_run(&self) -> &Run {
        self.runs.last().expect("a scene has a side")
    }

    /// [`Self::looks_at`] by the clock of a side. The clocks of two sides differ by their setups.
    pub fn past_of(&self, run: &Run) -> Option<u64> {
        self.looks_at.map(|at| run.now.saturating_sub(self.main_run().now.saturating_sub(at)))
    }

    pub fn session(&self) -> Session {
        self.main_run().session()
    }

    /// The page that suits [`Self::session`].
    pub fn playground(&self) -> Route {
        if self.scene.has_kubernetes() { Route::Playground } else { Route::Etcd }
    }

    /// Why a cluster has stopped, if one has.
    pub fn failure(&self) -> Option<&str> {
        self.runs.iter().find_map(|run| if let Phase::Failed(reason) = &run.phase { Some(&**reason) } else { None })
    }

    /// What the clock does: that of the busiest side.
    pub fn pace(&self) -> Pace {
        let busiest = self.runs.iter().map(Run::pace).min().unwrap_or(Pace::AtRest);
        if self.is_paused || self.looks_at.is_some() && busiest != Pace::AtRest { Pace::Paused } else { busiest }
    }

    /// Whether its clocks have stopped by themselves. A worker can still be starting, or answering a check.
    pub fn can_run_on(&self) -> bool {
        !self.is_paused && self.runs.iter().all(Run::is_at_rest)
    }

    /// Whether a clock is running.
    pub fn is_ticking(&self) -> bool {
        self.runs.iter().any(Run::is_ticking)
    }
}
