//! The process: watches the pods of its node, and manages each with a worker.

use super::backoff::Backoff;
use super::config::Source;
use super::eviction::Evictions;
use super::host::Streams;
use super::identity::Identity;
use super::logs::Follower;
use super::machine::Config;
use super::node::NodeAgent;
use super::runtime::Runtime;
use super::serving::Serving;
use super::setup::Setup;
use super::startup::{Disk, Failure};
use super::statics::{is_mirror, is_outlived};
use super::status::{Place, status};
use super::url_pods::UrlPods;
use super::visitors::Visitors;
use super::worker::{Lifecycle, PodWorker, Relist, Stage};
use kube_runtime::addresses::NOBODY;

use kube_api::{EventKind, Object, Reason, Status};
use kube_runtime::Clock;
use kube_runtime::Log;
use kube_runtime::Msg;
use kube_runtime::Note;
use kube_runtime::client::{Change, Client, Notification, Out, Settings, kinds};
use kube_runtime::health;
use kube_runtime::host::HostMsg;
use sim::{Actor, Input, Micros, Time};
use sorted::SortedMap;
use std::sync::Arc;

/// The interval at which statuses are compared with the stored ones, and rejected updates are repeated (`syncPeriod`).
const STATUS_SYNC: Micros = Micros::secs(10);

/// The purpose of a call.
#[derive(Clone, Debug)]
pub(super) enum Call {
    /// Updates the status of a pod.
    Status(String),
    /// Deletes a pod that has ended from the API server.
    Delete(String),
    /// Reads a ConfigMap or Secret of a pod.
    Read(String, Source, String),
    /// Reads it again, because it may have changed.
    Refresh(String, Source, String),
    /// Creates the mirror pod of a static pod.
    CreateMirror(String),
    /// Deletes a mirror pod without a static pod, by name.
    DeleteMirror(String),
}

/// kubelet.
#[derive(Clone, Debug)]
pub struct Kubelet {
    pub(super) config: Config,
    pub(super) client: Client,
    pub(super) node: NodeAgent,
    pub(super) runtime: Runtime,
    pub(super) workers: SortedMap<String, PodWorker>,
    pub(super) backoff: Backoff,
    pub(super) relist: Relist,
    pub(super) relisted: Time,
    pub(super) calls: SortedMap<u64, Call>,
    pub(super) followers: Vec<Follower>,
    /// The mirror pods on the API server, by namespace and name.
    pub(super) mirrors: SortedMap<(String, String), Object>,
    /// Until when no requests are sent, after the API server did not respond.
    pub(super) statuses_paused_until: Option<Time>,
    pub(super) log: Log,
    pub(super) streams: Streams,
    pub(super) setup: Setup,
    pub(super) evictions: Evictions,
    pub(super) serving: Serving,
    pub(super) visitors: Visitors,
    pub(super) url_pods: UrlPods,
    /// Whether it has asked all sources for its pods, and has yet to compare them with the runtime.
    pub(super) may_have_orphans: bool,
}

impl Kubelet {
    pub fn new(mut config: Config) -> Self {
        let disk = Disk::new(std::mem::take(&mut config.files), &config.ip);
        let client = Client::new(Settings {
            server: NOBODY,
            address: "".into(),
            user: Arc::default(),
            agent: "kubelet".into(),
            host: config.name.clone().into(),
            clock: Clock { epoch: config.epoch },
            rate: None,
        });
        let mut runtime = Runtime::default();
        config.images.iter().for_each(|image| drop(runtime.add_image(image)));
        let clock = Clock { epoch: config.epoch };
        Self {
            config,
            client,
            node: NodeAgent::default(),
            runtime,
            workers: SortedMap::new(),
            backoff: Backoff::default(),
            relist: Relist::default(),
            relisted: Time::ZERO,
            calls: SortedMap::new(),
            followers: Vec::new(),
            mirrors: SortedMap::new(),
            statuses_paused_until: None,
            log: Log::new(clock),
            streams: Streams::default(),
            setup: Setup::new(disk),
            evictions: Evictions::default(),
            serving: Serving::default(),
            visitors: Visitors::default(),
            url_pods: UrlPods::default(),
            may_have_orphans: false,
        }
    }

