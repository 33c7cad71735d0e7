//! Passes the ports that servers open to their possible clients: other components, and the programs of the machines.

use crate::World;
use crate::cluster::{Cluster, Member};
use kube_runtime::connection::{LOOPBACK, Listener, Port, Service};
use kube_runtime::{Invocation, etcd_ports};
use protocol::Nodes;
use sim::NodeId;
use std::sync::Arc;

/// The addresses at which the programs of the machines reach a port. They share the loopback interface of the first
/// node, so those on other nodes use their node's address instead.
fn addresses(machine: &str, port: &Port) -> Vec<(String, u16)> {
    let hosts = [machine, LOOPBACK]
        .into_iter()
        .filter(|host| if machine_api::is_own(machine) { port.accepts(host) } else { *host == machine });
    hosts.map(|host| (host.to_owned(), port.number)).collect()
}

/// The ports of a member that has not been started by a kubelet.
fn of_member(member: &Member) -> Listener {
    let other = member.clients.iter().map(|(address, _)| address).find(|address| !machine_api::is_own(address));
    let port = |(address, number): &(String, u16)| Port {
        address: if other.is_none() { address.clone() } else { "0.0.0.0".into() },
        number: *number,
        tls: member.tls.clone(),
    };
    let machine = other.cloned().unwrap_or_else(|| Nodes::address(0));
    Listener { machine, service: Service::Etcd, ports: member.clients.iter().map(port).collect() }
}

impl Cluster {
    /// The ports that a component has opened.
    pub(crate) fn listener(&self, process: NodeId) -> Option<Listener> {
        self.sim.actor(process)?.component()?.listener()
    }

    /// Only API servers connect to etcd and to kubelets.
    fn share(&mut self, process: NodeId, listener: Listener) {
        let clients = match listener.service {
            Service::Api => self.components().iter().map(|component| component.node).collect(),
            Service::Etcd | Service::Kubelet(_) => self.api_servers.clone(),
            Service::Status => Vec::new(),
        };
        let listener = Arc::new(listener);
        for client in clients {
            self.component_mut(client).into_iter().for_each(|client| client.on_listener(process, &listener));
        }
    }

    /// The load balancer passes TLS through. Its clients try again until they reach a server that they can trust.
    fn share_balancer(&mut self) -> Option<()> {
        let (balancer, servers) = (self.node(kube_cluster::BALANCER)?, self.api_servers.clone());
        let shown = servers.into_iter().filter_map(|server| self.listener(server)?.ports.pop()?.tls);
        let tls = shown.min_by_key(|tls| tls.certificate.check_host(Nodes::BALANCER).is_err());
        let ports = vec![Port { address: Nodes::BALANCER.into(), number: 6_443, tls }];
        self.share(balancer, Listener { machine: Nodes::BALANCER.into(), service: Service::Api, ports });
        Some(())
    }
}

impl World {
    /// Makes the ports of a process known, after it has started or read its certificate again.
    pub(crate) fn publish_ports(&mut self, process: NodeId) {
        if let Some(member) = self.cluster.members().iter().find(|member| member.node == process) {
            return match self.etcd_pods.get(&process).cloned() {
                Some(invocation) => self.publish_etcd(process, &invocation),
                None => self.cluster.share(process, of_member(member)),
            };
        }
        let Some(listener) = self.cluster.listener(process) else { return };
        if let (Service::Api | Service::Status, [port]) = (&listener.service, &listener.ports[..]) {
            self.cluster.set_port(process, addresses(&listener.machine, port), port.tls.clone());
            self.refresh_network();
        }
        if let (Service::Kubelet(_), Some(tls)) =
            (&listener.service, listener.ports.first().and_then(|port| port.tls.as_ref()))
        {
            self.review_node_name(process, &tls.certificate.subject);
        }
        if listener.service == Service::Api {
            self.cluster.share_balancer();
        }
        self.cluster.share(process, listener);
    }

    fn publish_etcd(&mut self, process: NodeId, invocation: &Invocation) {
        let (machine, name) = (invocation.machine.address.clone(), self.cluster.name_of(process).to_owned());
        let (Ok(ports), Some(member)) = (etcd_ports::open(invocation), self.cluster.find_mut(&name)) else { return };
        // A member that `kubeadm reset` has removed has no ports.
        if member.clients.is_empty() {
            return;
        }
        member.clients = ports.iter().rev().flat_map(|port| addresses(&machine, port)).collect();
        member.clients.dedup();
        member.tls = ports.iter().find_map(|port| port.tls.clone());
        if let Ok(Some(tls)) = etcd_ports::server_tls(invocation, "peer-")
            && member.peer_tls.as_ref() != Some(&tls)
        {
            member.peer_tls = Some(tls);
            self.cluster.share_addresses();
        }
        self.cluster.share(process, Listener { machine, service: Service::Etcd, ports });
        self.refresh_network();
    }

    /// etcd reads its certificates and their keys for every handshake, but its CAs only once.
    pub(crate) fn reload_etcd(&mut self, node: &str, files: &[(String, Vec<u8>)]) -> Option<()> {
        let process = self.cluster.find(node)?.node;
        let invocation = Arc::make_mut(self.etcd_pods.get_mut(&process)?);
        for flag in ["cert-file", "key-file", "peer-cert-file", "peer-key-file"] {
            let Some(path) = invocation.given(flag).map(str::to_owned) else { continue };
            let outside = invocation.on_node(&path)?;
            let (_, content) = files.iter().find(|(known, _)| *known == outside)?;
            invocation.files.insert(path, content.as_slice().into());
        }
        self.publish_ports(process);
        Some(())
    }
}
