//! The state of the open cluster that views show.

use protocol::Verdict;

/// The state of the world.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Phase {
    /// The worker has not been requested yet, because the page paints first.
    Waiting,
    /// The worker's code is loading.
    Loading,
    /// A stored session is being replayed; the progress in percent.
    Replaying(u64),
    Ready,
    /// The worker died or did not load. Contains the reason for the learner.
    Failed {
        reason: String,
        during: Stage,
    },
}

/// What the worker was doing when it died.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stage {
    Loading,
    Replaying,
    Running,
}

/// The result of checking a lab's goal.
#[derive(Clone, Debug, PartialEq)]
pub enum CheckState {
    Nothing,
    Asked,
    Found(Verdict),
}
