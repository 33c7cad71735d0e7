//! The static pods of the control plane. These rules need neither the API server nor etcd.

use crate::case::{Case, Fault};
use crate::processes::imposed;
use crate::scene::Member;
use crate::words::{count, on_node, quote};
use crate::{logs, members, nodes};
use machine_api::MANIFESTS;
use machine_api::node::Container;
use protocol::{Fault as Press, Nodes, Power};

pub const API_SERVER: &str = "kube-apiserver";
pub const CONTROLLER_MANAGER: &str = "kube-controller-manager";
pub const SCHEDULER: &str = "kube-scheduler";
const BALANCER: &str = "load balancer";
const ETCDCTL: &str = "etcdctl --cacert /etc/kubernetes/pki/etcd/ca.crt --cert /etc/kubernetes/pki/etcd/server.crt \
    --key /etc/kubernetes/pki/etcd/server.key";
/// A container that has run for fewer seconds after a failure may be about to fail again.
const SETTLING: u64 = 30;
/// A leader renews its lease every 2 seconds, and the lease lasts for 15.
const LEASE: u64 = 20;

fn layout(case: &Case) -> Nodes {
    case.scene.nodes().unwrap_or(Nodes::FEW)
}

/// The names of the control plane nodes.
pub fn hosts(case: &Case) -> Vec<String> {
    let nodes = layout(case);
    (0..u32::from(nodes.control_planes)).map(|index| nodes.name(index)).collect()
}

fn process_name(case: &Case, program: &str, node: &str) -> String {
    if program == "etcd" { node.to_owned() } else { layout(case).process(program, node) }
}

/// `the scheduler`, with its node if there are several.
pub fn title(case: &Case, program: &str, node: &str) -> String {
    let title = match program {
        API_SERVER => "the API server",
        CONTROLLER_MANAGER => "the controller manager",
        SCHEDULER => "the scheduler",
        _ => return format!("the etcd member on {node}"),
    };
    if layout(case).is_highly_available() { format!("{title} on {node}") } else { title.to_owned() }
}

/// The containers of a static pod, the newest first.
fn containers(case: &Case, program: &str, node: &str) -> Vec<Container> {
    let mut all = logs::containers(case, node);
    all.retain(|container| container.name == program && container.pod.name == format!("{program}-{node}"));
    all
}

/// Whether a component works. One whose flags are wrong can run for a while before it exits.
fn works(case: &Case, program: &str, node: &str) -> bool {
    let is_failing = || {
        let Some(container) = containers(case, program, node).into_iter().next() else { return false };
        let is_new = case.scene.now().saturating_sub(container.started) < SETTLING * 1_000_000;
        is_new && logs::lines(case, node, &container.id).last().is_some_and(|line| logs::is_complaint(line))
    };
    let process = case.scene.process(&process_name(case, program, node));
    process.is_some_and(|process| process.works()) && (program != API_SERVER || !is_failing())
}

/// Whether clients can use the API.
pub fn has_api(case: &Case) -> bool {
    let has_balancer = case.scene.process(BALANCER).is_none_or(|process| process.works());
    has_balancer && members::has_quorum(case) && hosts(case).iter().any(|node| works(case, API_SERVER, node))
}

/// The faults of etcd.
pub fn etcd(case: &mut Case) -> Fault {
    let down = |case: &mut Case, member: &Member| drop(component(case, "etcd", &member.name));
    members::cluster(case, down, ETCDCTL)
}

/// Explains why clients cannot use the API, if they cannot.
pub fn api(case: &mut Case) -> Fault {
    if has_api(case) {
        return None;
    }
    let question = Some("Why does the API server not answer?".to_owned());
    if !case.enter("api".into()) {
        case.say("The API server does not answer, for the reasons above.");
    } else if !members::has_quorum(case) {
        case.show(
            "The API server keeps all objects in etcd, and cannot work without it.",
            "kubectl get --raw /readyz?verbose",
        );
        etcd(case);
    } else if hosts(case).iter().any(|node| works(case, API_SERVER, node)) {
        let shown = format!("nc -zv {} 6443", Nodes::BALANCER);
        if !imposed(case, BALANCER, "the load balancer", &shown) {
            case.show("The load balancer in front of the API servers is not running.", &shown);
            case.blame_fault(BALANCER, "the load balancer", &[Press::Stop, Press::Kill]);
        }
    } else {
        hosts(case).iter().for_each(|node| drop(component(case, API_SERVER, node)));
    }
    question
}

