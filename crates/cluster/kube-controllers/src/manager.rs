//! The process: takes part in leader election, watches objects, and runs the plans of the controllers.

use crate::controller::{Call, Controller, Memory, Plan, Step, View};
use crate::decisions::{self, Passes};
use crate::{
    accounts, aggregation, attachments, autoscaler, bootstrap, cronjob, daemonset, deployment, disruption, endpoints,
    endpointslice, endpointslicemirroring, eviction, garbage, job, namespace, nodes, options, pod_gc, quota,
    replicaset, resourceclaims, servicecidrs, signing, statefulset, tokens, ttl, volumes, watches, zones,
};
use json::{Value, json};
use kube_api::{Object, RELEASE, Status, User};
use kube_runtime::Clock;
use kube_runtime::Invocation;
use kube_runtime::Log;
use kube_runtime::addresses::API_SERVER_ADDRESS;
use kube_runtime::client::pods::is;
use kube_runtime::client::{
    Change, Client, Election, Elector, EventSpec, Key, Kind, Notification, Out, Queue, Rate, Settings, kinds,
};
use kube_runtime::connection::Listener;
use kube_runtime::decisions::Inquiry;
use kube_runtime::files::{AUTHORITY, authority};
use kube_runtime::{Daemon, Summary};
use kube_runtime::{Msg, Note};
use kube_types::{ObjectReference, Typed};
use protocol::decisions::{ControlLoop, ControlLoops, Decisions};
use sim::{Actor, Input, Micros, NodeId, Time};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

/// The configuration of the controller manager.
#[derive(Clone, Debug)]
pub struct Config {
    pub server: NodeId,
    /// The server's address, as in messages.
    pub address: String,
    /// The Unix time at which the simulation starts, in seconds.
    pub epoch: u64,
    /// The name of its machine.
    pub host: String,
    /// The certificate of the cluster's authority in PEM, which is copied to every namespace.
    pub root_ca: String,
    /// The rate limit; by default, 20 requests per second with bursts of 30.
    pub rate: Option<Rate>,
}

impl Config {
    /// Creates a configuration with the defaults of the real program.
    pub fn new(server: NodeId, epoch: u64, host: impl Into<String>) -> Self {
        let rate = Some(Rate { per_second: 20, burst: 30 });
        let address = API_SERVER_ADDRESS.into();
        Self { server, address, epoch, host: host.into(), root_ca: authority(AUTHORITY), rate }
    }
}

/// The port on which it serves (`--secure-port`).
const PORT: u16 = 10_257;

/// The lease of the leader.
const LEASE: &str = "kube-controller-manager";

/// The controllers, in the order in which they run.
static CONTROLLERS: &[&Controller] = &[
    &accounts::ACCOUNTS,
    &accounts::ROOT_CA,
    &nodes::IPAM,
    &nodes::LIFECYCLE,
    &zones::CONTROLLER,
    &eviction::CONTROLLER,
    &deployment::CONTROLLER,
    &replicaset::CONTROLLER,
    &replicaset::REPLICATION,
    &job::CONTROLLER,
    &cronjob::CONTROLLER,
    &daemonset::CONTROLLER,
    &statefulset::CONTROLLER,
    &endpoints::CONTROLLER,
    &endpointslice::CONTROLLER,
    &endpointslicemirroring::CONTROLLER,
    &namespace::CONTROLLER,
    &garbage::CONTROLLER,
    &pod_gc::CONTROLLER,
    &tokens::CONTROLLER,
    &ttl::CONTROLLER,
    &disruption::CONTROLLER,
    &autoscaler::CONTROLLER,
    &quota::CONTROLLER,
    &bootstrap::CLEANER,
    &bootstrap::SIGNER,
    &signing::CONTROLLER,
    &volumes::BINDER,
    &volumes::CLAIM_PROTECTION,
    &volumes::VOLUME_PROTECTION,
    &volumes::EPHEMERAL,
    &aggregation::CONTROLLER,
    &servicecidrs::CONTROLLER,
    &attachments::CONTROLLER,
    &resourceclaims::CONTROLLER,
];

