//! Nodes: their conditions, the kubelet, the container runtime and the network plugin.

use crate::case::{Case, Fault};
use crate::processes::imposed;
use crate::words::{clock, count, describe, on_node, quote, text, within};
use crate::{control_plane, logs, others, pods};
use kube_api::Object;
use kube_runtime::client::pods::{condition, is, is_active};
use kube_runtime::client::selects;
use machine_api::node::{ActiveState, Request, Response, Service};
use protocol::Fault as Press;

/// Whether a node's kubelet runs and can talk to others.
pub fn has_kubelet(case: &Case, node: &str) -> bool {
    case.scene.process(&format!("kubelet {node}")).is_some_and(|process| process.works())
}

pub fn node(case: &mut Case, node: &Object) -> Fault {
    let name = node.name();
    if is(node, "Ready") && has_kubelet(case, name) {
        return ready(case, node);
    }
    let question = Some(format!("Why is the node {name} not ready?"));
    if !case.enter(format!("node {name}")) {
        case.say(&format!("the node {name} does not work, for the reasons above."));
        return question;
    }
    if case.scene.process(&format!("kubelet {name}")).is_none() {
        let sentence =
            format!("the node {name} is only an object: no machine has this name, so no kubelet reports for it.");
        case.show(&sentence, &describe(node));
        return question;
    }
    let (status, message) = condition(node, "Ready").map_or(("", ""), |of| (text(of, "/status"), text(of, "/message")));
    let since = condition(node, "Ready").and_then(|of| case.time(text(of, "/lastTransitionTime"))).unwrap_or(0);
    let sentence = match status {
        "True" => format!("the node {name} still counts as ready, but its kubelet no longer reports."),
        "False" => format!("the kubelet of {name} reports that the node is not ready: {}", quote(message)),
        _ => {
            format!("the node {name} has been NotReady since {}, because its kubelet no longer reports.", clock(since))
        }
    };
    case.show(&sentence, &describe(node));
    let is_known = kubelet(case, name).is_some()
        || runtime(case, name)
        || status == "False" && message.contains("NetworkPluginNotReady") && network(case, name)
        || control_plane::api(case).is_some()
        || status != "False" && complaint(case, name, Service::Kubelet);
    if !is_known {
        case.give_up();
    }
    if status == "True" { Some(format!("Why is the node {name} about to fail?")) } else { question }
}

/// A node that is ready can still refuse pods.
fn ready(case: &mut Case, node: &Object) -> Fault {
    let name = node.name();
    let is_pressure = |of: &&json::Value| of["status"] == "True" && of["type"] != "Ready";
    if let Some(pressure) = node.list("/status/conditions").iter().find(is_pressure) {
        let (kind, message) = (text(pressure, "/type"), text(pressure, "/message"));
        case.show(&format!("the node {name} has the condition {kind}: {}", quote(message)), &describe(node));
        if kind == "DiskPressure" {
            case.show("Its disk is nearly full, so the kubelet evicts pods.", &on_node(name, "df -h /"));
        }
        return Some(format!("Why does the node {name} refuse new pods?"));
    }
    if runtime(case, name) {
        return Some(format!("Why does the node {name} not start containers?"));
    }
    case.show(&format!("Kubarium finds no fault: the node {name} is ready."), &describe(node));
    if node.flag("/spec/unschedulable") {
        cordoned(case, node);
    }
    node.list("/spec/taints").iter().filter(|taint| !is_automatic(taint)).for_each(|taint| tainted(case, node, taint));
    let here = case.select("Pod", "", &|pod| pod.text("/spec/nodeName") == name && is_active(pod));
    for budget in case.list("PodDisruptionBudget", "").iter() {
        let covers = |pod: &&Object| {
            pod.namespace() == budget.namespace() && selects(&budget["spec"]["selector"], pod.map("/metadata/labels"))
        };
        if let Some(pod) = here.iter().find(covers) {
            case.suspect(&mut |case| {
                let shown =
                    format!("kubectl get pods{} --field-selector spec.nodeName={name}", within(pod.namespace()));
                case.show(
                    &format!("A drain would not finish, because it cannot evict the pod {}.", pod.name()),
                    &shown,
                );
                others::budget(case, budget)
            });
        }
    }
    None
}

/// Whether a controller sets a taint to reflect the node's state.
pub fn is_automatic(taint: &json::Value) -> bool {
    text(taint, "/key").starts_with("node.kubernetes.io/")
}

pub fn cordoned(case: &mut Case, node: &Object) {
    case.show(&format!("the node {} is cordoned, so it gets no new pods.", node.name()), "kubectl get nodes");
    case.blame(node, "/spec/unschedulable");
}

/// `key=value:Effect`
pub fn taint_text(taint: &json::Value) -> String {
    let value = text(taint, "/value");
    format!("{}{}{value}:{}", text(taint, "/key"), if value.is_empty() { "" } else { "=" }, text(taint, "/effect"))
}

