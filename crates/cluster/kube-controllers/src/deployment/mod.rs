//! Manages the ReplicaSets of Deployments (`pkg/controller/deployment`).

mod rollout;
mod scale;
mod sets;
mod status;

pub(super) use sets::{encoded_hash, scaled_value};

use crate::controller::{Controller, Enqueued, Plan, View, controller_key};
use kube_api::Object;
use kube_runtime::client::{Change, key, kinds, selects, split};
use kube_types::Typed;
use sets::Sets;
use sim::Micros;

/// The component name in events.
const VOICE: &str = "deployment-controller";

pub(super) static CONTROLLER: Controller =
    Controller { account: "deployment-controller", kind: "Deployment", workers: 5, seeds: &[], enqueue, sync };

fn enqueue(view: &View, change: &Change, enqueued: &mut Enqueued) {
    let Some(object) = change.object() else { return };
    let kind = view.client.kind(change.kind);
    if *kind == kinds::DEPLOYMENTS {
        enqueued.push((key(object), Micros::ZERO));
    } else if *kind == kinds::REPLICA_SETS {
        enqueued.extend(controller_key(object, "Deployment").map(|key| (key, Micros::ZERO)));
        if object.controller().is_none() && !object.is_terminating() {
            let labels = object.label_map();
            let fits = |deployment: &&Object| selects(deployment.as_deployment().spec().selector().json(), labels);
            let deployments = view.client.cache(&kinds::DEPLOYMENTS).in_namespace(object.namespace());
            enqueued.extend(deployments.filter(fits).map(|deployment| (key(deployment), Micros::ZERO)));
        }
    } else if *kind == kinds::PODS && change.new.is_none() {
        // With the strategy `Recreate`, the new pods wait until the last old one is deleted.
        let set =
            controller_key(object, "ReplicaSet").and_then(|key| view.client.cache(&kinds::REPLICA_SETS).by_key(&key));
        if let Some(key) = set.and_then(|set| controller_key(set, "Deployment")) {
            let deployment = view.client.cache(&kinds::DEPLOYMENTS).by_key(&key);
            if deployment.is_some_and(|deployment| deployment.as_deployment().spec().strategy().r#type() == "Recreate")
            {
                enqueued.push((key, Micros::ZERO));
            }
        }
    }
}

fn sync(view: &mut View, key: &str) -> Plan {
    let mut plan = Plan::default();
    let (namespace, name) = split(key);
    let view = &*view;
    let Some(deployment) = view.client.cache(&kinds::DEPLOYMENTS).get(namespace, name) else { return plan };
    let mut sets = Sets::of(view, deployment, &mut plan);
    if !plan.steps.is_empty() {
        // An adopted ReplicaSet can already have the current template.
        return plan;
    }
    if deployment.is_terminating() {
        status::update(view, deployment, &sets, None, &mut plan);
        return plan;
    }
    let desired = deployment.as_deployment().spec().replicas().unwrap_or(1);
    // The pods that exist, as in kubectl's column UP-TO-DATE. The ReplicaSet asks for them earlier.
    let current = sets.new.as_ref().map_or(0, |set| set.status().replicas());
    plan.compared(desired.max(0) as usize, current.max(0) as usize);
    if let Some(condition) = status::paused(view, deployment) {
        plan.then(kinds::DEPLOYMENTS.update_status(status::with_condition(deployment, condition)));
        return plan;
    }
    if deployment.as_deployment().spec().paused() || scale::is_due(deployment, &sets) {
        scale::scale(deployment, &mut sets);
        sets.write(deployment, &mut plan);
        status::update(view, deployment, &sets, None, &mut plan);
        return plan;
    }
    if deployment.as_deployment().spec().strategy().r#type() == "Recreate" {
        rollout::rollout_recreate(view, deployment, &mut sets, &mut plan);
    } else {
        rollout::rollout_rolling(view, deployment, &mut sets, &mut plan);
    }
    plan
}