/// The service accounts of the real program's controllers, which it creates at startup
/// (`--use-service-account-credentials`, `pkg/controller/clientbuilder`).
const ACCOUNTS: &str = "attachdetach-controller bootstrap-signer certificate-controller \
    clusterrole-aggregation-controller cronjob-controller daemon-set-controller deployment-controller \
    device-taint-eviction-controller disruption-controller endpoint-controller endpointslice-controller \
    endpointslicemirroring-controller ephemeral-volume-controller expand-controller generic-garbage-collector \
    horizontal-pod-autoscaler job-controller legacy-service-account-token-cleaner namespace-controller \
    node-controller persistent-volume-binder pod-garbage-collector pv-protection-controller \
    pvc-protection-controller replicaset-controller replication-controller resource-claim-controller \
    resourcequota-controller root-ca-cert-publisher service-account-controller service-cidrs-controller \
    statefulset-controller token-cleaner ttl-after-finished-controller ttl-controller \
    validatingadmissionpolicy-status-controller volumeattributesclass-protection-controller";

/// A key in progress.
#[derive(Clone, Debug)]
struct WorkItem {
    /// The number of its pass in the record of decisions.
    pass: u64,
    steps: VecDeque<Step>,
    open: usize,
    has_failed: bool,
    /// The error of a rejected call.
    error: String,
    requeue_after: Option<Micros>,
    takes: Micros,
}

#[derive(Clone, Debug, Default)]
struct ControllerState {
    queue: Queue,
    items: BTreeMap<Key, WorkItem>,
    /// Keys whose workers are busy until this time.
    busy: BTreeSet<(Time, Key)>,
    memory: BTreeMap<Key, Memory>,
    /// The errors of the last attempts.
    errors: BTreeMap<Key, String>,
}

/// kube-controller-manager.
#[derive(Clone, Debug)]
pub struct ControllerManager {
    client: Client,
    elector: Elector,
    states: Vec<ControllerState>,
    /// For each controller. Like the log, they outlive the process.
    passes: Vec<Passes>,
    /// The calls in progress: the controller, the key, and how to report the result.
    calls: BTreeMap<u64, (usize, Key, Call)>,
    /// The service account of each controller, with its own rate limit.
    accounts: Vec<Arc<User>>,
    /// Whether the controllers use them instead of the user in the kubeconfig (`--use-service-account-credentials`).
    uses_accounts: bool,
    trust: options::Trust,
    /// The version of its image.
    version: String,
    /// The address in its log on which it listens.
    serving: String,
    /// Whether each controller is enabled (`--controllers`).
    is_on: Vec<bool>,
    ranges: options::Ranges,
    /// Whether the ranges of the nodes still have to be compared with them, which only happens at the start.
    must_check_ranges: bool,
    monitoring: options::Monitoring,
    /// When it has woken from a pause, until it has read the events that have queued up meanwhile.
    resumed_at: Option<Time>,
    log: Log,
}

impl ControllerManager {
    pub fn new(config: Config) -> Self {
        let client = Client::new(Settings {
            server: config.server,
            address: config.address.into(),
            user: Arc::new(account("")),
            agent: "kube-controller-manager".into(),
            host: config.host.into(),
            clock: Clock { epoch: config.epoch },
            rate: config.rate,
        });
        let elector = Elector::new(LEASE, ("controllermanager.go:355", "\"leaderelection lost\""));
        let accounts = CONTROLLERS.iter().map(|controller| Arc::new(account(controller.account))).collect();
        Self {
            client: client.indexed(),
            elector,
            states: vec![ControllerState::default(); CONTROLLERS.len()],
            passes: vec![Passes::default(); CONTROLLERS.len()],
            calls: BTreeMap::new(),
            accounts,
            uses_accounts: true,
            trust: options::Trust {
                root_ca: config.root_ca,
                signer: Some(certificate::Certificate::authority(AUTHORITY)),
            },
            version: RELEASE.into(),
            serving: Invocation::default().serving(PORT),
            is_on: vec![true; CONTROLLERS.len()],
            ranges: options::Ranges::default(),
            must_check_ranges: false,
            monitoring: options::Monitoring::default(),
            resumed_at: None,
            log: Log::new(Clock { epoch: config.epoch }),
        }
    }

