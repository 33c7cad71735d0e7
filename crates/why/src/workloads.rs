//! Deployments, ReplicaSets, StatefulSets, DaemonSets, Jobs and CronJobs: the pods that are missing or have a fault.

use crate::case::{Case, Fault};
use crate::words::{between, count, describe, kubectl, listed, quote, text, title, within};
use crate::{control_plane, nodes, pods, scheduling};
use kube_api::{Object, selector};
use kube_runtime::client::pods::{condition, is, is_active};

/// The kinds that these rules explain, owners first.
pub const KINDS: [&str; 7] =
    ["Deployment", "StatefulSet", "DaemonSet", "CronJob", "Job", "ReplicaSet", "ReplicationController"];
/// For this many seconds after its start, a failed pod counts although it has been replaced.
const REPLACED: u64 = 300;

/// The objects that create the pods of a workload, the current one first.
fn makers(case: &Case, workload: &Object) -> Vec<Object> {
    let mut makers = match workload.kind() {
        "Deployment" => case.owned(workload, "ReplicaSet"),
        "CronJob" => case.owned(workload, "Job"),
        _ => vec![workload.clone()],
    };
    // The names of a CronJob's Jobs end with their time.
    makers.reverse();
    makers.sort_by_key(|set| {
        -set.annotation("deployment.kubernetes.io/revision").and_then(|n| n.parse().ok()).unwrap_or(0_i64)
    });
    makers
}

/// The pods of a workload, those of its current revision first.
pub fn pods_of(case: &Case, workload: &Object) -> Vec<Object> {
    makers(case, workload).iter().flat_map(|maker| case.owned(maker, "Pod")).collect()
}

pub fn workload(case: &mut Case, workload: &Object) -> Fault {
    let title = title(workload);
    if !case.enter(format!("workload {}", workload.uid())) {
        return None;
    }
    if matches!(workload.kind(), "Job" | "CronJob") {
        return job(case, workload);
    }
    let makers = makers(case, workload);
    let all = pods_of(case, workload);
    let current = makers.first().map(|maker| case.owned(maker, "Pod")).unwrap_or_default();
    let wanted = workload.number("/spec/replicas").or(workload.number("/status/desiredNumberScheduled")).unwrap_or(0);
    let ready = all.iter().filter(|pod| is_active(pod) && is(pod, "Ready")).count() as i64;
    let old = all.iter().filter(|pod| is_active(pod) && !current.contains(pod)).count();
    let state = format!("{title} has {ready} of {} ready", count(wanted, "pod"));
    let rollout = format!("the rollout of {title} has not finished: it still has {}.", count(old, "old pod"));
    let (headline, shown) = (if old > 0 { rollout } else { format!("{state}.") }, kubectl("get", workload));
    let cause = case.suspect(&mut |case| {
        case.show(&headline, &shown);
        let counts = |pod: &&Object| {
            pod.text("/status/phase") != "Failed" || case.is_recent(pod.text("/status/startTime"), REPLACED)
        };
        let (failed, others): (Vec<Object>, Vec<Object>) = current
            .iter()
            .filter(counts)
            .filter(|pod| !pod.is_terminating())
            .cloned()
            .partition(|pod| pod.text("/status/phase") == "Failed");
        let created = others.len() as i64;
        let is_short = makers.first().is_none_or(|maker| created < maker.number("/spec/replicas").unwrap_or(wanted));
        let is_unseen = workload.number("/status/observedGeneration") < workload.number("/metadata/generation");
        (is_short || is_unseen)
            .then(|| missing(case, workload, makers.first()))
            .flatten()
            .or_else(|| pods::worst(case, &failed))
            .or_else(|| pods::worst(case, &others))
            .or_else(|| held(case, workload))
            .or_else(|| (ready < wanted || old > 0).then(|| pods::worst(case, &all).unwrap_or_else(|| pending(case))))
    });
    match cause {
        Some(_) if old > 0 => Some(format!("Why does the rollout of {title} not finish?")),
        Some(_) if ready < wanted => Some(format!("Why is {title} not ready?")),
        Some(question) => Some(question),
        None => {
            fine(case, workload, &state, &all);
            None
        }
    }
}

