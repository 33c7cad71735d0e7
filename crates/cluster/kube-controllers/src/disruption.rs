//! Computes how many pods of a PodDisruptionBudget can be evicted (`pkg/controller/disruption`).

use crate::controller::{Controller, Enqueued, Plan, View};
use crate::deployment::scaled_value;
use crate::pods;
use json::{Value, json};
use kube_api::Object;
use kube_runtime::client::{Change, key, kinds, selects, split};
use kube_types::{OwnerReference, Typed, non_empty};
use sim::Micros;
use sorted::SortedSet;

pub(super) static CONTROLLER: Controller =
    Controller { account: "disruption-controller", kind: "PodDisruptionBudget", workers: 1, seeds: &[], enqueue, sync };

fn enqueue(view: &View, change: &Change, enqueued: &mut Enqueued) {
    let Some(object) = change.object() else { return };
    let kind = view.client.kind(change.kind);
    if *kind == kinds::DISRUPTION_BUDGETS {
        enqueued.push((key(object), Micros::ZERO));
    } else if *kind == kinds::PODS {
        let budgets = view.client.cache(&kinds::DISRUPTION_BUDGETS).in_namespace(object.namespace());
        enqueued.extend(budgets.filter(|budget| is_of(budget, object)).map(|budget| (key(budget), Micros::ZERO)));
    }
}

fn is_of(budget: &Object, pod: &Object) -> bool {
    selects(budget.as_pod_disruption_budget().spec().selector().json(), pod.label_map())
}

/// The total number of desired replicas of the pods' controllers.
fn expected_pods(view: &View, pods: &[&Object]) -> i64 {
    let mut seen = SortedSet::new();
    let mut total = 0;
    for pod in pods {
        let Some(owner) = owner_of(view, pod) else { continue };
        // During a rollout, the ReplicaSets together have more replicas than their Deployment.
        let owner = owner_of(view, owner).filter(|found| found.kind() == "Deployment").unwrap_or(owner);
        if seen.insert(owner.uid()) {
            total += pods::workload_spec(owner).replicas().unwrap_or(0);
        }
    }
    total
}

/// The controller of an object, if it is of a kind that has replicas.
fn owner_of<'a>(view: &'a View, object: &Object) -> Option<&'a Object> {
    let owner = OwnerReference::of(object.controller()?);
    let scalable = [kinds::REPLICA_SETS, kinds::DEPLOYMENTS, kinds::REPLICATION_CONTROLLERS, kinds::STATEFUL_SETS];
    let kind = scalable.iter().find(|kind| owner.kind() == kind.kind)?;
    view.client.cache(kind).get(object.namespace(), owner.name())
}

fn sync(view: &mut View, place: &str) -> Plan {
    let mut plan = Plan::default();
    let (namespace, name) = split(place);
    let Some(budget) = view.client.cache(&kinds::DISRUPTION_BUDGETS).get(namespace, name) else { return plan };
    let all: Vec<&Object> =
        view.client.cache(&kinds::PODS).in_namespace(namespace).filter(|pod| is_of(budget, pod)).collect();
    let healthy = all.iter().filter(|pod| pods::is_ready(pod) && !pod.is_terminating()).count() as i64;
    let count = all.iter().filter(|pod| pods::is_active(pod)).count() as i64;
    let spec = budget.as_pod_disruption_budget().spec();
    let (wanted, expected) = match (spec.min_available(), spec.max_unavailable()) {
        (_, most) if !most.is_null() => {
            let expected = expected_pods(view, &all);
            (expected - scaled_value(most, expected, true).unwrap_or(0), expected)
        }
        (Value::Number(least), _) => (least.as_i64().unwrap_or(0), count),
        (least, _) => {
            let expected = expected_pods(view, &all);
            (scaled_value(least, expected, true).unwrap_or(0), expected)
        }
    };
    let wanted = wanted.max(0);
    let allowed = if expected == 0 { 0 } else { (healthy - wanted).max(0) };
    let old = pods::condition(budget, "DisruptionAllowed");
    let (is_allowed, reason) = if allowed > 0 { ("True", "SufficientPods") } else { ("False", "InsufficientPods") };
    let since =
        old.filter(|old| old.status() == is_allowed).map(|old| Value::from(non_empty(old.last_transition_time())));
    let generation = budget.object_meta().generation();
    let mut status = json!({ "observedGeneration": generation });
    // Evicted pods are listed until they are being deleted.
    if let Some(let_go) = budget.as_pod_disruption_budget().status().disrupted_pods().as_map() {
        let still = |name: &str| all.iter().any(|pod| pod.name() == name && !pod.is_terminating());
        let kept: json::Map =
            let_go.iter().filter(|(name, _)| still(name)).map(|(name, at)| (name.clone(), at.clone())).collect();
        if !kept.is_empty() {
            status["disruptedPods"] = kept.into();
        }
    }
    for (field, count) in [
        ("disruptionsAllowed", allowed),
        ("currentHealthy", healthy),
        ("desiredHealthy", wanted),
        ("expectedPods", expected),
    ] {
        status[field] = count.into();
    }
    let since = since.unwrap_or_else(|| view.stamp().into());
    status["conditions"] = json!([{ "type": "DisruptionAllowed", "status": is_allowed, "observedGeneration": generation,
        "lastTransitionTime": since, "reason": reason, "message": "" }]);
    if *budget.as_pod_disruption_budget().status().json() != status {
        plan.then(kinds::DISRUPTION_BUDGETS.update_status(budget.edit(|budget| budget["status"] = status)));
    }
    plan
}
