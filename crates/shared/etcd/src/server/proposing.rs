//! Passes proposals to Raft, and times them out (etcd: server/etcdserver/v3_server.go,
//! `processInternalRaftRequestOnce`).

use raft::Entry;
use sim::{Cause, Micros, Time};

use super::Effects;
use super::process::Process;
use super::proposals::{Caller, Waiter};
use crate::apply::{Command, Op};
use crate::auth::AuthInfo;
use crate::rpc::{AlarmAction, AlarmRequest, AlarmType, Code, Status, errors};

/// The number of committed but unapplied entries from which on new requests are refused (etcd: v3_server.go,
/// `maxGapBetweenApplyAndCommitIndex`). Here, entries are applied as soon as they are committed, but proposals that
/// Raft has not accepted can pile up, and the same limit applies to them.
const MAX_WAITING: usize = 5_000;

impl Process {
    /// Proposes a client's operation. The response is sent after it was applied.
    pub(crate) fn propose(&mut self, caller: Caller, auth: AuthInfo, op: Op, out: &mut Effects) {
        let id = self.proposals.fresh_id();
        let entry = self.proposals.encode(&Command { id, auth, op });
        if entry.len() as u64 > self.config.max_request_bytes {
            return self.answer(&caller, Err(errors::request_too_large()), out);
        }
        if self.proposals.queued() >= MAX_WAITING {
            return self.answer(&caller, Err(errors::request_too_many_requests()), out);
        }
        self.proposals.enqueue(id, Waiter::Caller(caller), self.now, out.cause(), Entry::proposal(entry));
    }

    /// Proposes an operation for which no caller waits.
    pub(crate) fn propose_own(&mut self, op: Op, out: &mut Effects) {
        self.propose_for(Waiter::Nobody, op, out);
    }

    /// Proposes this member's publication, which is retried until it is applied.
    pub(crate) fn propose_publication(&mut self, op: Op, out: &mut Effects) {
        self.propose_for(Waiter::Publish, op, out);
    }

    /// Proposes an operation of the server itself.
    pub(crate) fn propose_for(&mut self, waiter: Waiter, op: Op, out: &mut Effects) {
        let id = self.proposals.fresh_id();
        // The server has all permissions: it revokes expired leases, regardless of the owners of their keys.
        let entry = self.proposals.encode(&Command { id, auth: self.machine.auth.root(), op });
        self.proposals.enqueue(id, waiter, self.now, out.cause(), Entry::proposal(entry));
    }

    /// Raises the alarm that this member's database has reached its quota (etcd: v3rpc/quota.go).
    pub(crate) fn raise_no_space(&mut self, out: &mut Effects) {
        let alarm = AlarmRequest { action: AlarmAction::Activate, member_id: self.me(), alarm: AlarmType::NoSpace };
        self.propose_own(Op::Alarm(alarm), out);
    }

    /// Passes all queued proposals to Raft at once, if there is a leader. Returns the cause of the latest one, which
    /// Raft processes next.
    pub(crate) fn flush_proposals(&mut self, out: &mut Effects) -> Option<Cause> {
        if !self.proposals.has_queued() || self.lead() == 0 {
            return None;
        }

        // Raft can lose its leader during a disk write, before the server learns of it. Proposals then wait for the
        // next one (etcd-io/raft: node.go, `run`).
        let status = self.raft.basic_status();
        if status.soft_state.lead == raft::NONE {
            return None;
        }

        let mut cause = None;
        let queued = self.proposals.queued();
        let mut ids = Vec::with_capacity(queued);
        let mut entries = Vec::with_capacity(queued);
        let leads_in = (status.soft_state.role == raft::Role::Leader).then_some(status.hard_state.term);
        while let Some((id, of, entry)) = self.proposals.next_queued(leads_in) {
            cause = Some(of);
            if entry.kind == raft::EntryKind::Normal {
                ids.push(id);
                entries.push(entry);
            } else {
                // Raft accepts membership changes only one at a time.
                self.hand_over(core::mem::take(&mut ids), core::mem::take(&mut entries), out);
                self.hand_over(vec![id], vec![entry], out);
            }
        }
        self.hand_over(ids, entries, out);
        cause
    }

    fn hand_over(&mut self, ids: Vec<u64>, entries: Vec<Entry>, out: &mut Effects) {
        if entries.is_empty() {
            return;
        }
        if let Err(error) = self.raft.propose_entries(entries) {
            if error.is_fatal() {
                return self.fail(error.to_string());
            }
            // For example during a leadership transfer. The proposal is certainly lost, and the client is informed at
            // once.
            let status = Status::new(Code::Unknown, error.to_string());
            for id in ids {
                if let Some(waiting) = self.proposals.settle(id) {
                    self.give_up(waiting.waiter, status.clone(), out);
                }
            }
        }
    }

    fn give_up(&mut self, waiter: Waiter, status: Status, out: &mut Effects) {
        self.http.counts.failed_proposals += 1;
        match waiter {
            Waiter::Caller(caller) => self.answer(&caller, Err(status), out),
            Waiter::Publish => self.publish(out),
            Waiter::Compactor => self.compaction_ended(Err(status)),
            Waiter::Revocation { .. } | Waiter::Nobody => {}
        }
    }

    /// Responds to the calls that have timed out.
    pub(crate) fn check_timeouts(&mut self, out: &mut Effects) {
        let timeout = self.config.request_timeout();
        if self.now.as_micros() > timeout.as_micros() {
            let deadline = self.now.before(timeout);
            for (waiting, taken) in self.proposals.overdue(deadline) {
                // Without a leader, Raft accepts no proposals, and the call reaches its own deadline before it becomes
                // one.
                let never_taken = || Status::new(Code::DeadlineExceeded, "context deadline exceeded");
                let status = if taken { self.timeout_status(waiting.started) } else { never_taken() };
                self.give_up(waiting.waiter, status, out);
            }
            self.check_read_timeouts(deadline, out);
        }
        self.retry_reads();
        self.check_forwards(out);
        self.check_transfers(out);
    }

    /// The timeout error for a request that began at `started` (etcd: v3_server.go and server.go,
    /// `parseProposeCtxErr`).
    fn timeout_status(&self, started: Time) -> Status {
        let elected = self.leadership.elected_at;
        let lost = elected.before(self.config.election.times(2));
        if started > lost && started < elected {
            return errors::timeout_due_to_leader_fail();
        }
        let lead = self.lead();
        let connected = if lead == 0 {
            true
        } else if lead == self.me() {
            let quorum = self.members.voters().count() / 2 + 1;
            self.peers.connected_since(started, self.me(), &self.members) >= quorum
        } else {
            self.peers.active_since(lead).is_some_and(|since| since < started)
        };
        if connected { errors::timeout() } else { errors::timeout_due_to_connection_lost() }
    }

    /// The time before which a member must have connected to count as healthy (etcd: server/etcdserver/server.go,
    /// `HealthInterval`).
    pub(crate) fn healthy_since(&self) -> Option<Time> {
        const HEALTH_INTERVAL: Micros = Micros::secs(5);
        (self.now.as_micros() > HEALTH_INTERVAL.as_micros()).then(|| self.now.before(HEALTH_INTERVAL))
    }
}