fn pending(case: &mut Case) -> String {
    case.say("Kubarium finds no fault in its pods. If this lasts for more than a moment, it does not know the cause.");
    String::new()
}

fn fine(case: &mut Case, workload: &Object, state: &str, all: &[Object]) {
    if workload.number("/spec/replicas") == Some(0) {
        return scaled_to_zero(case, workload);
    }
    case.show(&format!("Kubarium finds no fault: {state}."), &kubectl("get", workload));
    if let Some(pod) = all.first() {
        crate::containers::silent(case, pod);
    }
    if workload.kind() != "DaemonSet" {
        return;
    }
    let spec = &workload["spec"]["template"]["spec"];
    let left_out = case.select("Node", "", &|node| all.iter().all(|pod| pod.text("/spec/nodeName") != node.name()));
    let mut reasons: Vec<(String, Vec<&Object>)> = Vec::new();
    for node in &left_out {
        let reason = match scheduling::repelling(spec, node).filter(|taint| !nodes::is_automatic(taint)) {
            Some(taint) => format!("its pods do not tolerate the taint {}", nodes::taint_text(taint)),
            None if !selector::matches(&spec["nodeSelector"], node.map("/metadata/labels")) => {
                format!("its nodeSelector requires {}", selector::show_labels(&spec["nodeSelector"]))
            }
            None if spec["affinity"]["nodeAffinity"].is_object() => "of its nodeAffinity".to_owned(),
            None => continue,
        };
        match reasons.iter_mut().find(|(known, _)| *known == reason) {
            Some((_, nodes)) => nodes.push(node),
            None => reasons.push((reason, vec![node])),
        }
    }
    for (reason, nodes) in reasons {
        let names: Vec<&str> = nodes.iter().map(|node| node.name()).collect();
        case.show(&format!("It has no pod on {}, because {reason}.", listed(&names)), &describe(nodes[0]));
    }
}

pub fn scaled_to_zero(case: &mut Case, workload: &Object) {
    case.show(&format!("{} has no pods, because it is scaled to 0.", title(workload)), &kubectl("get", workload));
    case.blame(workload, "/spec/replicas");
}

/// A workload that does not roll out its template.
fn held(case: &mut Case, workload: &Object) -> Fault {
    const PARTITION: &str = "/spec/updateStrategy/rollingUpdate/partition";
    if let Some(partition) = workload.number(PARTITION).filter(|partition| *partition > 0)
        && workload.number("/status/updatedReplicas") < workload.number("/status/replicas")
    {
        let sentence = format!("Its partition is {partition}, so the pods with a lower ordinal keep the old revision.");
        case.show(&sentence, &describe(workload));
        case.blame(workload, PARTITION);
        return Some(format!("Why is {} not updated?", title(workload)));
    }
    workload.flag("/spec/paused").then(|| {
        case.show("It is paused, so changes to its template are not rolled out.", &describe(workload));
        case.blame(workload, "/spec/paused");
        format!("Why is {} not updated?", title(workload))
    })
}

/// Explains why pods are not created.
fn missing(case: &mut Case, workload: &Object, maker: Option<&Object>) -> Fault {
    let stalled = case.suspect(&mut |case| {
        case.show(
            "Its controller does not act on it. That controller is part of the controller manager.",
            &describe(workload),
        );
        control_plane::leader(case, control_plane::CONTROLLER_MANAGER)
    });
    if stalled.is_some() {
        return stalled;
    }
    let maker = maker?;
    let event = case.warning(maker, &|event| event.text("/reason") == "FailedCreate");
    let message = match (condition(maker, "ReplicaFailure"), &event) {
        (Some(failure), _) => text(failure, "/message"),
        (None, Some(event)) if maker.kind() != "ReplicaSet" => event.text("/message"),
        _ => return None,
    };
    let reason = message.split_once("is forbidden: ").map_or(message, |(_, reason)| reason);
    case.show(&format!("The API server rejects the pods of {}: {}", title(maker), quote(reason)), &describe(maker));
    rejection(case, workload, reason);
    Some(format!("Why does {} get no pods?", title(workload)))
}

