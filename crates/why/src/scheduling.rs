//! Pods without a node. The scheduler's message says which filters failed, and the rules find the nodes and the fields.

use crate::case::{Case, Fault};
use crate::words::{describe, kubectl, listed, plain, quote, text, yaml};
use crate::{control_plane, nodes, storage};
use json::Value;
use kube_api::{Object, quantity, selector};
use kube_runtime::client::pods::{condition, is_done};

/// The most nodes whose taints are explained.
const NODES_MAX: usize = 3;

pub fn pending(case: &mut Case, pod: &Object) -> Fault {
    let name = pod.name();
    let message = condition(pod, "PodScheduled").map_or("", |scheduled| text(scheduled, "/message"));
    let scheduler = pod.text("/spec/schedulerName");
    let gates: Vec<&str> = pod.list("/spec/schedulingGates").iter().map(|gate| text(gate, "/name")).collect();
    if !gates.is_empty() {
        case.show(
            &format!("the scheduler ignores the pod {name} while it has the scheduling gate {}.", listed(&gates)),
            &yaml(pod),
        );
        case.blame_pod(pod, "/spec/schedulingGates");
    } else if message.is_empty() {
        case.show(&format!("the pod {name} has no node, and no scheduler has looked at it."), &describe(pod));
        if scheduler != "default-scheduler" {
            case.show(
                &format!("It asks for the scheduler {scheduler}, so the default scheduler ignores it."),
                &yaml(pod),
            );
            case.blame_pod(pod, "/spec/schedulerName");
        } else if control_plane::leader(case, control_plane::SCHEDULER).is_none() {
            case.say("The scheduler works, so the pod should get a node in a moment.");
        }
    } else {
        // The rest is about preemption.
        let reasons = message.split(". ").next().unwrap_or(message);
        case.show(&format!("the scheduler finds no node for the pod {name}: {}", quote(reasons)), &describe(pod));
        filters(case, pod, reasons);
    }
    Some(format!("Why is the pod {name} pending?"))
}

/// Whether a toleration matches a taint (`ToleratesTaint`).
fn tolerates(toleration: &Value, taint: &Value) -> bool {
    let fits = |field| text(toleration, field).is_empty() || text(toleration, field) == text(taint, field);
    fits("/effect")
        && fits("/key")
        && (toleration["operator"] == "Exists" || text(toleration, "/value") == text(taint, "/value"))
}

/// The first taint of a node that keeps a pod with this specification away.
pub fn repelling<'a>(spec: &Value, node: &'a Object) -> Option<&'a Value> {
    let is_tolerated =
        |taint: &Value| crate::words::items(spec, "/tolerations").iter().any(|one| tolerates(one, taint));
    node.list("/spec/taints").iter().find(|taint| taint["effect"] != "PreferNoSchedule" && !is_tolerated(taint))
}

fn filters(case: &mut Case, pod: &Object, reasons: &str) {
    if reasons.to_lowercase().contains("persistentvolume") && storage::claims_of(case, pod).is_some() {
        return;
    }
    let all = case.list("Node", "");
    let repelled = all.iter().filter_map(|node| Some((node, repelling(&pod["spec"], node)?)));
    let (usual, unusual): (Vec<_>, Vec<_>) =
        repelled.partition(|(_, taint)| taint["key"] == "node-role.kubernetes.io/control-plane");
    let open: Vec<&Object> = all.iter().filter(|node| repelling(&pod["spec"], node).is_none()).collect();
    for (node, taint) in unusual.iter().take(NODES_MAX) {
        if node.flag("/spec/unschedulable") {
            nodes::cordoned(case, node);
        } else if !nodes::is_automatic(taint) || case.suspect(&mut |case| nodes::node(case, node)).is_none() {
            nodes::tainted(case, node, taint);
        }
    }
    if open.is_empty() {
        if let Some((node, _)) = usual.first() {
            let names: Vec<&str> = usual.iter().map(|(node, _)| node.name()).collect();
            case.show(
                &format!("A taint reserves {} for the control plane, as kubeadm intends.", listed(&names)),
                &describe(node),
            );
        }
        return;
    }
    let mut is_known = !unusual.is_empty();
    for reason in reasons.split(", ") {
        if let Some((_, resource)) = reason.split_once("Insufficient ") {
            insufficient(case, pod, &open, resource.trim_end_matches('.'));
        } else if reason.contains("node affinity/selector") {
            unmatched(case, pod, &open);
        } else if let Some((field, rule)) = constraint(reason) {
            case.show(rule, &yaml(pod));
            case.blame_pod(pod, field);
        } else if !(reason.contains("volume") && storage::claims_of(case, pod).is_some()) {
            continue;
        }
        is_known = true;
    }
    if !is_known {
        case.give_up();
    }
}

