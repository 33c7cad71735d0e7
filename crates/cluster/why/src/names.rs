//! The cluster's DNS: the way to CoreDNS, and its answer.

use crate::case::Case;
use crate::extent::{self, Extent};
use crate::fields::{field, is_headless, node_of, ports};
use crate::services::Endpoint;
use crate::{control_plane, pods, services};
use kube_api::Object;
use kube_types::{PodSpec, ServicePort, Typed};
use machine_api::node::{Request, Response};
use machine_api::why::Lookup;

const SYSTEM: &str = "kube-system";
pub const DOMAIN: &str = "cluster.local";
/// The address of the name server that kubeadm gives to the kubelets.
const USUAL_SERVER: &str = "10.96.0.10";

/// Why a name does not resolve.
pub enum Cause {
    DnsPolicy {
        pod: Object,
    },
    Unresolved {
        name: String,
        client: Object,
    },
    /// For any pod. `server` is the address of the cluster's name server.
    LookupsFail {
        name: String,
        server: String,
        extent: Extent,
    },
    NoService,
    NoPort {
        service: Object,
    },
    NoSuchName,
    ServerFailure,
    Forwarded {
        address: String,
    },
    Corefile(Object),
}

/// The port for queries in the Service of CoreDNS.
fn query_port(service: &Object) -> Option<ServicePort<'_>> {
    ports(service).iter().find(|port| port.port() == 53 && port.protocol() == "UDP")
}

fn servers(case: &Case) -> Vec<Endpoint> {
    let Some(dns) = case.get("Service", SYSTEM, "kube-dns") else { return Vec::new() };
    services::endpoints(case, &dns, query_port(&dns).map_or("", ServicePort::name))
}

/// Which lookups fail, given that some do.
pub fn extent(case: &Case) -> Extent {
    let Some(dns) = case.get("Service", SYSTEM, "kube-dns") else { return Extent::All };
    query_port(&dns).map_or(Extent::All, |port| extent::of(case, &dns, port))
}

/// The answer of one of the name servers.
pub fn look_up(case: &Case, name: &str) -> Option<Lookup> {
    servers(case).into_iter().find_map(|endpoint| {
        let request = Request::Lookup { server: endpoint.address, name: name.to_owned() };
        match case.ask(node_of(&endpoint.pod?), &request)? {
            Response::Lookup(answer) => Some(answer),
            _ => None,
        }
    })
}

/// Explains why the name of a Service does not resolve, and returns whether that is so: for a client, or else for any pod.
pub fn unresolved(case: &mut Case, service: &Object, client: Option<&Object>) -> bool {
    client.is_some_and(|pod| avoids_cluster(case, pod)) || case.confirm(&mut |case| query_fails(case, service, client))
}

/// Explains that a pod is set not to ask the cluster's name server, and returns whether it is.
pub fn avoids_cluster(case: &mut Case, pod: &Object) -> bool {
    let is_so = asks_elsewhere(pod.as_pod().spec());
    if is_so {
        case.add(Cause::DnsPolicy { pod: pod.clone() });
        case.blame_pod(pod, field!(Pod.spec.dns_policy));
    }
    is_so
}

/// The address of the cluster's name server.
pub fn cluster_address(case: &Case) -> Option<String> {
    Some(case.get("Service", SYSTEM, "kube-dns")?.as_service().spec().cluster_ip().to_owned())
}

/// Whether a pod has another name server than the cluster's.
fn asks_elsewhere(spec: PodSpec) -> bool {
    match spec.dns_policy() {
        "None" => spec.dns_config().nameservers().first() != Some(USUAL_SERVER),
        "ClusterFirst" => spec.host_network(),
        policy => policy == "Default",
    }
}

/// Explains why queries do not reach CoreDNS, and returns whether that is so.
pub fn server_fails(case: &mut Case, client: Option<&Object>) -> bool {
    let Some(dns) = case.get("Service", SYSTEM, "kube-dns") else {
        case.add(Cause::NoService);
        case.blame_deletion("Service", SYSTEM, "kube-dns");
        return true;
    };
    let Some(port) = query_port(&dns) else {
        case.add(Cause::NoPort { service: dns.clone() });
        case.blame(&dns, field!(Service.spec.ports));
        return true;
    };
    if services::unreachable(case, &dns, port, client) {
        // The Corefile decides on which ports CoreDNS listens.
        if let Some(settings) = case.get("ConfigMap", SYSTEM, "coredns")
            && settings.as_config_map().data().get("Corefile").is_none_or(|text| !text.contains(":53 "))
        {
            case.blame_value(&settings, field!(ConfigMap.data));
        }
        return true;
    }
    false
}

fn query_fails(case: &mut Case, service: &Object, client: Option<&Object>) -> bool {
    let name = format!("{}.{}.svc.{DOMAIN}", service.name(), service.namespace());
    let cause = match client {
        Some(client) => Cause::Unresolved { name: name.clone(), client: client.clone() },
        None => match extent(case) {
            Extent::Nothing => return false,
            extent => {
                let server = cluster_address(case).unwrap_or_else(|| USUAL_SERVER.to_owned());
                Cause::LookupsFail { name: name.clone(), server, extent }
            }
        },
    };
    case.add(cause);
    if server_fails(case, client) {
        return true;
    }

    case.add(match look_up(case, &name) {
        None | Some(Lookup::Addresses(_)) => return false,
        // A headless Service without ready pods has no name.
        Some(Lookup::NoSuchName) if is_headless(service) => return false,
        Some(Lookup::NoSuchName) => Cause::NoSuchName,
        Some(Lookup::Failure) => Cause::ServerFailure,
        Some(Lookup::Forwarded(address)) => Cause::Forwarded { address },
    });
    let servers: Vec<_> = servers(case).into_iter().filter_map(|one| one.pod).collect();
    if control_plane::api(case).or_else(|| pods::worst(case, &servers)).is_none() {
        match case.get("ConfigMap", SYSTEM, "coredns") {
            Some(settings) => {
                case.add(Cause::Corefile(settings.clone()));
                case.blame(&settings, field!(ConfigMap.data));
            }
            None => case.give_up(),
        }
    }
    true
}
