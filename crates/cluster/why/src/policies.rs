//! NetworkPolicies. The nodes decide whether a connection is blocked, and these rules find the policies behind that.

use crate::case::Case;
use crate::fields::{SPEC, node_of, pod_ip};
use crate::routes;
use kube_api::Object;
use kube_runtime::network_policy::{Traffic, isolates};
use kube_types::{List, NetworkPolicyPeer, NetworkPolicyPort, Typed};

/// The most policies that are described.
const POLICIES_MAX: usize = 3;

/// Why a connection is blocked.
pub enum Cause {
    /// The policies are in `namespace`.
    Dropped {
        client: Object,
        server: Object,
        port: u16,
        is_udp: bool,
        namespace: String,
    },
    DroppedFromNode {
        node: Object,
        server: Object,
    },
    Allows(Object, Direction),
    PeerLabels(Object),
    PortOfPod {
        port: u16,
        asked: u16,
    },
}

/// A policy type.
#[derive(Clone, Copy, PartialEq)]
pub enum Direction {
    Ingress,
    Egress,
}

/// A rule for either direction.
pub struct Rule<'a> {
    pub peers: List<'a, NetworkPolicyPeer<'a>>,
    pub ports: List<'a, NetworkPolicyPort<'a>>,
}

impl Direction {
    pub const BOTH: [Self; 2] = [Self::Ingress, Self::Egress];

    /// As in the API.
    pub fn name(self) -> &'static str {
        match self {
            Self::Ingress => "Ingress",
            Self::Egress => "Egress",
        }
    }

    pub fn rules(self, policy: &Object) -> Vec<Rule<'_>> {
        let spec = policy.as_network_policy().spec();
        match self {
            Self::Ingress => spec.ingress().iter().map(|it| Rule { peers: it.from(), ports: it.ports() }).collect(),
            Self::Egress => spec.egress().iter().map(|it| Rule { peers: it.to(), ports: it.ports() }).collect(),
        }
    }

    /// The pod whose policies count, and the other end of the connection.
    fn ends<'a>(self, client: &'a Object, server: &'a Object) -> (&'a Object, &'a Object) {
        if self == Self::Ingress { (server, client) } else { (client, server) }
    }
}

/// The direction in which policies block a connection between two pods.
pub fn blocked(case: &Case, client: &Object, server: &Object, port: u16, is_udp: bool) -> Option<Direction> {
    [Direction::Egress, Direction::Ingress].into_iter().find(|direction| {
        let (own, peer) = direction.ends(client, server);
        if !pod_ip(client).is_empty() {
            let route = routes::route(case, node_of(own), pod_ip(client), (pod_ip(server), port), is_udp);
            return if *direction == Direction::Egress { route.blocks_egress } else { route.blocks_ingress };
        }
        // No node knows a pod that does not exist yet.
        let (address, namespace) = (pod_ip(peer), case.get("Namespace", "", peer.namespace()));
        let (peer, namespace, receiver) = (Some(peer), namespace.as_ref(), Some(server));
        let traffic = Traffic { direction: direction.name(), address, peer, namespace, receiver, port, udp: is_udp };
        !traffic.is_allowed(own, case.list("NetworkPolicy", own.namespace()).iter())
    })
}

/// Explains why policies block a connection between two pods, and returns whether they do. `asked` is the port of the
/// Service.
pub fn connection(case: &mut Case, client: &Object, server: &Object, (asked, port): (u16, u16), is_udp: bool) -> bool {
    let Some(direction) = blocked(case, client, server, port, is_udp) else { return false };
    let (own, peer) = direction.ends(client, server);
    let namespace = own.namespace().to_owned();
    case.add(Cause::Dropped { client: client.clone(), server: server.clone(), port, is_udp, namespace });
    let policies = explain(case, own, direction);
    let any_rule = |test: &dyn Fn(&Rule) -> bool| policies.iter().any(|it| direction.rules(it).iter().any(test));
    if any_rule(&|rule| !rule.peers.is_empty()) {
        case.add(Cause::PeerLabels(peer.clone()));
    }
    if asked != port && any_rule(&|rule| rule.ports.iter().any(|one| *one.port() == asked)) {
        case.add(Cause::PortOfPod { port, asked });
    }
    policies.iter().take(POLICIES_MAX).for_each(|policy| case.blame(policy, SPEC));
    true
}

/// Explains that policies block the connections from a node to a pod on another one.
pub fn from_node(case: &mut Case, node: &Object, server: &Object) {
    case.add(Cause::DroppedFromNode { node: node.clone(), server: server.clone() });
    explain(case, server, Direction::Ingress).iter().take(POLICIES_MAX).for_each(|policy| case.blame(policy, SPEC));
}

/// Says what the policies that isolate a pod allow, and returns them.
pub fn explain(case: &mut Case, pod: &Object, direction: Direction) -> Vec<Object> {
    let policies = isolating(case, pod, direction);
    policies.iter().take(POLICIES_MAX).for_each(|policy| case.add(Cause::Allows(policy.clone(), direction)));
    policies
}

pub fn isolating(case: &Case, pod: &Object, direction: Direction) -> Vec<Object> {
    case.select("NetworkPolicy", pod.namespace(), &|policy| isolates(policy, pod, direction.name()))
}
