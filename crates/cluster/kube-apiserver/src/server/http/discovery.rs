//! Discovery: the available groups, versions and resources (`staging/src/k8s.io/apiserver/pkg/endpoints/discovery`).

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use json::{Map, Value, json};
use net::HttpResponse;
use sha2::{Digest, Sha256};

use crate::server::state::Server;
use crate::{aggregation, custom};
use kube_api::{Resource, schema};

/// The groups in the aggregator's order.
const GROUPS: [&str; 20] = [
    "apiregistration.k8s.io",
    "apps",
    "events.k8s.io",
    "authentication.k8s.io",
    "authorization.k8s.io",
    "autoscaling",
    "batch",
    "certificates.k8s.io",
    "networking.k8s.io",
    "policy",
    "rbac.authorization.k8s.io",
    "storage.k8s.io",
    "admissionregistration.k8s.io",
    "apiextensions.k8s.io",
    "scheduling.k8s.io",
    "coordination.k8s.io",
    "node.k8s.io",
    "discovery.k8s.io",
    "resource.k8s.io",
    "flowcontrol.apiserver.k8s.io",
];

/// Handles requests for discovery. With `is_aggregated`, the lists of groups also contain their resources.
pub(super) fn answer(server: &Server, path: &str, is_aggregated: bool) -> Option<HttpResponse> {
    let parts: Vec<&str> = path.split('/').filter(|part| !part.is_empty()).collect();
    let body = match parts.as_slice() {
        ["api"] | ["apis"] if is_aggregated => {
            let kind = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";
            let list = all(server, parts.first() == Some(&"api"));
            return Some(HttpResponse::new(200, kind, format!("{list}\n")));
        }
        ["api"] => {
            let address = format!("{}:6443", server.config.address);
            let by_client = json!([{ "clientCIDR": "0.0.0.0/0", "serverAddress": address }]);
            json!({ "kind": "APIVersions", "versions": ["v1"], "serverAddressByClientCIDRs": by_client })
        }
        ["apis"] => {
            let groups: Vec<Value> = groups(server).iter().map(|group| api_group(server, group)).collect();
            json!({ "kind": "APIGroupList", "apiVersion": "v1", "groups": groups })
        }
        ["api", version] => resource_list(server, "", version)?,
        ["apis", group] => {
            if !groups(server).iter().any(|known| known == group) {
                return None;
            }
            let mut found = json!({ "kind": "APIGroup", "apiVersion": "v1" });
            if let (Value::Object(fields), Value::Object(more)) = (&mut found, api_group(server, group)) {
                fields.extend(more);
            }
            found
        }
        ["apis", group, version] if aggregation::unavailable(&server.cache).any(|down| down == (*group, *version)) => {
            return Some(HttpResponse::new(503, "text/plain; charset=utf-8", "service unavailable\n"));
        }
        ["apis", group, version] => resource_list(server, group, version)?,
        ["openapi", "v2"] => {
            let custom = |resource: &Resource| custom::schema(&server.cache, resource).cloned();
            let document = schema::swagger::document(&server.config.version, &server.resources, &custom);
            return Some(HttpResponse::json(200, document));
        }
        ["openapi", "v3"] => open_api(server),
        ["openapi", "v3", "api", version] => types(server, "", version)?,
        ["openapi", "v3", "apis", group, version] => types(server, group, version)?,
        _ => return None,
    };
    Some(HttpResponse::json(200, format!("{body}\n")))
}

/// The paths of the OpenAPI documents for each group and version.
fn open_api(server: &Server) -> Value {
    let mut paths = Map::new();
    for group in std::iter::once(String::new()).chain(groups(server)) {
        for version in versions(server, &group) {
            let path = if group.is_empty() { format!("api/{version}") } else { format!("apis/{group}/{version}") };
            let at = json!({ "serverRelativeURL": format!("/openapi/v3/{path}") });
            paths.insert(path, at);
        }
    }
    json!({ "paths": paths })
}

fn types(server: &Server, group: &str, version: &str) -> Option<Value> {
    let fits = |resource: &&Resource| resource.group == group && resource.version == version;
    let resources: Vec<&Resource> = server.offered().filter(fits).collect();
    let custom = |resource: &Resource| custom::schema(&server.cache, resource).cloned();
    (!resources.is_empty()).then(|| schema::document(&resources, &custom))
}

