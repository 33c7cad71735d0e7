//! Commands that succeed, and show an object that fails. Each cause is given once.

use crate::case::Case;
use crate::causes::{topic, topic_of};
use crate::finding::{Finding, is_among, say};
use crate::kubectl::name;
use crate::source::Args;
use json::Value;
use kube_client::facts::Shown;
use machine_api::tips::Topic;
use std::rc::Rc;

/// The most tips for a line.
const TIPS_MAX: usize = 3;
/// How long a deletion may be overdue, in seconds. A namespace also waits for the grace periods of its pods.
const DELETION_DELAY: i64 = 5;
const NAMESPACE_DELETION_DELAY: i64 = 40;
/// How long an init container runs before it seems endless, in seconds.
const INIT_DELAY: i64 = 25;
/// Kinds whose faults are either intended, or belong to other objects.
const PASSIVE_KINDS: &str = "CronJob Namespace PersistentVolume PodDisruptionBudget";

pub fn explain(cases: &[Case<'_>]) -> Vec<Finding> {
    let mut findings: Vec<Finding> = Vec::new();
    for case in cases {
        for object in suspects(case) {
            if findings.len() == TIPS_MAX {
                return findings;
            }

            let Some(finding) = case.new_cause(&question(&object)).or_else(|| endless_init(case, &object)) else {
                continue;
            };
            let is_new = findings.iter().all(|other| !has_same_origin(&finding, other));
            // A controller may have deleted it since.
            let exists = || !still_existing(case, std::slice::from_ref(&object)).is_empty();
            if is_new && exists() && is_visible(case, &object) && !is_idle_service(case, &object) {
                findings.push(finding);
            }
        }
    }
    findings
}

/// The objects to ask about: yours before those of the system, pods before their owners, the newest first, and one for
/// each owner.
fn suspects(case: &Case<'_>) -> Vec<Value> {
    let facts = case.run.facts::<Shown>();
    let Some(latest) = facts.last() else { return Vec::new() };
    let mut objects: Vec<Value> = facts.iter().rev().flat_map(|shown| shown.objects.iter().cloned()).collect();

    // Events outlive their objects, and so does the output of a watch or of an earlier command of the line.
    let is_last = case.line.runs().iter().rfind(|run| run.has_facts()).is_some_and(|last| Rc::ptr_eq(last, &case.run));
    let has_events = objects.iter().any(|object| object["metadata"]["creationTimestamp"].is_null());
    if has_events || !is_last || !case.has_succeeded() {
        objects = still_existing(case, &objects);
    }

    objects.retain(|object| may_fail(object, latest.at));
    objects.sort_by(|one, other| {
        let rank = |object: &Value| {
            (object["metadata"]["namespace"] == "kube-system", object["kind"] != "Pod", object["kind"] == "ReplicaSet")
        };
        let created = [other, one].map(|object| object["metadata"]["creationTimestamp"].text());
        rank(one).cmp(&rank(other)).then(created[0].cmp(created[1]))
    });

    let mut suspects: Vec<Value> = Vec::new();
    for object in objects {
        let owner = |object: &Value| object["metadata"]["ownerReferences"][0]["uid"].as_str().map(str::to_owned);
        let is_sibling = |other: &Value| owner(&object).is_some() && owner(&object) == owner(other);
        if !suspects.iter().any(|other| is_sibling(other) || question(other) == question(&object)) {
            suspects.push(object);
        }
    }
    suspects
}

/// The current versions of objects. A table of events has their kinds in lowercase.
fn still_existing(case: &Case<'_>, objects: &[Value]) -> Vec<Value> {
    let mut types: Vec<String> = objects.iter().map(|object| object["kind"].text().to_lowercase()).collect();
    types.sort_unstable();
    types.dedup();
    let all = case.query(&Args::new(&["kubectl", "get", &types.join(","), "-A", "-o", "json"])).unwrap_or_default();

    let was_shown = |current: &&Value| {
        objects.iter().any(|shown| {
            name(shown) == name(current)
                && shown["kind"].text().eq_ignore_ascii_case(current["kind"].text())
                && current["metadata"]["namespace"].as_str().is_none_or(|own| shown["metadata"]["namespace"] == own)
        })
    };
    all["items"].items().iter().filter(was_shown).cloned().collect()
}

/// False for an object whose state is what you have asked for. `now` is in seconds since 1970.
fn may_fail(object: &Value, now: i64) -> bool {
    let kind = object["kind"].text();
    if let Some(deadline) = calendar::rfc3339::parse(object["metadata"]["deletionTimestamp"].text()) {
        return now >= deadline + if kind == "Namespace" { NAMESPACE_DELETION_DELAY } else { DELETION_DELAY };
    }

    let spec = &object["spec"];
    let is_resting = spec["replicas"].as_i64() == Some(0) || spec["suspend"] == true || spec["paused"] == true;
    let containers = object["status"]["containerStatuses"].items();
    let is_settled = |status: &Value| status["ready"] == true && status["restartCount"].as_i64() < Some(2);
    let is_healthy_pod = !containers.is_empty() && containers.iter().all(is_settled);

    // Only an object that is shown in full has a status. A row is here because it looks unhealthy.
    let is_passive = is_among(kind, PASSIVE_KINDS) && !object["status"].is_null();
    !(is_resting || is_healthy_pod || is_passive)
}

/// An init container that keeps running is no fault to "Why?", because it may end at any moment.
fn endless_init(case: &Case<'_>, shown: &Value) -> Option<Finding> {
    let now = case.run.fact::<Shown>()?.at;
    let is_old = |time: &Value| calendar::rfc3339::parse(time.text()).is_some_and(|at| now >= at + INIT_DELAY);
    let metadata = &shown["metadata"];
    if shown["kind"] != "Pod" || !is_old(&metadata["creationTimestamp"]) || case.search.ask(&topic_of(shown)).is_some()
    {
        return None;
    }

    let get = ["kubectl", "get", "pod", name(shown), "-n", metadata["namespace"].text(), "-o", "json"];
    let pod = case.query(&Args::new(&get)).filter(|pod| case.may_mention(pod))?;
    let mut containers =
        pod["spec"]["initContainers"].items().iter().zip(pod["status"]["initContainerStatuses"].items());
    let (container, _) = containers
        .find(|(spec, status)| spec["restartPolicy"].is_null() && is_old(&status["state"]["running"]["startedAt"]))?;

    let finding = say!(
        "The init container `{}` of `{}` is still running, and the other containers only start when it has ended. If \
         it should run beside them, make it a sidecar with `restartPolicy: Always`.",
        container["name"].text(),
        name(&pod)
    );
    Some(finding.see("pods"))
}

/// Endpoints only mirror their Service.
fn question(object: &Value) -> Topic {
    let namespace = object["metadata"]["namespace"].text();
    service_name(object).map_or_else(|| topic_of(object), |service| topic("Service", namespace, service))
}

fn service_name(object: &Value) -> Option<&str> {
    match object["kind"].text() {
        "Service" | "Endpoints" => Some(name(object)),
        "EndpointSlice" => object["metadata"]["labels"]["kubernetes.io/service-name"].as_str(),
        _ => None,
    }
}

/// Whether two explanations end in the same change, as those of a Deployment and of its pod do.
fn has_same_origin(one: &Finding, other: &Finding) -> bool {
    let origin = |finding: &Finding| Some(finding.explanation.as_ref()?.steps.last()?.text.clone());
    one.text == other.text || origin(one).is_some() && origin(one) == origin(other)
}

/// Whether an object has reached the screen. A filter or a redirection may have taken it.
fn is_visible(case: &Case<'_>, object: &Value) -> bool {
    // The record does not say where the output of a script's command has gone, unless that command is all there is.
    let is_piped = !case.is_in_line() && case.line.text.contains(['|', '>', '$', '`']);
    if is_piped || !case.is_in_line() && !case.is_alone() {
        return false;
    }

    let text = &case.text;
    let after = text[case.source.span.end..].split([';', '\n', '&']).next().unwrap_or_default().trim();
    if after.is_empty() {
        return !case.source.words.is_empty();
    }
    if !after.starts_with('|') {
        return false;
    }

    let Some(trial) = case.search.trial(&format!("{} {after}", case.typed())) else { return false };
    String::from_utf8_lossy(&trial.job.stdout()).contains(name(object))
}

/// Whether a Service only lacks endpoints because you have no pods yet, or have removed them.
fn is_idle_service(case: &Case<'_>, object: &Value) -> bool {
    let Some(service_name) = service_name(object) else { return false };
    let namespace = object["metadata"]["namespace"].text();
    let types = "services,pods,deployments,statefulsets";
    let Some(all) = case.query(&Args::new(&["kubectl", "get", types, "-n", namespace, "-o", "json"])) else {
        return true;
    };

    let all = all["items"].items();
    let service = all.iter().find(|other| other["kind"] == "Service" && name(other) == service_name);
    let Some(selector) = service.and_then(|service| service["spec"]["selector"].as_object()) else { return true };
    let is_scaled_down = |workload: &Value| {
        let labels = &workload["spec"]["template"]["metadata"]["labels"];
        workload["spec"]["replicas"].as_i64() == Some(0)
            && selector.iter().all(|(key, value)| labels[key.as_str()] == *value)
    };
    let is_live_pod = |pod: &Value| pod["kind"] == "Pod" && pod["metadata"]["deletionTimestamp"].is_null();
    let is_removed = selector.iter().any(|(_, value)| case.has_removed(value.text()));
    is_removed || all.iter().any(is_scaled_down) || !all.iter().any(is_live_pod)
}
