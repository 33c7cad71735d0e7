//! The process: watches pods and nodes, schedules one pod after another, and binds them.

use crate::cycle::{Outcome, find};
use crate::decisions::{Cycles, begin_cycle, name_of};
use crate::devices::Allocating;
use crate::filters::{Hint, Plugin, UnboundClaim, Volumes};
use crate::nodes::Nodes;
use crate::preempt::{Preemption, preempt_pods};
use crate::profiles::{Profile, Profiles};
use crate::queue::{Queue, QueuedPodInfo};
use json::{Value, json};
use kube_api::kinds::NOTE_LIMIT;
use kube_api::{Object, Patch, Status, User, Verb};
use kube_runtime::Clock;
use kube_runtime::Invocation;
use kube_runtime::Log;
use kube_runtime::client::volumes::{
    SELECTED_NODE, claims as claims_of, class, ephemeral_claim, fits, is_for, is_for_one_pod, is_free, taken,
};
use kube_runtime::client::{
    Change, Client, Election, Elector, EventSpec, Key, Notification, Out, Rate, Settings, key, kinds,
};
use kube_runtime::connection::Listener;
use kube_runtime::decisions::Inquiry;
use kube_runtime::{Daemon, Summary};
use kube_runtime::{Msg, Note};
use kube_types::{Typed, non_empty};
use protocol::decisions::{Decisions, Placement, Scheduling};
use sim::{Actor, Input, NodeId, Time};
use sorted::{SortedMap, SortedSet};
use std::sync::Arc;

/// The configuration of the scheduler.
#[derive(Clone, Debug)]
pub struct Config {
    pub server: NodeId,
    /// The server's address, as in messages.
    pub address: String,
    /// The Unix time at which the simulation starts, in seconds.
    pub epoch: u64,
    /// The name of its machine.
    pub host: String,
    /// The rate limit; by default, 50 requests per second with bursts of 100.
    pub rate: Option<Rate>,
}

impl Config {
    /// Creates a configuration with the defaults of the real program.
    pub fn new(server: NodeId, epoch: u64, host: impl Into<String>) -> Self {
        let (address, rate) =
            (kube_runtime::addresses::API_SERVER_ADDRESS.into(), Some(Rate { per_second: 50, burst: 100 }));
        Self { server, address, epoch, host: host.into(), rate }
    }
}

/// The purpose of a call.
#[derive(Clone, Debug)]
pub(super) enum Call {
    /// Binds a pod to a node.
    Bind(Object, String),
    /// Marks a victim of a preemption, which is deleted next.
    Evict(Object),
    /// Writes a ResourceClaim of the pod with this uid.
    Claim(String),
    Nothing,
}

/// kube-scheduler.
#[derive(Clone, Debug)]
pub struct Scheduler {
    pub(super) client: Client,
    elector: Elector,
    pub(super) queue: Queue,
    pub(super) nodes: Nodes,
    pub(super) calls: SortedMap<u64, Call>,
    /// The uids of the pods that are being bound.
    pub(super) assumed: SortedSet<String>,
    /// The pods whose devices are being allocated, by uid.
    pub(super) allocating: SortedMap<String, Allocating>,
    /// The node at which the next search begins, if not all nodes are checked.
    first: usize,
    profiles: Arc<Profiles>,
    /// The version of its image, and the address in its log on which it listens.
    version: String,
    serving: String,
    log: Log,
    pub(super) cycles: Cycles,
}

/// The port on which it serves (`--secure-port`).
const PORT: u16 = 10_259;

impl Scheduler {
    pub fn new(config: Config) -> Self {
        let user = User::new("system:kube-scheduler", Vec::new());
        let client = Client::new(Settings {
            server: config.server,
            address: config.address.into(),
            user: Arc::new(user),
            agent: "kube-scheduler".into(),
            host: config.host.into(),
            clock: Clock { epoch: config.epoch },
            rate: config.rate,
        });
        Self {
            client,
            elector: Elector::new("kube-scheduler", ("server.go:341", "\"Leaderelection lost\"")),
            queue: Queue::default(),
            nodes: Nodes::default(),
            calls: SortedMap::new(),
            assumed: SortedSet::new(),
            allocating: SortedMap::new(),
            first: 0,
            profiles: Arc::default(),
            version: kube_api::RELEASE.into(),
            serving: Invocation::default().serving(PORT),
            log: Log::new(Clock { epoch: config.epoch }),
            cycles: Cycles::default(),
        }
    }