    /// Whether it is the leader.
    pub fn is_leader(&self) -> bool {
        self.elector.is_leader()
    }

    /// Records an event, and writes to its log.
    fn record_event(&mut self, now: Time, event: EventSpec, out: &mut Out) {
        let about = ObjectReference::of(&event.object);
        let object = match about.namespace() {
            "" => about.name().to_owned(),
            namespace => format!("{namespace}/{}", about.name()),
        };
        let kind = if event.is_warning { "Warning" } else { "Normal" };
        let (of, reason, message) = (about.kind(), &event.reason, &event.message);
        let text = format!(
            "\"Event occurred\" object={object:?} kind={of:?} type={kind:?} reason=\"{reason}\" message={message:?}"
        );
        self.log.info(now, "event.go:389", &text);
        self.client.record_event(now, event, out);
    }

    fn start_controllers(&mut self, now: Time, out: &mut Out) {
        // Existing accounts do not change, so the results of these requests do not matter.
        for name in ACCOUNTS.split_whitespace().filter(|_| self.uses_accounts) {
            let account = json!({ "kind": "ServiceAccount", "apiVersion": "v1",
                "metadata": { "name": name, "namespace": "kube-system" } });
            self.client.call(now, kinds::SERVICE_ACCOUNTS.create(account), out);
        }
        for kind in watches::watched(&self.version) {
            self.client.watch(now, kind, "", out);
        }
        for ((state, controller), _) in
            self.states.iter_mut().zip(CONTROLLERS).zip(&self.is_on).filter(|(_, is_on)| **is_on)
        {
            self.must_check_ranges |= std::ptr::eq(*controller, &nodes::IPAM);
            controller.seeds.iter().for_each(|seed| state.queue.add((*seed).into(), out.cause()));
            let text = format!("\"Started controller\" controller={:?}", controller.account);
            self.log.info(now, "controllermanager.go:810", &text);
        }
    }

    fn handle_notification(&mut self, now: Time, notification: Notification, out: &mut Out) {
        match notification {
            Notification::Answer { id, result } => {
                match self.elector.handle_response(now, id, &result, &mut self.client, &mut self.log, out) {
                    Some(Election::Won) => self.start_controllers(now, out),
                    Some(Election::Same) => {}
                    None => self.handle_response(now, id, result, out),
                }
            }
            // In an idle cluster, nearly all changes are renewals. The controller for nodes polls for them.
            Notification::Changed(change) if *self.client.kind(change.kind) == kinds::LEASES && is_renewal(&change) => {
            }
            Notification::Changed(change) => {
                if *self.client.kind(change.kind) == kinds::CRDS {
                    self.watch_custom_resource(now, &change, out);
                }
                for kind in watches::needed_for(&self.client, &change, &self.version) {
                    if !self.client.watches(&kind) {
                        self.client.watch(now, kind, "", out);
                    }
                }
                let mut enqueued = Vec::new();
                let all = self.states.iter_mut().zip(CONTROLLERS).zip(&self.is_on);
                for ((state, controller), _) in all.filter(|(_, is_on)| **is_on) {
                    let (memory, trust) = (&mut state.memory, &self.trust);
                    let (ranges, monitoring) = (self.ranges, self.monitoring);
                    let view = View { client: &self.client, now, memory, error: "", trust, ranges, monitoring };
                    (controller.enqueue)(&view, &change, &mut enqueued);
                    for (key, after) in enqueued.drain(..) {
                        if after == Micros::ZERO {
                            state.queue.add(key, out.cause());
                        } else {
                            state.queue.add_after(key, now + after, out.cause());
                        }
                    }
                }
            }
        }
    }

