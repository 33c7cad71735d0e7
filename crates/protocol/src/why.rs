//! The chain of causes behind the state of an object.

use serde::{Deserialize, Serialize};

/// An object of the Kubernetes API.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Subject {
    /// As in the API: `Pod`.
    pub kind: String,
    /// Empty for a cluster-scoped object.
    pub namespace: String,
    pub name: String,
}

/// A link in a chain of causes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Step {
    pub text: String,
    /// The command that shows the same on a real cluster.
    pub command: Option<String>,
    /// The world time of the learner's input that the step names.
    pub input: Option<u64>,
}

/// The answer to [`crate::ToWorld::Why`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Why {
    pub subject: Subject,
    pub question: String,
    pub steps: Vec<Step>,
}
