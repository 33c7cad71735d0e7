//! A member's process: its volatile state, and the loop that carries out Raft's work (etcd: server/etcdserver/raft.go,
//! `raftNode.start`).

use sorted::SortedMap;
use std::sync::Arc;

use raft::{EntryId, Message, MessageKind, RawNode, Ready};
use sim::{Cause, Input, Micros, NodeId, Time};

use super::compactor::Compactor;
use super::corruption::Comparison;
use super::data_dir::{DataDir, Identity};
use super::election::Leadership;
use super::http::Http;
use super::image::Image;
use super::leases::Forwards;
use super::maintenance::Transfer;
use super::members::{MemberId, Members};
use super::msg::{Msg, PeerMessage};
use super::note::Note;
use super::peers::Peers;
use super::proposals::Proposals;
use super::reads::Reads;
use super::receipts::Receipts;
use super::streams::Streams;
use super::versions::release_of;
use super::view::LogLines;
use super::wal::Wal;
use super::{Config, Effects, LogView, PlantedBug};
use crate::apply::StateMachine;

/// Why a process ended by itself.
#[derive(Clone, Debug)]
pub(crate) enum Ended {
    /// It received SIGTERM.
    Asked,
    /// It had to stop because of an error.
    Failed(String),
}

/// A disk write in progress, and the work that waits for it.
#[derive(Clone, Debug)]
struct Writing {
    token: u64,
    began: Time,
    cause: Cause,
    messages: Vec<Message>,
}

#[derive(Clone, Debug)]
pub(crate) struct Process {
    pub(crate) config: Arc<Config>,
    pub(crate) identity: Identity,
    pub(crate) now: Time,
    pub(crate) started_at: Time,
    pub(crate) next_tick: Time,
    pub(crate) ticks: u64,
    pub(crate) raft: RawNode<Wal>,
    pub(crate) machine: StateMachine,
    pub(crate) members: Members,
    pub(crate) conf_state: raft::ConfState,
    pub(crate) applied: EntryId,
    /// The index of the last image of the state.
    pub(crate) last_image: u64,
    pub(crate) leadership: Leadership,
    pub(crate) peers: Peers,
    /// The machines of the members.
    pub(crate) nodes: SortedMap<MemberId, NodeId>,
    /// The machines of members that are not in the applied log yet. A joining member gets them from the members it
    /// asked, and existing members from its messages (etcd: rafthttp, `AddRemote`).
    pub(crate) remotes: SortedMap<MemberId, NodeId>,
    pub(crate) proposals: Proposals,
    pub(crate) reads: Reads,
    pub(crate) receipts: Receipts,
    pub(crate) streams: Streams,
    pub(crate) forwards: Forwards,
    pub(crate) transfers: Vec<Transfer>,
    pub(crate) http: Http,
    pub(crate) compactor: Compactor,
    pub(crate) comparison: Comparison,
    /// The minor release of this process.
    pub(crate) release: u8,
    /// The state from a snapshot message, until Raft decides whether to install it.
    incoming: Option<Arc<Image>>,
    /// The member to notify when the snapshot at an index has arrived.
    snapshot_from: Option<(MemberId, u64)>,
    writing: Option<Writing>,
    next_token: u64,
    pub(crate) published: bool,
    /// Whether the process created a new cluster, instead of joining an existing one or restarting.
    pub(crate) fresh: bool,
    /// When the leadership transfer before its end began.
    pub(crate) stopping: Option<Time>,
    /// When the process ends because the member was removed.
    pub(crate) leave_at: Option<Time>,
    pub(crate) ended: Option<Ended>,
    /// Requests that arrived before the member was ready for clients.
    pub(crate) held: Vec<(Cause, NodeId, net::Message)>,
    /// Log lines that have not been read yet.
    pub(crate) lines: Vec<LogView>,
}

