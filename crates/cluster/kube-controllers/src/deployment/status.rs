//! The status of a Deployment with its conditions and progress deadline (`pkg/controller/deployment/progress.go`).

use super::sets::{REVISION, Sets, max_unavailable, replicas};
use crate::controller::{Plan, View};
use crate::pods::condition;
use json::{Value, json};
use kube_api::Object;
use kube_runtime::client::kinds;
use kube_types::{DeploymentCondition, DeploymentStatus, ReplicaSetStatus, Typed, non_empty};
use sim::Micros;

/// The value that disables the deadline.
const NEVER: i64 = 2_147_483_647;

fn new_condition(view: &View, kind: &str, status: &str, reason: &str, message: String) -> Value {
    let now = view.stamp();
    json!({ "type": kind, "status": status, "lastUpdateTime": now, "lastTransitionTime": now, "reason": reason,
        "message": message })
}

/// Sets a condition if it has changed. The transition time only changes with the condition's status.
fn set(conditions: &mut Vec<Value>, mut condition: Value) {
    let new = DeploymentCondition::of(&condition);
    if let Some(index) = conditions.iter().position(|one| DeploymentCondition::of(one).r#type() == new.r#type()) {
        let old = DeploymentCondition::of(&conditions[index]);
        if old.status() == new.status() {
            if old.reason() == new.reason() {
                return;
            }
            condition["lastTransitionTime"] = Value::from(non_empty(old.last_transition_time()));
        }
        conditions.remove(index);
    }
    conditions.push(condition);
}

fn deadline(deployment: &Object) -> Option<i64> {
    deployment.as_deployment().spec().progress_deadline_seconds().filter(|seconds| *seconds < NEVER)
}

/// The condition to set when a Deployment was paused or resumed.
pub(super) fn paused(view: &View, deployment: &Object) -> Option<Value> {
    deadline(deployment)?;
    let progressing = condition(deployment, "Progressing");
    let reason = progressing.map_or("", |condition| condition.reason());
    let is_paused = deployment.as_deployment().spec().paused();
    let (reason, message) = match (reason, is_paused) {
        ("ProgressDeadlineExceeded", _) => return None,
        ("DeploymentPaused", false) => ("DeploymentResumed", "Deployment is resumed"),
        ("DeploymentPaused", true) | (_, false) => return None,
        (_, true) => ("DeploymentPaused", "Deployment is paused"),
    };
    Some(new_condition(view, "Progressing", "Unknown", reason, message.into()))
}

/// The deployment with a condition set.
pub(super) fn with_condition(deployment: &Object, condition: Value) -> Object {
    let mut conditions = deployment.as_deployment().status().conditions().to_vec();
    set(&mut conditions, condition);
    deployment.edit(|deployment| deployment["status"]["conditions"] = conditions.into())
}

/// The Deployment after the creation of its new ReplicaSet.
pub(super) fn created(view: &View, deployment: &Object, name: &str, revision: i64) -> Object {
    let mut changed = deployment.clone();
    if deadline(deployment).is_some() {
        let message = format!("Created new replica set \"{name}\"");
        changed =
            with_condition(deployment, new_condition(view, "Progressing", "True", "NewReplicaSetCreated", message));
    }
    changed.edit(|deployment| deployment["metadata"]["annotations"][REVISION] = revision.to_string().into())
}

fn counts(deployment: &Object, sets: &Sets) -> Value {
    let available = sets.sum(ReplicaSetStatus::available_replicas);
    let updated = sets.new.as_ref().map_or(0, |new| new.status().replicas());
    let mut status = json!({ "observedGeneration": deployment.object_meta().generation() });
    for (field, count) in [
        ("replicas", sets.sum(ReplicaSetStatus::replicas)),
        ("updatedReplicas", updated),
        ("readyReplicas", sets.sum(ReplicaSetStatus::ready_replicas)),
        ("availableReplicas", available),
        ("unavailableReplicas", (sets.replicas() - available).max(0)),
    ] {
        if count > 0 {
            status[field] = count.into();
        }
    }
    status["terminatingReplicas"] = sets.sum(|status| status.terminating_replicas().unwrap_or(0)).into();
    if let Some(count) = deployment.as_deployment().status().collision_count() {
        status["collisionCount"] = count.into();
    }
    status
}

fn is_complete(deployment: &Object, status: DeploymentStatus) -> bool {
    let wanted = replicas(deployment);
    [status.updated_replicas(), status.replicas(), status.available_replicas()] == [wanted; 3]
}

/// Whether the rollout is complete.
pub(super) fn is_complete_now(deployment: &Object) -> bool {
    let status = deployment.as_deployment().status();
    is_complete(deployment, status) && status.observed_generation() >= deployment.object_meta().generation()
}

fn is_progress(before: DeploymentStatus, now: DeploymentStatus) -> bool {
    let behind = |status: DeploymentStatus| status.replicas() - status.updated_replicas();
    now.updated_replicas() > before.updated_replicas()
        || behind(now) < behind(before)
        || now.ready_replicas() > before.ready_replicas()
        || now.available_replicas() > before.available_replicas()
}

