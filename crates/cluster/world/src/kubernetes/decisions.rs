//! What the insides of the components need to know about the stored objects.

use super::objects::object;
use super::registry::{Registry, stored};
use crate::cluster::Cluster;
use crate::decisions::{Objects, ask};
use kube_api::Object;
use protocol::decisions::{ApiRequest, Component, Decisions, ServicePort, ServiceRules};
use protocol::{Election, Part, Program};

/// Whether a scheduler or a controller manager is idle, as after a restart, when the Lease still names its predecessor.
pub(super) fn lacks_lease(cluster: &Cluster, actor: sim::NodeId, part: &Part) -> bool {
    let Some(program @ (Program::Scheduler | Program::ControllerManager)) = part.program() else { return false };

    // Up to the time 0, it has no decisions to copy.
    match ask(cluster, actor, Component::Program(program), 0) {
        Some(Decisions::Scheduler(scheduling)) => !scheduling.is_leader,
        Some(Decisions::Controllers(loops)) => !loops.is_leader,
        _ => false,
    }
}

impl Objects for Registry {
    fn pod_with_address(&self, address: &str) -> Option<String> {
        self.pod_at(address.parse().ok()?).map(str::to_owned)
    }

    fn is_elected(&self, process: &Part) -> bool {
        self.election(process) == Some(Election::Active)
    }

    fn add_omitted(&self, cluster: &Cluster, rules: &mut ServiceRules) {
        let slices = stored(cluster, "/registry/endpointslices/");
        let slices: Vec<Object> = slices.iter().filter_map(|slice| object(&slice.value)).collect();

        for port in &mut rules.ports {
            port.omitted = omitted_pods(port, &slices);
        }
    }
}

/// The latest requests of your commands to each API server.
pub(super) fn your_requests(cluster: &Cluster, now: u64) -> impl Iterator<Item = ApiRequest> {
    let servers = cluster.components().iter().filter(|actor| actor.name.starts_with(Program::ApiServer.name()));
    let logs = servers.filter_map(move |server| {
        match ask(cluster, server.node, Component::Program(Program::ApiServer), now)? {
            Decisions::ApiServer(log) => Some(log.requests),
            _ => None,
        }
    });

    logs.flatten().filter(|request| request.client == Part::Learner)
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