/// The time of a process's first tick. Processes start at different times, so their ticks are staggered: two followers
/// rarely detect the loss of their leader at exactly the same time.
fn first_tick(config: &Config, member: MemberId, now: Time) -> Micros {
    let mixed = (member ^ config.seed ^ now.as_micros()).wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 32;
    Micros(1 + mixed % config.heartbeat.0.max(1))
}

impl Process {
    pub(crate) fn new(
        config: Arc<Config>,
        identity: Identity,
        now: Time,
        raft: RawNode<Wal>,
        machine: StateMachine,
        members: Members,
    ) -> Process {
        let compactor = Compactor::new(config.auto_compaction, now, machine.store.revision());
        let unix_millis = config.epoch * 1_000 + now.as_micros() / 1_000;
        let mut process = Process {
            now,
            started_at: now,
            next_tick: now + first_tick(&config, identity.member, now),
            ticks: 0,
            conf_state: raft::Storage::initial_state(raft.storage()).1,
            applied: EntryId { term: machine.consistent_term(), index: machine.consistent_index() },
            last_image: raft.storage().image().map_or(0, |image| image.applied.index),
            raft,
            machine,
            members,
            leadership: Leadership::default(),
            peers: Peers::default(),
            nodes: SortedMap::new(),
            remotes: SortedMap::new(),
            proposals: Proposals::new(identity.member, unix_millis),
            reads: Reads::default(),
            receipts: Receipts::default(),
            streams: Streams::default(),
            forwards: Forwards::default(),
            transfers: Vec::new(),
            http: Http::default(),
            compactor,
            comparison: Comparison::new(now),
            release: release_of(&config.version),
            incoming: None,
            snapshot_from: None,
            writing: None,
            next_token: 0,
            published: false,
            fresh: false,
            stopping: None,
            leave_at: None,
            ended: None,
            held: Vec::new(),
            lines: Vec::new(),
            config,
            identity,
        };
        process.locate_members();
        process
    }

    pub(crate) fn me(&self) -> MemberId {
        self.identity.member
    }

    pub(crate) fn lead(&self) -> MemberId {
        self.leadership.lead
    }

    pub(crate) fn is_leader(&self) -> bool {
        self.leadership.lead == self.identity.member
    }

    pub(crate) fn term(&self) -> u64 {
        self.raft.basic_status().hard_state.term
    }

    /// Whether this member is a learner.
    pub(crate) fn is_learner(&self) -> bool {
        self.members.get(self.me()).is_some_and(|member| member.is_learner)
    }

    /// Whether everything that Raft knows is on disk.
    pub(crate) fn is_settled(&self) -> bool {
        self.writing.is_none() && !self.raft.has_ready()
    }

    /// Since when the process has been waiting for the disk; `None` if it is not.
    pub(crate) fn writing_since(&self) -> Option<Time> {
        self.writing.as_ref().map(|writing| writing.began)
    }

    /// The data that remains when the process dies.
    pub(crate) fn into_disk(mut self, lose_unsynced: bool) -> DataDir {
        let image = Image {
            applied: self.applied,
            conf_state: self.conf_state,
            members: self.members,
            state: self.machine.snapshot(),
        };
        let mut wal = core::mem::take(self.raft.storage_mut());
        wal.crash(lose_unsynced);
        // The database was also written without waiting for the disk. Entries beyond the log's commit index were never
        // recorded as committed, and are applied again from the log.
        let kept = !lose_unsynced && image.applied.index <= wal.hard_state().commit;
        let identity = (!wal.is_empty()).then_some(self.identity);
        DataDir { identity, wal, backend: kept.then(|| Arc::new(image)), has_old_members: false }
    }

    pub(crate) fn fail(&mut self, reason: impl Into<String>) {
        self.ended.get_or_insert(Ended::Failed(reason.into()));
    }

    /// Ends the process if Raft has to stop. Other errors mean that a message or proposal was ignored.
    fn check(&mut self, result: raft::Result<()>) {
        if let Err(error) = result
            && error.is_fatal()
        {
            self.fail(error.to_string());
        }
    }