    /// Starts as far as the files on the node allow it.
    pub(super) fn come_up(&mut self, now: Time, out: &mut Out) {
        let identity = match self.read_files(now) {
            Ok(identity) => identity,
            Err(failure) => {
                match failure.words.starts_with("kubelet.service") {
                    true => failure.words.lines().for_each(|line| self.log.raw(line.to_owned())),
                    false => self.log.error(now, "run.go:72", &failure.words),
                }
                return out.exit(failure.code);
            }
        };
        self.config.max_pods = self.setup.settings.max_pods;
        self.config.name = self.setup.disk.process.node_name().unwrap_or_else(|| self.config.machine.clone());
        self.client.set_host(&self.config.name);
        self.store_certificates(out);
        self.open_ports(out);
        self.url_pods.start(now, &self.setup.settings.pod_url);
        if let Some(version) = self.setup.disk.version() {
            self.config.version = version;
        }
        self.log.info(now, "server.go:530", &format!("\"Kubelet version\" kubeletVersion={:?}", self.config.version));
        self.log.info(now, "kubelet.go:2482", "\"Starting kubelet main sync loop\"");
        // The container runtime is listed once per second, with a random offset.
        self.relist = Relist { first: now + Micros(out.random() % 1_000_000) };
        self.relisted = now;
        // Without a certificate, it only runs its static pods, which can include its own API server.
        match identity {
            Identity::Own(kubeconfig) => {
                self.client.connect(kubeconfig);
                self.register(now, out);
            }
            Identity::Bootstrap(kubeconfig) => self.bootstrap(now, kubeconfig),
            Identity::Standalone => {
                self.log.info(now, "server.go:640", "\"Standalone mode, no API client\"");
                self.may_have_orphans = true;
            }
        }
        self.read_manifests(now, out);
        self.adopt(now, out);
        self.runtime.down = None;
        self.watch_runtime(out);
    }

    fn read_files(&mut self, now: Time) -> Result<Identity, Failure> {
        let settings = self.setup.disk.start(self.config.revision)?;
        let identity = self.identity(now, &settings)?;
        self.check_machine(&settings.all)?;
        self.setup.settings = settings;
        Ok(identity)
    }

    /// Registers its node, and starts its watches.
    fn register(&mut self, now: Time, out: &mut Out) {
        self.node.start(now);
        self.begin_serving(now);
        self.client.watch(now, kinds::PODS, format!("spec.nodeName={}", self.config.name), out);
        self.may_have_orphans = true;
        if let Some(host) = self.config.host {
            // Containers get environment variables for Services. The host may also have sent news.
            self.client.watch(now, kinds::SERVICES, "", out);
            out.send(host, Msg::from(HostMsg::Begun));
        }
    }

