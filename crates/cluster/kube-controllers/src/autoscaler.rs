//! Scales workloads by their load (`pkg/controller/podautoscaler/horizontal.go`).
//!
//! Every fifteen seconds, the controller compares the target's scale with the load from the metrics API. This API
//! requires a metrics server. Without one, the controller only enforces the minimum and maximum number of replicas, and
//! conditions and events show the reason.

use crate::controller::{Call, Controller, Enqueued, Memory, Plan, View};
use crate::replica_calculator::{Proposal, propose, resource_of};
use crate::{pods, replicaset};
use json::{Value, json};
use kube_api::{Object, Verb};
use kube_runtime::client::{Change, Client, EventSpec, Key, Kind, key, kinds, split};
use kube_types::{
    Condition, HPAScalingPolicy, HPAScalingRules, HorizontalPodAutoscalerBehavior, MetricSpec, Typed, non_empty,
};
use sim::Micros;

const VOICE: &str = "horizontal-pod-autoscaler";

pub(super) static CONTROLLER: Controller =
    Controller { account: VOICE, kind: "HorizontalPodAutoscaler", workers: 5, seeds: &[], enqueue, sync };

/// Kinds with the subresource `scale`.
const TARGETS: [Kind; 4] =
    [kinds::DEPLOYMENTS, kinds::REPLICA_SETS, kinds::STATEFUL_SETS, kinds::REPLICATION_CONTROLLERS];

/// A changed autoscaler also waits for the regular period (`rate_limiters.go`).
fn enqueue(view: &View, change: &Change, enqueued: &mut Enqueued) {
    if let Some(object) = change.new.as_ref().filter(|_| *view.client.kind(change.kind) == kinds::SCALERS) {
        enqueued.push((key(object), view.monitoring.autoscaler_period));
    }
}

