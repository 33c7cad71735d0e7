//! Evicts the pods of nodes that are not ready, by tainting the nodes with `NoExecute`: one node after another in each
//! zone, more slowly or not at all if most of a zone has failed, and never if no node is ready
//! (`pkg/controller/nodelifecycle`, `doNoExecuteTaintingPass` and `handleDisruption`).

use crate::controller::{Call, Controller, Enqueued, Memory, Plan, View};
use crate::nodes::{failure, set_taints};
use json::json;
use kube_api::Object;
use kube_runtime::client::{Change, Key, kinds};
use kube_types::{Taint, Typed};
use sim::Micros;
use std::collections::BTreeMap;

pub(super) static CONTROLLER: Controller =
    Controller { account: "node-controller", kind: "Node", workers: 1, seeds: &[ALL], enqueue, sync };

/// The key for all nodes, because the state of a zone follows from all of its nodes.
const ALL: &str = "";
/// The delay after a node's state has become unknown. In the meantime, the node gets its `NoSchedule` taint.
const LATER: Micros = Micros::millis(200);
/// The label of nodes that do not count for the state of their zone.
const EXCLUDED: &str = "node.kubernetes.io/exclude-disruption";

fn enqueue(view: &View, change: &Change, enqueued: &mut Enqueued) {
    let is_node = *view.client.kind(change.kind) == kinds::NODES;
    let Some(node) = change.new.as_ref().filter(|_| is_node) else { return };
    if failure(node) == Some("unreachable") && taint(node, "NoExecute") != failure(node) {
        enqueued.push((ALL.into(), LATER));
    }
}

fn zone(node: &Object) -> Key {
    let part = |name: &str| node.label(&format!("topology.kubernetes.io/{name}")).unwrap_or_default();
    format!("{}:{}", part("region"), part("zone")).into()
}

/// Which taint of a node that is not ready exists with this effect.
fn taint(node: &Object, effect: &str) -> Option<&'static str> {
    ["unreachable", "not-ready"].into_iter().find(|name| node.as_node().spec().taints().iter().any(is(name, effect)))
}

fn is<'a>(name: &'a str, effect: &'a str) -> impl Fn(Taint) -> bool + 'a {
    move |taint| {
        let key = taint.key().strip_prefix("node.kubernetes.io/");
        key == Some(name) && taint.effect() == effect
    }
}

fn sync(view: &mut View, _: &str) -> Plan {
    let mut plan = Plan::default();
    plan.requeue_after(view.monitoring.period);
    let nodes: Vec<Object> = view.client.cache(&kinds::NODES).all().cloned().collect();
    // How many nodes of each zone are ready, and how many are not.
    let mut zones: BTreeMap<Key, (usize, usize)> = BTreeMap::new();
    for node in &nodes {
        let (ready, failed) = zones.entry(zone(node)).or_default();
        if node.label(EXCLUDED).is_none() {
            *(if failure(node).is_none() { ready } else { failed }) += 1;
        }
    }
    // Otherwise, the cause is probably the network of the control plane.
    let is_any_ready = zones.values().any(|(ready, failed)| *ready > 0 || *failed == 0);
    view.memory.retain(|zone, _| zones.contains_key(zone));
    for (zone, (ready, failed)) in zones {
        let pause = view.monitoring.pause(ready, failed).filter(|_| is_any_ready);
        set_pause(view, zone, pause);
    }
    let mut calls = Vec::new();
    for node in &nodes {
        let (old, new) = (taint(node, "NoExecute"), failure(node).filter(|_| is_any_ready));
        if old == new || old.is_none() && (taint(node, "NoSchedule") != new || !may_evict(view, node, &mut plan)) {
            continue;
        }
        let ours = |taint: Taint| ["unreachable", "not-ready"].iter().any(|name| is(name, "NoExecute")(taint));
        let mut taints = node.as_node().spec().taints().filtered(|one| !ours(one));
        taints.extend(new.map(|name| {
            json!({ "key": format!("node.kubernetes.io/{name}"), "effect": "NoExecute", "timeAdded": view.stamp() })
        }));
        calls.push(Call::new(set_taints(node, taints)));
    }
    plan.step(calls);
    plan
}

/// Sets the time between two evictions in a zone. The memory of a zone contains this time as text, which is empty if
/// there are no evictions, and when the next node may lose its pods.
fn set_pause(view: &mut View, zone: Key, pause: Option<Micros>) {
    let now = view.now;
    let text = pause.map_or(String::new(), |pause| pause.0.to_string());
    let limiter = view.memory.entry(zone).or_insert_with(|| Memory { at: now, text: text.clone() });
    if limiter.text != text {
        let has_to_wait = limiter.text.is_empty() || limiter.at > now;
        let wait = pause.filter(|_| has_to_wait).unwrap_or_default();
        *limiter = Memory { at: now + wait, text };
    }
}

/// Whether a node can lose its pods now. If not, the plan looks at it again when the zone's pause is over.
fn may_evict(view: &mut View, node: &Object, plan: &mut Plan) -> bool {
    let now = view.now;
    let Some(limiter) = view.memory.get_mut(&zone(node)) else { return false };
    let Ok(pause) = limiter.text.parse() else { return false };
    if limiter.at > now {
        plan.requeue_after(limiter.at - now);
        return false;
    }
    limiter.at = now + Micros(pause);
    true
}
