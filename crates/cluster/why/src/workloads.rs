//! Deployments, ReplicaSets, StatefulSets, DaemonSets, Jobs and CronJobs: the pods that are missing or have a fault.

use crate::actions::child;
use crate::case::{Case, Visit};
use crate::fields::{SPEC, condition, field, labels, node_of, phase, pod_ip, replicas, template};
use crate::logs::between;
use crate::processes::CONTROLLER_MANAGER;
use crate::verdict::{Fault, State};
use crate::{calls, containers, control_plane, nodes, others, pods, routes, scheduling};
use json::{Value, json};
use kube_api::{Object, selector};
use kube_runtime::client::pods::{is, is_active, tolerates};
use kube_types::{Taint, Typed};
use std::cmp::Reverse;

/// The kinds that these rules explain, owners first.
pub const KINDS: [&str; 7] =
    ["Deployment", "StatefulSet", "DaemonSet", "CronJob", "Job", "ReplicaSet", "ReplicationController"];
/// What their controllers write.
const RESOURCES: [&str; 6] =
    ["deployments", "statefulsets", "daemonsets", "replicasets", "controllerrevisions", "pods"];
/// For this many seconds after its start, a failed pod counts although it has been replaced.
const REPLACED: u64 = 300;
/// After this many seconds, a program of a Job that listens on a port counts as a server.
const SERVING: u64 = 20;
/// The label of a namespace with its Pod Security Standard.
pub const ENFORCE: &str = "pod-security.kubernetes.io/enforce";

/// About a workload.
pub enum Cause {
    Fine { ready: i64, wanted: i64 },
    Pods { ready: i64, wanted: i64 },
    Rollout { old: usize },
    PodsFine,
    ReplacedPod,
    PinnedTo { node: String },
    LeavesOut { nodes: Vec<Object>, reason: Exclusion },
    ScaledToZero,
    Partition(i64),
    Paused,
    NoController,
    Rejected { message: String },
    Suspended,
    Failed { message: String },
    PodsDeleted { is_late: bool },
    Incomplete,
    Serves { pod: Object, port: u16 },
    Scheduled,
    Running,
    Completed,
}

/// Why a DaemonSet has no pod on a node.
#[derive(PartialEq)]
pub enum Exclusion {
    Taint(Value),
    NodeSelector,
    NodeAffinity,
}

/// About the object because of which the API server rejects a pod.
pub enum AdmissionCause {
    QuotaNeedsResources,
    QuotaExceeded,
    PodSecurity,
    LimitRange,
    Webhook,
}

/// The objects that create the pods of a workload, the current one first.
fn makers(case: &Case, workload: &Object) -> Vec<Object> {
    let mut makers = match workload.kind() {
        "Deployment" => case.owned(workload, "ReplicaSet"),
        "CronJob" => case.owned(workload, "Job"),
        _ => vec![workload.clone()],
    };
    // Names only decide between Jobs of the same second.
    makers.reverse();
    makers.sort_by_key(|maker| {
        let revision = maker.annotation("deployment.kubernetes.io/revision").and_then(|n| n.parse::<i64>().ok());
        Reverse((revision, case.time(maker.object_meta().creation_timestamp())))
    });
    makers
}

/// The pods of a workload, those of its current revision first.
pub fn pods_of(case: &Case, workload: &Object) -> Vec<Object> {
    makers(case, workload).iter().flat_map(|maker| case.owned(maker, "Pod")).collect()
}

pub fn workload(case: &mut Case, workload: &Object) -> Fault {
    if !case.enter(Visit::of(workload)) {
        return None;
    }
    if matches!(workload.kind(), "Job" | "CronJob") {
        return job(case, workload);
    }
    let makers = makers(case, workload);
    let all = pods_of(case, workload);
    let current = makers.first().map(|maker| case.owned(maker, "Pod")).unwrap_or_default();
    let wanted = replicas(workload).unwrap_or(workload.as_daemon_set().status().desired_number_scheduled());
    let ready = all.iter().filter(|pod| is_active(pod) && is(pod, "Ready")).count() as i64;
    let old = all.iter().filter(|pod| is_active(pod) && !current.contains(pod)).count();
    let own = if old > 0 { Some(State::RolloutStuck) } else { (ready < wanted).then_some(State::NotReady) };
    let fault = case.suspect(&mut |case| {
        case.about(workload, if old > 0 { Cause::Rollout { old } } else { Cause::Pods { ready, wanted } });
        let (mut failed, others): (Vec<Object>, Vec<Object>) =
            current.iter().filter(|pod| !pod.is_terminating()).cloned().partition(|pod| phase(pod) == "Failed");
        failed.retain(|pod| pod.as_pod().status().start_time().is_some_and(|time| case.is_recent(time, REPLACED)));
        let created = others.len() as i64;
        let is_short = makers.first().is_none_or(|maker| created < replicas(maker).unwrap_or(wanted));
        let is_unseen = workload.as_deployment().status().observed_generation() < workload.object_meta().generation();
        let deeper = (is_short || is_unseen)
            .then(|| missing(case, workload, makers.first()))
            .flatten()
            .or_else(|| (wanted > 0).then(|| evicted_again(case, workload)).flatten())
            .or_else(|| pods::worst(case, &failed))
            .or_else(|| pods::worst(case, &others))
            .or_else(|| held(case, workload));
        let Some(own) = own else { return deeper };
        if deeper.is_none()
            && pods::worst(case, &all).is_none()
            && !calls::hinders_leader(case, CONTROLLER_MANAGER, workload.namespace(), &RESOURCES)
        {
            case.about(workload, Cause::PodsFine);
        }
        own.of(workload)
    });
    if fault.is_none() {
        fine(case, workload, Cause::Fine { ready, wanted }, &all);
    }
    fault
}

