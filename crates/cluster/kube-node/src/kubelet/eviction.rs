//! Node pressure, and the eviction of pods (`pkg/kubelet/eviction`).

use super::actor::{Kubelet, next_sync};
use super::startup::Disk;
use super::statics::place;
use super::status::{image_id, quality};
use super::worker::{Lifecycle, PodWorker};
use json::{Text, Value, json};
use kube_api::Object;
use kube_runtime::Msg;
use kube_runtime::client::{EventSpec, Out, units};
use kube_runtime::clock::parse_duration;
use kube_runtime::host::{HostMsg, Stats};
use kube_types::{Taint, Toleration};
use sim::{Micros, Time};
use sorted::SortedSet;
use std::cmp::Reverse;

/// Pods with at least this priority belong to the system, and are not evicted (`scheduling.SystemCriticalPriority`).
pub(super) const CRITICAL: i64 = 2_000_000_000;
/// The grace period of an evicted pod, in seconds.
const GRACE: i64 = 1;
/// The interval for checking whether an evicted pod has ended.
const CLEANUP: Micros = Micros::secs(1);
/// The maximum number of processes on a node, and the number without containers.
const PROCESSES: (i64, i64) = (4_194_304, 180);
/// The size of a node's disk.
pub(super) const DISK: &str = "102626232Ki";

/// A condition of the node: its name, the event reasons when it becomes true and false, and its messages.
pub(super) const PRESSURES: [(&str, [&str; 2], [&str; 2]); 3] = [
    (
        "MemoryPressure",
        ["NodeHasInsufficientMemory", "NodeHasSufficientMemory"],
        ["kubelet has insufficient memory available", "kubelet has sufficient memory available"],
    ),
    (
        "DiskPressure",
        ["NodeHasDiskPressure", "NodeHasNoDiskPressure"],
        ["kubelet has disk pressure", "kubelet has no disk pressure"],
    ),
    (
        "PIDPressure",
        ["NodeHasInsufficientPID", "NodeHasSufficientPID"],
        ["kubelet has insufficient PID available", "kubelet has sufficient PID available"],
    ),
];

/// The signals for thresholds: the name, the index of the condition in [`PRESSURES`], and the resource.
const SIGNALS: [(&str, usize, &str); 4] = [
    ("memory.available", 0, "memory"),
    ("nodefs.available", 1, "ephemeral-storage"),
    ("imagefs.available", 1, "ephemeral-storage"),
    ("pid.available", 2, "pids"),
];

/// The eviction thresholds: a quantity or a percentage for each signal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Thresholds {
    hard: [Text; 4],
    /// How long a condition remains after it was last observed.
    transition: Micros,
}

impl Default for Thresholds {
    fn default() -> Self {
        Self { hard: ["100Mi", "10%", "15%", ""].map(Text::new_static), transition: Micros::secs(300) }
    }
}

impl Thresholds {
    /// The thresholds from a configuration. If it contains any, the others are disabled.
    pub(super) fn of(config: &Value) -> Self {
        let usual = Self::default();
        let named = config["evictionHard"].as_object().filter(|named| !named.is_empty());
        let hard = named.map(|named| {
            SIGNALS.map(|(signal, ..)| named.get(signal).and_then(Value::as_str).unwrap_or_default().into())
        });
        let transition = config["evictionPressureTransitionPeriod"].as_str().and_then(parse_duration);
        Self {
            hard: hard.unwrap_or(usual.hard),
            transition: transition.filter(|span| span.0 > 0).unwrap_or(usual.transition),
        }
    }
}

/// The state of node pressure.
#[derive(Clone, Debug, Default)]
pub(super) struct Evictions {
    /// When to compare the usage with the thresholds next. On a node with low usage, this is never.
    pub(super) look_at: Option<Time>,
    /// Whether the usage was requested from the host.
    is_asked: bool,
    /// When each condition was last observed.
    observed: [Option<Time>; 3],
    /// The evicted pods that have not ended, and how long to wait for them.
    leaving: (Vec<String>, Time),
}