fn sync(view: &mut View, place: &str) -> Plan {
    let mut plan = Plan::default();
    let (namespace, name) = split(place);
    let client = view.client;
    let Some(scaler) = client.cache(&kinds::SCALERS).get(namespace, name) else {
        // A new autoscaler with this name must not inherit the history.
        view.memory.retain(|key, _| key.split(' ').next() != Some(place));
        return plan;
    };
    plan.requeue_after = Some(view.monitoring.autoscaler_period);
    let mut status =
        Status { conditions: scaler.as_horizontal_pod_autoscaler().status().conditions().to_vec(), now: view.stamp() };
    let (kind, target) = match target(client, scaler) {
        Ok(found) => found,
        Err(why) => {
            plan.events.push(EventSpec::warning(scaler, VOICE, "FailedGetScale", why.clone()));
            let message = format!("the HPA controller was unable to get the target's current scale: {why}");
            status.set("AbleToScale", false, "FailedGetScale", message);
            write(scaler, status, None, None, &mut plan);
            return plan;
        }
    };
    let able = "the HPA controller was able to get the target's current scale";
    status.set("AbleToScale", true, "SucceededGetScale", able.to_owned());
    let current = pods::workload_spec(target).replicas().unwrap_or(1);
    let (least, most) = bounds(scaler);
    let mut measured = None;
    let (wanted, reason) = if current == 0 && least != 0 {
        let why = "scaling is disabled since the replica count of the target is zero";
        status.set("ScalingActive", false, "ScalingDisabled", why.to_owned());
        (0, String::new())
    } else if current > most {
        (most, "Current number of replicas above Spec.MaxReplicas".to_owned())
    } else if current < least {
        (least, "Current number of replicas below Spec.MinReplicas".to_owned())
    } else {
        let memory: Key = format!("{place} metrics").into();
        let Some(Memory { text, .. }) = view.memory.remove(&memory) else {
            let request = kinds::POD_METRICS.request(Verb::List, namespace, "");
            plan.step(vec![Call::new(request).remember_as(memory)]);
            plan.requeue_after = Some(Micros::ZERO);
            return plan;
        };
        let proposals = proposals(client, scaler, target, current, &text);
        let failures: Vec<Option<String>> = proposals.iter().map(|one| one.as_ref().err().cloned()).collect();
        let found: Vec<Proposal> = proposals.into_iter().flatten().collect();
        let highest = found
            .iter()
            .max_by_key(|proposal| proposal.replicas)
            .map(|proposal| (proposal.replicas, proposal.name.clone()));
        // If a metric is missing, the controller can scale up but not down.
        let highest = highest.filter(|(replicas, _)| found.len() == failures.len() || *replicas >= current);
        let Some((proposed, name)) = highest else {
            no_metrics(scaler, &text, &failures, &mut status, &mut plan);
            let desired = scaler.as_horizontal_pod_autoscaler().status().desired_replicas();
            write(scaler, status, None, Some((current, desired, false)), &mut plan);
            return plan;
        };
        let message = format!("the HPA was able to successfully calculate a replica count from {name}");
        status.set("ScalingActive", true, "ValidMetricFound", message);
        plan.reason = utilization(scaler, &found);
        measured = Some(found.into_iter().map(|proposal| proposal.status).collect::<Vec<Value>>());
        let wanted = stabilize(view, place, scaler, (current, proposed), &mut status);
        let reason =
            if wanted > current { format!("{name} above target") } else { "All metrics below target".to_owned() };
        (wanted, reason)
    };
    plan.compared(wanted.max(0) as usize, current.max(0) as usize);
    if wanted != current {
        record(view, format!("{place} changes").into(), Some(wanted - current));
        let message = format!("the HPA controller was able to update the target scale to {wanted}");
        status.set("AbleToScale", true, "SucceededRescale", message);
        let done =
            EventSpec::normal(scaler, VOICE, "SuccessfulRescale", format!("New size: {wanted}; reason: {reason}"));
        let why = format!("New size: {wanted}; reason: {reason}; error: {{error}}");
        let failed = EventSpec::warning(scaler, VOICE, "FailedRescale", why);
        plan.step(vec![Call::new(rescale(&kind, target, wanted)).with_events(done, failed)]);
    }
    write(scaler, status, measured, Some((current, wanted, wanted != current)), &mut plan);
    plan
}

/// The reading of the metric that asks for the most replicas, if its target is a percentage.
fn utilization(scaler: &Object, proposals: &[Proposal]) -> Option<String> {
    let metrics = scaler.as_horizontal_pod_autoscaler().spec().metrics();
    let status = &proposals.iter().max_by_key(|proposal| proposal.replicas)?.status["resource"];
    let (resource, target) = metrics.iter().map(resource_of).find(|(resource, _)| status["name"] == *resource)?;

    let reading = status["current"]["averageUtilization"].as_i64()?;
    Some(format!("{resource} is at {reading}% of the requests, and the target is {}%", target.average_utilization()?))
}

/// The minimum and maximum number of replicas.
fn bounds(scaler: &Object) -> (i64, i64) {
    let spec = scaler.as_horizontal_pod_autoscaler().spec();
    (spec.min_replicas().unwrap_or(1), spec.max_replicas().max(1))
}

/// The proposal of each metric, or an error.
fn proposals(
    client: &Client,
    scaler: &Object,
    target: &Object,
    current: i64,
    text: &str,
) -> Vec<Result<Proposal, String>> {
    let all = client.cache(&kinds::PODS).in_namespace(scaler.namespace());
    let fits = |pod: &&Object| replicaset::fits(target, pod.label_map());
    let pods: Vec<&Object> = all.filter(fits).collect();
    let measured: Value = json::from_str(text).unwrap_or_default();
    let measured = measured["items"].as_array().cloned().unwrap_or_default();
    let measured: Vec<Value> = measured
        .into_iter()
        .filter(|metrics| pods.iter().any(|pod| metrics.object_meta().name() == pod.name()))
        .collect();
    let each = |metric: MetricSpec| match metric.r#type() {
        "Resource" | "ContainerResource" if !text.starts_with('!') => propose(metric, current, &pods, &measured),
        _ => Err(String::new()),
    };
    scaler.as_horizontal_pod_autoscaler().spec().metrics().iter().map(each).collect()
}

