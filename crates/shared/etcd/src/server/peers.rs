//! The connections between members, and their age (etcd: server/etcdserver/api/rafthttp).

use etcd_api::PeerFailure;
use sorted::SortedMap;

use sim::{Micros, NodeId, Time};

use super::Fields;
use super::members::{MemberId, Members};
use super::process::Process;
use super::say::go_duration;

/// How long a peer may be silent before its connection counts as broken (etcd: rafthttp/peer.go, `ConnReadTimeout`).
const READ_TIMEOUT: Micros = Micros::secs(5);
/// The idle time after which a peer gets a link heartbeat (etcd: rafthttp/stream.go, a third of the read timeout).
const LINK_HEARTBEAT: Micros = Micros(5_000_000 / 3);
/// The interval between connection attempts to a peer that does not respond (etcd: rafthttp's dial back-off).
const DIAL_INTERVAL: Micros = Micros::millis(100);
/// The ticks between two probes of a peer: five seconds with the default heartbeat.
const PROBE_TICKS: u64 = 50;

#[derive(Clone, Copy, Debug, Default)]
struct Peer {
    /// When this process last heard from it.
    heard: Option<Time>,
    /// When the current connection was established.
    active_since: Option<Time>,
    sent: Option<Time>,
    /// The term and the time of the last Raft heartbeat to it.
    heartbeat: Option<(u64, Time)>,
    /// Its minor release, according to its last Raft message.
    release: Option<u8>,
}

/// The peers of one member.
#[derive(Clone, Debug, Default)]
pub(crate) struct Peers(SortedMap<MemberId, Peer>);

impl Peers {
    pub(crate) fn heard(&mut self, from: MemberId, now: Time) {
        let peer = self.0.entry(from).or_default();
        peer.heard = Some(now);
        peer.active_since.get_or_insert(now);
    }

    pub(crate) fn sent(&mut self, to: MemberId, now: Time) {
        self.0.entry(to).or_default().sent = Some(now);
    }

    pub(crate) fn broken(&mut self, peer: MemberId) {
        if let Some(peer) = self.0.get_mut(&peer) {
            (peer.active_since, peer.release) = (None, None);
        }
    }

    pub(crate) fn set_release(&mut self, peer: MemberId, release: u8) {
        self.0.entry(peer).or_default().release = Some(release);
    }

    /// The minor release of a connected peer.
    pub(crate) fn release(&self, peer: MemberId) -> Option<u8> {
        self.0.get(&peer).filter(|peer| peer.active_since.is_some())?.release
    }

    pub(crate) fn remove(&mut self, peer: MemberId) {
        self.0.remove(&peer);
    }

    /// When the current connection with a peer was established.
    pub(crate) fn active_since(&self, peer: MemberId) -> Option<Time> {
        self.0.get(&peer).and_then(|peer| peer.active_since)
    }

    /// The number of connected peers.
    pub(crate) fn active(&self) -> usize {
        self.0.values().filter(|peer| peer.active_since.is_some()).count()
    }

    /// The number of voters that have been connected since `since`, including this member (etcd:
    /// server/etcdserver/cluster_util.go, `numConnectedSince`).
    pub(crate) fn connected_since(&self, since: Time, me: MemberId, members: &Members) -> usize {
        let connected =
            |id: &MemberId| *id == me || self.active_since(*id).is_some_and(|active_since| active_since < since);
        members.voters().filter(connected).count()
    }

    /// Detects broken connections, and returns the peers that are due for a link heartbeat.
    pub(crate) fn check(&mut self, now: Time, others: impl Iterator<Item = MemberId>) -> Vec<MemberId> {
        let mut due = Vec::new();
        for id in others {
            let peer = self.0.entry(id).or_default();
            if peer.heard.is_none_or(|heard| now - heard > READ_TIMEOUT) {
                peer.active_since = None;
            }
            let interval = if peer.active_since.is_some() { LINK_HEARTBEAT } else { DIAL_INTERVAL };
            if peer.sent.is_none_or(|sent| now - sent >= interval) {
                due.push(id);
            }
        }
        due
    }
}

impl Process {
    /// Counts and logs a heartbeat that is more than one interval late (etcd: server/etcdserver/raft.go, `processMessages`).
    pub(crate) fn time_heartbeat(&mut self, to: MemberId, term: u64) {
        let last = self.peers.0.entry(to).or_default().heartbeat.replace((term, self.now));
        let (interval, allowed) = (self.config.heartbeat, self.config.heartbeat.times(2));
        let Some((_, last)) = last.filter(|(then, at)| *then == term && self.now - *at > allowed) else { return };
        self.http.counts.late_heartbeats += 1;
        let fields = Fields::default()
            .id("to", to)
            .text("heartbeat-interval", &go_duration(interval.0))
            .text("expected-duration", &go_duration(allowed.0))
            .text("exceeded-duration", &go_duration((self.now - last).0 - allowed.0));
        let text =
            "leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk";
        self.say("warn", "etcdserver/raft.go:416", text, fields);
    }

    /// Whether no message of a machine arrives.
    pub(crate) fn is_refused(&self, node: NodeId) -> bool {
        self.config.peer_failure(node).is_some_and(|failure| failure.is_mutual && self.takes_effect(failure))
    }

    /// An open connection outlasts a change of a certificate.
    fn takes_effect(&self, failure: &PeerFailure) -> bool {
        let connected_at = self.member_at(failure.node).and_then(|id| self.peers.active_since(id));
        failure.breaks_connections || connected_at.is_none_or(|at| at >= failure.since)
    }

    /// Logs the connections that fail (etcd: rafthttp/probing_status.go, server/embed/config_logging.go).
    pub(crate) fn probe_peers(&mut self) {
        if !self.ticks.is_multiple_of(PROBE_TICKS) {
            return;
        }

        for failure in self.config.peer_failures.clone() {
            let Some(peer) = self.member_at(failure.node).filter(|_| self.takes_effect(&failure)) else { continue };
            if let Some((address, error)) = &failure.rejection {
                let port = 32_768 + self.ticks % 14_116 * 2;
                self.say_rejected("peer", &format!("{address}:{port}"), error);
            }
            if let Some(error) = &failure.dial_error {
                let fields = Fields::default().text("round-tripper-name", "ROUND_TRIPPER_RAFT_MESSAGE");
                let fields = fields.id("remote-peer-id", peer).text("rtt", "0s").text("error", error);
                self.say("warn", "rafthttp/probing_status.go:68", "prober detected unhealthy status", fields);
            }
        }
    }

    /// Looks up the members' machines in advance instead of for every message. Call this when the members or the
    /// configuration have changed.
    pub(crate) fn locate_members(&mut self) {
        let node = |id| {
            let urls = &self.members.get(id)?.peer_urls;
            Some((id, urls.iter().find_map(|url| self.config.node_at(url))?))
        };
        self.nodes = self.members.ids().filter_map(node).collect();
    }

    /// Another member's machine, if its address is known.
    pub(crate) fn node_of(&self, member: MemberId) -> Option<NodeId> {
        match self.nodes.get(&member) {
            None if self.members.get(member).is_none() => self.remotes.get(&member).copied(),
            node => node.copied(),
        }
    }

    /// The member that runs on a machine.
    pub(crate) fn member_at(&self, node: NodeId) -> Option<MemberId> {
        self.members.ids().find(|id| *id != self.me() && self.node_of(*id) == Some(node))
    }
}