impl Kubelet {
    /// Requests the node's usage if a check is due.
    pub(super) fn check_pressure(&mut self, now: Time, out: &mut Out) {
        let Some(host) = self.config.host else { return };
        let is_special = self.setup.settings.thresholds != Thresholds::default() || self.setup.disk.filled().is_some();
        let evictions = &mut self.evictions;
        if evictions.look_at.is_none() && is_special && !evictions.is_asked {
            evictions.look_at = Some(next_sync(self.relist, now));
        }
        if evictions.look_at.is_none_or(|at| at > now) {
            return;
        }
        let (leaving, until) = &evictions.leaving;
        let runs = |uid: &String| self.workers.get(uid).is_some_and(|worker| worker.lifecycle < Lifecycle::Terminated);
        if *until > now && leaving.iter().any(runs) {
            evictions.look_at = Some(now + CLEANUP);
            return;
        }
        (evictions.look_at, evictions.is_asked) = (None, true);
        out.send(host, Msg::from(HostMsg::Measure));
    }

    /// Handles the usage from the host, which arrives on request or after an increase.
    pub(super) fn usage_measured(&mut self, now: Time, stats: &Stats, out: &mut Out) {
        let next = next_sync(self.relist, now);
        if !std::mem::take(&mut self.evictions.is_asked) {
            self.evictions.look_at.get_or_insert(next);
            return;
        }
        let met = self.thresholds_met(stats);
        for (_, pressure, ..) in &met {
            self.evictions.observed[*pressure] = Some(now);
        }
        let lasts = self.setup.settings.thresholds.transition;
        let holds = self.evictions.observed.map(|at| at.is_some_and(|at| at + lasts > now));
        self.config.pressure = holds;
        let mut evicted = self.evict_for_limits(now, stats, out);
        if let Some((resource, pressure, threshold, available)) = met.first().filter(|_| evicted.is_empty()) {
            let text = format!("\"Eviction manager: attempting to reclaim\" resourceName={resource:?}");
            self.log.info(now, "eviction_manager.go:376", &text);
            let node = json!({ "kind": "Node", "metadata": { "name": self.config.name, "uid": self.config.name } });
            let message = format!("Attempting to reclaim {resource}");
            self.client.record_event(now, EventSpec::warning(&node.into(), "", "EvictionThresholdMet", message), out);
            if PRESSURES[*pressure].0 == "DiskPressure" {
                self.delete_unused_images(now);
            }
            let text = format!("\"Eviction manager: must evict pod(s) to reclaim\" resourceName={resource:?}");
            self.log.info(now, "eviction_manager.go:387", &text);
            let why = format!(
                "The node was low on resource: {resource}. Threshold quantity: {threshold}, available: {}. ",
                binary(*available)
            );
            if let Some((uid, details)) = self.ranked(resource, stats).into_iter().next() {
                self.evict(now, &uid, why + &details, out);
                evicted.push(uid);
            }
        }
        if !evicted.is_empty() {
            self.evictions.leaving = (evicted, now + Micros::secs(30));
            self.evictions.look_at = Some(now + CLEANUP);
        } else if holds.contains(&true) || self.setup.settings.thresholds != Thresholds::default() {
            self.evictions.look_at = Some(next);
        }
    }

    /// The size of the node's disk and how much of it is used, without the files of containers, in bytes.
    pub(super) fn disk_usage(&self) -> (u64, u64) {
        let size = units(&DISK.into()).unsigned_abs();
        (size, size / 100 * self.setup.disk.filled().unwrap_or(10).unsigned_abs())
    }

    /// Deletes the images that no container uses, which the kubelet does before it evicts pods to free disk space
    /// (`pkg/kubelet/images/image_gc_manager.go`).
    fn delete_unused_images(&mut self, now: Time) {
        self.log.info(now, "image_gc_manager.go:404", "\"Attempting to delete unused images\"");
        let containers = self.runtime.sandboxes.values().flat_map(|sandbox| &sandbox.containers);
        let used: SortedSet<&str> = containers.map(|container| container.image.as_str()).collect();
        let is_unused = |image: &&String| !used.contains(image.as_str()) && container_api::short(image) != "pause";
        let unused: SortedSet<String> = self.runtime.images().filter(is_unused).cloned().collect();
        for image in unused.iter() {
            let text = format!("\"Removing image to free bytes\" imageID={:?}", image_id(image));
            self.log.info(now, "image_gc_manager.go:487", &text);
        }
        self.runtime.remove_images(|image| unused.contains(image));
    }

