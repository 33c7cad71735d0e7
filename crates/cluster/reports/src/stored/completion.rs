//! Completes names of kinds and objects.

use etcd::rpc::KeyValue;
use kube_api::{Scope, built_in, find};
use machine_api::Named;
use machine_api::node::{Cri, Request, Response};
use protocol::Candidate;
use why::Scene;
use world::World;
use world::cluster::registry::stored;

/// The most names that are offered.
const NAMES_MAX: usize = 100;
/// The prefix of the cluster's own namespaces. Their objects are rarely meant if no namespace is given.
const OWN: &str = "kube-";

/// The names of a pod's containers; an empty namespace matches any.
fn containers(world: &World, namespace: &str, pod: &str) -> Vec<String> {
    let folder = format!("/registry/pods/{namespace}");
    let is_it = |kv: &&KeyValue| kv.key.rsplit(|byte| *byte == b'/').next() == Some(pod.as_bytes());
    let found = stored(world.cluster(), &folder);
    let object = found.iter().find(is_it).and_then(|kv| kube_api::stored::read(&kv.value));
    let spec = object.map(|object| object["spec"].clone()).unwrap_or_default();
    let lists = ["containers", "initContainers", "ephemeralContainers"];
    let all = lists.iter().flat_map(|list| spec[*list].items().iter());
    all.filter_map(|container| container["name"].as_str()).map(str::to_owned).collect()
}

/// The objects in a node's runtime as `crictl` lists them, each with a hint; `None` for other kinds.
fn in_runtime(world: &World, wanted: &Named) -> Option<Vec<(String, String)>> {
    let request = match wanted.kind {
        Named::CRI_CONTAINERS => Cri::Containers,
        Named::CRI_SANDBOXES => Cri::Sandboxes,
        Named::CRI_IMAGES => Cri::Images,
        _ => return None,
    };

    let short = |id: &str| format!("{id:.13}");
    Some(match Scene::ask(world, wanted.namespace, &Request::Cri(request)) {
        Some(Response::Containers(all)) => all.into_iter().map(|one| (short(&one.id), one.name)).collect(),
        Some(Response::Sandboxes(all)) => {
            all.into_iter().map(|one| (short(&one.pod.sandbox_id()), one.pod.name)).collect()
        }
        Some(Response::Images(all)) => all.iter().map(|one| (one.name(), String::new())).collect(),
        _ => Vec::new(),
    })
}

/// The names that match.
pub fn names(world: &World, wanted: &Named) -> Vec<Candidate> {
    let resources = built_in();
    let candidate =
        |name: &str, hint: &str| Candidate { text: format!("{}{name} ", wanted.lead), hint: hint.to_owned() };
    let mut names: Vec<Candidate> = if wanted.kind.is_empty() {
        let fits = resources
            .iter()
            .filter(|of| of.plural.starts_with(wanted.begin) && of.verbs.iter().any(|verb| *verb == "list"));
        fits.map(|of| candidate(&of.plural, &of.short_names.join(", "))).collect()
    } else if let Some(objects) = in_runtime(world, wanted) {
        objects.iter().filter(|(id, _)| id.starts_with(wanted.begin)).map(|(id, hint)| candidate(id, hint)).collect()
    } else if let Some(pod) = wanted.kind.strip_prefix("pods/") {
        containers(world, wanted.namespace, pod)
            .iter()
            .filter(|name| name.starts_with(wanted.begin))
            .map(|name| candidate(name, ""))
            .collect()
    } else {
        let Some(resource) = find(&resources, wanted.kind) else { return Vec::new() };
        let folder = format!("{}/", resource.prefix);
        let keys = stored(world.cluster(), &folder);
        let name = |kv: &KeyValue| {
            let key = kv.key.to_lossy();
            let own = key.strip_prefix(&folder)?;
            let (namespace, name) = match resource.scope {
                Scope::Namespaced => own.split_once('/')?,
                Scope::Cluster => ("", own),
            };
            let is_there = match wanted.namespace {
                "" => !namespace.starts_with(OWN),
                asked => namespace == asked || resource.scope == Scope::Cluster,
            };
            (is_there && name.starts_with(wanted.begin)).then(|| candidate(name, ""))
        };
        keys.iter().filter_map(name).collect()
    };
    names.sort_unstable_by(|one, other| one.text.cmp(&other.text));
    names.dedup_by(|one, other| one.text == other.text);
    names.truncate(NAMES_MAX);
    names
}
