//! A component's client for the API server, with requests, informers and events.

use super::event::Recorder;
use super::informer::Informer;
use super::limit::Limiter;
use super::link::Link;
use super::{Cache, Change, EventSpec, Kind, Out, Rate};
use crate::Clock;
use crate::Msg;
use kube_api::{EventKind, Object, Reason, Request, Status, User, Verb, Words};
use sim::{Cause, Input, Micros, NodeId, Time};
use sorted::{SortedMap, SortedSet};
use std::collections::VecDeque;
use std::sync::Arc;

/// The timeout of a request. The API server itself gives up after a minute.
const PATIENCE: Micros = Micros::secs(64);

/// The settings of a client.
#[derive(Clone, Debug)]
pub struct Settings {
    /// The server for a client without a kubeconfig.
    pub server: NodeId,
    /// The server's address in messages: `172.18.0.10:6443`.
    pub address: Words,
    pub user: Arc<User>,
    /// The program name: `kube-scheduler`.
    pub agent: Words,
    /// The host name, for events.
    pub host: Words,
    pub clock: Clock,
    /// The rate limit for requests, except for watches and events.
    pub rate: Option<Rate>,
}

/// What a component receives from its client.
#[derive(Clone, Debug)]
pub enum Notification {
    /// The response to a call, or an error.
    Answer { id: u64, result: Result<Object, Status> },
    /// A watched object has changed.
    Changed(Change),
}

#[derive(Clone, Debug)]
struct Call {
    request: Arc<Request>,
    deadline: Time,
    /// Whether it sends an event, so that the component does not wait for the response.
    is_event: bool,
}

/// A client for the API server.
#[derive(Clone, Debug)]
pub struct Client {
    settings: Settings,
    /// The process at the other end of its connection.
    pub(super) server: NodeId,
    pub(super) link: Link,
    /// The latest watch that has failed, with the error.
    failed_watch: Option<(usize, Status)>,
    next_id: u64,
    calls: SortedMap<u64, Call>,
    deadlines: SortedSet<(Time, u64)>,
    limiter: Limiter,
    /// Calls that wait for the rate limit.
    waiting: VecDeque<(Time, Cause, u64)>,
    informers: Vec<Informer>,
    /// Whether the caches of the informers are indexed.
    is_indexed: bool,
    /// `false` if no informer waits to open its watch. Most inputs need not check the dozens of them.
    has_pauses: bool,
    /// Whether all informers have received their initial objects.
    is_synced: bool,
    recorder: Recorder,
}

impl Client {
    pub fn new(settings: Settings) -> Self {
        let limiter = Limiter::new(settings.rate);
        let recorder = Recorder::new(settings.agent.clone(), settings.host.clone(), settings.clock);
        Self {
            server: settings.server,
            link: Link::default(),
            failed_watch: None,
            settings,
            next_id: 0,
            calls: SortedMap::new(),
            deadlines: SortedSet::new(),
            limiter,
            waiting: VecDeque::new(),
            informers: Vec::new(),
            is_indexed: false,
            has_pauses: false,
            is_synced: true,
            recorder,
        }
    }

    /// Names another host in all further events.
    pub fn set_host(&mut self, host: &str) {
        if &*self.settings.host != host {
            self.settings.host = host.to_owned().into();
            self.recorder = Recorder::new(self.settings.agent.clone(), self.settings.host.clone(), self.settings.clock);
        }
    }

    /// Sends all further requests as another user.
    pub fn act_as(&mut self, user: User) {
        self.settings.user = user.into();
    }

    /// The client of a restarted process with the same settings. Its ids continue, so late responses are ignored.
    #[must_use]
    pub fn restarted(&self) -> Self {
        let mut client = Self {
            next_id: self.next_id,
            is_indexed: self.is_indexed,
            link: self.link.clone(),
            ..Self::new(self.settings.clone())
        };
        client.dial();
        client
    }

    /// Starts the ids of calls at `first`, for one of several clients in the same process.
    #[must_use]
    pub fn numbered_from(self, first: u64) -> Self {
        Self { next_id: first, ..self }
    }

    /// Makes its caches find and count objects by owner and node.
    #[must_use]
    pub fn indexed(self) -> Self {
        Self { is_indexed: true, ..self }
    }

    /// Cancels all watches when the process ends.
    pub fn close(&self, out: &mut Out) {
        for id in self.informers.iter().filter_map(Informer::watch) {
            out.send(self.server, Msg::Cancel { id });
        }
    }

