//! Compares the hash of the keys with those of the other members: after a restart, and periodically on the leader (etcd:
//! server/etcdserver/corrupt.go, `InitialCheck` and `PeriodicCheck`).

use sim::{Micros, NodeId, Time};

use super::process::Process;
use super::{Effects, Fields, MemberId, Msg};
use crate::apply::Op;
use crate::rpc::{AlarmAction, AlarmRequest, AlarmType, HashKvRequest, HashKvResponse, Response, Status};
use crate::store::KvHash;

/// The latest comparison.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Comparison {
    began: Time,
    /// The id of its requests, and this member's own hash.
    asked: Option<(u64, KvHash)>,
    is_initial: bool,
}

impl Comparison {
    pub(crate) fn new(now: Time) -> Self {
        Self { began: now, asked: None, is_initial: false }
    }

    /// Whether a response belongs to it.
    pub(crate) fn has_asked(&self, id: u64) -> bool {
        self.asked.is_some_and(|(own, _)| own == id)
    }
}

impl Process {
    /// Begins the comparison after a restart.
    pub(crate) fn begin_initial_check(&mut self, out: &mut Effects) {
        let fields = Fields::default().id("local-member-id", self.me());
        self.say("info", "etcdserver/corrupt.go:96", "starting initial corruption check", fields);
        self.ask_for_hashes(true, out);
    }

    /// Begins the leader's comparison if it is due.
    pub(crate) fn check_corruption(&mut self, out: &mut Effects) {
        let interval = Micros(self.config.corrupt_check_time);
        if interval.0 > 0 && self.is_leader() && self.now - self.comparison.began >= interval {
            self.ask_for_hashes(false, out);
        }
    }

    fn ask_for_hashes(&mut self, is_initial: bool, out: &mut Effects) {
        let others = self.members.ids().filter(|id| *id != self.me());
        let peers: Vec<NodeId> = others.filter_map(|id| self.node_of(id)).collect();
        let Some(Ok(own)) = peers.first().map(|_| self.machine.store.hash_kv(0)) else { return };
        let id = self.proposals.fresh_id();
        self.comparison = Comparison { began: self.now, asked: Some((id, own)), is_initial };
        for peer in peers {
            out.send(peer, Msg::Forward { id, request: HashKvRequest { revision: own.revision }.into() });
        }
    }

    /// Handles the hash of another member. One that does not have the revision is only slow.
    pub(crate) fn compare(&mut self, from: NodeId, result: Result<Response, Status>, out: &mut Effects) {
        let (Some((_, own)), Some(peer), Ok(Response::HashKv(other))) =
            (self.comparison.asked, self.member_at(from), result)
        else {
            return;
        };
        if other.header.cluster_id != self.identity.cluster
            || other.compact_revision != own.compact_revision
            || other.hash == own.hash
        {
            return;
        }
        if self.comparison.is_initial {
            return self.fail(format!("{:x} found data inconsistency with peers", self.me()));
        }
        self.say_mismatch(own, peer, &other);
        let alarm = AlarmRequest { action: AlarmAction::Activate, member_id: peer, alarm: AlarmType::Corrupt };
        self.propose_own(Op::Alarm(alarm), out);
        // One comparison raises one alarm.
        self.comparison.asked = None;
    }

    fn say_mismatch(&mut self, own: KvHash, peer: MemberId, other: &HashKvResponse) {
        let fields = Fields::default()
            .raw("leader-compact-revision", own.compact_revision)
            .raw("leader-hash", own.hash)
            .raw("follower-compact-revision", other.compact_revision)
            .raw("follower-hash", other.hash)
            .id("follower-peer-id", peer);
        self.say("warn", "etcdserver/corrupt.go:232", "same compact revision then hashes must match", fields);
    }
}
