//! The state that a cluster must reach once there are no more faults.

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
    for folder in ["deployments", "replicasets", "daemonsets", "statefulsets", "jobs", "cronjobs"] {
        for object in all(world, folder) {
            unless(!object.is_terminating(), &object, "is still being deleted")?;
            has_settled(folder, &object)?;
        }
    }
    for namespace in all(world, "namespaces") {
        unless(!namespace.is_terminating(), &namespace, "is still being deleted")?;
    }
    let pods = all(world, "pods");
    for pod in &pods {
        unless(!pod.is_terminating(), pod, "is still being deleted")?;
        unless(pod.is_over() || pod.condition("Ready") == "True", pod, "is not ready")?;
    }

    let objects = invariants::Objects::of(world);
    objects.check_at_rest()?;
    objects.check_machines(world)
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
