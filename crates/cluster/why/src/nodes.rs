//! Nodes: their conditions, the kubelet, the container runtime and the network plugin.

use crate::case::{Answer, Case, Visit};
use crate::fields::{condition, conditions, field, node_of};
use crate::logs::Source;
use crate::overview::ANSWERS_MAX;
use crate::processes::{API_SERVER, KUBELET, RUNTIME, Role, imposed};
use crate::verdict::{Fault, State, Verdict};
use crate::{control_plane, logs, others, pods, processes, units};
use json::Value;
use kube_api::Object;
use kube_runtime::client::pods::{is, is_active};
use kube_types::{Condition, Taint, Typed};
use machine_api::node::{ActiveState, Request, Response, Service, Status};
use protocol::{Fault as Press, Power};

/// Where the container runtime looks for the configuration of a network plugin.
pub const NETWORK_FOLDER: &str = "/etc/cni/net.d";

/// The certificate of the cluster's authority, which a node gets when it joins.
pub const AUTHORITY: &str = "/etc/kubernetes/pki/ca.crt";

/// About a node.
pub enum Cause {
    Ready,
    ExplainedAbove,
    NoMachine,
    /// Its kubelet no longer reports, and the controller has not noticed yet.
    StillReady,
    Silent {
        since: u64,
    },
    ReportsNotReady {
        message: String,
    },
    Pressure {
        condition: String,
        message: String,
    },
    DiskFull,
    NoCertificate,
    /// The name of a CertificateSigningRequest.
    PendingRequest(String),
    /// The versions of its kubelet and of an API server.
    OtherVersion {
        kubelet: String,
        server: String,
    },
    Cordoned,
    Tainted(Value),
    DrainBlocked {
        pod: Object,
    },
    NoNetworkSettings,
    NoNetworkPlugin,
    NetworkPluginRuns {
        pods: usize,
    },
}

/// Whether a node's kubelet runs and can talk to others.
pub fn has_kubelet(case: &Case, node: &str) -> bool {
    case.works(&case.component(KUBELET, node))
}

/// Whether the machine of a node is not switched off.
pub fn has_power(case: &Case, node: &str) -> bool {
    case.process(&case.component(Role::Machine, node)).is_none_or(|process| process.power != Power::Stopped)
}

/// Whether a Node has no kubelet at all, not even a stopped one.
pub fn is_only_object(case: &Case, node: &Object) -> bool {
    case.process(&case.component(KUBELET, node.name())).is_none()
}

pub fn node(case: &mut Case, node: &Object) -> Fault {
    let (name, is_ready) = (node.name(), is(node, "Ready"));
    if is_ready && has_kubelet(case, name) {
        return ready(case, node);
    }
    if processes::booting(case, &case.component(Role::Machine, name)) {
        return State::Booting.of(node);
    }
    if !case.enter(Visit::of(node)) {
        case.about(node, Cause::ExplainedAbove);
        return State::NotReady.of(node);
    }
    if is_only_object(case, node) {
        case.about(node, Cause::NoMachine);
        return State::NotReady.of(node);
    }
    let readiness = condition(node, "Ready");
    let report = readiness.filter(|it| it.status() == "False").map(Condition::message);
    let cause = match report {
        Some(message) => Cause::ReportsNotReady { message: message.into() },
        None if is_ready => Cause::StillReady,
        None => Cause::Silent { since: readiness.and_then(|it| case.time(it.last_transition_time())).unwrap_or(0) },
    };
    case.about(node, cause);
    let is_known = kubelet(case, name)
        || runtime(case, name)
        || report.is_some_and(|message| message.contains("NetworkPluginNotReady")) && network(case, node)
        || control_plane::api(case).is_some()
        || report.is_none() && complaint(case, name, Service::Kubelet);
    if !is_known {
        case.give_up();
    }
    if is_ready { State::AboutToFail } else { State::NotReady }.of(node)
}

