//! Creates the ResourceClaims of pods from their templates, and releases the devices of claims that no pod uses any
//! more (`pkg/controller/resourceclaim`).

use crate::controller::{Call, Controller, Enqueued, Plan, View, controller_key};
use crate::pods;
use json::json;
use kube_api::Patch;
use kube_runtime::client::devices::{FINALIZER, claim_name, claim_names, is_protected};
use kube_runtime::client::{Change, EventSpec, Key, join, key, kinds};
use kube_types::{OwnerReference, Typed};
use sim::Micros;

pub(super) static CONTROLLER: Controller = Controller {
    account: "resource-claim-controller",
    kind: "Pod",
    workers: 5,
    seeds: &[],
    enqueue,
    sync: |view, place| match place.strip_prefix('/') {
        Some(claim) => sync_claim(view, claim),
        None => sync_pod(view, place),
    },
};

const VOICE: &str = "resource_claim";
/// The annotation with the entry of `spec.resourceClaims` for which a claim was created.
const ENTRY: &str = "resource.kubernetes.io/pod-claim-name";

/// Claims have the key `/NAMESPACE/NAME`, which no pod has.
fn enqueue(view: &View, change: &Change, enqueued: &mut Enqueued) {
    let (kind, Some(object)) = (view.client.kind(change.kind), change.object()) else { return };
    let of_claim = |name: &str| (Key::from(format!("/{}", join(object.namespace(), name))), Micros::ZERO);
    if *kind == kinds::PODS && !object.as_pod().spec().resource_claims().is_empty() {
        enqueued.push((key(object), Micros::ZERO));
        enqueued.extend(claim_names(object).map(of_claim));
    } else if *kind == kinds::RESOURCE_CLAIMS {
        enqueued.push(of_claim(object.name()));
        enqueued.extend(controller_key(object, "Pod").map(|pod| (pod, Micros::ZERO)));
    } else if *kind == kinds::RESOURCE_CLAIM_TEMPLATES {
        let pods = view.client.cache(&kinds::PODS).in_namespace(object.namespace());
        enqueued.extend(
            pods.filter(|pod| !pod.as_pod().spec().resource_claims().is_empty()).map(|pod| (key(pod), Micros::ZERO)),
        );
    }
}

fn sync_pod(view: &View, place: &str) -> Plan {
    let mut plan = Plan::default();
    let Some(pod) = view.client.cache(&kinds::PODS).by_key(place).filter(|pod| pods::is_active(pod)) else {
        return plan;
    };
    let claims = view.client.cache(&kinds::RESOURCE_CLAIMS);
    let mut statuses = Vec::new();
    for entry in pod.as_pod().spec().resource_claims() {
        let (name, Some(template)) = (entry.name(), entry.resource_claim_template_name()) else {
            continue;
        };
        if let Some(claim) = claims.owned_by(pod.uid()).find(|claim| claim.annotation(ENTRY) == Some(name)) {
            if claim_name(pod, entry.json()) != Some(claim.name()) {
                statuses.push(json!({ "name": name, "resourceClaimName": claim.name() }));
            }
            continue;
        }
        let failed = |why: &str| {
            EventSpec::warning(pod, VOICE, "FailedResourceClaimCreation", format!("PodResourceClaim {name}: {why}"))
        };
        let Some(template) = view.client.cache(&kinds::RESOURCE_CLAIM_TEMPLATES).get(pod.namespace(), template) else {
            let why = format!("resourceclaimtemplate.resource.k8s.io {template:?} not found");
            plan.events.push(failed(&format!("resource claim template {template:?}: {why}")));
            continue;
        };
        let mut metadata = template.as_resource_claim_template().spec().metadata().json().clone();
        metadata["generateName"] = format!("{}-{name}-", pod.name()).into();
        metadata["namespace"] = pod.namespace().into();
        metadata["annotations"][ENTRY] = name.into();
        metadata["ownerReferences"] = json!([pods::owner(&kinds::PODS, pod)]);
        let claim = json!({ "kind": "ResourceClaim", "apiVersion": "resource.k8s.io/v1", "metadata": metadata,
            "spec": template.as_resource_claim_template().spec().spec() });
        plan.step(vec![Call { failed: Some(failed("{error}")), ..Call::new(kinds::RESOURCE_CLAIMS.create(claim)) }]);
    }
    if !statuses.is_empty() {
        let patch = json!({ "status": { "resourceClaimStatuses": statuses } });
        let mut request = kinds::PODS.patch(Patch::Strategic, pod.namespace(), pod.name(), patch);
        request.subresource = "status".into();
        plan.then(request);
    }
    plan
}

fn sync_claim(view: &View, place: &str) -> Plan {
    let mut plan = Plan::default();
    let Some(claim) = view.client.cache(&kinds::RESOURCE_CLAIMS).by_key(place) else { return plan };
    plan.about(&kinds::RESOURCE_CLAIMS, claim);
    let pod_of = |name: &str, uid: &str| {
        view.client.cache(&kinds::PODS).get(claim.namespace(), name).filter(|pod| pod.uid() == uid)
    };
    let before = claim.as_resource_claim().status().reserved_for();
    let consumers = before.filtered(|consumer| {
        consumer.resource() != "pods" || pod_of(consumer.name(), consumer.uid()).is_some_and(|pod| !pods::is_done(pod))
    });
    let (has_fewer, is_unused) = (consumers.len() < before.len(), consumers.is_empty());
    if is_unused && is_protected(claim) && (has_fewer || claim.is_terminating()) {
        plan.then(kinds::RESOURCE_CLAIMS.update_status(claim.with("status", json!({}))));
        let others = claim.object_meta().finalizers().filtered(|one| one != FINALIZER);
        let patch = json!({ "metadata": { "finalizers": others } });
        plan.then(kinds::RESOURCE_CLAIMS.patch(Patch::Merge, claim.namespace(), claim.name(), patch));
    } else if has_fewer {
        plan.then(
            kinds::RESOURCE_CLAIMS.update_status(claim.edit(|claim| claim["status"]["reservedFor"] = consumers.into())),
        );
    }
    // The claim of a pod that has ended is deleted before the pod.
    let owner = claim.controller().map(OwnerReference::of).filter(|_| claim.annotation(ENTRY).is_some());
    let owner = owner.and_then(|owner| pod_of(owner.name(), owner.uid()));
    if is_unused && owner.is_some_and(pods::is_done) && !claim.is_terminating() {
        plan.then(kinds::RESOURCE_CLAIMS.delete(claim));
    }
    plan
}
