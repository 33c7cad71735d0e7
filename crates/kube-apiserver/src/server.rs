//! The running process: fills the cache, and processes requests by waiting for the cache, computing the result and
//! storing it.

use kube_runtime::connection::Network;
use std::sync::Arc;

use etcd::rpc::{DeleteRangeRequest, PutRequest, RequestOp};
use json::json;
use net::Message;
use sim::{Cause, Input, NodeId, Random, Time};
use sorted::{SortedMap, SortedSet};

use crate::audit::Stage;
use crate::backend::{Backend, if_unchanged};
use crate::cache::Cache;
use crate::compaction::Compaction;
use crate::conversion::Conversions;
use crate::feed::{end_watch, fail_watch};
use crate::forward::{ForwardedResponse, METRICS};
use crate::heartbeat::Identity;
use crate::http::Counts;
use crate::task::{Caller, Pending, Task};
use crate::watchers::Watchers;
use crate::write::{Change, Context, Plan};
use crate::{Config, authz, meta, read, write};
use kube_api::{Dry, Object, Reason, Request, Resource, Status, User, Verb, served};
use kube_runtime::Clock;
use kube_runtime::{Msg, Note};

pub(super) type Out = sim::Out<Msg, Note>;

/// The number of attempts to create one of the server's own objects.
const MAX_EARLY_RETRIES: u32 = 20;
/// The number of attempts of a request whose namespace is not ready.
const MAX_TRIES: u32 = 500;

#[derive(Clone, Debug)]
pub(super) struct Server {
    pub(super) config: Arc<Config>,
    pub(super) clock: Clock,
    pub(super) now: Time,
    pub(super) resources: Arc<Vec<Resource>>,
    pub(super) cache: Cache,
    pub(super) watchers: Watchers,
    pub(super) backend: Backend,
    pub(super) network: Network,
    pub(super) ready: bool,
    /// Whether etcd has refused the last connection since the start.
    pub(super) lacks_etcd: bool,
    pub(super) tasks: SortedMap<u64, Box<Task>>,
    last_task: u64,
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
    pub(super) printed: Vec<String>,
    /// New errors for its log, each with the place in the real server's source.
    pub(super) errors: Vec<(&'static str, String)>,
    /// The content of the encryption configuration, if its file may have changed.
    pub(super) next_encryption: Option<Result<crate::encryption::Encryption, String>>,
    /// The number of finished requests, and the start time.
    pub(super) counts: Counts,
    pub(super) started: Time,
}

impl Server {
    pub(super) fn new(config: Arc<Config>) -> Self {
        Self {
            clock: Clock { epoch: config.epoch },
            now: Time::ZERO,
            resources: Arc::new(served(&config.version)),
            cache: Cache::new(config.modes, Arc::clone(&config.encryption)),
            watchers: Watchers::default(),
            backend: Backend::new(config.etcd.clone()),
            config,
            network: Network::default(),
            ready: false,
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
        }
    }

    pub(super) fn is_ready(&self) -> bool {
        self.ready
    }

    /// Whether etcd responds.
    pub(super) fn is_etcd_reachable(&self) -> bool {
        self.ready && self.backend.is_reachable()
    }

    /// Whether the watch on etcd is open.
    pub(super) fn has_watch(&self) -> bool {
        self.backend.is_watching()
    }

    pub(super) fn watches(&self) -> usize {
        self.watchers.len()
    }

    pub(super) fn next_wakeup(&self) -> Option<Time> {
        let deadline = self.deadlines.first().map(|(at, _)| *at);
        let watch_end = self.watch_ends.first().map(|(at, _)| *at);
        let bookmark = self.bookmarks.first().map(|(at, _)| *at);
        let webhook = self.forwarded.values().filter_map(|response| response.until).min();
        [deadline, watch_end, bookmark, webhook, self.backend.retry_at, self.identity.next, self.compaction.next]
            .into_iter()
            .flatten()
            .min()
    }

    pub(super) fn start(&mut self, now: Time, out: &mut Out) {
        (self.now, self.backend.now, self.started) = (now, now, now);
        self.backend.list(out);
    }

