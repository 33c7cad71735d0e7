//! Requests that only the leader can answer: renewing a lease, its remaining time, and whether a learner is ready.
//! Other members forward them (etcd: server/etcdserver/v3_server.go, server/lease/leasehttp).

use sorted::SortedMap;

use sim::{NodeId, Time};

use super::PlantedBug;
use super::note::Note;
use super::process::Process;
use super::proposals::{Caller, Waiter};
use super::reads::Read;
use super::{Effects, Msg};
use crate::apply::Op;
use crate::lease::{CHECK_INTERVAL, Renewal};
use crate::rpc::*;

/// What waits for the leader's response.
#[derive(Clone, Copy, Debug)]
enum Purpose {
    Call(Caller),
    /// A renewal on a stream.
    KeepAlive(Caller),
}

impl Purpose {
    fn caller(&self) -> &Caller {
        match self {
            Purpose::Call(caller) | Purpose::KeepAlive(caller) => caller,
        }
    }
}

#[derive(Clone, Debug)]
struct Forwarding {
    purpose: Purpose,
    request: Request,
    since: Time,
    /// The leader it was sent to, while the response is pending.
    sent_to: Option<NodeId>,
}

/// Requests that were forwarded to the leader.
#[derive(Clone, Debug, Default)]
pub(crate) struct Forwards(SortedMap<u64, Forwarding>);

impl Forwards {
    /// Handles a failed connection to the leader. The next tick retries.
    pub(crate) fn failed(&mut self, id: u64) {
        if let Some(forwarding) = self.0.get_mut(&id) {
            forwarding.sent_to = None;
        }
    }

    /// Drops the requests from and to a machine whose process died.
    pub(crate) fn lost(&mut self, node: NodeId) {
        self.0.retain(|_, forwarding| forwarding.purpose.caller().node != node);
        for forwarding in self.0.values_mut().filter(|forwarding| forwarding.sent_to == Some(node)) {
            forwarding.sent_to = None;
        }
    }

    pub(crate) fn cancel(&mut self, node: NodeId, call: u64) {
        self.0.retain(|_, forwarding| {
            let caller = forwarding.purpose.caller();
            (caller.node, caller.call) != (node, call)
        });
    }
}

/// The error for a renewal when the member is no longer the leader (etcd: server/lease/lessor.go, `ErrNotPrimary`, for
/// which gRPC has no code).
pub(crate) fn not_primary() -> Status {
    Status::new(Code::Unknown, "not a primary lessor")
}

impl Process {
    /// Proposes to revoke expired leases.
    pub(crate) fn check_leases(&mut self, out: &mut Effects) {
        let every = (CHECK_INTERVAL / self.config.heartbeat.as_micros().max(1)).max(1);
        if !self.is_leader() || !self.ticks.is_multiple_of(every) {
            return;
        }
        // Raft would forward the revocation to a successor, which may know about later renewals. A member that was
        // paused checks again half a second later, when it knows the leader (etcd: server.go, `revokeExpiredLeases`).
        if !self.is_active() {
            return;
        }
        let waiter = Waiter::Revocation { term: self.term() };
        for id in self.machine.lessor.expired(self.now.as_micros()) {
            out.note(Note::LeaseExpired { lease: id });
            self.http.counts.expired_leases += 1;
            self.propose_for(waiter, Op::LeaseRevoke(LeaseRevokeRequest { id }), out);
        }
    }

    /// Handles a renewal from a stream. A leader that was paused may have a successor by now, so it first confirms with
    /// the others that it still leads (etcd: server.go, `ensureLeadership`).
    pub(crate) fn keep_alive(&mut self, caller: Caller, request: LeaseKeepAliveRequest, out: &mut Effects) {
        if self.is_leader() && !self.is_active() {
            return self.read_when_current(Read { caller, token: None, request: request.into() });
        }
        self.keep_alive_now(caller, request, out);
    }

    /// Continues a renewal once the others have confirmed that this member is current. It may have lost the leadership
    /// in the meantime.
    pub(crate) fn keep_alive_confirmed(&mut self, caller: Caller, request: LeaseKeepAliveRequest, out: &mut Effects) {
        if self.is_leader() {
            return self.keep_alive_now(caller, request, out);
        }
        self.end_stream(caller.node, caller.call, not_primary(), out);
    }

    fn keep_alive_now(&mut self, caller: Caller, request: LeaseKeepAliveRequest, out: &mut Effects) {
        match self.renew(request.id) {
            Some(result) => self.answer_keep_alive(&caller, result, out),
            None => self.pass_on(Purpose::KeepAlive(caller), request.into(), out),
        }
    }

    /// Renews a lease if this member is the leader.
    fn renew(&mut self, id: i64) -> Option<Result<Response, Status>> {
        if !self.is_leader() {
            return None;
        }
        let mut renewal = self.machine.lessor.renew(self.now.as_micros(), id);
        if renewal == Renewal::Ending && self.config.has_planted(PlantedBug::LeaseRevived) {
            self.machine.lessor.promote(self.now.as_micros(), 0);
            renewal = self.machine.lessor.renew(self.now.as_micros(), id);
        }
        let ttl = match renewal {
            Renewal::Renewed { ttl, .. } => ttl,
            // The result is the same: the lease is gone, or about to be.
            Renewal::NotFound | Renewal::Ending => 0,
            Renewal::NotPrimary => return None,
        };
        Some(Ok(LeaseKeepAliveResponse { id, ttl, ..Default::default() }.into()))
    }

