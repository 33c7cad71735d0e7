//! A member's view of itself and its group.

use sorted::SortedMap;

use crate::{HardState, Membership, ProgressMap, SoftState};

/// A member's view of itself (etcd: raft/status.go, `BasicStatus`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BasicStatus {
    /// The member's id.
    pub id: u64,
    /// Term, vote and commit index.
    pub hard_state: HardState,
    /// Role and leader.
    pub soft_state: SoftState,
    /// The last applied index.
    pub applied: u64,
    /// The first index in the log, after the entries covered by a snapshot.
    pub first_index: u64,
    /// The last index in the log.
    pub last_index: u64,
    /// The target of a leadership transfer, 0 if none.
    pub lead_transferee: u64,
    /// Whether the member is a learner and does not vote.
    pub is_learner: bool,
    /// Ticks since the last sign of the leader; for a leader, since it last checked its quorum.
    pub election_elapsed: u32,
    /// The ticks after which a follower campaigns, or a leader checks its quorum.
    pub election_timeout: u32,
}

/// A member's view of itself and its group (etcd: raft/status.go, `Status`).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Status {
    /// The member itself.
    pub basic: BasicStatus,
    /// The members of the group.
    pub membership: Membership,
    /// The replication progress of each member; empty unless this member is the leader.
    pub progress: ProgressMap,
    /// The votes for and against this member, if it is a candidate or has just won.
    pub votes: SortedMap<u64, bool>,
}
