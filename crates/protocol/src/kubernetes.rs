//! The site's view of Kubernetes: components, nodes, pods and Services.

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
    /// The number of further pods, which are not sent.
    pub more: u64,
    /// All containers that Podman has on the learner's machine.
    pub containers: Vec<ContainerView>,
}

/// A container that belongs to no pod.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ContainerView {
    pub name: String,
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
    /// The status as `kubectl get pods` prints it: `ContainerCreating`, `CrashLoopBackOff`.
    pub status: String,
    pub state: PodState,
    /// The number of ready containers, and of all containers.
    pub ready: (u16, u16),
    /// The name of the Deployment, StatefulSet, DaemonSet or Job that owns the pod; the pod's own name if there is
    /// none.
    pub workload: String,
    /// Whether it has an image that Kubarium does not know.
    pub is_stand_in: bool,
    /// The revision of its ReplicaSet, as `kubectl rollout history` prints it; 0 if no Deployment owns the pod.
    pub revision: u32,
    /// How often its containers were restarted.
    pub restarts: u32,
}

/// A Service in the API server's data, with its endpoints.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServiceView {
    pub namespace: String,
    pub name: String,
    /// The ports as `kubectl get services` prints them: `80/TCP`.
    pub ports: String,
    /// The names of the pods that get its traffic; they are in its namespace.
    pub pods: Vec<String>,
    /// A short reason why its traffic reaches no process; empty if it does.
    pub trouble: String,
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

/// The steady traffic to a Service ([`crate::Input::Traffic`]).
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Flow {
    pub namespace: String,
    pub service: String,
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