/// The field of the pod behind a reason of the scheduler, and what it demands.
fn constraint(reason: &str) -> Option<(&'static str, &'static str)> {
    let all = [
        (
            "match pod anti-affinity",
            "/spec/affinity",
            "Its podAntiAffinity rules out the nodes near certain other pods.",
        ),
        ("match pod affinity", "/spec/affinity", "Its podAffinity requires a node near certain other pods."),
        (
            "topology spread",
            "/spec/topologySpreadConstraints",
            "Its topologySpreadConstraints rule out the remaining nodes.",
        ),
        ("ReadWriteOncePod", "/spec/volumes", "Its claim is ReadWriteOncePod, and another pod uses it."),
        ("free ports", "/spec/containers", "It asks for a hostPort, which only one pod on each node can have."),
    ];
    all.into_iter().find(|(words, ..)| reason.contains(words)).map(|(_, field, rule)| (field, rule))
}

fn request(container: &Value, resource: &str) -> i128 {
    i128::from(quantity::milli_of(&container["resources"]["requests"][resource]))
}

/// What a pod reserves on its node, in thousandths.
fn requests(pod: &Object, resource: &str) -> i128 {
    let init = pod.list("/spec/initContainers").iter().map(|one| request(one, resource)).max().unwrap_or(0);
    let containers = pod.list("/spec/containers").iter().map(|one| request(one, resource)).sum();
    init.max(containers).max(request(&pod["spec"], resource))
}

fn insufficient(case: &mut Case, pod: &Object, open: &[&Object], resource: &str) {
    let pods = case.list("Pod", "");
    let total = |node: &Object| i128::from(quantity::milli_of(&node["status"]["allocatable"][resource]));
    let free = |node: &Object| {
        let there = pods.iter().filter(|pod| pod.text("/spec/nodeName") == node.name() && !is_done(pod));
        total(node) - there.map(|pod| requests(pod, resource)).sum::<i128>()
    };
    let Some((node, free)) = open.iter().map(|node| (node, free(node))).max_by_key(|(_, free)| *free) else { return };
    let (name, wanted) = (node.name(), requests(pod, resource));
    let amount = |milli| quantity::show(resource, milli);
    let room = if open.iter().all(|node| total(node) < wanted) {
        format!("more than a whole node has: {name} has {}", amount(total(node)))
    } else {
        format!("but the requests of other pods leave at most {}, on {name}", amount(free.max(0)))
    };
    let sentence =
        format!("The pod requests {resource}={}, {room}. The scheduler counts requests, not usage.", amount(wanted));
    case.show(&sentence, &describe(node));
    let largest = pod.list("/spec/containers").iter().enumerate().max_by_key(|(_, one)| request(one, resource));
    case.blame_pod(pod, &format!("/spec/containers/{}/resources", largest.map_or(0, |(index, _)| index)));
}

fn unmatched(case: &mut Case, pod: &Object, open: &[&Object]) {
    let (wanted, shown) = (&pod["spec"]["nodeSelector"], "kubectl get nodes --show-labels");
    if open.iter().all(|node| !selector::matches(wanted, node.map("/metadata/labels"))) {
        let labels = selector::show_labels(wanted);
        case.show(&format!("Its nodeSelector requires {labels}, which no node that accepts the pod has."), shown);
        return case.blame_pod(pod, "/spec/nodeSelector");
    }
    let terms =
        pod.list("/spec/affinity/nodeAffinity/requiredDuringSchedulingIgnoredDuringExecution/nodeSelectorTerms");
    if terms.is_empty() {
        return case
            .show(&format!("Its nodeSelector only allows nodes with {}.", selector::show_labels(wanted)), shown);
    }
    let term = |term: &Value| if term["matchExpressions"].is_null() { plain(term) } else { selector::show(term) };
    let terms: Vec<String> = terms.iter().map(term).collect();
    case.show(
        &format!("Its nodeAffinity only allows nodes with {}.", terms.join(" or ")),
        &(kubectl("get", pod) + " -o yaml"),
    );
    case.blame_pod(pod, "/spec/affinity");
}
