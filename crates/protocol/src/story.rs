//! The effects of a command, step by step, for replay on the diagram.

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
    /// The components involved.
    pub about: Vec<Part>,
    /// The messages that caused it, oldest first.
    pub wire: Vec<WireMessage>,
    /// The changes since the previous step.
    pub news: KubernetesNews,
    /// The etcd members after this step.
    pub members: Vec<MemberView>,
}