    /// Whether it is the leader.
    pub fn is_leader(&self) -> bool {
        self.elector.is_leader()
    }

    /// The profile for a pod, if this scheduler has one with that name.
    fn profile(&self, pod: &Object) -> Option<&Profile> {
        self.profiles.find(pod.as_pod().spec().scheduler_name())
    }

    fn start_informers(&mut self, now: Time, out: &mut Out) {
        let storage = [kinds::CLAIMS, kinds::VOLUMES, kinds::STORAGE_CLASSES];
        for kind in [kinds::NODES, kinds::PODS, kinds::NAMESPACES, kinds::DISRUPTION_BUDGETS].into_iter().chain(storage)
        {
            self.client.watch(now, kind, "", out);
        }
    }

    /// Records an event about a pod, with the name of the pod's profile.
    fn record_event(&mut self, now: Time, mut event: EventSpec, of: &Object, action: &'static str, out: &mut Out) {
        event.component = of.as_pod().spec().scheduler_name().to_owned().into();
        event.action = action.into();
        // The API server refuses longer ones (`truncateMessage`).
        if event.message.len() > NOTE_LIMIT {
            event.message.truncate(event.message.floor_char_boundary(NOTE_LIMIT - " ...".len()));
            event.message.push_str(" ...");
        }
        self.client.record_event(now, event, out);
    }

    fn handle_notification(&mut self, now: Time, notification: Notification, out: &mut Out) {
        match notification {
            Notification::Changed(change) if *self.client.kind(change.kind) == kinds::PODS => {
                self.pod_changed(now, &change, out)
            }
            Notification::Changed(change) if *self.client.kind(change.kind) == kinds::NODES => {
                self.node_changed(now, &change)
            }
            Notification::Changed(change) if *self.client.kind(change.kind) == kinds::NAMESPACES => {
                self.namespace_changed(change)
            }
            // Budgets are only read for a preemption.
            Notification::Changed(change) if *self.client.kind(change.kind) == kinds::DISRUPTION_BUDGETS => {}
            Notification::Changed(_) => self.queue.retry_pods(now, Hint::Claim),
            Notification::Answer { id, result } => {
                match self.elector.handle_response(now, id, &result, &mut self.client, &mut self.log, out) {
                    Some(Election::Won) => self.start_informers(now, out),
                    Some(Election::Same) => {}
                    None => self.handle_response(now, id, result, out),
                }
            }
        }
    }

    fn pod_changed(&mut self, now: Time, change: &Change, out: &mut Out) {
        let Some(object) = change.object() else { return };
        let place = key(object);
        let is_done = |pod: &Object| matches!(pod.as_pod().status().phase(), "Succeeded" | "Failed");
        let runs = |pod: &Option<Object>| {
            pod.as_ref().is_some_and(|pod| !pod.as_pod().spec().node_name().is_empty() && !is_done(pod))
        };
        match &change.new {
            Some(pod) if runs(&change.new) => {
                self.queue.remove(&place);
                self.nodes.forget_nominated(&place);
                self.nodes.place(pod, pod.as_pod().spec().node_name());
                let has_new_labels = |old: &Object| old.label_map() != pod.label_map();
                if !runs(&change.old) || change.old.as_ref().is_some_and(has_new_labels) {
                    self.queue.retry_pods(now, Hint::PodPlaced);
                }
            }
            Some(pod) if pod.as_pod().spec().node_name().is_empty() && !is_done(pod) && !pod.is_terminating() => {
                let is_ours = self.profile(pod).is_some() && pod.as_pod().spec().scheduling_gates().is_empty();
                let nominated = pod.as_pod().status().nominated_node_name();
                if is_ours && !nominated.is_empty() {
                    self.nodes.nominate(pod, nominated);
                }
                if is_ours && !self.assumed.contains(pod.uid()) {
                    self.queue.add(now, pod, out.cause());
                    self.claims_changed(now, change, pod, out);
                }
            }
            _ => {
                self.queue.remove(&place);
                self.nodes.forget_nominated(&place);
                let was_placed = self.nodes.remove(&place);
                if was_placed || runs(&change.old) {
                    self.queue.retry_pods(now, Hint::PodGone);
                }
            }
        }
    }

