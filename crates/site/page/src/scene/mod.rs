//! The flow of a scene: its controls, its goal, and the workers of its clusters.
//!
//! Only one scene of a page has workers at a time. The others keep their sessions, and replay them on their turn.

mod clock;
pub mod proof;
pub mod rehearsal;
mod run;
mod series;
mod transcript;
pub mod wording;

pub use clock::Pace;
pub use run::{Phase, Run};
pub use series::{COLUMNS, Column, Series};
pub use transcript::{Line, LineKind};

use lesson::scene::{Act, Choice, ControlKind, Scene};
use protocol::{FromWorld, Session, ToWorld};
use std::sync::Arc;

/// What happens to a scene. A side is named by its index.
#[derive(Clone, Debug)]
#[expect(clippy::large_enum_variant, reason = "an event is handled at once")]
pub enum Event {
    /// Whether it is this scene's turn to have workers.
    Turn(bool),
    /// Whether it is on the screen.
    Seen(bool),
    Choose(Choice),
    /// A press in the picture.
    Act(Act),
    /// Pauses the clock, resumes it, or lets a scene at rest run on.
    ToggleClock,
    Restart,
    Report(usize, FromWorld),
    /// A worker has ended, for this reason.
    Died(usize, String),
}

/// What a scene asks of the worker of a side.
#[derive(Clone, Debug, PartialEq)]
#[expect(clippy::large_enum_variant, reason = "an effect is carried out at once")]
pub enum Effect {
    Spawn(usize),
    Send(usize, ToWorld),
    End(usize),
}

/// A scene as the reader has left it.
pub struct Stage {
    pub scene: Arc<Scene>,
    /// One for each side.
    pub runs: Vec<Run>,
    /// For each control, the index of its position.
    pub positions: Vec<usize>,
    /// How often it has started again.
    pub restarts: u32,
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
            Event::Act(act) => self.runs.iter_mut().for_each(|run| run.enqueue(None, std::slice::from_ref(&act))),
            Event::ToggleClock if self.can_run_on() => self.runs.iter_mut().for_each(Run::wake),
            Event::ToggleClock => self.is_paused = !self.is_paused,
            Event::Restart => {
                effects.extend((0..self.runs.len()).map(Effect::End));
                let Self { has_turn, is_seen, restarts, .. } = *self;
                *self = Self { has_turn, is_seen, restarts: restarts + 1, ..Self::new(Arc::clone(&self.scene)) };
            }
            Event::Report(side, report) => self.runs[side].receive(report),
            Event::Died(side, reason) => self.runs[side].fail(reason),
        }

        let may_tick = self.is_seen && !self.is_paused;
        for run in &mut self.runs {
            effects.extend(run.go_on(self.has_turn, may_tick));
        }
        effects
    }

    fn choose(&mut self, Choice { control: index, position }: Choice) {
        let control = &self.scene.controls[index];
        if control.kind != ControlKind::Button && self.positions[index] == position {
            return;
        }

        self.positions[index] = position;
        self.runs.iter_mut().for_each(|run| run.enqueue(Some(index), &control.positions[position].acts));
    }

    /// The side that the goal is about, and that the console continues with.
    pub fn main_run(&self) -> &Run {
        self.runs.last().expect("a scene has a side")
    }

    pub fn session(&self) -> Session {
        self.main_run().session()
    }

    /// Why a cluster has stopped, if one has.
    pub fn failure(&self) -> Option<&str> {
        self.runs.iter().find_map(|run| if let Phase::Failed(reason) = &run.phase { Some(&**reason) } else { None })
    }

    /// What the clock does: that of the busiest side.
    pub fn pace(&self) -> Pace {
        let busiest = self.runs.iter().map(Run::pace).min().unwrap_or(Pace::AtRest);
        if self.is_paused { Pace::Paused } else { busiest }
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