/// The desired number of replicas: the proposal, limited by the stabilization window, the scaling policies and the
/// bounds.
fn stabilize(
    view: &mut View,
    place: &str,
    scaler: &Object,
    (current, proposed): (i64, i64),
    status: &mut Status,
) -> i64 {
    let behavior = scaler.as_horizontal_pod_autoscaler().spec().behavior();
    let window = |rules: HPAScalingRules, otherwise: u64| {
        rules.stabilization_window_seconds().and_then(|seconds| seconds.try_into().ok()).unwrap_or(otherwise)
    };
    let proposals: Key = format!("{place} proposals").into();
    // The initial number of replicas also counts as a proposal.
    if !view.memory.contains_key(&proposals) {
        record(view, proposals.clone(), Some(current));
    }
    let past = record(view, proposals, Some(proposed));
    let lately = |seconds: u64| past.iter().filter(move |(age, _)| *age < seconds).map(|(_, replicas)| *replicas);
    let (up, down) =
        (window(behavior.scale_up(), 0), window(behavior.scale_down(), view.monitoring.downscale_window.as_secs()));
    let highest = lately(down).max().unwrap_or(proposed).max(proposed);
    let lowest = lately(up).min().unwrap_or(proposed).min(proposed);
    let stable = if current < lowest { lowest } else { current.min(highest) };
    match stable == proposed {
        true => status.set("AbleToScale", true, "ReadyForNewScale", "recommended size matches current size".to_owned()),
        false => {
            let (reason, words) =
                if stable > proposed { ("ScaleDownStabilized", "higher") } else { ("ScaleUpStabilized", "lower") };
            let which = if stable > proposed { "highest" } else { "lowest" };
            let message = format!(
                "recent recommendations were {words} than current one, applying the {which} recent recommendation"
            );
            status.set("AbleToScale", true, reason, message);
        }
    }
    let changes = record(view, format!("{place} changes").into(), None);
    let limit = scaling_limit(behavior, &changes, current, stable > current);
    let paced = if stable > current { stable.min(current + limit) } else { stable.max(current - limit) };
    let (least, most) = bounds(scaler);
    let (holds, reason, message) = match () {
        () if stable > most && paced >= most => {
            (true, "TooManyReplicas", "the desired replica count is more than the maximum replica count")
        }
        () if stable < least && paced <= least => {
            (true, "TooFewReplicas", "the desired replica count is less than the minimum replica count")
        }
        () if paced < stable => {
            (true, "ScaleUpLimit", "the desired replica count is increasing faster than the maximum scale rate")
        }
        () if paced > stable => {
            (true, "ScaleDownLimit", "the desired replica count is decreasing faster than the maximum scale rate")
        }
        () => (false, "DesiredWithinRange", "the desired count is within the acceptable range"),
    };
    status.set("ScalingLimited", holds, reason, message.to_owned());
    paced.clamp(least, most)
}

/// Adds a number to a history in the controller's memory. Returns the numbers of the last hour, each after its age in
/// seconds.
fn record(view: &mut View, history: Key, number: Option<i64>) -> Vec<(u64, i64)> {
    let now = view.now.0 / 1_000_000;
    let memory = view.memory.entry(history).or_default();
    let past: Vec<(u64, i64)> = memory
        .text
        .split_whitespace()
        .filter_map(|one| one.split_once(':'))
        .filter_map(|(at, number)| Some((now.saturating_sub(at.parse().ok()?), number.parse().ok()?)))
        .filter(|(age, _)| *age < 3_600)
        .chain(number.map(|number| (0, number)))
        .collect();
    memory.text = past.iter().map(|(age, number)| format!("{}:{number} ", now - age)).collect();
    past
}