/// A node that is ready can still refuse pods.
fn ready(case: &mut Case, node: &Object) -> Fault {
    let (name, spec) = (node.name(), node.as_node().spec());
    if let Some(pressure) = conditions(node).iter().find(|it| it.status() == "True" && it.r#type() != "Ready") {
        case.about(node, Cause::Pressure { condition: pressure.r#type().into(), message: pressure.message().into() });
        if pressure.r#type() == "DiskPressure" {
            case.about(node, Cause::DiskFull);
        }
        return State::UnderPressure.of(node);
    }
    if runtime(case, name) {
        return State::NoRuntime.of(node);
    }
    if awaits_certificate(case, node) {
        return State::NoLogs.of(node);
    }
    case.about(node, Cause::Ready);
    if let Some(cause) = other_version(case, node) {
        case.about(node, cause);
    }
    if spec.unschedulable() {
        cordoned(case, node);
    }
    spec.taints().iter().filter(|taint| !is_automatic(*taint)).for_each(|taint| tainted(case, node, taint));
    let here = case.select("Pod", "", &|pod| node_of(pod) == name && is_active(pod));
    for budget in case.list("PodDisruptionBudget", "").iter() {
        if let Some(pod) = here.iter().find(|pod| others::covers(budget, pod)) {
            case.suspect(&mut |case| {
                case.about(node, Cause::DrainBlocked { pod: pod.clone() });
                others::budget(case, budget)
            });
        }
    }
    None
}

fn other_version(case: &Case, node: &Object) -> Option<Cause> {
    let kubelet = node["status"]["nodeInfo"]["kubeletVersion"].as_str()?;
    let pod = case.select("Pod", "kube-system", &|pod| pod.label("component") == Some("kube-apiserver")).pop()?;
    let (_, server) = pod.as_pod().spec().containers().first()?.image().rsplit_once(':')?;
    (kubelet != server).then(|| Cause::OtherVersion { kubelet: kubelet.into(), server: server.into() })
}

/// The answers about cordoned nodes. A cordon is no fault, but a drain leaves one behind even if it fails.
pub fn cordons(case: &mut Case) -> Vec<Answer> {
    let mut answers = Vec::new();
    for node in case.select("Node", "", &|node| node.as_node().spec().unschedulable()).iter().take(ANSWERS_MAX) {
        cordoned(case, node);
        answers.push(case.close(crate::objects::subject(node), Verdict::Object(node.into(), State::Cordoned)));
    }
    answers
}

/// Explains that the kubelet of a node has no serving certificate, and returns whether that is so.
pub fn awaits_certificate(case: &mut Case, node: &Object) -> bool {
    if case.ask(node.name(), &Request::AwaitsCertificate).is_none() {
        return false;
    }
    case.about(node, Cause::NoCertificate);

    let pending = case.select("CertificateSigningRequest", "", &|request| {
        let spec = request.as_certificate_signing_request().spec();
        spec.signer_name() == "kubernetes.io/kubelet-serving"
            && spec.username().strip_prefix("system:node:") == Some(node.name())
            && conditions(request).is_empty()
    });
    if let Some(request) = pending.iter().max_by_key(|request| request.object_meta().creation_timestamp()) {
        case.about(node, Cause::PendingRequest(request.name().to_owned()));
    }
    true
}

/// Whether a controller sets a taint to reflect the node's state.
pub fn is_automatic(taint: Taint) -> bool {
    taint.key().starts_with("node.kubernetes.io/")
}

pub fn has_taint(node: &Object, taint: Taint) -> bool {
    node.as_node().spec().taints().iter().any(|one| one == taint)
}

pub fn cordoned(case: &mut Case, node: &Object) {
    case.about(node, Cause::Cordoned);
    case.blame(node, field!(Node.spec.unschedulable));
}

pub fn tainted(case: &mut Case, node: &Object, taint: Taint) {
    case.about(node, Cause::Tainted(taint.json().clone()));
    case.blame_since(node, field!(Node.spec.taints), &|version| has_taint(version, taint));
}

/// Explains why a node's kubelet does not work, and returns whether that is so.
pub fn kubelet(case: &mut Case, node: &str) -> bool {
    if has_kubelet(case, node) {
        return false;
    }
    let machine = &case.component(Role::Machine, node);
    if !has_power(case, node) {
        case.about(machine, processes::Cause::NoPower);
        case.blame_fault(machine, &[Press::Stop]);
    } else {
        service(case, node, Service::Kubelet);
    }
    true
}

fn runtime(case: &mut Case, node: &str) -> bool {
    let is_down = case.process(&case.component(RUNTIME, node)).is_some_and(|process| !process.works());
    if is_down {
        service(case, node, Service::Containerd);
    }
    is_down
}

fn role(service: Service) -> Role {
    match service {
        Service::Kubelet => KUBELET,
        Service::Containerd => RUNTIME,
    }
}

/// Explains why a service of systemd does not work.
fn service(case: &mut Case, node: &str, service: Service) {
    let component = &case.component(role(service), node);
    if !case.enter(Visit::Process(component.process.clone())) {
        return case.about(component, processes::Cause::ExplainedAbove);
    }
    if imposed(case, component) || units::down(case, component) {
        return;
    }
    let is_known = match case.ask(node, &Request::Status(service)) {
        Some(Response::Status(Status { state: ActiveState::Activating, code: 137, .. })) => {
            case.about(component, processes::Cause::Killed);
            case.blame_fault(component, &[Press::Kill]);
            true
        }
        Some(Response::Status(Status { state: ActiveState::Activating, code, .. })) => {
            case.about(component, processes::Cause::KeepsExiting { code });
            complaint(case, node, service) | (service == Service::Kubelet && runtime(case, node))
        }
        _ => {
            case.about(component, processes::Cause::Stopped);
            case.blame_fault(component, &[Press::Stop]) | case.blame_files(node, &|path| path.contains(service.unit()))
        }
    };
    if !is_known {
        case.give_up();
    }
}

/// Quotes the last error of a service, and names the changes in its files. Returns whether there are any of either.
fn complaint(case: &mut Case, node: &str, service: Service) -> bool {
    let name = role(service).name();
    let Some(error) = logs::complaint(&logs::of_service(case, node, service)) else {
        return case.blame_files(node, &|path| path.contains(name));
    };
    case.about(&Source::unit(node, name), logs::Cause::Error(error.clone()));
    if error.contains("unknown authority") && case.confirm(&mut |case| has_old_authority(case, node)) {
        return true;
    }
    let matters =
        |path: &str| path.contains(name) || error.contains(path) || path == "/etc/hosts" && error.contains("lookup");
    if !case.blame_files_for(node, &error, &matters) {
        control_plane::server(case, API_SERVER, &error);
    }
    true
}

/// Explains that the cluster's certificate authority was replaced after a node has joined, and returns whether that is so.
fn has_old_authority(case: &mut Case, node: &str) -> bool {
    let (first, kubelet) = (case.layout().name(0), case.component(KUBELET, node));
    let (Some(current), Some(own)) = (case.scene.file(&first, AUTHORITY), case.scene.file(&kubelet.node, AUTHORITY))
    else {
        return false;
    };

    case.about(&kubelet, processes::Cause::OldAuthority);
    current != own && case.blame_files(&first, &|path| path == AUTHORITY)
}

/// Explains why a node has no network plugin.
fn network(case: &mut Case, node: &Object) -> bool {
    case.about(node, Cause::NoNetworkSettings);
    case.blame_files(node.name(), &|path| path.starts_with(NETWORK_FOLDER));
    let plugins = case.select("Pod", "", &|pod| {
        node_of(pod) == node.name()
            && pod.as_pod().spec().volumes().iter().any(|volume| volume.host_path().path().starts_with(NETWORK_FOLDER))
    });
    if plugins.is_empty() {
        case.about(node, Cause::NoNetworkPlugin);
    } else if pods::worst(case, &plugins).is_none() {
        case.about(node, Cause::NetworkPluginRuns { pods: plugins.len() });
    }
    true
}

/// Explains that the Node of a machine was deleted while its kubelet keeps running, if that is so.
pub fn deleted(case: &mut Case, machine: &str) -> Fault {
    let is_registered = case.list("Node", "").iter().any(|node| case.machine(node.name()) == machine);
    if is_registered || !has_kubelet(case, machine) {
        return None;
    }
    case.deletion("Node", "", machine)?;

    case.about(&case.component(KUBELET, machine), processes::Cause::LostNode);
    case.blame_deletion("Node", "", machine);
    Some(Verdict::Unregistered { node: machine.into() })
}

/// Whether the world has a machine with this name, even if it has not joined the cluster.
pub fn is_machine(case: &Case, name: &str) -> bool {
    case.scene.nodes().and_then(|nodes| nodes.index(name)).is_some()
}
