//! A member's persistent and volatile state.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::Bytes;

/// A member's role.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Role {
    /// Follows a leader or waits for one.
    #[default]
    Follower,
    /// Asks for votes in a new term.
    Candidate,
    /// Appends entries to the log of its term.
    Leader,
    /// Runs a pre-vote to find out whether it could win an election, without raising the term.
    PreCandidate,
}

impl Role {
    /// The role's name as upstream prints it.
    pub fn name(self) -> &'static str {
        match self {
            Role::Follower => "StateFollower",
            Role::Candidate => "StateCandidate",
            Role::Leader => "StateLeader",
            Role::PreCandidate => "StatePreCandidate",
        }
    }
}

impl fmt::Display for Role {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// Volatile state, which need not survive a restart.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct SoftState {
    /// The leader this member knows of, 0 if none.
    pub lead: u64,
    /// The member's role.
    pub role: Role,
}

/// Persistent state, which must be on disk before messages that depend on it are sent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct HardState {
    /// The current term.
    pub term: u64,
    /// The member this one voted for in `term`, 0 if none.
    pub vote: u64,
    /// The highest index known to be committed.
    pub commit: u64,
}

impl HardState {
    /// Whether no state has been recorded yet.
    pub fn is_empty(&self) -> bool {
        *self == HardState::default()
    }
}

/// A group's membership, as stored in snapshots. While `voters_outgoing` is not empty the configuration is joint: both
/// majorities must agree.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ConfState {
    /// The voters of the incoming configuration.
    pub voters: Vec<u64>,
    /// Members that receive the log but do not vote.
    pub learners: Vec<u64>,
    /// The voters of the outgoing configuration, empty unless joint.
    pub voters_outgoing: Vec<u64>,
    /// Voters that become learners once the joint configuration is left.
    pub learners_next: Vec<u64>,
    /// Whether the leader leaves the joint configuration automatically.
    pub auto_leave: bool,
}

impl ConfState {
    /// A plain configuration of `voters` and `learners`.
    pub fn new(voters: Vec<u64>, learners: Vec<u64>) -> ConfState {
        ConfState { voters, learners, ..ConfState::default() }
    }

    /// Whether both describe the same membership, regardless of the order of the ids.
    pub fn is_equivalent(&self, other: &ConfState) -> bool {
        fn same(a: &[u64], b: &[u64]) -> bool {
            let sorted = |ids: &[u64]| {
                let mut ids = ids.to_vec();
                ids.sort_unstable();
                ids
            };
            a == b || sorted(a) == sorted(b)
        }
        same(&self.voters, &other.voters)
            && same(&self.learners, &other.learners)
            && same(&self.voters_outgoing, &other.voters_outgoing)
            && same(&self.learners_next, &other.learners_next)
            && self.auto_leave == other.auto_leave
    }
}

/// A snapshot's position in the log, and the membership at that position.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct SnapshotMetadata {
    /// The membership at `index`.
    pub conf_state: ConfState,
    /// The last index the snapshot covers.
    pub index: u64,
    /// The term of the entry at `index`.
    pub term: u64,
}

/// The application's state at an index, which replaces the log up to that index.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Snapshot {
    /// The application's state, opaque to raft.
    pub data: Bytes,
    /// The position in the log, and the membership there.
    pub metadata: SnapshotMetadata,
}

impl Snapshot {
    /// Whether there is no snapshot: index 0 comes before every entry.
    pub fn is_empty(&self) -> bool {
        self.metadata.index == 0
    }
}

#[cfg(test)]
mod tests {
    use super::ConfState;

    #[test]
    fn memberships_are_the_same_in_any_order() {
        let joint = |voters: [u64; 2], learners: [u64; 2], outgoing: [u64; 2], next: [u64; 2], auto_leave| ConfState {
            voters: voters.into(),
            learners: learners.into(),
            voters_outgoing: outgoing.into(),
            learners_next: next.into(),
            auto_leave,
        };
        let one = joint([1, 2], [3, 4], [2, 5], [5, 6], true);
        assert!(one.is_equivalent(&joint([2, 1], [4, 3], [5, 2], [6, 5], true)));
        for other in [
            joint([1, 7], [3, 4], [2, 5], [5, 6], true),
            joint([1, 2], [3, 7], [2, 5], [5, 6], true),
            joint([1, 2], [3, 4], [2, 7], [5, 6], true),
            joint([1, 2], [3, 4], [2, 5], [5, 7], true),
            joint([1, 2], [3, 4], [2, 5], [5, 6], false),
        ] {
            assert!(!one.is_equivalent(&other), "{other:?}");
        }
    }
}
