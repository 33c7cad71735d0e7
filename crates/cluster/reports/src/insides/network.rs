//! The rules and the queries of the nodes, with the names of the pods that have their addresses.

use super::Reader;
use protocol::decisions::{Decisions, NameService, Process, ServicePort, ServiceRules};
use protocol::{Nodes, Program};
use world::cluster::decisions::{ask, state_holder};

impl Reader<'_> {
    /// Gives recorded rules the connections up to the time that is shown, because a connection causes no snapshot.
    /// The rules for a focused write get all connections that they have had since.
    pub(super) fn recount(&self, rules: &mut ServiceRules, process: &Process) {
        let host = state_holder(self.cluster, Program::KubeProxy, &process.instance).filter(|_| self.is_past);
        let until = if self.focused_revision().is_some() { self.world.now() } else { self.now };
        let present = host.and_then(|host| ask(self.cluster, host, self.target.component, until));
        let Some(Decisions::Proxy(present)) = present else { return };

        for port in &mut rules.ports {
            let is_same = |other: &&ServicePort| {
                (&other.address, other.port, &other.protocol) == (&port.address, port.port, &port.protocol)
            };
            let Some(counted) = present.ports.iter().find(is_same) else { continue };
            if counted.used_at > port.used_at {
                port.used_at = counted.used_at;
                port.picked.clone_from(&counted.picked);
            }

            let addresses = |of: &ServicePort| of.backends.iter().map(|to| to.address.clone()).collect::<Vec<_>>();
            if addresses(counted) == addresses(port) && counted.backends.iter().any(|to| to.connections > 0) {
                port.backends.clone_from(&counted.backends);
            }
        }
    }

    pub(super) fn name_backends(&self, rules: &mut ServiceRules) {
        for backend in rules.ports.iter_mut().flat_map(|port| &mut port.backends) {
            backend.pod = self.pod_at(&backend.address);
        }

        // The stored objects are not those of a focus's time.
        if let Some(objects) = self.objects {
            objects.compare_rules(self.cluster, rules, self.target.focus.is_none());
        }
    }

    /// All pods of CoreDNS together, because the queries of one lookup can go to different pods.
    pub(super) fn name_service(&self) -> NameService {
        let mut merged = NameService { servers: Vec::new(), records: Vec::new(), queries: Vec::new() };
        let hosts = self.cluster.components().iter().filter(|it| it.name.starts_with(kube_cluster::MACHINE));

        for host in hosts.filter(|host| self.cluster.is_running(host.node)) {
            let Some(Decisions::Dns(local)) = self.ask(host.node) else { continue };
            merged.servers.extend(local.servers);
            merged.queries.extend(local.queries.into_iter().filter(|query| query.at <= self.now));
            if merged.records.is_empty() {
                merged.records = local.records;
            }
        }

        merged.queries.sort_by_key(|query| query.at);
        for query in &mut merged.queries {
            query.pod = self.pod_at(&query.source);
        }
        merged
    }

    /// `None` for the address of a node, which all pods in its network share.
    fn pod_at(&self, address: &str) -> Option<String> {
        let nodes = self.cluster.setup().nodes;
        if (0..nodes.count()).any(|index| Nodes::address(index) == address) {
            return None;
        }
        self.objects?.pod_with_address(address)
    }
}