    /// Watches custom resources as long as they are defined, because they are also deleted with their namespaces and
    /// owners.
    fn watch_custom_resource(&mut self, now: Time, change: &Change, out: &mut Out) {
        let of = |definition: &Object| {
            let spec = definition.as_custom_resource_definition().spec();
            // The controllers wait for all informers, and one for a version that is not served would never be ready.
            let served = spec.versions().iter().filter(|version| version.served());
            let best = served.max_by_key(|version| version.storage()).filter(|_| is(definition, "Established"))?;
            let names = [spec.group(), best.name(), spec.names().plural(), spec.names().kind()];
            Some(Kind::named(names.map(|name| name.to_owned().into()), spec.scope() != "Cluster"))
        };
        let [old, new] = [&change.old, &change.new].map(|definition| definition.as_ref().and_then(of));
        if let Some(old) = old.filter(|old| new.as_ref() != Some(old)) {
            // If only the versions have changed, the objects still exist.
            let gone = self.client.unwatch(&old, out).into_iter().filter(|_| change.new.is_none());
            gone.for_each(|change| self.handle_notification(now, Notification::Changed(change), out));
        }
        if let Some(new) = new.filter(|new| !self.client.watches(new)) {
            self.client.watch(now, new, "", out);
        }
    }

    fn handle_response(&mut self, now: Time, id: u64, result: Result<Object, Status>, out: &mut Out) {
        let Some((index, key, call)) = self.calls.remove(&id) else { return };
        let result = match (call.remember_as, result) {
            (Some(remember_as), result) => {
                let text = result.map_or_else(|status| format!("!{}", status.message), |object| object.to_string());
                self.states[index].memory.insert(remember_as, Memory { at: now, text });
                Ok(Value::Null.into())
            }
            (None, result) => result,
        };
        let result = match result {
            Err(status) if (call.ignores)(&status) => None,
            result => Some(result),
        };
        let event = match &result {
            None => None,
            Some(Ok(object)) => call.done.map(|mut event| {
                event.message = event.message.replace("{name}", object.name());
                event
            }),
            Some(Err(status)) => call.failed.map(|mut event| {
                event.message = event.message.replace("{error}", &status.message);
                event
            }),
        };
        if let Some(event) = event {
            self.record_event(now, event, out);
        }
        if let Some(work) = self.states[index].items.get_mut(&key) {
            work.open -= 1;
            if let Some(Err(status)) = result {
                self.passes[index].record_error(&key, &call.request, &status.message);
                work.has_failed = true;
                work.error = status.message;
            }
            if work.open == 0 {
                self.next_step(now, index, key, out);
            }
        }
    }

    /// Runs the next step of a plan, or ends it.
    fn next_step(&mut self, now: Time, index: usize, key: Key, out: &mut Out) {
        let state = &mut self.states[index];
        let Some(work) = state.items.get_mut(&key) else { return };
        while let Some(step) = work.steps.pop_front() {
            if work.has_failed && !step.always {
                continue;
            }
            work.open = step.calls.len();
            for call in step.calls {
                let user =
                    Arc::clone(if self.uses_accounts { &self.accounts[index] } else { &self.client.settings().user });
                let mut request = call.request.clone();
                request.options.controller = options::controller_name(index);
                let id = self.client.call_as(now, user, request, out);
                self.passes[index].record_call(work.pass, id);
                self.calls.insert(id, (index, key.clone(), call));
            }
            return;
        }
        let Some(work) = state.items.remove(&key) else { return };
        if work.has_failed {
            let (account, error) = (CONTROLLERS[index].account, &work.error);
            let text = format!("\"Error syncing\" controller={account:?} key=\"{key}\" err={error:?}");
            self.log.warn(now, "controller_utils.go:1", &text);
            state.errors.insert(key.clone(), work.error);
            state.queue.retry(key.clone(), now, out.cause());
        } else {
            state.errors.remove(&key);
            state.queue.forget(&key);
        }
        if let Some(after) = work.requeue_after {
            state.queue.add_after(key.clone(), now + after, out.cause());
        }
        if work.takes > Micros::ZERO {
            state.busy.insert((now + work.takes, key));
        } else {
            state.queue.done(&key);
        }
    }

