//! Manages pods with stable names, which are created and deleted in order (`pkg/controller/statefulset`).

use crate::controller::{Call, Controller, Enqueued, Plan, View};
use crate::{history, pods, replicaset};
use json::{Value, json};
use kube_api::Object;
use kube_runtime::client::{Change, EventSpec, key, kinds, split};
use kube_types::{OwnerReference, Typed, Volume, non_empty};
use sim::Micros;

pub(super) static CONTROLLER: Controller =
    Controller { account: "statefulset-controller", kind: "StatefulSet", workers: 5, seeds: &[], enqueue, sync };

const VOICE: &str = "statefulset-controller";
/// The maximum number of pods that are created at once (`MaxBatchSize`). Their creation causes the next round.
const BATCH: usize = 500;

fn enqueue(view: &View, change: &Change, enqueued: &mut Enqueued) {
    let Some(object) = change.object() else { return };
    let kind = view.client.kind(change.kind);
    if *kind == kinds::STATEFUL_SETS {
        enqueued.push((key(object), Micros::ZERO));
    } else if *kind == kinds::PODS {
        replicaset::enqueue_owners(view, change, &kinds::STATEFUL_SETS, enqueued);
    }
}

/// The ordinal at the end of a pod's name.
fn ordinal(set: &Object, pod: &Object) -> Option<i64> {
    pod.name().strip_prefix(set.name())?.strip_prefix('-')?.parse().ok()
}

struct Counts {
    replicas: i64,
    ready: i64,
    available: i64,
    current: i64,
    updated: i64,
}

fn sync(view: &mut View, place: &str) -> Plan {
    let mut plan = Plan::default();
    let (namespace, name) = split(place);
    let view = &*view;
    let Some(set) = view.client.cache(&kinds::STATEFUL_SETS).get(namespace, name) else { return plan };
    if set.is_terminating() {
        return plan;
    }
    let history = history::sync(view, &kinds::STATEFUL_SETS, set, &mut plan);
    let update = history.current;
    let current = match set.as_stateful_set().status().current_revision() {
        "" => update.clone(),
        current => current.to_owned(),
    };
    let claimed = replicaset::claim_pods(view, &kinds::STATEFUL_SETS, set, &mut plan);
    let mut all: Vec<(i64, &Object)> = claimed.into_iter().filter_map(|pod| Some((ordinal(set, pod)?, pod))).collect();
    all.sort_by_key(|(number, _)| *number);
    let spec = set.as_stateful_set().spec();
    let (first, wanted) = (spec.ordinals().start(), spec.replicas().unwrap_or(1).max(0));
    let min_ready = spec.min_ready_seconds();
    // The status also counts a terminating pod (`computeReplicaStatus`), but a rollout waits for its replacement.
    let counts_as_available = |pod: &Object| pods::availability(view, pod, min_ready).is_ok();
    let is_available = |pod: &Object| counts_as_available(pod) && !pod.is_terminating();
    for (_, pod) in &all {
        if let Err(Some(wait)) = pods::availability(view, pod, min_ready) {
            plan.requeue_after(wait);
        }
    }
    let counts = counts(&all, &current, &update, &counts_as_available);
    plan.compared(wanted as usize, all.len());
    manage_pods(view, set, &all, (first, wanted), (&current, &update), &is_available, &mut plan);
    manage_claims(view, set, &all, (first, wanted), &mut plan);
    update_status(set, counts, (&current, &update), wanted, &mut plan);
    plan
}

fn counts(all: &[(i64, &Object)], current: &str, update: &str, is_available: &dyn Fn(&Object) -> bool) -> Counts {
    let has = |pod: &Object, revision: &str| pod.label(history::HASH) == Some(revision) && !pod.is_terminating();
    let count = |test: &dyn Fn(&Object) -> bool| all.iter().filter(|(_, pod)| test(pod)).count() as i64;
    Counts {
        replicas: count(&|_| true),
        ready: count(&|pod| pods::is_ready(pod)),
        available: count(&|pod| is_available(pod)),
        current: count(&|pod| has(pod, current)),
        updated: count(&|pod| has(pod, update)),
    }
}

