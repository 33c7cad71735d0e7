//! Makes the ports of a node's process known when it has opened them.

use crate::World;
use crate::cluster::Member;
use crate::cluster::listeners::addresses;
use kube_runtime::connection::{LOOPBACK, Listener, Port, Service};
use kube_runtime::etcd_ports;
use protocol::Nodes;
use sim::NodeId;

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

impl World {
    /// Makes the ports of a process known, after it has started or read its certificate again.
    pub(crate) fn publish_ports(&mut self, process: NodeId) {
        let member = self.cluster.on_nodes().find(|member| member.node == process);
        if let Some(member) = member {
            return match self.members.etcd_pods.get(&process).cloned() {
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
