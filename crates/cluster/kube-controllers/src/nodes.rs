//! Assigns pod address ranges to nodes, monitors their heartbeats, and sets taints by their conditions
//! (`pkg/controller/nodeipam`, `pkg/controller/nodelifecycle`).

use crate::controller::{Call, Controller, Enqueued, Memory, Plan, View};
use crate::pods;
use json::{Value, json};
use kube_api::{Object, Patch};
use kube_runtime::client::{Change, Client, EventSpec, Key, key, kinds};
use kube_types::{Condition, NodeCondition, NodeSpec, Taint, Typed};
use protocol::decisions::Heartbeat;
use sim::Micros;
use sorted::SortedSet;
use std::collections::BTreeMap;

pub(super) static IPAM: Controller = Controller {
    account: "node-controller",
    kind: "Node",
    workers: 1,
    seeds: &[],
    enqueue: |view, change, enqueued| {
        let is_node = *view.client.kind(change.kind) == kinds::NODES;
        enqueued.extend(change.new.as_ref().filter(|_| is_node).map(|node| (key(node), Micros::ZERO)));
    },
    sync: allocate_pod_cidr,
};

pub(super) static LIFECYCLE: Controller =
    Controller { account: "node-controller", kind: "Node", workers: 1, seeds: &[MONITOR], enqueue, sync };

const VOICE: &str = "node-controller";
/// The key for monitoring all nodes.
const MONITOR: &str = "";

/// Assigns the first free address range to a node.
fn allocate_pod_cidr(view: &mut View, name: &str) -> Plan {
    let mut plan = Plan::default();
    let nodes = view.client.cache(&kinds::NODES);
    let Some(node) = nodes.get("", name) else { return plan };
    let mut patch = json!({});
    if let Some(count) = view.ranges.count.filter(|_| node.as_node().spec().pod_cidr().is_empty()) {
        let taken: SortedSet<&str> = nodes.all().map(|node| node.as_node().spec().pod_cidr()).collect();
        match (0..count).map(|number| view.ranges.nth(number)).find(|range| !taken.contains(range.as_str())) {
            Some(range) => patch["spec"] = json!({ "podCIDR": range, "podCIDRs": [range] }),
            None => {
                let message = format!("Node {name} status is now: CIDRNotAvailable");
                plan.events.push(EventSpec::normal(node, "cidrAllocator", "CIDRNotAvailable", message));
                plan.failed = true;
            }
        }
    }
    if node.annotation("node.alpha.kubernetes.io/ttl").is_none() {
        patch["metadata"]["annotations"]["node.alpha.kubernetes.io/ttl"] = "0".into();
    }
    if patch != json!({}) {
        plan.then(kinds::NODES.patch(Patch::Strategic, "", name, patch));
    }
    plan
}

fn enqueue(view: &View, change: &Change, enqueued: &mut Enqueued) {
    if *view.client.kind(change.kind) != kinds::NODES {
        return;
    }
    let Some(node) = &change.new else { return };
    if change.old.as_ref().is_none_or(|old| taint_inputs(old) != taint_inputs(node)) {
        enqueued.push((key(node), Micros::ZERO));
    }
}

/// The fields of a node that determine its taints.
fn taint_inputs(node: &Object) -> ([Option<&str>; 5], NodeSpec<'_>) {
    let status = |kind| pods::condition(node, kind).map(Condition::status);
    (
        ["Ready", "MemoryPressure", "DiskPressure", "PIDPressure", "NetworkUnavailable"].map(status),
        node.as_node().spec(),
    )
}

fn sync(view: &mut View, name: &str) -> Plan {
    if name == MONITOR { monitor_node_health(view) } else { sync_taints(view, name) }
}

/// Checks the heartbeats of all nodes.
fn monitor_node_health(view: &mut View) -> Plan {
    let mut plan = Plan::default();
    plan.requeue_after(view.monitoring.period);
    let now = view.now;
    let nodes: Vec<Object> = view.client.cache(&kinds::NODES).all().cloned().collect();
    let known = view.client.cache(&kinds::NODES);
    for name in view.memory.keys().filter(|name| known.by_key(name).is_none()) {
        plan.events.push(node_event(name, "", "RemovingNode", format!("Removing Node {name} from Controller")));
    }
    view.memory.retain(|name, _| known.by_key(name).is_some());
    let mut alive = 0;
    for node in &nodes {
        if !view.memory.contains_key(node.name()) {
            let message = format!("Registered Node {} in Controller", node.name());
            plan.events.push(node_event(node.name(), node.uid(), "RegisteredNode", message));
        }
        let lease = view.client.cache(&kinds::LEASES).get("kube-node-lease", node.name());
        let beat = pods::condition(node, "Ready").filter(|ready| ready.status() != "Unknown");
        let heartbeat = format!(
            "{} {}",
            lease.and_then(|lease| lease.as_lease().spec().renew_time()).unwrap_or_default(),
            beat.map_or("", |ready| NodeCondition::of(ready.json()).last_heartbeat_time())
        );
        let memory = view.memory.entry(node.name().into()).or_insert_with(|| Memory { at: now, ..Default::default() });
        if memory.text != heartbeat {
            (memory.text, memory.at) = (heartbeat, now);
        }
        let is_known = pods::condition(node, "Ready").is_some_and(|ready| ready.status() != "Unknown");
        alive += usize::from(is_known && memory.at + view.monitoring.grace > now);
        if memory.at + view.monitoring.grace <= now && is_known {
            mark_unreachable(view, node, &mut plan);
        }
    }
    plan.compared(nodes.len(), alive);
    plan
}

