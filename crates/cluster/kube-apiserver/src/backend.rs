//! The API server's client for etcd (`staging/src/k8s.io/apiserver/pkg/storage/etcd3`).

use etcd::rpc::*;
use net::Message;
use sim::{Cause, Input, Micros, NodeId, Time};
use sorted::SortedMap;

use kube_runtime::{Msg, Note};

/// The prefix of all keys of Kubernetes.
pub(super) const REGISTRY: &str = "/registry/";
/// The error when no member was listening, so the request had no effect.
pub(super) const REFUSED: &str = "connection refused";
/// The delay before the next member is tried after a failure.
const RETRY: Micros = Micros::millis(100);

type Out = sim::Out<Msg, Note>;

/// The purpose of a request to etcd.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Purpose {
    /// List all objects for the cache.
    List,
    /// Get the current revision for these tasks. The number is the revision of the cache when the request is sent.
    Probe(Vec<u64>, i64),
    /// Run the transaction of a task.
    Txn(u64),
    /// Grant a lease for the server's own keys.
    Heartbeat,
    /// Grant a lease for events.
    EventsLease,
    /// Determine which server compacts.
    Compaction,
    /// The response does not matter.
    Nothing,
}

#[derive(Clone, Debug)]
struct Call {
    member: NodeId,
    purpose: Purpose,
    /// The cause of the request in the trace.
    cause: Cause,
    sent: Time,
}

/// A response or event from etcd.
pub(super) enum EtcdEvent {
    Reply(Purpose, Cause, Result<Response, Status>),
    Watch(WatchResponse),
    /// The watch has ended. Its next revision may have been compacted.
    WatchEnded,
}

#[derive(Clone, Debug)]
pub(super) struct Backend {
    pub(super) members: Vec<NodeId>,
    /// The members that know the server by its certificate, each with the token that stands for it.
    pub(super) tokens: Vec<(NodeId, String)>,
    current: usize,
    last: u64,
    calls: SortedMap<u64, Call>,
    /// The stream of the cache's watch, and its member.
    watch: Option<(u64, NodeId)>,
    /// The number of pending requests for the current revision.
    probes: usize,
    pub(super) retry_at: Option<Time>,
    pub(super) now: Time,
}

impl Backend {
    pub(super) fn new(members: Vec<NodeId>) -> Self {
        Self {
            members,
            tokens: Vec::new(),
            current: 0,
            last: 0,
            calls: SortedMap::new(),
            watch: None,
            probes: 0,
            retry_at: None,
            now: Time::ZERO,
        }
    }

    fn member(&self) -> Option<NodeId> {
        self.members.get(self.current % self.members.len().max(1)).copied()
    }

    pub(super) fn is_member(&self, node: NodeId) -> bool {
        self.members.contains(&node)
    }

    /// Whether etcd is considered reachable: no request has been pending for longer than a health check would wait.
    pub(super) fn is_reachable(&self) -> bool {
        let patience = Micros::secs(2);
        self.watch.is_some() && self.calls.values().all(|call| call.sent + patience > self.now)
    }

    pub(super) fn is_watching(&self) -> bool {
        self.watch.is_some()
    }

    fn call(&mut self, purpose: Option<Purpose>, request: Request, out: &mut Out) -> u64 {
        self.last += 1;
        let id = self.last;
        if let Some(member) = self.member() {
            if let Some(purpose) = purpose {
                self.calls.insert(id, Call { member, purpose, cause: out.cause(), sent: self.now });
            }
            let token = self.tokens.iter().find(|(known, _)| *known == member).map(|(_, token)| token.clone());
            out.send(member, Message::Call { id, token, request: request.into() }.into());
        }
        id
    }

    /// Lists all objects.
    pub(super) fn list(&mut self, out: &mut Out) {
        let range = RangeRequest { key: REGISTRY.into(), range_end: range_end(REGISTRY), ..RangeRequest::default() };
        self.call(Some(Purpose::List), range.into(), out);
    }

    /// Gets the current revision with the cheapest linearizable read.
    pub(super) fn probe(&mut self, tasks: Vec<u64>, cached: i64, out: &mut Out) {
        let range = RangeRequest { key: "/registry/health".into(), keys_only: true, ..RangeRequest::default() };
        self.probes += 1;
        self.call(Some(Purpose::Probe(tasks, cached)), range.into(), out);
    }

    pub(super) fn is_probing(&self) -> bool {
        self.probes > 0
    }

    /// Sends a request.
    pub(super) fn send_request(&mut self, purpose: Purpose, request: Request, out: &mut Out) {
        self.call(Some(purpose), request, out);
    }

    pub(super) fn txn(&mut self, task: u64, txn: TxnRequest, out: &mut Out) {
        self.call(Some(Purpose::Txn(task)), txn.into(), out);
    }

