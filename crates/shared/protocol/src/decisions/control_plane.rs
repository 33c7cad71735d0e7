//! The decisions of the API server, etcd, the scheduler and the controllers.

use super::{FieldChange, ObjectName};
use crate::naming::Naming;
use crate::writes::WriteTable;
use crate::{MemberView, Part};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;

/// The latest requests of your commands to an API server or, before the first one, the latest writes of components.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApiRequests {
    pub requests: Vec<ApiRequest>,
    /// The number of finished requests that were not yours.
    pub others: u64,
}

/// A request on its way through the API server.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApiRequest {
    pub at: u64,
    /// The command that has caused it; 0 for none.
    pub command: u64,
    pub client: Part,
    /// As in RBAC. A request that is not authenticated has its HTTP method here, and its path as the resource.
    pub verb: String,
    /// With the subresource: `deployments/scale`.
    pub resource: String,
    /// That of the resource; empty if the server has not looked it up.
    pub kind: Cow<'static, str>,
    pub object: ObjectName,
    /// Only of a list or a watch.
    pub label_selector: Option<String>,
    pub is_write: bool,
    pub user: Option<String>,
    /// `None` until the request is authorized.
    pub grant: Option<Grant>,
    /// What admission has changed; `None` if it has not run, or the request is not yours.
    pub mutations: Option<Vec<FieldChange>>,
    /// The last stage that it has reached.
    pub stage: ApiStage,
    pub outcome: ApiOutcome,
    /// The clients whose watches on this server got the change.
    pub watchers: Vec<Part>,
}

/// What has authorized a request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Grant {
    /// RBAC, with the kind and the name of the role.
    Role { kind: String, name: String },
    /// Another authorizer, or any if the request is not yours.
    Other,
}

/// The stages of a request, in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum ApiStage {
    Authentication,
    Authorization,
    Decoding,
    Mutation,
    /// The rules of the kind, and validating admission.
    Validation,
    Storage,
    /// Instead of storage: a kubelet or a pod has to answer.
    Forwarding,
}

/// What has become of a request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ApiOutcome {
    Waiting,
    /// The client has closed the connection.
    Abandoned,
    /// It has succeeded without a write to etcd.
    Answered,
    Stored {
        revision: i64,
    },
    Refused {
        code: u16,
        message: String,
    },
}

/// The latest changes in the store of an etcd member.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Revisions {
    pub revision: i64,
    pub table: WriteTable,
    pub naming: Naming,
    /// Whether an API server keeps its objects there.
    pub has_kubernetes: bool,
    /// The members of its cluster that have been started, and the number of all that vote.
    pub members: Vec<MemberView>,
    pub voters: usize,
    pub pending: Option<PendingWrite>,
    /// The raised alarms, as `etcdctl alarm list` names them.
    pub alarms: Vec<String>,
    /// The URL for clients, and whether it takes the certificates that kubeadm creates.
    pub endpoint: String,
    pub has_kubeadm_certificates: bool,
}

/// The first entry in a member's Raft log that is not committed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PendingWrite {
    /// `put greeting`
    pub description: String,
    /// The members that have it in their logs.
    pub holders: Vec<String>,
}

/// The state of a scheduler.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Scheduling {
    pub is_leader: bool,
    /// The numbers of pods in the active queue, in back-off, and unschedulable.
    pub queue: [usize; 3],
    pub cycles: Vec<SchedulingCycle>,
}

/// One attempt to find a node for a pod.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SchedulingCycle {
    pub at: u64,
    pub pod: ObjectName,
    pub requests: Resources,
    pub priority: i64,
    /// The labels in the pod's `nodeSelector`, with their values.
    pub node_selector: Vec<(String, String)>,
    /// Whether the pod has a required node affinity.
    pub has_node_affinity: bool,
    /// The best feasible nodes, with the chosen one first, and the number of all.
    pub feasible: Vec<FeasibleNode>,
    pub feasible_count: usize,
    /// Some of the other nodes, covering as many filters as possible, and the number of all.
    pub rejected: Vec<RejectedNode>,
    pub rejected_count: usize,
    pub outcome: Placement,
}

/// Amounts of the two main resources.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Resources {
    pub millicores: i64,
    pub memory_bytes: i64,
}

/// A node as the scheduler saw it, before it placed the pod.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeLoad {
    pub name: String,
    pub requested: Resources,
    /// The same as the score for resource fit counts it: a container without a request counts as 100m CPU and 200Mi.
    pub assumed: Resources,
    pub allocatable: Resources,
    pub pod_count: usize,
}

/// A node that has passed all filters.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FeasibleNode {
    pub node: NodeLoad,
    /// The weighted score of each plugin; empty for the only feasible node.
    pub scores: Vec<(Cow<'static, str>, i64)>,
}

/// A node with the first filter that it has failed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RejectedNode {
    pub node: NodeLoad,
    pub plugin: String,
    /// As in the pod's event.
    pub reasons: Vec<String>,
}

/// The result of a scheduling cycle.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Placement {
    /// The first feasible node is chosen, and the binding is not stored yet.
    Chosen,
    Bound,
    BindingFailed(String),
    Preempts {
        node: String,
        /// Each with its priority.
        victims: Vec<(ObjectName, i64)>,
    },
    Unschedulable,
    /// No node was checked, because a volume or a device is missing.
    Blocked(String),
}

/// The state of a controller manager.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ControlLoops {
    pub is_leader: bool,
    pub loops: Vec<ControlLoop>,
    /// What the node controller knows of each node now.
    pub heartbeats: Vec<Heartbeat>,
    /// How long it waits for a heartbeat.
    pub grace_period: u64,
}

/// The last sign of life that the node controller has seen of a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Heartbeat {
    pub node: String,
    pub seen_at: u64,
    /// Whether the node's condition `Ready` is `Unknown`.
    pub is_lost: bool,
}

/// One controller.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ControlLoop {
    /// As in `--controllers`.
    pub name: String,
    pub is_enabled: bool,
    /// The last pass in which it acted or, before that, its last comparison.
    pub pass: Option<Reconciliation>,
}

/// One pass of a controller over one object.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reconciliation {
    pub at: u64,
    pub kind: Cow<'static, str>,
    /// The name is empty for a pass over all objects.
    pub object: ObjectName,
    /// `None` for a controller that does not count.
    pub comparison: Option<Comparison>,
    /// What its latest pass over the same object has found.
    pub latest: Option<Comparison>,
    /// What it has gone by, if the numbers do not say: `cpu is at 120% of the requests, and the target is 50%`.
    pub reason: Option<String>,
    pub actions: Vec<Action>,
    /// The ids of all its requests, which link it to their writes.
    pub calls: Vec<u64>,
    /// Why the API server has refused one of the actions.
    pub error: Option<String>,
}

/// Desired and current state, as numbers of what the controller manages.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Comparison {
    pub desired: usize,
    pub current: usize,
}

/// Similar requests of a controller.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Action {
    pub verb: Cow<'static, str>,
    pub resource: Cow<'static, str>,
    pub count: usize,
}