    pub(super) fn handle_input(&mut self, now: Time, input: Input<Msg>, out: &mut Out) {
        (self.now, self.backend.now) = (now, now);
        match input {
            Input::Message { from, msg: Msg::Call { id, request } } => match self.authenticate_component(request) {
                Ok(request) => {
                    self.register_component(from, &request);
                    self.start_task(Caller::Component { node: from, id }, request, out);
                }
                Err(status) => out.send(from, Msg::Answer { id, result: Err(status) }),
            },
            Input::Message { from, msg: Msg::Net(Message::Call { id, request: net::Request::Http(request), .. }) } => {
                self.http(from, id, &request, out);
            }
            Input::Message { from, msg: Msg::Cancel { id } | Msg::Net(Message::Cancel { id }) } => {
                self.cancel(from, id, out);
            }
            Input::Message { from, msg: Msg::Net(Message::Dial { id }) } => {
                out.send(from, Message::Accepted { id }.into());
            }
            Input::Message { from: machine_api::LEARNER, msg: Msg::Net(Message::Reply { id, result }) } => {
                self.handle_loopback_response(id, result, out);
            }
            Input::Disconnected { peer } if !self.backend.is_member(peer) => self.forget_client(peer, out),
            Input::Refused { peer, msg: Msg::Call { .. } | Msg::Host(_) } => self.fail_kubelet_requests(peer, out),
            Input::Message { from, msg: Msg::Host(msg) } => self.handle_exec_message(from, msg.message().clone(), out),
            Input::Message {
                from,
                msg: Msg::Net(Message::StreamSend { id, request: net::Request::Http(request) }),
            } => self.forward_input(from, id, &request, out),
            Input::Message { from, msg: msg @ (Msg::Answer { .. } | Msg::Event { .. } | Msg::End { .. }) } => {
                self.handle_kubelet_response(from, msg, out);
            }
            Input::Wakeup => self.handle_wakeup(out),
            input => {
                for event in self.backend.handle_input(input) {
                    self.handle_etcd_event(event, out);
                }
            }
        }
        self.request_revision(out);
    }

    // Clients.

    pub(super) fn start_task(&mut self, caller: Caller, request: Arc<Request>, out: &mut Out) {
        self.add_task(Task::new(caller, request, out.cause(), self.now), out);
    }

    pub(super) fn add_task(&mut self, task: Task, out: &mut Out) {
        self.last_task += 1;
        let number = self.last_task;
        // The server's own tasks have no deadline.
        if task.caller != Caller::Inside {
            self.deadlines.insert((task.deadline, number));
        }
        if let Some(address) = task.caller.address() {
            self.by_caller.insert(address, number);
        }
        let can_use_cache = !read::needs_current_revision(&task.request);
        self.audit(number, &task, Stage::RequestReceived, None, out);
        self.tasks.insert(number, Box::new(task));
        if self.ready && can_use_cache { self.process(number, out) } else { self.need_revision.push(number) }
    }

