//! What the insides of the components need to know about the stored objects.

use super::Objects;
use crate::stored::registry::Registry;
use json::Value;
use kube_api::Object;
use kube_runtime::client::pods::is_active;
use protocol::decisions::{ApiRequest, Comparison, Component, Decisions, ObjectName, ServicePort, ServiceRules};
use protocol::{Election, Part, Program, Subject};
use world::cluster::Cluster;
use world::cluster::decisions::ask;
use world::cluster::registry::{object, stored};

/// Whether a scheduler or a controller manager is idle, as after a restart, when the Lease still names its predecessor.
pub(crate) fn lacks_lease(cluster: &Cluster, actor: sim::NodeId, part: &Part) -> bool {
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

    fn compare_rules(&self, cluster: &Cluster, rules: &mut ServiceRules, is_present: bool) {
        let slices = objects_in(cluster, "/registry/endpointslices/");

        for port in &mut rules.ports {
            let endpoints = endpoints_of(&port.service, &slices);
            for backend in &mut port.backends {
                let endpoint = endpoints.iter().find(|endpoint| endpoint["addresses"][0] == backend.address.as_str());
                backend.node = endpoint.and_then(|endpoint| endpoint["nodeName"].as_str()).map(str::to_owned);
                backend.is_stale = is_present && endpoint.is_none() && !slices.is_empty();
            }
            if is_present {
                port.omitted = omitted_pods(port, &endpoints);
            }
        }
    }

    fn count_replicas(&self, cluster: &Cluster, workload: &Subject) -> Option<Comparison> {
        let Subject { kind, namespace, name } = workload;
        // What a workload owns is named after it.
        let read = |plural: &str| objects_in(cluster, &format!("/registry/{plural}/{namespace}/{name}"));
        let replicas = |object: &Object| usize::try_from(object.at("/spec/replicas").as_i64()?).ok();

        let owner = read(&format!("{}s", kind.to_lowercase())).into_iter().find(|object| object.name() == name)?;
        let is_owned =
            |object: &&Object| object.controller().is_some_and(|controller| controller["uid"] == owner.uid());
        let current = match kind.as_str() {
            "Deployment" => read("replicasets").iter().filter(is_owned).filter_map(replicas).sum(),
            _ => read("pods").iter().filter(is_owned).filter(|pod| is_active(pod)).count(),
        };
        Some(Comparison { desired: replicas(&owner)?, current })
    }
}

fn objects_in(cluster: &Cluster, prefix: &str) -> Vec<Object> {
    stored(cluster, prefix).iter().filter_map(|stored| object(&stored.value)).collect()
}

/// The latest requests of your commands to each API server.
pub(crate) fn your_requests(cluster: &Cluster, now: u64) -> impl Iterator<Item = ApiRequest> {
    let servers = cluster.components().iter().filter(|actor| actor.name.starts_with(Program::ApiServer.name()));
    let logs = servers.filter_map(move |server| {
        match ask(cluster, server.node, Component::Program(Program::ApiServer), now)? {
            Decisions::ApiServer(log) => Some(log.requests),
            _ => None,
        }
    });

    logs.flatten().filter(|request| request.client == Part::Learner)
}

fn endpoints_of<'a>(service: &ObjectName, slices: &'a [Object]) -> Vec<&'a Value> {
    let belongs = |slice: &&Object| {
        slice.namespace() == service.namespace && slice.label("kubernetes.io/service-name") == Some(&service.name)
    };
    slices.iter().filter(belongs).flat_map(|slice| slice.list("/endpoints")).collect()
}

fn omitted_pods(port: &ServicePort, endpoints: &[&Value]) -> Vec<(String, bool)> {
    endpoints
        .iter()
        .filter(|endpoint| port.backends.iter().all(|backend| endpoint["addresses"][0] != backend.address.as_str()))
        .filter_map(|endpoint| {
            Some((endpoint["targetRef"]["name"].as_str()?.to_owned(), endpoint["conditions"]["ready"] != false))
        })
        .collect()
}
