//! The kubelet's state for a pod.

use super::actor::Kubelet;
use super::config::{Read, Source};
use super::env_files::EnvFiles;
use super::hooks::PreStop;
use super::resize::Pending;
use super::runtime::{Pull, Sandbox};
use calendar::micros::SECOND;
use json::Value;
use kube_api::Object;
use protocol::decisions::{Obstacle, PodStep};
use sim::{Cause, Micros, Time};
use sorted::SortedMap;

/// The current activity of a worker.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Stage {
    /// Waits for an event.
    Idle,
    /// Reads this number of ConfigMaps and Secrets.
    Reading(usize),
    /// Waits for the check of its paths on the node's disk, or for files in its volumes.
    CheckingPaths,
    /// Waits for the volumes.
    Volumes(Time),
    /// Waits for the image of the container with this name.
    Pulling(String, Pull),
    /// Waits for the containers to end.
    Stopping,
}

/// The position of a pod in its lifecycle.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Lifecycle {
    /// The pod should run.
    Active,
    /// The pod should end.
    Terminating,
    /// All containers have ended and are not restarted.
    Terminated,
    /// Everything of the pod has been removed from the node.
    Removed,
}

/// A probe of a container.
#[derive(Clone, Debug, Default)]
pub(super) struct Probe {
    /// The next tick of its period.
    pub(super) next: Time,
    /// When the run in progress times out.
    pub(super) deadline: Option<Time>,
    pub(super) passed: i64,
    pub(super) failed: i64,
    /// The last result, if there is one.
    pub(super) verdict: Option<bool>,
    pub(super) last_failure: String,
}

impl Probe {
    /// When the kubelet has to attend to it. A tick waits for the end of the run in progress.
    pub(super) fn due(&self) -> Time {
        self.deadline.unwrap_or(self.next)
    }
}

#[derive(Clone, Debug)]
pub(super) struct PodWorker {
    pub(super) pod: Object,
    /// Whether it is a static pod. In that case, `pod` is from the manifest.
    pub(super) is_static: bool,
    pub(super) stage: Stage,
    pub(super) lifecycle: Lifecycle,
    /// The grace period for the containers, in seconds.
    pub(super) grace: i64,
    /// Whether there was an event that requires a sync.
    pub(super) pending: bool,
    /// The time of the last completed sync.
    pub(super) synced: Option<Time>,
    pub(super) retry_at: Option<Time>,
    pub(super) cause: Cause,
    /// The containers at the last relist: their ids, and whether they have ended.
    pub(super) seen: Vec<(String, bool)>,
    /// Why containers are waiting: reason and message.
    pub(super) reasons: SortedMap<String, (String, String)>,
    pub(super) started: Time,
    /// Whether it was deleted from the API server.
    pub(super) is_deleted: bool,
    /// The call that updates its status.
    pub(super) status_call: Option<u64>,
    pub(super) is_status_due: bool,
    /// When to check a status that another client has written.
    pub(super) reconcile_at: Option<Time>,
    /// By container and type of probe.
    pub(super) probes: SortedMap<(String, &'static str), Probe>,
    /// The containers that are stopped once their hooks have ended.
    pub(super) pre_stop: SortedMap<String, PreStop>,
    /// The ConfigMaps and Secrets that were read.
    pub(super) read: Read,
    /// The files from which its containers get variables, if there are any.
    pub(super) env_files: Option<Box<EnvFiles>>,
    /// The pod with which its files were last updated; `None` if an object in `read` has changed since.
    pub(super) refreshed: Option<Object>,
    /// The paths on the node's disk that do not have the type of their volume, each with the error; `None` before the
    /// check.
    pub(super) path_errors: Option<Vec<(String, String)>>,
    /// When to compare its volumes with their sources.
    pub(super) refresh_at: Option<Time>,
    /// The containers that could not be started, with their minimum delay.
    pub(super) waiting: SortedMap<String, Option<Micros>>,
    /// The number of consecutive failed mounts.
    pub(super) mount_failures: u32,
    /// Why the last attempt has not led to a sandbox. It is only shown.
    pub(super) setback: Option<Box<(PodStep, Obstacle)>>,
    /// Why more resources were not allocated: reason and message.
    pub(super) resize: Option<Pending>,
    /// Whether its containers do not have their new resources yet.
    pub(super) is_resizing: bool,
    /// The reason and message of a pod that was rejected or has exceeded its deadline.
    pub(super) failure: Option<(String, String)>,
}

impl PodWorker {
    pub(super) fn new(pod: Object, now: Time, cause: Cause) -> Self {
        Self {
            pod,
            is_static: false,
            stage: Stage::Idle,
            lifecycle: Lifecycle::Active,
            grace: 30,
            pending: true,
            synced: None,
            retry_at: None,
            cause,
            seen: Vec::new(),
            reasons: SortedMap::new(),
            started: now,
            is_deleted: false,
            status_call: None,
            is_status_due: false,
            reconcile_at: None,
            probes: SortedMap::new(),
            pre_stop: SortedMap::new(),
            read: Read::new(),
            env_files: None,
            refreshed: None,
            path_errors: None,
            refresh_at: None,
            waiting: SortedMap::new(),
            mount_failures: 0,
            setback: None,
            resize: None,
            is_resizing: false,
            failure: None,
        }
    }

    /// The earliest time of the next sync. It requires a newer state of the runtime than the last one, and the runtime
    /// is listed once per second.
    pub(super) fn next_relist(&self, relist: Relist) -> Time {
        self.synced.map_or(Time::ZERO, |synced| relist.after(synced))
    }

