//! Summarizes an object on a card.

use super::facts;
use super::stock::{Stock, Stored};
use crate::stored::objects::{missing_programs, pod_state, summary};
use fnv1a::Fnv64;
use json::Value;
use kube_api::{Object, pods};
use protocol::facts::{Allowance, AutoscalerFacts, Facts, OwnerFacts};
use protocol::objects::{Card, CardRole, Health};
use protocol::{PodState, Subject};

/// The most characters of a message on a card. The details have all of it.
const TROUBLE_MAX: usize = 140;
/// The most rules of an Ingress or a role on its card.
const RULES_MAX: usize = 3;

/// The id of an object's own card.
pub(super) fn id_of(kind: &str, namespace: &str, name: &str) -> u64 {
    [kind, namespace, name].iter().fold(Fnv64::EMPTY, |hash, part| hash.bytes(part.as_bytes()).bytes(&[0])).0
}

/// The id of a subject's own card.
pub(super) fn id(subject: &Subject) -> u64 {
    id_of(&subject.kind, &subject.namespace, &subject.name)
}

/// The id of another card of the same object, which is next to the card `beside`.
pub(super) fn copy_id(id: u64, beside: u64) -> u64 {
    Fnv64(id.rotate_left(17)).word(beside).0.wrapping_add(1)
}

/// `1 pod`, `2 pods`
pub(super) fn count(number: usize, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}

/// A card with only a name.
pub(super) fn blank(subject: Subject, health: Health) -> Card {
    let (id, title, role) = (id(&subject), subject.name.clone(), CardRole::Object);
    let (lines, trouble, bar, facts) = Default::default();
    Card { id, subject, role, health, title, lines, trouble, bar, mark: None, reading: None, meter: None, facts }
}

/// The card of an object that does not exist.
pub(super) fn missing(kind: &str, namespace: &str, name: &str) -> Card {
    let subject = Subject { kind: kind.into(), namespace: namespace.into(), name: name.into() };
    Card { trouble: "does not exist".into(), ..blank(subject, Health::Missing) }
}

/// Marks a card as troubled.
pub(super) fn flag(card: &mut Card, health: Health, trouble: &str) {
    card.health = health;
    card.trouble = trouble.chars().take(TROUBLE_MAX).collect();
    if card.trouble.len() < trouble.len() {
        card.trouble.push('…');
    }
}

/// The card of an object, as far as the object itself shows its state.
pub(super) fn of(stored: &Stored) -> Card {
    describe(stored, facts::of(stored, None))
}

/// The card of a pod, which says so if a stand-in runs in place of its program.
pub(super) fn of_pod(pod: &Stored, stock: &Stock) -> Card {
    let mut card = of(pod);
    let is_stand_in = missing_programs(&pod.object).any(|image| !stock.described_images.contains(image));
    if is_stand_in
        && card.health == Health::Good
        && let Some(state) = card.lines.first_mut()
    {
        *state = "Stand-in".into();
    }
    card
}

/// The card of an object that owns these pods.
pub(super) fn of_owner(stored: &Stored, pods: &[&Stored]) -> Card {
    describe(stored, facts::of(stored, Some(pods)))
}