/// Updates the status if it has changed.
pub(super) fn update(view: &View, deployment: &Object, sets: &Sets, name: Option<&str>, plan: &mut Plan) {
    let before = deployment.as_deployment().status();
    let mut status = counts(deployment, sets);
    let mut conditions = deployment.as_deployment().status().conditions().to_vec();
    let counted = DeploymentStatus::of(&status);
    let is_available = counted.available_replicas() >= replicas(deployment) - max_unavailable(deployment);
    set(
        &mut conditions,
        match is_available {
            true => new_condition(
                view,
                "Available",
                "True",
                "MinimumReplicasAvailable",
                "Deployment has minimum availability.".into(),
            ),
            false => new_condition(
                view,
                "Available",
                "False",
                "MinimumReplicasUnavailable",
                "Deployment does not have minimum availability.".into(),
            ),
        },
    );
    progress(view, deployment, sets, name, before, counted, &mut conditions, plan);
    failure(view, sets, &mut conditions);
    if !conditions.is_empty() {
        status["conditions"] = conditions.into();
    }
    let revision = sets.new.as_ref().map(|new| new_revision(sets, new.revision()).to_string());
    let is_numbered = revision.as_deref().is_none_or(|revision| deployment.annotation(REVISION) == Some(revision));
    if *before.json() != status || !is_numbered {
        plan.then(kinds::DEPLOYMENTS.update_status(deployment.edit(|deployment| {
            deployment["status"] = status;
            if let Some(revision) = revision {
                deployment["metadata"]["annotations"][REVISION] = revision.into();
            }
        })));
    }
}

fn new_revision(sets: &Sets, own: i64) -> i64 {
    sets.old.iter().map(|set| set.revision() + 1).max().unwrap_or(1).max(own)
}

#[allow(clippy::too_many_arguments)]
fn progress(
    view: &View,
    deployment: &Object,
    sets: &Sets,
    name: Option<&str>,
    before: DeploymentStatus,
    status: DeploymentStatus,
    conditions: &mut Vec<Value>,
    plan: &mut Plan,
) {
    let current = conditions.iter().position(|condition| DeploymentCondition::of(condition).r#type() == "Progressing");
    let Some(seconds) = deadline(deployment) else {
        conditions.retain(|condition| DeploymentCondition::of(condition).r#type() != "Progressing");
        return;
    };
    let progressing = current.map(|index| DeploymentCondition::of(&conditions[index]));
    let reason = progressing.map_or("", DeploymentCondition::reason).to_owned();
    let is_rolled_out = status.replicas() == status.updated_replicas() && reason == "NewReplicaSetAvailable";
    if is_rolled_out || deployment.as_deployment().spec().paused() {
        return;
    }
    let name = match name.or(sets.new.as_ref().map(|new| new.object.name())) {
        Some(name) => format!("ReplicaSet \"{name}\""),
        None => format!("Deployment \"{}\"", deployment.name()),
    };
    let remaining = progressing.and_then(|condition| view.remaining(condition.last_update_time(), seconds));
    if is_complete(deployment, status) {
        let message = format!("{name} has successfully progressed.");
        set(conditions, new_condition(view, "Progressing", "True", "NewReplicaSetAvailable", message));
    } else if is_progress(before, status) {
        let message = format!("{name} is progressing.");
        let mut condition = new_condition(view, "Progressing", "True", "ReplicaSetUpdated", message);
        if let Some(index) = current {
            let old = conditions.remove(index);
            let old = DeploymentCondition::of(&old);
            if old.status() == "True" {
                condition["lastTransitionTime"] = Value::from(non_empty(old.last_transition_time()));
            }
        }
        conditions.push(condition);
    } else if current.is_some() && reason != "NewReplicaSetAvailable" && remaining.is_none() {
        let message = format!("{name} has timed out progressing.");
        set(conditions, new_condition(view, "Progressing", "False", "ProgressDeadlineExceeded", message));
        return;
    }
    let remaining = if is_progress(before, status) { Some(Micros::secs(seconds.unsigned_abs())) } else { remaining };
    if let Some(remaining) = remaining {
        plan.requeue_after(remaining + Micros::secs(1));
    }
}

/// Copies the failure condition of a ReplicaSet that cannot create its pods.
fn failure(view: &View, sets: &Sets, conditions: &mut Vec<Value>) {
    let failed = sets.new.iter().chain(&sets.old).find_map(|set| condition(&set.object, "ReplicaFailure"));
    match failed {
        Some(failed) => {
            let message = failed.message().to_owned();
            set(conditions, new_condition(view, "ReplicaFailure", failed.status(), failed.reason(), message));
        }
        None => conditions.retain(|condition| DeploymentCondition::of(condition).r#type() != "ReplicaFailure"),
    }
}
