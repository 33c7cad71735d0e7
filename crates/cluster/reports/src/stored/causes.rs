//! The cause of a pod's trouble in a few words, read from its status and its events. "Why?" follows it further.

use container_api::Missing;
use etcd::store::Store;
use json::Value;
use kube_api::{Object, quantity};
use kube_runtime::client::pods::{condition, is};
use protocol::{CauseKind, PodCause};
use world::cluster::registry::{object, read_at};

/// The most pods whose events are read at once. The others have the cause that their status gives.
pub(crate) const EVENT_READERS_MAX: usize = 200;
/// After this many events about a pod, its kubelet drops most further ones.
const EVENT_BURST: i64 = 25;
/// The most characters of a name in a cause.
const NAME_MAX: usize = 24;

/// What parts of a scheduler's message mean, apart from a lack of resources. Taints come last, because the control plane
/// nearly always has one.
const OBSTACLES: [(&str, CauseKind, &str); 13] = [
    ("unbound immediate", CauseKind::Volume, "its claim is not bound"),
    ("is being deleted", CauseKind::Volume, "its claim is being deleted"),
    ("ReadWriteOncePod", CauseKind::Volume, "another pod uses its claim"),
    ("available persistent volumes", CauseKind::Volume, "no volume fits its claim"),
    ("PersistentVolume's node affinity", CauseKind::Volume, "no suitable node has its volume"),
    ("Too many pods", CauseKind::NoRoom, "no node has room for another pod"),
    ("free ports", CauseKind::NoNode, "its host port is taken"),
    ("anti-affinity", CauseKind::NoNode, "anti-affinity leaves no node"),
    ("pod affinity", CauseKind::NoNode, "no node has the pods it must join"),
    ("topology spread", CauseKind::NoNode, "its spread constraint leaves no node"),
    ("node affinity/selector", CauseKind::NoNode, "no open node has the labels it wants"),
    ("were unschedulable", CauseKind::NoNode, "the nodes are cordoned or tainted"),
    ("untolerated taint", CauseKind::NoNode, "it tolerates no node's taints"),
];

/// The cause of one version of a pod, which follows the pod's events.
#[derive(Clone, Default)]
pub(crate) struct Diagnosis {
    pub cause: Option<PodCause>,
    /// The pod, if its events can say more than its status.
    pod: Option<Object>,
    /// The revision of the latest event that was read.
    read: i64,
}

impl PartialEq for Diagnosis {
    fn eq(&self, other: &Self) -> bool {
        self.cause == other.cause
    }
}

impl Diagnosis {
    pub fn of(pod: &Object) -> Self {
        let cause = cause(pod, &[]);
        let needs_events = match cause.as_ref().map(|cause| cause.kind) {
            Some(CauseKind::Exit | CauseKind::Readiness | CauseKind::Restarted) => true,
            Some(_) => false,
            None => pod.text("/status/phase") == "Pending",
        };
        Self { cause, pod: needs_events.then(|| pod.clone()), read: 0 }
    }

    pub fn needs_events(&self) -> bool {
        self.pod.is_some()
    }

    /// Reads the pod's events at a revision, or the present ones for 0. Returns whether the cause has changed.
    pub fn refresh(&mut self, store: &Store, revision: i64) -> bool {
        let Some(pod) = &self.pod else { return false };
        let folder = format!("/registry/events/{}/{}.", pod.namespace(), pod.name());
        let (mut stored, _) = read_at(store, &folder, 0, revision);
        let latest = stored.iter().map(|event| event.mod_revision).max().unwrap_or(0);
        if latest <= self.read {
            return false;
        }
        self.read = latest;

        stored.sort_by_key(|event| event.mod_revision);
        let events = stored.iter().filter_map(|event| object(&event.value));
        let events: Vec<Object> = events.filter(|event| event.text("/involvedObject/uid") == pod.uid()).collect();
        let cause = cause(pod, &events);
        std::mem::replace(&mut self.cause, cause) != self.cause
    }
}

pub(crate) fn because(kind: CauseKind, words: impl Into<String>) -> PodCause {
    PodCause { kind, words: words.into() }
}