fn describe(stored: &Stored, facts: Facts) -> Card {
    let (mut card, object) = (blank(stored.subject.clone(), Health::Plain), &stored.object);
    let number = |pointer: &str| object.number(pointer).unwrap_or(0);
    let size = |pointer: &str| object.map(pointer).map_or(0, |map| map.len());
    match stored.subject.kind.as_str() {
        _ if stored.is_encrypted => card.lines.push("encrypted in etcd".into()),
        "Pod" => pod(&mut card, object),
        _ if matches!(facts, Facts::Owner(_)) => {}
        "Job" => job(&mut card, object),
        "CronJob" => {
            card.lines.push(object.text("/spec/schedule").into());
            card.lines.extend(object.flag("/spec/suspend").then(|| "suspended".into()));
        }
        "Service" => service(&mut card, object),
        "Ingress" => card.lines = first(object.list("/spec/rules").iter().flat_map(ingress_rule)),
        "HTTPRoute" | "GRPCRoute" => {
            card.lines = first(words(&object["spec"]["hostnames"]).into_iter().map(String::from));
            let conditions = object.list("/status/parents").iter().filter_map(|one| one["conditions"].as_array());
            if let Some(unmet) = conditions.flatten().find(|condition| condition["status"] == "False") {
                flag(&mut card, Health::Bad, unmet.at("/message").text());
            }
        }
        "NetworkPolicy" => card.lines = policy(object),
        "ConfigMap" | "Secret" => card.lines.push(count(size("/data") + size("/binaryData"), "key")),
        "PersistentVolumeClaim" if size("/status/capacity") > 0 => {
            volume(&mut card, object, "/status/capacity/storage");
        }
        "PersistentVolumeClaim" => volume(&mut card, object, "/spec/resources/requests/storage"),
        "PersistentVolume" => volume(&mut card, object, "/spec/capacity/storage"),
        "StorageClass" => card.lines.push(object.text("/provisioner").into()),
        "HorizontalPodAutoscaler" => autoscaler(&mut card, object),
        "PodDisruptionBudget" => {
            card.lines.push(format!("allows {}", count(number("/status/disruptionsAllowed") as usize, "disruption")));
        }
        "ResourceQuota" => {
            let used = |name: &str| object["status"]["used"][name].as_str().unwrap_or("0");
            let line = |(name, most): (&json::Key, &Value)| format!("{name}: {} of {}", used(name), plain(most));
            card.lines = first(object.map("/spec/hard").into_iter().flatten().map(line));
        }
        "Role" | "ClusterRole" => card.lines = first(object.list("/rules").iter().map(role_rule)),
        "RoleBinding" | "ClusterRoleBinding" => {
            card.lines = first(subjects(stored).iter().map(|one| grantee(stored, one)))
        }
        _ => conditions(&mut card, object),
    }
    if let Facts::Owner(numbers) = &facts {
        replicas(&mut card, object, numbers);
    }
    card.facts = facts;
    card.lines.retain(|line| !line.is_empty());
    if object.is_terminating() && stored.subject.kind != "Pod" {
        card.health = Health::Idle;
        card.lines.insert(0, "Terminating".into());
    }
    card
}

/// A string or a number without quotes.
pub(super) fn plain(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), String::from)
}

fn words(list: &Value) -> Vec<&str> {
    list.texts().collect()
}

/// The first lines, and the number of the others.
pub(super) fn first(lines: impl Iterator<Item = String>) -> Vec<String> {
    let mut lines: Vec<String> = lines.collect();
    if lines.len() > RULES_MAX {
        let more = lines.split_off(RULES_MAX - 1).len();
        lines.push(format!("and {more} more"));
    }
    lines
}

fn condition<'a>(object: &'a Object, kind: &str, status: &str) -> Option<&'a Value> {
    object.list("/status/conditions").iter().find(|one| one["type"] == kind && one["status"] == status)
}

/// The conditions by which most controllers report whether an object works.
fn conditions(card: &mut Card, object: &Object) {
    let with =
        |status| ["Accepted", "Programmed", "Ready"].into_iter().find_map(|kind| condition(object, kind, status));
    match (with("False").or_else(|| with("Unknown")), with("True")) {
        (Some(unmet), _) => flag(card, Health::Bad, unmet.at("/message").text()),
        (None, Some(_)) => card.health = Health::Good,
        (None, None) => {}
    }
}

