//! The effects of a command, step by step, for replay on the diagram.

use crate::decisions::ObjectName;
use crate::{KubernetesNews, MemberView, Part, WireMessage};
use serde::{Deserialize, Serialize};

/// The most steps in a story; more would be hard to follow.
pub const STEPS_MAX: usize = 9;

/// A command and its effects. No step shows an effect whose cause is in a later one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Story {
    /// [`crate::CommandView::id`].
    pub command: u64,
    pub text: String,
    /// Nodes, pods and Services before the command; empty in a world with only etcd.
    pub before: KubernetesNews,
    /// The steps in order: at least one, and at most [`STEPS_MAX`].
    pub steps: Vec<StoryStep>,
}

/// One step of a [`Story`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoryStep {
    /// Describes what happens, in a sentence without a full stop.
    pub caption: String,
    /// The world time at which its last message or write has arrived, in microseconds.
    pub at: u64,
    /// The first of the writes to etcd that the caption describes.
    pub write: Option<StepWrite>,
    /// The components involved. The one that acts comes first.
    pub about: Vec<Part>,
    /// The messages that caused it, oldest first.
    pub wire: Vec<WireMessage>,
    /// The changes since the previous step.
    pub news: KubernetesNews,
    /// The etcd members after this step.
    pub members: Vec<MemberView>,
}

/// An object of Kubernetes that was stored or deleted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StepWrite {
    /// The world time of etcd's answer, in microseconds.
    pub at: u64,
    pub revision: i64,
    /// `None` for a deletion.
    pub object: Option<ObjectName>,
}