    fn namespace_changed(&mut self, change: Change) {
        let known = &mut self.nodes.namespaces.0;
        match (change.old, change.new) {
            (_, Some(new)) => known.insert(new.name().to_owned(), new),
            (old, None) => old.and_then(|old| known.remove(old.name())),
        };
    }

    fn node_changed(&mut self, now: Time, change: &Change) {
        let Some(node) = &change.new else {
            if let Some(old) = &change.old {
                self.nodes.remove_node(old.name());
            }
            return;
        };
        self.nodes.put_node(node);
        let Some(old) = &change.old else { return self.queue.retry_pods(now, Hint::NodeAdded) };
        let (old, new) = (old.as_node(), node.as_node());
        if old.metadata().labels() != new.metadata().labels() {
            self.queue.retry_pods(now, Hint::NodeLabels);
        }
        if old.spec().taints() != new.spec().taints() || old.spec().unschedulable() != new.spec().unschedulable() {
            self.queue.retry_pods(now, Hint::NodeTaints);
        }
        if old.status().allocatable() != new.status().allocatable() {
            self.queue.retry_pods(now, Hint::NodeResources);
        }
    }

    /// Schedules the pods that are due.
    fn schedule(&mut self, now: Time, out: &mut Out) {
        if !self.is_leader() || !self.client.synced() {
            return;
        }
        while let Some(QueuedPodInfo { pod, cause, .. }) = self.queue.pop(now) {
            out.with_cause(cause, |out| self.schedule_pod(now, &pod, out));
        }
    }

    fn schedule_pod(&mut self, now: Time, pod: &Object, out: &mut Out) {
        // A pod whose volumes were being bound is not in its own way.
        self.nodes.remove(&key(pod));

        let mut volumes = match self.volumes(pod) {
            Ok(volumes) => volumes,
            Err(message) => {
                self.cycles.add_blocked(now, pod, &message);
                return self.handle_failure(now, pod, message, SortedSet::from([Plugin::VolumeBinding]), None, out);
            }
        };
        if !pod.as_pod().spec().resource_claims().is_empty() {
            let Some(devices) = self.devices(now, pod, out) else { return };
            volumes.devices = Some(Arc::new(devices));
        }
        let profiles = Arc::clone(&self.profiles);
        let Some(profile) = profiles.find(pod.as_pod().spec().scheduler_name()) else { return };
        let mut cycle = begin_cycle(now, pod);
        let (outcome, why) = find(pod, &self.nodes, &volumes, profile, &mut self.first, out.random(), &mut cycle);
        let name = format!("{}/{}", pod.namespace(), pod.name());
        out.note(Note::Decision(format!("{name}: {why}")));
        self.cycles.add(cycle);
        match outcome {
            Outcome::Fits { node } if !volumes.waiting.is_empty() => self.bind_volumes(now, pod, &node, &volumes, out),
            Outcome::Fits { node } => match &volumes.devices {
                Some(devices) => self.reserve_devices(now, pod, node, devices, out),
                None => self.bind(now, pod, node, out),
            },
            Outcome::Unschedulable { message, by, may_preempt } => {
                if self.nodes.len() == 0 {
                    return self.handle_failure(now, pod, message, by, None, out);
                }
                let budgets: Vec<&Object> = self.client.cache(&kinds::DISRUPTION_BUDGETS).all().collect();
                match preempt_pods(pod, &self.nodes, &volumes, profile, &may_preempt, &budgets) {
                    Preemption::Made { node, victims } => {
                        let names = victims.iter().map(|pod| (name_of(pod), crate::preempt::priority(pod))).collect();
                        self.cycles.conclude(pod, Placement::Preempts { node: node.clone(), victims: names });
                        self.evict(now, pod, &node, victims, out);
                        self.nodes.nominate(pod, &node);
                        self.handle_failure(now, pod, message, by, Some(node), out);
                    }
                    Preemption::None(why) => {
                        let claims = if volumes.devices.is_some() {
                            "still not schedulable"
                        } else {
                            "no new claims to deallocate"
                        };
                        let message = format!("{message} {claims}, preemption: {why}");
                        self.handle_failure(now, pod, message, by, None, out);
                    }
                }
            }
        }
    }

