//! The static pods of the control plane. These rules need neither the API server nor etcd.

use crate::case::{Case, Visit};
use crate::changes::Topic;
use crate::etcdctl::Etcdctl;
use crate::fields::controller;
use crate::logs::Source;
use crate::processes::{API_SERVER, CONTROLLER_MANAGER, Component, KUBELET, Role, SCHEDULER, imposed};
use crate::verdict::{Fault, Verdict};
use crate::{exits, logs, members, nodes, processes, units};
use kube_api::Object;
use kube_api::kubeadm::kubeconfig::ADMIN;
use kube_runtime::client::pods::is;
use kube_runtime::invocation::beneath;
use kube_types::Typed;
use machine_api::MANIFESTS;
use machine_api::node::{Container, Request, Response, Service};
use protocol::{Fault as Press, Nodes};

/// What kubeadm runs on each control plane node.
pub const STATIC_PODS: [Role; 4] = [Role::Etcd, API_SERVER, CONTROLLER_MANAGER, SCHEDULER];
pub const KUBELET_SETTINGS: &str = "/var/lib/kubelet/config.yaml";
/// The setting with the directory of the manifests.
pub const STATIC_POD_PATH: &str = "staticPodPath";
/// A container that has run for fewer seconds after a failure may be about to fail again.
const SETTLING: u64 = 30;
/// A leader renews its lease every 2 seconds, and the lease lasts for 15.
const LEASE: u64 = 20;

/// The words in a client's error, and the flags of the API server and of etcd whose files can cause it.
const CONNECTION_FLAGS: [(&str, &[&str]); 3] = [
    (
        "tls: ",
        &[
            "--tls-cert-file",
            "--tls-private-key-file",
            "--client-ca-file",
            "--cert-file",
            "--key-file",
            "--trusted-ca-file",
        ],
    ),
    ("Unauthorized", &["--client-ca-file", "--service-account-key-file"]),
    ("dial tcp", &[]),
];

/// About a [`Component`] of the control plane.
pub enum Cause {
    NoManifest,
    /// Its kubelet reads another directory, whose path may be unknown.
    OtherDirectory(String),
    Exited {
        code: i64,
        restarts: i64,
    },
    Starting,
    NeedsKubelet {
        has_manifest: bool,
    },
    BackOff,
    /// No container has exited, as after you have just added the manifest.
    AwaitsStart,
    NoLease,
    KubeconfigIgnored,
    /// The path of a file that its node has, but its container does not.
    NotMounted(String),
    StaleLease(Object),
    ProbeFails {
        pod: Object,
        message: String,
    },
}

/// About the API as a whole.
pub enum ApiCause {
    ExplainedAbove,
    NeedsEtcd,
    LockedOut,
    NoConnection { error: String },
}

/// The role of a mirror pod of the control plane.
pub fn role(pod: &Object) -> Option<Role> {
    let name = pod.label("component").filter(|_| pod.label("tier") == Some("control-plane"))?;
    // A pod that you have created from a manifest has the same labels.
    let is_mirror = controller(pod).is_some_and(|owner| owner.kind() == "Node");
    STATIC_PODS.into_iter().find(|role| is_mirror && role.name() == name)
}

/// The path of a static pod's manifest.
pub fn manifest(role: Role) -> String {
    format!("{MANIFESTS}/{}.yaml", role.name())
}

fn pod_name(component: &Component) -> String {
    format!("{}-{}", component.role.name(), component.node)
}

/// The names of the control plane nodes.
pub fn hosts(case: &Case) -> Vec<String> {
    let nodes = case.layout();
    (0..u32::from(nodes.control_planes)).map(|index| nodes.name(index)).collect()
}

/// The instances of a program that should run: on plain machines, those that have been started.
pub fn instances(case: &Case, role: Role) -> Vec<Component> {
    let nodes = case.layout();
    let count = if nodes.is_plain() { nodes.count() } else { nodes.control_planes.into() };
    let has_run = |it: &Component| case.scene.own_log(&it.process).is_some() || !containers(case, it).is_empty();
    let all = (0..count).map(|index| case.component(role, &nodes.name(index)));
    all.filter(|it| !nodes.is_plain() || has_run(it)).collect()
}

/// The first instance of a program that works.
fn working(case: &Case, role: Role) -> Option<Component> {
    instances(case, role).into_iter().find(|it| works(case, it))
}