    /// Assigns keys to free workers.
    fn run_workers(&mut self, now: Time, out: &mut Out) {
        for state in &mut self.states {
            while state.busy.first().is_some_and(|(until, _)| *until <= now)
                && let Some((_, key)) = state.busy.pop_first()
            {
                state.queue.done(&key);
            }
        }
        if !self.elector.is_leader() || !self.client.synced() {
            return;
        }
        if std::mem::take(&mut self.must_check_ranges)
            && let Err(why) = self.ranges.check_nodes(self.client.cache(&kinds::NODES))
        {
            self.log.error(now, "controllermanager.go:265", &format!("\"Error starting controllers\" err={why:?}"));
            return out.exit(1);
        }

        let mut is_idle = false;
        while !is_idle {
            is_idle = true;
            for (index, controller) in CONTROLLERS.iter().enumerate() {
                let state = &mut self.states[index];
                if state.queue.busy() >= controller.workers {
                    continue;
                }
                let Some((key, cause)) = state.queue.next(now) else { continue };
                is_idle = false;
                let trust = &self.trust;
                let error = state.errors.get(&key).map_or("", String::as_str);
                let (memory, ranges, monitoring) = (&mut state.memory, self.ranges, self.monitoring);
                let mut view = View { client: &self.client, now, memory, error, trust, ranges, monitoring };
                let plan = (controller.sync)(&mut view, &key);
                let pass = self.passes[index].record(now, controller.kind, &key, &plan);
                let Plan { steps, requeue_after, events, failed, takes, .. } = plan;
                state.items.insert(
                    key.clone(),
                    WorkItem {
                        pass,
                        steps: steps.into(),
                        open: 0,
                        has_failed: failed,
                        error: String::new(),
                        requeue_after,
                        takes,
                    },
                );
                out.with_cause(cause, |out| {
                    events.into_iter().for_each(|event| self.record_event(now, event, out));
                    self.next_step(now, index, key, out);
                });
            }
        }
    }
}

/// Whether a change of a lease does not matter to the garbage collector either.
fn is_renewal(change: &Change) -> bool {
    let (Some(old), Some(new)) = (&change.old, &change.new) else { return false };
    !new.is_terminating() && old.object_meta().owner_references() == new.object_meta().owner_references()
}

/// The service account of a controller. One without a name uses the manager's own user.
fn account(name: &str) -> User {
    if name.is_empty() {
        return User::new("system:kube-controller-manager", Vec::new());
    }
    let groups = ["system:serviceaccounts", "system:serviceaccounts:kube-system"].map(str::to_owned).into();
    User::new(format!("system:serviceaccount:kube-system:{name}"), groups)
}

impl Actor for ControllerManager {
    type Msg = Msg;
    type Note = Note;

