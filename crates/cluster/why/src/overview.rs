//! Whatever is wrong in a cluster or a namespace, from the foundation upwards, so that a cause comes before its symptoms.

use crate::actions::Action;
use crate::blame::Blamed;
use crate::case::{Answer, Case};
use crate::fields::{controller, phase};
use crate::processes::{API_SERVER, CONTROLLER_MANAGER, Component, KUBE_PROXY, KUBELET, SCHEDULER};
use crate::verdict::{Fault, State, Verdict};
use crate::{
    agreement, calls, control_plane, exits, members, names, nodes, objects, others, processes, registry, restores,
    units, workloads,
};
use kube_api::Object;
use kube_runtime::client::pods::is;
use kube_types::Typed;
use protocol::Subject;

/// The most answers to one question.
pub const ANSWERS_MAX: usize = 6;
/// The most objects of a kind that are examined.
const EXAMINED_MAX: usize = 200;
/// By how many seconds a pod may outlast its grace period.
const DELETION_DELAY: u64 = 10;
/// The kinds that are examined after the workloads.
const KINDS: [&str; 9] = [
    "Pod",
    "PersistentVolumeClaim",
    "Service",
    "Ingress",
    "Gateway",
    "HTTPRoute",
    "HorizontalPodAutoscaler",
    "APIService",
    "CertificateSigningRequest",
];

/// What an overview says besides its faults.
pub enum Cause {
    MoreFaults,
    ClusterFine,
    ExpectationUnknown,
    NamespaceFine { name: String, examined: usize },
}

/// The objects of a namespace, or of all, that no workload controls.
fn roots(case: &Case, namespace: &str) -> Vec<Object> {
    let is_root = |one: &Object| {
        controller(one).is_none_or(|owner| match owner.kind() {
            "Node" => one.label("tier") != Some("control-plane"),
            // No rule leads from a custom resource to what it runs.
            kind => {
                !workloads::KINDS.contains(&kind) && (one.kind() == "Pod" || workloads::KINDS.contains(&one.kind()))
            }
        })
    };
    let kinds = workloads::KINDS.iter().chain(&KINDS);
    kinds.flat_map(|kind| case.select(kind, namespace, &is_root).into_iter().take(EXAMINED_MAX)).collect()
}

/// The first fault among what is not ready, although no other rule has led to it.
fn leftover(case: &mut Case) -> Option<Answer> {
    let is_suspect = |pod: &Object| match pod.object_meta().deletion_timestamp() {
        Some(deadline) => !case.is_recent(deadline, DELETION_DELAY),
        None => !is(pod, "Ready") && !matches!(phase(pod), "Succeeded" | "Failed"),
    };
    let mut all = case.select("Pod", "", &is_suspect);
    for resource in case.resources().iter().filter(|resource| resource.custom) {
        all.extend(case.list(&resource.kind, "").iter().take(EXAMINED_MAX).cloned());
    }

    case.forget_visits();
    all.iter().find_map(|object| {
        let verdict = case.suspect(&mut |case| others::object(case, object))?;
        Some(case.close(objects::subject(object), verdict))
    })
}

/// Whatever is wrong in the cluster, or else what has been checked.
pub fn cluster(case: &mut Case) -> Vec<Answer> {
    let mut answers = faults(case);
    let has_more = answers.len() > ANSWERS_MAX;
    answers.truncate(ANSWERS_MAX);
    add_buttons(case, &mut answers);

    if has_more {
        case.add(Cause::MoreFaults);
        answers.push(case.close(Subject::default(), Verdict::More));
    } else if answers.is_empty() && control_plane::has_only_etcd(case) {
        members::fine(case);
        case.add(units::NeverStarted(API_SERVER));
        answers.push(case.close(Subject::default(), Verdict::EtcdFine));
    } else if answers.is_empty() {
        case.add(Cause::ClusterFine);
        case.add(Cause::ExpectationUnknown);
        answers.push(case.close(Subject::default(), Verdict::ClusterFine));
    }
    answers
}

/// Adds the faults of buttons that no answer names, because they have no symptom yet, or another fault hides it.
fn add_buttons(case: &mut Case, answers: &mut Vec<Answer>) {
    let processes = case.scene.journal().pressed_processes();
    let components: Vec<Component> = processes.iter().filter_map(|process| case.component_of(process)).collect();
    let most = answers.len() + ANSWERS_MAX;

    for component in components {
        let is_about_it =
            |blamed: &Blamed| matches!(&*blamed.action, Action::Imposed(_, of) if of.process == component.process);
        if answers.len() == most || answers.iter().flat_map(Answer::blamed).any(is_about_it) {
            continue;
        }
        if case.confirm(&mut |case| processes::pressed(case, &component)) {
            answers.push(case.close(Subject::default(), Verdict::Impaired(component)));
        }
    }

    let has_links = answers.iter().flat_map(Answer::blamed).any(|blamed| matches!(*blamed.action, Action::Cut(_)));
    if !has_links && !case.scene.cut_links().is_empty() {
        case.forget_visits();
        let verdict = case.suspect(&mut control_plane::etcd);
        answers.extend(verdict.map(|verdict| case.close(Subject::default(), verdict)));
    }
}