    /// Sends a request to itself, as its own user.
    pub(super) fn start_own_task(&mut self, request: Request, out: &mut Out) {
        let user = User::new("system:apiserver", vec!["system:masters".into()]).into();
        self.start_task(Caller::Inside, Arc::new(Request { user, agent: "kube-apiserver".into(), ..request }), out);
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

    pub(super) fn finish(&mut self, number: u64, result: Result<Object, Status>, out: &mut Out) {
        if let Some(task) = self.remove_task(number) {
            if let (true, Err(status)) = (task.is_resumed, &result) {
                return fail_watch(task.caller, status, out);
            }
            self.counts.add(&task.request, &result);
            self.audit(number, &task, Stage::ResponseComplete, Some(&result), out);
            // An update or apply that has created its object gets the answer of a creation.
            let created = task.creates.then(|| Request { verb: Verb::Create, ..(*task.request).clone() });
            self.reply(task.caller, created.as_ref().unwrap_or(&task.request), result, &task.warnings, out);
        }
    }

    pub(super) fn reply(
        &mut self,
        caller: Caller,
        request: &Request,
        result: Result<Object, Status>,
        warnings: &[String],
        out: &mut Out,
    ) {
        match caller {
            Caller::Http { node, id } => self.http_reply((node, id), request, result, warnings, out),
            Caller::Component { node, id } => out.send(node, Msg::Answer { id, result }),
            Caller::Part { of } => self.finish_part(of, result, out),
            Caller::Inside => {}
        }
    }

    /// Handles the deletion of one object in a collection. An object that no longer exists is not an error.
    fn finish_part(&mut self, number: u64, result: Result<Object, Status>, out: &mut Out) {
        if let Err(status) = result
            && status.reason != Reason::NotFound
        {
            return self.finish(number, Err(status), out);
        }
        let Some(parts) = self.tasks.get_mut(&number).and_then(|task| task.parts.as_mut()) else { return };
        parts.0 -= 1;
        if parts.0 == 0 {
            let whole = parts.1.clone();
            self.finish(number, Ok(whole), out);
        }
    }

    /// The objects that a request gets or lists.
    fn answer(&self, number: u64, request: &Request, resource: &Resource) -> Result<Object, Status> {
        let (none, unix) = (Conversions::default(), self.clock.seconds(self.now));
        let conversions = self.tasks.get(&number).map_or(&none, |task| &task.conversions);
        read::answer(&self.cache, request, resource, conversions, unix)
    }

    fn delete_collection(&mut self, number: u64, request: &Request, resource: &Resource, out: &mut Out) {
        let names = read::select(&self.cache, request, resource).map(|page| {
            let name = |object: &&Object| (object.namespace().to_owned(), object.name().to_owned());
            page.objects.iter().map(name).collect::<Vec<_>>()
        });
        let whole = self.answer(number, request, resource);
        match (names, whole) {
            (Ok(names), Ok(whole)) if !names.is_empty() => {
                if let Some(task) = self.tasks.get_mut(&number) {
                    task.parts = Some((names.len(), whole));
                }
                for (namespace, name) in names {
                    let mut part = Request {
                        verb: Verb::Delete,
                        namespace: namespace.into(),
                        name: name.into(),
                        ..request.clone()
                    };
                    part.options.label_selector = "".into();
                    part.options.field_selector = "".into();
                    self.start_task(Caller::Part { of: number }, part.into(), out);
                }
            }
            (_, whole) => self.finish(number, whole, out),
        }
    }

    pub(super) fn cancel(&mut self, node: NodeId, id: u64, out: &mut Out) {
        self.watchers.remove(node, id);
        if let Some(number) = self.by_caller.get(&(node, id)).copied() {
            self.cancel_kubelet_request(number, out);
            self.remove_task(number);
        }
    }

    fn forget_client(&mut self, node: NodeId, out: &mut Out) {
        self.unregister_component(node);
        self.fail_kubelet_requests(node, out);
        self.watchers.forget(node);
        let range = (node, 0)..=(node, u64::MAX);
        let numbers: Vec<_> = self.by_caller.range(range).map(|(_, number)| *number).collect();
        for number in numbers {
            self.cancel_kubelet_request(number, out);
            self.remove_task(number);
        }
    }

    fn handle_wakeup(&mut self, out: &mut Out) {
        if self.identity.next.is_some_and(|at| at <= self.now) {
            self.send_heartbeat(out);
        }
        if self.compaction.next.is_some_and(|at| at <= self.now) {
            self.propose_compaction(out);
        }
        if self.backend.retry_at.is_some_and(|at| at <= self.now) {
            self.backend.retry_at = None;
            if !self.ready {
                self.backend.list(out);
            } else if !self.backend.is_watching() {
                self.backend.watch(self.cache.revision(), out);
                // etcd may have been restored meanwhile.
                self.backend.probe(Vec::new(), self.cache.revision(), out);
            }
        }
        self.send_bookmarks(out);
        while let Some((at, (node, id))) = self.watch_ends.first().copied()
            && at <= self.now
        {
            self.watch_ends.remove(&(at, (node, id)));
            if let Some(watcher) = self.watchers.remove(node, id) {
                out.with_cause(watcher.cause, |out| end_watch(watcher.caller, out));
            }
        }
        self.time_out_webhooks(out);
        while let Some((at, number)) = self.deadlines.first().copied()
            && at <= self.now
        {
            self.deadlines.remove(&(at, number));
            let Some(cause) = self.tasks.get(&number).map(|task| task.cause) else { continue };
            let why = "the server was unable to return a response in the time allotted, but may still be processing the request";
            let status = self.dial_timeout(number).unwrap_or_else(|| Status::new(Reason::Timeout, why));
            out.with_cause(cause, |out| self.finish(number, Err(status), out));
        }
    }

    // Processing.

    /// Requests the current revision from etcd, once for all waiting tasks. Later tasks wait for the next request.
    fn request_revision(&mut self, out: &mut Out) {
        if !self.ready || self.need_revision.is_empty() || self.backend.is_probing() || self.backend.retry_at.is_some()
        {
            return;
        }
        let tasks = std::mem::take(&mut self.need_revision);
        let cause = tasks.iter().find_map(|number| self.tasks.get(number)).map_or(Cause::default(), |task| task.cause);
        out.with_cause(cause, |out| self.backend.probe(tasks, self.cache.revision(), out));
    }

    pub(super) fn process(&mut self, number: u64, out: &mut Out) {
        let Some(task) = self.tasks.get(&number) else { return };
        let (request, cause, fresh) = (Arc::clone(&task.request), task.cause, task.fresh);
        let too_new = read::too_new(&self.cache, &request).filter(|_| matches!(task.caller, Caller::Http { .. }));
        if too_new.is_some() && !fresh {
            // Only the cache may be behind.
            return self.need_revision.push(number);
        }
        authz::cache_grants(&mut self.cache, &request.user, &request.namespace);
        let resources = Arc::clone(&self.resources);
        out.with_cause(cause, |out| {
            let found = find(&resources, &request).and_then(|resource| {
                self.authorize(&request, resource)?;
                too_new.map_or(Ok(resource), Err)
            });
            match (&request.verb, found) {
                (_, Err(status)) => self.finish(number, Err(status), out),
                (_, Ok(resource)) if self.convert_stored(number, resource, out) => {}
                (Verb::Watch, Ok(resource)) => self.open_watch(number, &request, resource, out),
                (Verb::Get | Verb::List, Ok(resource)) if resource.plural == "componentstatuses" => {
                    let result = self.component_statuses(&request, resource);
                    self.finish(number, result, out);
                }
                (_, Ok(_)) if self.dials_in_vain(number) || self.is_turned_away(number, &request, out) => {}
                (Verb::Get, Ok(_)) if Self::is_log(&request) => self.forward_log_request(number, &request, out),
                (_, Ok(_)) if Self::is_exec(&request) => self.forward_exec(number, &request, out),
                (_, Ok(_)) if request.subresource == "proxy" => self.forward_proxy_request(number, &request, out),
                (Verb::Get | Verb::List, Ok(resource)) if resource.group == METRICS => {
                    self.forward_to_extension(number, &request, out);
                }
                (Verb::Get | Verb::List, Ok(resource)) => {
                    let result = self.answer(number, &request, resource);
                    self.finish(number, result, out);
                }
                (Verb::DeleteCollection, Ok(resource)) => self.delete_collection(number, &request, resource, out),
                (_, Ok(resource)) => match self.plan(number, &request, resource, out) {
                    // The error may be caused by an outdated cache.
                    Err(_)
                        if !fresh
                            || self.should_retry_early(number)
                            || self.create_missing_namespace(number, &request, out) =>
                    {
                        self.need_revision.push(number);
                    }
                    Err(status) => self.finish(number, Err(status), out),
                    Ok(plan) if self.call_next_webhook(number, &plan, resource, out) => {}
                    Ok(Plan::Answer(object)) => self.finish(number, Ok(object), out),
                    Ok(Plan::Change(change)) => self.store_converted(number, change, resource, out),
                },
            }
        });
    }

    /// Whether the error is temporary: some of the server's own objects depend on others that are created at the same
    /// time.
    fn should_retry_early(&mut self, number: u64) -> bool {
        match self.tasks.get_mut(&number) {
            Some(task) if task.caller == Caller::Inside && task.conflicts < MAX_EARLY_RETRIES => {
                task.conflicts += 1;
                true
            }
            _ => false,
        }
    }

    /// Creates the namespace of a request if the server is responsible for it. Returns whether to try again, because
    /// the service account of the namespace is created shortly afterwards.
    fn create_missing_namespace(&mut self, number: u64, request: &Request, out: &mut Out) -> bool {
        let is_wanted = self.config.plugins.is_enabled("NamespaceAutoProvision") && request.verb == Verb::Create;
        let Some(task) = self.tasks.get_mut(&number).filter(|_| is_wanted && !request.namespace.is_empty()) else {
            return false;
        };
        task.conflicts += 1;
        let tries = task.conflicts;
        let is_there = self.cache.get(&format!("/registry/namespaces/{}", request.namespace)).is_some();
        let account = format!("/registry/serviceaccounts/{}/default", request.namespace);
        if !is_there && tries == 1 {
            let namespace = json!({ "metadata": { "name": request.namespace } });
            self.write(Verb::Create, ("", "namespaces"), ("", ""), namespace, out);
        }
        tries < MAX_TRIES && (!is_there || self.cache.get(&account).is_none())
    }

    fn plan(&mut self, number: u64, request: &Request, resource: &Resource, out: &mut Out) -> Result<Plan, Status> {
        let task = self.tasks.get_mut(&number);
        let is_changed = task.as_ref().is_some_and(|task| task.webhooks.has_changed);
        let is_new = request.verb == Verb::Create;
        // Generated names, ids and addresses only depend on the created object, not on other events.
        // Components create an endless number of events, each with a new name, so these are not counted.
        let is_unique = resource.plural == "events"
            && task.as_ref().is_some_and(|task| matches!(task.caller, Caller::Component { .. }));
        let make_up = if is_unique { Out::make_up_once } else { Out::make_up };
        let made_up = task.filter(|_| is_new).map(|task| &mut task.made_up);
        let (mut chance, name) = match made_up {
            Some(made_up) => made_up.get_or_insert_with(|| make_up(out, &meta::owner(request))).clone(),
            None => (Random::new(out.random()), None),
        };
        let mut random = || chance.bits();
        let none = Conversions::default();
        let mut context = Context {
            cache: &self.cache,
            conversions: self.tasks.get(&number).map_or(&none, |task| &task.conversions),
            config: &self.config,
            clock: self.clock,
            now: self.now,
            random: &mut random,
            name,
            warnings: Vec::new(),
            is_changed,
        };
        let plan = write::plan(&mut context, request, resource);
        let warnings = context.warnings;
        if let Some(task) = self.tasks.get_mut(&number) {
            // Warnings from webhooks come after these.
            task.warnings.retain(|warning| !warnings.contains(warning));
            task.warnings.splice(0..0, warnings);
        }
        plan
    }

    /// Sends the transaction for a change, unless the request is a dry run.
    pub(super) fn store(&mut self, number: u64, change: Change, out: &mut Out) {
        if let Some(task) = self.tasks.get_mut(&number) {
            task.creates = change.revision == 0 && task.request.verb != Verb::Create;
        }
        if self.tasks.get(&number).is_some_and(|task| task.request.options.dry == Dry::All) {
            return self.finish(number, Ok(write::dry_run(change)), out);
        }
        let Change { key, revision, value, response, other_ops, other_revisions } = change;
        let mut ops = vec![match value {
            Some(value) => {
                let bytes = self.config.encryption.encrypt(&key, &kube_api::stored::write(&key, &value));
                let lease = if key.starts_with("/registry/events/") { self.lease_for_event(out) } else { 0 };
                let put = PutRequest { key: key.as_str().into(), value: bytes.clone(), lease, ..PutRequest::default() };
                self.cache.add_pending(&key, number, bytes, value);
                RequestOp::Put(put)
            }
            None => RequestOp::DeleteRange(DeleteRangeRequest { key: key.as_str().into(), ..Default::default() }),
        }];
        ops.extend(other_ops);
        if let Some(task) = self.tasks.get_mut(&number) {
            let txn = if_unchanged(&key, revision, &other_revisions, ops);
            task.pending = Some(Pending { key, response });
            self.backend.txn(number, txn, out);
        }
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
