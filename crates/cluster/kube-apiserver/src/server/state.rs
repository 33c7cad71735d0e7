//! The state of the running process.

use std::collections::VecDeque;
use std::sync::Arc;

use net::HttpRequest;
use sim::{Cause, NodeId, Time};
use sorted::{SortedMap, SortedSet};

use crate::backend::Backend;
use crate::cache::Cache;
use crate::config::Config;
use crate::counts::Counts;
use crate::decisions::RequestLog;
use crate::outages::Outages;
use crate::task::Task;
use crate::watchers::Watchers;
use kube_api::{Reason, Request, Resource, Status, served};
use kube_runtime::connection::Network;
use kube_runtime::{Clock, Msg, Note};

pub(crate) type Out = sim::Out<Msg, Note>;

#[derive(Clone, Debug)]
pub(crate) struct Server {
    pub(crate) config: Arc<Config>,
    pub(super) clock: Clock,
    pub(super) now: Time,
    pub(super) resources: Arc<Vec<Resource>>,
    pub(crate) cache: Cache,
    pub(super) watchers: Watchers,
    pub(super) outages: Outages,
    pub(super) backend: Backend,
    pub(crate) network: Network,
    pub(super) ready: bool,
    /// When it last filled its cache from a list.
    pub(crate) listed_at: Time,
    /// Whether it has followed etcd back to an earlier revision.
    pub(super) has_gone_back: bool,
    /// The requests that wait for it to serve, the oldest first; `None` once it does.
    pub(super) backlog: Option<VecDeque<EarlyRequest>>,
    /// Whether etcd has refused the last connection since the start.
    pub(crate) lacks_etcd: bool,
    pub(crate) tasks: SortedMap<u64, Box<Task>>,
    pub(super) last_task: u64,
    pub(super) by_caller: SortedMap<(NodeId, u64), u64>,
    pub(super) deadlines: SortedSet<(Time, u64)>,
    pub(super) identity: Identity,
    /// The keys of the objects that are restored with most heartbeats, and with the others. Empty before the first one.
    pub(super) restored: [Vec<String>; 2],
    pub(super) compaction: Compaction,
    /// The connected components of the control plane.
    pub(super) alive: Vec<(NodeId, String)>,
    /// The kubelets by node.
    pub(super) kubelets: SortedMap<String, NodeId>,
    /// The kubelets from which logs were requested, by task, and whether they have started to respond.
    pub(super) kubelet_requests: SortedMap<u64, (NodeId, bool)>,
    /// Requests that were forwarded to a pod, with the response so far.
    pub(super) forwarded: SortedMap<u64, ForwardedResponse>,
    /// The deadlines of watches with a timeout.
    pub(super) watch_ends: SortedSet<(Time, (NodeId, u64))>,
    /// When watches get their next bookmark.
    pub(super) bookmarks: SortedSet<(Time, (NodeId, u64))>,
    /// The tasks that need the current revision of etcd.
    pub(super) need_revision: Vec<u64>,
    /// The tasks that wait until the cache reaches a revision.
    pub(super) waiting_for_revision: SortedMap<i64, Vec<u64>>,
    /// Output in addition to its log.
    pub(crate) printed: Vec<String>,
    /// New errors for its log, each with the place in the real server's source.
    pub(crate) errors: Vec<(&'static str, String)>,
    /// The content of the encryption configuration, if its file may have changed.
    pub(super) next_encryption: Option<Result<crate::encryption::Encryption, String>>,
    /// The number of finished requests, and the start time.
    pub(super) counts: Counts,
    pub(crate) started: Time,
    pub(crate) request_log: RequestLog,
}

/// A request to a server that does not serve yet.
#[derive(Clone, Debug)]
pub(super) struct EarlyRequest {
    pub(super) node: NodeId,
    pub(super) id: u64,
    pub(super) request: HttpRequest,
    pub(super) cause: Cause,
    pub(super) until: Time,
}

/// The identity of a server process.
#[derive(Clone, Debug, Default)]
pub(super) struct Identity {
    /// The time of the next heartbeat.
    pub(super) next: Option<Time>,
    /// `apiserver-wlv32tlttr4jl3gtroqexyxapa`, a hash of the host's name.
    pub(super) name: String,
    pub(super) holder: String,
    /// The number of heartbeats.
    pub(super) beats: i64,
    /// The etcd lease of new events (`--event-ttl`); 0 before it is granted.
    pub(super) events_lease: i64,
    /// The number of events with that lease.
    pub(super) events: u32,
}

/// The state between compactions.
#[derive(Clone, Debug, Default)]
pub(super) struct Compaction {
    pub(super) next: Option<Time>,
    /// The last known version of the key.
    pub(super) version: i64,
    /// The revision at the last interval.
    pub(super) revision: i64,
}

/// A response that arrives in parts, and whether the client gets it unchanged.
#[derive(Clone, Debug, Default)]
pub(super) struct ForwardedResponse {
    pub(super) text: String,
    pub(super) is_raw: bool,
    /// The deadline of the server's own requests.
    pub(super) until: Option<Time>,
}

impl Server {
    pub(crate) fn new(config: Arc<Config>) -> Self {
        Self {
            clock: Clock { epoch: config.epoch },
            now: Time::ZERO,
            resources: Arc::new(served(&config.version)),
            cache: Cache::new(config.modes, Arc::clone(&config.encryption)),
            watchers: Watchers::default(),
            outages: Outages::default(),
            backend: Backend::new(config.etcd.clone()),
            config,
            network: Network::default(),
            ready: false,
            listed_at: Time::ZERO,
            has_gone_back: false,
            backlog: Some(VecDeque::new()),
            lacks_etcd: false,
            tasks: SortedMap::new(),
            last_task: 0,
            by_caller: SortedMap::new(),
            deadlines: SortedSet::new(),
            kubelets: SortedMap::new(),
            kubelet_requests: SortedMap::new(),
            forwarded: SortedMap::new(),
            identity: Identity::default(),
            restored: Default::default(),
            compaction: Compaction::default(),
            alive: Vec::new(),
            watch_ends: SortedSet::new(),
            bookmarks: SortedSet::new(),
            need_revision: Vec::new(),
            waiting_for_revision: SortedMap::new(),
            printed: Vec::new(),
            errors: Vec::new(),
            next_encryption: None,
            counts: Counts::default(),
            started: Time::ZERO,
            request_log: RequestLog::default(),
        }
    }

