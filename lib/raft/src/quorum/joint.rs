//! Two majorities that must agree.

use sorted::{SortedMap, SortedSet};
use std::fmt;

use super::{AckedIndexer, Index, MajorityConfig, VoteResult};

/// Two majorities that must both agree while a membership change is in progress (etcd: raft/quorum/joint.go). Otherwise
/// the outgoing half is empty, and an empty half agrees with everything.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct JointConfig {
    /// The voters of the new configuration.
    pub incoming: MajorityConfig,
    /// The voters of the old configuration.
    pub outgoing: MajorityConfig,
}

impl JointConfig {
    /// Whether two majorities must agree.
    pub fn is_joint(&self) -> bool {
        !self.outgoing.0.is_empty()
    }

    /// Whether a single voter decides.
    pub fn is_singleton(&self) -> bool {
        self.incoming.0.len() == 1 && !self.is_joint()
    }

    /// Whether `id` votes in either half.
    pub fn contains(&self, id: u64) -> bool {
        self.incoming.0.contains(&id) || self.outgoing.0.contains(&id)
    }

    /// The voters of both halves.
    pub fn ids(&self) -> SortedSet<u64> {
        self.incoming.0.union(&self.outgoing.0).copied().collect()
    }

    /// The highest index committed in both halves.
    pub fn committed_index(&self, acked: &impl AckedIndexer) -> Index {
        self.incoming.committed_index(acked).min(self.outgoing.committed_index(acked))
    }

    /// The state of an election: losing one half loses it, and winning requires both.
    pub fn vote_result(&self, votes: &SortedMap<u64, bool>) -> VoteResult {
        self.vote_result_by(|id| votes.get(&id).copied())
    }

    /// Like [`vote_result`](Self::vote_result), with a lookup function for the votes.
    pub(crate) fn vote_result_by(&self, vote: impl Fn(u64) -> Option<bool>) -> VoteResult {
        match (self.incoming.vote_result_by(&vote), self.outgoing.vote_result_by(&vote)) {
            (one, other) if one == other => one,
            (VoteResult::Lost, _) | (_, VoteResult::Lost) => VoteResult::Lost,
            _ => VoteResult::Pending,
        }
    }

    /// Draws the progress of each voter of either half.
    pub fn describe(&self, acked: &impl AckedIndexer) -> String {
        MajorityConfig(self.ids()).describe(acked)
    }
}

impl fmt::Display for JointConfig {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.incoming.fmt(f)?;
        if self.is_joint() {
            write!(f, "&&{}", self.outgoing)?;
        }
        Ok(())
    }
}
