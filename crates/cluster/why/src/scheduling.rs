//! Pods without a node. The scheduler's message says which filters failed, and the rules find the nodes and the fields.

use crate::case::Case;
use crate::defaults::{self, Amount};
use crate::fields::{condition, field, labels, node_of};
use crate::logs::between;
use crate::objects::parse;
use crate::processes::SCHEDULER;
use crate::verdict::{Fault, State};
use crate::{calls, control_plane, nodes, storage, workloads};
use json::Value;
use kube_api::{Object, quantity, selector};
use kube_runtime::client::pods::{is, is_active, is_done, tolerates};
use kube_runtime::client::selects;
use kube_types::{Condition, Container, Entries, List, NodeSelectorTerm, PodSpec, Taint, Typed};
use std::collections::BTreeSet;

/// The most nodes whose taints are explained.
const NODES_MAX: usize = 3;

/// About a pod without a node. Amounts are in thousandths.
pub enum Cause {
    Gated,
    Unseen,
    OtherScheduler,
    SchedulerWorks,
    NoNode {
        reasons: String,
    },
    ControlPlane {
        nodes: Vec<Object>,
    },
    /// `node` has the most room.
    Insufficient {
        resource: String,
        wanted: i128,
        node: Object,
        room: Room,
    },
    /// The scheduler has evicted a predecessor to make room for this pod.
    Preempted {
        by: Object,
    },
    SelectorMatchesNone,
    SelectorLimits,
    NodeAffinity,
    PodAntiAffinity,
    PodAffinity,
    /// Only the old pods of this Deployment are in the way, and its strategy keeps them until new ones are ready.
    WaitsForOwnPods(Object),
    TopologySpread,
    /// These nodes repel the pod, but count as empty domains of its constraint.
    SpreadCountsTainted(Vec<Object>),
    ClaimInUse,
    HostPort,
}

/// What a node has of a resource.
pub enum Room {
    /// No node would be large enough, even without other pods.
    Total(i128),
    Free(i128),
}

pub fn pending(case: &mut Case, pod: &Object) -> Fault {
    let (spec, message) = (pod.as_pod().spec(), condition(pod, "PodScheduled").map_or("", Condition::message));
    if !spec.scheduling_gates().is_empty() {
        case.about(pod, Cause::Gated);
        case.blame_pod(pod, field!(Pod.spec.scheduling_gates));
    } else if message.is_empty() {
        case.about(pod, Cause::Unseen);
        if spec.scheduler_name() != "default-scheduler" {
            case.about(pod, Cause::OtherScheduler);
            if !calls::hinders_other_scheduler(case, pod.namespace()) {
                case.blame_pod(pod, field!(Pod.spec.scheduler_name));
            }
        } else if control_plane::leader(case, SCHEDULER).is_none()
            && !calls::hinders_leader(case, SCHEDULER, pod.namespace(), &["pods", "bindings"])
        {
            case.about(pod, Cause::SchedulerWorks);
        }
    } else {
        // The rest is about preemption.
        let reasons = message.split(". ").next().unwrap_or(message);
        case.about(pod, Cause::NoNode { reasons: reasons.into() });
        filters(case, pod, reasons);
    }
    State::Pending.of(pod)
}

/// The first taint of a node that keeps a pod with this specification away.
pub fn repelling<'a>(spec: PodSpec, node: &'a Object) -> Option<Taint<'a>> {
    let is_tolerated = |taint| spec.tolerations().iter().any(|one| tolerates(one, taint));
    node.as_node().spec().taints().iter().find(|taint| taint.effect() != "PreferNoSchedule" && !is_tolerated(*taint))
}

fn filters(case: &mut Case, pod: &Object, reasons: &str) {
    if reasons.to_lowercase().contains("persistentvolume") && storage::claims_of(case, pod) {
        return;
    }
    let all = case.list("Node", "");
    let (mut open, mut reserved, mut tainted) = (Vec::new(), Vec::new(), Vec::new());
    for node in all.iter() {
        match repelling(pod.as_pod().spec(), node) {
            None => open.push(node),
            Some(taint) if taint.key() == "node-role.kubernetes.io/control-plane" => reserved.push(node.clone()),
            Some(taint) => tainted.push((node, taint)),
        }
    }
    for &(node, taint) in tainted.iter().take(NODES_MAX) {
        if node.as_node().spec().unschedulable() {
            nodes::cordoned(case, node);
        } else if !nodes::is_automatic(taint) || case.suspect(&mut |case| nodes::node(case, node)).is_none() {
            nodes::tainted(case, node, taint);
        }
    }
    if open.is_empty() {
        if !reserved.is_empty() {
            case.about(pod, Cause::ControlPlane { nodes: reserved });
        }
        return;
    }
    let mut is_known = !tainted.is_empty();
    for reason in reasons.split(", ") {
        if let Some((_, resource)) = reason.split_once("Insufficient ") {
            insufficient(case, pod, &open, resource.trim_end_matches('.'));
        } else if reason.contains("node affinity/selector") {
            unmatched(case, pod, &open);
        } else if !(constraint(case, pod, reason) || reason.contains("volume") && storage::claims_of(case, pod)) {
            continue;
        }
        is_known = true;
    }
    if !is_known {
        case.give_up();
    }
}

