//! Pods: their node, their preparation, their deletion and their eviction.

use crate::case::{Case, Visit};
use crate::fields::{SPEC, controller, field, node_of, phase};
use crate::logs::between;
use crate::objects::Named;
use crate::processes::KUBELET;
use crate::verdict::{Fault, State};
use crate::{calls, containers, control_plane, nodes, others, peers, scheduling, stand_ins, storage};
use json::Value;
use kube_api::Object;
use kube_runtime::client::pods::is;
use kube_types::Typed;
use machine_api::node::{Request, Response};
use net::Peer;

/// About a pod.
pub enum Cause {
    Ready,
    Completed,
    Memory {
        bytes: u64,
    },
    /// It lacks this part of the selector of the ReplicaSet that has created it.
    Released {
        owner: Named,
        selector: String,
    },
    ExplainedAbove,
    GracePeriod,
    /// Its programs are process 1 of their containers.
    ProcessOne,
    NoNode,
    Unattended,
    Failed,
    Evicted,
    VolumeFull {
        limit: Value,
    },
    NotReady,
    Starting,
    Unprepared {
        message: String,
    },
    /// The kubelet has reported a ConfigMap or a Secret as missing, which exists by now.
    SourceExists(Named),
    SourceLacksKey(Object),
    PeerUnreachable(Peer),
    /// Its `etcdctl` has these endpoints.
    OwnLoopback {
        endpoints: String,
    },
}

/// Examines the pod that is most likely to have a fault.
pub fn worst(case: &mut Case, pods: &[Object]) -> Fault {
    let worst = pods.iter().max_by_key(|pod| {
        let is_unattended = !nodes::has_kubelet(case, node_of(pod));
        let restarts = kube_api::pods::summary(pod).last_restart;
        (is_waiting(pod) && !pod.is_terminating(), is_unattended, restarts, pod.object_meta().creation_timestamp())
    })?;
    case.suspect(&mut |case| pod(case, worst))
}

fn is_waiting(pod: &Object) -> bool {
    !is(pod, "Ready") && phase(pod) != "Succeeded"
}

pub fn pod(case: &mut Case, pod: &Object) -> Fault {
    if !case.enter(Visit::of(pod)) {
        return State::NotReady.of(pod).filter(|_| is_waiting(pod)).inspect(|_| case.about(pod, Cause::ExplainedAbove));
    }
    if let Some(verdict) = control_plane::role(pod).and_then(|role| control_plane::component(case, role, node_of(pod)))
    {
        return Some(verdict);
    }
    if pod.is_terminating() {
        let fault = others::terminating(case, pod);
        if pod.object_meta().finalizers().is_empty() && unattended(case, pod).is_none() {
            case.about(pod, Cause::GracePeriod);
            if !pod.flag("/spec/shareProcessNamespace") && !pod.flag("/spec/hostPID") {
                case.about(pod, Cause::ProcessOne);
            }
        }
        return fault;
    }
    match phase(pod) {
        "Succeeded" => {
            case.about(pod, Cause::Completed);
            return None;
        }
        "Failed" if !pod.as_pod().status().reason().is_empty() => return rejected(case, pod),
        _ if node_of(pod).is_empty() => return scheduling::pending(case, pod),
        _ => {}
    }
    let fault = unattended(case, pod).or_else(|| containers::all(case, pod)).or_else(|| unready(case, pod));
    // Such a client hangs or fails, so this is either the only fault, or the cause of the other one.
    let has_run = matches!(phase(pod), "Running" | "Failed");
    let fault = fault.or(has_run.then(|| peers::own_loopback(case, pod)).flatten());
    if fault.is_none() {
        fine(case, pod);
    } else {
        crate::repairs::outdated(case, pod);
    }
    fault
}

/// Explains why no kubelet looks after a pod, if none does.
fn unattended(case: &mut Case, pod: &Object) -> Fault {
    let (host, on_host) = (node_of(pod), pod.as_pod().spec().host_network());
    match case.get("Node", "", host) {
        None if host.is_empty() => return None,
        None => {
            case.about(pod, Cause::NoNode);
            if !case.blame_deletion("Node", "", host) {
                case.blame_pod(pod, field!(Pod.spec.node_name));
            }
        }
        Some(node) if nodes::has_kubelet(case, host) && (is(&node, "Ready") || on_host) => return None,
        Some(node) => {
            case.about(pod, Cause::Unattended);
            nodes::node(case, &node);
        }
    }
    if is(pod, "Ready") { State::Unattended } else { State::NotReady }.of(pod)
}

/// A pod that its kubelet has evicted or refused.
fn rejected(case: &mut Case, pod: &Object) -> Fault {
    let (spec, status) = (pod.as_pod().spec(), pod.as_pod().status());
    let (reason, message) = (status.reason(), status.message());
    if reason != "Evicted" {
        case.about(pod, Cause::Failed);
        let deadline = field!(Pod.spec.active_deadline_seconds);
        case.blame_pod(pod, if reason == "DeadlineExceeded" { deadline } else { SPEC });
        return State::Failed.of(pod);
    }
    case.about(pod, Cause::Evicted);
    let full = between(message, "EmptyDir volume \"", "\"");
    if let Some((index, volume)) = spec.volumes().iter().enumerate().find(|(_, one)| Some(one.name()) == full) {
        case.about(pod, Cause::VolumeFull { limit: volume.empty_dir().size_limit().clone() });
        case.blame_pod(pod, &format!("{}/{index}", field!(Pod.spec.volumes)));
        containers::blame_writers(case, pod, volume.name());
    } else if message.contains("ephemeral local storage") || message.contains("local ephemeral storage") {
        case.blame_pod(pod, field!(Pod.spec.containers));
    } else if let Some(node) = case.get("Node", "", spec.node_name()) {
        case.suspect(&mut |case| nodes::node(case, &node));
    }
    State::Evicted.of(pod)
}

