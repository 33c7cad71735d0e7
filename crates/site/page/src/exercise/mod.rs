//! What labs, incidents and exams have in common.
//!
//! Each is a state machine whose `handle` takes an event and a [`Snapshot`] of the open cluster, and returns effects. The
//! site sends an event whenever the snapshot changes. It passes on only the verdict of the latest check.

mod hints;
mod typed_hint;

pub use hints::{HintOffer, Hints, Ladder};
pub use typed_hint::{asks_for_hint, hint_reply, opens_hint};

use crate::cluster::Phase;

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
    /// Whether the session has inputs.
    pub is_touched: bool,
    /// Whether the session is from a link or a file, which may contain the solution.
    pub is_foreign: bool,
    /// Whether another tab writes the session.
    pub is_elsewhere: bool,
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