/// Plans the next action, or all actions at once with the policy `Parallel`.
fn manage_pods(
    view: &View,
    set: &Object,
    all: &[(i64, &Object)],
    (first, wanted): (i64, i64),
    (current, update): (&str, &str),
    is_available: &dyn Fn(&Object) -> bool,
    plan: &mut Plan,
) {
    let spec = set.as_stateful_set().spec();
    let in_order = spec.pod_management_policy() != "Parallel";
    let partition = spec.update_strategy().rolling_update().partition().unwrap_or(0);
    let mut calls = Vec::new();
    let find = |number: i64| all.binary_search_by_key(&number, |(ordinal, _)| *ordinal).ok().map(|at| all[at]);
    for number in first..first + wanted {
        match find(number) {
            None if calls.len() == BATCH => break,
            None => {
                // Pods below the partition keep the old template.
                let revision = if number - first >= partition || current == update { update } else { current };
                claims(set, number, plan);
                calls.push(create(set, number, revision, &template(view, set, revision, update)));
                if in_order {
                    return plan.step(calls);
                }
            }
            Some((_, pod)) if pods::is_done(pod) && !pod.is_terminating() => {
                let reason = if pod.as_pod().status().phase() == "Failed" {
                    "RecreatingFailedPod"
                } else {
                    "RecreatingTerminatedPod"
                };
                let message = format!(
                    "StatefulSet {}/{} is recreating {} Pod {}",
                    set.namespace(),
                    set.name(),
                    pod.as_pod().status().phase(),
                    pod.name()
                );
                plan.events.push(EventSpec::warning(set, VOICE, reason, message));
                return plan.step(vec![delete(set, pod)]);
            }
            Some((_, pod)) if in_order && (pod.is_terminating() || !is_available(pod)) => return plan.step(calls),
            Some(_) => {}
        }
    }
    plan.step(calls);
    // Excess pods are deleted one at a time, the highest ordinal first.
    let mut extra: Vec<&Object> = Vec::new();
    for (number, pod) in all.iter().rev() {
        if *number < first || *number >= first + wanted {
            extra.push(pod);
        }
    }
    if in_order {
        if let Some(pod) = extra.first() {
            // Of several pods that are not available, the one with the lowest ordinal has to recover first.
            let waits = !is_available(pod) && extra[1..].iter().any(|pod| !is_available(pod));
            if !pod.is_terminating() && !waits {
                plan.step(vec![delete(set, pod)]);
            }
            return;
        }
    } else {
        plan.step(extra.iter().filter(|pod| !pod.is_terminating()).map(|pod| delete(set, pod)).collect());
    }
    if spec.update_strategy().r#type() == "OnDelete" {
        return;
    }
    // Outdated pods are replaced from the highest ordinal down, each after the previous one is available.
    for number in (first + partition.max(0)..first + wanted).rev() {
        // A pod that was just created is not available yet.
        let Some((_, pod)) = find(number) else { return };
        if pod.label(history::HASH) != Some(update) && !pod.is_terminating() {
            return plan.step(vec![delete(set, pod)]);
        }
        if !is_available(pod) {
            return;
        }
    }
}

fn delete(set: &Object, pod: &Object) -> Call {
    let message = |what: &str| format!("Delete Pod {} in StatefulSet {} {what}", pod.name(), set.name());
    Call::new(kinds::PODS.delete(pod)).with_events(
        EventSpec::normal(set, VOICE, "SuccessfulDelete", message("successful")),
        EventSpec::warning(set, VOICE, "FailedDelete", format!("{} error: {{error}}", message("failed"))),
    )
}

/// The pod template of a revision.
fn template(view: &View, set: &Object, revision: &str, update: &str) -> Value {
    let kept = view.client.cache(&kinds::REVISIONS).get(set.namespace(), revision).filter(|_| revision != update);
    let kept = kept.and_then(|kept| kept.as_controller_revision().data().as_stateful_set().spec().template().if_set());
    kept.unwrap_or(set.as_stateful_set().spec().template()).json().clone()
}

/// Handles the claims of removed pods and of a deleted set (`persistentVolumeClaimRetentionPolicy`).
fn manage_claims(view: &View, set: &Object, all: &[(i64, &Object)], (first, wanted): (i64, i64), plan: &mut Plan) {
    let spec = set.as_stateful_set().spec();
    let policy = spec.persistent_volume_claim_retention_policy();
    let (with_set, with_pod) = (policy.when_deleted() == "Delete", policy.when_scaled() == "Delete");
    let templates = spec.volume_claim_templates().iter();
    let names: Vec<String> = templates.map(|claim| format!("{}-{}-", claim.metadata().name(), set.name())).collect();
    let mut calls = Vec::new();
    for claim in view.client.cache(&kinds::CLAIMS).in_namespace(set.namespace()).filter(|claim| !claim.is_terminating())
    {
        let number = names.iter().find_map(|name| claim.name().strip_prefix(name.as_str())?.parse::<i64>().ok());
        let Some(number) = number else { continue };
        let is_left = !(first..first + wanted).contains(&number) && !all.iter().any(|(ordinal, _)| *ordinal == number);
        let before = claim.object_meta().owner_references();
        let mut owners = before.filtered(|owner| owner.uid() != set.uid());
        let is_owned = owners.len() < before.len();
        // Other owners stay, and a claim can have only one controller (`updateClaimOwnerRefForSetAndPod`).
        let should_own = with_set && !owners.iter().any(|owner| OwnerReference::of(owner).controller() == Some(true));
        if with_pod && is_left {
            calls.push(Call::new(kinds::CLAIMS.delete(claim)));
        } else if should_own != is_owned {
            if should_own {
                owners.push(pods::owner(&kinds::STATEFUL_SETS, set));
            }
            // The controller is not allowed to patch claims.
            let changed = claim.edit(|claim| claim["metadata"]["ownerReferences"] = owners.into());
            calls.push(Call::new(kinds::CLAIMS.update(changed)));
        }
    }
    plan.step(calls);
}

