//! The rules and the queries of the nodes, with the names of the pods that have their addresses.

use super::Reader;
use protocol::Nodes;
use protocol::decisions::{Decisions, NameService, ServiceRules};

impl Reader<'_> {
    pub(super) fn name_backends(&self, rules: &mut ServiceRules) {
        for backend in rules.ports.iter_mut().flat_map(|port| &mut port.backends) {
            backend.pod = self.pod_at(&backend.address);
        }

        // The stored objects are not those of a focus's time.
        if let Some(objects) = self.objects.filter(|_| self.target.focus.is_none()) {
            objects.add_omitted(self.cluster, rules);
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
