//! The servers that a stand-in or a described image depends on.

use crate::case::{Case, Visit};
use crate::fields::{controller, field, is_alias, node_of};
use crate::verdict::{Fault, Verdict};
use crate::{pods, requests};
use kube_api::Object;
use machine_api::node::{Request, Response};
use net::Peer;

/// Explains why a pod cannot connect to one of its peers, if it cannot.
pub fn unreachable(case: &mut Case, pod: &Object) -> Fault {
    let Response::Peers(mut peers) = case.ask(node_of(pod), &Request::Peers)? else { return None };
    peers.retain(|(uid, peer)| uid == pod.uid() && !container_api::is_loopback(&peer.host));
    // Replicas have the same peers.
    let owner = controller(pod).map_or(pod.uid(), |owner| owner.uid());
    let (_, peer) = peers
        .into_iter()
        .find(|(_, peer)| case.confirm(&mut |case| case.enter(Visit::peer(peer, owner)) && fails(case, pod, peer)))?;
    Some(Verdict::PeerUnreachable { pod: pod.into(), peer })
}

fn fails(case: &mut Case, pod: &Object, peer: &Peer) -> bool {
    case.about(pod, pods::Cause::PeerUnreachable(peer.clone()));
    if let Some(service) = requests::find_service(case, &peer.host, pod.namespace()) {
        return !is_alias(&service)
            && peer.port.is_some_and(|port| requests::refused(case, &service, (port, true), Some(pod)));
    }
    let Some((namespace, name)) = requests::service_name(&peer.host, pod.namespace()) else { return false };
    let is_unknown = requests::unknown(case, &peer.host, pod.namespace());
    if is_unknown && case.deletion("Service", namespace, name).is_none() {
        case.blame_pod(pod, field!(Pod.spec.containers));
    }
    is_unknown
}
