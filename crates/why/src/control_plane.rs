//! The static pods of the control plane. These rules need neither the API server nor etcd.

use crate::case::{Case, Fault};
use crate::processes::imposed;
use crate::scene::Member;
use crate::words::{count, on_node, quote};
use crate::{logs, members, nodes, units};
use kube_api::kubeadm::kubeconfig::ADMIN;
use kube_runtime::client::pods::is;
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

/// The nodes that should run a program: on plain machines, those on which it has been started.
fn hosts_of(case: &Case, program: &str) -> Vec<String> {
    let nodes = layout(case);
    if !nodes.is_plain() {
        return hosts(case);
    }
    let has_run = |node: &String| {
        case.scene.own_log(&nodes.process(program, node)).is_some() || !containers(case, program, node).is_empty()
    };
    (0..nodes.count()).map(|index| nodes.name(index)).filter(has_run).collect()
}

/// Explains why a program works on none of its nodes.
fn everywhere(case: &mut Case, program: &str) -> Fault {
    match &hosts_of(case, program)[..] {
        [] => units::absent(case, program),
        hosts => hosts.iter().fold(None, |fault, node| component(case, program, node).or(fault)),
    }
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
    if layout(case).control_planes != 1 { format!("{title} on {node}") } else { title.to_owned() }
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
        let waits_for_etcd =
            |log: Vec<String>| log.last().is_some_and(|line| line.contains("addrConn.createTransport"));
        if case.scene.own_log(&process_name(case, program, node)).is_some_and(waits_for_etcd) {
            return true;
        }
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
    has_balancer
        && members::has_quorum(case)
        && hosts_of(case, API_SERVER).iter().any(|node| works(case, API_SERVER, node))
}

/// The faults of etcd.
pub fn etcd(case: &mut Case) -> Fault {
    if case.scene.members().is_empty() {
        return units::absent(case, "etcd");
    }
    let down = |case: &mut Case, member: &Member| {
        if !(units::is_plain(case)
            && units::down(case, "etcd", &member.node, (&member.name, &format!("the member {}", member.name))))
        {
            component(case, "etcd", &member.name);
        }
    };
    members::cluster(case, down, if units::is_plain(case) { "etcdctl" } else { ETCDCTL })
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
    } else if hosts_of(case, API_SERVER).iter().any(|node| works(case, API_SERVER, node)) {
        let shown = format!("nc -zv {} 6443", Nodes::BALANCER);
        if !imposed(case, BALANCER, "the load balancer", &shown) {
            case.show("The load balancer in front of the API servers is not running.", &shown);
            case.blame_fault(BALANCER, "the load balancer", &[Press::Stop, Press::Kill]);
        }
    } else {
        everywhere(case, API_SERVER);
    }
    question
}

/// Explains why no instance of the scheduler or the controller manager does its work, if none does.
pub fn leader(case: &mut Case, program: &str) -> Fault {
    if let Some(question) = api(case) {
        return Some(question);
    }
    if hosts_of(case, program).iter().any(|node| works(case, program, node)) {
        return idle(case, program);
    }
    everywhere(case, program)
}

/// Explains why the scheduler or the controller manager runs without doing its work, if it does.
pub fn idle(case: &mut Case, program: &str) -> Fault {
    let node = &hosts_of(case, program).into_iter().find(|node| works(case, program, node))?;
    // Without an election, nobody renews the lease.
    if manifest_of(case, program, node).contains("--leader-elect=false") {
        return None;
    }
    let Some(lease) = case.get("Lease", "kube-system", program) else {
        return case.suspect(&mut |case| {
            let (name, title) = (process_name(case, program, node), title(case, program, node));
            case.show(&format!("{title} runs, but has never held its lease."), "kubectl get leases -n kube-system");
            units::complaint(case, program, node, &name).then(|| format!("Why does {title} do nothing?"))
        });
    };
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
    if imposed(case, &name, &title, &shown)
        || containers(case, program, node).is_empty() && units::down(case, program, node, (&name, &title))
    {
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
    if containers(case, program, node).is_empty()
        && units::complaint(case, program, node, &process_name(case, program, node))
    {
        return true;
    }
    let manifest = format!("{MANIFESTS}/{program}.yaml");
    let mut error = String::new();
    if let Some(container) = containers(case, program, node).first() {
        let mut lines = logs::lines(case, node, &container.id);
        // The line before it has the cause.
        lines.retain(|line| !line.ends_with(kube_runtime::flags::NO_ETCD));
        error = logs::complaint(&lines).unwrap_or_default();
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
    let settings = manifest_of(case, program, node);
    let is_known = case.blame_files(node, &|path| path == manifest || names(&settings, path) || error.contains(path));
    is_known || server(case, if program == API_SERVER { "etcd" } else { API_SERVER }, &error) || !error.is_empty()
}

/// The text of a manifest. The journal only has it once a manifest of the node has changed.
fn manifest_of(case: &Case, program: &str, node: &str) -> String {
    let file = format!("{program}.yaml");
    let original =
        || kube_api::kubeadm::MANIFESTS.iter().find(|(name, _)| *name == file).map(|(_, text)| (*text).to_owned());
    case.scene
        .journal()
        .file(node, &format!("{MANIFESTS}/{file}"))
        .map(|text| text.to_lossy())
        .or_else(original)
        .unwrap_or_default()
}

/// Whether a flag in a manifest names a file.
fn names(manifest: &str, path: &str) -> bool {
    manifest.lines().any(|line| line.split_once('=').is_some_and(|(_, value)| value.trim() == path))
}

/// Names the changes in the files of a server, if its client's error is about the connection.
pub fn server(case: &mut Case, program: &str, error: &str) -> bool {
    let manifest = format!("{MANIFESTS}/{program}.yaml");
    let is_about_it = ["tls: ", "Unauthorized", "dial tcp"].iter().any(|words| error.contains(words));
    is_about_it
        && hosts(case).iter().any(|node| {
            let settings = manifest_of(case, program, node);
            case.blame_files(node, &|path| path == manifest || names(&settings, path))
        })
}

/// Explains why clients cannot connect to an API server that runs, if they cannot.
pub fn connection(case: &mut Case) -> Fault {
    let error = case.scene.connection_error()?;
    let shown = format!("kubectl --kubeconfig {ADMIN} get nodes");
    case.show(
        &format!("The API server runs, but a client with admin.conf cannot connect to it: {}", quote(&error)),
        &shown,
    );
    if !(case.blame_files(&layout(case).name(0), &|path| path == ADMIN) || server(case, API_SERVER, &error)) {
        case.give_up();
    }
    Some("Why can clients not connect to the API server?".into())
}

/// Explains why the probes of a component that runs keep failing, if they do.
pub fn probes(case: &mut Case, program: &str, node: &str) -> Fault {
    let pod = case
        .get("Pod", "kube-system", &format!("{program}-{node}"))
        .filter(|pod| works(case, program, node) && !is(pod, "Ready"))?;
    let event =
        case.warning(&pod, &|event| event.text("/reason") == "Unhealthy" && event.number("/count") > Some(2))?;
    let title = title(case, program, node);
    case.show(
        &format!("{title} runs, but the kubelet reports: {}", quote(event.text("/message"))),
        &crate::words::describe(&pod),
    );
    if !case.blame_files(node, &|path| path == format!("{MANIFESTS}/{program}.yaml")) {
        case.give_up();
    }
    Some(format!("Why is {title} not ready?"))
}
