//! Services: selector, endpoints, ports, and what stands between a client and the pods.

use crate::case::{Case, Visit};
use crate::extent::{self, Extent};
use crate::fields::{field, is_alias, is_headless, labels, node_ip, node_of, ports, selector_of, template};
use crate::policies::Direction;
use crate::processes::CONTROLLER_MANAGER;
use crate::verdict::{Fault, State};
use crate::{calls, control_plane, names, nodes, peers, pods, policies, routes, workloads};
use json::Value;
use kube_api::{Object, selector};
use kube_runtime::client::pods::{is, is_active};
use kube_types::{PodTemplateSpec, ServicePort, Typed};

/// The most endpoints and the most clients that are examined.
const EXAMINED_MAX: usize = 20;

/// A ready endpoint for a port of a Service.
pub struct Endpoint {
    pub address: String,
    pub port: u16,
    pub pod: Option<Object>,
}

/// About a Service.
pub enum Cause {
    Fine {
        endpoints: usize,
    },
    Alias,
    DependsOnAnother,
    NoExternalIp,
    Endpoints(usize),
    NoEndpoints,
    /// One of its several ports has none.
    NoEndpointsFor(i64),
    /// It still counts as ready, although its node has no power.
    DeadEndpoint {
        pod: Object,
    },
    ExplainedAbove,
    LocalOnly {
        node: String,
    },
    /// The workloads of its endpoints, and after them the pods without one.
    Selects(Vec<Object>),
    LeavesOut {
        pods: usize,
    },
    NeighborsBlocked,
    NoPort {
        number: u16,
        is_target: bool,
    },
    /// It has the port, but not for TCP.
    OtherProtocol {
        number: u16,
        protocol: String,
    },
    NodePort(u16),
    TargetPort {
        port: i64,
        target: Value,
    },
    NoNamedPort {
        pod: Object,
    },
    /// The pod declares the named port, but not for the protocol that the Service wants.
    NamedPortProtocol {
        pod: Object,
        declared: String,
        wanted: String,
    },
    /// The Endpoints or the EndpointSlice that you have made has only other ports than this one of the Service.
    UnmatchedPort {
        source: Object,
        wanted: Value,
        found: Vec<Value>,
    },
    /// Such an object has the port, but no ready address.
    NoReadyAddress(Object),
    /// Endpoints with its name exist, but no EndpointSlice has their content.
    NotMirrored(Object),
    Stray {
        serving: Object,
        stray: Object,
    },
    NoSelector,
    MatchesReady {
        pod: Object,
    },
    ControllerWorks,
    MatchesUnready {
        pods: usize,
        /// Whether a listing shows one as ready, because its kubelet has not reported since.
        looks_ready: bool,
    },
    MatchesNone,
    ClosestMatch(Object),
    SecondFault,
}

/// The ready endpoints for a port of a Service, as kube-proxy sees them. The name of an only port can be empty.
pub fn endpoints(case: &Case, service: &Object, port_name: &str) -> Vec<Endpoint> {
    let namespace = service.namespace();
    let own = ports(service).iter().find(|port| port.name() == port_name);
    let protocol = own.map_or("TCP", |port| kube_api::ports::protocol(port.json()));

    let mut all = Vec::new();
    for slice in slices(case, service) {
        let Some(port) = kube_api::ports::in_slice(&slice, port_name, protocol) else { continue };
        let slice = slice.as_endpoint_slice();
        for endpoint in slice.endpoints().iter().filter(|endpoint| endpoint.conditions().ready() != Some(false)) {
            let examined = endpoint.target_ref().if_set().filter(|_| all.len() < EXAMINED_MAX);
            let pod = examined.and_then(|pod| case.get("Pod", namespace, pod.name()));
            all.extend(endpoint.addresses().first().map(|address| Endpoint { address: address.into(), port, pod }));
        }
    }
    all
}

fn slices(case: &Case, service: &Object) -> Vec<Object> {
    let is_own = |slice: &Object| slice.label("kubernetes.io/service-name") == Some(service.name());
    case.select("EndpointSlice", service.namespace(), &is_own)
}

