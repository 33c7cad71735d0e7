//! Reads that wait for a quorum to confirm the leader.

use sorted::SortedMap;
use std::collections::VecDeque;

use crate::quorum::JointConfig;
use crate::{Bytes, Message};

/// A read request with the commit index at the time it arrived.
#[derive(Clone, Debug)]
pub(crate) struct PendingRead {
    pub request: Message,
    pub index: u64,
}

/// Unconfirmed reads (etcd: raft/read_only.go).
///
/// A heartbeat carries the number of reads so far, and its response confirms, for one member, every read up to that
/// number. So one round confirms all earlier reads.
#[derive(Clone, Debug, Default)]
pub(crate) struct ReadOnly {
    /// The number of reads each member has confirmed.
    acks: SortedMap<u64, u64>,
    unconfirmed: VecDeque<PendingRead>,
    /// How many reads were confirmed and removed from `unconfirmed`.
    confirmed: u64,
}

impl ReadOnly {
    pub fn add(&mut self, index: u64, request: Message) {
        self.unconfirmed.push_back(PendingRead { request, index });
    }

    /// The number of all reads so far.
    pub fn count(&self) -> u64 {
        self.confirmed + self.unconfirmed.len() as u64
    }

    /// The context with which a heartbeat confirms all reads so far; empty if none is waiting.
    pub fn heartbeat_context(&self) -> Bytes {
        if self.unconfirmed.is_empty() { Bytes::EMPTY } else { Bytes::from(&self.count().to_le_bytes()) }
    }

    /// Records that `from` returned a heartbeat's context.
    pub fn acknowledge(&mut self, from: u64, context: &[u8]) {
        // Any context other than a count did not come from a heartbeat of this leader.
        if let Ok(count) = context.try_into().map(u64::from_le_bytes) {
            let acked = self.acks.entry(from).or_default();
            *acked = count.max(*acked);
        }
    }

    /// Takes the reads that a quorum of `voters` has confirmed.
    pub fn advance(&mut self, voters: &JointConfig) -> impl Iterator<Item = PendingRead> + use<> {
        // A count beyond the current reads comes from an earlier term of this same leader.
        let confirmed = voters.committed_index(&self.acks).0.min(self.count());
        let new = confirmed.saturating_sub(self.confirmed);
        self.confirmed += new;
        self.unconfirmed.drain(..new as usize).collect::<Vec<_>>().into_iter()
    }
}