    pub fn clock(&self) -> Clock {
        self.settings.clock
    }

    pub fn settings(&self) -> &Settings {
        &self.settings
    }

    /// Starts to watch a kind. Returns its index for [`Change::kind`].
    pub fn watch(&mut self, now: Time, kind: Kind, field_selector: impl Into<Words>, out: &mut Out) -> usize {
        let mut informer = Informer::new(kind, field_selector.into(), Cache::new(self.is_indexed));
        informer.start(now);
        (self.has_pauses, self.is_synced) = (true, false);
        // A kind that was watched before, in any version, keeps its index, so that no empty cache hides the new one.
        let is_same = |kind: &Kind| kind.group == informer.kind.group && kind.plural == informer.kind.plural;
        let old = self.informers.iter().position(|old| old.is_stopped() && is_same(&old.kind));
        let index = old.unwrap_or(self.informers.len());
        match self.informers.get_mut(index) {
            Some(old) => *old = informer,
            None => self.informers.push(informer),
        }
        self.open_watches(now, out);
        index
    }

    /// Stops watching a kind. Returns a deletion for each object in its cache.
    pub fn unwatch(&mut self, kind: &Kind, out: &mut Out) -> Vec<Change> {
        let Some(index) = self.informers.iter().position(|known| known.kind == *kind) else { return Vec::new() };
        if let Some(id) = self.informers[index].watch() {
            out.send(self.server, Msg::Cancel { id });
        }
        let gone = self.informers[index].end(index);
        self.check_synced();
        gone
    }

    /// Whether a kind is watched.
    pub fn watches(&self, kind: &Kind) -> bool {
        self.informers.iter().any(|known| known.kind == *kind && !known.is_stopped())
    }

    /// Whether all informers have received their initial objects.
    pub fn synced(&self) -> bool {
        self.is_synced
    }

    fn check_synced(&mut self) {
        self.is_synced = self.informers.iter().all(|informer| informer.synced);
    }

    /// The cache of a watched kind.
    pub fn cache(&self, kind: &Kind) -> &Cache {
        static NOTHING: std::sync::LazyLock<Cache> = std::sync::LazyLock::new(Cache::default);
        self.informers.iter().find(|informer| informer.kind == *kind).map_or(&NOTHING, |informer| &informer.cache)
    }

    /// The watched kind with this index.
    pub fn kind(&self, index: usize) -> &Kind {
        &self.informers[index].kind
    }

    /// The kind that the call with this id watches.
    pub fn watched_by(&self, id: u64) -> Option<&Kind> {
        self.informer_of(id).map(|index| self.kind(index))
    }

    /// The watched kinds.
    pub fn kinds(&self) -> impl Iterator<Item = (&Kind, &Cache)> {
        self.informers.iter().map(|informer| (&informer.kind, &informer.cache))
    }

    /// The time of the oldest list from which an open watch continues.
    pub fn listed_at(&self) -> Option<Time> {
        self.informers.iter().filter_map(Informer::listed_at).min()
    }

    /// What each informer watches, in words.
    pub(crate) fn watched(&self) -> impl Iterator<Item = String> {
        self.informers.iter().filter(|informer| !informer.is_stopped()).map(Informer::scope)
    }

    /// Sends a request. The response is a [`Notification::Answer`] with the returned id.
    pub fn call(&mut self, now: Time, request: Request, out: &mut Out) -> u64 {
        self.call_as(now, Arc::clone(&self.settings.user), request, out)
    }

    /// Sends a request as another user.
    pub fn call_as(&mut self, now: Time, user: Arc<User>, request: Request, out: &mut Out) -> u64 {
        let at = self.limiter.take(now);
        let id = self.register_call(now, user, request, false);
        if at > now {
            self.waiting.push_back((at, out.cause(), id));
        } else {
            self.send(id, out);
        }
        id
    }

    /// Sends a request without the rate limit. Leader election upstream uses a separate client
    /// (`cmd/kube-controller-manager/app/controllermanager.go`, `leaderElectAndRun`), so that a busy component does not
    /// lose its lease.
    pub fn call_unlimited(&mut self, now: Time, request: Request, out: &mut Out) -> u64 {
        let id = self.register_call(now, Arc::clone(&self.settings.user), request, false);
        self.send(id, out);
        id
    }

