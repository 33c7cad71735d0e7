//! Maintains the number of pods of ReplicaSets and ReplicationControllers (`pkg/controller/replicaset/replica_set.go`).

use crate::controller::{Call, Controller, Enqueued, Plan, View, controller_key, slow_start};
use crate::{job, pods};
use calendar::rfc3339;
use json::{Map, Value, json};
use kube_api::{Object, Patch};
use kube_runtime::client::{Change, EventSpec, Kind, kinds, matches, selects, split};
use kube_types::{OwnerReference, Typed};
use sim::Micros;
use sorted::SortedMap;

/// The maximum number of pods that are created or deleted at once.
const BURST: usize = 500;

pub(super) static CONTROLLER: Controller = Controller {
    account: "replicaset-controller",
    kind: "ReplicaSet",
    workers: 5,
    seeds: &[],
    enqueue: |view, change, enqueued| enqueue(view, change, &kinds::REPLICA_SETS, enqueued),
    sync: |view, key| sync(view, key, &kinds::REPLICA_SETS),
};

pub(super) static REPLICATION: Controller = Controller {
    account: "replication-controller",
    kind: "ReplicationController",
    workers: 5,
    seeds: &[],
    enqueue: |view, change, enqueued| enqueue(view, change, &kinds::REPLICATION_CONTROLLERS, enqueued),
    sync: |view, key| sync(view, key, &kinds::REPLICATION_CONTROLLERS),
};

fn enqueue(view: &View, change: &Change, kind: &Kind, enqueued: &mut Enqueued) {
    let Some(object) = change.object() else { return };
    let changed = view.client.kind(change.kind);
    if changed == kind {
        enqueued.push((kube_runtime::client::key(object), Micros::ZERO));
    } else if *changed == kinds::PODS {
        enqueue_owners(view, change, kind, enqueued);
    }
}

/// Enqueues the current and previous controllers of a pod, and those that could adopt it.
pub(super) fn enqueue_owners(view: &View, change: &Change, kind: &Kind, enqueued: &mut Enqueued) {
    for pod in [&change.old, &change.new].into_iter().flatten() {
        if let Some(key) = controller_key(pod, &kind.kind) {
            enqueued.push((key, Micros::ZERO));
        }
    }
    let Some(pod) = change.new.as_ref().filter(|pod| pod.controller().is_none() && !pod.is_terminating()) else {
        return;
    };
    let cache = view.client.cache(kind);
    let would = |set: &&Object| fits(set, pod.label_map());
    for set in cache.in_namespace(pod.namespace()).filter(would) {
        enqueued.push((kube_runtime::client::key(set), Micros::ZERO));
    }
}

/// Whether labels match the selector of a ReplicaSet or ReplicationController.
pub(super) fn fits(set: &Object, labels: Option<&Map>) -> bool {
    let selector = pods::workload_spec(set).selector().json();
    if set.kind() == "ReplicationController" { matches(selector, labels) } else { selects(selector, labels) }
}

/// The pods that a set controls. It adopts matching pods without a controller, and releases pods that no longer match
/// (`controller_ref_manager.go`).
pub(super) fn claim_pods<'a>(view: &'a View, kind: &Kind, set: &'a Object, plan: &mut Plan) -> Vec<&'a Object> {
    let cache = view.client.cache(&kinds::PODS);
    let mut claimed = Vec::new();
    let mut calls = Vec::new();
    for pod in cache
        .owned_by(set.uid())
        .filter(|pod| pod.controller().is_some_and(|owner| OwnerReference::of(owner).uid() == set.uid()))
    {
        if fits(set, pod.label_map()) {
            claimed.push(pod);
        } else if !set.is_terminating() {
            let others = pod.object_meta().owner_references().filtered(|owner| owner.uid() != set.uid());
            calls.push(own(pod, others, None));
        }
    }
    if !set.is_terminating() {
        // A Job only counts pods with this finalizer.
        let finalizer = (*kind == kinds::JOBS).then_some(job::FINALIZER);
        for pod in matching_orphans(view, set) {
            let others = pod.object_meta().owner_references().as_slice().iter().cloned();
            calls.push(own(pod, others.chain([pods::owner(kind, set)]).collect(), finalizer));
            claimed.push(pod);
        }
    }
    plan.step(calls);
    claimed
}

/// Matching pods without a controller.
fn matching_orphans<'a>(view: &'a View, set: &'a Object) -> impl Iterator<Item = &'a Object> {
    let fits = |pod: &&Object| pods::is_active(pod) && fits(set, pod.label_map());
    view.client.cache(&kinds::PODS).free_in(set.namespace()).filter(fits)
}

