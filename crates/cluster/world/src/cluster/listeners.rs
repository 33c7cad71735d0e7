//! Passes the ports that servers open to their possible clients: other components, and the programs of the machines.

use super::Cluster;
use kube_runtime::connection::{LOOPBACK, Listener, Port, Service};
use protocol::Nodes;
use sim::NodeId;
use std::sync::Arc;

/// The addresses at which the programs of the machines reach a port. They share the loopback interface of the first
/// node, so those on other nodes use their node's address instead.
pub(crate) fn addresses(machine: &str, port: &Port) -> Vec<(String, u16)> {
    let hosts = [machine, LOOPBACK]
        .into_iter()
        .filter(|host| if machine_api::is_own(machine) { port.accepts(host) } else { *host == machine });
    hosts.map(|host| (host.to_owned(), port.number)).collect()
}

impl Cluster {
    /// The ports that a component has opened.
    pub(crate) fn listener(&self, process: NodeId) -> Option<Listener> {
        self.sim.actor(process)?.component()?.listener()
    }

    /// Only API servers connect to etcd and to kubelets.
    pub(crate) fn share(&mut self, process: NodeId, listener: Listener) {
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
    pub(crate) fn share_balancer(&mut self) -> Option<()> {
        let (balancer, servers) = (self.node(kube_cluster::BALANCER)?, self.api_servers.clone());
        let shown = servers.into_iter().filter_map(|server| self.listener(server)?.ports.pop()?.tls);
        let tls = shown.min_by_key(|tls| tls.certificate.check_host(Nodes::BALANCER).is_err());
        let ports = vec![Port { address: Nodes::BALANCER.into(), number: 6_443, tls }];
        self.share(balancer, Listener { machine: Nodes::BALANCER.into(), service: Service::Api, ports });
        Some(())
    }
}
