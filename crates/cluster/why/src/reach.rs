//! Who can reach a pod, for its drawing. These are the same questions to the nodes as for a failed request.

use crate::case::Case;
use crate::fields::{node_of, pod_ip};
use crate::policies::{self, Direction};
use crate::wording::policies::{own_labels, rules};
use crate::{Scene, routes};
use kube_api::Object;
use protocol::mechanisms::{Connection, Party, Passage, Policy, Reach};

const DNS_PORT: u16 = 53;

/// The connections from each caller to a port of the server, by default its lowest open one.
pub fn of(scene: &dyn Scene, callers: &[&Object], server: &Object, port: Option<u16>, dns: Option<&Object>) -> Reach {
    let case = &Case::new(scene);
    let mut reach = Reach {
        callers: callers.iter().map(|pod| party(case, pod, Direction::Egress)).collect(),
        servers: Vec::new(),
        connections: Vec::new(),
    };

    let mut servers = vec![(server, port.or_else(|| open_ports(scene, server).first().copied()), false)];
    if let Some(dns) = dns.filter(|_| reach.callers.iter().any(|caller| !caller.policies.is_empty())) {
        servers.push((dns, Some(DNS_PORT), true));
    }

    for (server, (pod, port, is_udp)) in servers.into_iter().enumerate() {
        reach.servers.push(Party { port, ..party(case, pod, Direction::Ingress) });
        let port = port.unwrap_or_default();
        let listens = routes::route(case, node_of(pod), pod_ip(pod), (pod_ip(pod), port), is_udp).listens;

        for (caller, client) in callers.iter().enumerate() {
            let passage = match policies::blocked(case, client, pod, port, is_udp) {
                Some(Direction::Egress) => Passage::EgressBlocked,
                Some(Direction::Ingress) => Passage::IngressBlocked,
                None if listens => Passage::Open,
                None => Passage::Closed,
            };
            reach.connections.push(Connection { caller, server, passage });
        }
    }
    reach
}

/// The ports on which the programs of a pod listen.
pub fn open_ports(scene: &dyn Scene, pod: &Object) -> Vec<u16> {
    routes::route(&Case::new(scene), node_of(pod), pod_ip(pod), (pod_ip(pod), 0), false).ports
}

/// The port of a pod to which the first port of a Service leads.
pub fn target_port(service: &Object, pod: &Object) -> Option<u16> {
    u16::try_from(kube_api::ports::target(service.at("/spec/ports/0"), &pod["spec"])?).ok()
}

fn party(case: &Case, pod: &Object, direction: Direction) -> Party {
    let policy = |policy: &Object| Policy { name: policy.name().into(), rules: rules(policy, direction) };
    let labels = |object: &Object| own_labels(object).replace("<none>", "");

    Party {
        workload: case.workload(pod).name().into(),
        namespace: pod.namespace().into(),
        labels: labels(pod),
        namespace_labels: case.get("Namespace", "", pod.namespace()).as_ref().map(labels).unwrap_or_default(),
        port: None,
        policies: policies::isolating(case, pod, direction).iter().map(policy).collect(),
    }
}
