//! The state of a member at a log index, as stored in a snapshot.

use raft::{ConfState, EntryId, Snapshot, SnapshotMetadata};
use serde::{Deserialize, Serialize};

use super::members::Members;
use crate::apply;

/// The state that results from applying the log up to an entry. Cloning is cheap, because it shares the store's
/// records.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Image {
    pub(crate) applied: EntryId,
    pub(crate) conf_state: ConfState,
    pub(crate) members: Members,
    pub(crate) state: apply::Snapshot,
}

impl Image {
    /// The size of the database in bytes, which is the size on the wire.
    pub(crate) fn size(&self) -> u64 {
        self.state.size()
    }

    /// The metadata for Raft. The state itself travels beside Raft's message.
    pub(crate) fn raft_snapshot(&self) -> Snapshot {
        let EntryId { term, index } = self.applied;
        let metadata = SnapshotMetadata { conf_state: self.conf_state.clone(), index, term };
        Snapshot { data: raft::Bytes::EMPTY, metadata }
    }
}