/// The events are oldest first.
fn cause(pod: &Object, events: &[Object]) -> Option<PodCause> {
    let phase = pod.text("/status/phase");
    if pod.is_terminating() || phase == "Succeeded" {
        return None;
    }
    if phase == "Failed" && !pod.text("/status/reason").is_empty() {
        return Some(ended_by_kubelet(pod));
    }
    if pod.text("/spec/nodeName").is_empty() {
        return Some(unscheduled(pod));
    }

    let containers: Vec<Container> = containers(pod, events).collect();
    if containers.is_empty() {
        return Some(because(CauseKind::Unclaimed, "no kubelet has reported on it yet"));
    }
    if is(pod, "Ready") {
        return containers.iter().filter(|container| !container.is_init).find_map(Container::last_restart);
    }
    containers.iter().find_map(Container::trouble).or_else(|| match phase {
        "Pending" if containers.iter().all(Container::awaits_first_start) => unprepared(events),
        "Running" => unready(pod),
        _ => None,
    })
}

fn ended_by_kubelet(pod: &Object) -> PodCause {
    let message = pod.text("/status/message");
    let words = match (pod.text("/status/reason"), between(message, "low on resource: ", ".")) {
        ("Evicted", Some(resource)) => format!("evicted: its node was low on {resource}"),
        ("Evicted", None) if message.contains("exceed") => "evicted: it used too much storage".into(),
        ("Evicted", None) => "evicted by its kubelet".into(),
        ("DeadlineExceeded", _) => "it ran past its deadline".into(),
        (reason, _) => format!("its kubelet gave it up: {}", short(reason)),
    };
    because(CauseKind::Evicted, words)
}

fn unscheduled(pod: &Object) -> PodCause {
    if !pod.list("/spec/schedulingGates").is_empty() {
        return because(CauseKind::NoNode, "a scheduling gate holds it back");
    }
    let message = condition(pod, "PodScheduled").map_or("", |condition| condition["message"].text());
    // The rest is about preemption.
    let reasons = message.split(". ").next().unwrap_or_default();

    if reasons.is_empty() {
        return because(CauseKind::Unseen, "no scheduler has looked at it yet");
    }
    if let Some(claim) = between(reasons, "persistentvolumeclaim \"", "\" not found") {
        return because(CauseKind::Volume, format!("the claim {} is missing", short(claim)));
    }
    if let Some(resource) = between(reasons, "Insufficient ", ",") {
        let amount = requested(pod, resource.trim_end_matches('.'));
        // Nodes that fail an earlier filter, such as a selector, may well have that much.
        let is_narrowed = ["selector", "unschedulable"].iter().any(|words| reasons.contains(words));
        let nodes = if is_narrowed { "suitable node" } else { "node" };
        return because(CauseKind::NoRoom, format!("no {nodes} has {amount} free"));
    }
    match OBSTACLES.iter().find(|(words, ..)| reasons.contains(words)) {
        Some((_, kind, words)) => because(*kind, *words),
        None if reasons.starts_with("no nodes available") => because(CauseKind::NoNode, "the cluster has no node"),
        None => because(CauseKind::NoNode, "no node passes the scheduler's filters"),
    }
}

/// What a pod requests of a resource: `64 CPUs`, `2Gi of memory`.
fn requested(pod: &Object, resource: &str) -> String {
    let request = |of: &Value| i128::from(quantity::milli_of(&of["resources"]["requests"][resource]));
    let (sidecars, initial): (Vec<&Value>, _) = pod.list("/spec/initContainers").iter().partition(|it| is_sidecar(it));
    let running: i128 = pod.list("/spec/containers").iter().chain(sidecars).map(request).sum();
    let milli = initial.into_iter().chain([&pod["spec"]]).map(request).fold(running, i128::max);

    match (resource, quantity::show(resource, milli)) {
        ("cpu", amount) if milli > 1_000 && milli % 1_000 == 0 => format!("{amount} CPUs"),
        ("cpu", amount) => format!("{amount} CPU"),
        (_, amount) => format!("{amount} of {}", short(resource)),
    }
}

