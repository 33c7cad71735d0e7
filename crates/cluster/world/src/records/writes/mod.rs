//! The record of the writes to etcd: each version of a key, with the one before it, its author and its cause.
//!
//! The world adds to it after each event, from the new part of the trace. Only views read it, so it never changes what
//! happens, and it keeps what etcd has compacted.

pub mod difference;
mod fields;
mod kubelet;
mod origin;
mod received;

pub use difference::{difference, encoding};
pub use origin::{Origin, Trigger, controller_title};

use crate::World;
use crate::cluster::Cluster;
use crate::cluster::contained::is_contained;
use difference::Description;
use etcd::Bytes;
use etcd::rpc::{Request, Response, ResponseOp};
use etcd::server::Note as EtcdNote;
use kube_runtime::host::HostMsg;
use kube_runtime::{Msg, Note};
use sim::{EventId, Kind, NodeId, Record};
use std::cell::OnceCell;
use std::collections::VecDeque;

/// The most writes of any kind, and the most earlier ones, among which are no heartbeats.
const RECENT_MAX: usize = 512;
const OLDER_MAX: usize = 4_096;
/// How long those are kept. Nodes report their status every few minutes, which would fill the record in an idle week.
const AGE_MAX: u64 = 6 * calendar::micros::HOUR;
/// The most bytes of their values, which they share with etcd until that compacts them.
const BYTES_MAX: usize = 24 << 20;
/// The most etcd clusters with a record.
const CLUSTERS_MAX: usize = 4;
/// The most requests that wait for etcd's response.
const OPEN_MAX: usize = 2_048;
/// The most writes that one update of kube-proxy's rules is credited to.
const ROUTED_MAX: usize = 16;
/// The keys from which kube-proxy makes its rules.
const ROUTED: [&[u8]; 2] = [b"/registry/endpointslices/", b"/registry/services/specs/"];

/// One version of a key.
pub struct Write {
    /// Counts the writes to its cluster, also those that the record has dropped.
    pub number: u64,
    pub revision: i64,
    /// The world time at which the first member has applied it.
    pub at: u64,
    pub key: Bytes,
    /// `None` for a new key, and for a deleted one.
    pub before: Option<Bytes>,
    pub after: Option<Bytes>,
    /// The lease that the key had before; 0 for none.
    lease: i64,
    /// `None` if no member has answered a request for it.
    pub origin: Option<Origin>,
    /// The kube-proxies that have changed their rules once they knew it, sorted by process.
    pub rule_updates: Vec<RuleUpdate>,
    /// The revision of the key's previous version; 0 for a new key.
    previous_revision: i64,
    /// The revision of the last write that it has caused; 0 for none.
    last_reaction: i64,
    /// Most writes are never looked at, so their values are only parsed on demand.
    description: OnceCell<Box<Description>>,
}

/// A change of the rules on a node.
#[derive(Clone, Copy)]
pub struct RuleUpdate {
    pub proxy: NodeId,
    /// The world time at which the kernel gets the rules.
    pub at: u64,
    /// The watch event that has woken kube-proxy.
    pub event: EventId,
}

/// The writes to one etcd cluster, by revision.
pub struct ClusterWrites {
    cluster_id: u64,
    /// Another history of the same cluster, as after a restore, has another serial.
    serial: u64,
    members: Vec<NodeId>,
    older: VecDeque<Write>,
    recent: VecDeque<Write>,
    bytes: usize,
    count: u64,
    /// The latest revision.
    head: i64,
    /// The revisions of the latest writes to [`ROUTED`] keys.
    routed: VecDeque<i64>,
    /// The world time and the revision at which it begins.
    pub began_at: u64,
    pub first_revision: i64,
    /// The world time up to which it lacks writes other than heartbeats.
    pub lacks_until: Option<u64>,
    /// Whether an API server has written to it.
    pub has_kubernetes: bool,
}

/// A request to etcd that may write.
struct OpenRequest {
    client: NodeId,
    call: u64,
    sent: EventId,
    /// The serial and the head of its cluster at that time.
    known: Option<(u64, i64)>,
}

/// The writes to all etcd clusters of a world.
#[derive(Default)]
pub struct WriteLog {
    /// The last record of the trace that it has read.
    cursor: EventId,
    /// The one that has begun last is at the end.
    clusters: Vec<ClusterWrites>,
    serials: u64,
    open: VecDeque<OpenRequest>,
    received: received::Received,
}