    /// Watches all changes after `revision`.
    pub(super) fn watch(&mut self, revision: i64, out: &mut Out) {
        let create = WatchCreateRequest {
            key: REGISTRY.into(),
            range_end: range_end(REGISTRY),
            start_revision: revision + 1,
            progress_notify: true,
            ..WatchCreateRequest::default()
        };
        if let Some(member) = self.member() {
            self.watch = Some((self.call(None, Request::Watch(WatchRequest::Create(create)), out), member));
        }
    }

    /// Closes the watch, if it is open.
    pub(super) fn stop_watching(&mut self, out: &mut Out) {
        if let Some((id, member)) = self.watch.take() {
            out.send(member, Message::Cancel { id }.into());
        }
    }

    /// Requests a progress notification from the watch.
    pub(super) fn request_progress(&mut self, out: &mut Out) {
        if let Some((id, member)) = self.watch {
            let request = Request::Watch(WatchRequest::Progress(WatchProgressRequest {}));
            out.send(member, Message::StreamSend { id, request: request.into() }.into());
        }
    }

    /// Takes the next member, a little later.
    pub(super) fn switch_member(&mut self, now: Time) {
        self.current = (self.current + 1) % self.members.len().max(1);
        self.retry_at = Some(now + RETRY);
    }

    /// What an input from a member means; several calls may have been lost at once.
    pub(super) fn handle_input(&mut self, input: Input<Msg>) -> Vec<EtcdEvent> {
        let lost = || Status::new(Code::Unavailable, REFUSED);
        match input {
            Input::Message { msg: Msg::Net(Message::Reply { id, result }), .. } => {
                self.handle_reply(id, result.and_then(net::Response::into_etcd))
            }
            Input::Message {
                msg: Msg::Net(Message::StreamItem { id, response: net::Response::Etcd(Response::Watch(watch)) }),
                ..
            } => {
                if !self.is_watch(id) {
                    return Vec::new();
                }
                if watch.canceled {
                    self.watch = None;
                }
                vec![EtcdEvent::Watch(watch)]
            }
            Input::Message { msg: Msg::Net(Message::StreamEnd { id, .. }), .. } => self.end_of_watch(id),
            Input::Refused { msg: Msg::Net(Message::Call { id, .. } | Message::StreamSend { id, .. }), .. } => {
                let mut events = self.end_of_watch(id);
                events.extend(self.handle_reply(id, Err(lost())));
                events
            }
            Input::Disconnected { peer } => {
                let ids: Vec<_> =
                    self.calls.iter().filter(|(_, call)| call.member == peer).map(|(id, _)| *id).collect();
                let mut events = match self.watch {
                    Some((id, member)) if member == peer => self.end_of_watch(id),
                    _ => Vec::new(),
                };
                let error = Status::new(Code::Unavailable, "error reading from server: EOF");
                events.extend(ids.into_iter().flat_map(|id| self.handle_reply(id, Err(error.clone()))));
                events
            }
            _ => Vec::new(),
        }
    }

    fn is_watch(&self, id: u64) -> bool {
        self.watch.is_some_and(|(known, _)| known == id)
    }

    fn handle_reply(&mut self, id: u64, result: Result<Response, Status>) -> Vec<EtcdEvent> {
        let call = self.calls.remove(&id);
        if let Some(Call { purpose: Purpose::Probe(..), .. }) = &call {
            self.probes -= 1;
        }
        call.map(|call| EtcdEvent::Reply(call.purpose, call.cause, result)).into_iter().collect()
    }

    fn end_of_watch(&mut self, id: u64) -> Vec<EtcdEvent> {
        if !self.is_watch(id) {
            return Vec::new();
        }
        self.watch = None;
        vec![EtcdEvent::WatchEnded]
    }
}

/// The end of the range of keys that begin with `prefix`.
pub(super) fn range_end(prefix: &str) -> etcd::Bytes {
    let mut end = prefix.as_bytes().to_vec();
    if let Some(last) = end.last_mut() {
        *last += 1;
    }
    end.into()
}

/// A transaction that runs `success` if the key was last changed at `revision`, and the `others` at theirs. Revision 0
/// means that a key does not exist.
pub(super) fn if_unchanged(key: &str, revision: i64, others: &[(String, i64)], success: Vec<RequestOp>) -> TxnRequest {
    let compare = |key: &str, revision: i64| Compare {
        key: key.into(),
        target: CompareTarget::Mod(revision),
        ..Compare::default()
    };
    let mut compares = vec![compare(key, revision)];
    compares.extend(others.iter().map(|(key, revision)| compare(key, *revision)));
    TxnRequest { compare: compares, success, failure: Vec::new() }
}