pub fn tainted(case: &mut Case, node: &Object, taint: &json::Value) {
    let sentence = format!(
        "the node {} has the taint {}, which keeps pods without a toleration away.",
        node.name(),
        taint_text(taint)
    );
    case.show(&sentence, &describe(node));
    case.blame_since(node, "/spec/taints", &|version| version.list("/spec/taints").contains(taint));
}

/// Explains why a node's kubelet does not work, if it does not.
pub fn kubelet(case: &mut Case, node: &str) -> Fault {
    if has_kubelet(case, node) {
        return None;
    }
    let machine = format!("machine {node}");
    if case.scene.process(&machine).is_some_and(|process| process.power == protocol::Power::Stopped) {
        case.show(&format!("the machine {node} has no power, so nothing runs on it."), &format!("ssh {node}"));
        case.blame_fault(&machine, &format!("the machine {node}"), &[Press::Stop]);
    } else {
        service(case, node, Service::Kubelet, &format!("kubelet {node}"));
    }
    Some(format!("Why is the kubelet of {node} down?"))
}

fn runtime(case: &mut Case, node: &str) -> bool {
    let name = format!("container runtime {node}");
    let is_down = case.scene.process(&name).is_some_and(|process| !process.works());
    if is_down {
        service(case, node, Service::Containerd, &name);
    }
    is_down
}

fn unit(service: Service) -> &'static str {
    service.unit().trim_end_matches(".service")
}

/// Explains why a service of systemd does not work.
fn service(case: &mut Case, node: &str, service: Service, process: &str) {
    let title = format!("the {} of {node}", if service == Service::Kubelet { "kubelet" } else { "container runtime" });
    let shown = on_node(node, &format!("systemctl status {}", unit(service)));
    if !case.enter(format!("process {process}")) {
        return case.say(&format!("{title} is down, for the reasons above."));
    }
    if imposed(case, process, &title, &shown) || crate::units::down(case, unit(service), node, (process, &title)) {
        return;
    }
    let is_known = match case.scene.ask(node, &Request::Status(service)) {
        Some(Response::Status(status)) if status.state == ActiveState::Activating && status.code == 137 => {
            case.show(&format!("{title} was killed. systemd starts it again in a few seconds."), &shown);
            case.blame_fault(process, &title, &[Press::Kill]);
            true
        }
        Some(Response::Status(status)) if status.state == ActiveState::Activating => {
            case.show(
                &format!("{title} exits with code {}, and systemd starts it again and again.", status.code),
                &shown,
            );
            complaint(case, node, service) | (service == Service::Kubelet && runtime(case, node))
        }
        _ => {
            case.show(&format!("{title} is stopped, and systemd does not start it by itself."), &shown);
            case.blame_fault(process, &title, &[Press::Stop])
                | case.blame_files(node, &|path| path.contains(service.unit()))
        }
    };
    if !is_known {
        case.give_up();
    }
}

/// Quotes the last error of a service, and names the changes in its files. Returns whether there are any of either.
fn complaint(case: &mut Case, node: &str, service: Service) -> bool {
    let error = match case.scene.ask(node, &Request::Journal(service)) {
        Some(Response::Journal(lines)) => logs::complaint(&lines).unwrap_or_default(),
        _ => String::new(),
    };
    if !error.is_empty() {
        let shown = on_node(node, &format!("journalctl -u {}", unit(service)));
        case.show(&format!("Its log says: {}", quote(&error)), &shown);
    }
    let matters = |path: &str| {
        path.contains(unit(service)) || error.contains(path) || path == "/etc/hosts" && error.contains("lookup")
    };
    case.blame_files(node, &matters)
        || control_plane::server(case, control_plane::API_SERVER, &error)
        || !error.is_empty()
}

/// Explains why a node has no network plugin.
fn network(case: &mut Case, node: &str) -> bool {
    const FOLDER: &str = "/etc/cni/net.d";
    let sentence = format!("The container runtime finds no valid configuration of a network plugin in {FOLDER}.");
    case.show(&sentence, &on_node(node, &format!("ls {FOLDER}")));
    case.blame_files(node, &|path| path.starts_with(FOLDER));
    let installs = |pod: &Object| {
        pod.text("/spec/nodeName") == node
            && pod.list("/spec/volumes").iter().any(|volume| text(volume, "/hostPath/path").starts_with(FOLDER))
    };
    let plugins = case.select("Pod", "", &installs);
    if plugins.is_empty() {
        case.show("No pod of a network plugin runs on this node to write one.", "kubectl get daemonsets -A");
    } else if pods::worst(case, &plugins).is_none() {
        case.say(&format!(
            "The node has {} of a network plugin, so this should end soon.",
            count(plugins.len(), "pod")
        ));
    }
    true
}

/// Whether the world has a machine with this name, even if it has not joined the cluster.
pub fn is_machine(case: &Case, name: &str) -> bool {
    case.scene.nodes().and_then(|nodes| nodes.index(name)).is_some()
}
