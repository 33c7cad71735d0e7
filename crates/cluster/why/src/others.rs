//! Selects the rule for an object, and has the rules for all remaining kinds: deletion, conditions and origin.

use crate::case::{Answer, Case};
use crate::fields::{SPEC, conditions, field, labels};
use crate::objects::{Named, parse};
use crate::processes::{CONTROLLER_MANAGER, SCHEDULER};
use crate::restores;
use crate::verdict::{BadQuestion, Fault, State, Verdict};
use crate::{
    autoscalers, control_plane, ingresses, nodes, overview, pods, registry, services, signing, storage, workloads,
};
use kube_api::Object;
use kube_runtime::client::selects;
use kube_types::{Condition, List, Typed};
use protocol::Subject;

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

/// The names of the ComponentStatuses that the API server lists.
const COMPONENT_STATUSES: [&str; 3] = ["scheduler", "controller-manager", "etcd-0"];

/// About an object of any kind.
pub enum Cause {
    /// The rules for its kind have nothing to say.
    Fine,
    /// What the rules have looked at, if they have found no fault.
    Checked,
    LastWarning(String),
    Owners(Vec<Object>),
    /// It only represents a static pod.
    Mirror,
    Terminating {
        since: u64,
    },
    NotEmpty(Vec<Object>),
    Finalizer(String),
    ClaimInUse {
        pod: Object,
    },
    VolumeInUse,
    UnknownFinalizer,
    Unmet {
        condition: String,
        message: String,
    },
    NoEviction,
}

/// Why an object, or its current state, cannot be read.
pub enum ReadCause {
    NoEtcd,
    Outdated,
    Encrypted,
    /// A ComponentStatus is the result of a health check.
    NotStored,
    Absent {
        object: Named,
        namespace: String,
        plural: String,
    },
    /// The controller manager creates such an object in each namespace.
    Automatic,
    NoRecordOfDeletion,
    Similar(Vec<Object>),
}

/// Answers the question about an object.
pub fn subject<'a>(case: &mut Case, subject: &'a Subject) -> Result<Answer, BadQuestion<'a>> {
    let (name, has_store) = (&subject.name, case.scene.store().is_some());
    let resource = case.resource(&subject.kind).map(|resource| (resource.kind.to_string(), resource.is_namespaced()));
    let Some((kind, is_namespaced)) = resource.or_else(|| (!has_store).then(|| (subject.kind.clone(), true))) else {
        return Err(BadQuestion::UnknownKind(&subject.kind));
    };
    let namespace = if is_namespaced { subject.namespace.as_str() } else { "" };
    let verdict = |state| Verdict::Object(Named::new(&kind, name), state);
    let verdict = match case.get(&kind, namespace, name) {
        _ if !has_store => {
            unreadable(case);
            verdict(State::Unreadable)
        }
        _ if kind == "ComponentStatus" && COMPONENT_STATUSES.contains(&name.as_str()) => {
            component_status(case, name).unwrap_or_else(|| verdict(State::Fine))
        }
        Some(found) => {
            let fault = fault(case, &found).or_else(|| origin(case, &found));
            if fault.is_none() {
                case.about(&found, Cause::Checked);
            }
            case.suspect(&mut |case| {
                case.add(ReadCause::Outdated);
                control_plane::api(case)
            });
            fault.unwrap_or(Verdict::Object(Named::from(&found), State::Fine))
        }
        None if case.exists(&kind, namespace, name) => registry::undecodable(case, &case.key(&kind, namespace, name))
            .unwrap_or_else(|| {
                case.add(ReadCause::Encrypted);
                verdict(State::Fine)
            }),
        None => {
            absent(case, &kind, namespace, name);
            verdict(State::Absent)
        }
    };
    Ok(case.close(subject.clone(), verdict))
}

/// The fault of the component whose health a ComponentStatus shows.
fn component_status(case: &mut Case, name: &str) -> Fault {
    case.add(ReadCause::NotStored);
    match name {
        "scheduler" => control_plane::everywhere(case, SCHEDULER),
        "controller-manager" => control_plane::everywhere(case, CONTROLLER_MANAGER),
        _ => control_plane::etcd(case),
    }
}