/// The names of all groups except for the core group.
fn groups(server: &Server) -> Vec<String> {
    let mut groups: Vec<String> = GROUPS.iter().map(|group| (*group).to_owned()).collect();
    for resource in server.offered().filter(|resource| !resource.group.is_empty()) {
        if !groups.iter().any(|known| *known == resource.group) {
            groups.push(resource.group.to_string());
        }
    }
    groups[GROUPS.len()..].sort_unstable();
    groups.retain(|group| server.offered().any(|resource| resource.group == *group));
    groups
}

fn versions(server: &Server, group: &str) -> Vec<String> {
    let mut versions: Vec<String> = Vec::new();
    for resource in server.offered().filter(|resource| resource.group == group) {
        if !versions.iter().any(|known| *known == resource.version) {
            versions.push(resource.version.to_string());
        }
    }
    versions.sort_by_key(|version| std::cmp::Reverse(priority(version)));
    versions
}

/// The order of versions: `v2`, `v1`, `v2beta1`, `v1alpha1`, and then all other names
/// (`staging/src/k8s.io/apimachinery/pkg/version/helpers.go`, `CompareKubeAwareVersionStrings`).
fn priority(version: &str) -> Option<(u8, u32, u32)> {
    let rest = version.strip_prefix('v')?;
    let (stage, major, minor) = match (rest.split_once("alpha"), rest.split_once("beta")) {
        (Some((major, minor)), _) => (0, major, minor),
        (_, Some((major, minor))) => (1, major, minor),
        _ => (2, rest, "0"),
    };
    Some((stage, major.parse().ok()?, minor.parse().ok()?))
}

fn api_group(server: &Server, group: &str) -> Value {
    let entry = |version: &String| json!({ "groupVersion": format!("{group}/{version}"), "version": version });
    let versions: Vec<Value> = versions(server, group).iter().map(entry).collect();
    let preferred = versions.first().cloned().unwrap_or_default();
    json!({ "name": group, "versions": versions, "preferredVersion": preferred })
}

/// Whether a resource has this subresource.
pub(super) fn has_subresource(server: &Server, resource: &Resource, name: &str) -> bool {
    subresources(server, resource).iter().any(|(known, ..)| *known == name)
}

/// The subresources of a resource: name, kind and verbs.
fn subresources(server: &Server, resource: &Resource) -> Vec<(&'static str, String, &'static [&'static str])> {
    const CHANGE: &[&str] = &["get", "patch", "update"];
    const CREATE: &[&str] = &["create"];
    const STREAM: &[&str] = &["create", "get"];
    const PROXY: &[&str] = &["create", "delete", "get", "patch", "update"];
    let own = || resource.kind.to_string();
    let part = |name: &'static str| match name {
        "attach" => (name, "PodAttachOptions".into(), STREAM),
        "exec" => (name, "PodExecOptions".into(), STREAM),
        "portforward" => (name, "PodPortForwardOptions".into(), STREAM),
        "binding" => (name, "Binding".into(), CREATE),
        "eviction" => (name, "Eviction".into(), CREATE),
        "token" => (name, "TokenRequest".into(), CREATE),
        "proxy" => (name, format!("{}ProxyOptions", resource.kind), PROXY),
        "log" => (name, own(), &["get"][..]),
        "finalize" => (name, own(), &["update"][..]),
        "scale" => (name, "Scale".into(), CHANGE),
        _ => (name, own(), CHANGE),
    };
    let built_in = resource.parts.split(',').filter(|name| !matches!(*name, "" | "-"));
    let custom = ["status", "scale"].into_iter().filter(|name| custom::has_subresource(&server.cache, resource, name));
    built_in.chain(custom).map(part).collect()
}

/// The group and the version of a subresource's kind, if they are not those of its resource.
fn own_group(kind: &str) -> Option<(&'static str, &'static str)> {
    match kind {
        "Scale" => Some(("autoscaling", "v1")),
        "Eviction" => Some(("policy", "v1")),
        "TokenRequest" => Some(("authentication.k8s.io", "v1")),
        _ => None,
    }
}

