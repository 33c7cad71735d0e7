//! Pods: their node, their deletion and their eviction.

use crate::case::{Case, Fault};
use crate::words::{between, describe, kubectl, quote, text, title};
use crate::{containers, control_plane, nodes, others, scheduling};
use kube_api::Object;
use kube_runtime::client::pods::{condition, is};
use machine_api::node::{Request, Response};

/// Examines the pod that is most likely to have a fault.
pub fn worst(case: &mut Case, pods: &[Object]) -> Fault {
    let rank = |pod: &&Object| {
        let is_waiting = !is(pod, "Ready") && pod.text("/status/phase") != "Succeeded";
        let is_unattended = !nodes::has_kubelet(case, pod.text("/spec/nodeName"));
        let restarts = kube_api::pods::summary(pod).last_restart;
        (
            is_waiting && !pod.is_terminating(),
            is_unattended,
            restarts,
            pod.text("/metadata/creationTimestamp").to_owned(),
        )
    };
    let worst = pods.iter().max_by_key(rank)?;
    case.suspect(&mut |case| pod(case, worst))
}

pub fn pod(case: &mut Case, pod: &Object) -> Fault {
    let (name, node) = (pod.name(), pod.text("/spec/nodeName"));
    if !case.enter(format!("pod {}", pod.uid())) {
        let is_fine = is(pod, "Ready") || pod.text("/status/phase") == "Succeeded";
        return (!is_fine).then(|| {
            case.say(&format!("the pod {name} is not ready, for the reasons above."));
            format!("Why is the pod {name} not ready?")
        });
    }
    let program = pod.label("component").filter(|_| pod.label("tier") == Some("control-plane"));
    if let Some(question) = program.and_then(|program| control_plane::component(case, program, node)) {
        return Some(question);
    }
    if pod.is_terminating() {
        let question = others::terminating(case, pod);
        if pod.list("/metadata/finalizers").is_empty() && unattended(case, pod).is_none() {
            let seconds = pod.number("/metadata/deletionGracePeriodSeconds").unwrap_or(0);
            let sentence =
                format!("Its containers have up to {seconds} seconds to end after SIGTERM, and are then killed.");
            case.show(&sentence, &describe(pod));
        }
        return question;
    }
    match pod.text("/status/phase") {
        "Succeeded" => {
            case.show(&format!("Kubarium finds no fault: the pod {name} has completed."), &kubectl("get", pod));
            return None;
        }
        "Failed" if !pod.text("/status/reason").is_empty() => return rejected(case, pod),
        _ if node.is_empty() => return scheduling::pending(case, pod),
        _ => {}
    }
    let fault = unattended(case, pod).or_else(|| containers::all(case, pod)).or_else(|| unready(case, pod));
    if fault.is_none() {
        fine(case, pod);
    }
    fault
}

/// Explains why no kubelet looks after a pod, if none does.
fn unattended(case: &mut Case, pod: &Object) -> Fault {
    let (name, host) = (pod.name(), pod.text("/spec/nodeName"));
    let shown = kubectl("get", pod) + " -o wide";
    match case.get("Node", "", host) {
        None if host.is_empty() => return None,
        None => {
            case.show(&format!("the pod {name} is assigned to the node {host}, which does not exist."), &shown);
            if !case.blame_deletion("Node", "", host) {
                case.blame_pod(pod, "/spec/nodeName");
            }
        }
        Some(node) if nodes::has_kubelet(case, host) && (is(&node, "Ready") || pod.flag("/spec/hostNetwork")) => {
            return None;
        }
        Some(node) => {
            case.show(&format!("the pod {name} is on {host}, which cannot look after its pods."), &shown);
            nodes::node(case, &node);
        }
    }
    Some(format!("Why is the pod {name} {}?", if is(pod, "Ready") { "unattended" } else { "not ready" }))
}

/// A pod that its kubelet has evicted or refused.
fn rejected(case: &mut Case, pod: &Object) -> Fault {
    let (name, reason, message) = (pod.name(), pod.text("/status/reason"), pod.text("/status/message"));
    if reason != "Evicted" {
        case.show(&format!("the pod {name} has failed with the reason {reason}: {}", quote(message)), &describe(pod));
        let field = if reason == "DeadlineExceeded" { "/spec/activeDeadlineSeconds" } else { "/spec" };
        case.blame_pod(pod, field);
        return Some(format!("Why has the pod {name} failed?"));
    }
    case.show(&format!("the kubelet has evicted the pod {name}: {}", quote(message)), &describe(pod));
    let volume = between(message, "EmptyDir volume \"", "\"");
    if let Some(index) = pod.list("/spec/volumes").iter().position(|one| one["name"].as_str() == volume) {
        let limit = text(&pod["spec"]["volumes"][index], "/emptyDir/sizeLimit");
        let sentence = format!("Its program writes more to that volume than the sizeLimit of {limit} allows.");
        case.show(&sentence, &describe(pod));
        case.blame_pod(pod, &format!("/spec/volumes/{index}"));
        containers::blame_writers(case, pod, volume.unwrap_or_default());
    } else if message.contains("ephemeral local storage") || message.contains("local ephemeral storage") {
        case.blame_pod(pod, "/spec/containers");
    } else if let Some(node) = case.get("Node", "", pod.text("/spec/nodeName")) {
        case.suspect(&mut |case| nodes::node(case, &node));
    }
    Some(format!("Why was the pod {name} evicted?"))
}

/// A pod that is not ready although its containers are.
fn unready(case: &mut Case, pod: &Object) -> Fault {
    if is(pod, "Ready") {
        return None;
    }
    let message = condition(pod, "Ready").map_or("", |ready| text(ready, "/message"));
    case.show(
        &format!("{} is not ready. {}", title(pod), if message.is_empty() { String::new() } else { quote(message) }),
        &describe(pod),
    );
    if pod.list("/spec/readinessGates").is_empty() {
        case.give_up();
    } else {
        case.blame_pod(pod, "/spec/readinessGates");
    }
    Some(format!("Why is the pod {} not ready?", pod.name()))
}

/// What there is to know about a pod without a fault.
fn fine(case: &mut Case, pod: &Object) {
    let node = pod.text("/spec/nodeName");
    let sentence = format!("Kubarium finds no fault: {} is ready on {node}.", title(pod));
    case.show(&sentence, &(kubectl("get", pod) + " -o wide"));
    let Some(Response::Stats(usage)) = case.scene.ask(node, &Request::Stats) else { return };
    let is_own =
        |id: &str| pod.list("/status/containerStatuses").iter().any(|of| text(of, "/containerID").ends_with(id));
    let memory: u64 = usage.iter().filter(|usage| is_own(&usage.id)).map(|usage| usage.memory).sum();
    if memory >= 1 << 20 {
        case.show(&format!("It uses {}Mi of memory.", memory >> 20), &crate::words::on_node(node, "crictl stats"));
    }
    containers::silent(case, pod);
}
