//! The state that a cluster must reach once there are no more faults.

use std::collections::BTreeSet;
use std::rc::Rc;

use world::World;

use crate::stored::{Object, all};

/// Checks that everything that was requested exists, and nothing else.
///
/// # Errors
/// Describes a missing or superfluous object.
pub fn reached(world: &World) -> Result<(), String> {
    let nodes = all(world, "minions");
    for node in &nodes {
        unless(node.condition("Ready") == "True", node, "is not ready")?;
    }
    let mut uids = BTreeSet::new();
    for folder in ["deployments", "replicasets", "daemonsets", "statefulsets", "jobs", "cronjobs"] {
        for object in all(world, folder) {
            unless(!object.is_terminating(), &object, "is still being deleted")?;
            has_settled(folder, &object)?;
            uids.insert(object.uid().to_owned());
        }
    }
    for namespace in all(world, "namespaces") {
        unless(!namespace.is_terminating(), &namespace, "is still being deleted")?;
    }
    let pods = all(world, "pods");
    for pod in &pods {
        unless(!pod.is_terminating(), pod, "is still being deleted")?;
        let owners = pod.list("/metadata/ownerReferences").iter();
        let mut owners = owners.filter(|owner| owner["kind"] != "Node").filter_map(|owner| owner["uid"].as_str());
        unless(owners.all(|owner| uids.contains(owner)), pod, "outlives its owner")?;
        unless(pod.is_over() || pod.condition("Ready") == "True", pod, "is not ready")?;
    }
    endpoints(world, &pods)
}

/// Returns a complaint about an object, unless it is as it should be.
fn unless(fine: bool, object: &Object, complaint: &str) -> Result<(), String> {
    if fine { Ok(()) } else { Err(format!("{} {complaint}", object.place())) }
}

/// Checks that a workload's status matches its spec.
fn has_settled(folder: &str, object: &Object) -> Result<(), String> {
    let observed = object.number("/status/observedGeneration") == object.number("/metadata/generation");
    let wanted = object.number("/spec/replicas");
    let numbers: &[(&str, i64)] = match folder {
        "deployments" => &[("replicas", wanted), ("updatedReplicas", wanted), ("availableReplicas", wanted)],
        "replicasets" => &[("replicas", wanted), ("availableReplicas", wanted)],
        "statefulsets" => &[("replicas", wanted), ("readyReplicas", wanted)],
        "daemonsets" => &[("numberReady", object.number("/status/desiredNumberScheduled")), ("numberMisscheduled", 0)],
        _ => return Ok(()),
    };
    for (name, wanted) in numbers {
        let found = object.number(&format!("/status/{name}"));
        if found != *wanted {
            return Err(format!("{folder} {}: {name} is {found} of {wanted}", object.place()));
        }
    }
    if observed { Ok(()) } else { Err(format!("{folder} {}: its last change was not seen yet", object.place())) }
}

/// Checks that the endpoints of every Service are exactly the ready pods that it selects.
fn endpoints(world: &World, pods: &[Rc<Object>]) -> Result<(), String> {
    let slices = all(world, "endpointslices");
    for service in all(world, "services/specs") {
        let Some(selector) = service.value.pointer("/spec/selector").and_then(|selector| selector.as_object()) else {
            continue;
        };
        let namespace = service.text("/metadata/namespace");
        let selected = pods.iter().filter(|pod| {
            let labels = &pod.value["metadata"]["labels"];
            let is_selected = selector.iter().all(|(key, value)| labels[key] == *value);
            pod.text("/metadata/namespace") == namespace && is_selected && pod.condition("Ready") == "True"
        });
        let wanted: BTreeSet<&str> = selected.map(|pod| pod.text("/status/podIP")).collect();
        let of_service = slices.iter().filter(|slice| {
            let name = &slice.value["metadata"]["labels"]["kubernetes.io/service-name"];
            slice.text("/metadata/namespace") == namespace && *name == service.text("/metadata/name")
        });
        let ready =
            of_service.flat_map(|slice| slice.list("/endpoints")).filter(|end| end["conditions"]["ready"] == true);
        let found: BTreeSet<&str> = ready
            .flat_map(|end| end["addresses"].as_array())
            .flatten()
            .filter_map(|address| address.as_str())
            .collect();
        if found != wanted {
            return Err(format!("service {} leads to {found:?} instead of {wanted:?}", service.place()));
        }
    }
    Ok(())
}
