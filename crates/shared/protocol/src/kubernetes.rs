//! The site's view of Kubernetes: components, nodes, pods and Services.

use crate::decisions::ObjectName;
use crate::{Part, Power};
use serde::{Deserialize, Serialize};

/// Changes since the last update; the first one contains everything. Sent only in worlds with Kubernetes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KubernetesNews {
    pub components: Vec<ComponentView>,
    pub nodes: Vec<NodeView>,
    pub pods: Vec<PodView>,
    pub services: Vec<ServiceView>,
    /// Objects that no longer exist.
    pub gone: Vec<Part>,
    /// The names of all nodes whose machines are switched off.
    pub unpowered: Vec<String>,
    /// The names of all nodes that have power, but have not started their services yet.
    pub booting: Vec<String>,
    /// The number of further pods, which are not sent.
    pub more: u64,
    /// All containers that Podman has on the learner's machine.
    pub containers: Vec<ContainerView>,
    /// All pods that your commands have deleted in the last [`DELETED_SECONDS`], as last seen. They may still be terminating.
    pub deleted: Vec<PodView>,
}

/// For how many seconds a pod is in [`KubernetesNews::deleted`].
pub const DELETED_SECONDS: u64 = 20;

/// A container that belongs to no pod.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ContainerView {
    pub name: String,
    pub image: String,
    /// The published ports: that of the machine, and that of the container.
    pub ports: Vec<(u16, u16)>,
    pub is_running: bool,
}

/// A summary of a Kubernetes process.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ComponentView {
    pub part: Part,
    pub power: Power,
    /// Whether the network blocks its incoming or its outgoing traffic.
    pub cut_off: bool,
    /// For one of several schedulers or controller managers.
    pub election: Option<Election>,
}

/// The result of a leader election for one process, according to the Lease.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Election {
    Active,
    Waits,
}

/// A node in the API server's data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeView {
    pub name: String,
    pub state: NodeState,
    /// Whether it takes no new pods.
    pub is_cordoned: bool,
}

/// A node's condition `Ready`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum NodeState {
    Ready,
    NotReady,
    /// The node does not have the condition.
    Unknown,
}

/// A pod in the API server's data.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PodView {
    pub namespace: String,
    pub name: String,
    /// The node it is bound to; empty until then.
    pub node: String,
    pub phase: PodPhase,
    /// The status as `kubectl get pods` prints it: `ContainerCreating`, `CrashLoopBackOff`. Where that says `Completed`
    /// of a container that will be started again, this is `Restarting`.
    pub status: String,
    pub state: PodState,
    /// Why it is pending, failing or not ready, or why it was last restarted; `None` if all goes as usual.
    pub cause: Option<PodCause>,
    /// The number of ready containers, and of all containers.
    pub ready: (u16, u16),
    /// The name of the Deployment, StatefulSet, DaemonSet or Job that owns the pod; the pod's own name if there is
    /// none.
    pub workload: String,
    /// Whether it has an image that Kubarium does not know.
    pub is_stand_in: bool,
    /// Whether only its node has it, and etcd has no record of it.
    pub is_unstored: bool,
    /// The revision of its ReplicaSet, as `kubectl rollout history` prints it; 0 if no Deployment owns the pod.
    pub revision: u32,
    /// How often its containers were restarted.
    pub restarts: u32,
}

/// Why a pod does not work, according to its status and its events.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PodCause {
    pub kind: CauseKind,
    /// A few words without a full stop, which can follow the pod's name and a colon: `no node has 64 CPUs free`.
    pub words: String,
}

/// The kinds of [`PodCause`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CauseKind {
    /// No scheduler has looked at it. Every new pod begins like this.
    Unseen,
    /// No node has enough of a resource.
    NoRoom,
    /// Something else keeps it from every node: a taint, a selector, an affinity, a gate.
    NoNode,
    /// No kubelet has reported on it since it got its node. Every new pod passes through this.
    Unclaimed,
    /// Its node has stopped reporting, or is not ready.
    NodeLost,
    /// A claim is missing or not bound, or a volume cannot be mounted.
    Volume,
    /// A ConfigMap or a Secret is missing, or lacks a key.
    Configuration,
    Image,
    /// Its sandbox or a container cannot be created or started.
    Start,
    /// An init container is still running.
    Init,
    Exit,
    OutOfMemory,
    /// A liveness or a startup probe has failed, so the kubelet has killed a container.
    Liveness,
    /// It runs, but a readiness probe, a startup probe or a readiness gate has not passed.
    Readiness,
    /// Its kubelet has evicted, refused or ended it.
    Evicted,
    /// It is ready now. The words say why a container was last restarted.
    Restarted,
}

/// A Service in the API server's data, with its endpoints.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServiceView {
    pub namespace: String,
    pub name: String,
    /// The ports as `kubectl get services` prints them: `80/TCP`.
    pub ports: String,
    /// The names of its ready endpoints; they are in its namespace. Traffic goes to [`Self::receivers`].
    pub pods: Vec<String>,
    /// `None` without a cluster IP, and for a time of which no rules are on record.
    pub routing: Option<Routing>,
    /// A short reason why its traffic reaches no process; empty if it does.
    pub trouble: String,
    /// The revision of etcd at which it was last written.
    pub written: i64,
}

