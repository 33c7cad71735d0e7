//! The decisions of the kubelet, the container runtime, kube-proxy and CoreDNS.

use super::ObjectName;
use serde::{Deserialize, Serialize};

/// The state of a kubelet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PodWorkers {
    /// Oldest first.
    pub pods: Vec<PodProgress>,
    /// When the API server has last confirmed the node's Lease.
    pub heartbeat_at: Option<u64>,
    pub has_runtime: bool,
}

/// How far a kubelet has got with a pod.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PodProgress {
    pub pod: ObjectName,
    /// When it came to this node.
    pub since: u64,
    pub is_static: bool,
    pub step: PodStep,
    pub obstacle: Option<Obstacle>,
    pub retry_at: Option<u64>,
    pub restarts: i64,
    pub probes: Vec<ProbeResults>,
    /// The names of its volumes.
    pub volumes: Vec<String>,
    /// Without its init containers.
    pub containers: Vec<WantedContainer>,
}

/// A container in the `spec` of a pod.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WantedContainer {
    pub name: String,
    pub image: String,
}

/// What a kubelet is working on for a pod, in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum PodStep {
    Volumes,
    Sandbox,
    Image,
    Start,
    Readiness,
    Ready,
    Stopping,
    Ended,
}

/// Why a pod does not get further, as in its status or events.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Obstacle {
    pub reason: String,
    pub message: String,
}

/// The latest results of a probe.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProbeResults {
    /// `Startup`, `Liveness` or `Readiness`.
    pub kind: String,
    /// How often in a row it has had the latest result.
    pub streak: i64,
    /// `None` if that result is a success.
    pub failure: Option<String>,
}

/// What a container runtime holds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RuntimeState {
    pub images: Vec<String>,
    pub pulling: Vec<String>,
    /// Oldest first.
    pub sandboxes: Vec<SandboxState>,
}

/// The sandbox of a pod.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SandboxState {
    pub id: String,
    /// The ID of the process `pause`, which holds its namespaces.
    pub pause_pid: u32,
    pub pod: ObjectName,
    pub since: u64,
    /// `None` in the node's own network.
    pub address: Option<String>,
    pub is_ready: bool,
    pub containers: Vec<ContainerState>,
}

/// One attempt of a container.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ContainerState {
    pub id: String,
    pub name: String,
    pub image: String,
    /// Counts from 0.
    pub attempt: i64,
    pub started_at: u64,
    /// `None` while it runs.
    pub exit_code: Option<i64>,
}

/// The rules for cluster IPs in the kernel of a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServiceRules {
    pub ports: Vec<ServicePort>,
}

/// The rules for one port of a Service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServicePort {
    pub service: ObjectName,
    pub address: String,
    pub port: u16,
    pub protocol: String,
    /// Whether a client keeps its endpoint (`sessionAffinity`).
    pub is_sticky: bool,
    pub backends: Vec<Backend>,
    /// The pods in the Service's EndpointSlices that have no rule, and whether each is ready.
    pub omitted: Vec<(String, bool)>,
    /// When a command has last connected to it from this node.
    pub used_at: Option<u64>,
    /// The [`Backend::address`] that the rules have picked for that connection.
    pub picked: Option<String>,
}

/// A destination in the rules.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Backend {
    pub address: String,
    pub port: u16,
    /// The pod that has this address according to the API.
    pub pod: Option<String>,
    /// The node of that pod.
    pub node: Option<String>,
    /// Whether the Service's EndpointSlices no longer have this address.
    pub is_stale: bool,
    /// How many of the connections that the node remembers went there since the backends last changed.
    pub connections: usize,
}

/// The state of the pods of CoreDNS.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NameService {
    /// The pods in which it runs.
    pub servers: Vec<ObjectName>,
    /// The Services that it knows, with their cluster IPs.
    pub records: Vec<(ObjectName, String)>,
    pub queries: Vec<DnsQuery>,
}

/// A query that has reached CoreDNS.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DnsQuery {
    pub at: u64,
    /// The address of the sender, and the pod that has it now.
    pub source: String,
    pub pod: Option<String>,
    pub name: String,
    /// `A`, `SRV`
    pub kind: String,
    pub answer: DnsAnswer,
}

/// What CoreDNS has done with a query.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum DnsAnswer {
    Records(Vec<String>),
    NoSuchName,
    NoData,
    Failure,
    /// With the address of the other name server.
    Forwarded(String),
}
