//! The invariants, one function each.

use std::collections::BTreeSet;

use json::Value;
use kube_api::quota::{Measure, covers};
use kube_api::{Object, built_in, pods, quantity};
use kube_runtime::client::volumes::{claims, is_for_one_pod};

use crate::Objects;

pub(crate) type Verdict = Result<(), String>;

pub(crate) fn is_over(pod: &Object) -> bool {
    matches!(pod.text("/status/phase"), "Succeeded" | "Failed")
}

fn milli(amount: &Value) -> i128 {
    amount.as_str().and_then(quantity::milli).unwrap_or(0)
}

/// A bound claim and its volume name each other, and no other volume names the claim.
pub(crate) fn bindings(all: &Objects) -> Verdict {
    for claim in all.of_kind("PersistentVolumeClaim").filter(|claim| claim.text("/status/phase") == "Bound") {
        let naming = all.of_kind("PersistentVolume").filter(|volume| volume.text("/spec/claimRef/uid") == claim.uid());
        let (naming, own): (Vec<&str>, _) = (naming.map(Object::name).collect(), claim.text("/spec/volumeName"));
        if naming != [own] {
            return Err(format!("{} is bound to {own}, but the volumes {naming:?} name it", claim.title()));
        }
    }
    Ok(())
}

/// At most one pod on the nodes uses a `ReadWriteOncePod` claim.
pub(crate) fn access_modes(all: &Objects) -> Verdict {
    for claim in all.of_kind("PersistentVolumeClaim").filter(|claim| is_for_one_pod(claim)) {
        let placed = all.of_kind("Pod").filter(|pod| !pod.text("/spec/nodeName").is_empty() && !is_over(pod));
        let uses = |pod: &&Object| pod.namespace() == claim.namespace() && claims(pod).any(|name| name == claim.name());
        let users: Vec<&str> = placed.filter(uses).map(Object::name).collect();
        if users.len() > 1 {
            return Err(format!("{} is ReadWriteOncePod, but the pods {users:?} use it", claim.title()));
        }
    }
    Ok(())
}

/// The running pods of a node request no more than it offers. A resize that still waits does not count.
pub(crate) fn capacity(all: &Objects) -> Verdict {
    for node in all.of_kind("Node") {
        let runs = |pod: &&Object| {
            pod.text("/spec/nodeName") == node.name()
                && pod.text("/status/phase") == "Running"
                && pod["status"]["observedGeneration"] == pod["metadata"]["generation"]
                && !pods::has_condition(pod, "PodResizePending")
        };
        let running: Vec<&Object> = all.of_kind("Pod").filter(runs).collect();
        for resource in ["cpu", "memory", "pods"] {
            let Some((offer, measure)) =
                node["status"]["allocatable"].get(resource).zip(Measure::of(resource, "", "pods"))
            else {
                continue;
            };
            let sum: i128 = running.iter().map(|pod| measure.amount(pod)).sum();
            if sum > milli(offer) {
                return Err(format!(
                    "{} offers {offer} of {resource}, but its pods take {}",
                    node.title(),
                    measure.show(sum)
                ));
            }
        }
    }
    Ok(())
}

/// No object outlives all of its owners. The garbage collector cannot look for owners of an unknown kind.
pub(crate) fn owners(all: &Objects) -> Verdict {
    let (uids, kinds): (BTreeSet<&str>, _) = (all.0.iter().map(Object::uid).collect(), built_in());
    for object in all.0.iter().filter(|object| !object.is_terminating()) {
        let is_gone = |owner: &Value| {
            let mut possible = kinds.iter().filter(|kind| !kind.is_namespaced() || !object.namespace().is_empty());
            owner["uid"].as_str().is_some_and(|uid| !uids.contains(uid))
                && possible.any(|kind| {
                    owner["kind"].as_str() == Some(&*kind.kind) && owner["apiVersion"] == kind.api_version()
                })
        };
        let owners = object.list("/metadata/ownerReferences");
        if !owners.is_empty() && owners.iter().all(is_gone) {
            return Err(format!("{} outlives its owner", object.title()));
        }
    }
    Ok(())
}

/// The ready endpoints of a Service are exactly the ready pods that it selects.
pub(crate) fn endpoints(all: &Objects) -> Verdict {
    for service in
        all.of_kind("Service").filter(|one| one.text("/spec/type") != "ExternalName" && !one.is_terminating())
    {
        let Some(selector) = service.map("/spec/selector") else { continue };
        let near = |kind| all.of_kind(kind).filter(move |object| object.namespace() == service.namespace());
        let serves = |pod: &&Object| {
            let is_ready = pods::has_condition(pod, "Ready") && !pod.is_terminating();
            selector.iter().all(|(key, value)| pod.label(key) == value.as_str())
                && !is_over(pod)
                && (is_ready || service.flag("/spec/publishNotReadyAddresses"))
        };
        let wanted: BTreeSet<&str> =
            near("Pod").filter(serves).filter_map(|pod| pod["status"]["podIP"].as_str()).collect();
        let slices =
            near("EndpointSlice").filter(|slice| slice.controller().is_some_and(|owner| owner["uid"] == service.uid()));
        let ready = slices.flat_map(|slice| slice.list("/endpoints")).filter(|end| end["conditions"]["ready"] == true);
        let found: BTreeSet<&str> = ready.filter_map(|end| end["addresses"][0].as_str()).collect();
        if found != wanted {
            return Err(format!("{} leads to {found:?} instead of {wanted:?}", service.title()));
        }
    }
    Ok(())
}

/// The usage in a ResourceQuota is the sum over the pods, claims and Services that it covers. It can exceed the limit,
/// because a new quota removes nothing.
pub(crate) fn quotas(all: &Objects) -> Verdict {
    let kinds = [("Pod", "pods"), ("PersistentVolumeClaim", "persistentvolumeclaims"), ("Service", "services")];
    for quota in all.of_kind("ResourceQuota") {
        for (what, _) in quota.map("/spec/hard").into_iter().flatten() {
            let Some((kind, measure)) =
                kinds.iter().find_map(|(kind, plural)| Some((*kind, Measure::of(what, "", plural)?)))
            else {
                continue;
            };
            let covered = all.of_kind(kind).filter(|one| one.namespace() == quota.namespace() && covers(quota, one));
            let (sum, used): (i128, _) = (covered.map(|one| measure.amount(one)).sum(), &quota["status"]["used"][what]);
            if sum != milli(used) {
                return Err(format!("{} counts {used} of {what} instead of {}", quota.title(), measure.show(sum)));
            }
        }
    }
    Ok(())
}