/// The faults of a Service for any client in the cluster.
pub fn service(case: &mut Case, service: &Object) -> Fault {
    if is_alias(service) {
        case.about(service, Cause::Alias);
        return None;
    }
    if let Some(port) = ports(service).iter().find(|port| unreachable(case, service, *port, None)) {
        return match extent::of(case, service, port) {
            Extent::All => State::Unreachable,
            Extent::FromNode(_) => State::UnreachableOnSomeNodes,
            Extent::ToPod(_) => State::PartlyUnreachable,
            Extent::Nothing => State::AboutToFail,
        }
        .of(service);
    }
    if names::unresolved(case, service, None) {
        let is_everywhere = matches!(names::extent(case), Extent::All);
        return if is_everywhere { State::UnreachableByName } else { State::PartlyUnreachableByName }.of(service);
    }
    let broken = case.suspect(&mut |case| {
        case.about(service, Cause::DependsOnAnother);
        let server = selected(case, service).into_iter().find(|pod| is(pod, "Ready"))?;
        peers::unreachable(case, &server)
    });
    if broken.is_some() {
        return broken;
    }
    let view = service.as_service();
    if view.spec().r#type() == "LoadBalancer" && view.status().load_balancer().ingress().is_empty() {
        case.about(service, Cause::NoExternalIp);
        return State::NoExternalIp.of(service);
    }
    fine(case, service, ports(service).first());
    None
}

/// Explains why policies block the requests of the console and of "Send traffic", if they do.
pub fn blocked_for_console(case: &mut Case, service: &Object) -> Fault {
    let (port, node) = (ports(service).first()?, case.get("Node", "", "controlplane")?);
    let (ready, is_udp) = (endpoints(case, service, port.name()), port.protocol() == "UDP");
    let server = ready.iter().find_map(|Endpoint { address, port, pod }| {
        let pod = pod.as_ref()?;
        routes::route(case, node_of(pod), node_ip(&node), (address, *port), is_udp).blocks_ingress.then_some(pod)
    })?;
    case.about(service, Cause::Endpoints(ready.len()));
    policies::from_node(case, &node, server);
    State::UnreachableFromConsole.of(service)
}

/// Explains why a node drops the requests to a node port, if its traffic policy says so.
pub fn drops(case: &mut Case, service: &Object, port: ServicePort, node: &str) -> Fault {
    let is_here = |one: &Endpoint| one.pod.as_ref().is_none_or(|pod| node_of(pod) == node);
    let is_local = service.as_service().spec().external_traffic_policy() == "Local";
    if !is_local || endpoints(case, service, port.name()).iter().any(is_here) {
        return None;
    }
    case.about(service, Cause::LocalOnly { node: node.into() });
    case.blame(service, field!(Service.spec.external_traffic_policy));
    State::UnreachableOnSomeNodes.of(service)
}

