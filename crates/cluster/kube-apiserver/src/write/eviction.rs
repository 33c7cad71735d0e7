//! Evicts a pod: deletes it unless this violates a disruption budget (`pkg/registry/core/pod/storage/eviction.go`).

use etcd::rpc::{PutRequest, RequestOp};
use json::{Value, json};

use super::{Plan, current, delete};
use crate::context::Context;
use kube_api::selector::selects;
use kube_api::{Deletion, Object, Reason, Request, Resource, Status};

pub(super) fn plan(context: &mut Context, request: &Request, resource: &Resource) -> Result<Plan, Status> {
    let pod = current(context, request, resource)?;
    let mut deletion = request.options.deletion.clone();
    if let Some(body) = &request.body {
        read_options(body, &mut deletion);
    }
    let mut options = request.options.clone();
    options.deletion = deletion;
    let request = Request { options, ..request.clone() };
    let plan = delete::delete_object(context, &request, resource, &with_disruption_target(context, &pod))?;
    // Pods that have ended, are pending or are already terminating do not count as a disruption.
    let idle = matches!(pod.text("/status/phase"), "Succeeded" | "Failed" | "Pending") || pod.is_terminating();
    let plan = if idle { plan } else { use_disruption(context, &pod, plan)? };
    Ok(plan.with_response(success()))
}

/// The pod with the condition that gives the reason for its deletion (`addConditionAndDeletePod`).
fn with_disruption_target(context: &Context, pod: &Object) -> Object {
    const KIND: &str = "DisruptionTarget";
    if pod.is_terminating() {
        return pod.clone();
    }
    let mut condition = json!({
        "type": KIND, "status": "True", "lastProbeTime": null, "lastTransitionTime": context.clock.stamp(context.now),
        "reason": "EvictionByEvictionAPI", "message": "Eviction API: evicting",
    });
    if let Some(generation) = pod.number("/metadata/generation") {
        condition["observedGeneration"] = generation.into();
    }
    let mut conditions = pod.list("/status/conditions").to_vec();
    conditions.retain(|known| known["type"] != KIND);
    conditions.push(condition);
    pod.edit(|pod| pod["status"]["conditions"] = conditions.into())
}

fn read_options(body: &Object, deletion: &mut Deletion) {
    if let Some(seconds) = body.number("/deleteOptions/gracePeriodSeconds") {
        deletion.grace_seconds = Some(seconds);
    }
    let uid = body.text("/deleteOptions/preconditions/uid");
    if !uid.is_empty() {
        deletion.uid = Some(uid.to_owned());
    }
}

/// Uses one disruption of the pod's budget.
fn use_disruption(context: &Context, pod: &Object, plan: Plan) -> Result<Plan, Status> {
    let prefix = format!("/registry/poddisruptionbudgets/{}/", pod.namespace());
    let labels = pod["metadata"].get("labels").cloned().unwrap_or_default();
    let covers = |budget: &&Object| selects(&budget["spec"]["selector"], labels.as_object());
    let budgets: Vec<&Object> = context.cache.range(&prefix, "").map(|(_, budget)| budget).filter(covers).collect();
    let budget = match budgets.as_slice() {
        [] => return Ok(plan),
        [one] => *one,
        _ => {
            let message =
                "This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.";
            return Err(Status::new(Reason::InternalError, message));
        }
    };
    let (needs, has) = (budget.number("/status/desiredHealthy"), budget.number("/status/currentHealthy"));
    // A pod that is not ready does not count as healthy, so its eviction uses no disruption.
    let is_ready = pod.list("/status/conditions").iter().any(|one| one["type"] == "Ready" && one["status"] == "True");
    let is_always = budget.text("/spec/unhealthyPodEvictionPolicy") == "AlwaysAllow";
    if !is_ready && (is_always || has >= needs && needs > Some(0)) {
        return Ok(plan);
    }
    let allowed = budget.number("/status/disruptionsAllowed").unwrap_or(0);
    if allowed < 1 {
        let mut status =
            Status::new(Reason::TooManyRequests, "Cannot evict pod as it would violate the pod's disruption budget.");
        let why = format!(
            "The disruption budget {} needs {} healthy pods and has {} currently",
            budget.name(),
            needs.unwrap_or(0),
            has.unwrap_or(0),
        );
        status.details = json!({ "causes": [{ "reason": "DisruptionBudget", "message": why }] });
        return Err(status);
    }
    let mut spent: Value = (**budget).clone();
    super::meta::of(&mut spent).remove("resourceVersion");
    spent["status"]["disruptionsAllowed"] = (allowed - 1).into();
    spent["status"]["disruptedPods"][pod.name()] = context.clock.stamp(context.now).into();
    let key = format!("{prefix}{}", budget.name());
    let put = PutRequest {
        key: key.as_str().into(),
        value: kube_api::stored::write(&key, &spent).into(),
        ..PutRequest::default()
    };
    Ok(plan.with(vec![RequestOp::Put(put)], vec![(key, budget.revision())]))
}

fn success() -> Object {
    json!({ "kind": "Status", "apiVersion": "v1", "metadata": {}, "status": "Success", "code": 201 }).into()
}
