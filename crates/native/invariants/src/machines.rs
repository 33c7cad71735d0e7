//! The invariants that compare what a node does with the stored objects.

use std::collections::{BTreeMap, BTreeSet};

use json::Value;
use kube_api::{Object, pods};
use machine_api::node::{Cri, Pod, Request, Response};
use protocol::Program;
use protocol::decisions::{Component, Decisions, ObjectName, Target};
use why::Scene;
use world::World;

use crate::Objects;
use crate::rules::{Verdict, is_over};

/// The destinations of each port of a Service, all as `ADDRESS:PORT`.
type Routes = BTreeMap<String, BTreeSet<String>>;

/// Checks each ready node, as far as the responsible component can know the objects.
pub(crate) fn check(all: &Objects, world: &World) -> Verdict {
    for node in all.of_kind("Node").filter(|node| pods::has_condition(node, "Ready")).map(Object::name) {
        if let Err(what) = containers(all, world, node)
            && is_connected(world, Program::Kubelet, node)
        {
            return Err(what);
        }
        if let Err(what) = rules(all, world, node)
            && is_connected(world, Program::KubeProxy, node)
        {
            return Err(what);
        }
    }
    Ok(())
}

/// Whether a component runs, and none of its watches keeps failing.
fn is_connected(world: &World, program: Program, node: &str) -> bool {
    let name = program.on(node).to_string();
    let is_own_watch = |call: &why::FailedCall| call.process == name && call.request.verb == kube_api::Verb::Watch;
    Scene::process(world, &name).is_some_and(why::Process::works) && !world.failed_calls(0).iter().any(is_own_watch)
}

fn inside(world: &World, program: Program, node: &str) -> Option<Decisions> {
    reports::inside(world, &Target { instance: Some(node.to_owned()), ..Target::new(Component::Program(program)) })
        .decisions
}

/// Each running container belongs to a pod of its node, and each ready pod has one.
fn containers(all: &Objects, world: &World, node: &str) -> Verdict {
    let Some(Response::Containers(mut running)) = Scene::ask(world, node, &Request::Cri(Cri::Containers)) else {
        return Ok(());
    };
    running.retain(|container| container.exit.is_none());

    for pod in all.of_kind("Pod").filter(|pod| pod.text("/spec/nodeName") == node && !is_over(pod)) {
        let uid = pod.annotation("kubernetes.io/config.mirror").unwrap_or(pod.uid());
        if pods::has_condition(pod, "Ready") && running.iter().all(|container| container.pod.uid != uid) {
            return Err(format!("{} is ready, but {node} does not run it", pod.title()));
        }
        running.retain(|container| container.pod.uid != uid);
    }

    // A static pod also runs if the API server refuses its mirror pod.
    match running.iter().map(|container| &container.pod).find(|pod| !is_static(world, node, pod)) {
        Some(pod) => Err(format!("{node} runs {}/{}, which is none of its pods", pod.namespace, pod.name)),
        None => Ok(()),
    }
}

fn is_static(world: &World, node: &str, pod: &Pod) -> bool {
    let Some(Decisions::Kubelet(workers)) = inside(world, Program::Kubelet, node) else { return false };
    workers.pods.iter().any(|worker| worker.is_static && worker.pod == ObjectName::new(&pod.namespace, &pod.name))
}

/// The rules for each cluster IP lead to exactly its ready endpoints.
fn rules(all: &Objects, world: &World, node: &str) -> Verdict {
    let Some(Decisions::Proxy(rules)) = inside(world, Program::KubeProxy, node) else { return Ok(()) };
    let mut found = Routes::new();
    for port in &rules.ports {
        for to in &port.backends {
            let route = found.entry(format!("{}:{}", port.address, port.port)).or_default();
            route.insert(format!("{}:{}", to.address, to.port));
        }
    }

    let mut wanted = Routes::new();
    for service in all.of_kind("Service").filter(|service| !matches!(service.text("/spec/clusterIP"), "" | "None")) {
        for port in service.list("/spec/ports") {
            let socket = format!("{}:{}", service.text("/spec/clusterIP"), port["port"]);
            for to in destinations(all, service, port, node) {
                wanted.entry(socket.clone()).or_default().insert(to);
            }
        }
    }

    let Some(socket) = wanted.keys().chain(found.keys()).find(|key| found.get(*key) != wanted.get(*key)) else {
        return Ok(());
    };
    let [found, wanted] = [&found, &wanted].map(|routes| routes.get(socket).cloned().unwrap_or_default());
    Err(format!("the rules on {node} lead from {socket} to {found:?} instead of {wanted:?}"))
}

/// The ready endpoints of a port that a node may use, or else those that still serve while they terminate.
fn destinations(all: &Objects, service: &Object, port: &Value, node: &str) -> Vec<String> {
    let is_local = service.text("/spec/internalTrafficPolicy") == "Local";
    let slices = all.of_kind("EndpointSlice").filter(|slice| {
        slice.namespace() == service.namespace() && slice.label("kubernetes.io/service-name") == Some(service.name())
    });
    let is_same = |other: &&Value| other["name"].text() == port["name"].text() && other["protocol"] == port["protocol"];

    let (mut ready, mut draining) = (Vec::new(), Vec::new());
    for slice in slices {
        let Some(target) = slice.list("/ports").iter().find(is_same) else { continue };
        for endpoint in slice.list("/endpoints").iter().filter(|endpoint| !is_local || endpoint["nodeName"] == node) {
            let socket = format!("{}:{}", endpoint["addresses"][0].text(), target["port"]);
            let conditions = &endpoint["conditions"];
            if conditions["ready"] != false {
                ready.push(socket);
            } else if conditions["serving"] == true && conditions["terminating"] == true {
                draining.push(socket);
            }
        }
    }
    if ready.is_empty() { draining } else { ready }
}