impl Write {
    /// The command that it follows from; 0 for none.
    pub fn command(&self) -> u64 {
        self.origin.as_ref().map_or(0, |origin| origin.command)
    }

    /// The revision of the write that its author has reacted to.
    pub fn cause(&self) -> Option<i64> {
        match self.origin.as_ref()?.trigger {
            Trigger::Write { revision, .. } => Some(revision),
            _ => None,
        }
    }

    /// Whether a command has asked for it itself.
    pub fn is_yours(&self) -> bool {
        self.origin.as_ref().is_some_and(|origin| origin.trigger == Trigger::Command)
    }

    /// Whether it is one of those that even an idle cluster keeps making.
    pub fn is_heartbeat(&self) -> bool {
        is_heartbeat_key(&self.key) && !self.is_yours()
    }

    /// Whether it is a heartbeat or an Event.
    pub fn is_routine(&self) -> bool {
        self.is_heartbeat() || self.key.starts_with(b"/registry/events/") && !self.is_yours()
    }

    /// Whether kube-proxy makes its rules from its key.
    pub fn is_routed(&self) -> bool {
        ROUTED.iter().any(|prefix| self.key.starts_with(prefix))
    }

    pub fn description(&self) -> &Description {
        let describe = || Description::of(&self.key, self.before.as_deref(), self.after.as_deref());
        self.description.get_or_init(|| Box::new(describe()))
    }

    fn bytes(&self) -> usize {
        self.before.iter().chain(&self.after).map(|value| value.len()).sum()
    }
}

fn is_heartbeat_key(key: &[u8]) -> bool {
    crate::cluster::quiet::RENEWED.iter().any(|prefix| key.starts_with(prefix))
        || key == b"compact_rev_key"
        || key == crate::cluster::cash_register::KEY.as_bytes()
}

impl ClusterWrites {
    /// Oldest first.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &Write> + Clone {
        self.older.iter().chain(&self.recent)
    }

    /// The writes from a revision on. The object of a request comes first among those of its revision.
    pub fn since(&self, revision: i64) -> impl Iterator<Item = &Write> {
        let halves = [&self.older, &self.recent].into_iter();
        halves.flat_map(move |half| half.range(half.partition_point(|write| write.revision < revision)..))
    }

    /// The first write of a revision.
    pub fn at(&self, revision: i64) -> Option<&Write> {
        self.since(revision).next().filter(|write| write.revision == revision)
    }

    pub fn find(&self, key: &[u8], revision: i64) -> Option<&Write> {
        self.since(revision).take_while(|write| write.revision == revision).find(|write| *write.key == *key)
    }

    /// The earlier versions of a write's key that the record has, the latest first.
    fn versions_before<'a>(&'a self, write: &'a Write) -> impl Iterator<Item = &'a Write> {
        let previous = move |later: &&Write| self.find(&later.key, later.previous_revision);
        std::iter::successors(previous(&write), previous)
    }

    /// The writes that a write has caused, oldest first.
    pub fn reactions_to<'a>(&'a self, write: &'a Write) -> impl Iterator<Item = &'a Write> {
        let later = self.since(write.revision + 1).take_while(|later| later.revision <= write.last_reaction);
        later.filter(|later| later.cause() == Some(write.revision) && !later.is_routine())
    }

    fn all_at(&mut self, revision: i64) -> impl Iterator<Item = &mut Write> {
        let halves = [&mut self.older, &mut self.recent].into_iter();
        let later = halves.flat_map(move |half| {
            let first = half.partition_point(|write| write.revision < revision);
            half.range_mut(first..)
        });
        later.take_while(move |write| write.revision == revision)
    }

    /// Adds what a member has stored beyond the head.
    fn catch_up(&mut self, cluster: &Cluster, member: NodeId, at: u64) {
        let Some(inside) = cluster.server(member).and_then(|server| server.inside()) else { return };
        for record in inside.store.records_since(self.head + 1) {
            let before = inside.store.change_of(record).prev;
            self.count += 1;
            self.push(Write {
                number: self.count,
                revision: record.kv.mod_revision,
                at,
                key: record.kv.key.clone(),
                before: before.map(|before| before.kv.value.clone()),
                after: (!record.tombstone).then(|| record.kv.value.clone()),
                lease: before.map_or(0, |before| before.kv.lease),
                origin: None,
                rule_updates: Vec::new(),
                previous_revision: before.map_or(0, |before| before.kv.mod_revision),
                last_reaction: 0,
                description: OnceCell::new(),
            });
        }
        self.head = self.head.max(inside.store.revision());
    }

    fn push(&mut self, write: Write) {
        if write.is_routed() {
            kube_runtime::decisions::remember(&mut self.routed, ROUTED_MAX, write.revision);
        }
        let now = write.at;
        self.bytes += write.bytes();
        self.recent.push_back(write);

        if self.recent.len() > RECENT_MAX
            && let Some(oldest) = self.recent.pop_front()
        {
            if oldest.is_heartbeat() {
                self.bytes -= oldest.bytes();
            } else {
                self.older.push_back(oldest);
            }
        }
        let is_old = |write: &Write| write.at + AGE_MAX < now;
        while (self.older.len() > OLDER_MAX || self.bytes > BYTES_MAX || self.older.front().is_some_and(is_old))
            && let Some(oldest) = self.older.pop_front().or_else(|| self.recent.pop_front())
        {
            self.bytes -= oldest.bytes();
            self.lacks_until = Some(oldest.at);
        }
    }

    /// kube-proxy gathers changes, so its new rules follow from the one that has woken it, and from all since.
    fn note_rule_update(&mut self, update: RuleUpdate, revision: i64) {
        for revision in self.routed.clone().into_iter().filter(|routed| *routed >= revision) {
            if let Some(write) = self.all_at(revision).next()
                && let Err(place) = write.rule_updates.binary_search_by_key(&update.proxy, |known| known.proxy)
            {
                write.rule_updates.insert(place, update);
            }
        }
    }
}

