//! Services with their endpoints, and why there are none: a selector or port that does not match, or pods that are not
//! ready.

use json::Value;
use kube_api::Object;
use protocol::ServiceView;
use protocol::decisions::ObjectName;
use protocol::facts::Endpoint;
use std::net::SocketAddrV4;
use world::cluster::registry::object;
use world::traffic;

/// The specification of a Service.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct ServiceSpec {
    namespace: String,
    name: String,
    ports: String,
    /// The values of `targetPort` that are numbers.
    targets: Vec<u64>,
    /// Whether it has a selector. Otherwise, its endpoints are managed by someone else.
    selects: bool,
    /// Whether it is an alias for a name outside the cluster.
    is_external: bool,
    has_cluster_ip: bool,
    /// Where its visitors go.
    address: Option<SocketAddrV4>,
}

impl ServiceSpec {
    fn owns(&self, slice: &ServiceEndpoints) -> bool {
        slice.namespace == self.namespace && slice.service == self.name
    }

    /// Its name, if this is its [`traffic::address`].
    pub fn name_at(&self, address: SocketAddrV4) -> Option<ObjectName> {
        (self.address == Some(address)).then(|| ObjectName::new(&self.namespace, &self.name))
    }

    /// Its endpoints among all slices; `None` without a cluster IP.
    pub fn routed_endpoints<'a>(&self, slices: impl Iterator<Item = &'a ServiceEndpoints>) -> Option<Vec<Endpoint>> {
        let own = slices.filter(|slice| self.owns(slice));
        self.has_cluster_ip.then(|| own.flat_map(|slice| &slice.endpoints).cloned().collect())
    }
}

/// The contents of an EndpointSlice.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct ServiceEndpoints {
    namespace: String,
    service: String,
    endpoints: Vec<Endpoint>,
    has_ports: bool,
}

/// Whether it is one of the cluster's own Services, which the learner did not create.
fn is_own(namespace: &str, name: &str) -> bool {
    namespace.starts_with("kube-") || (namespace, name) == ("default", "kubernetes")
}

pub(super) fn parse_service(stored: &[u8]) -> Option<ServiceSpec> {
    let service = object(stored)?;
    if is_own(service.namespace(), service.name()) {
        return None;
    }
    let target = |port: &Value| port.get("targetPort").or(port.get("port")).and_then(Value::as_u64);
    Some(ServiceSpec {
        namespace: service.namespace().into(),
        name: service.name().into(),
        ports: ports(&service),
        targets: service.list("/spec/ports").iter().filter_map(target).collect(),
        selects: service.map("/spec/selector").is_some_and(|selector| !selector.is_empty()),
        is_external: service.text("/spec/type") == "ExternalName",
        has_cluster_ip: cluster_ip(&service).is_some(),
        address: traffic::address(&service),
    })
}

/// `None` for a headless Service, and for an alias.
pub(crate) fn cluster_ip(service: &Object) -> Option<&str> {
    Some(service.text("/spec/clusterIP")).filter(|address| !matches!(*address, "" | "None"))
}

/// The entries of an EndpointSlice.
pub(crate) fn endpoints(slice: &Object) -> impl Iterator<Item = Endpoint> {
    slice.list("/endpoints").iter().map(|endpoint| Endpoint {
        address: endpoint.at("/addresses/0").text().to_owned(),
        pod: endpoint["targetRef"]["name"].as_str().map(str::to_owned),
        is_ready: endpoint["conditions"]["ready"] != false,
    })
}

/// The ports as `kubectl get services` prints them.
pub(super) fn ports(service: &Object) -> String {
    let port = |port: &Value| {
        let node = port["nodePort"].as_u64().map_or(String::new(), |node| format!(":{node}"));
        format!("{}{node}/{}", port["port"], port.at("/protocol").text())
    };
    service.list("/spec/ports").iter().map(port).collect::<Vec<_>>().join(",")
}

pub(super) fn parse_slice(stored: &[u8]) -> Option<ServiceEndpoints> {
    let slice = object(stored)?;
    let service = slice.label("kubernetes.io/service-name")?;
    if is_own(slice.namespace(), service) {
        return None;
    }
    Some(ServiceEndpoints {
        namespace: slice.namespace().into(),
        service: service.into(),
        endpoints: endpoints(&slice).collect(),
        has_ports: !slice.list("/ports").is_empty(),
    })
}

/// The view of a Service with its slices. `declared` returns the ports that the containers of a pod declare.
pub(super) fn view<'a>(
    spec: &ServiceSpec,
    written: i64,
    slices: impl Iterator<Item = &'a ServiceEndpoints>,
    declared: impl Fn(&str, &str) -> Vec<u64>,
    pod_at: impl Fn(&str) -> Option<ObjectName>,
) -> ServiceView {
    let slices: Vec<&ServiceEndpoints> = slices.filter(|slice| spec.owns(slice)).collect();
    let all = || slices.iter().flat_map(|slice| &slice.endpoints);
    let ready = all().filter(|endpoint| endpoint.is_ready);
    // An endpoint that is written by hand only has an address.
    let name_at = |address: &str| pod_at(address).filter(|pod| pod.namespace == spec.namespace).map(|pod| pod.name);
    let pod_of = |endpoint: &Endpoint| endpoint.pod.clone().or_else(|| name_at(&endpoint.address));
    let pods: Vec<String> = ready.map(|endpoint| pod_of(endpoint).unwrap_or_default()).collect();
    let ports = pods.first().map_or_else(Vec::new, |pod| declared(&spec.namespace, pod));
    let stray = spec.targets.iter().find(|target| !ports.is_empty() && !ports.contains(target));
    let trouble = match stray {
        _ if spec.is_external || !spec.selects => String::new(),
        _ if slices.is_empty() => "no endpoints yet".into(),
        _ if all().next().is_none() => "no running pod is selected".into(),
        _ if pods.is_empty() => "no pod is ready".into(),
        _ if !slices.iter().any(|slice| slice.has_ports) => "no pod has a port of this name".into(),
        Some(target) => format!("port {target} is not open: the pods use {}", ports[0]),
        None => String::new(),
    };
    let (namespace, name, ports) = (spec.namespace.clone(), spec.name.clone(), spec.ports.clone());
    ServiceView { namespace, name, ports, pods, routing: None, trouble, written }
}