fn fine(case: &mut Case, workload: &Object, summary: Cause, all: &[Object]) {
    if scaled_to_zero(case, workload) {
        return;
    }
    case.about(workload, summary);
    if let Some(pod) = all.first() {
        containers::silent(case, pod);
    }
    if workload.kind() != "DaemonSet" {
        return;
    }
    let spec = template(workload).spec();
    let mut reasons: Vec<(Exclusion, Vec<Object>)> = Vec::new();
    for node in case.select("Node", "", &|node| all.iter().all(|pod| node_of(pod) != node.name())) {
        let reason = match scheduling::repelling(spec, &node).filter(|taint| !nodes::is_automatic(*taint)) {
            // The time at which a node got the taint makes no difference.
            Some(it) => Exclusion::Taint(json!({"key": it.key(), "value": it.value(), "effect": it.effect()})),
            None if !selector::matches(spec.node_selector().json(), labels(&node)) => Exclusion::NodeSelector,
            None if spec.affinity().node_affinity().is_set() => Exclusion::NodeAffinity,
            None => continue,
        };
        match reasons.iter_mut().find(|(known, _)| *known == reason) {
            Some((_, nodes)) => nodes.push(node),
            None => reasons.push((reason, vec![node])),
        }
    }
    for (reason, nodes) in reasons {
        case.about(workload, Cause::LeavesOut { nodes, reason });
    }
}

/// Explains that a workload is scaled to 0, and returns whether that is so.
pub fn scaled_to_zero(case: &mut Case, workload: &Object) -> bool {
    let is_zero = replicas(workload) == Some(0);
    if is_zero {
        case.about(workload, Cause::ScaledToZero);
        case.blame(workload, field!(Deployment.spec.replicas));
    }
    is_zero
}

/// A workload whose pods bypass the scheduler, to a node whose taint evicts them.
fn evicted_again(case: &mut Case, workload: &Object) -> Fault {
    let spec = template(workload).spec();
    // A DaemonSet creates no pod for such a node.
    let node = case.get("Node", "", spec.node_name()).filter(|_| workload.kind() != "DaemonSet")?;
    let evicts = |taint: &Taint| {
        let is_tolerated = spec.tolerations().iter().any(|toleration| tolerates(toleration, *taint));
        taint.effect() == "NoExecute" && !nodes::is_automatic(*taint) && !is_tolerated
    };
    let taint = node.as_node().spec().taints().iter().find(evicts)?;

    case.about(workload, Cause::PinnedTo { node: node.name().into() });
    nodes::tainted(case, &node, taint);
    State::LosesPods.of(workload)
}

/// A workload that does not roll out its template.
fn held(case: &mut Case, workload: &Object) -> Fault {
    let set = workload.as_stateful_set();
    if let Some(partition @ 1..) = set.spec().update_strategy().rolling_update().partition()
        && set.status().updated_replicas() < set.status().replicas()
    {
        case.about(workload, Cause::Partition(partition));
        case.blame(workload, field!(StatefulSet.spec.update_strategy.rolling_update.partition));
    } else if workload.as_deployment().spec().paused() {
        case.about(workload, Cause::Paused);
        case.blame(workload, field!(Deployment.spec.paused));
    } else {
        return None;
    }
    State::NotUpdated.of(workload)
}

/// Explains why pods are not created.
fn missing(case: &mut Case, workload: &Object, maker: Option<&Object>) -> Fault {
    let stalled = case.suspect(&mut |case| {
        case.about(workload, Cause::NoController);
        control_plane::leader(case, CONTROLLER_MANAGER)
    });
    if stalled.is_some() {
        return stalled;
    }
    let maker = maker?;
    let event = case.warning(maker, &|event| event.reason() == "FailedCreate");
    let message = match (condition(maker, "ReplicaFailure"), &event) {
        (Some(failure), _) => failure.message(),
        (None, Some(event)) if maker.kind() != "ReplicaSet" => event.as_event().message(),
        _ => return None,
    };
    let reason = message.split_once("is forbidden: ").map_or(message, |(_, reason)| reason);
    case.about(maker, Cause::Rejected { message: reason.into() });
    rejection(case, workload, reason);
    State::NoPods.of(workload)
}