    fn handle(&mut self, now: Time, input: Input<Msg>, out: &mut Out) {
        match &input {
            Input::Start => {
                self.log.info(now, "controllermanager.go:185", &format!("\"Starting\" version={:?}", self.version));
                self.log.info(now, "secure_serving.go:211", &self.serving);
                if self.elector.start(now, &mut self.client, &mut self.log, out) == Election::Won {
                    self.start_controllers(now, out);
                }
            }
            Input::Stop => out.exit(0),
            Input::Message { .. } if self.elector.next_wakeup().is_some_and(|due| due < now) => {
                self.resumed_at = Some(now);
            }
            Input::Wakeup => self.resumed_at = None,
            _ => {}
        }
        for notification in self.client.handle(now, &input, out) {
            self.handle_notification(now, notification, out);
        }
        self.client.log_forbidden_watch(now, &mut self.log);
        self.elector.tick(now, &mut self.client, &mut self.log, out);
        // An informer empties its socket in less time than a worker needs for a request, so a key is only queued once.
        if self.resumed_at.is_none() {
            self.run_workers(now, out);
        }
    }

    fn next_wakeup(&self) -> Option<Time> {
        if self.resumed_at.is_some() {
            return self.resumed_at;
        }
        // Without a free worker, keys that are due wait for a response or for the end of a worker's time.
        let queues = self.states.iter().zip(CONTROLLERS).filter_map(|(state, controller)| {
            state.queue.next_wakeup().filter(|_| state.queue.busy() < controller.workers)
        });
        // Keys that are due wait for the informers, whose events wake it up.
        let queues = queues.min().filter(|_| self.client.synced()).into_iter();
        let busy = self.states.iter().filter_map(|state| state.busy.first().map(|(until, _)| *until));
        queues.chain(busy).chain(self.client.next_wakeup()).chain(self.elector.next_wakeup()).min()
    }

    fn crash(&mut self, _lose_unsynced: bool) {
        self.client = self.client.restarted();
        self.elector = self.elector.restarted();
        self.states = vec![ControllerState::default(); CONTROLLERS.len()];
        self.calls.clear();
        self.resumed_at = None;
        self.must_check_ranges = false;
    }

    fn wipe(&mut self) {}
}

impl Daemon for ControllerManager {
    fn configure(&mut self, invocation: &Invocation) -> Result<(), String> {
        self.version = invocation.release_or(&self.version);
        self.serving = invocation.serving(PORT);
        self.elector.configure(LEASE, invocation.switch("leader-elect") != Some(false));
        self.is_on = options::controllers(invocation)?;
        self.uses_accounts = invocation.switch("use-service-account-credentials") == Some(true);
        for (is_on, controller) in self.is_on.iter_mut().zip(CONTROLLERS) {
            let needs_key = std::ptr::eq(*controller, &tokens::CONTROLLER);
            *is_on &= !needs_key || invocation.given("service-account-private-key-file").is_some();
        }
        self.ranges = options::Ranges::new(invocation)?;
        self.monitoring = options::Monitoring::new(invocation);
        self.client.configure(invocation, invocation.flag("kubeconfig"))?;
        self.trust = options::Trust::new(invocation)?;
        Ok(())
    }

    fn on_listener(&mut self, process: NodeId, listener: &Arc<Listener>) {
        self.client.on_listener(process, listener);
    }

    fn log(&mut self) -> Option<&mut Log> {
        Some(&mut self.log)
    }

    fn decisions(&self, inquiry: &Inquiry) -> Option<Decisions> {
        let loops = options::controller_names().zip(&self.is_on).zip(decisions::report(&self.passes, inquiry));
        let loops = loops.map(|((name, is_on), pass)| ControlLoop { name: name.into(), is_enabled: *is_on, pass });
        let monitor = CONTROLLERS.iter().position(|controller| std::ptr::eq(*controller, &nodes::LIFECYCLE))?;

        Some(Decisions::Controllers(ControlLoops {
            is_leader: self.is_leader(),
            loops: loops.collect(),
            heartbeats: nodes::heartbeats(&self.client, &self.states[monitor].memory),
            grace_period: self.monitoring.grace.0,
        }))
    }

    fn listed_at(&self) -> Option<Time> {
        self.client.listed_at()
    }

    fn summary(&self) -> Summary {
        Summary::of(&self.log).with_watches(&self.client)
    }
}