/// Where the rules in a node's kernel send the connections to a Service. They only follow the endpoints while the node's
/// kube-proxy works.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Routing {
    /// The node from which the visitors send their requests.
    pub node: String,
    /// Empty if the node has no rule for the Service, or one that rejects connections.
    pub destinations: Vec<Destination>,
    /// The other nodes whose rules lead somewhere else.
    pub differing_nodes: Vec<String>,
}

/// An address in the rules for a Service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Destination {
    /// Without a port: `10.244.1.5`.
    pub address: String,
    pub receiver: Receiver,
}

/// What has an address.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Receiver {
    Pod(ObjectName),
    /// An endpoint that is not a pod, such as a server outside the cluster.
    Other,
    /// Nothing: its pod is gone, so requests fail.
    Gone,
}

/// A pod's phase (`status.phase`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum PodPhase {
    Pending,
    Running,
    Succeeded,
    Failed,
    #[default]
    Unknown,
}

/// What a pod's status and conditions amount to.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum PodState {
    /// It waits for a node, an image or its init containers.
    #[default]
    Starting,
    /// The scheduler has found no node for it.
    Unschedulable,
    Ready,
    /// It runs as far as the API server knows, but Services leave it out: a probe fails, or its node is lost.
    NotReady,
    /// A container cannot start or has failed.
    Failing,
    Terminating,
    Completed,
}

/// How many seconds of traffic a [`Flow`] covers.
pub const FLOW_SECONDS: u64 = 5;

/// The steady traffic to a Service, from [`crate::Input::Traffic`] or from a loop in the console.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Flow {
    pub namespace: String,
    pub service: String,
    /// Whether that input has started it, and can end it.
    pub has_load: bool,
    pub answered: u32,
    pub failed: u32,
    /// The names of the pods whose latest request has failed.
    pub failing: Vec<String>,
    /// Some of the requests that have ended since the previous report.
    pub visits: Vec<Visit>,
}

/// A request to a Service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Visit {
    /// The name of the pod that it was sent on to, if there was one.
    pub pod: Option<String>,
    /// The [`Destination::address`] that the rules have picked, if they have.
    pub address: Option<String>,
    pub is_answered: bool,
}

impl NodeView {
    /// The node as a part of the cluster.
    pub fn part(&self) -> Part {
        Part::Node(self.name.clone())
    }

    /// Whether its kubelet reports that it can run pods.
    pub fn is_ready(&self) -> bool {
        self.state == NodeState::Ready
    }

    /// The status as `kubectl get nodes` prints it. Upstream: pkg/printers/internalversion/printers.go, `printNode`.
    pub fn status(&self) -> String {
        let state = match self.state {
            NodeState::Ready => "Ready",
            NodeState::NotReady => "NotReady",
            NodeState::Unknown => "Unknown",
        };
        format!("{state}{}", if self.is_cordoned { ",SchedulingDisabled" } else { "" })
    }
}

impl PodView {
    /// The pod as a part of the cluster.
    pub fn part(&self) -> Part {
        Part::pod(&self.namespace, &self.name)
    }
}

impl ServiceView {
    /// The Service as a part of the cluster.
    pub fn part(&self) -> Part {
        Part::service(&self.namespace, &self.name)
    }

    /// The pods that get its traffic: those in the rules, or the ready endpoints if no rules are known.
    pub fn receivers(&self) -> Vec<ObjectName> {
        match &self.routing {
            Some(routing) => routing.pods().cloned().collect(),
            None => self.pods.iter().map(|pod| ObjectName::new(&self.namespace, pod)).collect(),
        }
    }
}

impl Routing {
    /// The pods that the rules lead to.
    pub fn pods(&self) -> impl Iterator<Item = &ObjectName> {
        self.destinations.iter().filter_map(|destination| match &destination.receiver {
            Receiver::Pod(pod) => Some(pod),
            Receiver::Other | Receiver::Gone => None,
        })
    }

    /// The addresses in the rules that nothing has any more.
    pub fn dead_addresses(&self) -> impl Iterator<Item = &str> {
        let dead = self.destinations.iter().filter(|destination| destination.receiver == Receiver::Gone);
        dead.map(|destination| destination.address.as_str())
    }
}

impl PodPhase {
    /// The phase in the API's spelling.
    pub fn word(self) -> &'static str {
        match self {
            Self::Pending => "Pending",
            Self::Running => "Running",
            Self::Succeeded => "Succeeded",
            Self::Failed => "Failed",
            Self::Unknown => "Unknown",
        }
    }

    /// Parses a phase in the API's spelling; any other text is `Unknown`.
    pub fn of(word: &str) -> Self {
        let all = [Self::Pending, Self::Running, Self::Succeeded, Self::Failed];
        all.into_iter().find(|phase| phase.word() == word).unwrap_or_default()
    }
}
