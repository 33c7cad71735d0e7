//! The state of the open cluster that views show.

use super::Terminals;
use std::sync::Arc;

/// What a [`Cluster`](super::Cluster) shows besides its session.
#[derive(Debug, Default)]
pub struct State {
    pub phase: Phase,
    pub notice: Option<Notice>,
    /// Why the last write to the store failed, as the end of a sentence.
    pub unsaved: Option<String>,
    /// The latest panic of a worker, as `panicked at FILE:LINE:COLUMN: MESSAGE`. It outlasts the recovery, for reports.
    pub last_panic: Option<String>,
    /// Whether another tab writes the session.
    pub is_elsewhere: bool,
    /// Incremented when a session has been read from the store.
    pub restored: u32,
    /// Grows whenever the console has to hide its output so far.
    pub clears: u32,
    /// Changes with each line or Ctrl-C whose answer you wait for; `None` once a story or a replay of steps takes over.
    pub awaited_input: Option<u32>,
    pub terminals: Terminals,
    /// The world time that the views show instead of the present.
    pub looked_at: Option<u64>,
    /// Whether the world waits for the code of a program to load.
    pub is_fetching: bool,
    /// Whether the worker has the code for the first commands.
    pub can_answer: bool,
    /// The number of a world, and the namespace in which you have chosen to run the blocks of notes there.
    pub(super) accepted_namespace: Option<(u64, String)>,
}

/// The state of the world.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Phase {
    /// No worker has been requested yet, because the page paints first, or shows no cluster.
    #[default]
    Waiting,
    /// The worker's code or the session is loading.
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

/// The wasm module with a worker's cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Module {
    Etcd,
    Kubernetes,
}

/// What to do if another tab has a lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Claim {
    /// Go without it.
    IfFree,
    /// Ask for it, and take it if there is no answer.
    TakeOver,
}

/// A notice about the session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Notice {
    pub text: String,
    pub offer: Option<Offer>,
    pub(super) topic: Topic,
}

/// What a notice is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Topic {
    /// Something that has happened.
    Event,
    /// A link has opened its session.
    Greeting,
    NewCluster,
    /// The session has a [`Caveat`](crate::provenance::Caveat).
    Caveat,
    LogFull,
    DisksTooLarge,
}

impl Notice {
    /// One that offers nothing.
    pub fn plain(text: impl Into<String>) -> Self {
        Self { text: text.into(), offer: None, topic: Topic::Event }
    }

    /// Whether it only says that a link has opened its session, and nothing was put aside.
    pub fn only_greets(&self) -> bool {
        self.topic == Topic::Greeting && self.offer.is_none()
    }

    /// Whether it leaves with the next command. The others describe a state that lasts.
    pub(super) fn is_news(&self) -> bool {
        matches!(self.topic, Topic::Event | Topic::Greeting | Topic::NewCluster)
    }

    pub(super) fn about(self, topic: Topic) -> Self {
        Self { topic, ..self }
    }
}

/// What a notice offers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Offer {
    /// The session that was put aside, to download or to bring back.
    Aside,
    /// A session to download.
    File(Arc<str>),
    /// Blocks of a note, to run in one of two namespaces.
    Blocks(super::queue::namespace::WithheldBlocks),
}
