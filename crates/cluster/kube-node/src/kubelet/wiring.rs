//! Infers from the Services on which ports a stand-in listens, and to which servers it connects.

use super::actor::Kubelet;
use super::host::declared_ports;
use super::probes;
use container_api::{PEERS_MAX, Spec, Wiring};
use json::Value;
use kube_api::Object;
use kube_runtime::Msg;
use kube_runtime::client::{Out, kinds};
use kube_runtime::host::HostMsg;
use net::Peer;
use std::sync::Arc;

impl Kubelet {
    /// Tells the stand-ins in one pod or in all about changes to their wiring.
    pub(super) fn rewire(&mut self, uid: Option<&str>, out: &mut Out) {
        let Some(host) = self.config.host else { return };
        let mut changes = Vec::new();
        for sent in self.runtime.sent().filter(|sent| !sent.spec.rests && uid.is_none_or(|uid| sent.uid == uid)) {
            let (Some(stand_in), Some(worker)) = (&sent.spec.stand_in, self.workers.get(&sent.uid)) else { continue };
            let Some(container) = worker.container(&sent.name) else { continue };
            let wiring = self.wiring(&worker.pod, container, &sent.spec, &stand_in.wiring);
            changes.extend((wiring != stand_in.wiring).then(|| (sent.id.clone(), wiring)));
        }
        for (id, wiring) in changes {
            let sent = self.runtime.by_id(&id).and_then(|made| made.sent.as_mut());
            if let Some(stand_in) = sent.and_then(|sent| Arc::make_mut(sent).spec.stand_in.as_mut()) {
                stand_in.wiring.clone_from(&wiring);
            }
            out.send(host, Msg::from(HostMsg::Rewire { id, wiring }));
        }
    }

    /// The wiring of a container. What it had `before` stays, because a program does not change with a Service.
    pub(super) fn wiring(&self, pod: &Object, container: &Value, spec: &Spec, before: &Wiring) -> Wiring {
        let mut ports = [&before.ports[..], &self.inferred_ports(pod, container)].concat();
        ports.sort_unstable();
        ports.dedup();
        let mut peers: Vec<Peer> = Vec::new();
        for (named, is_sure) in container_api::named_peers(&spec.env, &spec.args) {
            let is_same = |known: &&Peer| (&known.host, &known.source) == (&named.host, &named.source);
            let known = before.peers.iter().find(is_same);
            let named = Peer { port: named.port.or(known.and_then(|known| known.port)), ..named };
            let is_new = |peer: &Peer| !peers.iter().any(|other| (&other.host, other.port) == (&peer.host, peer.port));
            if let Some(peer) = self.peer(pod, named, is_sure, known.is_some()).filter(is_new) {
                peers.push(peer);
            }
        }
        peers.truncate(PEERS_MAX);
        Wiring { ports, peers }
    }

    /// The ports that a container declares. If there are none, its probes and Services declare them.
    fn inferred_ports(&self, pod: &Object, container: &Value) -> Vec<u16> {
        let mut ports = declared_ports(container);
        if !ports.is_empty() {
            return ports;
        }
        let probed = probes::PROBES.iter().map(|which| &container[*which]);
        ports.extend(probed.filter_map(|probe| probes::port(container, probe).or(number(&probe["grpc"]["port"]))));
        // A sidecar must not take the port of the application.
        if let [first, others @ ..] = pod.list("/spec/containers")
            && first["name"] == container["name"]
        {
            let taken = others.iter().flat_map(|other| [declared_ports(other), super::servers::ports(other)]);
            let taken: Vec<u16> = taken.flatten().collect();
            let services = self.client.cache(&kinds::SERVICES).in_namespace(pod.namespace());
            let targets = services.filter(|service| selects(service, pod)).flat_map(tcp_ports);
            ports.extend(targets.filter_map(|port| number(&port["targetPort"])).filter(|port| !taken.contains(port)));
        }
        ports
    }

    /// Completes a peer if it is another application's Service, or should be one.
    fn peer(&self, pod: &Object, named: Peer, is_sure: bool, was_peer: bool) -> Option<Peer> {
        let services = self.client.cache(&kinds::SERVICES);
        let (namespace, name, is_sure) = match named.host.trim_end_matches('.').split('.').collect::<Vec<_>>()[..] {
            [.., name, namespace, "svc"] | [.., name, namespace, "svc", "cluster", "local"] => (namespace, name, true),
            [name] => (pod.namespace(), name, is_sure && name != self.config.name && name != pod.name()),
            [name, namespace] if services.in_namespace(namespace).next().is_some() => (namespace, name, is_sure),
            // A pod of a headless Service, or a host outside of the cluster.
            [_, name] => (pod.namespace(), name, false),
            _ => return None,
        };
        let Some(service) = services.get(namespace, name) else { return (is_sure || was_peer).then_some(named) };
        // Servers are often told their own address.
        let is_own = namespace == pod.namespace() && selects(service, pod);
        let first = tcp_ports(service).next().filter(|_| !is_own && service.text("/spec/type") != "ExternalName")?;
        Some(Peer { port: named.port.or(number(&first["port"])), ..named })
    }
}

fn number(port: &Value) -> Option<u16> {
    u16::try_from(port.as_u64()?).ok()
}

fn tcp_ports(service: &Object) -> impl Iterator<Item = &Value> {
    service.list("/spec/ports").iter().filter(|port| port["protocol"] == "TCP")
}

fn selects(service: &Object, pod: &Object) -> bool {
    service.map("/spec/selector").is_some_and(|pairs| !pairs.is_empty())
        && kube_api::selector::matches(&service["spec"]["selector"], pod.map("/metadata/labels"))
}