/// Explains a reason of the scheduler that stands for one field of the pod. Returns whether it is one.
fn constraint(case: &mut Case, pod: &Object, reason: &str) -> bool {
    let all = [
        ("match pod anti-affinity", field!(Pod.spec.affinity), Cause::PodAntiAffinity),
        ("match pod affinity", field!(Pod.spec.affinity), Cause::PodAffinity),
        ("topology spread", field!(Pod.spec.topology_spread_constraints), Cause::TopologySpread),
        ("ReadWriteOncePod", field!(Pod.spec.volumes), Cause::ClaimInUse),
        ("free ports", field!(Pod.spec.containers), Cause::HostPort),
    ];
    let Some((_, field, cause)) = all.into_iter().find(|(words, ..)| reason.contains(words)) else { return false };
    let stuck_rollout = stuck_rollout(case, pod, &cause);
    let counted = if matches!(cause, Cause::TopologySpread) { counted_tainted_nodes(case, pod) } else { Vec::new() };

    case.about(pod, cause);
    if !counted.is_empty() {
        case.about(pod, Cause::SpreadCountsTainted(counted));
    }
    if let Some(deployment) = stuck_rollout {
        case.about(pod, Cause::WaitsForOwnPods(deployment.clone()));
        case.blame(&deployment, field!(Deployment.spec.strategy));
    } else {
        case.blame_pod(pod, field);
    }
    true
}

/// The Deployment of a pod, if one of its old pods has the place that the pod needs, and the rollout may stop none.
fn stuck_rollout(case: &Case, pod: &Object, cause: &Cause) -> Option<Object> {
    let deployment = case.workload(pod);
    let rolling_update = deployment.at("/spec/strategy/rollingUpdate");
    let replicas = deployment.number("/spec/replicas")?;
    // A percentage is rounded down.
    let may_stop_one = match rolling_update["maxUnavailable"].as_str() {
        Some(percent) => percent.trim_end_matches('%').parse::<i64>().ok()?.saturating_mul(replicas) >= 100,
        None => rolling_update["maxUnavailable"].as_i64()? > 0,
    };
    if deployment.kind() != "Deployment" || may_stop_one || rolling_update["maxSurge"] == 0 {
        return None;
    }

    let host_ports = |pod: &Object| -> Vec<i64> {
        kube_api::ports::declared(&pod["spec"]).filter_map(|port| port["hostPort"].as_i64()).collect()
    };
    let terms = pod.list("/spec/affinity/podAntiAffinity/requiredDuringSchedulingIgnoredDuringExecution");
    let is_in_the_way = |old: &Object| match cause {
        Cause::PodAntiAffinity => terms.iter().any(|term| selects(&term["labelSelector"], labels(old))),
        Cause::HostPort => host_ports(old).iter().any(|port| host_ports(pod).contains(port)),
        _ => false,
    };
    let is_old = |other: &Object| other.controller() != pod.controller() && is(other, "Ready") && is_active(other);

    // With fewer nodes than replicas, another strategy would not help.
    let pods = workloads::pods_of(case, &deployment);
    let nodes: BTreeSet<&str> = pods.iter().map(node_of).filter(|node| !node.is_empty()).collect();
    let has_room = usize::try_from(replicas).is_ok_and(|replicas| nodes.len() >= replicas);

    (has_room && pods.iter().any(|other| is_old(other) && is_in_the_way(other))).then_some(deployment)
}