/// The same for any node without a taint. A load balancer would avoid such a node.
pub fn dropped_somewhere(case: &mut Case, service: &Object) -> Fault {
    let port = ports(service).first().filter(|_| service.as_service().spec().r#type() == "NodePort")?;
    let nodes = case.select("Node", "", &|node| node.as_node().spec().taints().is_empty());
    nodes.iter().find_map(|node| drops(case, service, port, node.name()))
}

/// What there is to know about a port that works. A headless Service needs no port.
pub fn fine(case: &mut Case, service: &Object, port: Option<ServicePort>) {
    let ready = endpoints(case, service, port.map_or("", ServicePort::name));
    case.about(service, Cause::Fine { endpoints: ready.len() });
    let mut owners: Vec<Object> = Vec::new();
    for owner in ready.iter().filter_map(|one| one.pod.as_ref()).map(|pod| case.workload(pod)) {
        if let Err(at) = owners.binary_search_by_key(&rank(&owner), rank) {
            owners.insert(at, owner);
        }
    }
    if !owners.is_empty() {
        case.about(service, Cause::Selects(owners));
    }
    let waiting = selected(case, service).into_iter().filter(|pod| !is(pod, "Ready")).collect::<Vec<_>>();
    case.suspect(&mut |case| {
        case.about(service, Cause::LeavesOut { pods: waiting.len() });
        pods::worst(case, &waiting)
    });
    if let Some(server) = ready.iter().find_map(|one| one.pod.as_ref()) {
        policies::explain(case, server, Direction::Ingress);
    }
}

fn rank(owner: &Object) -> (bool, &str, &str) {
    (owner.kind() == "Pod", owner.kind(), owner.name())
}

fn has_selector(service: &Object) -> bool {
    !service.as_service().spec().selector().is_empty()
}

/// Whether a Service has a selector that matches a pod.
pub fn selects(service: &Object, pod: &Object) -> bool {
    has_selector(service) && selector::matches(selector_of(service), labels(pod))
}

fn selected(case: &Case, service: &Object) -> Vec<Object> {
    case.select("Pod", service.namespace(), &|pod| is_active(pod) && selects(service, pod))
}

/// Explains why connections to a port of a Service fail, and returns whether they do: those of a client, or else those
/// of any pod.
pub fn unreachable(case: &mut Case, service: &Object, port: ServicePort, client: Option<&Object>) -> bool {
    let ready = endpoints(case, service, port.name());
    if ready.is_empty() {
        let has_others = ports(service).iter().any(|other| !endpoints(case, service, other.name()).is_empty());
        case.about(service, if has_others { Cause::NoEndpointsFor(port.port()) } else { Cause::NoEndpoints });
        if case.enter(Visit::of(service)) {
            no_endpoints(case, service, port);
        } else {
            case.about(service, Cause::ExplainedAbove);
        }
        return true;
    }
    let (is_udp, asked) = (port.protocol() == "UDP", port.port() as u16);
    let servers: Vec<(&Object, u16)> = ready.iter().filter_map(|one| Some((one.pod.as_ref()?, one.port))).collect();
    let mut nodes = extent::client_nodes(case);
    nodes.retain(|node| client.is_none_or(|pod| node_of(pod) == node.name()));
    nodes.retain(|node| case.sender.as_ref().is_none_or(|sender| case.machine(node.name()) == *sender));
    let has_rules = !is_headless(service) && port.protocol() != "SCTP";
    let is_blocked = |case: &mut Case| match client {
        Some(client) => {
            servers.iter().any(|(pod, port)| policies::connection(case, client, pod, (asked, *port), is_udp))
        }
        None => servers.first().is_some_and(|&(server, port)| {
            let Some(client) = blocked_neighbor(case, service, server, port, is_udp) else { return false };
            case.about(service, Cause::NeighborsBlocked);
            policies::connection(case, &client, server, (asked, port), is_udp)
        }),
    };
    case.confirm(&mut |case| {
        case.about(service, Cause::Endpoints(ready.len()));
        has_rules && nodes.iter().any(|node| routes::stale(case, node, service, (asked, is_udp), &ready))
            || servers.iter().any(|(pod, _)| without_power(case, service, pod))
            || servers.iter().any(|(pod, _)| wrong_port(case, service, port, pod))
            || is_blocked(case)
    })
}

/// Explains that an endpoint is on a node without power, and returns whether it is.
fn without_power(case: &mut Case, service: &Object, pod: &Object) -> bool {
    let Some(node) = case.get("Node", "", node_of(pod)).filter(|node| !nodes::has_power(case, node.name())) else {
        return false;
    };
    case.about(service, Cause::DeadEndpoint { pod: pod.clone() });
    nodes::node(case, &node);
    true
}

/// One of the other pods in a Service's namespace, if policies block all of them.
fn blocked_neighbor(case: &Case, service: &Object, server: &Object, port: u16, is_udp: bool) -> Option<Object> {
    if case.list("NetworkPolicy", service.namespace()).is_empty() {
        return None;
    }
    let is_client = |pod: &Object| {
        is(pod, "Ready") && !pod.as_pod().spec().host_network() && !selector::matches(selector_of(service), labels(pod))
    };
    let mut clients = case.select("Pod", service.namespace(), &is_client);
    clients.dedup_by(|one, other| one.controller().is_some() && one.controller() == other.controller());
    clients.truncate(EXAMINED_MAX);
    let are_blocked = clients.iter().all(|client| policies::blocked(case, client, server, port, is_udp).is_some());
    clients.pop().filter(|_| are_blocked)
}

/// Explains that a Service leads to a port that a pod has not opened, and returns whether it does.
fn wrong_port(case: &mut Case, service: &Object, port: ServicePort, pod: &Object) -> bool {
    case.confirm(&mut |case| {
        case.about(service, Cause::TargetPort { port: port.port(), target: port.target_port().clone() });
        match kube_api::ports::target(port.json(), &pod["spec"]).and_then(|number| u16::try_from(number).ok()) {
            Some(number) if !routes::closed(case, pod, number, port.protocol() == "UDP") => return false,
            Some(_) => {}
            None => case.about(service, missing_name(port, pod)),
        }
        if !stray(case, service, port, pod) && !case.blame_mention(pod, "127.0.0.1") {
            case.blame(service, field!(Service.spec.ports));
        }
        true
    })
}

/// Why the named `targetPort` of a port matches none of a pod.
fn missing_name(port: ServicePort, pod: &Object) -> Cause {
    match kube_api::ports::declared(&pod["spec"]).find(|declared| declared["name"] == *port.target_port()) {
        Some(declared) => Cause::NamedPortProtocol {
            pod: pod.clone(),
            declared: kube_api::ports::protocol(declared).into(),
            wanted: kube_api::ports::protocol(port.json()).into(),
        },
        None => Cause::NoNamedPort { pod: pod.clone() },
    }
}

/// Says that a pod does not belong to the workload that serves a port. Returns whether that is so.
fn stray(case: &mut Case, service: &Object, port: ServicePort, pod: &Object) -> bool {
    let (own, is_udp) = (case.workload(pod), port.protocol() == "UDP");
    let serving = endpoints(case, service, port.name()).into_iter().find_map(|Endpoint { address, port, pod }| {
        let pod = pod?;
        let route = routes::route(case, node_of(&pod), &address, (&address, port), is_udp);
        Some(case.workload(&pod)).filter(|other| route.listens && other.uid() != own.uid())
    });
    let Some(serving) = serving else { return false };
    case.about(service, Cause::Stray { serving, stray: own.clone() });
    if !case.blame_edit(service, field!(Service.spec.selector), &|it| selector_of(it) == selector_of(service)) {
        let (of_pod, of_workload) = (field!(Pod.metadata.labels), field!(Deployment.spec.template.metadata.labels));
        case.blame(&own, if own.kind() == "Pod" { of_pod } else { of_workload });
    }
    true
}

fn no_endpoints(case: &mut Case, service: &Object, port: ServicePort) {
    let matching = selected(case, service);
    if !has_selector(service) {
        hand_made(case, service, port);
    } else if let Some(pod) = matching.iter().find(|pod| is(pod, "Ready")) {
        case.about(service, Cause::MatchesReady { pod: pod.clone() });
        if !wrong_port(case, service, port, pod)
            && control_plane::leader(case, CONTROLLER_MANAGER).is_none()
            && !calls::hinders_leader(case, CONTROLLER_MANAGER, service.namespace(), &["endpointslices"])
        {
            case.about(service, Cause::ControllerWorks);
        }
    } else if !matching.is_empty() {
        let looks_ready = matching.iter().any(|pod| is(pod, "ContainersReady"));
        case.about(service, Cause::MatchesUnready { pods: matching.len(), looks_ready });
        pods::worst(case, &matching);
    } else {
        no_match(case, service, port);
    }
}

/// Explains why a Service without a selector gets no endpoint for a port from the objects that you have made for it.
fn hand_made(case: &mut Case, service: &Object, port: ServicePort) {
    let (name, protocol) = (port.name(), kube_api::ports::protocol(port.json()));
    let mut sources = slices(case, service);
    // The controller manager copies Endpoints to EndpointSlices, which they then own.
    sources.retain(|slice| slice.controller().is_none());
    sources.extend(case.get("Endpoints", service.namespace(), service.name()));

    let lists = |source: &Object| -> Vec<Value> {
        let subsets = source.list("/subsets").iter().flat_map(|subset| subset["ports"].items());
        source.list("/ports").iter().chain(subsets).cloned().collect()
    };
    // What the controller has left after the removal of a selector is empty.
    sources.retain(|source| !source.list("/subsets").is_empty() || !source.list("/endpoints").is_empty());
    let with_port = sources.iter().find(|source| kube_api::ports::find(&lists(source), name, protocol).is_some());

    match (with_port, sources.first()) {
        (Some(source), _) if source.list("/subsets").iter().any(|subset| !subset["addresses"].items().is_empty()) => {
            case.about(service, Cause::NotMirrored(source.clone()));
            if control_plane::leader(case, CONTROLLER_MANAGER).is_none() {
                case.blame(source, "/metadata");
            }
        }
        (Some(source), _) => {
            case.about(service, Cause::NoReadyAddress(source.clone()));
            case.blame(source, if source.kind() == "Endpoints" { "/subsets" } else { "/endpoints" });
        }
        (None, Some(source)) => {
            let (wanted, found) = (port.json().clone(), lists(source));
            case.about(service, Cause::UnmatchedPort { source: source.clone(), wanted, found });
            if !case.blame_edit(service, field!(Service.spec.ports), &|it| {
                it.at("/spec/ports") == service.at("/spec/ports")
            }) {
                case.blame(source, if source.kind() == "Endpoints" { "/subsets" } else { "/ports" });
            }
        }
        (None, None) => {
            case.about(service, Cause::NoSelector);
            case.blame(service, field!(Service.spec.selector));
        }
    }
}

fn no_match(case: &mut Case, service: &Object, port: ServicePort) {
    case.about(service, Cause::MatchesNone);
    let Some(meant) = meant(case, service, port) else {
        if !["Deployment", "Pod"].iter().any(|kind| case.blame_deletion(kind, service.namespace(), service.name())) {
            case.blame(service, field!(Service.spec.selector));
        }
        return;
    };
    if !selector::matches(selector_of(service), pod_of(&meant).metadata().labels().as_map()) {
        case.about(service, Cause::ClosestMatch(meant.clone()));
        case.blame(service, field!(Service.spec.selector));
    }
    // Further faults would only show once the selector is right.
    if workloads::scaled_to_zero(case, &meant) {
        return;
    }
    let own = if meant.kind() == "Pod" { vec![meant.clone()] } else { workloads::pods_of(case, &meant) };
    if let Some(pod) = own.iter().find(|pod| is(pod, "Ready")) {
        case.confirm(&mut |case| {
            case.about(service, Cause::SecondFault);
            wrong_port(case, service, port, pod)
        });
    } else if meant.kind() != "Pod" {
        case.suspect(&mut |case| workloads::workload(case, &meant));
    }
}

/// The metadata and the specification of a pod, or of the pods of a workload.
pub fn pod_of(object: &Object) -> PodTemplateSpec<'_> {
    if object.kind() == "Pod" { PodTemplateSpec::of(object) } else { template(object) }
}

/// The workload or pod that a Service most likely should select.
fn meant(case: &Case, service: &Object, port: ServicePort) -> Option<Object> {
    let (wanted, target) = (service.as_service().spec().selector(), port.target_port());
    let kinds = ["Deployment", "StatefulSet", "DaemonSet", "Pod"];
    let all = kinds.iter().flat_map(|kind| case.select(kind, service.namespace(), &|one| one.controller().is_none()));
    let score = |one: &Object| {
        let pod = pod_of(one);
        let equal = wanted.iter().filter(|(name, value)| pod.metadata().labels().get(name) == Some(value)).count();
        let is_named = one.name() == service.name() || wanted.iter().any(|(_, value)| value == one.name());
        let mut ports = pod.spec().containers().iter().flat_map(|container| container.ports());
        let has_port = ports.any(|one| *target == one.container_port() || *target == one.name());
        let is_match = equal == wanted.iter().count();
        8 * usize::from(is_match) + 2 * equal + 2 * usize::from(is_named) + usize::from(has_port)
    };
    all.max_by_key(score).filter(|one| score(one) > 0)
}