/// Explains why no instance of the scheduler or the controller manager does its work, if none does.
pub fn leader(case: &mut Case, program: &str) -> Fault {
    if let Some(question) = api(case) {
        return Some(question);
    }
    let hosts = hosts(case);
    let Some(node) = hosts.iter().find(|node| works(case, program, node)) else {
        return hosts.iter().fold(None, |fault, node| component(case, program, node).or(fault));
    };
    let lease = case.get("Lease", "kube-system", program)?;
    if case.is_recent(lease.text("/spec/renewTime"), LEASE) {
        return None;
    }
    let title = title(case, program, node);
    let text = format!("{title} runs, but its lease is not being renewed, and only the holder of the lease works.");
    case.show(&text, &crate::words::yaml(&lease));
    failure(case, program, node);
    Some(format!("Why does {title} do nothing?"))
}

/// Explains why a static pod of the control plane does not work, if it does not.
pub fn component(case: &mut Case, program: &str, node: &str) -> Fault {
    if works(case, program, node) {
        return None;
    }
    let (name, title) = (process_name(case, program, node), title(case, program, node));
    let question = Some(format!("Why is {title} down?"));
    let shown = on_node(node, &format!("crictl ps -a --name {program}"));
    if !case.enter(format!("process {name}")) {
        case.say(&format!("{title} is down, for the reasons above."));
        return question;
    }
    if imposed(case, &name, &title, &shown) {
        return question;
    }
    let manifest = format!("{MANIFESTS}/{program}.yaml");
    if case.scene.journal().lacks_manifest(node, &manifest) {
        let text = format!("{title} is not running, because its manifest {manifest} is missing.");
        case.show(&text, &on_node(node, &format!("ls {MANIFESTS}")));
        let _ = case.blame_fault(&name, &title, &[Press::Stop]) || case.blame_files(node, &|path| path == manifest);
        case.suspect(&mut |case| {
            case.say("Even with the manifest, only the kubelet can start it.");
            nodes::kubelet(case, node)
        });
        return question;
    }
    let last = containers(case, program, node).into_iter().next();
    let is_gone = case.scene.process(&name).is_none_or(|process| process.power == Power::Stopped);
    let text = match last.as_ref().map(|container| (container.exit, container.attempt)) {
        Some((Some((_, code)), 0)) => format!("{title} is not running: its container has exited with code {code}."),
        Some((Some((_, code)), attempt)) => {
            format!(
                "{title} is not running: its container has exited with code {code}, after {}.",
                count(attempt, "restart")
            )
        }
        _ if !is_gone => format!("{title} has just started, and does not serve yet."),
        _ => format!("{title} is not running."),
    };
    case.show(&text, &shown);
    let was_killed = last.is_some_and(|container| container.exit.is_some_and(|(_, code)| code == 137));
    let is_known = was_killed && case.blame_fault(&name, &title, &[Press::Kill]) || failure(case, program, node);
    let kubelet = case.suspect(&mut |case| {
        case.say("Only the kubelet can start it again.");
        nodes::kubelet(case, node)
    });
    let needs_api = program != "etcd" && program != API_SERVER;
    if kubelet.is_none() && !(needs_api && api(case).is_some()) && !is_known {
        case.say("The kubelet starts it again after a back-off. Kubarium does not know why it ended.");
    }
    question
}

/// Quotes a component's error, and names the changes in its files. Returns whether there are any of either.
fn failure(case: &mut Case, program: &str, node: &str) -> bool {
    let manifest = format!("{MANIFESTS}/{program}.yaml");
    let mut error = String::new();
    if let Some(container) = containers(case, program, node).first() {
        error = logs::complaint(&logs::lines(case, node, &container.id)).unwrap_or_default();
        let shown = on_node(node, &format!("crictl logs {}", container.id.get(..13).unwrap_or_default()));
        if !error.is_empty() {
            case.show(&format!("Its log says: {}", quote(&error)), &shown);
        }
    }
    if error.is_empty() {
        let mut lines = logs::of_kubelet(case, node);
        lines.retain(|line| line.contains(&manifest) || line.contains(&format!("{program}-{node}")));
        error = logs::complaint(&lines).unwrap_or_default();
        if !error.is_empty() {
            case.show(&format!("The kubelet's log says: {}", quote(&error)), &on_node(node, "journalctl -u kubelet"));
        }
    }
    let kubeconfig = format!("/etc/kubernetes/{}.conf", program.trim_start_matches("kube-"));
    case.blame_files(node, &|path| path == manifest || path == kubeconfig || error.contains(path)) || !error.is_empty()
}