fn create(set: &Object, number: i64, revision: &str, template: &Value) -> Call {
    let mut pod = pods::from_template(template, &kinds::STATEFUL_SETS, set);
    let name = format!("{}-{number}", set.name());
    pod["metadata"]["name"] = name.as_str().into();
    for (label, value) in [
        ("apps.kubernetes.io/pod-index", number.to_string()),
        (history::HASH, revision.to_owned()),
        ("statefulset.kubernetes.io/pod-name", name.clone()),
    ] {
        pod["metadata"]["labels"][label] = value.into();
    }
    pod["spec"]["hostname"] = name.as_str().into();
    let spec = set.as_stateful_set().spec();
    if let Some(service) = non_empty(spec.service_name()) {
        pod["spec"]["subdomain"] = service.into();
    }
    for claim in spec.volume_claim_templates().iter().filter_map(|claim| non_empty(claim.metadata().name())) {
        let volume = json!({ "name": claim, "persistentVolumeClaim": { "claimName": format!("{claim}-{name}") } });
        match pod["spec"]["volumes"].as_array_mut() {
            Some(volumes) => {
                volumes.retain(|other| Volume::of(other).name() != claim);
                volumes.push(volume);
            }
            None => pod["spec"]["volumes"] = json!([volume]),
        }
    }
    let message = |what: &str| format!("Create Pod {name} in StatefulSet {} {what}", set.name());
    Call::new(kinds::PODS.create(pod)).with_events(
        EventSpec::normal(set, VOICE, "SuccessfulCreate", message("successful")),
        EventSpec::warning(set, VOICE, "FailedCreate", format!("{} error: {{error}}", message("failed"))),
    )
}

/// Creates the claims of a pod before the pod itself. Existing claims are kept.
fn claims(set: &Object, number: i64, plan: &mut Plan) {
    let mut calls = Vec::new();
    for template in set.as_stateful_set().spec().volume_claim_templates() {
        let mut claim = template.json().clone();
        let name = format!("{}-{}-{number}", claim.object_meta().name(), set.name());
        claim["kind"] = "PersistentVolumeClaim".into();
        claim["apiVersion"] = "v1".into();
        claim["metadata"]["name"] = name.as_str().into();
        claim["metadata"]["namespace"] = set.namespace().into();
        if let Some(labels) = set.as_stateful_set().spec().selector().match_labels().as_map() {
            for (label, value) in labels {
                claim["metadata"]["labels"][label] = value.clone();
            }
        }
        if let Some(fields) = claim.as_object_mut() {
            fields.remove("status");
        }
        let message = format!("Claim {name} Pod {}-{number} in StatefulSet {}", set.name(), set.name());
        let mut call = Call::new(kinds::CLAIMS.create(claim)).with_events(
            EventSpec::normal(set, VOICE, "SuccessfulCreate", format!("Create {message} success")),
            EventSpec::warning(set, VOICE, "FailedCreate", format!("Create {message} failed error: {{error}}")),
        );
        call.ignores = |status| status.reason == kube_api::Reason::AlreadyExists;
        calls.push(call);
    }
    plan.step(calls);
}

fn update_status(set: &Object, counts: Counts, (current, update): (&str, &str), wanted: i64, plan: &mut Plan) {
    // When all pods have the new template, its revision becomes the current one.
    let is_rolled_out = counts.updated == wanted && counts.ready == wanted && counts.replicas == wanted;
    let (current, has_current) = if is_rolled_out { (update, counts.updated) } else { (current, counts.current) };
    let mut status = json!({ "observedGeneration": set.object_meta().generation(),
        "replicas": counts.replicas });
    for (field, count) in
        [("readyReplicas", counts.ready), ("currentReplicas", has_current), ("updatedReplicas", counts.updated)]
    {
        if count > 0 {
            status[field] = count.into();
        }
    }
    status["currentRevision"] = current.into();
    status["updateRevision"] = update.into();
    status["collisionCount"] = 0.into();
    status["availableReplicas"] = counts.available.into();
    let is_same = *set.as_stateful_set().status().json() == status;
    if !is_same {
        plan.then_always(kinds::STATEFUL_SETS.update_status(set.edit(|set| set["status"] = status)));
    }
}