/// The maximum change in this step. A policy counts from the number of replicas at the start of its period
/// (`calculateScaleUpLimitWithScalingRules`). Without `behavior`, the number can double or grow to four, and shrink to
/// zero (`calculateScaleUpLimit`).
fn scaling_limit(behavior: HorizontalPodAutoscalerBehavior, changes: &[(u64, i64)], current: i64, is_up: bool) -> i64 {
    let rules = if is_up { behavior.scale_up() } else { behavior.scale_down() };
    let each = |policy: HPAScalingPolicy| {
        let (value, period) = (policy.value(), u64::try_from(policy.period_seconds()).unwrap_or(0));
        let added: i64 = changes.iter().filter(|(age, _)| *age < period).map(|(_, change)| change).sum();
        let step = if policy.r#type() == "Percent" {
            (current - added).saturating_mul(value).saturating_add(99) / 100
        } else {
            value
        };
        step.saturating_sub(if is_up { added } else { -added }).clamp(0, i32::MAX.into())
    };
    let limits = rules.policies().iter().map(each);
    let limit = match rules.select_policy() {
        Some("Disabled") => Some(0),
        Some("Min") => limits.min(),
        _ => limits.max(),
    };
    limit.unwrap_or(if is_up { current.max(4 - current) } else { current })
}

/// The target to scale, or an error.
fn target<'a>(client: &'a Client, scaler: &Object) -> Result<(Kind, &'a Object), String> {
    let reference = scaler.as_horizontal_pod_autoscaler().spec().scale_target_ref();
    let (group, _) = reference.api_version().split_once('/').unwrap_or_default();
    let Some(kind) = TARGETS.into_iter().find(|kind| kind.kind == reference.kind() && kind.group == group) else {
        return Err(format!("no matches for kind {:?} in group {group:?}", reference.kind()));
    };
    let found = client.cache(&kind).get(scaler.namespace(), reference.name());
    let dotted = if group.is_empty() { String::new() } else { format!(".{group}") };
    let missing = format!("{}{dotted} {:?} not found", kind.plural, reference.name());
    found.map(|object| (kind, object)).ok_or(missing)
}

fn rescale(kind: &Kind, target: &Object, replicas: i64) -> kube_api::Request {
    let mut request = kind.request(Verb::Update, target.namespace(), target.name());
    request.subresource = "scale".into();
    let metadata = json!({ "name": target.name(), "namespace": target.namespace(), "uid": target.uid(),
        "resourceVersion": target.resource_version() });
    let scale = json!({ "kind": "Scale", "apiVersion": "autoscaling/v1", "metadata": metadata,
        "spec": { "replicas": replicas } });
    request.body = Some(scale.into());
    request
}

/// Reports missing metrics in events and conditions. `answer` is the response of the metrics API, and
/// `failures` has an entry for each metric.
fn no_metrics(scaler: &Object, answer: &str, failures: &[Option<String>], status: &mut Status, plan: &mut Plan) {
    let metrics = scaler.as_horizontal_pod_autoscaler().spec().metrics();
    let mut first = None;
    for (metric, failure) in metrics.iter().zip(failures) {
        let Some(failure) = failure else { continue };
        let (reason, what, why) = missing_metric(metric, scaler.namespace(), answer, failure);
        plan.events.push(EventSpec::warning(scaler, VOICE, reason, why.clone()));
        first.get_or_insert((reason, what, why));
    }
    let Some((reason, what, why)) = first else { return };
    let message = format!("the HPA was unable to compute the replica count: {why}");
    status.set("ScalingActive", false, reason, message);
    let (count, all) = (failures.iter().flatten().count(), metrics.len());
    let message =
        format!("invalid metrics ({count} invalid out of {all}), first error is: failed to get {what}: {why}");
    plan.events.push(EventSpec::warning(scaler, VOICE, "FailedComputeMetricsReplicas", message));
}