/// Explains why a program works on none of its nodes.
pub fn everywhere(case: &mut Case, role: Role) -> Fault {
    match &instances(case, role)[..] {
        [] => units::absent(case, role),
        all => all.iter().fold(None, |fault, it| component(case, role, &it.node).or(fault)),
    }
}

/// The containers of a static pod, the newest first.
fn containers(case: &Case, component: &Component) -> Vec<Container> {
    let mut all = logs::containers(case, &component.node);
    all.retain(|container| container.name == component.role.name() && container.pod.name == pod_name(component));
    all
}

/// Whether a component works. An API server that gets no connection to etcd runs for a while before it exits.
fn works(case: &Case, component: &Component) -> bool {
    let is_failing = || {
        let waits_for_etcd =
            |log: Vec<String>| log.last().is_some_and(|line| line.contains("addrConn.createTransport"));
        if case.scene.own_log(&component.process).is_some_and(waits_for_etcd) {
            return true;
        }
        let Some(container) = containers(case, component).into_iter().next() else { return false };
        let is_new = case.scene.now().saturating_sub(container.started) < SETTLING * 1_000_000;
        is_new && waits_for_etcd(logs::lines(case, &component.node, &container.id))
    };
    case.works(component) && (component.role != API_SERVER || !is_failing())
}

fn balancer(case: &Case) -> Component {
    case.component(Role::Balancer, Nodes::BALANCER)
}

/// Whether clients can use the API.
pub fn has_api(case: &Case) -> bool {
    let has_balancer = case.process(&balancer(case)).is_none_or(|process| process.works());
    has_balancer && members::has_quorum(case) && working(case, API_SERVER).is_some() && !is_locked_out(case)
}

/// Whether etcd requires a user, which the API server is not.
fn is_locked_out(case: &Case) -> bool {
    members::current(case).0.iter().any(|member| member.requires_login)
}

/// Whether you have started nothing of the API on plain machines, so that you may only want etcd.
pub fn has_only_etcd(case: &Case) -> bool {
    instances(case, API_SERVER).is_empty()
        && case.scene.units().iter().all(|(_, unit)| unit.program != API_SERVER.name())
}

/// How a client reaches etcd.
pub fn etcdctl(case: &Case) -> Etcdctl {
    Etcdctl::of_cluster(case, !units::is_plain(case))
}

/// The faults of etcd.
pub fn etcd(case: &mut Case) -> Fault {
    if case.scene.members().is_empty() {
        return units::absent(case, Role::Etcd);
    }
    let down: members::Down = |case, member, server| {
        if !(units::is_plain(case) && units::down(case, server)) {
            component(case, Role::Etcd, &member.name);
        }
        exits::of_member(case, member);
    };
    members::cluster(case, down, &etcdctl(case))
}

/// Explains why clients cannot use the API, if they cannot.
pub fn api(case: &mut Case) -> Fault {
    if has_api(case) {
        return None;
    }
    if !case.enter(Visit::Api) {
        case.add(ApiCause::ExplainedAbove);
    } else if !members::has_quorum(case) {
        case.add(ApiCause::NeedsEtcd);
        etcd(case);
    } else if is_locked_out(case) {
        case.add(ApiCause::LockedOut);
        case.blame_change(&|topic| *topic == Topic::Authentication);
        return Some(Verdict::ApiLockedOut);
    } else if working(case, API_SERVER).is_some() {
        let balancer = &balancer(case);
        if !imposed(case, balancer) {
            case.about(balancer, processes::Cause::NotRunning);
            case.blame_fault(balancer, &[Press::Stop, Press::Kill]);
        }
    } else {
        everywhere(case, API_SERVER);
    }
    Some(Verdict::NoApi)
}

/// Explains why no instance of the scheduler or the controller manager does its work, if none does.
pub fn leader(case: &mut Case, role: Role) -> Fault {
    api(case).or_else(|| if working(case, role).is_some() { idle(case, role) } else { everywhere(case, role) })
}

