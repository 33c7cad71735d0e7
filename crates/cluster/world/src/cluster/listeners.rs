//! Passes the ports that servers open to their possible clients: other components, and the programs of the machines.

use crate::World;
use crate::cluster::{Cluster, Member};
use kube_runtime::connection::{LOOPBACK, Listener, Port, Service};
use kube_runtime::etcd_ports;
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

/// The ports of a member that has not been started by a kubelet.
fn of_member(member: &Member) -> Listener {
    let other = member.clients.iter().map(|(address, _)| address).find(|address| !machine_api::is_own(address));
    let port = |(address, number): &(String, u16)| Port {
        address: match other {
            None => address.clone(),
            Some(_) if member.local_ports.contains(number) => LOOPBACK.into(),
            Some(_) => "0.0.0.0".into(),
        },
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
        let member = self.cluster.on_nodes().find(|member| member.node == process);
        if let Some(member) = member {
            return match self.etcd_pods.get(&process).cloned() {
                Some(invocation) => {
                    if let Ok(settings) = etcd_ports::settings(&invocation) {
                        self.publish_etcd(process, &invocation, &settings);
                    }
                }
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
}
