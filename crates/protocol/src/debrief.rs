//! What the learner's commands have done in a lab.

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
}

/// Something that happened.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Finding {
    pub text: String,
    /// The beginning of the command that it is about, if there is one.
    pub command: Option<String>,
}