    fn answer_keep_alive(&mut self, caller: &Caller, result: Result<Response, Status>, out: &mut Effects) {
        match result {
            Ok(response) => self.stream_item(caller.node, caller.call, response, out),
            Err(status) => self.end_stream(caller.node, caller.call, status, out),
        }
    }

    /// Returns the remaining time of a lease, which only the leader knows.
    pub(crate) fn lease_time_to_live(
        &mut self,
        caller: Caller,
        request: LeaseTimeToLiveRequest,
        out: &mut Effects,
    ) -> Result<Option<Response>, Status> {
        if self.is_leader() {
            return Ok(Some(self.machine.lease_time_to_live(self.now.as_micros(), &request).into()));
        }
        self.forward(caller, request.into(), out);
        Ok(None)
    }

    /// Forwards a client's request to the leader.
    pub(crate) fn forward(&mut self, caller: Caller, request: Request, out: &mut Effects) {
        self.pass_on(Purpose::Call(caller), request, out);
    }

    fn pass_on(&mut self, purpose: Purpose, request: Request, out: &mut Effects) {
        let id = self.proposals.fresh_id();
        self.forwards.0.insert(id, Forwarding { purpose, request, since: self.now, sent_to: None });
        self.try_forward(id, out);
    }

    fn try_forward(&mut self, id: u64, out: &mut Effects) {
        let leader = if self.is_leader() { None } else { self.node_of(self.lead()) };
        let Some(forwarding) = self.forwards.0.get_mut(&id) else { return };
        if let Some(leader) = leader {
            forwarding.sent_to = Some(leader);
            let request = forwarding.request.clone();
            let cause = forwarding.purpose.caller().cause;
            out.with_cause(cause, |out| out.send(leader, Msg::Forward { id, request }));
        }
    }

    /// Handles a request forwarded by another member.
    pub(crate) fn forward_request(&mut self, from: NodeId, id: u64, request: Request, out: &mut Effects) {
        let caller = Caller { node: from, call: id, forwarded: true, method: "", cause: out.cause() };
        let result = match request {
            // The other member retries, here or at a successor. The real server only confirms its leadership for its
            // own clients.
            Request::LeaseKeepAlive(_) if !self.is_active() => Err(errors::not_leader()),
            Request::LeaseKeepAlive(r) => self.renew(r.id).unwrap_or_else(|| Err(errors::not_leader())),
            Request::LeaseTimeToLive(r) if self.is_leader() => {
                Ok(self.machine.lease_time_to_live(self.now.as_micros(), &r).into())
            }
            Request::HashKv(r) => self.hash_kv(&r),
            Request::MemberPromote(r) => match self.member_promote(caller, r, out) {
                Ok(()) => return,
                Err(status) => Err(status),
            },
            _ => Err(errors::not_leader()),
        };
        self.answer(&caller, result, out);
    }

    /// Handles the leader's response.
    pub(crate) fn forwarded(&mut self, id: u64, result: Result<Response, Status>, out: &mut Effects) {
        if result.as_ref().is_err_and(|status| *status == errors::not_leader()) {
            return self.forwards.failed(id);
        }
        if let Some(forwarding) = self.forwards.0.remove(&id) {
            self.settle_forward(forwarding.purpose, result, out);
        }
    }

    fn settle_forward(&mut self, purpose: Purpose, result: Result<Response, Status>, out: &mut Effects) {
        // The response header names the member that the client asked, not the leader.
        let result = result.map(|mut response| {
            *response.header_mut() = ResponseHeader::default();
            response
        });
        match purpose {
            Purpose::Call(caller) => self.answer(&caller, result, out),
            Purpose::KeepAlive(caller) => self.answer_keep_alive(&caller, result, out),
        }
    }

    /// Retries requests that could not be forwarded, and drops those that have timed out.
    pub(crate) fn check_forwards(&mut self, out: &mut Effects) {
        let timeout = self.config.request_timeout();
        let ids: Vec<u64> = self.forwards.0.keys().copied().collect();
        for id in ids {
            let Some(forwarding) = self.forwards.0.get(&id) else { continue };
            if self.now - forwarding.since >= timeout {
                let status = if self.lead() == 0 { errors::no_leader() } else { errors::timeout() };
                if let Some(forwarding) = self.forwards.0.remove(&id) {
                    self.settle_forward(forwarding.purpose, Err(status), out);
                }
            } else if forwarding.sent_to.is_none() {
                self.retry_forward(id, out);
            }
        }
    }

    fn retry_forward(&mut self, id: u64, out: &mut Effects) {
        if !self.is_leader() {
            return self.try_forward(id, out);
        }
        // This member has become the leader in the meantime.
        let Some(forwarding) = self.forwards.0.get(&id) else { return };
        let (purpose, request) = (forwarding.purpose, forwarding.request.clone());
        let result = match request {
            Request::LeaseKeepAlive(r) => match self.renew(r.id) {
                Some(result) => result,
                None => return,
            },
            Request::LeaseTimeToLive(r) => Ok(self.machine.lease_time_to_live(self.now.as_micros(), &r).into()),
            Request::MemberPromote(r) => {
                self.forwards.0.remove(&id);
                let caller = *purpose.caller();
                if let Err(status) = self.member_promote(caller, r, out) {
                    self.answer(&caller, Err(status), out);
                }
                return;
            }
            _ => Err(errors::not_leader()),
        };
        self.forwards.0.remove(&id);
        self.settle_forward(purpose, result, out);
    }
}
