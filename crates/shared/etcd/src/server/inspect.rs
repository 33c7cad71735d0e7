//! Gives invariant checkers cheap access to a running member's state.

use super::Server;
use super::members::MemberId;

/// The data that an invariant checker needs.
#[derive(Clone, Copy, Debug)]
pub struct Inspection<'a> {
    /// The id of the member.
    pub member: MemberId,
    /// The number of starts of its process. The start time is not unique, because the clock may be stopped.
    pub life: u64,
    /// Whether it is the leader.
    pub leads: bool,
    /// Its term.
    pub term: u64,
    /// Its commit index.
    pub commit: u64,
    /// Its applied index.
    pub applied: u64,
    /// Its log; empty while a write is in progress, because the old entries are still there then.
    pub log: &'a [raft::Entry],
    /// The revision of its store.
    pub revision: i64,
    /// The revision up to which its history was compacted.
    pub compact_revision: i64,
    /// The number of keys.
    pub keys: u64,
    /// The number of leases.
    pub leases: u64,
}

impl Server {
    /// Why the process ended by itself, if it did.
    pub fn failure(&self) -> Option<&str> {
        self.failure.as_deref()
    }

    /// Whether the process is running and answers as the leader. It may have a successor without knowing. Its Raft may
    /// even know about it while the server is still waiting for a slow disk.
    pub fn believes_to_lead(&self) -> bool {
        self.process.as_ref().is_some_and(|process| process.is_leader())
    }

    /// The state of the process; `None` if it is not running.
    pub fn inspect(&self) -> Option<Inspection<'_>> {
        let process = self.process.as_ref()?;
        let basic = process.raft.basic_status();
        let store = &process.machine.store;
        Some(Inspection {
            member: process.me(),
            life: self.lives,
            leads: basic.soft_state.role == raft::Role::Leader,
            term: basic.hard_state.term,
            commit: basic.hard_state.commit,
            applied: process.applied.index,
            log: if process.is_settled() { process.raft.storage().log() } else { &[] },
            revision: store.revision(),
            compact_revision: store.compact_revision(),
            keys: store.key_count(),
            leases: process.machine.lessor.len() as u64,
        })
    }
}
