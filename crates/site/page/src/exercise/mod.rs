//! What labs, incidents and exams have in common.
//!
//! Each is a state machine whose `handle` takes an event and a [`Snapshot`] of the open cluster, and returns effects. The
//! site sends an event whenever the snapshot changes. It passes on only the verdict of the latest check.

mod hints;

pub(crate) use hints::help_button;
pub use hints::{HintOffer, Hints, Ladder};

use crate::cluster::{Deed, Phase};
use crate::incident::Resolution;
use crate::task_bar::{Bar, Button, TaskState};

/// What an exercise knows about the open cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Snapshot {
    /// The name of the exercise to which the cluster belongs; `None` for the learner's own.
    pub exercise: Option<String>,
    /// The id of its session in the store.
    pub session_id: String,
    pub phase: Phase,
    /// World time in microseconds.
    pub now: u64,
    /// Whether the console has a prompt.
    pub can_type: bool,
    /// The number of commands that have ended in its terminal.
    pub commands_ended: u32,
    /// Whether the session has inputs.
    pub is_touched: bool,
    /// Whether the session is from a link or a file, which may contain the solution.
    pub is_foreign: bool,
    /// Whether another tab writes the session.
    pub is_elsewhere: bool,
    /// Whether it is a task of an unfinished mock exam, which no other exercise replaces by itself.
    pub is_in_exam: bool,
    /// What Undo takes back.
    pub latest_change: Option<Deed>,
    /// What the review before the latest check of a lab has found.
    pub removal: Option<crate::cluster::Removal>,
    /// How its incident has ended.
    pub resolution: Option<Resolution>,
}

/// The state of an exercise's cluster.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Status {
    /// Another cluster is open.
    #[default]
    Closed,
    Preparing,
    Ready,
    Failed,
}

impl Status {
    /// Adds to a bar why you cannot work yet, and offers to `open` a cluster that is closed.
    pub(crate) fn explain<Action>(self, mut bar: Bar<Action>, exercise: &str, open: Action) -> Bar<Action> {
        match self {
            Self::Closed => {
                bar.reply = format!("Another cluster is open. It is kept when you open the {exercise}.");
                bar.next = Some(Button::new(format!("Open the {exercise}"), open));
            }
            Self::Preparing => {
                bar.state = TaskState::Waiting;
                bar.reply = "Preparing the cluster…".to_owned();
            }
            Self::Failed => bar.reply = "The cluster is not running.".to_owned(),
            Self::Ready => {}
        }
        bar
    }
}

impl Snapshot {
    /// The state of the cluster of the exercise with this name.
    pub fn status(&self, exercise: &str) -> Status {
        match self.phase {
            _ if self.exercise.as_deref() != Some(exercise) => Status::Closed,
            Phase::Waiting | Phase::Loading | Phase::Replaying(_) => Status::Preparing,
            Phase::Ready => Status::Ready,
            Phase::Failed { .. } => Status::Failed,
        }
    }
}
