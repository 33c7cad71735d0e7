//! Amounts of CPU and memory, against what was requested and what there is.

use crate::PodCause;
use serde::{Deserialize, Serialize};

/// What a container in the newest pod of a workload uses of a resource.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Usage {
    pub resource: Resource,
    pub workload: String,
    pub container: String,
    pub is_running: bool,
    /// `None` until it has been measured.
    pub used: Option<u64>,
    pub request: Option<u64>,
    pub limit: Option<u64>,
    /// The id of its latest attempt that the kernel has killed at the limit.
    pub killed: Option<String>,
    pub is_evicted: bool,
    pub cause: Option<PodCause>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Resource {
    /// In thousandths.
    Cpu,
    /// In bytes.
    Memory,
}

/// The requests for a resource.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Room {
    pub resource: Resource,
    pub nodes: Vec<NodeRoom>,
    /// Those of pods without a node.
    pub waiting: Vec<Reservation>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeRoom {
    pub name: String,
    pub allocatable: u64,
    pub pods: Vec<Reservation>,
    /// What all other pods on it have requested.
    pub others: u64,
}

/// The request of a pod.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reservation {
    pub workload: String,
    pub amount: u64,
    pub priority: i64,
    pub cause: Option<PodCause>,
}
