//! Tracks proposals, and matches applied entries with the callers that wait for them.

use std::collections::VecDeque;

use sorted::Backlog;

use sim::{Cause, NodeId, Time};

use super::members::MemberId;
use crate::apply::Command;

/// The client and the id of a call.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Caller {
    pub(crate) node: NodeId,
    pub(crate) call: u64,
    /// Whether another member forwarded the request.
    pub(crate) forwarded: bool,
    /// The called method, for the metrics of its response.
    pub(crate) method: &'static str,
    pub(crate) cause: Cause,
}

/// What waits for an entry to be applied.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Waiter {
    /// A client.
    Caller(Caller),
    /// The member's own publication, which is retried until it succeeds.
    Publish,
    /// The leader's automatic compaction.
    Compactor,
    /// A leader's revocation of a lease, valid only in its term. A successor may know about a renewal.
    Revocation { term: u64 },
    /// The leader's update of the cluster version, for which no one waits.
    Nobody,
}

#[derive(Clone, Debug)]
pub(crate) struct Waiting {
    pub(crate) waiter: Waiter,
    pub(crate) started: Time,
}

/// Pending proposals: not passed to Raft yet, or not applied yet.
#[derive(Clone, Debug)]
pub(crate) struct Proposals {
    next_id: u64,
    /// By id, and therefore by age.
    waiting: Backlog<u64, Waiting>,
    /// Encoded entries that Raft cannot accept yet, because there is no leader or a disk write is in progress.
    queue: VecDeque<(u64, Cause, raft::Entry)>,
    /// The buffer for encoding commands.
    buffer: Vec<u8>,
}

impl Proposals {
    /// Generates ids like etcd: two bytes of the member's id, five bytes of its start time in milliseconds, and a
    /// counter (etcd: pkg/idutil/id.go). Lease ids are generated here, too.
    pub(crate) fn new(member: MemberId, unix_millis: u64) -> Proposals {
        let suffix = (unix_millis & 0xff_ffff_ffff) << 8;
        Proposals {
            next_id: member << 48 | suffix,
            waiting: Backlog::new(),
            queue: VecDeque::new(),
            buffer: Vec::new(),
        }
    }

    /// Skips the ids up to `last`, the last one of the previous process. Both start with the same id if the clock stood
    /// still in between. A response to an entry of the previous process would then go to a caller of this one.
    pub(crate) fn skip_to(&mut self, last: u64) {
        if self.next_id >> 48 == last >> 48 {
            self.next_id = self.next_id.max(last);
        }
    }

    /// The last id that was generated.
    pub(crate) fn last_id(&self) -> u64 {
        self.next_id
    }

    pub(crate) fn fresh_id(&mut self) -> u64 {
        let prefix = self.next_id & 0xffff << 48;
        self.next_id = prefix | (self.next_id.wrapping_add(1) & 0xffff_ffff_ffff);
        self.next_id
    }

    pub(crate) fn encode(&mut self, command: &Command) -> raft::Bytes {
        command.encode_by(&mut self.buffer)
    }

    /// Queues an entry for Raft, and records its waiter.
    pub(crate) fn enqueue(&mut self, id: u64, waiter: Waiter, now: Time, cause: Cause, entry: raft::Entry) {
        self.waiting.push(id, Waiting { waiter, started: now });
        self.queue.push_back((id, cause, entry));
    }

    /// Takes the next entry for Raft to append. Skips those whose caller has canceled, and revocations from a term
    /// other than the one in which this member leads.
    pub(crate) fn next_queued(&mut self, leads_in: Option<u64>) -> Option<(u64, Cause, raft::Entry)> {
        loop {
            let next = self.queue.pop_front()?;
            match self.waiting.get(next.0).map(|waiting| waiting.waiter) {
                Some(Waiter::Revocation { term }) if leads_in != Some(term) => drop(self.settle(next.0)),
                Some(_) => return Some(next),
                None => {}
            }
        }
    }

    pub(crate) fn has_queued(&self) -> bool {
        !self.queue.is_empty()
    }

    /// The number of pending proposals.
    pub(crate) fn waiting(&self) -> u64 {
        self.waiting.len() as u64
    }

    pub(crate) fn queued(&self) -> usize {
        self.queue.len()
    }

    /// Removes and returns the waiter of an entry.
    pub(crate) fn settle(&mut self, id: u64) -> Option<Waiting> {
        self.waiting.remove(id)
    }

    /// Handles a canceled call. Its proposal may still be applied.
    pub(crate) fn cancel(&mut self, node: NodeId, call: u64) {
        self.let_go(|caller| caller.node == node && caller.call == call);
    }

    /// Drops the calls of a client whose machine is gone.
    pub(crate) fn forget(&mut self, node: NodeId) {
        self.let_go(|caller| caller.node == node);
    }

    fn let_go(&mut self, gone: impl Fn(&Caller) -> bool) {
        let is_gone = |waiting: &Waiting| matches!(&waiting.waiter, Waiter::Caller(caller) if gone(caller));
        let ids: Vec<u64> = self.waiting.iter().filter(|(_, waiting)| is_gone(waiting)).map(|(id, _)| *id).collect();
        for id in ids {
            self.waiting.remove(id);
        }
    }

    /// Returns the calls that have waited since before `deadline`, and whether Raft had accepted their proposals.
    pub(crate) fn overdue(&mut self, deadline: Time) -> Vec<(Waiting, bool)> {
        let mut overdue = Vec::new();
        while let Some((id, waiting)) = self.waiting.first_key_value()
            && waiting.started <= deadline
        {
            let id = *id;
            // The queue is sorted by id.
            let taken = self.queue.binary_search_by_key(&id, |(queued, ..)| *queued).is_err();
            overdue.extend(self.settle(id).map(|waiting| (waiting, taken)));
        }
        overdue
    }
}