    pub(crate) fn is_ready(&self) -> bool {
        self.ready
    }

    /// Whether etcd responds.
    pub(super) fn is_etcd_reachable(&self) -> bool {
        self.ready && self.backend.is_reachable()
    }

    /// Whether the watch on etcd is open.
    pub(crate) fn has_watch(&self) -> bool {
        self.backend.is_watching()
    }

    pub(crate) fn watches(&self) -> usize {
        self.watchers.len()
    }

    /// Removes a task whose answer has come from a node, and records it.
    pub(super) fn end_forwarded_task(&mut self, number: u64) -> Option<Task> {
        let task = self.remove_task(number)?;
        self.request_log.finish(&task, None);
        Some(task)
    }

    pub(super) fn remove_task(&mut self, number: u64) -> Option<Task> {
        let task = *self.tasks.remove(&number)?;
        self.deadlines.remove(&(task.deadline, number));
        // No one needs the result any more.
        if let Some(pending) = &task.pending {
            self.cache.remove_pending(&pending.key, number);
        }
        if let Some(address) = task.caller.address() {
            self.by_caller.remove(&address);
        }
        Some(task)
    }

    /// The resources that clients find and can use.
    pub(super) fn offered(&self) -> impl Iterator<Item = &Resource> {
        self.resources.iter().filter(|resource| self.config.offered.has(resource))
    }
}

/// The resource of a request.
pub(super) fn find<'a>(resources: &'a [Resource], request: &Request) -> Result<&'a Resource, Status> {
    let fits = |resource: &&Resource| {
        resource.plural == request.resource
            && resource.group == request.group
            && (request.version.is_empty() || resource.version == request.version)
    };
    let why = "the server could not find the requested resource";
    let found = resources.iter().find(fits).ok_or_else(|| Status::new(Reason::NotFound, why))?;
    // An older version of a built-in kind is another representation of the newest one.
    let is_same = |other: &&Resource| !found.custom && other.prefix == found.prefix && other.group == found.group;
    Ok(resources.iter().find(is_same).unwrap_or(found))
}