    pub(crate) fn input(&mut self, input: Input<Msg>, out: &mut Effects) {
        match input {
            Input::Start | Input::Ended { .. } => {}
            Input::Stop => self.stop(),
            Input::Wakeup => self.tick(out),
            Input::DiskDone { token } => self.written(token, out),
            Input::Message { from, msg } => self.message(from, msg, out),
            Input::Refused { peer, msg } => {
                self.unreachable(peer);
                self.streams.forget_client(peer);
                if let Msg::Forward { id, .. } = msg {
                    self.forwards.failed(id);
                }
            }
            Input::Disconnected { peer } => {
                self.unreachable(peer);
                self.streams.forget_client(peer);
                self.proposals.forget(peer);
                self.reads.forget(peer);
                self.http.forget(peer);
                self.forwards.lost(peer);
                self.held.retain(|(_, client, _)| *client != peer);
            }
        }
    }

    fn message(&mut self, from: NodeId, msg: Msg, out: &mut Effects) {
        match msg {
            _ if self.is_refused(from) => {}
            Msg::Peer(peer) => self.peer_message(from, Arc::unwrap_or_clone(peer), out),
            Msg::LinkHeartbeat { member, cluster } => {
                if cluster != self.identity.cluster {
                    // This input arrives ten times a second.
                    if self.ticks.is_multiple_of(10) {
                        self.say_other_cluster(member, cluster);
                    }
                    return;
                }
                if self.members.is_removed(member) {
                    out.send(from, Msg::Removed { member });
                } else if self.members.get(member).is_some() {
                    let connected = self.peers.active_since(member).is_some();
                    self.hear(member);
                    if !connected {
                        self.link_heartbeat(member, out);
                    }
                }
            }
            Msg::AskMembers => out.send(from, Msg::TellMembers(Arc::new(self.members.clone()))),
            Msg::Removed { member } if member == self.me() => self.told_removed(),
            Msg::Forwarded { id, result } if self.comparison.has_asked(id) => self.compare(from, result, out),
            Msg::Forwarded { id, result } => self.forwarded(id, result, out),
            Msg::Forward { id, request } => self.forward_request(from, id, request, out),
            Msg::Net(message) => self.client_message(from, message, out),
            Msg::Removed { .. } | Msg::TellMembers(_) => {}
        }
    }

    fn peer_message(&mut self, node: NodeId, peer: PeerMessage, out: &mut Effects) {
        let from = peer.message.from;
        // Messages from a member of another cluster or a removed one are ignored, and the latter is notified (etcd:
        // rafthttp's `X-Raft-To` and cluster id checks, and its "removed" response).
        if peer.cluster != self.identity.cluster || peer.message.to != self.me() {
            return;
        }
        if self.members.is_removed(from) {
            out.send(node, Msg::Removed { member: from });
            return;
        }
        self.hear(from);
        self.peers.set_release(from, peer.release);
        if self.members.get(from).is_none() {
            self.remotes.insert(from, node);
        }
        if let Some(image) = peer.image {
            self.snapshot_from = Some((from, image.applied.index));
            self.incoming = Some(image);
        }
        if peer.message.kind == MessageKind::Prop && self.members.get(from).is_none() {
            return;
        }
        if peer.message.kind == MessageKind::App {
            self.http.counts.received_appends += 1;
        }
        let result = self.raft.step(peer.message);
        self.check(result);
        if peer.snapshot_arrived {
            // The log may have been compacted beyond the snapshot in the meantime. Then Raft has to send another one.
            let result = self.raft.report_snapshot(from, raft::SnapshotStatus::Finish);
            self.check(result);
        }
    }

    fn hear(&mut self, peer: MemberId) {
        let connected = self.peers.active_since(peer).is_some();
        self.peers.heard(peer, self.now);
        if !connected {
            self.say_peer(peer, true);
        }
    }

    fn unreachable(&mut self, node: NodeId) {
        if let Some(member) = self.member_at(node) {
            if self.peers.active_since(member).is_some() {
                self.say_peer(member, false);
            }
            self.peers.broken(member);
            let result = self.raft.report_unreachable(member);
            self.check(result);
            let result = self.raft.report_snapshot(member, raft::SnapshotStatus::Failure);
            self.check(result);
        }
    }

