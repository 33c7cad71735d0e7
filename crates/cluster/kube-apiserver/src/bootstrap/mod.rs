//! The objects that the server creates in an empty cluster, and restores if they are deleted
//! (`pkg/controlplane/controller`).

pub(super) mod flows;
pub(super) mod rbac;

use json::{Value, json};

use kube_api::Resource;
use kube_runtime::files;

/// Namespaces that always exist.
const NAMESPACES: [&str; 4] = ["default", "kube-node-lease", "kube-public", "kube-system"];

/// A required object: group, plural, namespace, content.
pub(super) type RequiredObject = (&'static str, &'static str, String, Value);

pub(super) fn namespaces() -> Vec<RequiredObject> {
    NAMESPACES.map(|name| ("", "namespaces", String::new(), json!({ "metadata": { "name": name } }))).into()
}

pub(super) fn priority_classes() -> Vec<RequiredObject> {
    let class = |name: &str, value: i64, description: &str| {
        let body = json!({
            "metadata": { "name": name }, "value": value, "description": description,
            "preemptionPolicy": "PreemptLowerPriority",
        });
        ("scheduling.k8s.io", "priorityclasses", String::new(), body)
    };
    let cluster =
        "Used for system critical pods that must run in the cluster, but can be moved to another node if necessary.";
    let node = "Used for system critical pods that must not be moved from their current node.";
    vec![class("system-node-critical", 2_000_001_000, node), class("system-cluster-critical", 2_000_000_000, cluster)]
}

/// The Service `kubernetes`, through which pods reach the API, with the servers as its endpoints, and the range of
/// Service addresses (`pkg/controlplane/controller/kubernetesservice`, `…/defaultservicecidr`).
pub(super) fn services(servers: &[String], cidr: &str, node_port: Option<i64>) -> Vec<RequiredObject> {
    let first = crate::admission::first_address(cidr);
    let labels = json!({ "component": "apiserver", "provider": "kubernetes" });
    let mut service = json!({
        "metadata": { "name": "kubernetes", "labels": labels },
        "spec": {
            "ports": [{ "name": "https", "protocol": "TCP", "port": 443, "targetPort": 6443 }],
            "clusterIP": first, "type": "ClusterIP", "sessionAffinity": "None", "ipFamilyPolicy": "SingleStack",
            "internalTrafficPolicy": "Cluster",
        },
    });
    // As with the real server, this only affects a Service that does not exist yet: delete it after a change.
    if let Some(port) = node_port {
        service["spec"]["type"] = "NodePort".into();
        service["spec"]["ports"][0]["nodePort"] = port.into();
    }
    let port = json!({ "name": "https", "port": 6443, "protocol": "TCP" });
    let addresses: Vec<Value> = servers.iter().map(|server| json!({ "ip": server })).collect();
    let endpoints = json!({
        "metadata": { "name": "kubernetes", "labels": { "endpointslice.kubernetes.io/skip-mirror": "true" } },
        "subsets": [{ "addresses": addresses, "ports": [port] }],
    });
    let endpoint = |server: &String| json!({ "addresses": [server], "conditions": { "ready": true } });
    let slice = json!({
        "metadata": { "name": "kubernetes", "labels": { "kubernetes.io/service-name": "kubernetes" } },
        "addressType": "IPv4",
        "endpoints": servers.iter().map(endpoint).collect::<Vec<_>>(),
        "ports": [{ "name": "https", "protocol": "TCP", "port": 6443 }],
    });
    let range = json!({ "metadata": { "name": "kubernetes" }, "spec": { "cidrs": [cidr] } });
    let default = || "default".to_owned();
    vec![
        ("networking.k8s.io", "servicecidrs", String::new(), range),
        ("", "services", default(), service),
        ("", "endpoints", default(), endpoints),
        ("discovery.k8s.io", "endpointslices", default(), slice),
    ]
}

/// The ConfigMaps for extension servers, which contain how users are authenticated, and for tracking the use of old
/// tokens (`pkg/controlplane/controller/clusterauthenticationtrust`, `…/legacytokentracking`).
pub(super) fn config_maps(at: &str) -> Vec<RequiredObject> {
    let authority = files::authority(files::AUTHORITY);
    let trust = json!({
        "client-ca-file": authority,
        "requestheader-allowed-names": "[\"front-proxy-client\"]",
        "requestheader-client-ca-file": authority,
        "requestheader-extra-headers-prefix": "[\"X-Remote-Extra-\"]",
        "requestheader-group-headers": "[\"X-Remote-Group\"]",
        "requestheader-username-headers": "[\"X-Remote-User\"]",
    });
    let since = json!({ "since": at.split('T').next().unwrap_or_default() });
    let map = |name: &str, data: Value| {
        let body = json!({ "metadata": { "name": name }, "data": data });
        ("", "configmaps", "kube-system".to_owned(), body)
    };
    vec![
        map("extension-apiserver-authentication", trust),
        map("kube-apiserver-legacy-service-account-token-tracking", since),
    ]
}

/// An APIService for each group and version that this server serves (`kube-aggregator`).
pub(super) fn api_services(resources: &[Resource], at: &str) -> Vec<RequiredObject> {
    let mut seen: Vec<(&str, &str)> = Vec::new();
    let mut wanted = Vec::new();
    for resource in resources {
        let served = (resource.group.as_ref(), resource.version.as_ref());
        if seen.contains(&served) || resource.custom || resource.group == "apiregistration.k8s.io" {
            continue;
        }
        seen.push(served);
        let (group, version) = served;
        let mut spec = json!({});
        if !group.is_empty() {
            spec["group"] = group.into();
        }
        spec["version"] = version.into();
        spec["groupPriorityMinimum"] = if group.is_empty() { 18_000 } else { 17_800 }.into();
        spec["versionPriority"] = 15.into();
        let condition = json!({
            "type": "Available", "status": "True", "lastTransitionTime": at, "reason": "Local",
            "message": "Local APIServices are always available",
        });
        let body = json!({
            "metadata": {
                "name": format!("{version}.{group}"), "labels": { "kube-aggregator.kubernetes.io/automanaged": "onstart" },
            },
            "spec": spec, "status": { "conditions": [condition] },
        });
        wanted.push(("apiregistration.k8s.io", "apiservices", String::new(), body));
    }
    wanted
}
