//! Pods with their probes, and the requests that a Service sends to them.

use crate::decisions::ProbeResults;
use crate::{PodCause, PodState, Subject};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lives {
    pub service: Option<Front>,
    /// Oldest first.
    pub pods: Vec<Life>,
    /// The number of further pods.
    pub more: usize,
    pub missing: Vec<Missing>,
    pub settings: Vec<Setting>,
}

/// Why a workload lacks pods.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Missing {
    ScaledToZero {
        workload: String,
    },
    /// A StatefulSet that starts its pods in order has not got to these.
    InLine {
        pods: Vec<String>,
        behind: String,
    },
}

/// The Service in front of the pods.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Front {
    pub name: String,
    /// `app=shop`
    pub selector: String,
    pub target_port: Option<u16>,
    /// The ids of the pods to which the node's rules lead, also of those that are gone.
    pub receivers: Vec<i64>,
    /// Whether kube-proxy no longer updates those rules.
    pub is_frozen: bool,
}

/// A pod at one moment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Life {
    /// The revision of its creation, because a name can be used again.
    pub id: i64,
    pub name: String,
    pub workload: String,
    pub node: String,
    pub image: String,
    pub state: PodState,
    pub cause: Option<PodCause>,
    /// Whether it has ended for good.
    pub is_done: bool,
    /// According to its node, which knows before the API server does.
    pub is_running: bool,
    pub restarts: i64,
    pub ports: Vec<u16>,
    /// Whether the Service or a probe connects to it.
    pub is_server: bool,
    /// If the Service does not select it: its labels with the keys of the selector.
    pub other_labels: Option<String>,
    pub probes: Vec<ProbeResults>,
}

/// Something in a specification that decides how the pods fare.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Setting {
    Probe {
        kind: String,
        action: ProbeAction,
        period: i64,
        failures: i64,
    },
    /// A `preStop` hook, with its seconds if it sleeps.
    PreStop(Option<i64>),
    Field {
        object: Subject,
        name: String,
        value: String,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ProbeAction {
    /// With the path.
    Http(String),
    Tcp,
    Grpc,
    Exec,
}

/// A request to the Service whose outcome is known.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServedRequest {
    pub sent_at: u64,
    /// A [`Life::id`]; `None` if it has gone to none of the pods.
    pub pod: Option<i64>,
    pub outcome: Outcome,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Outcome {
    Answered,
    /// With the HTTP status.
    Error(u16),
    Refused,
    Unanswered,
}
