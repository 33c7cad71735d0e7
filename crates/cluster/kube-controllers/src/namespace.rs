//! Deletes the content of a namespace that is being deleted, beginning with the pods, and then removes its finalizer
//! (`pkg/controller/namespace`).

use crate::controller::{Call, Controller, Enqueued, Plan, View};
use json::{Value, json};
use kube_api::{Object, Verb};
use kube_runtime::client::{Change, Key, kinds};
use kube_types::{Typed, non_empty};
use sim::Micros;
use std::collections::BTreeMap;

pub(super) static CONTROLLER: Controller =
    Controller { account: "namespace-controller", kind: "Namespace", workers: 10, seeds: &[], enqueue, sync };

/// The delay before the first attempt, in which other API servers learn about the deletion, and the interval while pods
/// are terminating.
const GRACE: Micros = Micros::secs(5);
/// The interval while objects have finalizers (half of `finalizerEstimateSeconds` plus one).
const HELD: Micros = Micros::secs(8);

fn enqueue(view: &View, change: &Change, enqueued: &mut Enqueued) {
    if *view.client.kind(change.kind) != kinds::NAMESPACES {
        return;
    }
    let ended = |object: &Option<Object>| object.as_ref().is_some_and(Object::is_terminating);
    if ended(&change.new) && !ended(&change.old) {
        enqueued.extend(change.new.as_ref().map(|namespace| (Key::from(namespace.name()), GRACE)));
    }
}

fn sync(view: &mut View, name: &str) -> Plan {
    let mut plan = Plan::default();
    let Some(namespace) =
        view.client.cache(&kinds::NAMESPACES).get("", name).filter(|namespace| namespace.is_terminating())
    else {
        return plan;
    };
    let pods: Vec<&Object> = view.client.cache(&kinds::PODS).in_namespace(name).collect();
    if !pods.is_empty() {
        if pods.iter().any(|pod| !pod.is_terminating()) {
            plan.then(kinds::PODS.request(Verb::DeleteCollection, name, ""));
        }
        update_conditions(view, namespace, &[(format!("{}.", kinds::PODS.plural), pods)], &mut plan);
        plan.requeue_after(GRACE);
        return plan;
    }
    let (mut remain, mut calls) = (Vec::new(), Vec::new());
    for (kind, cache) in view.client.kinds().filter(|(kind, _)| kind.namespaced) {
        let objects: Vec<&Object> = cache.in_namespace(name).collect();
        if objects.iter().any(|object| !object.is_terminating()) {
            calls.push(Call::new(kind.request(Verb::DeleteCollection, name, "")));
        } else if !objects.is_empty() {
            remain.push((format!("{}.{}", kind.plural, kind.group), objects));
        }
    }
    if calls.is_empty() && (!remain.is_empty() || discovery_failure(view).is_some()) {
        update_conditions(view, namespace, &remain, &mut plan);
        plan.requeue_after(HELD);
        return plan;
    }
    if calls.is_empty() {
        plan.then(kinds::EVENTS.request(Verb::DeleteCollection, name, ""));
        let mut request =
            kinds::NAMESPACES.update(namespace.edit(|namespace| namespace["spec"]["finalizers"] = json!([])));
        request.subresource = "finalize".into();
        plan.then(request);
        return plan;
    }
    plan.step(calls);
    // Objects without finalizers are deleted immediately.
    plan.requeue_after(Micros::millis(100));
    plan
}

/// The message if the server of an aggregated API is unavailable. The namespace may contain objects of that API.
fn discovery_failure(view: &View) -> Option<String> {
    let is_down =
        |service: &&Object| crate::pods::condition(service, "Available").is_some_and(|one| one.status() == "False");
    let stale = |service: &Object| {
        let spec = service.as_api_service().spec();
        format!("{}/{}", spec.group(), spec.version())
    };
    let failing: Vec<String> = view.client.cache(&kinds::API_SERVICES).all().filter(is_down).map(stale).collect();
    kube_api::discovery_failure(&failing)
        .map(|why| format!("Discovery failed for some groups, {} failing: {why}", failing.len()))
}

/// Reports the remaining objects in the namespace's status, as `RESOURCE.GROUP`.
fn update_conditions(view: &View, namespace: &Object, remain: &[(String, Vec<&Object>)], plan: &mut Plan) {
    let before = namespace.as_namespace().status().conditions();
    let mut resources: Vec<String> =
        remain.iter().map(|(name, objects)| format!("{name} has {} resource instances", objects.len())).collect();
    resources.sort();
    let mut finalizers: BTreeMap<&str, usize> = BTreeMap::new();
    for object in remain.iter().flat_map(|(_, objects)| objects) {
        for finalizer in object.object_meta().finalizers() {
            *finalizers.entry(finalizer).or_default() += 1;
        }
    }
    let finalizers: Vec<String> =
        finalizers.iter().map(|(name, count)| format!("{name} in {count} resource instances")).collect();
    let conditions: Vec<Value> = [
        match discovery_failure(view) {
            Some(message) => ("NamespaceDeletionDiscoveryFailure", "True", "DiscoveryFailed", message),
            None => (
                "NamespaceDeletionDiscoveryFailure",
                "False",
                "ResourcesDiscovered",
                "All resources successfully discovered".to_owned(),
            ),
        },
        (
            "NamespaceDeletionGroupVersionParsingFailure",
            "False",
            "ParsedGroupVersions",
            "All legacy kube types successfully parsed".into(),
        ),
        (
            "NamespaceDeletionContentFailure",
            "False",
            "ContentDeleted",
            "All content successfully deleted, may be waiting on finalization".into(),
        ),
        match resources.is_empty() {
            true => ("NamespaceContentRemaining", "False", "ContentRemoved", "All content successfully removed".into()),
            false => (
                "NamespaceContentRemaining",
                "True",
                "SomeResourcesRemain",
                format!("Some resources are remaining: {}", resources.join(", ")),
            ),
        },
        match finalizers.is_empty() {
            true => (
                "NamespaceFinalizersRemaining",
                "False",
                "ContentHasNoFinalizers",
                "All content-preserving finalizers finished".into(),
            ),
            false => (
                "NamespaceFinalizersRemaining",
                "True",
                "SomeFinalizersRemain",
                format!("Some content in the namespace has finalizers remaining: {}", finalizers.join(", ")),
            ),
        },
    ]
    .into_iter()
    .map(|(kind, status, reason, message)| {
        let old = before.iter().find(|condition| condition.r#type() == kind && condition.status() == status);
        let since = old.map_or_else(|| view.stamp().into(), |old| Value::from(non_empty(old.last_transition_time())));
        json!({ "type": kind, "status": status, "lastTransitionTime": since, "reason": reason, "message": message })
    })
    .collect();
    if before.as_slice() != conditions {
        let updated = namespace.edit(|namespace| namespace["status"]["conditions"] = conditions.into());
        plan.then_always(kinds::NAMESPACES.update_status(updated));
    }
}