    /// The volumes of a pod's claims. A pod with a claim that does not exist cannot be scheduled.
    fn volumes(&self, pod: &Object) -> Result<Volumes, String> {
        let (claims, volumes) = (self.client.cache(&kinds::CLAIMS), self.client.cache(&kinds::VOLUMES));
        let mut found = Volumes::default();
        let count = self.nodes.len();
        for name in claims_of(pod) {
            let Some(claim) = claims.get(pod.namespace(), &name) else {
                // The claim of an ephemeral volume does not exist before its pod.
                let mut own = pod.as_pod().spec().volumes().iter();
                let is_ephemeral = own.any(|volume| ephemeral_claim(pod, volume.json()).as_ref() == Some(&name));
                let why = match is_ephemeral {
                    true => format!(
                        "waiting for ephemeral volume controller to create the persistentvolumeclaim \"{name}\""
                    ),
                    false => format!("persistentvolumeclaim \"{name}\" not found"),
                };
                return Err(format!("0/{count} nodes are available: {why}. not found"));
            };
            if is_for_one_pod(claim) {
                let uses =
                    |other: &&Object| other.namespace() == pod.namespace() && claims_of(other).any(|one| one == name);
                for node in self.nodes.all() {
                    found.holders.extend(node.pods().filter(uses).map(|other| (node.name().to_owned(), key(other))));
                }
            }
            let class = self.client.cache(&kinds::STORAGE_CLASSES).get("", class(claim));
            if claim.as_persistent_volume_claim().status().phase() == "Bound" {
                found.bound.extend(volumes.get("", claim.as_persistent_volume_claim().spec().volume_name()).cloned());
            } else if let Some(class) =
                class.filter(|class| class.as_storage_class().volume_binding_mode() == Some("WaitForFirstConsumer"))
            {
                // A volume that the claim names, or that is reserved for it, is its only candidate.
                let named = claim.as_persistent_volume_claim().spec().volume_name();
                let reserved = volumes.get("", named).or_else(|| volumes.all().find(|volume| is_for(volume, claim)));
                let has_choice = reserved.is_none() && named.is_empty();
                let free = volumes.all().filter(|volume| has_choice && is_free(volume) && fits(claim, volume));
                found.waiting.push(UnboundClaim {
                    claim: claim.clone(),
                    volumes: free.chain(reserved).cloned().collect(),
                    is_provisioned: has_choice
                        && class.as_storage_class().provisioner() != "kubernetes.io/no-provisioner",
                });
            } else {
                let why = "pod has unbound immediate PersistentVolumeClaims. not found";
                return Err(format!("0/{count} nodes are available: {why}"));
            }
        }
        Ok(found)
    }

    /// First binds the claims to volumes on the node. The pod is assumed to be there, and is scheduled again afterwards.
    fn bind_volumes(&mut self, now: Time, pod: &Object, node: &str, volumes: &Volumes, out: &mut Out) {
        let chosen = self.nodes.get(node).and_then(|node| volumes.choose(&node.object)).unwrap_or_default();
        for (claim, volume) in chosen {
            let request = match volume {
                // The controller completes this binding.
                Some(volume)
                    if !is_free(volume) || claim.as_persistent_volume_claim().spec().volume_name() == volume.name() =>
                {
                    continue;
                }
                Some(volume) => kinds::VOLUMES.update(taken(volume, claim)),
                None => {
                    let patch = json!({ "metadata": { "annotations": { SELECTED_NODE: node } } });
                    kinds::CLAIMS.patch(Patch::Merge, claim.namespace(), claim.name(), patch)
                }
            };
            let id = self.client.call(now, request, out);
            self.cycles.add_volume_call(id, pod);
            self.calls.insert(id, Call::Nothing);
        }

        self.assume(now, pod, node);
        self.queue.add_unschedulable(now, key(pod), SortedSet::from([Plugin::VolumeBinding]));
    }

    /// Counts a pod on its node before the API server knows of that.
    fn assume(&mut self, now: Time, pod: &Object, node: &str) {
        let assumed = pod.edit(|pod| pod["spec"]["nodeName"] = node.into());
        self.nodes.place(&assumed, node);
        self.queue.retry_pods(now, Hint::PodPlaced);
    }