/// The response for `/api/v1` or `/apis/apps/v1`.
fn resource_list(server: &Server, group: &str, version: &str) -> Option<Value> {
    let mut resources = Vec::new();
    let fits = |resource: &&Resource| resource.group == group && resource.version == version;
    for resource in server.offered().filter(fits) {
        let mut entry = json!({
            "name": resource.plural, "singularName": resource.singular, "namespaced": resource.is_namespaced(),
            "kind": resource.kind, "verbs": resource.verbs,
        });
        add_names(resource, entry.as_object_mut()?);
        if resource.can("watch") {
            entry["storageVersionHash"] = storage_hash(resource).into();
        }
        resources.push(entry);
        resources.extend(subresources(server, resource).into_iter().map(|(name, kind, verbs)| {
            let name = format!("{}/{name}", resource.plural);
            let mut entry = json!({ "name": name, "singularName": "", "namespaced": resource.is_namespaced() });
            // Without them, `kubectl drain` deletes pods instead of evicting them.
            if let Some((group, version)) = own_group(&kind) {
                (entry["group"], entry["version"]) = (group.into(), version.into());
            }
            (entry["kind"], entry["verbs"]) = (kind.into(), json!(verbs));
            entry
        }));
    }
    if resources.is_empty() {
        return None;
    }
    let mut list = json!({ "kind": "APIResourceList" });
    if !group.is_empty() {
        list["apiVersion"] = "v1".into();
    }
    list["groupVersion"] = if group.is_empty() { version.to_owned() } else { format!("{group}/{version}") }.into();
    list["resources"] = resources.into();
    Some(list)
}

/// The hash of the version in which a kind is stored (`discovery.StorageVersionHash`).
fn storage_hash(resource: &Resource) -> String {
    const LENGTH: usize = 8;
    // Both groups serve the same events.
    let group = if resource.plural == "events" { "" } else { &resource.group };
    let kind = format!("{group}/{}/{}", resource.version, resource.kind);
    STANDARD.encode(&Sha256::digest(kind)[..LENGTH])
}

fn add_names(resource: &Resource, entry: &mut Map) {
    if !resource.short_names.is_empty() {
        entry.insert("shortNames", json!(resource.short_names));
    }
    if !resource.categories.is_empty() {
        entry.insert("categories", json!(resource.categories));
    }
}

/// Aggregated discovery: everything in one response (`apidiscovery.k8s.io/v2`).
fn all(server: &Server, core: bool) -> Value {
    let names = if core { vec![String::new()] } else { groups(server) };
    let stale = aggregation::unavailable(&server.cache).filter(|_| !core).map(|(group, version)| {
        json!({ "metadata": { "name": group }, "versions": [{ "version": version, "freshness": "Stale" }] })
    });
    let items: Vec<Value> = names.iter().map(|group| group_discovery(server, group)).chain(stale).collect();
    json!({ "kind": "APIGroupDiscoveryList", "apiVersion": "apidiscovery.k8s.io/v2", "metadata": {}, "items": items })
}

fn group_discovery(server: &Server, group: &str) -> Value {
    let versions: Vec<Value> = versions(server, group)
        .iter()
        .map(|version| {
            let fits = |resource: &&Resource| resource.group == group && resource.version == *version;
            let resources: Vec<Value> =
                server.offered().filter(fits).map(|resource| resource_discovery(server, resource)).collect();
            json!({ "version": version, "resources": resources, "freshness": "Current" })
        })
        .collect();
    let mut metadata = json!({});
    if !group.is_empty() {
        metadata["name"] = group.into();
    }
    metadata["creationTimestamp"] = Value::Null;
    json!({ "metadata": metadata, "versions": versions })
}

fn resource_discovery(server: &Server, resource: &Resource) -> Value {
    let kind = |kind: &str| {
        // Subresources that belong to a different group than their resource.
        let (group, version) = own_group(kind).unwrap_or((resource.group.as_ref(), resource.version.as_ref()));
        json!({ "group": group, "version": version, "kind": kind })
    };
    let mut entry = json!({
        "resource": resource.plural, "responseKind": kind(&resource.kind),
        "scope": if resource.is_namespaced() { "Namespaced" } else { "Cluster" },
        "singularResource": resource.singular, "verbs": resource.verbs,
    });
    if let Some(fields) = entry.as_object_mut() {
        add_names(resource, fields);
    }
    let parts: Vec<Value> = subresources(server, resource)
        .into_iter()
        .map(|(name, own, verbs)| json!({ "subresource": name, "responseKind": kind(&own), "verbs": verbs }))
        .collect();
    if !parts.is_empty() {
        entry["subresources"] = parts.into();
    }
    entry
}
