//! What the components have decided, for the pictures of their insides. Times are microseconds of world time, and lists
//! of decisions are oldest first.

mod control_plane;
mod exchange;
mod node;

pub use control_plane::*;
pub use exchange::*;
pub use node::*;

use crate::naming::Naming;
use crate::{Part, Power, Program, Subject};
use serde::{Deserialize, Serialize};

/// A component that has an inside.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Component {
    Etcd,
    Program(Program),
    Dns,
}

/// The components in the order in which a new pod meets them, with their names in addresses and notes.
pub const COMPONENTS: [(Component, &str); 8] = [
    (Component::Program(Program::ApiServer), "apiserver"),
    (Component::Etcd, "etcd"),
    (Component::Program(Program::ControllerManager), "controllers"),
    (Component::Program(Program::Scheduler), "scheduler"),
    (Component::Program(Program::Kubelet), "kubelet"),
    (Component::Program(Program::Runtime), "runtime"),
    (Component::Program(Program::KubeProxy), "kube-proxy"),
    (Component::Dns, "coredns"),
];

/// The past of kubelets, runtimes and kube-proxies is only recorded in clusters with at most this many pods.
pub const RECORDED_PODS_MAX: usize = 80;

/// An inside that the page asks for.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Target {
    pub component: Component,
    /// The node of the process, or the name of the etcd member. Without one, the world chooses.
    pub instance: Option<String>,
    /// An earlier decision to show instead of the latest.
    pub focus: Option<Focus>,
}

impl Target {
    /// The latest decision of whichever process has most to show.
    pub fn new(component: Component) -> Self {
        Self { component, instance: None, focus: None }
    }

    /// Reads `scheduler`, `kubelet/worker1`, or either with a focus after `@`; `None` for an unknown component.
    pub fn parse(address: &str) -> Option<Self> {
        let (process, focus) = address.split_once('@').unwrap_or((address, ""));
        let mut segments = process.split('/');
        let name = segments.next()?;
        let (component, _) = COMPONENTS.into_iter().find(|(_, known)| *known == name)?;
        let instance = segments.find(|instance| !instance.is_empty()).map(str::to_owned);
        Some(Self { component, instance, focus: Focus::parse(focus) })
    }

    /// The text that [`Self::parse`] reads.
    pub fn address(&self) -> String {
        let name = COMPONENTS.iter().find(|(component, _)| *component == self.component).map(|(_, name)| *name);
        let process = name.into_iter().chain(self.instance.as_deref()).collect::<Vec<_>>().join("/");
        match &self.focus {
            Some(focus) => format!("{process}@{}", focus.address()),
            None => process,
        }
    }
}

/// Selects one decision of a component.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Focus {
    /// The time of the decision, or a little later.
    pub at: u64,
    /// The pod or, for kube-proxy, the Service that it was about.
    pub object: Option<ObjectName>,
    /// The revision that it has led to or, for kube-proxy, the one that it has seen. The record of that write identifies
    /// the process, the controller and the object.
    pub revision: Option<i64>,
}

impl Focus {
    /// Reads `TIME,REVISION,NAMESPACE/NAME`, of which only the time is required.
    fn parse(address: &str) -> Option<Self> {
        let mut fields = address.split(',');
        let at = fields.next()?.parse().ok()?;
        let revision = fields.next().and_then(|revision| revision.parse::<u32>().ok()).map(i64::from);
        let object = fields.next().and_then(|object| object.split_once('/'));
        Some(Self { at, object: object.map(|(namespace, name)| ObjectName::new(namespace, name)), revision })
    }

    fn address(&self) -> String {
        let revision = self.revision.map(|revision| revision.to_string()).unwrap_or_default();
        let object = self.object.as_ref().map(|it| format!("{}/{}", it.namespace, it.name)).unwrap_or_default();
        format!("{},{revision},{object}", self.at).trim_end_matches(',').to_owned()
    }
}

/// The state of an inside, in answer to [`crate::ToWorld::Insides`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    pub target: Target,
    /// Rounded up to a second, so that an idle report rarely changes.
    pub now: u64,
    /// When the preparation of the cluster ended.
    pub prepared_at: u64,
    /// Whether the timeline or the focus selects an earlier time.
    pub is_past: bool,
    pub naming: Naming,
    /// The possible values of [`Target::instance`].
    pub instances: Vec<String>,
    /// `None` if the cluster has no such process, and for CoreDNS, which runs in pods.
    pub process: Option<Process>,
    /// `None` if they are not known for this time, or the component does not exist.
    pub decisions: Option<Decisions>,
    /// What the component has seen and written for these decisions. The runtime has those of its kubelet.
    pub exchanges: Vec<Exchange>,
    /// What waits for a component that does not work.
    pub backlog: Option<Box<Backlog>>,
    /// The runtime of a kubelet, or the kubelet of a runtime, because they share their picture.
    pub companion: Option<Companion>,
    /// What to show instead, until you have given this component something to decide. A report of the past has none.
    pub example: Option<Box<Example>>,
}

/// Real decisions about the first ordinary workload of the cluster or, without one, about CoreDNS.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Example {
    /// What the decisions are about: the Deployment `web`, one of its pods, or its Service.
    pub subject: Subject,
    /// Its target has a focus, which selects the decision. Its process can be another one than that of the outer report.
    pub report: Report,
}

/// Another process on the same node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Companion {
    pub power: Power,
    pub decisions: Option<Decisions>,
}

/// The process that a report is about.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Process {
    pub part: Part,
    pub instance: String,
    pub power: Power,
    pub is_cut_off: bool,
    /// Whether its whole machine has no power.
    pub is_node_off: bool,
}

/// The decisions of one component.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Decisions {
    ApiServer(ApiRequests),
    Etcd(Box<Revisions>),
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