    pub(super) fn bind(&mut self, now: Time, pod: &Object, node: String, out: &mut Out) {
        self.assume(now, pod, &node);
        let mut request = kinds::PODS.request(Verb::Create, pod.namespace(), pod.name());
        request.subresource = "binding".into();
        request.body = Some(
            json!({ "kind": "Binding", "apiVersion": "v1",
                "metadata": { "name": pod.name(), "namespace": pod.namespace(), "uid": pod.uid() },
                "target": { "kind": "Node", "name": node } })
            .into(),
        );
        let id = self.client.call(now, request, out);
        self.assumed.insert(pod.uid().to_owned());
        self.calls.insert(id, Call::Bind(pod.clone(), node));
    }

    pub(super) fn handle_failure(
        &mut self,
        now: Time,
        pod: &Object,
        message: String,
        by: SortedSet<Plugin>,
        nominated: Option<String>,
        out: &mut Out,
    ) {
        self.queue.add_unschedulable(now, key(pod), by);
        let event = EventSpec::warning(pod, "", "FailedScheduling", message.as_str());
        self.record_event(now, event, pod, "Scheduling", out);
        let text = format!("\"Unable to schedule pod; no fit; waiting\" pod=\"{}\" err={message:?}", key(pod));
        self.log.info(now, "schedule_one.go:1117", &text);
        let old = pod.as_pod().status().conditions().iter().find(|condition| condition.r#type() == "PodScheduled");
        let is_same = old.is_some_and(|old| old.status() == "False" && old.message() == message.as_str());
        if is_same && nominated.is_none() {
            return;
        }
        let since =
            old.filter(|old| old.status() == "False").map(|old| Value::from(non_empty(old.last_transition_time())));
        let mut condition = json!({ "type": "PodScheduled" });
        if let generation @ 1.. = pod.object_meta().generation() {
            condition["observedGeneration"] = generation.into();
        }
        condition["status"] = "False".into();
        condition["lastProbeTime"] = Value::Null;
        condition["lastTransitionTime"] = since.unwrap_or_else(|| self.client.clock().stamp(now).into());
        condition["reason"] = "Unschedulable".into();
        condition["message"] = message.into();
        let mut status = json!({ "conditions": [condition] });
        if let Some(node) = nominated {
            status["nominatedNodeName"] = node.into();
        }
        self.patch_status(now, pod, status, Call::Nothing, out);
    }

    fn patch_status(&mut self, now: Time, pod: &Object, status: Value, then: Call, out: &mut Out) {
        let patch = json!({ "status": status });
        let mut request = kinds::PODS.patch(Patch::Strategic, pod.namespace(), pod.name(), patch);
        request.subresource = "status".into();
        let id = self.client.call(now, request, out);
        self.calls.insert(id, then);
    }

    /// Marks the victims of a preemption. Each is deleted after it was marked.
    fn evict(&mut self, now: Time, pod: &Object, node: &str, victims: Vec<Object>, out: &mut Out) {
        for victim in victims.into_iter().filter(|victim| !victim.is_terminating()) {
            let event =
                EventSpec::normal(&victim, "", "Preempted", format!("Preempted by pod {} on node {node}", pod.uid()));
            self.record_event(now, event, pod, "Preempting", out);
            let message =
                format!("{}: preempting to accommodate a higher priority pod", pod.as_pod().spec().scheduler_name());
            let condition = json!({ "type": "DisruptionTarget", "status": "True", "lastProbeTime": null,
                "lastTransitionTime": self.client.clock().stamp(now), "reason": "PreemptionByScheduler", "message": message });
            self.patch_status(now, &victim.clone(), json!({ "conditions": [condition] }), Call::Evict(victim), out);
        }
    }

    pub(super) fn handle_response(&mut self, now: Time, id: u64, result: Result<Object, Status>, out: &mut Out) {
        let then = self.calls.remove(&id);
        if let Some(Call::Bind(pod, _)) = &then {
            self.assumed.remove(pod.uid());
        }
        match (then, result) {
            (Some(Call::Bind(pod, node)), Ok(_)) => {
                self.cycles.conclude(&pod, Placement::Bound);
                self.queue.remove(&key(&pod));
                let message = format!("Successfully assigned {}/{} to {node}", pod.namespace(), pod.name());
                let text = format!("\"Successfully bound pod to node\" pod=\"{}\" node={node:?}", key(&pod));
                self.log.info(now, "schedule_one.go:346", &text);
                self.record_event(now, EventSpec::normal(&pod, "", "Scheduled", message), &pod, "Binding", out);
            }
            (Some(Call::Bind(pod, _)), Err(status)) => {
                self.cycles.conclude(&pod, Placement::BindingFailed(status.message.clone()));
                let place: Key = key(&pod);
                let is_known = self.client.cache(&kinds::PODS).by_key(&place).is_some_and(|one| one.uid() == pod.uid());
                self.nodes.remove(&place);
                if status.reason.code() == 404 || !is_known {
                    return self.queue.remove(&place);
                }
                let text = format!("\"Failed to bind pod\" pod=\"{place}\" err={:?}", status.message);
                self.log.error(now, "schedule_one.go:1002", &text);
                let event = EventSpec::warning(&pod, "", "FailedScheduling", status.message.as_str());
                self.record_event(now, event, &pod, "Binding", out);
                self.queue.add_backoff(now, place);
            }
            (Some(Call::Claim(uid)), result) => self.claim_written(now, &uid, result, out),
            (Some(Call::Evict(victim)), Ok(_)) => {
                let id = self.client.call(now, kinds::PODS.delete(&victim), out);
                self.calls.insert(id, Call::Nothing);
            }
            _ => {}
        }
    }
}

impl Actor for Scheduler {
    type Msg = Msg;
    type Note = Note;

