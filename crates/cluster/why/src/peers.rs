//! The servers that a stand-in, a described image or `etcdctl` in a pod depends on.

use crate::case::{Case, Visit};
use crate::fields::{SPEC, controller, field, is_alias, node_of};
use crate::verdict::{Fault, State, Verdict};
use crate::{pods, requests};
use kube_api::Object;
use kube_types::Typed;
use machine_api::node::{Request, Response};
use net::{Peer, Url};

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

/// Explains that `etcdctl` in a pod looks for etcd at the pod's own loopback address, if it does.
pub fn own_loopback(case: &mut Case, pod: &Object) -> Fault {
    let spec = pod.as_pod().spec();
    let has_neighbors =
        spec.containers().len() > 1 || spec.init_containers().iter().any(|it| it.restart_policy().is_some());
    if spec.host_network() || has_neighbors {
        return None;
    }

    let container = spec.containers().first()?;
    let variables = container.env().iter().flat_map(|variable| [variable.name(), variable.value()]);
    let texts = container.command().iter().chain(container.args()).chain(variables);
    let words: Vec<&str> = texts.flat_map(|text| text.split([' ', '\n', '=', '"', '\''])).collect();
    let runs = |program: &str| words.iter().any(|word| word.rsplit('/').next() == Some(program));
    let setting = words.iter().position(|word| matches!(*word, "--endpoints" | "ETCDCTL_ENDPOINTS"))?;
    let endpoints = words[setting + 1..].iter().find(|word| !word.is_empty())?;

    let is_own = |endpoint: &str| Url::parse(endpoint, "http").is_some_and(|url| container_api::is_loopback(&url.host));
    if !runs("etcdctl") || !endpoints.split(',').all(is_own) || runs("etcd") {
        return None;
    }

    case.about(pod, pods::Cause::OwnLoopback { endpoints: (*endpoints).to_owned() });
    case.blame_pod(pod, SPEC);
    State::RequestsFail.of(pod)
}