fn pod(card: &mut Card, pod: &Object) {
    let pods::Summary { ready, total, reason, restarts, .. } = summary(pod);
    let (health, state) = match pod_state(pod, &reason) {
        PodState::Terminating | PodState::Completed => (Health::Idle, reason),
        PodState::Ready => (Health::Good, reason),
        PodState::NotReady if ready == total => (Health::Busy, "not ready".into()),
        PodState::NotReady => (Health::Busy, format!("{ready}/{total} ready")),
        PodState::Starting => (Health::Busy, reason),
        PodState::Unschedulable | PodState::Failing => (Health::Bad, reason),
    };
    card.health = health;
    card.lines.push(state);
    card.lines.extend((restarts > 0).then(|| count(restarts as usize, "restart")));
    card.lines.push(Some(pod.text("/spec/nodeName")).filter(|node| !node.is_empty()).unwrap_or("no node").into());
}

/// The images of a workload's template, without their registries.
pub(super) fn images(workload: &Object) -> String {
    let containers = workload.list("/spec/template/spec/containers").iter();
    containers.filter_map(|one| one.at("/image").text().rsplit('/').next()).collect::<Vec<_>>().join(", ")
}

fn replicas(card: &mut Card, workload: &Object, &OwnerFacts { ready, wanted: desired, .. }: &OwnerFacts) {
    card.health = match desired {
        0 => Health::Idle,
        _ if ready < desired => Health::Busy,
        _ => Health::Good,
    };
    card.lines.push(if ready > desired {
        format!("{ready} ready, {desired} desired")
    } else {
        format!("{ready} of {desired} ready")
    });
    if let Some(failure) = condition(workload, "ReplicaFailure", "True") {
        flag(card, Health::Bad, failure.at("/message").text());
    } else if condition(workload, "Progressing", "False").is_some() {
        flag(card, Health::Bad, "The rollout has exceeded its deadline");
    }
}

fn job(card: &mut Card, job: &Object) {
    let (done, desired) = (job.number("/status/succeeded").unwrap_or(0), job.number("/spec/completions").unwrap_or(1));
    card.lines.push(format!("{done} of {desired} completed"));
    card.health = if condition(job, "Complete", "True").is_some() { Health::Idle } else { Health::Busy };
    if let Some(failure) = condition(job, "Failed", "True") {
        flag(card, Health::Bad, failure.at("/message").text());
    }
}

fn service(card: &mut Card, service: &Object) {
    let port = |port: &Value| {
        let node = port["nodePort"].as_u64().map_or_else(String::new, |node| format!(", node port {node}"));
        format!("{} → {}{node}", port["port"], plain(&port["targetPort"]))
    };
    card.lines.push(match (service.text("/spec/externalName"), service.text("/spec/clusterIP")) {
        ("", "None") => "headless".into(),
        ("", address) => address.into(),
        (name, _) => format!("alias of {name}"),
    });
    card.lines.extend(first(service.list("/spec/ports").iter().map(port)));
}

fn ingress_rule(rule: &Value) -> Vec<String> {
    let line = |path: &Value| format!("{}{}", rule["host"].as_str().unwrap_or("*"), path.at("/path").text());
    rule["http"]["paths"].items().iter().map(line).collect()
}

fn role_rule(rule: &Value) -> String {
    let listed = |field: &str, all: &str| match words(&rule[field]).as_slice() {
        names if names.contains(&"*") => all.to_owned(),
        [one, two, more @ ..] if more.len() > 1 => format!("{one}, {two} and {} more", more.len()),
        names => names.join(", "),
    };
    let everything = match listed("apiGroups", "*").as_str() {
        "*" => "all resources".to_owned(),
        "" => "all core resources".to_owned(),
        groups => format!("all resources in {groups}"),
    };
    // A rule has either resources or URLs.
    format!(
        "{}{}: {}",
        listed("resources", &everything),
        listed("nonResourceURLs", "all URLs"),
        listed("verbs", "all verbs")
    )
}

/// The users, groups and ServiceAccounts that a binding names.
pub(super) fn subjects(binding: &Stored) -> Vec<Subject> {
    let subject = |one: &Value| {
        let kind = one.at("/kind").text();
        let namespace =
            if kind == "ServiceAccount" { one["namespace"].as_str().unwrap_or(&binding.subject.namespace) } else { "" };
        Subject { kind: kind.into(), namespace: namespace.into(), name: one.at("/name").text().into() }
    };
    binding.object.list("/subjects").iter().map(subject).collect()
}