impl World {
    /// Adds the writes of the latest event to the record.
    pub(crate) fn record_writes(&mut self) {
        if !self.is_fork {
            self.records.write_log.read(&self.cluster);
        }
    }
}

impl WriteLog {
    /// The writes to the cluster of a member.
    pub fn of_member(&self, member: NodeId) -> Option<&ClusterWrites> {
        self.clusters.iter().find(|writes| writes.members.contains(&member))
    }

    /// The writes to the cluster in which Kubernetes has its objects.
    pub fn of_kubernetes(&self) -> Option<&ClusterWrites> {
        self.clusters.iter().rfind(|writes| writes.has_kubernetes)
    }

    pub fn all(&self) -> impl Iterator<Item = &Write> {
        self.clusters.iter().flat_map(ClusterWrites::iter)
    }

    /// Reads the new part of the trace.
    fn read(&mut self, cluster: &Cluster) {
        let trace = cluster.sim.trace();
        let mut replies = Vec::new();

        // An event has only a few records, for which `Trace::since` costs more than looking up each.
        while self.cursor < trace.last() {
            self.cursor.0 += 1;
            let Some(record) = trace.get(self.cursor) else { continue };
            match &record.kind {
                Kind::Note(Note::Etcd(EtcdNote::Applied { before, revision, .. })) if revision > before => {
                    self.note_applied(cluster, record, *before);
                }
                Kind::Delivered { sent, .. } => self.received.note(cluster, record, *sent),
                Kind::Sent { to, msg, deliver_at } => match &**msg {
                    Msg::Net(net::Message::Call { id, request: net::Request::Etcd(request), .. })
                        if may_write(request) =>
                    {
                        let known = self.of_member(*to).map(|writes| (writes.serial, writes.head));
                        let open = OpenRequest { client: record.node, call: *id, sent: record.id, known };
                        kube_runtime::decisions::remember(&mut self.open, OPEN_MAX, open);
                    }
                    Msg::Net(net::Message::Reply { id, result: Ok(net::Response::Etcd(response)) }) => {
                        let index = self.open.iter().rposition(|open| (open.client, open.call) == (*to, *id));
                        replies.extend(index.and_then(|at| self.open.remove(at)).map(|open| (open, record, response)));
                    }
                    Msg::Host(message) if matches!(message.message(), HostMsg::Restore(_)) => {
                        let writes = self.clusters.iter_mut().rfind(|writes| writes.has_kubernetes);
                        if let Some((writes, (revision, event))) = writes.zip(origin::last_event(cluster, record)) {
                            let update = RuleUpdate { proxy: record.node, at: deliver_at.as_micros(), event };
                            writes.note_rule_update(update, revision);
                        }
                    }
                    _ => {}
                },
                _ => {}
            }
        }
        // A member answers before it notes what it has applied.
        for (open, reply, response) in replies {
            self.note_reply(cluster, &open, reply, response);
        }
    }