    pub(super) fn restart_policy(&self) -> &str {
        match self.pod.text("/spec/restartPolicy") {
            "" => "Always",
            policy => policy,
        }
    }

    /// Whether one of its containers has a hook with this name.
    pub(super) fn has_hook(&self, which: &str) -> bool {
        let lists = ["/spec/initContainers", "/spec/containers"];
        lists
            .into_iter()
            .flat_map(|list| self.pod.list(list))
            .any(|container| container["lifecycle"][which].is_object())
    }

    /// Whether the last container of this name was stopped because it failed a probe.
    pub(super) fn failed_probe(&self, name: &str) -> bool {
        ["livenessProbe", "startupProbe"]
            .into_iter()
            .any(|which| self.probes.get(&(name.to_owned(), which)).is_some_and(|probe| probe.verdict == Some(false)))
    }

    /// Whether a running container has passed its startup probe, if it has one.
    pub(super) fn has_started(&self, spec: &Value) -> bool {
        let key = (spec["name"].text().to_owned(), "startupProbe");
        !spec["startupProbe"].is_object() || self.probes.get(&key).is_some_and(|probe| probe.verdict == Some(true))
    }

    /// Stores an object that was read; `None` if it does not exist.
    pub(super) fn set_read(&mut self, what: (Source, String), found: Option<Object>) {
        let is_same = |known: &Option<Object>| match (known, &found) {
            (Some(known), Some(found)) => known.is(found),
            (known, found) => known.is_none() && found.is_none(),
        };
        if !self.read.get(&what).is_some_and(is_same) {
            self.read.insert(what, found);
            self.refreshed = None;
        }
    }

    /// The specification of a container.
    pub(super) fn container(&self, name: &str) -> Option<&Value> {
        container(&self.pod, name)
    }
}

/// The specification of a pod's container.
pub(super) fn container<'a>(pod: &'a Object, name: &str) -> Option<&'a Value> {
    let lists = ["/spec/initContainers", "/spec/containers", "/spec/ephemeralContainers"];
    let mut all = lists.into_iter().flat_map(|list| pod.list(list));
    all.find(|container| container["name"] == name)
}

/// The times at which the runtime is listed (`pkg/kubelet/pleg/generic.go`).
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Relist {
    /// The first time.
    pub(super) first: Time,
}

const PERIOD: u64 = SECOND;

impl Relist {
    /// The next time after a given one.
    pub(super) fn after(self, moment: Time) -> Time {
        if moment < self.first {
            return self.first;
        }
        self.first + Micros((moment.since(self.first).0 / PERIOD + 1) * PERIOD)
    }

    /// The first time at or after a given one.
    pub(super) fn from(self, moment: Time) -> Time {
        self.after(moment.before(Micros(1)))
    }

    /// The last time up to a given one.
    pub(super) fn last(self, moment: Time) -> Time {
        self.first + Micros(moment.since(self.first).0 / PERIOD * PERIOD)
    }
}

impl Kubelet {
    /// The earliest time at which the work for a pod continues.
    pub(super) fn workers_wakeup(&self) -> Option<Time> {
        let changes = self.runtime.sandboxes.iter().filter_map(|(uid, sandbox)| self.unseen_change(uid, sandbox));
        let relists = changes.min().map(|moment| self.relist.from(moment.max(self.relisted + Micros(1))));
        self.workers.iter().filter_map(|(uid, worker)| self.worker_wakeup(uid, worker)).chain(relists).min()
    }

    /// The time of the first change in a sandbox that no relist has found yet.
    fn unseen_change(&self, uid: &str, sandbox: &Sandbox) -> Option<Time> {
        let seen =
            || self.workers.get(uid).filter(|worker| worker.lifecycle != Lifecycle::Removed).map(|worker| &worker.seen);
        // A sandbox without containers also counts as a change, so that the pod's status contains the reason.
        if sandbox.containers.is_empty() {
            return seen()?.is_empty().then_some(sandbox.made);
        }
        let is_unseen = |id: &str| seen().is_some_and(|seen| !seen.iter().any(|(one, ended)| one == id && *ended));
        sandbox
            .containers
            .iter()
            .filter_map(|one| one.end().filter(|end| *end > Time::ZERO && is_unseen(&one.id)))
            .min()
    }

    /// The time for which a worker waits.
    fn worker_wakeup(&self, uid: &str, worker: &PodWorker) -> Option<Time> {
        if worker.lifecycle == Lifecycle::Removed {
            return worker.retry_at;
        }
        let waits = match &worker.stage {
            Stage::Reading(_) | Stage::CheckingPaths => None,
            Stage::Volumes(until) => Some(*until),
            Stage::Pulling(_, pull) => Some(pull.until),
            Stage::Stopping => self
                .runtime
                .sandbox(uid)
                .and_then(|sandbox| sandbox.containers.iter().filter_map(|one| one.end()).max()),
            Stage::Idle if worker.pending => Some(worker.next_relist(self.relist)),
            Stage::Idle => worker.retry_at.map(|at| at.max(worker.next_relist(self.relist))),
        };
        let probes = worker.probes.values().map(Probe::due);
        let doubted = worker.reconcile_at.filter(|_| worker.status_call.is_none());
        let probes = probes.filter(|_| worker.lifecycle == Lifecycle::Active);
        let leaving = worker.pre_stop.values().map(|one| one.until);
        waits.into_iter().chain(worker.refresh_at).chain(leaving).chain(doubted).chain(probes).min()
    }
}