    /// The pod as the API server stores it; for a static pod, its mirror pod.
    pub(super) fn api_pod<'a>(client: &'a Client, worker: &PodWorker) -> Option<&'a Object> {
        let stored = client.cache(&kinds::PODS).get(worker.pod.namespace(), worker.pod.name())?;
        let is_it = match worker.is_static {
            true => stored.annotation("kubernetes.io/config.mirror") == Some(worker.pod.uid()),
            false => stored.uid() == worker.pod.uid(),
        };
        is_it.then_some(stored)
    }

    fn pod_changed(&mut self, now: Time, change: &Change, out: &mut Out) {
        match (&change.old, &change.new) {
            (_, Some(pod)) if is_mirror(pod) => {
                self.reconcile_status(now, pod.annotation("kubernetes.io/config.mirror").unwrap_or_default(), change);
                self.mirrors.insert((pod.namespace().to_owned(), pod.name().to_owned()), pod.clone());
            }
            (Some(old), None) if is_mirror(old) => {
                self.mirrors.remove(&(old.namespace().to_owned(), old.name().to_owned()));
            }
            (_, Some(pod)) => {
                if let Some(old) = change.old.as_ref().filter(|old| old.uid() != pod.uid()) {
                    self.pod_removed(old.uid(), out);
                }
                self.reconcile_status(now, pod.uid(), change);
                self.update_pod(now, pod, out);
                if change.old.as_ref().is_some_and(|old| old["metadata"]["labels"] != pod["metadata"]["labels"]) {
                    self.rewire(Some(pod.uid()), out);
                }
            }
            (Some(old), None) => self.pod_removed(old.uid(), out),
            (None, None) => {}
        }
        self.retry_resizes(now, out);
    }

    /// Corrects a status from another client (`pkg/kubelet/status/status_manager.go`, `needsReconcile`).
    fn reconcile_status(&mut self, now: Time, uid: &str, change: &Change) {
        let (Some(old), Some(new)) = (&change.old, &change.new) else { return };
        let Some(worker) = self.workers.get_mut(uid) else { return };
        if worker.status_call.is_none() && old.pointer("/status") != new.pointer("/status") {
            worker.reconcile_at = Some(next_sync(self.relist, now));
        }
    }

    pub(super) fn update_pod(&mut self, now: Time, stored: &Object, out: &mut Out) {
        let uid = stored.uid().to_owned();
        let is_done = matches!(stored.text("/status/phase"), "Succeeded" | "Failed");
        let (pod, resize) = &self.allocate(stored);
        let Some(worker) = self.workers.get_mut(&uid) else {
            let mut worker = PodWorker { resize: resize.clone(), ..PodWorker::new(pod.clone(), now, out.cause()) };
            if is_done {
                (worker.lifecycle, worker.pending) = (Lifecycle::Removed, false);
            } else {
                self.admit(now, &mut worker, out);
            }
            self.workers.insert(uid.clone(), worker);
            if pod.is_terminating() && is_done {
                self.delete_terminated_pod(now, &uid, out);
            } else if pod.is_terminating() {
                self.terminate_pod(&uid, pod, out);
            }
            return;
        };
        let has_changed = worker.pod.pointer("/spec") != pod.pointer("/spec")
            || worker.pod.pointer("/metadata/generation") != pod.pointer("/metadata/generation");
        let before = (worker.pod.clone(), worker.resize.clone());
        (worker.pod, worker.resize) = (pod.clone(), resize.clone());
        if pod.is_terminating() && worker.lifecycle == Lifecycle::Active {
            self.terminate_pod(&uid, pod, out);
        } else if pod.is_terminating() && worker.lifecycle == Lifecycle::Removed {
            self.delete_terminated_pod(now, &uid, out);
        } else if has_changed && worker.lifecycle == Lifecycle::Active {
            (worker.pending, worker.cause) = (true, out.cause());
            self.resources_allocated(now, stored, &before, out);
        }
    }

    /// Terminates a pod.
    fn terminate_pod(&mut self, uid: &str, pod: &Object, out: &mut Out) {
        let Some(worker) = self.workers.get_mut(uid) else { return };
        if worker.lifecycle != Lifecycle::Active {
            return;
        }
        worker.grace = pod.number("/metadata/deletionGracePeriodSeconds").unwrap_or(30);
        (worker.lifecycle, worker.pending, worker.cause) = (Lifecycle::Terminating, true, out.cause());
        // This interrupts any other work.
        if worker.stage != Stage::Idle {
            worker.stage = Stage::Idle;
        }
    }

    fn pod_removed(&mut self, uid: &str, out: &mut Out) {
        let Some(worker) = self.workers.get_mut(uid) else { return };
        worker.is_deleted = true;
        match worker.lifecycle {
            Lifecycle::Removed => {
                self.workers.remove(uid);
                self.runtime.remove(uid);
                self.backoff.forget(uid);
            }
            Lifecycle::Active => {
                worker.grace = 2;
                (worker.lifecycle, worker.pending, worker.cause) = (Lifecycle::Terminating, true, out.cause());
                worker.stage = Stage::Idle;
            }
            _ => {}
        }
    }

    /// After everything of a pod was removed, deletes it from the API server.
    pub(super) fn delete_terminated_pod(&mut self, now: Time, uid: &str, out: &mut Out) {
        let is_asked = self.calls.values().any(|then| matches!(then, Call::Delete(one) if one == uid));
        let Some(worker) = self.workers.get_mut(uid) else { return };
        (worker.lifecycle, worker.retry_at) = (Lifecycle::Removed, None);
        if worker.is_static {
            return self.static_pod_removed(now, uid, out);
        }
        if worker.is_deleted {
            return self.pod_removed(uid, out);
        }
        let stored = Self::api_pod(&self.client, worker).filter(|stored| stored.is_terminating() && !is_asked);
        if let Some(stored) = stored {
            let mut request = kinds::PODS.delete(stored);
            request.options.deletion.grace_seconds = Some(0);
            let id = self.client.call(now, request, out);
            self.calls.insert(id, Call::Delete(uid.to_owned()));
        }
    }

    /// Updates a pod's status if it has changed, after the previous update has arrived.
    pub(super) fn sync_status(&mut self, now: Time, uid: &str, out: &mut Out) {
        let Some(worker) = self.workers.get_mut(uid) else { return };
        worker.reconcile_at = None;
        let stored = Self::api_pod(&self.client, worker).filter(|stored| !is_outlived(worker, stored));
        let Some(stored) = stored.cloned() else {
            // A static pod runs before its mirror pod exists, or before the kubelet knows of it.
            worker.is_status_due = worker.is_static;
            return;
        };
        if worker.status_call.is_some() || self.statuses_paused_until.is_some() {
            worker.is_status_due = true;
            return;
        }
        worker.is_status_due = false;
        let place = Place { now, clock: self.client.clock(), node_ip: &self.config.ip };
        let view = match worker.is_static || worker.resize.is_some() {
            true => worker.pod.with("status", stored.pointer("/status").cloned().unwrap_or_default()),
            false => stored.clone(),
        };
        // The status is computed from the stored pod.
        let own = std::mem::replace(&mut worker.pod, view);
        let mut status = status(&place, worker, self.runtime.sandbox(uid));
        worker.pod = own;
        if status.share(&stored["status"]) || stored["status"] == status {
            return;
        }
        status.shrink_to_fit();
        let request = kinds::PODS.update_status(stored.with("status", status));
        let id = self.client.call(now, request, out);
        worker.status_call = Some(id);
        self.calls.insert(id, Call::Status(uid.to_owned()));
    }

    fn handle_response(&mut self, now: Time, id: u64, result: Result<Object, Status>, out: &mut Out) {
        let then = self.calls.remove(&id);
        let is_status = matches!(then, Some(Call::Status(_) | Call::CreateMirror(_) | Call::DeleteMirror(_)));
        // A mirror pod that admission forbids must not delay the statuses of other pods.
        let lasts = |code| code >= 500 || code == 401 || code == 403 && !matches!(then, Some(Call::CreateMirror(_)));
        if is_status && result.as_ref().is_err_and(|status| lasts(status.reason.code())) {
            self.statuses_paused_until = Some(now + STATUS_SYNC);
        }
        match (then, result) {
            (Some(Call::Status(uid)), result) => {
                let Some(worker) = self.workers.get_mut(&uid) else { return };
                worker.status_call = None;
                if result.is_err_and(|status| status.reason.code() != 404) || worker.is_status_due {
                    // Another client has changed it. The watch delivers the change, and then the update is repeated.
                    worker.is_status_due = true;
                    self.sync_status(now, &uid, out);
                }
            }
            // The deletion is repeated with the next comparison of statuses.
            (Some(Call::Delete(uid)), Err(status)) if status.reason.code() != 404 => {
                let again = next_sync(self.relist, now);
                self.workers.get_mut(&uid).into_iter().for_each(|worker| worker.retry_at = Some(again));
            }
            (Some(Call::Read(uid, sort, name)), result) => {
                self.config_arrived(now, &uid, (sort, name), result.ok(), out)
            }
            (Some(Call::Refresh(uid, sort, name)), found) => {
                let Some(worker) = self.workers.get_mut(&uid) else { return };
                if found.as_ref().is_err_and(|status| status.reason != Reason::NotFound) {
                    return;
                }
                worker.set_read((sort, name), found.ok());
                self.refresh_files(&uid, out);
            }
            (Some(Call::CreateMirror(uid)), Ok(_)) => self.sync_status(now, &uid, out),
            _ => {}
        }
    }

    fn sync_pods(&mut self, now: Time, out: &mut Out) {
        // Workers that waited for this relist continue first. They handle the changes that it finds next time.
        self.run_workers(now, out);
        let tick = self.relist.last(now);
        if tick > self.relisted && now >= self.relist.first {
            self.relisted = tick;
            self.retry_resizes(now, out);
            for (uid, worker) in &mut self.workers {
                let states = self.runtime.states(uid, tick);
                if states.clone().eq(worker.seen.iter().map(|(id, has_ended)| (id.as_str(), *has_ended))) {
                    continue;
                }
                let seen: Vec<_> = states.map(|(id, has_ended)| (id.to_owned(), has_ended)).collect();
                let is_news = seen.iter().any(|one| !worker.seen.contains(one));
                worker.seen = seen;
                worker.pending |= is_news && worker.lifecycle < Lifecycle::Removed;
            }
            self.run_workers(now, out);
        }
        self.run_probes(now, out);
        self.stop_after_hooks(now, out);
        self.refresh_volumes(now, out);
        let due: Vec<String> = self
            .workers
            .iter()
            .filter(|(_, one)| one.is_status_due || one.reconcile_at.is_some_and(|at| at <= now))
            .filter(|(_, one)| one.status_call.is_none())
            .map(|(uid, _)| uid.clone())
            .collect();
        due.iter().for_each(|uid| self.sync_status(now, uid, out));
    }
}

