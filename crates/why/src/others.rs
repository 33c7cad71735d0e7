//! Selects the rule for an object, and has the rules for all remaining kinds: deletion, conditions and origin.

use crate::case::{Case, Fault};
use crate::objects::parse;
use crate::words::{clock, count, describe, kubectl, listed, noun, plain, quote, text, texts, title, within, yaml};
use crate::{autoscalers, control_plane, ingresses, nodes, overview, pods, services, storage, workloads};
use json::Value;
use kube_api::Object;
use kube_runtime::client::selects;
use protocol::{Subject, Why};

/// The types of conditions that should be true, for all kinds that use them.
const GOOD: [&str; 10] = [
    "Ready",
    "Available",
    "Accepted",
    "Programmed",
    "ResolvedRefs",
    "Established",
    "NamesAccepted",
    "AbleToScale",
    "ScalingActive",
    "Synced",
];

/// Answers the question about an object.
pub fn subject(case: &mut Case, subject: &Subject) -> Result<Why, String> {
    let (name, has_store) = (&subject.name, case.scene.store().is_some());
    let resource = case.resource(&subject.kind).map(|resource| (resource.kind.to_string(), resource.is_namespaced()));
    let Some((kind, is_namespaced)) = resource.or_else(|| (!has_store).then(|| (subject.kind.clone(), true))) else {
        return Err(format!("the cluster has no kind \"{}\"", subject.kind));
    };
    let namespace = if is_namespaced { subject.namespace.as_str() } else { "" };
    let question = match case.get(&kind, namespace, name) {
        _ if !has_store => {
            unreadable(case);
            format!("What about the {} {name}?", noun(&kind))
        }
        Some(found) => {
            // This is often intended, so the overview of a cluster does not count it as a fault.
            let walled = |case: &mut Case| {
                services::blocked_for_console(case, &found).or_else(|| services::dropped_somewhere(case, &found))
            };
            let fault = (found.kind() == "Service")
                .then(|| case.suspect(&mut |case| object(case, &found)).or_else(|| walled(case)))
                .flatten()
                .or_else(|| object(case, &found))
                .or_else(|| origin(case, &found));
            case.suspect(&mut |case| {
                case.say("This is the last stored state. It does not change, and kubectl cannot show it, until the API server answers.");
                control_plane::api(case)
            });
            fault
                .filter(|question| !question.is_empty())
                .unwrap_or_else(|| format!("Is anything wrong with {}?", title(&found)))
        }
        None if case.exists(&kind, namespace, name) => {
            case.say("It exists, but Kubarium cannot read it, because it is encrypted or damaged in etcd.");
            format!("Is anything wrong with the {} {name}?", noun(&kind))
        }
        None => {
            absent(case, &kind, namespace, name);
            format!("Why is there no {} {name}?", noun(&kind))
        }
    };
    Ok(case.close(
        Subject { kind: subject.kind.clone(), namespace: subject.namespace.clone(), name: name.clone() },
        question,
    ))
}

/// Explains why no object can be read.
pub fn unreadable(case: &mut Case) {
    case.say("Kubarium cannot read any object, because no member of etcd is running.");
    control_plane::etcd(case);
}