/// The reason why a metric is missing, its description, and the message.
fn missing_metric(metric: MetricSpec, namespace: &str, answer: &str, failure: &str) -> (&'static str, String, String) {
    let kind = metric.r#type();
    let none = "no custom metrics API (custom.metrics.k8s.io) registered";
    match kind {
        "Resource" | "ContainerResource" => {
            let (name, target) = resource_of(metric);
            let measure = if target.average_value().is_null() { "utilization" } else { "usage" };
            let (reason, what) = match kind {
                "Resource" => ("FailedGetResourceMetric", format!("{name} resource metric value")),
                _ => ("FailedGetContainerResourceMetric", format!("{name} container metric value")),
            };
            let refusal = match answer.strip_prefix('!') {
                Some(refusal) if refusal.contains("unable to handle") => refusal,
                _ => "the server could not find the requested resource",
            };
            let why = match failure {
                "" => format!(
                    "failed to get {name} {measure}: unable to get metrics for resource {name}: unable to fetch metrics \
                     from resource metrics API: {refusal} (get pods.metrics.k8s.io)"
                ),
                failure => format!("failed to get {name} {measure}: {failure}"),
            };
            (reason, what, why)
        }
        "Pods" => {
            let name = metric.pods().metric().name();
            let why = format!("unable to get metric {name}: unable to fetch metrics from custom metrics API: {none}");
            ("FailedGetPodsMetric", "pods metric value".to_owned(), why)
        }
        "Object" => {
            let (name, of) = (metric.object().metric().name(), metric.object().described_object());
            let (kind, object) = (of.kind(), of.name());
            let why = format!(
                "unable to get metric {name}: {kind} on {namespace} {object}/unable to fetch metrics from custom \
                 metrics API: {none}"
            );
            ("FailedGetObjectMetric", "object metric value".to_owned(), why)
        }
        _ => {
            let name = metric.external().metric().name();
            let why = format!(
                "unable to get external metric {namespace}/{name}/nil: unable to fetch metrics from external metrics \
                 API: the server could not find the requested resource (get {name}.external.metrics.k8s.io)"
            );
            ("FailedGetExternalMetric", "external metric value".to_owned(), why)
        }
    }
}

struct Status {
    conditions: Vec<Value>,
    now: String,
}

impl Status {
    fn set(&mut self, kind: &str, holds: bool, reason: &str, message: String) {
        let status = if holds { "True" } else { "False" };
        let at = self.conditions.iter().map(Condition::of).position(|condition| condition.r#type() == kind);
        let since = at.map(|at| Condition::of(&self.conditions[at])).filter(|condition| condition.status() == status);
        let since = since.map_or_else(
            || Value::from(self.now.as_str()),
            |condition| Value::from(non_empty(condition.last_transition_time())),
        );
        let condition = json!({ "type": kind, "status": status, "lastTransitionTime": since, "reason": reason,
            "message": message });
        match at {
            Some(at) => self.conditions[at] = condition,
            None => self.conditions.push(condition),
        }
    }
}

/// Updates the status if it has changed: the metrics, the current and the desired number of replicas, and the time of a
/// change.
fn write(
    scaler: &Object,
    status: Status,
    measured: Option<Vec<Value>>,
    counts: Option<(i64, i64, bool)>,
    plan: &mut Plan,
) {
    let old = scaler.as_horizontal_pod_autoscaler().status();
    let mut new = json!({});
    let (current, desired, rescaled) = counts.unwrap_or((old.current_replicas(), old.desired_replicas(), false));
    if rescaled {
        new["lastScaleTime"] = status.now.as_str().into();
    } else if let Some(time) = old.last_scale_time() {
        new["lastScaleTime"] = time.into();
    }
    if current != 0 {
        new["currentReplicas"] = current.into();
    }
    new["desiredReplicas"] = desired.into();
    new["currentMetrics"] = measured.map_or_else(|| old.current_metrics().json().clone(), Value::from);
    new["conditions"] = status.conditions.into();
    if new != *old.json() {
        plan.then(kinds::SCALERS.update_status(scaler.edit(|scaler| scaler["status"] = new)));
    }
}