/// Changes the owners of a pod, and adds a finalizer if it does not have it.
fn own(pod: &Object, owners: Vec<Value>, finalizer: Option<&str>) -> Call {
    let mut patch = json!({ "metadata": { "ownerReferences": owners, "uid": pod.uid() } });
    let known = pod.object_meta().finalizers();
    if let Some(finalizer) = finalizer.filter(|finalizer| !known.contains(finalizer)) {
        let finalizers: Vec<&str> = known.iter().chain([finalizer]).collect();
        patch["metadata"]["finalizers"] = finalizers.into();
    }
    Call::new(kinds::PODS.patch(Patch::Merge, pod.namespace(), pod.name(), patch))
}

fn sync(view: &mut View, key: &str, kind: &Kind) -> Plan {
    let mut plan = Plan::default();
    let (namespace, name) = split(key);
    let Some(set) = view.client.cache(kind).get(namespace, name) else { return plan };
    let view = &*view;
    let counts = Counts::of(view, kind, set, &mut plan);
    let wanted = pods::workload_spec(set).replicas().unwrap_or(1).max(0) as usize;
    if !set.is_terminating() {
        manage_replicas(view, kind, set, counts.active, wanted, &mut plan);
    }
    let (status, requeue_after) = (status(view, set, &counts, wanted), counts.requeue_after);
    if let Some(requeue_after) = requeue_after {
        plan.requeue_after(requeue_after);
    }
    let is_same = *set.as_replica_set().status().json() == status;
    if !is_same {
        plan.then_always(kind.update_status(set.with("status", status)));
    }
    plan
}

/// The numbers of a set's pods by state.
#[derive(Default)]
struct Counts {
    active: usize,
    labeled: usize,
    ready: usize,
    available: usize,
    terminating: usize,
    /// The time until the next pod becomes available.
    requeue_after: Option<Micros>,
}

impl Counts {
    /// Counts the set's pods, including those that it adopts.
    fn of(view: &View, kind: &Kind, set: &Object, plan: &mut Plan) -> Self {
        let tallies = view.client.cache(&kinds::PODS).tally(set.uid());
        let min_ready = pods::workload_spec(set).min_ready_seconds();
        let labels = pods::workload_spec(set).template().metadata().labels().json();
        let all_fit = tallies.iter().all(|tally| fits(set, tally.labels.as_object()));
        let mut counts = Self::default();
        let takes_some = !set.is_terminating() && matching_orphans(view, set).next().is_some();
        if all_fit && min_ready == 0 && !takes_some {
            // The tallies are sufficient, so the pods need not be read.
            for tally in tallies {
                counts.active += tally.active;
                counts.labeled += if matches(labels, tally.labels.as_object()) { tally.active } else { 0 };
                counts.ready += tally.ready;
                counts.terminating += tally.leaving;
            }
            counts.available = counts.ready;
            return counts;
        }
        let claimed = claim_pods(view, kind, set, plan);
        counts.terminating = claimed.iter().filter(|pod| pod.is_terminating() && !pods::is_done(pod)).count();
        for pod in claimed.into_iter().filter(|pod| pods::is_active(pod)) {
            counts.active += 1;
            counts.labeled += usize::from(matches(labels, pod.label_map()));
            counts.ready += usize::from(pods::is_ready(pod));
            match pods::availability(view, pod, min_ready) {
                Ok(()) => counts.available += 1,
                Err(Some(wait)) => {
                    counts.requeue_after = Some(counts.requeue_after.map_or(wait, |before| before.min(wait)))
                }
                Err(None) => {}
            }
        }
        counts
    }
}

fn manage_replicas(view: &View, kind: &Kind, set: &Object, active: usize, wanted: usize, plan: &mut Plan) {
    let voice = if *kind == kinds::REPLICA_SETS { "replicaset-controller" } else { "replication-controller" };
    plan.compared(wanted, active);
    if active < wanted {
        let pod = pods::from_template(pods::workload_spec(set).template().json(), kind, set);
        let call = Call::new(kinds::PODS.create(pod)).with_events(
            EventSpec::normal(set, voice, "SuccessfulCreate", "Created pod: {name}"),
            EventSpec::warning(set, voice, "FailedCreate", "Error creating: {error}"),
        );
        slow_start(plan, vec![call; (wanted - active).min(BURST)]);
    } else if active > wanted {
        // The plan already contains the adoptions and releases.
        let claimed = claim_pods(view, kind, set, &mut Plan::default());
        let active: Vec<&Object> = claimed.into_iter().filter(|pod| pods::is_active(pod)).collect();
        let delete = |pod: &&Object| {
            Call::new(kinds::PODS.delete(pod)).with_events(
                EventSpec::normal(set, voice, "SuccessfulDelete", format!("Deleted pod: {}", pod.name())),
                EventSpec::warning(set, voice, "FailedDelete", "Error deleting: {error}"),
            )
        };
        plan.step(
            pods_to_delete(view, kind, set, &active, active.len() - wanted).iter().take(BURST).map(delete).collect(),
        );
    }
}

