//! What the learner's commands have done in a lab.

use crate::{Why, objects::Packed};
use serde::{Deserialize, Serialize};

/// The account of a lab so far. All lists begin with the oldest item.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Debrief {
    /// How many requests were sent and have failed; empty in a lab without traffic.
    pub traffic: String,
    /// The periods in which requests failed, each with the last change before it.
    pub outages: Vec<Finding>,
    /// The changes that were undone, or that have nothing to do with the lab.
    pub needless: Vec<Finding>,
    /// All other changes.
    pub changes: Vec<Finding>,
    /// Only has a value in an incident.
    pub incident: Packed<Postmortem>,
}

/// What the world knows about an incident.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Postmortem {
    /// The world time at which the learner took over, in microseconds.
    pub began: u64,
    /// One for each fault, in the order in which they happened.
    pub causes: Vec<Cause>,
    /// What the repair has opened or removed.
    pub side_effects: Vec<SideEffect>,
}

/// What `why` answered after a fault. A repaired cluster could no longer say it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cause {
    pub why: Why,
    /// Whether a step names a change that the fault has made.
    pub is_reached: bool,
}

/// Something that a repair has opened or removed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SideEffect {
    pub finding: Finding,
    /// Whether it fails the incident.
    pub is_reckless: bool,
}

/// Something that happened.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Finding {
    pub text: String,
    /// The beginning of the command that it is about, if there is one.
    pub command: Option<String>,
}