    /// Handles a tick: one heartbeat interval has passed.
    fn tick(&mut self, out: &mut Effects) {
        // A process that was paused has missed ticks. As with Go's ticker, they are skipped.
        self.next_tick = self.now + self.config.heartbeat;
        self.ticks += 1;
        let result = self.raft.tick();
        self.check(result);
        self.advance_election();
        self.check_peers(out);
        self.probe_peers();
        self.check_leases(out);
        self.check_compaction(out);
        self.check_versions(out);
        self.check_corruption(out);
        self.check_timeouts(out);
        self.check_streams(out);
        self.check_http(out);
        self.check_stop();
    }

    fn check_peers(&mut self, out: &mut Effects) {
        let me = self.me();
        let others: Vec<_> = self.members.ids().filter(|id| *id != me).collect();
        for member in self.peers.check(self.now, others.into_iter()) {
            self.link_heartbeat(member, out);
        }
    }

    pub(crate) fn link_heartbeat(&mut self, to: MemberId, out: &mut Effects) {
        self.peers.sent(to, self.now);
        if let Some(node) = self.node_of(to) {
            out.send(node, Msg::LinkHeartbeat { member: self.me(), cluster: self.identity.cluster });
        }
    }

    /// Processes Raft's work until there is none left or it has to wait for the disk.
    pub(crate) fn turn(&mut self, out: &mut Effects) {
        while self.ended.is_none() && self.writing.is_none() {
            self.serve_held(out);
            let reading = self.flush_reads();
            let cause = self.flush_proposals(out).or(reading).unwrap_or(out.cause());
            if !self.raft.has_ready() {
                break;
            }
            match self.raft.ready() {
                // The cause of this work is the latest input to Raft, which may have waited for the disk.
                Ok(ready) => out.with_cause(cause, |out| self.act(ready, out)),
                Err(error) => self.fail(error.to_string()),
            }
        }
        self.push_watch_events(out);
    }

    /// Carries out the work in a `Ready`. A leader sends messages in parallel with its own write (Raft thesis, 10.2.1).
    /// Every other member sends them after the write is durable, because they promise that.
    fn act(&mut self, ready: Ready, out: &mut Effects) {
        if let Some(state) = ready.soft_state {
            self.soft_state(state, out);
        }
        self.read_states(&ready.read_states, out);
        if let (Some(first), Some(last)) = (ready.entries.first(), ready.entries.last()) {
            out.note(Note::Appended { first: first.index, last: last.index, voters: self.members.voters().count() });
        }
        let image = ready.snapshot.as_ref().and_then(|snapshot| self.install(snapshot, out));
        if self.ended.is_some() {
            return;
        }
        let sync = ready.must_sync || image.is_some();
        let bytes = self.raft.storage_mut().write(ready.entries, ready.hard_state, image);
        let mut messages = ready.messages;
        if self.leadership.is_leading() {
            self.send_all(core::mem::take(&mut messages), out);
        }
        self.apply_committed(ready.committed_entries, out);
        if self.ended.is_some() {
            return;
        }
        if sync {
            self.next_token += 1;
            out.disk(self.next_token, bytes);
            self.writing = Some(Writing { token: self.next_token, began: self.now, cause: out.cause(), messages });
        } else {
            self.send_all(messages, out);
            self.acknowledge();
        }
    }

    /// Installs the state that belongs to a snapshot from Raft.
    fn install(&mut self, snapshot: &raft::Snapshot, out: &mut Effects) -> Option<Arc<Image>> {
        let index = snapshot.metadata.index;
        match self.incoming.take().filter(|image| image.applied.index == index) {
            Some(image) => {
                self.restore(&image);
                out.note(Note::SnapshotInstalled { index });
                Some(image)
            }
            None => {
                self.fail(format!("the state of the snapshot at {index} is missing"));
                None
            }
        }
    }

