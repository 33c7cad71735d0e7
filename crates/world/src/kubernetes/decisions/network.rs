//! The rules and the queries of the nodes, with the names of the pods that have their addresses.

use super::Reader;
use crate::kubernetes::{objects::object, registry::stored};
use kube_api::Object;
use protocol::Nodes;
use protocol::decisions::{Decisions, NameService, ServicePort, ServiceRules};

impl Reader<'_> {
    pub(super) fn service_rules(&self, node: &str) -> Option<ServiceRules> {
        let host = self.cluster.node(&format!("{}{node}", kube_cluster::MACHINE))?;
        let Decisions::Proxy(mut rules) = self.ask(host)? else { return None };

        let slices = stored(self.cluster, "/registry/endpointslices/");
        let slices: Vec<Object> = slices.iter().filter_map(|slice| object(&slice.value)).collect();

        for port in &mut rules.ports {
            port.omitted = omitted_pods(port, &slices);
            for backend in &mut port.backends {
                backend.pod = self.pod_at(&backend.address);
            }
        }
        Some(rules)
    }

    /// All pods of CoreDNS together, because the queries of one lookup can go to different pods.
    pub(super) fn name_service(&self) -> NameService {
        let mut merged = NameService { servers: Vec::new(), records: Vec::new(), queries: Vec::new() };
        let hosts = self.cluster.components().iter().filter(|it| it.name.starts_with(kube_cluster::MACHINE));

        for host in hosts.filter(|host| self.cluster.is_running(host.node)) {
            let Some(Decisions::Dns(local)) = self.ask(host.node) else { continue };
            merged.servers.extend(local.servers);
            merged.queries.extend(local.queries);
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
        self.registry.pod_at(address.parse().ok()?).map(str::to_owned)
    }
}

fn omitted_pods(port: &ServicePort, slices: &[Object]) -> Vec<(String, bool)> {
    let belongs = |slice: &&Object| {
        slice.namespace() == port.service.namespace
            && slice.label("kubernetes.io/service-name") == Some(&port.service.name)
    };

    let endpoints = slices.iter().filter(belongs).flat_map(|slice| slice.list("/endpoints"));
    endpoints
        .filter(|endpoint| port.backends.iter().all(|backend| endpoint["addresses"][0] != backend.address.as_str()))
        .filter_map(|endpoint| {
            Some((endpoint["targetRef"]["name"].as_str()?.to_owned(), endpoint["conditions"]["ready"] != false))
        })
        .collect()
}