/// The fault of an object that you ask about.
pub fn fault(case: &mut Case, found: &Object) -> Fault {
    // This is often intended, so the overview of a cluster does not count it as a fault.
    let walled = |case: &mut Case| {
        services::blocked_for_console(case, found).or_else(|| services::dropped_somewhere(case, found))
    };

    (found.kind() == "Service")
        .then(|| case.suspect(&mut |case| object(case, found)).or_else(|| walled(case)))
        .flatten()
        .or_else(|| object(case, found))
}

/// Explains why no object can be read.
pub fn unreadable(case: &mut Case) {
    case.add(ReadCause::NoEtcd);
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
        "PersistentVolumeClaim" => storage::growth(case, object).or_else(|| storage::claim(case, object)),
        "PersistentVolume" => storage::volume(case, object),
        "PodDisruptionBudget" => budget(case, object),
        "HorizontalPodAutoscaler" => autoscalers::autoscaler(case, object),
        "CertificateSigningRequest" => signing::request(case, object),
        "Namespace" => overview::namespace(case, object),
        kind if is_built_in && workloads::KINDS.contains(&kind) => workloads::workload(case, object),
        _ => unmet(case, object, conditions(object)),
    };
    if fault.is_none() && case.length() == 0 {
        case.about(object, Cause::Fine);
        last_warning(case, object);
    }
    fault
}

/// Quotes the latest warning about an object. Returns whether there is one.
pub fn last_warning(case: &mut Case, object: &Object) -> bool {
    let Some(event) = case.warning(object, &|_| true) else { return false };
    case.about(object, Cause::LastWarning(event.as_event().message().into()));
    true
}

/// Says where an object comes from.
fn origin(case: &mut Case, object: &Object) -> Option<Verdict> {
    let (owners, state) = (case.owners(object), case.length());
    if object.annotation("kubernetes.io/config.mirror").is_some() {
        case.about(object, Cause::Mirror);
    } else if !owners.is_empty() {
        case.about(object, Cause::Owners(owners.clone()));
    }
    if owners.first().is_some_and(|owner| case.blame_replacement(object, owner)) {
        case.put_last(state);
        return State::Replacement.of(object);
    }
    case.blame_since(owners.last().unwrap_or(object), "", &|_| true);
    None
}

/// Says that an object does not exist, and names its deletion or why it is not created. Returns whether that is known.
pub fn deleted(case: &mut Case, kind: &str, namespace: &str, name: &str) -> bool {
    let plural = case.resource(kind).map_or(kind, |resource| &resource.plural).to_owned();
    case.add(ReadCause::Absent { object: Named::new(kind, name), namespace: namespace.into(), plural });

    let is_automatic = matches!((kind, name), ("ServiceAccount", "default") | ("ConfigMap", "kube-root-ca.crt"));
    if is_automatic && case.exists("Namespace", "", namespace) {
        let stalled = case.suspect(&mut |case| {
            case.add(ReadCause::Automatic);
            control_plane::leader(case, CONTROLLER_MANAGER)
        });
        if stalled.is_some() {
            return true;
        }
    }
    case.blame_deletion(kind, namespace, name)
}

fn absent(case: &mut Case, kind: &str, namespace: &str, name: &str) {
    // After a restore, the question is why the object has not come back.
    let chains = case.scene.restore_chains();
    if restores::wrong_data(case, &chains).or_else(|| restores::unused(case, &chains)).is_some() {
        return;
    }

    if kind == "Node" && nodes::deleted(case, name).is_some() {
        return;
    }

    let is_deleted = deleted(case, kind, namespace, name)
        || !namespace.is_empty()
            && !case.exists("Namespace", "", namespace)
            && case.blame_deletion("Namespace", "", namespace);
    if is_deleted || kind == "Node" && nodes::is_machine(case, name) && nodes::kubelet(case, name) {
        return;
    }
    let is_similar = |one: &Object| one.name() == name || one.namespace() == namespace && one.name().starts_with(name);
    let similar = case.select(kind, "", &is_similar);
    case.add(if similar.is_empty() { ReadCause::NoRecordOfDeletion } else { ReadCause::Similar(similar) });
}

