//! Whether the node has room for a new pod, and whether it may run the pod (`pkg/kubelet/lifecycle/predicate.go`,
//! `pkg/kubelet/sysctl`).

use super::actor::Kubelet;
use super::worker::{Lifecycle, PodWorker};
use json::Value;
use kube_api::Object;
use kube_api::pods::SYSCTLS;
use kube_api::quota::Measure;
use kube_runtime::client::{EventSpec, Out, milli, units};
use sim::Time;

/// The kernel settings that pods can change by default, besides those that the baseline security standard allows
/// (`safe_sysctls.go`).
const ALSO_SAFE: [&str; 2] = ["net.ipv4.tcp_rmem", "net.ipv4.tcp_wmem"];

/// The beginning of the message for a pod that the node did not start.
pub(super) const REJECTED: &str = "Pod was rejected: ";

/// The requests of a pod, in thousandths of a CPU or in bytes.
pub(super) fn requests(pod: &Object, resource: &str) -> i64 {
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
        let pod = &worker.pod;
        // The containers of a running pod outlive a restart of the kubelet. The node already had room for them.
        let is_new = self.runtime.sandbox(pod.uid()).is_none();
        let shortage = || {
            let shortage = self.shortages(pod).into_iter().next().filter(|_| is_new)?;
            Some((if shortage.resource == "cpu" { "OutOfcpu" } else { "OutOfmemory" }, shortage.message()))
        };
        let why =
            self.pressure_error(pod).or_else(|| forbidden_sysctl(pod, &self.setup.settings.sysctls)).or_else(shortage);
        let Some((reason, message)) = why else { return };
        self.client.record_event(now, EventSpec::warning(pod, "", reason, message.as_str()), out);
        worker.failure = Some((reason.to_owned(), format!("{REJECTED}{message}")));
        worker.lifecycle = Lifecycle::Terminating;
    }

    /// The resources of which the node has too little for a pod.
    pub(super) fn shortages(&self, pod: &Object) -> Vec<Shortage> {
        let [cpu, memory] = [&self.config.cpu, &self.config.memory].map(|amount| Value::from(amount.as_str()));
        let capacities = [("cpu", milli(&cpu)), ("memory", units(&memory))];
        let shortages = capacities.into_iter().filter_map(|(resource, capacity)| {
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
