//! What a component has seen before a decision, and what it has written after it.

use super::{Comparison, ObjectName};
use crate::Subject;
use crate::writes::WriteRow;
use serde::{Deserialize, Serialize};

/// The two ends of a decision.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Exchange {
    pub topic: Topic,
    pub source: Source,
    /// Of several writes, the one that the focus names, or else the one that tells most.
    pub written: Option<WriteRow>,
    /// Whether it has the revision that the focus names.
    pub is_focused: bool,
}

/// The decision that an [`Exchange`] belongs to.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Topic {
    /// The request that an API server has stored as this revision.
    Request(i64),
    /// The pass of the controller with this name.
    Loop(String),
    Cycle {
        at: u64,
        pod: ObjectName,
    },
    /// A kubelet's work on a pod.
    Pod(ObjectName),
    /// The rules or the name of a Service.
    Service(ObjectName),
}

/// How a component has found out.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Source {
    /// From the API server. [`WriteRow::similar`] counts the earlier changes that it has dealt with along with this one.
    Write(Box<WriteRow>),
    Timer,
    /// From the runtime or a probe.
    Node,
    /// The record of writes does not contain the cause.
    Unknown,
}

/// The latest write that a component would have acted on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Backlog {
    /// [`WriteRow::similar`] counts the earlier ones to the same object.
    pub write: WriteRow,
    /// The pod for a scheduler or a kubelet, the Service for kube-proxy, and the workload for the controllers.
    pub subject: Subject,
    /// What the workload's controller would count now.
    pub gap: Option<Comparison>,
}
