//! The data of etcd's members: their directories, and what they have started from.

mod data_dirs;
pub(crate) mod restores;

use crate::World;
use kube_runtime::Invocation;
use sim::NodeId;
use sorted::SortedMap;
use std::sync::Arc;

/// What connects the members to the files of their machines.
#[derive(Clone, Default)]
pub(crate) struct MemberData {
    open_files: data_dirs::OpenFiles,
    /// What the etcd members in static pods were started with.
    pub etcd_pods: SortedMap<NodeId, Arc<Invocation>>,
    /// The members that have started from a restored or an empty directory.
    data_changes: SortedMap<NodeId, restores::DataChange>,
    /// The data directories of members that ran when the disks were stored, until a volume is found for them. Earlier
    /// releases let a static pod use any directory of its node.
    pub unmounted_data: Vec<String>,
}

impl World {
    /// What a member was started with, if it runs in a static pod.
    pub fn invocation_of(&self, member: NodeId) -> Option<&Invocation> {
        self.members.etcd_pods.get(&member).map(Arc::as_ref)
    }
}
