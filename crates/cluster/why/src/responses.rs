//! A request that has reached its server, which has answered with an error.

use crate::case::{Case, Visit};
use crate::fields::{field, node_of};
use crate::ways::Failure;
use crate::{ingresses, logs, sent, ways};
use kube_api::Object;
use kube_runtime::host::Container;
use kube_runtime::journal::Question;
use kube_types::Typed;

/// The volume in which a server has looked for a file in vain.
pub struct Mounted {
    pub pod: Object,
    pub name: String,
    pub path: String,
    pub content: Content,
}

/// Where the files of a volume come from.
pub enum Content {
    EmptyDir,
    /// A ConfigMap or a Secret.
    Keys(Object),
    /// `filled_on` is another node on which the directory has files, if it has none on the pod's node.
    HostPath {
        path: String,
        filled_on: Option<String>,
    },
    Claim(String),
    Other,
}

/// Explains an HTTP status of 400 or more. Returns whether there is no further cause to look for.
pub fn explain(case: &mut Case, failure: &Failure, status: u16) -> bool {
    // The API server and the kubelet give their reasons in the response.
    let Some(server) = failure.way.server() else { return true };
    let Question::Http { host, target } = &failure.way.first.question else { return false };

    // Proxies can form a cycle.
    if let Some(inner) = ways::behind(case, &failure.way).filter(|_| case.enter(Visit::Server(server.id.clone()))) {
        sent::explain(case, &inner);
        return true;
    }

    let route = ingresses::for_host(case, host.split(':').next().unwrap_or(host));
    if route.is_some_and(|route| case.suspect(&mut |case| ingresses::route(case, &route, Some(target))).is_some()) {
        return true;
    }

    let is_logged = sent::running_pod(case, server).is_some_and(|pod| complaint(case, &pod, server, target, status));
    is_logged || status < 500
}

/// Quotes the error that a server has logged for a request, and explains the volume that the error names.
fn complaint(case: &mut Case, pod: &Object, server: &Container, target: &str, status: u16) -> bool {
    let Some(log) = logs::of_pod(case, pod, &server.name, false) else { return false };
    let is_about_it = |line: &&String| logs::is_complaint(line) && line.contains(&format!(" {target} "));
    let Some(line) = log.lines.iter().rfind(is_about_it) else { return false };
    case.about(&log.source, logs::Cause::Error(line.clone()));

    let spec = pod.as_pod().spec();
    let mut containers = spec.containers().iter().enumerate();
    let Some((index, container)) = containers.find(|(_, it)| it.name() == server.name) else { return true };
    let mounts = container.volume_mounts().iter().filter(|mount| line.contains(mount.mount_path()));
    let Some(mount) = mounts.max_by_key(|mount| mount.mount_path().len()) else { return true };

    let content = content(case, pod, mount.name());
    let is_elsewhere = matches!(content, Content::HostPath { filled_on: Some(_), .. });
    case.add(Mounted { pod: pod.clone(), name: mount.name().into(), path: mount.mount_path().into(), content });

    // A 404 is usually about the path in the request.
    if status != 404 && !is_elsewhere {
        case.blame_pod(pod, &format!("{}/{index}{}", field!(Pod.spec.containers), field!(Container.volume_mounts)));
    }
    true
}

fn content(case: &Case, pod: &Object, name: &str) -> Content {
    let volumes = pod.as_pod().spec().volumes();
    let Some(volume) = volumes.iter().find(|volume| volume.name() == name) else { return Content::Other };

    let source = |kind, name| case.get(kind, pod.namespace(), name);
    let keys = source("ConfigMap", volume.config_map().name()).or(source("Secret", volume.secret().secret_name()));

    if let Some(source) = keys {
        Content::Keys(source)
    } else if volume.empty_dir().is_set() {
        Content::EmptyDir
    } else if let Some(host_path) = volume.host_path().if_set() {
        Content::HostPath { path: host_path.path().into(), filled_on: filled_elsewhere(case, pod, host_path.path()) }
    } else if let Some(claim) = volume.persistent_volume_claim().if_set() {
        let bound = case.get("PersistentVolumeClaim", pod.namespace(), claim.claim_name());
        let name = bound.as_ref().map_or("", |claim| claim.as_persistent_volume_claim().spec().volume_name());
        let path = case.get("PersistentVolume", "", name).map(|it| it.text("/spec/hostPath/path").to_owned());

        match path.filter(|path| !path.is_empty()) {
            Some(path) => Content::HostPath { filled_on: filled_elsewhere(case, pod, &path), path },
            None => Content::Claim(claim.claim_name().into()),
        }
    } else {
        Content::Other
    }
}

fn filled_elsewhere(case: &Case, pod: &Object, path: &str) -> Option<String> {
    if case.scene.has_files(&case.machine(node_of(pod)), path) {
        return None;
    }

    let nodes = case.layout();
    (0..nodes.count()).map(|index| nodes.name(index)).find(|node| case.scene.has_files(node, path))
}
