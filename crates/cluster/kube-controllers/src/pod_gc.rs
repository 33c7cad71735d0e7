//! Deletes pods that no other component deletes: those on deleted nodes, and terminating ones without a node or on a node
//! that is out of service (`pkg/controller/podgc/gc_controller.go`).

use crate::controller::{Call, Controller, Memory, Plan, View};
use crate::{eviction, pods};
use json::json;
use kube_api::Object;
use kube_runtime::client::kinds;
use kube_types::Typed;
use sim::Micros;

pub(super) static CONTROLLER: Controller =
    Controller { account: "pod-garbage-collector", kind: "Pod", workers: 1, seeds: &[""], enqueue: |_, _, _| {}, sync };

/// The interval between checks.
const PERIOD: Micros = Micros::secs(20);
/// How long a node has to be missing.
const QUARANTINE: Micros = Micros::secs(40);
/// The number of ended pods to keep (`--terminated-pod-gc-threshold`).
const KEPT: usize = 12_500;
/// The taint with which an administrator confirms that a node has been shut down.
const OUT_OF_SERVICE: &str = "node.kubernetes.io/out-of-service";

fn sync(view: &mut View, _: &str) -> Plan {
    let mut plan = Plan::default();
    plan.requeue_after(PERIOD);
    let now = view.now;
    let all: Vec<Object> = view.client.cache(&kinds::PODS).all().cloned().collect();
    let is_there = |view: &View, name: &str| view.client.cache(&kinds::NODES).get("", name).is_some();
    let nodes = view.client.cache(&kinds::NODES);
    view.memory.retain(|name, _| nodes.get("", name).is_none());
    let mut done: Vec<&Object> = Vec::new();
    for pod in &all {
        let node = pod.as_pod().spec().node_name();
        if pod.is_terminating() && (node.is_empty() || nodes.get("", node).is_some_and(is_out_of_service)) {
            // No kubelet sets the phase, and a Job only releases pods that have ended.
            if !pods::is_done(pod) {
                plan.then(eviction::patch_status(pod, json!({ "phase": "Failed" })));
            }
            remove(pod, &mut plan);
        } else if node.is_empty() {
            // The scheduler looks for a node.
        } else if !is_there(view, node) {
            let since = view.memory.entry(node.into()).or_insert_with(|| Memory { at: now, ..Default::default() }).at;
            if since + QUARANTINE <= now {
                let message = "PodGC: node no longer exists";
                let phase = (!pods::is_done(pod)).then_some("Failed");
                plan.then(eviction::set_disruption_target(view, pod, "DeletionByPodGC", message, phase));
                remove(pod, &mut plan);
            }
        } else if pods::is_done(pod) {
            done.push(pod);
        }
    }
    if done.len() > KEPT {
        done.sort_by_key(|pod| pod.object_meta().creation_timestamp().to_owned());
        done.iter().take(done.len() - KEPT).for_each(|pod| remove(pod, &mut plan));
    }
    plan
}

/// Whether no kubelet will end the pods of a node: it is not ready, and has the taint of a node that was shut down.
fn is_out_of_service(node: &Object) -> bool {
    !pods::is_ready(node) && node.as_node().spec().taints().iter().any(|taint| taint.key() == OUT_OF_SERVICE)
}

fn remove(pod: &Object, plan: &mut Plan) {
    let mut request = kinds::PODS.delete(pod);
    request.options.deletion.grace_seconds = Some(0);
    plan.step(vec![Call::new(request)]);
}