    /// A member that lags behind, or replays its log, only repeats what the record has.
    fn note_applied(&mut self, cluster: &Cluster, note: &Record<Msg, Note>, before: i64) {
        let (member, at) = (note.node, note.at.as_micros());
        let id = cluster.server(member).and_then(|server| server.cluster_id());
        let Some(id) = id.filter(|_| !is_contained(member)) else { return };

        let known = self.clusters.iter().position(|writes| writes.cluster_id == id && before <= writes.head);
        let index = known.unwrap_or_else(|| self.begin(id, before, at));
        self.join(index, member);
        self.clusters[index].catch_up(cluster, member, at);
    }

    /// Begins the record of a cluster at a revision, instead of any earlier one. Returns its index.
    fn begin(&mut self, cluster_id: u64, revision: i64, at: u64) -> usize {
        self.clusters.retain(|writes| writes.cluster_id != cluster_id);
        if self.clusters.len() == CLUSTERS_MAX {
            let latest = |index: &usize| self.clusters[*index].recent.back().map(|write| write.at);
            let stalest = (0..CLUSTERS_MAX).min_by_key(latest).unwrap_or(0);
            self.clusters.remove(stalest);
        }

        self.serials += 1;
        self.clusters.push(ClusterWrites {
            cluster_id,
            serial: self.serials,
            members: Vec::new(),
            older: VecDeque::new(),
            recent: VecDeque::new(),
            bytes: 0,
            count: 0,
            head: revision,
            routed: VecDeque::new(),
            began_at: at,
            first_revision: revision,
            // An empty store is at revision 1.
            lacks_until: (revision > 1).then_some(at),
            has_kubernetes: false,
        });
        self.clusters.len() - 1
    }

    fn join(&mut self, index: usize, member: NodeId) {
        if !self.clusters[index].members.contains(&member) {
            self.clusters.iter_mut().for_each(|writes| writes.members.retain(|other| *other != member));
            self.clusters[index].members.push(member);
        }
    }

    /// Gives the writes of a revision their origin.
    fn note_reply(&mut self, cluster: &Cluster, open: &OpenRequest, reply: &Record<Msg, Note>, response: &Response) {
        let (member, revision, at) = (reply.node, response.header().revision, reply.at.as_micros());
        let Some(mut index) = self.clusters.iter().position(|writes| writes.members.contains(&member)) else { return };
        let Some(request) = cluster.sim.trace().get(open.sent) else { return };
        let revoked = revoked_lease(request);
        if revoked.is_none() && !has_written(response) {
            return;
        }

        // A restored etcd uses revisions again.
        let is_used = |(serial, head)| serial == self.clusters[index].serial && revision <= head;
        if revoked.is_none() && open.known.is_some_and(is_used) {
            index = self.begin(self.clusters[index].cluster_id, revision - 1, at);
            self.join(index, member);
            self.clusters[index].catch_up(cluster, member, at);
        }

        let writes = &mut self.clusters[index];
        let origin = origin::find(cluster, writes, &mut self.received, request, reply, revision);
        if let Trigger::Write { revision: cause, .. } = origin.trigger {
            writes.all_at(cause).for_each(|cause| cause.last_reaction = cause.last_reaction.max(revision));
        }
        writes.has_kubernetes |= origin.server.is_some();
        for write in writes.all_at(revision).filter(|write| write.origin.is_none()) {
            if revoked.is_none_or(|lease| write.lease == lease && write.after.is_none()) {
                write.origin = Some(origin.clone());
            }
        }
    }
}

fn may_write(request: &Request) -> bool {
    matches!(request, Request::Put(_) | Request::DeleteRange(_) | Request::Txn(_) | Request::LeaseRevoke(_))
}

fn revoked_lease(request: &Record<Msg, Note>) -> Option<i64> {
    let Kind::Sent { msg, .. } = &request.kind else { return None };
    match &**msg {
        Msg::Net(net::Message::Call { request: net::Request::Etcd(Request::LeaseRevoke(lease)), .. }) => Some(lease.id),
        _ => None,
    }
}

/// Whether the revision in a response is that of the request's own write.
fn has_written(response: &Response) -> bool {
    fn writes(response: &ResponseOp) -> bool {
        match response {
            ResponseOp::Range(_) => false,
            ResponseOp::Put(_) => true,
            ResponseOp::DeleteRange(deletion) => deletion.deleted > 0,
            ResponseOp::Txn(txn) => txn.responses.iter().any(writes),
        }
    }

    match response {
        Response::Put(_) => true,
        Response::DeleteRange(deletion) => deletion.deleted > 0,
        Response::Txn(txn) => txn.responses.iter().any(writes),
        _ => false,
    }
}