    /// Records an event about an object.
    pub fn record_event(&mut self, now: Time, event: EventSpec, out: &mut Out) {
        self.recorder.record(now, event, out.cause());
        self.send_event(now, out);
    }

    /// Handles an input. Returns what it means for the component.
    pub fn handle(&mut self, now: Time, input: &Input<Msg>, out: &mut Out) -> Vec<Notification> {
        let mut notifications = Vec::new();
        self.link.now = now;
        self.link.is_open |= matches!(input, Input::Message { from, .. } if *from == self.server);
        match input {
            Input::Message { msg: Msg::Answer { id, result }, .. } => {
                if !self.calls.contains_key(id)
                    && let Some(index) = self.informer_of(*id)
                {
                    let chance = out.random();
                    self.failed_watch = result.as_ref().err().map(|status| (index, status.clone()));
                    self.pausing(index).failed(now, result.as_ref().err(), chance);
                } else {
                    self.handle_response(*id, result.clone(), out, &mut notifications);
                }
            }
            Input::Message { msg: Msg::Event { id, kind, object }, .. } => {
                if let Some(index) = self.informer_of(*id) {
                    let changes = self.informers[index].event(index, *kind, object.clone());
                    notifications.extend(changes.into_iter().map(Notification::Changed));
                    if *kind == EventKind::Bookmark {
                        self.check_synced();
                    }
                }
            }
            Input::Message { msg: Msg::End { id }, .. } => {
                if let Some(index) = self.informer_of(*id) {
                    self.pausing(index).watch_closed(now);
                }
            }
            Input::Refused { msg: Msg::Call { id, request }, .. } => {
                self.dial();
                let why = self.refusal(&request.path());
                self.fail_calls(now, &[*id], &why, out, &mut notifications);
            }
            Input::Disconnected { peer } if *peer == self.server => {
                self.dial();
                let waiting: SortedSet<u64> = self.waiting.iter().map(|(_, _, id)| *id).collect();
                let watches = self.informers.iter().filter_map(Informer::watch);
                let ids: Vec<u64> =
                    self.calls.keys().copied().filter(|id| !waiting.contains(id)).chain(watches).collect();
                self.fail_calls(now, &ids, "unexpected EOF", out, &mut notifications);
            }
            Input::Wakeup => self.tick(now, out, &mut notifications),
            _ => {}
        }
        self.open_watches(now, out);
        self.send_event(now, out);
        notifications
    }

    /// Logs the latest failure of a watch, if there is a new one.
    pub fn log_failed_watch(&mut self, now: Time, log: &mut crate::Log) {
        if let Some((index, status)) = self.failed_watch.take() {
            let why = format!("failed to list *v1.{}: {}", self.kind(index).kind, status.message);
            log.error(now, "reflector.go:205", &format!("\"Failed to watch\" err={why:?}"));
        }
    }

    /// Like [`Client::log_failed_watch`], for a component whose Lease already reports a lost connection.
    pub fn log_forbidden_watch(&mut self, now: Time, log: &mut crate::Log) {
        if self.failed_watch.as_ref().is_some_and(|(_, status)| status.reason == Reason::Forbidden) {
            self.log_failed_watch(now, log);
        }
    }

    pub fn next_wakeup(&self) -> Option<Time> {
        let waiting = self.waiting.front().map(|(at, _, _)| *at);
        let deadline = self.deadlines.first().map(|(at, _)| *at);
        let watches = self.informers.iter().take_while(|_| self.has_pauses).filter_map(Informer::next_wakeup);
        watches.chain(waiting).chain(deadline).chain(self.recorder.next_wakeup()).min()
    }

    fn tick(&mut self, now: Time, out: &mut Out, notifications: &mut Vec<Notification>) {
        while let Some((_, cause, id)) = self.waiting.pop_front_if(|(at, _, _)| *at <= now) {
            out.with_cause(cause, |out| self.send(id, out));
        }
        while let Some((at, id)) = self.deadlines.first().copied().filter(|(at, _)| *at <= now) {
            self.deadlines.remove(&(at, id));
            if self.calls.contains_key(&id) {
                out.send(self.server, Msg::Cancel { id });
                let why = "net/http: request canceled (Client.Timeout exceeded while awaiting headers)";
                self.fail_calls(now, &[id], why, out, notifications);
            }
        }
        self.recorder.tick(now);
    }