/// The faults that show in the state of the cluster. If there are more than [`ANSWERS_MAX`], it stops after one more.
fn faults(case: &mut Case) -> Vec<Answer> {
    // The symptoms of lost or divided data are everywhere, and each would get a misleading cause of its own.
    let chains = case.scene.restore_chains();
    let divided = |case: &mut Case| agreement::restored_apart(case, &control_plane::etcdctl(case));
    if let Some(verdict) = restores::wrong_data(case, &chains).or_else(|| divided(case)) {
        return vec![case.close(Subject::default(), verdict)];
    }

    let mut answers = Vec::new();
    let mut ask = |case: &mut Case, object: Option<&Object>, rule: &mut dyn FnMut(&mut Case) -> Fault| {
        let Some(verdict) = (answers.len() <= ANSWERS_MAX).then(|| case.suspect(&mut |case| rule(case))).flatten()
        else {
            return;
        };
        answers.push(case.close(object.map(objects::subject).unwrap_or_default(), verdict));
    };
    // Without the API, the other components fail and the stored objects are out of date.
    let has_only_etcd = control_plane::has_only_etcd(case);
    ask(case, None, &mut if has_only_etcd { control_plane::etcd } else { control_plane::api });
    for (node, unit) in case.scene.units() {
        ask(case, None, &mut |case| units::failed(case, &node, &unit));
    }
    ask(case, None, &mut |case| registry::damage(case, &|_| true));
    ask(case, None, &mut exits::latest);
    ask(case, None, &mut |case| restores::unused(case, &chains));
    ask(case, None, &mut |case| restores::stale_clients(case, &chains));
    ask(case, None, &mut |case| agreement::examine(case, &control_plane::etcdctl(case)));
    if control_plane::has_api(case) {
        ask(case, None, &mut control_plane::connection);
        ask(case, None, &mut control_plane::etcd);
        for node in control_plane::hosts(case).iter().filter(|node| case.exists("Node", "", node)).collect::<Vec<_>>() {
            for role in [API_SERVER, CONTROLLER_MANAGER, SCHEDULER] {
                ask(case, None, &mut |case| control_plane::component(case, role, node));
            }
            for role in control_plane::STATIC_PODS {
                ask(case, None, &mut |case| control_plane::probes(case, role, node));
            }
        }
        for role in [CONTROLLER_MANAGER, SCHEDULER] {
            let rule = if units::is_plain(case) { control_plane::leader } else { control_plane::idle };
            let locked_out = |case: &mut Case| {
                control_plane::instances(case, role).iter().find_map(|component| calls::locked_out(case, component))
            };
            ask(case, None, &mut |case| rule(case, role).or_else(|| locked_out(case)));
        }
        let layout = case.layout();
        for machine in (0..layout.count()).map(|index| layout.name(index)) {
            ask(case, None, &mut |case| match nodes::deleted(case, &machine) {
                None if layout.is_plain() => units::unregistered(case, &machine),
                fault => fault,
            });
        }
        for node in case.list("Node", "").iter() {
            ask(case, Some(node), &mut |case| others::object(case, node));

            // A node that is not ready has had its answer.
            for role in [KUBELET, KUBE_PROXY].into_iter().filter(|_| is(node, "Ready")) {
                ask(case, None, &mut |case| calls::locked_out(case, &case.component(role, node.name())));
            }
        }

        // During a boot, each workload and each Service would only repeat the answer for the node.
        if case.list("Node", "").iter().any(|node| case.is_booting(node.name())) {
            return answers;
        }

        let mut has_names = true;
        if let Some(service) = case.get("Service", "default", "kubernetes") {
            ask(case, None, &mut |case| {
                has_names = !names::unresolved(case, &service, None);
                (!has_names).then(|| Verdict::NoDns(names::extent(case)))
            });
        }
        let leaving = case.select("Namespace", "", &Object::is_terminating);
        for object in leaving.iter().chain(&roots(case, "")) {
            let is_own =
                matches!((object.namespace(), object.name()), ("default", "kubernetes") | ("kube-system", "kube-dns"));
            // A failure of DNS is reported once, and not for each Service.
            let is_news = |verdict: &Verdict| {
                has_names
                    || !matches!(verdict, Verdict::Object(_, State::UnreachableByName | State::PartlyUnreachableByName))
            };
            if !(is_own && object.kind() == "Service") {
                ask(case, Some(object), &mut |case| others::object(case, object).filter(is_news));
            }
        }
    }
    if answers.is_empty() && !has_only_etcd {
        answers.extend(leftover(case));
    }
    answers
}

/// The first fault in a namespace.
pub fn namespace(case: &mut Case, namespace: &Object) -> Fault {
    let mut all = roots(case, namespace.name());
    all.retain(|one| !one.namespace().is_empty());
    let fault = all.iter().find_map(|object| case.suspect(&mut |case| others::object(case, object)));
    if fault.is_none() {
        case.add(Cause::NamespaceFine { name: namespace.name().into(), examined: all.len() });
    }
    fault
}