    /// The exceeded thresholds: resource, condition, threshold, and available quantity.
    fn thresholds_met(&self, stats: &Stats) -> Vec<(&'static str, usize, String, i64)> {
        let written: i64 = stats.containers.values().map(|used| used.1).chain(stats.volumes.values().copied()).sum();
        let (disk, used) = self.disk_usage();
        let (disk, filled) = (disk.cast_signed(), used.cast_signed() + written);
        let containers = i64::try_from(stats.containers.len()).unwrap_or_default();
        let mut met = Vec::new();
        for ((_, pressure, resource), threshold) in SIGNALS.into_iter().zip(&self.setup.settings.thresholds.hard) {
            let (capacity, used) = match pressure {
                0 => (units(&self.config.memory.as_str().into()), stats.memory),
                1 => (disk, filled),
                _ => (PROCESSES.0, PROCESSES.1 + 2 * containers),
            };
            let (least, shown) = match threshold.strip_suffix('%').map(str::parse::<f64>) {
                Some(Ok(percent)) => {
                    let least = (capacity as f64 * percent / 100.0) as i64;
                    (least, binary(least))
                }
                Some(Err(_)) => continue,
                None => (units(&threshold.as_str().into()), threshold.to_string()),
            };
            let available = (capacity - used).max(0);
            if available < least {
                met.push((resource, pressure, shown, available));
            }
        }
        met
    }

    /// The running pods that can be evicted, with the memory and disk usage of their containers.
    fn candidates<'a>(&'a self, stats: &'a Stats) -> impl Iterator<Item = (&'a String, &'a PodWorker, Vec<Usage<'a>>)> {
        let runs = |worker: &PodWorker| worker.lifecycle == Lifecycle::Active && !worker.is_static;
        let may_go = |pod: &Object| pod.number("/spec/priority").unwrap_or(0) < CRITICAL;
        self.workers.iter().filter(move |(_, worker)| runs(worker) && may_go(&worker.pod)).filter_map(
            |(uid, worker)| {
                let containers = self.runtime.sandbox(uid)?.containers.iter();
                let used = containers
                    .filter_map(|container| Some((container.name.as_str(), *stats.containers.get(&container.id)?)));
                Some((uid, worker, used.collect::<Vec<_>>())).filter(|(.., used)| !used.is_empty())
            },
        )
    }

    /// Ranks pods for eviction: first those that use more than they request, then by priority, then by usage above the
    /// request. Each has the part of the message about its containers.
    fn ranked(&self, resource: &str, stats: &Stats) -> Vec<(String, String)> {
        let mut all = Vec::new();
        for (uid, worker, used) in self.candidates(stats) {
            let (mut above, mut details) = (0_i64, String::new());
            for (name, (memory, disk)) in used {
                let used = if resource == "memory" { memory } else { disk };
                let request =
                    worker.container(name).map_or(&Value::Null, |spec| &spec["resources"]["requests"][resource]);
                above = above.saturating_add(used.saturating_sub(units(request)));
                if used > units(request) && resource != "pids" {
                    let request = request.as_str().unwrap_or("0");
                    details += &format!(
                        "Container {name} was using {}, request is {request}, has larger consumption of {resource}. ",
                        binary(used)
                    );
                }
            }
            let priority = worker.pod.number("/spec/priority").unwrap_or(0);
            all.push(((above <= 0, priority, Reverse(above)), uid.clone(), details));
        }
        all.sort();
        all.into_iter().map(|(_, uid, details)| (uid, details)).collect()
    }

    /// Evicts pods that exceed the limits of their volumes and containers.
    fn evict_for_limits(&mut self, now: Time, stats: &Stats, out: &mut Out) -> Vec<String> {
        let mut evicted = Vec::new();
        for (uid, worker, used) in self.candidates(stats) {
            let mut in_volumes = 0;
            let mut why = None;
            for volume in worker.pod.list("/spec/volumes").iter().filter(|volume| volume["emptyDir"].is_object()) {
                let name = volume["name"].text();
                let used = stats.volumes.get(&format!("{uid}/{name}")).copied().unwrap_or_default();
                let limit = &volume["emptyDir"]["sizeLimit"];
                // A volume in memory cannot grow beyond its limit.
                let is_full = (1..used).contains(&units(limit)) && volume["emptyDir"]["medium"] != "Memory";
                if let Some(limit) = limit.as_str().filter(|_| is_full && why.is_none()) {
                    why = Some(format!("Usage of EmptyDir volume {name:?} exceeds the limit {limit:?}. "));
                }
                in_volumes += if volume["emptyDir"]["medium"] == "Memory" { 0 } else { used };
            }
            let limit = |spec: &Value| spec["resources"]["limits"].get("ephemeral-storage").map(units);
            let limits: Vec<i64> = worker.pod.list("/spec/containers").iter().filter_map(limit).collect();
            let (most, written) = (
                limits.iter().fold(0_i64, |sum, limit| sum.saturating_add(*limit)),
                used.iter().map(|(_, (_, disk))| disk).sum::<i64>(),
            );
            if why.is_none() && !limits.is_empty() && written + in_volumes > most {
                let most = binary(most);
                why = Some(format!("Pod ephemeral local storage usage exceeds the total limit of containers {most}. "));
            }
            for (name, (_, disk)) in used {
                let limit = worker.container(name).and_then(limit).filter(|limit| (1..disk).contains(limit));
                if let Some(limit) = limit.filter(|_| why.is_none()) {
                    let limit = binary(limit);
                    why = Some(format!("Container {name} exceeded its local ephemeral storage limit {limit:?}. "));
                }
            }
            evicted.extend(why.map(|why| (uid.clone(), why)));
        }
        evicted.into_iter().map(|(uid, why)| (self.evict(now, &uid, why, out), uid).1).collect()
    }

    fn evict(&mut self, now: Time, uid: &str, why: String, out: &mut Out) {
        let Some(worker) = self.workers.get_mut(uid) else { return };
        self.client.record_event(now, EventSpec::warning(&worker.pod, "", "Evicted", why.as_str()), out);
        let text = format!("\"Eviction manager: pod is evicted successfully\" pod=\"{}\"", place(&worker.pod));
        self.log.info(now, "eviction_manager.go:614", &text);
        worker.failure = Some(("Evicted".into(), why));
        (worker.grace, worker.lifecycle, worker.pending) = (GRACE, Lifecycle::Terminating, true);
    }

    /// Why a pod cannot start on a node under pressure, if it cannot.
    pub(super) fn pressure_error(&self, pod: &Object) -> Option<(&'static str, String)> {
        let pressure = self.config.pressure;
        let is_critical = pod.number("/spec/priority").unwrap_or(0) >= CRITICAL;
        let tolerates = || {
            let taint = json::json!({"key": "node.kubernetes.io/memory-pressure", "effect": "NoSchedule"});
            let matches = |one| kube_runtime::client::pods::tolerates(Toleration::of(one), Taint::of(&taint));
            pod.list("/spec/tolerations").iter().any(matches)
        };
        let only_memory = pressure == [true, false, false];
        if !pressure.contains(&true) || is_critical || only_memory && (quality(pod) != "BestEffort" || tolerates()) {
            return None;
        }
        let names: Vec<&str> = PRESSURES.iter().zip(pressure).filter(|one| one.1).map(|(one, _)| one.0).collect();
        Some(("Evicted", format!("The node had condition: [{}]. ", names.join(" "))))
    }
}

