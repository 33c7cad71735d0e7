//! The servers that a stand-in or a described image depends on.

use crate::case::{Case, Fault};
use crate::requests;
use crate::words::within;
use kube_api::Object;
use machine_api::node::{Request, Response};
use net::Peer;

/// Explains why a pod cannot connect to one of its peers, if it cannot.
pub fn unreachable(case: &mut Case, pod: &Object) -> Fault {
    let Response::Peers(mut peers) = case.scene.ask(pod.text("/spec/nodeName"), &Request::Peers)? else { return None };
    peers.retain(|(uid, peer)| uid == pod.uid() && !container_api::is_loopback(&peer.host));
    // Replicas have the same peers.
    let owner = pod.controller().and_then(|owner| owner["uid"].as_str()).unwrap_or(pod.uid());
    peers.iter().find_map(|(_, peer)| {
        case.suspect(&mut |case| case.enter(format!("peer {peer} of {owner}")).then(|| one(case, pod, peer))?)
    })
}

fn one(case: &mut Case, pod: &Object, peer: &Peer) -> Fault {
    let (name, namespace) = (pod.name(), pod.namespace());
    let sentence = format!("the pod {name} needs {peer}, which {} names, and cannot connect to it.", peer.source);
    case.show(&sentence, &format!("kubectl logs {name}{}", within(namespace)));
    match requests::find_service(case, &peer.host, namespace) {
        Some(service) if service.text("/spec/type") == "ExternalName" => return None,
        Some(service) => requests::connect(case, &service, (peer.port?, true), Some(pod))?,
        None => {
            let (home, service) = requests::service_name(&peer.host, namespace)?;
            let mut was_deleted = false;
            // This only asks: the rule below names the deletion.
            case.suspect(&mut |case| {
                was_deleted = case.blame_deletion("Service", home, service);
                None
            });
            let fault = requests::unknown(case, &peer.host, namespace)?;
            if !was_deleted {
                case.blame_pod(pod, "/spec/containers");
            }
            fault
        }
    };
    Some(format!("Why can the pod {name} not reach {peer}?"))
}