/// Explains why the scheduler or the controller manager runs without doing its work, if it does.
pub fn idle(case: &mut Case, role: Role) -> Fault {
    // Without an election, nobody renews the lease.
    let component =
        working(case, role).filter(|it| !settings(case, role, &it.node).contains("--leader-elect=false"))?;
    let is_idle = match case.get("Lease", "kube-system", role.name()) {
        None => case.confirm(&mut |case| {
            case.about(&component, Cause::NoLease);
            units::complaint(case, &component)
        }),
        Some(lease) if lease.as_lease().spec().renew_time().is_some_and(|time| case.is_recent(time, LEASE)) => false,
        Some(lease) => {
            case.about(&component, Cause::StaleLease(lease));
            failure(case, &component);
            true
        }
    };
    is_idle.then_some(Verdict::Idle(component))
}

/// Explains why a static pod of the control plane does not work, if it does not.
pub fn component(case: &mut Case, role: Role, node: &str) -> Fault {
    let component = Some(case.component(role, node)).filter(|it| !works(case, it))?;
    down(case, &component);
    Some(Verdict::Down(component))
}

fn down(case: &mut Case, component: &Component) {
    if !case.enter(Visit::Process(component.process.clone())) {
        return case.about(component, processes::Cause::ExplainedAbove);
    }
    let last = containers(case, component).into_iter().next();
    if imposed(case, component) || last.is_none() && units::down(case, component) {
        return;
    }
    let (node, manifest) = (&component.node, manifest(component.role));
    let has_manifest = !case.scene.journal().lacks_manifest(node, &manifest);
    let lacks_kubelet = &mut |case: &mut Case| {
        case.about(component, Cause::NeedsKubelet { has_manifest });
        nodes::kubelet(case, node)
    };
    if let Some(folder) = other_folder(case, node)
        && case.scene.file(node, &format!("{folder}/{}.yaml", component.role.name())).is_none()
    {
        case.about(component, Cause::OtherDirectory(folder));
        if case.blame_fault(component, &[Press::Stop]) {
            return;
        }
        case.blame_files_for(node, STATIC_POD_PATH, &|path| path == KUBELET_SETTINGS);
        return;
    }
    if !has_manifest {
        case.about(component, Cause::NoManifest);
        let _ = case.blame_fault(component, &[Press::Stop]) || case.blame_files(node, &|path| path == manifest);
        case.confirm(lacks_kubelet);
        return;
    }
    let exit = last.and_then(|container| Some((container.exit?.1, container.attempt)));
    match exit {
        Some((code, restarts)) => case.about(component, Cause::Exited { code, restarts }),
        None if case.is_alive(component) => case.about(component, Cause::Starting),
        None => case.about(component, processes::Cause::NotRunning),
    }
    let was_killed = matches!(exit, Some((137, _)));
    let is_known = was_killed && case.blame_fault(component, &[Press::Kill]) || failure(case, component);
    let needs_api = matches!(component.role, CONTROLLER_MANAGER | SCHEDULER);
    if !(case.confirm(lacks_kubelet) || needs_api && api(case).is_some() || is_known) {
        case.about(component, if exit.is_some() { Cause::BackOff } else { Cause::AwaitsStart });
    }
}

/// The `staticPodPath` with which a node's kubelet has started, unless that is the usual one.
fn other_folder(case: &Case, node: &str) -> Option<String> {
    let Response::Folder(folder) = case.ask(node, &Request::ManifestFolder)? else { return None };
    (folder != MANIFESTS).then_some(folder)
}

/// Quotes a component's error, and names the changes in its files. Returns whether there are any of either.
fn failure(case: &mut Case, component: &Component) -> bool {
    let (role, node, last) = (component.role, &component.node, containers(case, component).into_iter().next());
    if last.is_none() && units::complaint(case, component) {
        return true;
    }
    let own = last.and_then(|Container { id, exit, .. }| {
        // A program that fails by itself, and not by a signal, ends with the reason, in whatever words.
        let mut lines = logs::lines(case, node, &id);
        let error = units::error(&lines).or_else(|| lines.pop().filter(|_| matches!(exit, Some((_, 1..128)))))?;
        case.about(&Source::Runtime { node: node.clone(), id }, logs::Cause::Error(error.clone()));
        Some(error)
    });
    if let Some(path) = own.as_ref().and_then(|error| unmounted_file(case, component, error)) {
        case.about(component, Cause::NotMounted(path));
    }
    let error = own.or_else(|| {
        let mut lines = logs::of_service(case, node, Service::Kubelet);
        lines.retain(|line| line.contains(&manifest(role)) || line.contains(&pod_name(component)));
        let error = logs::complaint(&lines)?;
        case.about(&Source::unit(node, KUBELET.name()), logs::Cause::KubeletError(error.clone()));
        Some(error)
    });
    let lacks_kubeconfig = error.as_ref().is_some_and(|error| error.contains("no configuration has been provided"));
    if role == SCHEDULER && lacks_kubeconfig && settings(case, role, node).contains("--config") {
        case.about(component, Cause::KubeconfigIgnored);
    }
    if blame_settings(case, role, node, error.as_deref()) {
        return true;
    }
    let Some(error) = error else { return false };
    server(case, if role == API_SERVER { Role::Etcd } else { API_SERVER }, &error);
    true
}