/// The usage of a container: its name, and bytes of memory and disk.
type Usage<'a> = (&'a str, (i64, i64));

/// Formats bytes with the largest binary unit that gives a whole number, like `resource.Quantity`.
fn binary(bytes: i64) -> String {
    let units = ["", "Ki", "Mi", "Gi", "Ti"];
    let power = (0..units.len() - 1).find(|power| bytes == 0 || bytes % (1 << (10 * (power + 1))) != 0);
    let power = power.unwrap_or(units.len() - 1);
    format!("{}{}", bytes >> (10 * power), units[power])
}

impl Disk {
    /// The disk usage of the node in percent, if it is more than that of a new node.
    fn filled(&self) -> Option<i64> {
        str::from_utf8(self.file(container_api::DISK_USAGE)?).ok()?.parse().ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quantities_are_written_with_the_largest_exact_unit() {
        let written = [0, 1, 4_096, 5 << 20, (1 << 30) + 1_024, 3 << 40].map(binary);
        assert_eq!(written, ["0", "1", "4Ki", "5Mi", "1048577Ki", "3Ti"]);
    }

    #[test]
    fn configured_eviction_threshold_disables_the_default_thresholds() {
        let usual = Thresholds::of(&json!({ "evictionPressureTransitionPeriod": "0s" }));
        assert_eq!(usual, Thresholds::default());
        let own = json!({ "evictionHard": { "memory.available": "5%" }, "evictionPressureTransitionPeriod": "1m30s" });
        let own = Thresholds::of(&own);
        assert_eq!((own.hard, own.transition), (["5%", "", "", ""].map(Text::from), Micros::secs(90)));
    }
}