/// An object that is being deleted.
pub fn terminating(case: &mut Case, object: &Object) -> Fault {
    let grace = object.object_meta().deletion_grace_period_seconds().unwrap_or(0).unsigned_abs();
    let deadline = object.object_meta().deletion_timestamp().and_then(|stamp| case.time(stamp)).unwrap_or(0);
    case.about(object, Cause::Terminating { since: deadline.saturating_sub(grace.saturating_mul(1_000_000)) });
    case.blame_since(object, field!(Pod.metadata), &Object::is_terminating);
    finalizers(case, object);
    if object.kind() == "Namespace" {
        let prefixes = case.resources().iter().filter(|resource| resource.is_namespaced());
        let stored = prefixes.flat_map(|resource| case.stored(&format!("{}/{}/", resource.prefix, object.name())));
        let mut left: Vec<Object> =
            stored.filter_map(|kv| parse(&kv.value)).filter(|one| one.kind() != "Event").collect();
        left.sort_by_key(|one| one.object_meta().finalizers().is_empty());
        if !left.is_empty() {
            case.about(object, Cause::NotEmpty(left.clone()));
        }
        match left.first() {
            Some(one) if one.is_terminating() && one.kind() == "Pod" => drop(pods::pod(case, one)),
            Some(one) if one.is_terminating() => finalizers(case, one),
            _ => drop(control_plane::leader(case, CONTROLLER_MANAGER)),
        }
    }
    State::Terminating.of(object)
}

fn finalizers(case: &mut Case, object: &Object) {
    for finalizer in object.object_meta().finalizers() {
        case.about(object, Cause::Finalizer(finalizer.into()));
        let uses = |pod: &Object| kube_runtime::client::volumes::claims(pod).any(|claim| claim == object.name());
        match finalizer {
            "kubernetes.io/pvc-protection" => {
                if let Some(pod) = case.select("Pod", object.namespace(), &uses).first() {
                    case.about(object, Cause::ClaimInUse { pod: pod.clone() });
                }
            }
            "kubernetes.io/pv-protection" => case.about(object, Cause::VolumeInUse),
            _ if finalizer.contains("kubernetes.io/") || !finalizer.contains('/') => {}
            _ => {
                case.about(object, Cause::UnknownFinalizer);
                let has_it = |version: &Object| version.object_meta().finalizers().contains(finalizer);
                case.blame_since(object, field!(Pod.metadata.finalizers), &has_it);
            }
        }
    }
}

/// The first of these conditions of an object that should be true and is not.
pub fn unmet<'a>(case: &mut Case, object: &Object, all: List<'a, Condition<'a>>) -> Fault {
    let unmet = all.iter().find(|condition| GOOD.contains(&condition.r#type()) && condition.status() != "True")?;
    let message = if unmet.message().is_empty() { unmet.reason() } else { unmet.message() };
    case.about(object, Cause::Unmet { condition: unmet.r#type().into(), message: message.into() });
    let server = (object.kind() == "APIService").then(|| object.as_api_service().spec().service());
    if let Some(service) = server.and_then(|it| case.get("Service", it.namespace(), it.name())) {
        case.suspect(&mut |case| services::service(case, &service));
    } else if object.kind() == "HorizontalPodAutoscaler" && unmet.r#type() == "ScalingActive" {
        autoscalers::no_metrics(case, object, message);
    } else {
        case.blame_value(object, SPEC);
    }
    State::NotWorking.of(object)
}

/// Whether a PodDisruptionBudget counts a pod.
pub fn covers(budget: &Object, pod: &Object) -> bool {
    pod.namespace() == budget.namespace()
        && selects(budget.as_pod_disruption_budget().spec().selector().json(), labels(pod))
}

/// A PodDisruptionBudget that allows no eviction.
pub fn budget(case: &mut Case, budget: &Object) -> Fault {
    let status = budget.as_pod_disruption_budget().status();
    if status.disruptions_allowed() > 0 || status.expected_pods() == 0 {
        return None;
    }
    case.about(budget, Cause::NoEviction);
    let covered = case.select("Pod", budget.namespace(), &|pod| covers(budget, pod));
    if status.current_healthy() == status.expected_pods() || pods::worst(case, &covered).is_none() {
        case.blame(budget, SPEC);
    }
    State::BlocksEvictions.of(budget)
}