/// Applies the rule for the kind of an object.
pub fn object(case: &mut Case, object: &Object) -> Fault {
    let is_built_in = case.resource(object.kind()).is_some_and(|resource| !resource.custom);
    let fault = match object.kind() {
        "Pod" => pods::pod(case, object),
        _ if object.is_terminating() => terminating(case, object),
        "Node" => nodes::node(case, object),
        "Service" if is_built_in => services::service(case, object),
        "Ingress" | "HTTPRoute" | "GRPCRoute" => ingresses::route(case, object, None),
        "PersistentVolumeClaim" => storage::claim(case, object),
        "PersistentVolume" => storage::volume(case, object),
        "PodDisruptionBudget" => budget(case, object),
        "HorizontalPodAutoscaler" => autoscalers::autoscaler(case, object),
        "Namespace" => overview::namespace(case, object),
        kind if is_built_in && workloads::KINDS.contains(&kind) => workloads::workload(case, object),
        _ => conditions(case, object, object.list("/status/conditions")),
    };
    if fault.is_none() && !case.has_steps() {
        let sentence =
            format!("{} reports no fault in its status. Kubarium does not know what it should do.", title(object));
        let plain = format!("Kubarium finds no fault in {}.", title(object));
        case.show(if is_built_in { &plain } else { &sentence }, &describe(object));
        if let Some(event) = case.warning(object, &|_| true) {
            case.show(&format!("Its last warning is: {}", quote(event.text("/message"))), &describe(object));
        }
    }
    fault
}

/// Says where an object comes from.
fn origin(case: &mut Case, object: &Object) -> Option<String> {
    let (owners, state) = (case.owners(object), case.length());
    if !owners.is_empty() {
        let titles: Vec<String> = owners.iter().map(title).collect();
        case.show(&format!("It belongs to {}.", titles.join(", which belongs to ")), &describe(object));
    }
    if owners.first().is_some_and(|owner| case.blame_replacement(object, owner)) {
        case.put_last(state);
        return Some(format!("Why does {} exist?", title(object)));
    }
    case.blame_since(owners.last().unwrap_or(object), "", &|_| true);
    None
}

fn absent(case: &mut Case, kind: &str, namespace: &str, name: &str) {
    let plural = case.resource(kind).map(|resource| resource.plural.to_string()).unwrap_or_default();
    let scope = if namespace.is_empty() { "the cluster".to_owned() } else { format!("the namespace {namespace}") };
    case.show(&format!("{scope} has no {} {name}.", noun(kind)), &format!("kubectl get {plural}{}", within(namespace)));
    let is_deleted = case.blame_deletion(kind, namespace, name)
        || !namespace.is_empty()
            && !case.exists("Namespace", "", namespace)
            && case.blame_deletion("Namespace", "", namespace);
    if is_deleted || kind == "Node" && nodes::is_machine(case, name) && nodes::kubelet(case, name).is_some() {
        return;
    }
    let is_similar = |one: &Object| one.name() == name || one.namespace() == namespace && one.name().starts_with(name);
    let similar = case.select(kind, "", &is_similar);
    let similar: Vec<String> = similar.iter().map(|one| format!("{}{}", one.name(), within(one.namespace()))).collect();
    match similar.as_slice() {
        [] => case.say("Kubarium has no record of a command that deleted it."),
        _ => case.say(&format!("Similar names are {}.", listed(&similar))),
    }
}

/// An object that is being deleted.
pub fn terminating(case: &mut Case, object: &Object) -> Fault {
    let title = title(object);
    let grace = object.number("/metadata/deletionGracePeriodSeconds").unwrap_or(0).unsigned_abs();
    let since = case
        .time(object.text("/metadata/deletionTimestamp"))
        .unwrap_or(0)
        .saturating_sub(grace.saturating_mul(1_000_000));
    case.show(&format!("{title} was deleted at {}, but still exists.", clock(since)), &kubectl("get", object));
    case.blame_since(object, "/metadata", &Object::is_terminating);
    finalizers(case, object);
    if object.kind() == "Namespace" {
        let prefixes = case.resources().iter().filter(|resource| resource.is_namespaced());
        let stored = prefixes.flat_map(|resource| case.stored(&format!("{}/{}/", resource.prefix, object.name())));
        let mut left: Vec<Object> =
            stored.filter_map(|kv| parse(&kv.value)).filter(|one| one.kind() != "Event").collect();
        left.sort_by_key(|one| one.list("/metadata/finalizers").is_empty());
        let titles: Vec<String> = left.iter().map(crate::words::title).collect();
        if !left.is_empty() {
            case.show(
                &format!("A namespace is only removed when it is empty, and it still has {}.", listed(&titles)),
                &describe(object),
            );
        }
        match left.first() {
            Some(one) if one.is_terminating() && one.kind() == "Pod" => drop(pods::pod(case, one)),
            Some(one) if one.is_terminating() => finalizers(case, one),
            _ => drop(control_plane::leader(case, control_plane::CONTROLLER_MANAGER)),
        }
    }
    Some(format!("Why does {title} not go away?"))
}

