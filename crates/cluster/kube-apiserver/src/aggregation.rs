//! The groups that another server serves, and the pods behind its Service (`kube-aggregator`).

use json::Value;

use crate::cache::Cache;
use kube_api::{Object, Resource, Scope, Words, kinds};

/// The prefix of the APIServices, which specify the server of each group.
pub(super) const API_SERVICES: &str = "/registry/apiregistration.k8s.io/apiservices/";

/// The group that metrics-server serves.
pub(super) const METRICS: &str = "metrics.k8s.io";

/// A pod that can respond to a request.
pub(super) struct BackendPod {
    pub(super) namespace: String,
    pub(super) pod: String,
    pub(super) port: u16,
}

/// The resources of groups from other servers that are available.
pub(super) fn resources(cache: &Cache) -> Vec<Resource> {
    let service = cache.get(&format!("{API_SERVICES}v1beta1.{METRICS}"));
    if !service.is_some_and(|service| condition(cache, service).is_some_and(|(is_available, ..)| is_available)) {
        return Vec::new();
    }
    let resource = |plural: &'static str, kind: &'static str, scope| Resource {
        group: METRICS.into(),
        version: "v1beta1".into(),
        plural: plural.into(),
        singular: String::new(),
        kind: kind.into(),
        short_names: Vec::new(),
        scope,
        verbs: ["get", "list"].map(Words::Borrowed).to_vec(),
        categories: Vec::new(),
        prefix: format!("/registry/{METRICS}/{plural}"),
        custom: true,
        parts: "",
        strategy: &kinds::CUSTOM,
    };
    vec![resource("nodes", "NodeMetrics", Scope::Cluster), resource("pods", "PodMetrics", Scope::Namespaced)]
}

/// The groups and versions whose servers are not available.
pub(super) fn unavailable(cache: &Cache) -> impl Iterator<Item = (&str, &str)> {
    let is_down = |service: &&Object| condition(cache, service).is_some_and(|(is_available, ..)| !is_available);
    let down = cache.range(API_SERVICES, "").map(|(_, service)| service).filter(is_down);
    down.map(|service| (service.text("/spec/group"), service.text("/spec/version")))
}

/// Whether the server of a group is available, with reason and message (`pkg/controllers/status/remote`); `None` for a
/// group that is served here.
pub(super) fn condition(cache: &Cache, service: &Object) -> Option<(bool, &'static str, String)> {
    let name = service.text("/spec/service/name");
    let namespace = service.text("/spec/service/namespace");
    if name.is_empty() {
        return None;
    }
    let about = format!("service/{name} in {namespace:?}");
    Some(if cache.get(&format!("/registry/services/specs/{namespace}/{name}")).is_none() {
        (false, "ServiceNotFound", format!("{about} is not present"))
    } else if find_backend(cache, namespace, name, "").is_none() {
        (false, "MissingEndpoints", format!("endpointslices for {about} have no addresses with port name \"https\""))
    } else {
        (true, "Passed", "all checks passed".to_owned())
    })
}

/// A ready pod of a Service, at the port with this name or number; if it is empty, at any port.
pub(super) fn find_backend(cache: &Cache, namespace: &str, name: &str, port: &str) -> Option<BackendPod> {
    let service = cache.get(&format!("/registry/services/specs/{namespace}/{name}"))?;
    let number = Some(port.parse::<u64>().unwrap_or(0));
    let named = service.list("/spec/ports").iter().find(|port| port["port"].as_u64() == number);
    let port = named.map_or(port, |one| one["name"].text());
    let prefix = format!("/registry/endpointslices/{namespace}/");
    let slices = cache.range(&prefix, "").map(|(_, slice)| slice);
    let mut slices = slices.filter(|slice| slice.label("kubernetes.io/service-name") == Some(name));
    slices.find_map(|slice| {
        let fits = |one: &&Value| port.is_empty() || one["name"] == port;
        let number = slice.list("/ports").iter().find(fits)?["port"].as_u64()?;
        let endpoint = slice.list("/endpoints").iter().find(|endpoint| endpoint["conditions"]["ready"] != false)?;
        let pod = endpoint["targetRef"]["name"].as_str()?.to_owned();
        Some(BackendPod { namespace: namespace.to_owned(), pod, port: u16::try_from(number).ok()? })
    })
}
