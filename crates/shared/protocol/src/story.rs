//! The effects of a command, step by step, for replay on the diagram.

use crate::decisions::ObjectName;
use crate::facts::RouteRule;
use crate::objects::{ObjectsView, Packed};
use crate::store::WriteVerb;
use crate::writes::{Difference, Headline};
use crate::{KubernetesNews, MemberView, Part, Subject, WireMessage};
use serde::{Deserialize, Serialize};

/// The most steps in a story; more would be hard to follow.
pub const STEPS_MAX: usize = 10;
/// The most steps for a command that changes objects. A rollout needs them for one pod that comes and one that goes.
pub const WRITE_STEPS_MAX: usize = 16;

/// A command and its effects. No step shows an effect whose cause is in a later one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Story {
    /// [`crate::CommandView::id`].
    pub command: u64,
    /// [`crate::CommandView::number`].
    pub number: Option<u64>,
    pub text: String,
    /// Nodes, pods and Services before the command; empty in a world with only etcd.
    pub before: KubernetesNews,
    /// All objects before the command, without traffic. It does not open in a world with only etcd.
    pub objects: Packed<ObjectsView>,
    /// The steps in order: at least one, and at most [`WRITE_STEPS_MAX`].
    pub steps: Vec<StoryStep>,
    /// What the story waits for, in a sentence without a full stop; `None` once it has ended, or while it is stuck.
    pub awaits: Option<String>,
    /// Set if the last step sums up the command's work, because the others do not show how it has ended.
    pub summary: Option<Summary>,
    /// Whether later events can no longer change it. Work that is stuck may recover, and a new pod may crash.
    pub is_final: bool,
}

/// What has become of a command's work.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Summary {
    pub state: WorkState,
    /// The sentences below the caption.
    pub details: String,
}

/// How far a command's work has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum WorkState {
    Done,
    GoesOn,
    /// A pod keeps failing, or cannot be created or placed.
    Stuck,
    /// A Job or a pod has ended with an error, and nothing tries again.
    Failed,
    /// A later command has changed or deleted an object that was not ready yet.
    Superseded,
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
    /// What the step has done to the first of its keys.
    pub change: Option<StepChange>,
    /// How the component that acts has found out.
    pub event: Option<StepEvent>,
    /// The components involved. The one that acts comes first.
    pub about: Vec<Part>,
    /// The messages that caused it, oldest first.
    pub wire: Vec<WireMessage>,
    /// The changes since the previous step.
    pub news: KubernetesNews,
    /// The etcd members after this step.
    pub members: Vec<MemberView>,
    /// The objects that the caption says were created, changed or deleted.
    pub subjects: Vec<Subject>,
    /// All objects after this step. It does not open if they are the same as before the step.
    pub objects: Packed<ObjectsView>,
    /// Set in the steps of a request to an application.
    pub leg: Option<Leg>,
}

/// A part of the way of a request to an application, or of its answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Leg {
    pub from: Part,
    /// `None` for an address that nothing has.
    pub to: Option<Part>,
    pub kind: LegKind,
}

/// What happens on a [`Leg`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LegKind {
    /// A client asks the name server for this name.
    Lookup(String),
    /// A client connects to this address and port.
    Call(String),
    /// From a Service to the pod that the rules on a node have picked, at this address and port.
    Pick { node: String, address: String },
    /// From the client, or from the Service, to a pod on another node.
    Cross { from_node: String, to_node: String },
    /// From an Ingress or a route to the Service of the rule that matches.
    Route(RouteRule),
    /// From the server back to its client.
    Answer,
    /// The request does not arrive, or gets no answer.
    Failure,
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

/// What a step has done to a key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StepChange {
    /// A kubelet reports on a pod several times until it runs.
    pub first_revision: i64,
    pub last_revision: i64,
    pub difference: Difference,
    /// Whether the step has written other keys too.
    pub has_others: bool,
}

/// A watch event that an API server has sent to a component.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StepEvent {
    pub watcher: Part,
    /// As the watcher sees it: a pod is new to its kubelet when it is bound.
    pub verb: WriteVerb,
    pub kind: String,
    /// Those of the write that it reports.
    pub revision: i64,
    pub headline: Headline,
}