/// Why a pod has no sandbox yet, according to its latest warning.
fn unprepared(events: &[Object]) -> Option<PodCause> {
    let last = events.iter().rfind(|event| !matches!(event.text("/reason"), "Scheduled" | "FailedScheduling"))?;
    let message = last.text("/message");

    match last.text("/reason") {
        "FailedMount" => missing_source(message).or(Some(because(CauseKind::Volume, "a volume cannot be mounted"))),
        "FailedAttachVolume" => Some(because(CauseKind::Volume, "a volume cannot be attached")),
        "NetworkNotReady" => Some(because(CauseKind::Start, "its node has no pod network")),
        "FailedCreatePodSandBox" => Some(because(CauseKind::Start, "its sandbox cannot be created")),
        _ => None,
    }
}

/// A pod that is not ready although nothing is wrong with its containers.
fn unready(pod: &Object) -> Option<PodCause> {
    if condition(pod, "Ready")?["reason"] == "ReadinessGatesNotReady" {
        return Some(because(CauseKind::Readiness, "a readiness gate is not open"));
    }
    // Only the node controller makes these two differ.
    is(pod, "ContainersReady").then(|| because(CauseKind::NodeLost, "its node is not ready"))
}

/// Reads a kubelet's message about a ConfigMap or a Secret.
fn missing_source(message: &str) -> Option<PodCause> {
    let words = ["ConfigMap", "Secret"].into_iter().find_map(|kind| {
        let lowercase = kind.to_lowercase();
        if let Some(name) = between(message, &format!("{lowercase} \""), "\" not found") {
            return Some(format!("the {kind} {} is missing", short(name)));
        }
        let key = between(message, "find key ", " ").or_else(|| between(message, " key: ", " "))?;
        let is_about_kind = message.contains(&format!(" in {kind} ")) || message.contains(&format!(" {lowercase} "));
        is_about_kind.then(|| format!("a {kind} lacks the key {}", short(key)))
    });
    Some(because(CauseKind::Configuration, words?))
}

/// A container that its kubelet has reported on.
struct Container<'a> {
    spec: &'a Value,
    status: &'a Value,
    events: &'a [Object],
    /// Whether it has to end before the next one starts.
    is_init: bool,
    /// Whether it is started again even after a success.
    runs_forever: bool,
}

fn is_sidecar(container: &Value) -> bool {
    container["restartPolicy"] == "Always"
}

/// The containers in the order in which they start.
fn containers<'a>(pod: &'a Object, events: &'a [Object]) -> impl Iterator<Item = Container<'a>> {
    let lists = [("initContainers", "initContainerStatuses"), ("containers", "containerStatuses")];

    lists.into_iter().flat_map(move |(specs, statuses)| {
        pod["spec"][specs].items().iter().filter_map(move |spec| {
            let status = pod["status"][statuses].items().iter().find(|status| status["name"] == spec["name"])?;
            let is_init = specs == "initContainers" && !is_sidecar(spec);
            let runs_forever = !is_init && (is_sidecar(spec) || pod.text("/spec/restartPolicy") == "Always");
            Some(Container { spec, status, events, is_init, runs_forever })
        })
    })
}

