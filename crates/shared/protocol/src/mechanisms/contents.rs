//! What a pod contains, and what it uses from outside.

use crate::{PodCause, Subject};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Contents {
    pub pod: String,
    /// Both are empty until it has one.
    pub node: String,
    pub address: String,
    pub cause: Option<PodCause>,
    pub shares_processes: bool,
    pub containers: Vec<Container>,
    pub supplies: Vec<Supply>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Container {
    pub name: String,
    pub role: ContainerRole,
    pub image: String,
    pub command: Vec<String>,
    /// The names of the variables whose values are in its specification.
    pub variables: Vec<String>,
    pub state: RunState,
    /// Its `runAsUser` and `runAsNonRoot`, or those of the pod.
    pub user: Option<i64>,
    pub forbids_root: bool,
    /// The container whose processes it sees.
    pub target: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ContainerRole {
    Init,
    Sidecar,
    Main,
    Ephemeral,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum RunState {
    /// With the reason, which is empty while it waits for its turn.
    Waiting(String),
    Running,
    Exited(i64),
}

/// A volume, or a source of variables.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Supply {
    pub source: Source,
    /// The containers that use it, each with the path of its mount, or none for variables.
    pub users: Vec<(String, Option<String>)>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Source {
    /// A volume that ends with the pod, and its type: `emptyDir`.
    Own { name: String, kind: String },
    /// A volume whose data is elsewhere, and its type: `hostPath`.
    Outside { name: String, kind: String },
    /// Only a ConfigMap shows some of its data.
    Object { object: Subject, exists: bool, data: Vec<(String, String)> },
}