fn finalizers(case: &mut Case, object: &Object) {
    for finalizer in texts(object, "/metadata/finalizers") {
        let sentence =
            format!("{} has the finalizer {finalizer}, and stays until a controller removes that.", title(object));
        case.show(&sentence, &yaml(object));
        let uses = |pod: &Object| kube_runtime::client::volumes::claims(pod).any(|claim| claim == object.name());
        match finalizer {
            "kubernetes.io/pvc-protection" => {
                if let Some(pod) = case.select("Pod", object.namespace(), &uses).first() {
                    case.show(&format!("It protects the claim while {} uses it.", title(pod)), &describe(object));
                }
            }
            "kubernetes.io/pv-protection" => {
                let claim = object.text("/spec/claimRef/name");
                case.show(
                    &format!("It protects the volume while the claim {claim} is bound to it."),
                    &describe(object),
                );
            }
            _ if finalizer.contains("kubernetes.io/") || !finalizer.contains('/') => {}
            _ => {
                case.say("No controller of Kubernetes itself knows this finalizer, and no other one has removed it.");
                case.blame_since(object, "/metadata/finalizers", &|version| {
                    texts(version, "/metadata/finalizers").contains(&finalizer)
                });
            }
        }
    }
}

/// The first of these conditions of an object that should be true and is not.
pub fn conditions(case: &mut Case, object: &Object, all: &[Value]) -> Fault {
    let unmet =
        all.iter().find(|condition| GOOD.contains(&text(condition, "/type")) && condition["status"] != "True")?;
    let (kind, message) = (text(unmet, "/type"), text(unmet, "/message"));
    let message = if message.is_empty() { text(unmet, "/reason") } else { message };
    case.show(&format!("the condition {kind} of {} is not true: {}", title(object), quote(message)), &describe(object));
    let server = || case.get("Service", object.text("/spec/service/namespace"), object.text("/spec/service/name"));
    if let Some(service) = server().filter(|_| object.kind() == "APIService") {
        case.suspect(&mut |case| services::service(case, &service));
    } else if object.kind() == "HorizontalPodAutoscaler" && kind == "ScalingActive" {
        autoscalers::no_metrics(case, object, message);
    } else {
        case.blame_since(object, "/spec", &|version| version["spec"] == object["spec"]);
    }
    Some(format!("Why does {} not work?", title(object)))
}

/// A PodDisruptionBudget that allows no eviction.
pub fn budget(case: &mut Case, budget: &Object) -> Fault {
    let number = |field: &str| budget.number(&format!("/status/{field}")).unwrap_or(0);
    if number("disruptionsAllowed") > 0 || number("expectedPods") == 0 {
        return None;
    }
    let field = if budget["spec"]["minAvailable"].is_null() { "maxUnavailable" } else { "minAvailable" };
    let sentence = format!(
        "{} allows no eviction: with {field} {}, it needs {}, and has {}.",
        title(budget),
        plain(&budget["spec"][field]),
        count(number("desiredHealthy"), "ready pod"),
        number("currentHealthy")
    );
    case.show(&sentence, &kubectl("get", budget));
    let covered = case
        .select("Pod", budget.namespace(), &|pod| selects(&budget["spec"]["selector"], pod.map("/metadata/labels")));
    if number("currentHealthy") == number("expectedPods") || pods::worst(case, &covered).is_none() {
        case.blame(budget, "/spec");
    }
    Some(format!("Why does {} block evictions?", title(budget)))
}