/// Finds the object behind the message of an admission plugin.
fn rejection(case: &mut Case, workload: &Object, message: &str) {
    let namespace = workload.namespace();
    let named = |kind, before, after| between(message, before, after).and_then(|name| case.get(kind, namespace, name));
    if let Some(quota) = named("ResourceQuota", "failed quota: ", ":") {
        case.about(&quota, AdmissionCause::QuotaNeedsResources);
        case.blame(&quota, field!(ResourceQuota.spec.hard));
    } else if let Some(quota) = named("ResourceQuota", "exceeded quota: ", ",") {
        case.about(&quota, AdmissionCause::QuotaExceeded);
        case.blame(&quota, field!(ResourceQuota.spec.hard));
    } else if let Some(policy) = named("ValidatingAdmissionPolicy", "ValidatingAdmissionPolicy '", "'") {
        case.blame(&policy, SPEC);
    } else if let Some(configuration) = between(message, "webhook \"", "\"").and_then(|name| webhook(case, name)) {
        case.about(&configuration, AdmissionCause::Webhook);
        case.blame(&configuration, "/webhooks");
    } else if let Some(namespace) = case.get("Namespace", "", namespace).filter(|_| message.contains("PodSecurity")) {
        case.about(&namespace, AdmissionCause::PodSecurity);
        case.blame(&namespace, &child(field!(Namespace.metadata.labels), ENFORCE));
    } else if let Some(name) = between(message, "serviceaccount \"", "\"") {
        if !others::deleted(case, "ServiceAccount", namespace, name) {
            case.blame(workload, field!(Deployment.spec.template.spec.service_account_name));
        }
    } else if let Some(range) = case.list("LimitRange", namespace).first().filter(|_| message.contains(" usage per ")) {
        case.about(range, AdmissionCause::LimitRange);
        case.blame(range, SPEC);
    } else {
        case.blame(workload, field!(Deployment.spec.template));
    }
}

/// The configuration with the webhook of this name.
fn webhook(case: &Case, name: &str) -> Option<Object> {
    let has_it = |configuration: &Object| configuration.list("/webhooks").iter().any(|webhook| webhook["name"] == name);
    ["MutatingWebhookConfiguration", "ValidatingWebhookConfiguration"]
        .iter()
        .find_map(|kind| case.select(kind, "", &has_it).pop())
}

/// A Job or a CronJob.
fn job(case: &mut Case, job: &Object) -> Fault {
    if job.as_job().spec().suspend() == Some(true) {
        case.about(job, Cause::Suspended);
        case.blame(job, field!(Job.spec.suspend));
        return State::Suspended.of(job);
    }
    let (fault, otherwise) = if job.kind() == "CronJob" {
        let latest = makers(case, job).into_iter().next();
        (latest.and_then(|latest| case.suspect(&mut |case| workload(case, &latest))), Cause::Scheduled)
    } else if is(job, "Complete") {
        (None, Cause::Completed)
    } else if let Some(failed) = condition(job, "Failed").filter(|failed| failed.status() == "True") {
        case.about(job, Cause::Failed { message: failed.message().into() });
        // A Job that fails deletes its active pods (`pkg/controller/job`, `deleteActivePods`).
        let all = pods_of(case, job);
        let is_late = failed.reason() == "DeadlineExceeded";
        let restarts = job.text("/spec/template/spec/restartPolicy") == "OnFailure";
        if (is_late || restarts) && all.iter().all(Object::is_terminating) {
            case.about(job, Cause::PodsDeleted { is_late });
            case.blame(job, SPEC);
        } else if pods::worst(case, &all).is_none() {
            case.blame(job, SPEC);
        }
        return State::Failed.of(job);
    } else {
        let all = pods_of(case, job);
        let deeper = case.suspect(&mut |case| {
            case.about(job, Cause::Incomplete);
            if all.is_empty() {
                missing(case, job, Some(job))
            } else {
                pods::worst(case, &all).or_else(|| all.iter().find_map(|pod| serves(case, job, pod)))
            }
        });
        (deeper.and(State::Incomplete.of(job)), Cause::Running)
    };
    if fault.is_none() {
        case.about(job, otherwise);
    }
    fault
}

/// Explains that the pod of a Job runs a server, if it does.
fn serves(case: &mut Case, job: &Object, pod: &Object) -> Fault {
    let spec = pod.as_pod().spec();
    // The ports of a sidecar or of the node say nothing about the program.
    let shares_ports = spec.host_network() || spec.init_containers().iter().any(|it| it.restart_policy().is_some());
    if shares_ports || phase(pod) != "Running" || case.is_recent(pod.as_pod().status().start_time()?, SERVING) {
        return None;
    }

    let port = *routes::route(case, node_of(pod), pod_ip(pod), (pod_ip(pod), 0), false).ports.first()?;
    case.about(job, Cause::Serves { pod: pod.clone(), port });
    case.blame_pod(pod, field!(Pod.spec.containers));
    State::Incomplete.of(job)
}
