//! The answer to "Why?": the chain of causes behind the state of an object.

use serde::{Deserialize, Serialize};

/// The object that a question is about.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Subject {
    /// As in the API: `Pod`.
    pub kind: String,
    /// Empty for a cluster-scoped object.
    pub namespace: String,
    pub name: String,
}

/// One link in a chain of causes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Step {
    pub text: String,
    /// The command that shows the same on a real cluster.
    pub command: Option<String>,
    /// The world time of the learner's input that the step names, in microseconds.
    pub input: Option<u64>,
}

/// A question and its answer, from the symptom to the cause.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Why {
    pub subject: Subject,
    pub question: String,
    pub steps: Vec<Step>,
    /// The slug of the note that teaches the cause.
    pub note: Option<String>,
    /// Present while experiments are still checking the cause. Another answer then follows.
    pub progress: Option<Progress>,
}

/// How far the experiments behind an answer have come.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Progress {
    pub done: u32,
    pub total: u32,
}