    fn fail_calls(&mut self, now: Time, ids: &[u64], why: &str, out: &mut Out, notifications: &mut Vec<Notification>) {
        for id in ids {
            if let Some(index) = self.informer_of(*id) {
                let chance = out.random();
                self.failed_watch = Some((index, Status::new(Reason::ServiceUnavailable, why)));
                self.pausing(index).failed(now, None, chance);
            } else {
                self.handle_response(*id, Err(Status::new(Reason::ServiceUnavailable, why)), out, notifications);
            }
        }
    }

    fn handle_response(
        &mut self,
        id: u64,
        result: Result<Object, Status>,
        out: &mut Out,
        notifications: &mut Vec<Notification>,
    ) {
        let Some(call) = self.calls.remove(&id) else { return };
        self.deadlines.remove(&(call.deadline, id));
        if call.is_event {
            return self.recorder.sent(out.random(), &result);
        }
        // The response updates the cache before the watch does.
        if let Ok(object) = &result {
            notifications.extend(self.update_cache(&call.request, object).into_iter().map(Notification::Changed));
        }
        notifications.push(Notification::Answer { id, result });
    }

    fn update_cache(&mut self, request: &Request, object: &Object) -> Vec<Change> {
        let Some(index) = self.informers.iter().position(|informer| informer.kind.is_of(request)) else {
            return Vec::new();
        };
        let cache = &mut self.informers[index].cache;
        if request.verb == Verb::Delete {
            let stays = object.kind() != "Status"
                && (!object.list("/metadata/finalizers").is_empty()
                    || object.number("/metadata/deletionGracePeriodSeconds").is_some_and(|grace| grace > 0));
            if !stays {
                let place = if request.namespace.is_empty() {
                    request.name.to_string()
                } else {
                    format!("{}/{}", request.namespace, request.name)
                };
                return cache.removed_by_answer(index, &place.into()).into_iter().collect();
            }
        }
        let writes = matches!(request.verb, Verb::Create | Verb::Update | Verb::Patch(_) | Verb::Delete);
        let is_whole = object.kind() == self.informers[index].kind.kind && !object.resource_version().is_empty();
        // A field selector can exclude the object, so only objects that are already in the cache are updated.
        let cache = &mut self.informers[index].cache;
        if writes
            && is_whole
            && (request.verb == Verb::Create || cache.get(object.namespace(), object.name()).is_some())
        {
            return cache.put(index, object.clone());
        }
        Vec::new()
    }

    fn informer_of(&self, id: u64) -> Option<usize> {
        self.informers.iter().position(|informer| informer.watch() == Some(id))
    }

    /// An informer whose watch has ended.
    fn pausing(&mut self, index: usize) -> &mut Informer {
        self.has_pauses = true;
        &mut self.informers[index]
    }

    fn open_watches(&mut self, now: Time, out: &mut Out) {
        if !self.has_pauses {
            return;
        }
        for index in 0..self.informers.len() {
            if self.informers[index].wants_watch(now) {
                self.next_id += 1;
                let mut request = self.informers[index].open(now, self.next_id);
                request.user = Arc::clone(&self.settings.user);
                request.options.credentials.clone_from(&self.link.credentials);
                request.agent = self.settings.agent.clone();
                out.send(self.server, Msg::Call { id: self.next_id, request: Arc::new(request) });
            }
        }
        self.has_pauses = self.informers.iter().any(|informer| informer.next_wakeup().is_some());
    }

    fn send_event(&mut self, now: Time, out: &mut Out) {
        if let Some((request, cause)) = self.recorder.next(now) {
            let id = self.register_call(now, Arc::clone(&self.settings.user), request, true);
            out.with_cause(cause, |out| self.send(id, out));
        }
    }

    fn register_call(&mut self, now: Time, user: Arc<User>, mut request: Request, is_event: bool) -> u64 {
        self.next_id += 1;
        // A controller has the token of its own ServiceAccount.
        request.options.credentials = self.link.credentials.clone().filter(|_| Arc::ptr_eq(&user, &self.settings.user));
        request.user = user;
        request.agent = self.settings.agent.clone();
        let deadline = now + PATIENCE;
        self.deadlines.insert((deadline, self.next_id));
        self.calls.insert(self.next_id, Call { request: Arc::new(request), deadline, is_event });
        self.next_id
    }

    fn send(&mut self, id: u64, out: &mut Out) {
        if let Some(call) = self.calls.get(&id) {
            out.send(self.server, Msg::Call { id, request: Arc::clone(&call.request) });
        }
    }
}
