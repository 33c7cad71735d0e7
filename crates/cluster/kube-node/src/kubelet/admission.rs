//! Whether the node has room for a new pod, and whether it may run the pod (`pkg/kubelet/lifecycle/predicate.go`,
//! `pkg/kubelet/sysctl`, `pkg/kubelet/preemption`).

use super::actor::Kubelet;
use super::eviction::CRITICAL;
use super::statics::place;
use super::status::quality;
use super::worker::{Lifecycle, PodWorker};

use kube_api::Object;
use kube_api::pods::SYSCTLS;
use kube_api::quota::Measure;
use kube_runtime::client::{EventSpec, Out};
use sim::Time;

/// The kernel settings that pods can change by default, besides those that the baseline security standard allows
/// (`safe_sysctls.go`).
const ALSO_SAFE: [&str; 2] = ["net.ipv4.tcp_rmem", "net.ipv4.tcp_wmem"];

/// The beginning of the message for a pod that the node did not start.
pub(super) const REJECTED: &str = "Pod was rejected: ";

/// The requests of a pod, in thousandths of a CPU, in bytes or in pods.
pub(super) fn requests(pod: &Object, resource: &str) -> i64 {
    if resource == "pods" {
        return 1;
    }
    let amount = Measure::Containers { which: "requests", resource }.amount(pod);
    i64::try_from(if resource == "cpu" { amount } else { amount / 1_000 }).unwrap_or(i64::MAX)
}

/// The reason for a setting of the node's kernel that pods cannot change. `allowed` are the patterns in the kubelet's
/// configuration.
fn forbidden_sysctl(pod: &Object, allowed: &[String]) -> Option<(&'static str, String)> {
    let names = pod.list("/spec/securityContext/sysctls").iter().filter_map(|sysctl| sysctl["name"].as_str());
    let is_allowed = |name: &str| {
        let fits = |one: &String| one.strip_suffix('*').map_or(one == name, |start| name.starts_with(start));
        SYSCTLS.contains(&name) || ALSO_SAFE.contains(&name) || allowed.iter().any(fits)
    };
    let name = names.map(|name| name.replace('/', ".")).find(|name| !is_allowed(name))?;
    Some(("SysctlForbidden", format!("forbidden sysctl: {name:?} not allowlisted")))
}

fn is_critical(pod: &Object) -> bool {
    pod.number("/spec/priority").is_some_and(|priority| priority >= CRITICAL)
}

/// A resource of which the node has too little.
pub(super) struct Shortage {
    pub(super) resource: &'static str,
    pub(super) requested: i64,
    /// The requests of the other pods.
    used: i64,
    pub(super) capacity: i64,
}

impl Shortage {
    pub(super) fn message(&self) -> String {
        let Self { resource, requested, used, capacity } = self;
        let numbers = format!("requested: {requested}, used: {used}, capacity: {capacity}");
        format!("Node didn't have enough resource: {resource}, {numbers}")
    }
}

impl Kubelet {
    /// Rejects a new pod that the node cannot or must not run.
    pub(super) fn admit(&mut self, now: Time, worker: &mut PodWorker, out: &mut Out) {
        let why = self.rejection(now, &worker.pod, false, out);
        let Some((reason, message)) = why else { return };
        self.client.record_event(now, EventSpec::warning(&worker.pod, "", reason, message.as_str()), out);
        worker.failure = Some((reason.to_owned(), format!("{REJECTED}{message}")));
        worker.lifecycle = Lifecycle::Terminating;
    }

    /// The reason and the message if a new pod cannot run. For a static or critical pod, others have to make room.
    pub(super) fn rejection(
        &mut self,
        now: Time,
        pod: &Object,
        is_static: bool,
        out: &mut Out,
    ) -> Option<(&'static str, String)> {
        let pressure = if is_static { None } else { self.pressure_error(pod) };
        let why = pressure.or_else(|| forbidden_sysctl(pod, &self.setup.settings.sysctls));
        // The containers of a running pod outlive a restart of the kubelet. The node already had room for them.
        if why.is_some() || self.runtime.sandbox(pod.uid()).is_some() {
            return why;
        }
        let shortages = self.shortages(pod);
        let first = shortages.first()?;
        if !is_static && !is_critical(pod) {
            let reason = match first.resource {
                "pods" => "OutOfpods",
                "cpu" => "OutOfcpu",
                _ => "OutOfmemory",
            };
            return Some((reason, first.message()));
        }
        let missing = self.preempt(now, &shortages, out).err()?;
        let why = format!(
            "preemption: error finding a set of pods to preempt: no set of running pods found to reclaim resources: [{missing}]"
        );
        let text = "Failed to admit pod, unexpected error while attempting to recover from admission failure";
        self.log.info(now, "predicate.go:212", &format!("{text:?} pod={:?} err={why:?}", place(pod)));
        Some((
            "UnexpectedAdmissionError",
            format!("Unexpected error while attempting to recover from admission failure: {why}"),
        ))
    }

    /// Ends pods until the shortages are gone, those with a guarantee last.
    ///
    /// # Errors
    /// What would still be missing without all of them. No pod ends in that case.
    fn preempt(&mut self, now: Time, shortages: &[Shortage], out: &mut Out) -> Result<(), String> {
        let may_go = |one: &&PodWorker| one.lifecycle == Lifecycle::Active && !one.is_static && !is_critical(&one.pod);
        let mut others: Vec<Object> = self.workers.values().filter(may_go).map(|one| one.pod.clone()).collect();
        others.sort_by_key(|pod| quality(pod) == "Guaranteed");
        let lack = |one: &Shortage| (one.resource, one.requested.saturating_add(one.used) - one.capacity);
        let mut missing: Vec<(&str, i64)> = shortages.iter().map(lack).collect();
        others.retain(|pod| {
            let helps = missing.iter().any(|(resource, _)| requests(pod, resource) > 0);
            missing.retain_mut(|(resource, amount)| {
                *amount -= requests(pod, resource);
                *amount > 0
            });
            helps
        });
        if !missing.is_empty() {
            return Err(missing.iter().map(|(resource, amount)| format!("(res: {resource}, q: {amount}), ")).collect());
        }
        for pod in others {
            let Some(worker) = self.workers.get_mut(pod.uid()) else { continue };
            let message = "Preempted in order to admit critical pod";
            self.client.record_event(now, EventSpec::warning(&pod, "", "Preempting", message), out);
            worker.failure = Some(("Preempting".into(), message.into()));
            (worker.lifecycle, worker.pending) = (Lifecycle::Terminating, true);
        }
        Ok(())
    }

    /// The resources of which the node has too little for a pod.
    pub(super) fn shortages(&self, pod: &Object) -> Vec<Shortage> {
        let capacities = ["cpu", "memory"].map(|resource| (resource, self.config.allocatable(resource)));
        let may_be_full = self.workers.len() as u64 >= self.config.max_pods;
        let places = may_be_full.then_some(("pods", self.config.max_pods.cast_signed()));
        let shortages = places.into_iter().chain(capacities).filter_map(|(resource, capacity)| {
            let requested = Some(requests(pod, resource)).filter(|requested| *requested > 0)?;
            let others = self.workers.values().filter(|other| {
                other.lifecycle < Lifecycle::Terminated && other.failure.is_none() && other.pod.uid() != pod.uid()
            });
            let used: i64 = others.map(|other| requests(&other.pod, resource)).sum();
            let is_short = requested.saturating_add(used) > capacity;
            is_short.then_some(Shortage { resource, requested, used, capacity })
        });
        shortages.collect()
    }
}
