//! The site's view of Kubernetes: components, nodes, pods and Services.

use crate::Power;
use serde::{Deserialize, Serialize};

/// Changes since the last update; the first one contains everything. Sent only in worlds with Kubernetes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KubernetesNews {
    pub components: Vec<ComponentView>,
    pub nodes: Vec<NodeView>,
    pub pods: Vec<PodView>,
    pub services: Vec<ServiceView>,
    /// Objects that no longer exist, by their names on the diagram ([`NodeView::part`], [`PodView::part`],
    /// [`ServiceView::part`]).
    pub gone: Vec<String>,
    /// The number of further pods, which are not sent.
    pub more: u64,
}

/// A summary of a Kubernetes process.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ComponentView {
    /// `kube-apiserver`, `kubelet worker1`.
    pub name: String,
    pub power: Power,
    /// Whether the network blocks its incoming or its outgoing traffic.
    pub cut_off: bool,
}

/// A node in the API server's data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeView {
    pub name: String,
    /// The status as `kubectl get nodes` prints it: `Ready`, `NotReady`, `Ready,SchedulingDisabled`.
    pub status: String,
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

impl NodeView {
    /// The node's name on the diagram. It has a prefix because an etcd member can have the same name as its node.
    pub fn part(&self) -> String {
        format!("node {}", self.name)
    }
}

impl PodView {
    /// The pod's name on the diagram: `pod default/web`.
    pub fn part(&self) -> String {
        format!("pod {}/{}", self.namespace, self.name)
    }
}

impl ServiceView {
    /// The Service's name on the diagram: `service default/web`.
    pub fn part(&self) -> String {
        format!("service {}/{}", self.namespace, self.name)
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