/// The nodes that a pod's topology spread counts as domains without pods, because it ignores their taints
/// (`pkg/scheduler/framework/plugins/podtopologyspread`, `matchNodeInclusionPolicies`).
fn counted_tainted_nodes(case: &Case, pod: &Object) -> Vec<Object> {
    let (spec, nodes) = (pod.as_pod().spec(), case.list("Node", ""));
    let mut counted = Vec::new();

    for constraint in pod.list("/spec/topologySpreadConstraints") {
        if constraint["whenUnsatisfiable"] != "DoNotSchedule" || constraint["nodeTaintsPolicy"] == "Honor" {
            continue;
        }
        let key = constraint["topologyKey"].text();
        let is_open =
            |domain: &str| nodes.iter().any(|it| it.label(key) == Some(domain) && repelling(spec, it).is_none());
        let is_counted = |node: &Object| {
            constraint["nodeAffinityPolicy"] == "Ignore"
                || required_terms(spec).is_empty() && selector::matches(spec.node_selector().json(), labels(node))
        };

        for node in nodes.iter() {
            if node.label(key).is_some_and(|domain| !is_open(domain)) && is_counted(node) && !counted.contains(node) {
                counted.push(node.clone());
            }
        }
    }
    counted
}

fn amount<'a>(all: Entries<'a, &'a Value>, resource: &str) -> i128 {
    all.get(resource).map_or(0, quantity::milli_of).into()
}

/// What a pod reserves on its node, in thousandths.
pub fn requests(pod: &Object, resource: &str) -> i128 {
    let (spec, request) = (pod.as_pod().spec(), |one: Container| amount(one.resources().requests(), resource));
    let init = spec.init_containers().iter().map(request).max().unwrap_or(0);
    init.max(spec.containers().iter().map(request).sum()).max(amount(spec.resources().requests(), resource))
}

fn insufficient(case: &mut Case, pod: &Object, open: &[&Object], resource: &str) {
    let pods = case.list("Pod", "");
    let total = |node: &Object| amount(node.as_node().status().allocatable(), resource);
    let free = |node: &Object| {
        let there = pods.iter().filter(|pod| node_of(pod) == node.name() && !is_done(pod));
        total(node) - there.map(|pod| requests(pod, resource)).sum::<i128>()
    };
    let Some((node, free)) = open.iter().map(|node| (*node, free(node))).max_by_key(|(_, free)| *free) else { return };
    let wanted = requests(pod, resource);
    let room =
        if open.iter().all(|node| total(node) < wanted) { Room::Total(total(node)) } else { Room::Free(free.max(0)) };
    case.about(pod, Cause::Insufficient { resource: resource.into(), wanted, node: node.clone(), room });
    if let Some(by) = preemptor(case, pod) {
        case.about(pod, Cause::Preempted { by: by.clone() });
        return case.blame_pod(&by, field!(Pod.spec.priority_class_name));
    }

    let containers = pod.as_pod().spec().containers().iter().enumerate();
    let largest = containers.max_by_key(|(_, one)| amount(one.resources().requests(), resource));
    if let Some((index, container)) = largest
        && !defaults::blame(case, pod, container, resource, Amount::Request)
    {
        case.blame_pod(pod, &format!("{}/{index}{}", field!(Pod.spec.containers), field!(Container.resources)));
    }
}

/// The pod for which the scheduler has evicted another one of the same controller.
fn preemptor(case: &Case, pod: &Object) -> Option<Object> {
    let siblings = Some(pod.object_meta().generate_name()).filter(|start| !start.is_empty())?;
    let events = case.stored(&format!("/registry/events/{}/{siblings}", pod.namespace()));

    events.iter().filter_map(|event| parse(&event.value)).find_map(|event| {
        let uid = between(event.as_event().message(), "Preempted by pod ", " ")?;
        case.select("Pod", "", &|other| other.uid() == uid).pop()
    })
}

/// The terms of a pod's nodeAffinity, of which a node has to match one.
pub fn required_terms(spec: PodSpec<'_>) -> List<'_, NodeSelectorTerm<'_>> {
    spec.affinity().node_affinity().required_during_scheduling_ignored_during_execution().node_selector_terms()
}

fn unmatched(case: &mut Case, pod: &Object, open: &[&Object]) {
    let spec = pod.as_pod().spec();
    if open.iter().all(|node| !selector::matches(spec.node_selector().json(), labels(node))) {
        case.about(pod, Cause::SelectorMatchesNone);
        case.blame_pod(pod, field!(Pod.spec.node_selector));
    } else if required_terms(spec).is_empty() {
        case.about(pod, Cause::SelectorLimits);
    } else {
        case.about(pod, Cause::NodeAffinity);
        case.blame_pod(pod, field!(Pod.spec.affinity));
    }
}