/// Finds the object behind the message of an admission plugin.
fn rejection(case: &mut Case, workload: &Object, message: &str) {
    let namespace = workload.namespace();
    let named = |kind, before, after| between(message, before, after).and_then(|name| case.get(kind, namespace, name));
    if let Some(quota) = named("ResourceQuota", "failed quota: ", ":") {
        let sentence = format!(
            "{} counts these resources, so each container has to declare them. The template does not, and no LimitRange adds them.",
            title(&quota)
        );
        case.show(&sentence, &describe(&quota));
        case.blame(&quota, "/spec/hard");
    } else if let Some(quota) = named("ResourceQuota", "exceeded quota: ", ",") {
        case.show(&format!("{} has no room for another pod of this size.", title(&quota)), &describe(&quota));
        case.blame(&quota, "/spec/hard");
    } else if let Some(policy) = named("ValidatingAdmissionPolicy", "ValidatingAdmissionPolicy '", "'") {
        case.blame(&policy, "/spec");
    } else if let Some(namespace) = case.get("Namespace", "", namespace).filter(|_| message.contains("PodSecurity")) {
        let level = namespace.label("pod-security.kubernetes.io/enforce").unwrap_or_default();
        let sentence = format!("A label of {} enforces the Pod Security Standard {level}.", title(&namespace));
        case.show(&sentence, &(kubectl("get", &namespace) + " --show-labels"));
        case.blame(&namespace, "/metadata/labels/pod-security.kubernetes.io~1enforce");
    } else if let Some(name) = between(message, "serviceaccount \"", "\"") {
        let shown = format!("kubectl get serviceaccounts{}", within(namespace));
        case.show(&format!("the namespace {namespace} has no ServiceAccount {name}."), &shown);
        if !case.blame_deletion("ServiceAccount", namespace, name) {
            case.blame(workload, "/spec/template/spec/serviceAccountName");
        }
    } else if let Some(range) = case.list("LimitRange", namespace).first().filter(|_| message.contains(" usage per ")) {
        case.show(&format!("{} sets this bound.", title(range)), &describe(range));
        case.blame(range, "/spec");
    } else {
        case.blame(workload, "/spec/template");
    }
}

fn job(case: &mut Case, job: &Object) -> Fault {
    let title = title(job);
    if job.flag("/spec/suspend") {
        case.show(&format!("{title} is suspended."), &describe(job));
        case.blame(job, "/spec/suspend");
        return Some(format!("Why does {title} not run?"));
    }
    let fault = if job.kind() == "CronJob" {
        let latest = makers(case, job).into_iter().next();
        latest.and_then(|latest| case.suspect(&mut |case| workload(case, &latest)))
    } else if is(job, "Complete") {
        None
    } else if let Some(failed) = condition(job, "Failed").filter(|failed| failed["status"] == "True") {
        case.show(&format!("{title} has failed: {}", quote(text(failed, "/message"))), &describe(job));
        if pods::worst(case, &pods_of(case, job)).is_none() {
            case.blame(job, "/spec");
        }
        Some(format!("Why has {title} failed?"))
    } else {
        let all = pods_of(case, job);
        case.suspect(&mut |case| {
            case.show(&format!("{title} has not completed."), &kubectl("get", job));
            if all.is_empty() { missing(case, job, Some(job)) } else { pods::worst(case, &all) }
        })
        .map(|_| format!("Why does {title} not complete?"))
    };
    if fault.is_none() {
        let state = match job.kind() {
            "CronJob" => format!("runs on the schedule {}", job.text("/spec/schedule")),
            _ => if is(job, "Complete") { "has completed" } else { "is running" }.to_owned(),
        };
        case.show(&format!("Kubarium finds no fault: {title} {state}."), &kubectl("get", job));
    }
    fault
}