/// When the monitor has last seen each node's heartbeat change, for the picture of its inside.
pub(super) fn heartbeats(client: &Client, memory: &BTreeMap<Key, Memory>) -> Vec<Heartbeat> {
    let heartbeat = |(name, memory): (&Key, &Memory)| {
        let node = client.cache(&kinds::NODES).by_key(name)?;
        let is_lost = failure(node) == Some("unreachable");
        Some(Heartbeat { node: node.name().to_owned(), seen_at: memory.at.as_micros(), is_lost })
    };
    memory.iter().filter_map(heartbeat).collect()
}

/// An event about a node that this controller starts or stops to monitor (`pkg/controller/util/node`,
/// `RecordNodeEvent`).
fn node_event(name: &str, uid: &str, reason: &'static str, message: String) -> EventSpec {
    let about: Object = json!({ "kind": "Node", "metadata": { "name": name, "uid": uid } }).into();
    EventSpec::normal(&about, VOICE, reason, format!("Node {name} event: {message}"))
}

/// Sets a node's conditions to `Unknown`, and those of its pods to not ready.
fn mark_unreachable(view: &View, node: &Object, plan: &mut Plan) {
    let now = view.stamp();
    let updated = node.edit(|node| {
        let conditions = node.pointer_mut("/status/conditions").and_then(Value::as_array_mut);
        for condition in conditions.into_iter().flatten() {
            if ["Ready", "MemoryPressure", "DiskPressure", "PIDPressure"].contains(&Condition::of(condition).r#type()) {
                condition["status"] = "Unknown".into();
                condition["lastTransitionTime"] = now.as_str().into();
                condition["reason"] = "NodeStatusUnknown".into();
                condition["message"] = "Kubelet stopped posting node status.".into();
            }
        }
    });
    plan.then(kinds::NODES.update_status(updated));
    let about: Object = json!({ "kind": "Node", "metadata": { "name": node.name(), "uid": node.uid() } }).into();
    let message = format!("Node {} status is now: NodeNotReady", node.name());
    plan.events.push(EventSpec::normal(&about, VOICE, "NodeNotReady", message));
    let mut calls = Vec::new();
    for pod in view.client.cache(&kinds::PODS).on_node(node.name()).filter(|pod| pods::is_ready(pod)) {
        let updated = pod.edit(|pod| {
            let conditions = pod.pointer_mut("/status/conditions").and_then(Value::as_array_mut);
            for condition in
                conditions.into_iter().flatten().filter(|condition| Condition::of(condition).r#type() == "Ready")
            {
                condition["status"] = "False".into();
                condition["lastTransitionTime"] = now.as_str().into();
            }
        });
        let mut call = Call::new(kinds::PODS.update_status(updated));
        call.done = Some(EventSpec::warning(pod, VOICE, "NodeNotReady", "Node is not ready"));
        calls.push(call);
    }
    plan.step(calls);
}

/// Whether this controller manages a taint.
fn is_ours(taint: Taint) -> bool {
    const OURS: [&str; 7] = [
        "not-ready",
        "unreachable",
        "unschedulable",
        "memory-pressure",
        "disk-pressure",
        "pid-pressure",
        "network-unavailable",
    ];
    let name = taint.key().strip_prefix("node.kubernetes.io/");
    name.is_some_and(|name| OURS.contains(&name))
}

pub(super) fn set_taints(node: &Object, taints: Vec<Value>) -> kube_api::Request {
    let taints = if taints.is_empty() { Value::Null } else { taints.into() };
    kinds::NODES.patch(Patch::Merge, "", node.name(), json!({ "spec": { "taints": taints } }))
}

/// The name of the taint of a node that is not ready.
pub(super) fn failure(node: &Object) -> Option<&'static str> {
    match pods::condition(node, "Ready").map(Condition::status) {
        Some("True") => None,
        Some("Unknown") => Some("unreachable"),
        _ => Some("not-ready"),
    }
}

/// Updates the `NoSchedule` taints that follow from a node's conditions.
fn sync_taints(view: &mut View, name: &str) -> Plan {
    let mut plan = Plan::default();
    let Some(node) = view.client.cache(&kinds::NODES).get("", name) else { return plan };
    let ready = failure(node);
    let mut wanted: Vec<&str> = ready.into_iter().collect();
    for (kind, name) in [
        ("MemoryPressure", "memory-pressure"),
        ("DiskPressure", "disk-pressure"),
        ("PIDPressure", "pid-pressure"),
        ("NetworkUnavailable", "network-unavailable"),
    ] {
        if pods::is(node, kind) {
            wanted.push(name);
        }
    }
    if node.as_node().spec().unschedulable() {
        wanted.push("unschedulable");
    }
    let key = |name: &str| format!("node.kubernetes.io/{name}");
    let old = node.as_node().spec().taints();
    let is_no_execute = |taint: Taint| taint.effect() == "NoExecute";
    let mut taints = old.filtered(|taint| {
        !is_ours(taint) || is_no_execute(taint) || wanted.iter().any(|name| taint.key() == key(name).as_str())
    });
    for name in &wanted {
        if !taints.iter().map(Taint::of).any(|taint| taint.key() == key(name).as_str() && !is_no_execute(taint)) {
            taints.push(json!({ "key": key(name), "effect": "NoSchedule", "timeAdded": view.stamp() }));
        }
    }
    if taints != old.as_slice() {
        plan.then(set_taints(node, taints));
    }
    plan
}