/// One of the [`subjects`] of a binding, in words.
pub(super) fn grantee(binding: &Stored, Subject { kind, namespace, name }: &Subject) -> String {
    let is_elsewhere = !namespace.is_empty() && *namespace != binding.subject.namespace;
    if is_elsewhere { format!("for {kind} {name} in {namespace}") } else { format!("for {kind} {name}") }
}

/// What a NetworkPolicy allows in each direction.
fn policy(policy: &Object) -> Vec<String> {
    let rule = |Allowance { peers, ports }: &Allowance| {
        let on = if ports.is_empty() { String::new() } else { format!(" on {}", ports.join(", ")) };
        format!("{}{on}", if peers.is_empty() { "anywhere".into() } else { peers.join(" or ") })
    };
    let direction = |(rules, peers, way): (Option<Vec<Allowance>>, &str, &str)| {
        let rules: Vec<String> = rules?.iter().map(rule).collect();
        Some(if rules.is_empty() {
            format!("allows nothing {way}")
        } else {
            format!("allows {peers} {}", rules.join("; "))
        })
    };

    let facts = facts::policy(policy);
    [(facts.ingress, "from", "in"), (facts.egress, "to", "out")].into_iter().filter_map(direction).collect()
}

fn volume(card: &mut Card, object: &Object, size: &str) {
    let phase = object.text("/status/phase");
    card.lines.push(format!("{phase} · {}", object.text(size)));
    card.health = match phase {
        "Bound" => Health::Good,
        "Pending" => Health::Busy,
        "Lost" | "Failed" => Health::Bad,
        _ => Health::Idle,
    };
}

fn autoscaler(card: &mut Card, scaler: &Object) {
    let AutoscalerFacts { resource, reading, target, min_replicas, max_replicas, .. } = facts::autoscaler(scaler);
    card.health = Health::Good;
    if let Some(target) = target {
        let shown = reading.map_or_else(|| "unknown".into(), |used| format!("{used}%"));
        card.lines.push(format!("{resource} {shown}, target {target}%"));
        card.reading = reading;
        // The target is in the middle of the bar.
        let used = reading.unwrap_or(0);
        let whole = target.saturating_mul(2);
        let health = if used > target { Health::Busy } else { Health::Good };
        (card.bar, card.mark) =
            (vec![(health, used.min(whole)), (Health::Plain, whole.saturating_sub(used))], Some(target));
    }
    card.lines.push(format!("keeps {min_replicas} to {max_replicas} pods"));
    if let Some(unmet) = ["AbleToScale", "ScalingActive"].into_iter().find_map(|kind| condition(scaler, kind, "False"))
    {
        let words = match unmet.at("/reason").text() {
            "FailedGetResourceMetric" | "FailedGetContainerResourceMetric" => "It gets no metrics",
            "FailedGetScale" => "It cannot read its workload",
            "ScalingDisabled" => "It does not scale up from zero",
            reason => reason,
        };
        flag(card, Health::Bad, words);
    }
}

#[cfg(test)]
mod tests {
    use json::json;

    use super::*;

    #[test]
    fn the_bar_of_an_autoscaler_is_busy_above_its_target() {
        let bar = |used: u32| {
            let scaler = json!({
                "spec": { "metrics": [{ "resource": { "name": "cpu", "target": { "averageUtilization": 50 } } }] },
                "status": { "currentMetrics": [{ "resource": { "name": "cpu", "current": { "averageUtilization": used } } }] },
            });
            let mut card = missing("HorizontalPodAutoscaler", "default", "web");
            autoscaler(&mut card, &Object::from(scaler));
            card.bar
        };
        assert_eq!(bar(50), [(Health::Good, 50), (Health::Plain, 50)]);
        assert_eq!(bar(51), [(Health::Busy, 51), (Health::Plain, 49)]);
        assert_eq!(bar(300), [(Health::Busy, 100), (Health::Plain, 0)]);
    }
}