/// The next time at which statuses are compared.
pub(super) fn next_sync(relist: Relist, now: Time) -> Time {
    let since = now.0.saturating_sub(relist.first.0);
    relist.first + STATUS_SYNC.times(since / STATUS_SYNC.0 + 1)
}

impl Actor for Kubelet {
    type Msg = Msg;
    type Note = Note;

    fn handle(&mut self, now: Time, input: Input<Msg>, out: &mut Out) {
        if self.visit_directly(now, &input, out) || health::answer(&input, "", out) {
            return;
        }
        match &input {
            Input::Start => self.start_process(now, out),
            Input::Stop => out.exit(0),
            Input::Message { from, msg: Msg::Call { id, request } } => self.start_log(now, *from, *id, request, out),
            Input::Message { from, msg: Msg::Cancel { id } } => {
                self.stop_log(*from, *id);
                self.handle_host(now, *from, &HostMsg::HangUp { id: *id }, out);
            }
            Input::Message { from, msg: Msg::Host(msg) } => self.handle_host(now, *from, msg.message(), out),
            Input::Message { msg: Msg::Runtime { verb, name }, .. } => self.handle_crictl(now, *verb, name, out),
            Input::Message { msg: Msg::Manifests, .. } => self.read_manifests(now, out),
            Input::Message { from, msg: Msg::Printed { lines } } => self.runtime.printed(now, *from, lines),
            Input::Message { from, msg: Msg::Launched } => self.launched(*from, out),
            Input::Ended { node, .. } if self.config.containerd == Some(*node) => self.runtime_lost(now),
            Input::Ended { node, code } => self.process_ended(now, *node, *code),
            _ => self.local_probe_answered(now, &input, out),
        }
        let notifications = self.client.handle(now, &input, out);
        self.client.log_forbidden_watch(now, &mut self.log);
        // A third of all inputs are responses to events, and changes that a response has already reported.
        let is_echo = matches!(
            input,
            Input::Message { msg: Msg::Answer { .. } | Msg::Event { kind: EventKind::Modified, .. }, .. }
        );
        if is_echo && notifications.is_empty() && self.relist.last(now) <= self.relisted {
            return;
        }
        for notification in notifications {
            match notification {
                Notification::Changed(change) if *self.client.kind(change.kind) != kinds::PODS => {
                    self.rewire(None, out)
                }
                Notification::Changed(change) => self.pod_changed(now, &change, out),
                Notification::Answer { id, result } if self.token_answered(now, id, &result, out) => {}
                Notification::Answer { id, result } if self.serving_answered(now, id, &result, out) => {}
                Notification::Answer { id, result } if self.review_answered(now, id, &result, out) => {}
                Notification::Answer { id, result } if self.setup.is_asking() => {
                    if self.bootstrap_answered(now, id, &result) {
                        self.register(now, out);
                    }
                }
                Notification::Answer { id, result } => {
                    let Self { node, config, runtime, client, log, .. } = self;
                    if !node.answer(now, id, &result, config, runtime, client, log, out) {
                        self.handle_response(now, id, result, out);
                    }
                }
            }
        }
        self.statuses_paused_until = self.statuses_paused_until.filter(|until| *until > now);
        if self.setup.is_asking() {
            self.continue_bootstrap(now, out);
        } else {
            self.request_serving_certificate(now, out);
            self.check_network(now);
            self.node.time(now, &self.config, &self.runtime, &mut self.client, &mut self.log, out);
            self.sync_mirrors(now, out);
        }
        self.check_pressure(now, out);
        self.fetch_pods(now, out);
        self.kill_overdue(now, out);
        self.reconnect_runtime(now, out);
        if self.runtime.down.is_none() {
            self.stop_orphans(now, out);
            self.sync_pods(now, out);
        }
        self.follow(now, out);
        self.notify_host(now, out);
    }

