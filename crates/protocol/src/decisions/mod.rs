//! What the components have decided, for the pictures of their insides. Times are microseconds of world time, and lists
//! of decisions are oldest first.

mod control_plane;
mod node;

pub use control_plane::*;
pub use node::*;

use crate::{Part, Power, Program};
use serde::{Deserialize, Serialize};

/// A component that has an inside.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Component {
    Etcd,
    Program(Program),
    Dns,
}

/// The inside that the page asks for.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Target {
    pub component: Component,
    /// The node of the process, or the name of the etcd member. Without one, the world chooses.
    pub instance: Option<String>,
}

/// The answer to [`crate::Subscription::Decisions`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    pub target: Target,
    /// Rounded up to a second, so that an idle report rarely changes.
    pub now: u64,
    /// Whether the timeline shows an earlier time.
    pub is_past: bool,
    /// The possible values of [`Target::instance`].
    pub instances: Vec<String>,
    /// `None` if the cluster has no such process, and for CoreDNS, which runs in pods.
    pub process: Option<Process>,
    /// `None` if they are not known for this time, or the component does not exist.
    pub decisions: Option<Decisions>,
}

/// The process that a report is about.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Process {
    pub part: Part,
    pub instance: String,
    pub power: Power,
    pub is_cut_off: bool,
}

/// The decisions of one component.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Decisions {
    ApiServer(ApiRequests),
    Etcd(Revisions),
    Scheduler(Scheduling),
    Controllers(ControlLoops),
    Kubelet(PodWorkers),
    Runtime(RuntimeState),
    Proxy(ServiceRules),
    Dns(NameService),
}

/// The name of an object.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ObjectName {
    /// Empty for a cluster-scoped object.
    pub namespace: String,
    pub name: String,
}

impl ObjectName {
    pub fn new(namespace: &str, name: &str) -> Self {
        Self { namespace: namespace.into(), name: name.into() }
    }
}

/// A field that differs between two versions of an object. Long values are cut.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FieldChange {
    /// The names of the field and its parents. An item of a list has its name, type or index.
    pub path: Vec<String>,
    pub before: Option<String>,
    pub after: Option<String>,
}
