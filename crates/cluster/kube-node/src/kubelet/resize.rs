//! Changes of a running pod's resources (`pkg/kubelet/allocation`, `pkg/kubelet/events`).

use super::actor::Kubelet;
use super::admission::{Shortage, requests};
use super::runtime::Container;
use super::worker::{Lifecycle, PodWorker};
use json::{Value, json};
use kube_api::Object;
use kube_runtime::client::{EventSpec, Out};
use sim::Time;
use std::collections::BTreeMap;

/// Why a pod does not get the requested resources: reason and message.
pub(super) type Pending = (&'static str, String);

/// The resources of a container in the order of the API's types.
fn resources(container: &Value) -> Value {
    let mut ordered = json!({});
    for list in ["limits", "requests"] {
        let amounts = container["resources"][list].as_object().into_iter().flatten();
        let amounts: BTreeMap<_, _> = amounts.collect();
        if !amounts.is_empty() {
            ordered[list] = json!(amounts);
        }
    }
    ordered
}

/// The resources of the containers, as events report them.
fn summary(pod: &Object, error: &str) -> String {
    let mut summary = json!({});
    for list in ["initContainers", "containers"] {
        let one = |container: &Value| json!({ "name": container["name"], "resources": resources(container) });
        let all: Vec<Value> = pod.list(&format!("/spec/{list}")).iter().map(one).collect();
        if !all.is_empty() {
            summary[list] = all.into();
        }
    }
    if pod["spec"]["resources"].is_object() {
        summary["resources"] = resources(&pod["spec"]);
    }
    summary["generation"] = pod.number("/metadata/generation").unwrap_or(0).into();
    if !error.is_empty() {
        summary["error"] = error.into();
    }
    summary.to_string()
}

/// A pod with the resources that its containers had before.
fn with_resources_of(new: &Object, old: &Object) -> Object {
    new.edit(|new| {
        if let Some(whole) = old.pointer("/spec/resources") {
            new["spec"]["resources"] = whole.clone();
        }
        for container in new["spec"]["containers"].as_array_mut().into_iter().flatten() {
            let before = old.list("/spec/containers").iter().find(|before| before["name"] == container["name"]);
            if let Some(before) = before {
                container["resources"] = before["resources"].clone();
            }
        }
    })
}

impl Kubelet {
    /// A changed pod with the resources that it gets. If the node has no room for more, these are the previous ones, and
    /// the condition `PodResizePending` says why.
    pub(super) fn allocate(&self, new: &Object) -> (Object, Option<Pending>) {
        let worker = self.workers.get(new.uid());
        let stored = self.runtime.sandbox(new.uid()).and_then(|sandbox| sandbox.allocated.as_ref());
        let grows = |old: &&Object| ["cpu", "memory"].iter().any(|name| requests(new, name) > requests(old, name));
        let old = worker.map(|worker| &worker.pod).or(stored.map(|(pod, _)| pod));
        let Some(old) = old.filter(|old| old["spec"] != new["spec"]).filter(grows) else { return (new.clone(), None) };
        if let Some((_, why)) = stored.filter(|_| worker.is_none() || !self.client.synced()) {
            // After a restart, the kubelet does not know yet how much room the other pods leave.
            let why = why.clone().unwrap_or(("Deferred", String::new()));
            return (with_resources_of(new, old), Some(why));
        }
        let shortages = self.shortages(new);
        let why = match (shortages.iter().rfind(|one| one.requested > one.capacity), shortages.first()) {
            (Some(Shortage { resource, requested, capacity, .. }), _) => {
                let numbers = format!("{resource}, requested: {requested}, capacity: {capacity}");
                ("Infeasible", format!("Node didn't have enough capacity: {numbers}"))
            }
            (None, Some(shortage)) => ("Deferred", shortage.message()),
            (None, None) => return (new.clone(), None),
        };
        (with_resources_of(new, old), Some(why))
    }

    /// Stores the resources of a pod, which outlive the kubelet's process, and reports what has changed since `before`.
    /// `pod` is the one from the API server.
    pub(super) fn resources_allocated(
        &mut self,
        now: Time,
        pod: &Object,
        before: &(Object, Option<Pending>),
        out: &mut Out,
    ) {
        let Some(worker) = self.workers.get_mut(pod.uid()) else { return };
        if let Some(sandbox) = self.runtime.sandboxes.get_mut(pod.uid()) {
            sandbox.allocated = Some((super::runtime::specification(&worker.pod), worker.resize.clone()));
        }
        let all = |pod: &Object| {
            let all = pod.list("/spec/initContainers").iter().chain(pod.list("/spec/containers"));
            all.chain([&pod["spec"]]).map(resources).collect::<Vec<_>>()
        };
        let event = match &worker.resize {
            Some((reason, message)) if before.1 != worker.resize => {
                let message = format!("Pod resize {reason}: {}", summary(pod, message));
                let reason = if *reason == "Infeasible" { "ResizeInfeasible" } else { "ResizeDeferred" };
                EventSpec::warning(pod, "", reason, message)
            }
            None if all(&before.0) != all(&worker.pod) => {
                worker.is_resizing = true;
                EventSpec::normal(pod, "", "ResizeStarted", format!("Pod resize started: {}", summary(pod, "")))
            }
            _ => return,
        };
        self.client.record_event(now, event, out);
    }

    /// Reports that all containers of a pod have their new resources.
    pub(super) fn finish_resize(&mut self, now: Time, uid: &str, out: &mut Out) {
        // Earlier attempts do not count: a container can restart to get its resources.
        let waits = self.runtime.sandbox(uid).is_some_and(|sandbox| {
            let is_last = |made: &Container| sandbox.last(&made.name).is_some_and(|last| last.id == made.id);
            sandbox.containers.iter().any(|made| made.is_resized && is_last(made))
        });
        let Some(worker) = self.workers.get_mut(uid).filter(|worker| worker.is_resizing && !waits) else { return };
        worker.is_resizing = false;
        let message = format!("Pod resize completed: {}", summary(&worker.pod, ""));
        let event = EventSpec::normal(&worker.pod, "", "ResizeCompleted", message);
        self.client.record_event(now, event, out);
    }

    /// Allocates the resources that running pods wait for, if the node has room for them now.
    pub(super) fn retry_resizes(&mut self, now: Time, out: &mut Out) {
        let waits = |worker: &&PodWorker| worker.resize.is_some() && worker.lifecycle == Lifecycle::Active;
        if !self.client.synced() {
            return;
        }
        let pods = self.workers.values().filter(waits).filter_map(|worker| Self::api_pod(&self.client, worker));
        let pods: Vec<Object> = pods.cloned().collect();
        pods.iter().for_each(|pod| self.update_pod(now, pod, out));
    }
}