impl Container<'_> {
    fn awaits_first_start(&self) -> bool {
        matches!(self.status.at("/state/waiting/reason").text(), "ContainerCreating" | "PodInitializing")
    }

    fn trouble(&self) -> Option<PodCause> {
        let state = &self.status["state"];
        if let Some(end) = state.get("terminated") {
            return (self.runs_forever || end["exitCode"].as_i64() != Some(0)).then(|| self.ending(end));
        }
        if state.get("running").is_some() {
            return self.running();
        }

        let message = state.at("/waiting/message").text();
        match state.at("/waiting/reason").text() {
            "" | "ContainerCreating" | "PodInitializing" => None,
            "CrashLoopBackOff" => Some(self.ending(self.status.at("/lastState/terminated"))),
            "ErrImagePull" | "ImagePullBackOff" => Some(because(CauseKind::Image, self.pull_failure(message))),
            "ErrImageNeverPull" => Some(because(CauseKind::Image, "image is not on its node")),
            "InvalidImageName" => Some(because(CauseKind::Image, "image name is invalid")),
            _ if message.contains("runAsNonRoot") => Some(because(CauseKind::Start, "it must not run as root")),
            _ => missing_source(message).or(Some(because(CauseKind::Start, "its container cannot be started"))),
        }
    }

    fn pull_failure(&self, message: &str) -> &'static str {
        match container_api::look_up(self.spec["image"].text()) {
            _ if message.ends_with(": not found") => "image not found",
            _ if message.contains("pull access denied") => "image not found, or private",
            Err(Missing::Registry(_)) => "image registry not found",
            Err(Missing::Repository | Missing::Tag) => "image not found",
            Ok(_) => "image cannot be pulled",
        }
    }

    fn running(&self) -> Option<PodCause> {
        if self.is_init {
            return Some(because(CauseKind::Init, format!("waits for init container {}", short(self.name()))));
        }
        if self.status["ready"] == true {
            return None;
        }

        let probe = if self.status["started"] == false { "Startup" } else { "Readiness" };
        let has_failed = self.event("Unhealthy", &format!("{probe} probe")).is_some();
        let outcome = if has_failed { "fails" } else { "has not passed yet" };
        let has_probe = self.spec.get(format!("{}Probe", probe.to_lowercase())).is_some();
        has_probe.then(|| because(CauseKind::Readiness, format!("{} probe {outcome}", probe.to_lowercase())))
    }

    /// Why one of its attempts has ended.
    fn ending(&self, end: &Value) -> PodCause {
        let subject = if self.is_init { "init container " } else { "" };
        match (end["reason"].text(), self.fatal_probe(end), end["exitCode"].as_i64()) {
            ("OOMKilled", ..) => because(CauseKind::OutOfMemory, format!("{subject}runs out of memory")),
            ("Unknown", ..) => because(CauseKind::Exit, "its node rebooted"),
            ("StartError", ..) => because(CauseKind::Start, "its command cannot be started"),
            (_, Some(probe), _) => because(CauseKind::Liveness, format!("{probe} probe fails")),
            (_, None, Some(code)) => because(CauseKind::Exit, format!("{subject}exits with code {code}")),
            (_, None, None) => because(CauseKind::Exit, format!("{subject}keeps exiting")),
        }
    }

    fn last_restart(&self) -> Option<PodCause> {
        let end = self.status["lastState"].get("terminated")?;
        let words = match (end["reason"].text(), self.fatal_probe(end)) {
            ("OOMKilled", _) => "out of memory".into(),
            ("Unknown", _) => "node rebooted".into(),
            (_, Some(probe)) => format!("{probe} probe failed"),
            (_, None) => format!("exit code {}", end["exitCode"]),
        };
        Some(because(CauseKind::Restarted, format!("restarted: {words}")))
    }

    /// The probe for which the kubelet has ended an attempt. Only an event says so: a program that obeys exits with 0.
    fn fatal_probe(&self, end: &Value) -> Option<&'static str> {
        let reported: i64 = self.events.iter().map(|event| event.number("/count").unwrap_or(1)).sum();
        let may_be_dropped = reported >= EVENT_BURST && matches!(end["exitCode"].as_i64(), Some(0 | 137 | 143));

        ["liveness", "startup"].into_iter().find(|probe| {
            let killing = self.event("Killing", &format!("failed {probe} probe"));
            killing.is_some_and(|event| may_be_dropped || event.text("/lastTimestamp") > end["startedAt"].text())
        })
    }

    fn event(&self, reason: &str, words: &str) -> Option<&Object> {
        let field = format!("{{{}}}", self.name());
        self.events.iter().rfind(|event| {
            event.text("/reason") == reason
                && event.text("/message").contains(words)
                && event.text("/involvedObject/fieldPath").ends_with(&field)
        })
    }

    fn name(&self) -> &str {
        self.spec["name"].text()
    }
}

/// The text after `before`, up to `after` or the end.
fn between<'a>(text: &'a str, before: &str, after: &str) -> Option<&'a str> {
    let (_, rest) = text.split_once(before)?;
    let found = rest.split_once(after).map_or(rest, |(found, _)| found);
    (!found.contains('"')).then_some(found)
}

fn short(name: &str) -> String {
    match name.char_indices().nth(NAME_MAX) {
        Some((end, _)) => format!("{}…", &name[..end]),
        None => name.to_owned(),
    }
}