    fn next_wakeup(&self) -> Option<Time> {
        // Without a runtime, the kubelet can only try to reconnect to it.
        let workers = match &self.runtime.down {
            Some(down) => Some(down.look_at),
            None => self.workers_wakeup(),
        };
        let others =
            [self.client.next_wakeup(), self.node.next_wakeup(), self.follow_wakeup(), self.setup.next_wakeup()];
        others
            .into_iter()
            .chain([workers, self.statuses_paused_until, self.evictions.look_at, self.serving.at, self.url_pods.at])
            .flatten()
            .min()
    }

    fn crash(&mut self, _lose_unsynced: bool) {
        // The containers belong to the runtime, which is a separate process, so they continue to run.
        self.client = self.client.restarted();
        self.node = NodeAgent::default();
        self.workers.clear();
        self.may_have_orphans = false;
        self.backoff = Backoff::default();
        self.followers.clear();
        self.streams = self.streams.restarted();
        self.calls.clear();
        self.mirrors.clear();
        self.statuses_paused_until = None;
        (self.evictions, self.config.pressure) = Default::default();
        self.setup.crash();
        self.serving = self.serving.restarted();
        (self.visitors, self.url_pods) = Default::default();
    }

    fn wipe(&mut self) {
        if !self.config.is_set_up {
            self.config.has_network = false;
        }
        self.runtime = Runtime::default();
    }
}
