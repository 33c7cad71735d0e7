//! Evicts pods that do not tolerate a `NoExecute` taint of their node, or only for some time
//! (`pkg/controller/tainteviction`).

use crate::controller::{Controller, Enqueued, Memory, Plan, View};
use json::{Value, json};
use kube_api::{Object, Patch};
use kube_runtime::client::pods::tolerates;
use kube_runtime::client::{Change, EventSpec, key, kinds};
use kube_types::{Taint, Typed};
use sim::Micros;

pub(super) static CONTROLLER: Controller =
    Controller { account: "node-controller", kind: "Pod", workers: 8, seeds: &[], enqueue, sync };

const VOICE: &str = "taint-eviction-controller";

fn no_execute_taints(node: &Object) -> Vec<Taint<'_>> {
    node.as_node().spec().taints().iter().filter(|taint| taint.effect() == "NoExecute").collect()
}

fn enqueue(view: &View, change: &Change, enqueued: &mut Enqueued) {
    let kind = view.client.kind(change.kind);
    let Some(object) = &change.new else { return };
    if *kind == kinds::PODS {
        let node = |pod: &Object| pod.as_pod().spec().node_name().to_owned();
        let is_placed = change.old.as_ref().is_none_or(|old| node(old) != node(object)) && !node(object).is_empty();
        if is_placed {
            enqueued.push((key(object), Micros::ZERO));
        }
    } else if *kind == kinds::NODES
        && change.old.as_ref().map_or(Vec::new(), no_execute_taints) != no_execute_taints(object)
    {
        enqueued.extend(view.client.cache(&kinds::PODS).on_node(object.name()).map(|pod| (key(pod), Micros::ZERO)));
    }
}

fn sync(view: &mut View, place: &str) -> Plan {
    let mut plan = Plan::default();
    let pod = view.client.cache(&kinds::PODS).by_key(place).filter(|pod| !pod.is_terminating());
    let Some(pod) = pod.cloned() else {
        view.memory.remove(place);
        return plan;
    };
    let node = view.client.cache(&kinds::NODES).get("", pod.as_pod().spec().node_name());
    let taints = node.map_or(Vec::new(), no_execute_taints);
    if taints.is_empty() {
        view.memory.remove(place);
        return plan;
    }
    let now = view.now;
    let mut seconds: Option<i64> = None;
    for taint in taints {
        let tolerated = pod.as_pod().spec().tolerations().iter().filter(|toleration| tolerates(*toleration, taint));
        let limits: Vec<Option<i64>> = tolerated.map(|toleration| toleration.toleration_seconds()).collect();
        match limits.iter().flatten().min() {
            _ if limits.is_empty() => return evict(view, &pod),
            Some(limit) => seconds = Some(seconds.map_or(*limit, |before| before.min(*limit))),
            None => {}
        }
    }
    let Some(seconds) = seconds else { return plan };
    let since = view.memory.entry(place.into()).or_insert_with(|| Memory { at: now, ..Default::default() }).at;
    let until = since + Micros::secs(seconds.max(0).unsigned_abs());
    if until <= now {
        return evict(view, &pod);
    }
    plan.requeue_after(until - now);
    plan
}

fn evict(view: &mut View, pod: &Object) -> Plan {
    let mut plan = Plan::default();
    view.memory.remove(&key(pod));
    let message = format!("Marking for deletion Pod {}/{}", pod.namespace(), pod.name());
    plan.events.push(EventSpec::normal(pod, VOICE, "TaintManagerEviction", message));
    let why = "Taint manager: deleting due to NoExecute taint";
    plan.then(set_disruption_target(view, pod, "DeletionByTaintManager", why, None));
    plan.then(kinds::PODS.delete(pod));
    plan
}

/// Sets the condition `DisruptionTarget` of a pod, which announces its deletion.
pub(super) fn set_disruption_target(
    view: &View,
    pod: &Object,
    reason: &str,
    message: &str,
    phase: Option<&str>,
) -> kube_api::Request {
    let mut condition = json!({ "type": "DisruptionTarget" });
    if let generation @ 1.. = pod.object_meta().generation() {
        condition["observedGeneration"] = generation.into();
    }
    for (field, value) in [
        ("status", "True".into()),
        ("lastProbeTime", Value::Null),
        ("lastTransitionTime", view.stamp().into()),
        ("reason", reason.into()),
        ("message", message.into()),
    ] {
        condition[field] = value;
    }
    let mut status = json!({ "conditions": [condition] });
    if let Some(phase) = phase {
        status["phase"] = phase.into();
    }
    patch_status(pod, status)
}

/// Patches the status of a pod.
pub(super) fn patch_status(pod: &Object, status: Value) -> kube_api::Request {
    let patch = json!({ "metadata": { "uid": pod.uid() }, "status": status });
    let mut request = kinds::PODS.patch(Patch::Strategic, pod.namespace(), pod.name(), patch);
    request.subresource = "status".into();
    request
}