/// A file of the node that a static pod names in its error, and that is beneath none of its mounts.
fn unmounted_file(case: &Case, Component { role, node, .. }: &Component, error: &str) -> Option<String> {
    let pod = Object::from(yaml::documents(&settings(case, *role, node)).ok()?.into_iter().next()?);
    let mounts = pod.as_pod().spec().containers().first()?.volume_mounts();
    let is_mounted =
        |path| mounts.iter().any(|mount| beneath(path, mount.mount_path().trim_end_matches('/')).is_some());

    let mut paths = error.split([' ', ':', '"', '\\']).filter(|word| word.starts_with('/'));
    paths.find(|path| !is_mounted(*path) && case.scene.file(node, path).is_some()).map(str::to_owned)
}

/// The text of a manifest. The journal only has it once a manifest of the node has changed.
pub fn settings(case: &Case, role: Role, node: &str) -> String {
    let file = format!("{}.yaml", role.name());
    let original =
        || kube_api::kubeadm::MANIFESTS.iter().find(|(name, _)| *name == file).map(|(_, text)| (*text).to_owned());
    case.scene.journal().file(node, &manifest(role)).map(|text| text.to_lossy()).or_else(original).unwrap_or_default()
}

/// Names the changes in a manifest, and in the files that its flags or an error name. Returns whether there are any.
fn blame_settings(case: &mut Case, role: Role, node: &str, error: Option<&str>) -> bool {
    let settings = settings(case, role, node);
    case.blame_files_for(node, error.unwrap_or_default(), &|path| {
        path == manifest(role)
            || settings.lines().any(|line| line.split_once('=').is_some_and(|(_, value)| value.trim() == path))
            || error.is_some_and(|error| error.contains(path))
    })
}

/// Names the changes in those files of a server that can cause its client's error. Returns whether there are any.
pub fn server(case: &mut Case, role: Role, error: &str) -> bool {
    let Some((_, flags)) = CONNECTION_FLAGS.iter().find(|(words, _)| error.contains(words)) else { return false };

    hosts(case).iter().any(|node| {
        let settings = settings(case, role, node);
        let is_named = |path: &str| flags.iter().any(|flag| flag_value(&settings, flag) == Some(path));
        case.blame_files(node, &|path| path == manifest(role) || is_named(path))
    })
}

/// The value of a flag in the text of a manifest.
pub fn flag_value<'a>(settings: &'a str, flag: &str) -> Option<&'a str> {
    settings.lines().rev().find_map(|line| line.split_once(flag)?.1.strip_prefix('=')).map(str::trim)
}

/// Explains why clients cannot connect to an API server that runs, if they cannot.
pub fn connection(case: &mut Case) -> Fault {
    let error = case.scene.connection_error()?;
    case.add(ApiCause::NoConnection { error: error.clone() });
    if !(case.blame_files(&case.layout().name(0), &|path| path == ADMIN) || server(case, API_SERVER, &error)) {
        case.give_up();
    }
    Some(Verdict::NoConnection)
}

/// Explains why the probes of a component that runs keep failing, if they do.
pub fn probes(case: &mut Case, role: Role, node: &str) -> Fault {
    let component = Some(case.component(role, node)).filter(|it| works(case, it))?;
    let pod = case.get("Pod", "kube-system", &pod_name(&component)).filter(|pod| !is(pod, "Ready"))?;
    let event = case.warning(&pod, &|event| event.reason() == "Unhealthy" && event.count() > 2)?;
    case.about(&component, Cause::ProbeFails { pod, message: event.as_event().message().into() });
    if !case.blame_files(node, &|path| path == manifest(role)) {
        case.give_up();
    }
    Some(Verdict::Unready(component))
}
