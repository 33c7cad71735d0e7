//! The way from a restored snapshot to a running etcd and on to Kubernetes, and where it breaks.

use crate::{Nodes, Program};
use serde::{Deserialize, Serialize};

/// What leads a member to its data. Paths are absolute, except that `--data-dir` is as you wrote it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RestoreChain {
    /// The name of the member on the diagram.
    pub member: String,
    pub node: String,
    /// The latest restore on that node.
    pub restored: Option<RestoredDirectory>,
    /// The volume for etcd's data; `None` outside a pod, or if the pod has none.
    pub volume: Option<DataVolume>,
    /// Whether the member runs in a static pod.
    pub is_pod: bool,
    /// The value of `--data-dir`.
    pub data_dir: String,
    /// Whether it has found no data there, and has begun a new cluster.
    pub has_started_empty: bool,
    /// Empty if the member serves the restored data.
    pub breaks: Vec<RestoreBreak>,
    /// The last link. It holds outside a pod, and while the member has no other data to offer.
    pub reload: Reload,
}

impl RestoreChain {
    /// Whether every link holds.
    pub fn is_whole(&self) -> bool {
        self.breaks.is_empty() && self.reload == Reload::Done
    }
}

/// Whether the components of Kubernetes have read the data with which etcd has started.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reload {
    Done,
    /// No API server runs on the member's node.
    NoApiServer,
    /// These components need a restart. There is at least one, and an API server is alone, because the others read
    /// from it.
    Missed(Vec<StaleComponent>),
}

/// A component whose cache is older than etcd's data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StaleComponent {
    pub program: Program,
    pub node: String,
}

impl StaleComponent {
    /// The line that restarts it from the first node of a kubeadm cluster.
    pub fn restart_command(&self) -> String {
        let command = match self.program {
            Program::Kubelet => "systemctl restart kubelet".to_owned(),
            // The kubelet starts a new container.
            program => format!("crictl stop $(crictl ps -q --name {})", program.name()),
        };
        if self.node == Nodes::FIRST { command } else { format!("ssh {} '{command}'", self.node) }
    }
}

/// A data directory that `snapshot restore` has written.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RestoredDirectory {
    /// On the node.
    pub path: String,
    pub revision: i64,
}

/// A `hostPath` volume of a container.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DataVolume {
    pub host_path: String,
    pub mount_path: String,
}

/// A link that does not hold.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum RestoreBreak {
    /// No `hostPath` contains the restored directory.
    NotInVolume,
    /// No `mountPath` contains `--data-dir`.
    OutsideVolumes,
    /// The member could read the restored directory under this path, but `--data-dir` names another.
    OtherDirectory(String),
    /// The restored directory has replaced the member's own while it runs.
    NotRestarted,
    /// Nothing was restored, and the directory behind `--data-dir`, here by its path on the node, had no data.
    EmptyDirectory(String),
}
