//! Invariants that hold at all times, under any faults.

use std::collections::BTreeMap;

use world::World;

use crate::stored::{Cache, Object};

/// Resources whose objects have a generation.
const WORKLOADS: [&str; 5] = ["deployments", "replicasets", "daemonsets", "statefulsets", "jobs"];

/// The last observed state of objects.
#[derive(Default)]
pub struct Checker {
    /// The revision of the store at the last check. Only objects written since then are compared.
    revision: i64,
    stored: Stored,
    /// The pods at the last check, by uid.
    pods: BTreeMap<String, Pod>,
    /// The generation of every object that has one, by uid.
    generations: BTreeMap<String, i64>,
}

#[derive(Default)]
struct Stored {
    pods: Cache,
    nodes: Cache,
    claims: Cache,
    services: Cache,
    workloads: [Cache; WORKLOADS.len()],
}

#[derive(Clone, Default)]
struct Pod {
    node: String,
    over: bool,
    terminating: bool,
}

impl Checker {
    /// Checks the stored objects.
    ///
    /// # Errors
    /// Describes the violated invariant.
    pub fn look(&mut self, world: &World) -> Result<(), String> {
        let before = std::mem::replace(&mut self.revision, world.stored_revision());
        if before == self.revision {
            return Ok(());
        }
        let pods = self.stored.pods.read(world, "pods");
        for pod in pods.iter().filter(|pod| pod.revision > before) {
            self.keeps_its_word(pod)?;
        }
        if pods.iter().any(|pod| pod.revision > before) {
            let others =
                [self.stored.nodes.read(world, "minions"), self.stored.claims.read(world, "persistentvolumeclaims")];
            let all = pods.iter().chain(others.iter().flatten()).map(|object| object.value.clone());
            all.collect::<invariants::Objects>().check_always()?;
        }
        let pods = pods.iter().map(|pod| &**pod);
        unique("pods have the address", pods.filter(has_address), "/status/podIP")?;
        let services = self.stored.services.read(world, "services/specs");
        let has_address = |service: &&Object| !matches!(service.text("/spec/clusterIP"), "" | "None");
        let with_address = services.iter().map(|service| &**service).filter(has_address);
        unique("services have the address", with_address, "/spec/clusterIP")?;
        for (index, folder) in WORKLOADS.iter().enumerate() {
            let objects = self.stored.workloads[index].read(world, folder);
            for object in objects.iter().filter(|object| object.revision > before) {
                self.grows(object)?;
            }
        }
        Ok(())
    }

    /// Checks that a pod stays on its node, does not run again after its end, and does not revoke its deletion.
    fn keeps_its_word(&mut self, pod: &Object) -> Result<(), String> {
        let now =
            Pod { node: pod.text("/spec/nodeName").to_owned(), over: pod.is_over(), terminating: pod.is_terminating() };
        let before = self.pods.insert(pod.uid().to_owned(), now.clone()).unwrap_or_default();
        let place = pod.place();
        if !before.node.is_empty() && before.node != now.node {
            return Err(format!("pod {place} went from {} to {:?}", before.node, now.node));
        }
        if before.over && !now.over {
            return Err(format!("pod {place} had ended and is {} again", pod.text("/status/phase")));
        }
        if before.terminating && !now.terminating {
            return Err(format!("pod {place} was to be deleted and no longer is"));
        }
        Ok(())
    }

    fn grows(&mut self, object: &Object) -> Result<(), String> {
        let generation = object.number("/metadata/generation");
        let before = self.generations.insert(object.uid().to_owned(), generation).unwrap_or(0);
        let observed = object.number("/status/observedGeneration");
        if generation < before {
            return Err(format!("{} has gone from generation {before} back to {generation}", object.place()));
        }
        if observed > generation {
            return Err(format!("{} observes generation {observed}, but has {generation}", object.place()));
        }
        Ok(())
    }
}

/// Whether a pod has an address of its own. A finished pod has released its address, and a pod in the host network
/// shares the one of its node.
fn has_address(pod: &&Object) -> bool {
    let of_host = pod.value.pointer("/spec/hostNetwork").is_some_and(|of_host| of_host == true);
    !pod.is_over() && !of_host && !pod.text("/status/podIP").is_empty()
}

fn unique<'a>(claim: &str, objects: impl Iterator<Item = &'a Object>, pointer: &str) -> Result<(), String> {
    let mut owners = BTreeMap::new();
    for object in objects {
        if let Some(other) = owners.insert(object.text(pointer), object.place()) {
            return Err(format!("two {claim} {}: {other} and {}", object.text(pointer), object.place()));
        }
    }
    Ok(())
}