    fn restore(&mut self, image: &Image) {
        self.machine.restore(image.state.clone());
        self.members = image.members.clone();
        self.locate_members();
        self.conf_state = image.conf_state.clone();
        self.applied = image.applied;
        self.last_image = image.applied.index;
        if !self.config.has_planted(PlantedBug::WatchGap) {
            self.streams.restored(&self.machine);
        }
    }

    /// Handles the end of a disk write.
    fn written(&mut self, token: u64, out: &mut Effects) {
        let Some(writing) = self.writing.take_if(|writing| writing.token == token) else { return };
        if let Err(error) = self.raft.storage_mut().sync() {
            self.fail(error.to_string());
            return;
        }
        let took = self.now - writing.began;
        self.say_if_slow(took);
        self.http.counts.flushed(took, self.applied.index);
        out.with_cause(writing.cause, |out| self.send_all(writing.messages, out));
        self.acknowledge();
    }

    fn acknowledge(&mut self) {
        let result = self.raft.advance();
        self.check(result);
        self.checkpoint();
    }

    /// Stores an image of the state every `snapshot_count` entries, and truncates the log.
    fn checkpoint(&mut self) {
        if self.applied.index.saturating_sub(self.last_image) <= self.config.snapshot_count
            || !self.raft.storage().is_synced()
        {
            return;
        }
        let image = Arc::new(self.image());
        self.say_snapshot(self.last_image, image.applied.index);
        self.last_image = image.applied.index;
        self.raft.storage_mut().note_snapshot(image.applied);
        self.raft.storage_mut().checkpoint(image, self.config.snapshot_catch_up_entries);
    }

    /// An image of the current state.
    pub(crate) fn image(&self) -> Image {
        Image {
            applied: self.applied,
            conf_state: self.conf_state.clone(),
            members: self.members.clone(),
            state: self.machine.snapshot(),
        }
    }

    fn send_all(&mut self, messages: Vec<Message>, out: &mut Effects) {
        for message in messages {
            self.send(message, out);
        }
    }

    fn send(&mut self, mut message: Message, out: &mut Effects) {
        let to = message.to;
        let Some(node) = self.node_of(to) else { return };
        let mut image = None;
        if message.kind == MessageKind::Snap {
            // The snapshot contains the current state, not the last image (etcd: server/etcdserver/snapshot_merge.go).
            let present = Arc::new(self.image());
            message.snapshot = Some(Arc::new(present.raft_snapshot()));
            out.note(Note::SnapshotSent { to, index: present.applied.index });
            image = Some(present);
        }
        if message.kind == MessageKind::App {
            self.http.counts.sent_appends += 1;
        }
        if message.kind == MessageKind::Heartbeat {
            self.time_heartbeat(to, message.term);
        }
        let answers = |(from, index): &mut (MemberId, u64)| *from == to && message.index >= *index;
        let is_answer = message.kind == MessageKind::AppResp && !message.reject;
        let snapshot_arrived = is_answer && self.snapshot_from.take_if(answers).is_some();
        self.peers.sent(to, self.now);
        let cluster = self.identity.cluster;
        out.send(
            node,
            Msg::Peer(Arc::new(PeerMessage { cluster, release: self.release, message, image, snapshot_arrived })),
        );
    }

    /// Writes Raft's events to the trace and its log lines to the log.
    pub(crate) fn drain_events(&mut self, log: &mut LogLines, out: &mut Effects) {
        for event in self.raft.drain_events() {
            out.note(match event {
                raft::Event::Became { role, term } => Note::Became { role, term },
                raft::Event::Leader { lead, term } => Note::Leader { lead, term },
                raft::Event::Voted { candidate, term, pre, granted } => Note::Voted { candidate, term, pre, granted },
                raft::Event::Committed { index } => Note::Committed { index },
                _ => continue,
            });
        }
        self.collect_raft_lines();
        self.lines.drain(..).for_each(|line| log.add(line));
    }
}