/// A pod whose sandbox or volumes are not ready.
pub fn creating(case: &mut Case, pod: &Object) {
    let Some(event) = case.warning(pod, &|event| event.reason() != "FailedScheduling") else {
        let kubelet = case.component(KUBELET, node_of(pod));
        if !calls::hinders(case, &kubelet, pod.namespace(), &["pods", "configmaps", "secrets", "serviceaccounts"]) {
            case.about(pod, Cause::Starting);
        }
        return;
    };
    let (reason, message) = (event.as_event().reason(), event.as_event().message());
    case.about(pod, Cause::Unprepared { message: message.into() });
    if containers::too_little_memory(case, pod, message) {
        return;
    }

    let is_of_node = |path: &str| {
        if message.contains("network for sandbox") {
            path.contains("/cni/")
        } else {
            message.contains("sandbox: open") && path.contains("kubelet")
        }
    };
    if !case.blame_files(node_of(pod), &is_of_node)
        && !missing_source(case, pod, message)
        && !storage::claims_of(case, pod)
    {
        let volumes = field!(Pod.spec.volumes);
        case.blame_pod(pod, if reason.contains("Mount") || reason.contains("Volume") { volumes } else { SPEC });
    }
}

/// Follows a message about a ConfigMap or a Secret that does not exist or lacks a key. Returns whether it is one.
pub fn missing_source(case: &mut Case, pod: &Object, message: &str) -> bool {
    let namespace = pod.namespace();
    for kind in ["ConfigMap", "Secret"] {
        if let Some(name) = between(message, &format!("{} \"", kind.to_lowercase()), "\" not found") {
            if case.exists(kind, namespace, name) {
                case.about(pod, Cause::SourceExists(Named::new(kind, name)));
            } else if !others::deleted(case, kind, namespace, name) && !stand_ins::of_namespace(case, namespace) {
                case.blame_pod(pod, SPEC);
            }
            return true;
        }
        let name = between(message, &format!("in {kind} {namespace}/"), " ");
        if let Some(source) = name.and_then(|name| case.get(kind, namespace, name)) {
            case.about(pod, Cause::SourceLacksKey(source.clone()));
            let key = between(message, "find key ", " ");
            let lacks_it = |version: &Object| key.and_then(|key| version.as_config_map().data().get(key)).is_none();
            // The description of an edit would show the values of a Secret.
            if kind == "Secret" || !case.blame_edit(&source, field!(ConfigMap.data), &lacks_it) {
                case.blame_pod(pod, SPEC);
            }
            return true;
        }
    }
    false
}

/// A pod that is not ready although its containers are.
fn unready(case: &mut Case, pod: &Object) -> Fault {
    if is(pod, "Ready") {
        return None;
    }
    case.about(pod, Cause::NotReady);
    // The controller of nodes marks all pods of a node that is not ready.
    if let Some(node) = case.get("Node", "", node_of(pod)).filter(|node| !is(node, "Ready")) {
        nodes::node(case, &node);
    } else if pod.as_pod().spec().readiness_gates().is_empty() {
        case.give_up();
    } else {
        case.blame_pod(pod, field!(Pod.spec.readiness_gates));
    }
    State::NotReady.of(pod)
}

/// What there is to know about a pod without a fault.
fn fine(case: &mut Case, pod: &Object) {
    if case.get("Node", "", node_of(pod)).is_some_and(|node| nodes::awaits_certificate(case, &node)) {
        return;
    }
    case.about(pod, Cause::Ready);
    released(case, pod);
    let Some(Response::Stats(usage)) = case.ask(node_of(pod), &Request::Stats) else { return };
    let is_own = |id: &str| pod.as_pod().status().container_statuses().iter().any(|of| of.container_id().ends_with(id));
    let bytes: u64 = usage.iter().filter(|usage| is_own(&usage.id)).map(|usage| usage.memory).sum();
    if bytes >= 1 << 20 {
        case.about(pod, Cause::Memory { bytes });
    }
    containers::silent(case, pod);
}

/// Explains that a pod has left its ReplicaSet by a change of its labels, if it has.
fn released(case: &mut Case, pod: &Object) {
    if controller(pod).is_some() {
        return;
    }
    let Some((creator, _)) = pod.name().rsplit_once('-') else { return };
    let Some(set) = case.get("ReplicaSet", pod.namespace(), creator) else { return };

    let mut wanted = set.map(field!(Deployment.spec.selector.match_labels)).into_iter().flatten();
    if let Some((key, value)) = wanted.find(|(key, value)| pod.label(key) != value.as_str()) {
        case.about(pod, Cause::Released { owner: (&set).into(), selector: format!("{key}={}", value.text()) });
    }
}