    fn handle(&mut self, now: Time, input: Input<Msg>, out: &mut Out) {
        match &input {
            Input::Start => {
                self.log.info(
                    now,
                    "server.go:176",
                    &format!("\"Starting Kubernetes Scheduler\" version={:?}", self.version),
                );
                self.log.info(now, "secure_serving.go:211", &self.serving);
                if self.elector.start(now, &mut self.client, &mut self.log, out) == Election::Won {
                    self.start_informers(now, out);
                }
            }
            // Unlike the controller manager, it sets `ReleaseOnCancel` (`cmd/kube-scheduler/app/options/options.go`).
            Input::Stop => {
                self.elector.release(now, &mut self.client, out);
                out.exit(0);
            }
            _ => {}
        }
        for notification in self.client.handle(now, &input, out) {
            self.handle_notification(now, notification, out);
        }
        self.client.log_forbidden_watch(now, &mut self.log);
        self.elector.tick(now, &mut self.client, &mut self.log, out);
        self.schedule(now, out);
    }

    fn next_wakeup(&self) -> Option<Time> {
        let queue = self.queue.next_wakeup();
        queue.into_iter().chain(self.client.next_wakeup()).chain(self.elector.next_wakeup()).min()
    }

    fn crash(&mut self, _lose_unsynced: bool) {
        self.client = self.client.restarted();
        self.elector = self.elector.restarted();
        self.queue = Queue::default();
        self.nodes = Nodes::default();
        self.calls.clear();
        self.assumed.clear();
        self.allocating.clear();
    }

    fn wipe(&mut self) {}
}

impl Daemon for Scheduler {
    fn configure(&mut self, invocation: &Invocation) -> Result<(), String> {
        self.profiles = Profiles::read(invocation)?.into();
        self.client.configure(invocation, self.profiles.kubeconfig.as_deref())?;
        self.elector.configure(self.profiles.lease.clone(), self.profiles.elects);
        self.version = invocation.release_or(&self.version);
        self.serving = invocation.serving(PORT);
        Ok(())
    }

    fn on_listener(&mut self, process: NodeId, listener: &Arc<Listener>) {
        self.client.on_listener(process, listener);
    }

    fn listed_at(&self) -> Option<Time> {
        self.client.listed_at()
    }

    fn summary(&self) -> Summary {
        Summary::of(&self.log).with_watches(&self.client)
    }

    fn decisions(&self, inquiry: &Inquiry) -> Option<Decisions> {
        let cycles = self.cycles.report(inquiry);
        Some(Decisions::Scheduler(Scheduling { is_leader: self.is_leader(), queue: self.queue.lengths(), cycles }))
    }

    fn log(&mut self) -> Option<&mut Log> {
        Some(&mut self.log)
    }
}