/// The pods to delete first: those without a node, those that are not ready, those on nodes with more pods of the same
/// owner, and younger ones (`ActivePodsWithRanks`).
fn pods_to_delete<'a>(view: &View, kind: &Kind, set: &Object, active: &[&'a Object], count: usize) -> Vec<&'a Object> {
    let mut kin: SortedMap<&str, i64> = SortedMap::new();
    let owner = set.controller().map(|owner| OwnerReference::of(owner).uid());
    let sets = view.client.cache(kind);
    // A set without an owner has no related pods, not even its own (`getReplicaSetsWithSameController`).
    for uid in owner.into_iter().flat_map(|owner| sets.owned_by(owner)).map(Object::uid) {
        for pod in view.client.cache(&kinds::PODS).owned_by(uid).filter(|pod| pods::is_active(pod)) {
            *kin.entry(pod.as_pod().spec().node_name()).or_default() += 1;
        }
    }
    let phase = |pod: &Object| match pod.as_pod().status().phase() {
        "Pending" => 0,
        "Unknown" => 1,
        _ => 2,
    };
    let cost = |pod: &Object| {
        pod.annotation("controller.kubernetes.io/pod-deletion-cost")
            .and_then(|cost| cost.parse::<i64>().ok())
            .unwrap_or(0)
    };
    let restarts = |pod: &Object| {
        pod.as_pod().status().container_statuses().iter().map(|status| status.restart_count()).max().unwrap_or(0)
    };
    let age = |stamp: &str| {
        let seconds = rfc3339::parse(stamp).unwrap_or(0);
        // Ages count as equal up to the next power of two, which spreads the choice.
        let age = (view.clock().seconds(view.now) - seconds).max(0);
        u64::BITS - age.unsigned_abs().leading_zeros()
    };
    let mut ranked: Vec<&Object> = active.to_vec();
    ranked.sort_by_cached_key(|pod| {
        let node = pod.as_pod().spec().node_name();
        (
            !node.is_empty(),
            phase(pod),
            pods::is_ready(pod),
            cost(pod),
            -kin.get(node).copied().unwrap_or(0),
            if pods::is_ready(pod) { age(pods::ready_since(pod)) } else { 0 },
            -restarts(pod),
            age(pod.object_meta().creation_timestamp()),
            pod.uid().to_owned(),
        )
    });
    ranked.truncate(count);
    ranked
}

fn status(view: &View, set: &Object, counts: &Counts, wanted: usize) -> Value {
    let mut status = json!({ "replicas": counts.active });
    for (field, count) in [
        ("fullyLabeledReplicas", counts.labeled),
        ("readyReplicas", counts.ready),
        ("availableReplicas", counts.available),
    ] {
        if count > 0 {
            status[field] = count.into();
        }
    }
    if set.kind() == "ReplicaSet" {
        status["terminatingReplicas"] = counts.terminating.into();
    }
    status["observedGeneration"] = set.object_meta().generation().into();
    if let Some(condition) = failure(view, set, counts.active, wanted) {
        status["conditions"] = json!([condition]);
    }
    status
}

/// The condition that reports the first failed creation or deletion until there is no error
/// (`replica_set_utils.go`, `calculateStatus`). Later errors differ in the name of the pod, and writing each of them
/// would add the ReplicaSet to the work queue again without a back-off.
fn failure(view: &View, set: &Object, active: usize, wanted: usize) -> Option<Value> {
    if view.error.is_empty() || active == wanted || view.error.contains("the object has been modified") {
        return None;
    }
    if let Some(first) = pods::condition(set, "ReplicaFailure") {
        return Some(first.json().clone());
    }
    let reason = if active < wanted { "FailedCreate" } else { "FailedDelete" };
    Some(json!({ "type": "ReplicaFailure", "status": "True", "lastTransitionTime": view.stamp(), "reason": reason,
        "message": view.error }))
}
