//! The facts from which the front page decides what its buttons can break.

use super::witness::placement;
use crate::stored::objects::workload;
use kube_api::Object;
use kube_runtime::client::pods::is;
use protocol::Program;
use protocol::timeline::{DEPLOYMENT, NAMESPACE, Survey, Web, Worker};
use why::Scene;
use world::World;
use world::cluster::registry::{object, stored};

pub fn of(world: &World) -> Survey {
    let cluster = world.cluster();
    let all =
        |folder: &str| -> Vec<Object> { stored(cluster, folder).iter().filter_map(|kv| object(&kv.value)).collect() };
    let (nodes, registered, pods) = (cluster.setup().nodes, all("/registry/minions/"), all("/registry/pods/"));
    let planes = u32::from(nodes.control_planes);
    let works = |name: &str| world.process(name).is_some_and(|process| process.works());
    let is_missing =
        |program: &Program| !(0..planes).any(|index| works(&nodes.process(program.name(), &nodes.name(index))));
    let worker = |index| {
        let name = nodes.name(index);
        let lone = pods.iter().find(|pod| pod.text("/spec/nodeName") == name && pod.controller().is_none());
        Worker {
            has_power: cluster.has_power(&name),
            is_ready: registered.iter().any(|node| node.name() == name && is(node, "Ready")),
            lone_pod: lone.map(|pod| pod.name().into()),
            name,
        }
    };
    let deployments = all(&format!("/registry/deployments/{NAMESPACE}/"));
    Survey {
        web: deployments.iter().find(|found| found.name() == DEPLOYMENT).and_then(|found| web(found, &pods)),
        missing: Program::CONTROL_PLANE.into_iter().find(is_missing),
        workers: (planes..nodes.count()).map(worker).collect(),
    }
}

fn web(deployment: &Object, pods: &[Object]) -> Option<Web> {
    let container = deployment.list("/spec/template/spec/containers").first()?;
    let is_own = |pod: &&Object| {
        pod.controller().is_some_and(|owner| owner["kind"] == "ReplicaSet")
            && pod.namespace() == NAMESPACE
            && workload(pod) == DEPLOYMENT
    };
    let ready = pods.iter().filter(is_own).filter(|pod| is(pod, "Ready") && !pod.is_terminating());
    let is_equal = |one, other| deployment.number(one) == deployment.number(other);
    Some(Web {
        replicas: deployment.number("/spec/replicas")?.try_into().ok()?,
        is_paused: deployment.flag("/spec/paused"),
        is_rolled_out: is_equal("/metadata/generation", "/status/observedGeneration")
            && is_equal("/status/replicas", "/status/updatedReplicas"),
        container: container["name"].as_str()?.into(),
        image: container["image"].as_str()?.into(),
        ready: ready.map(placement).collect(),
    })
}
