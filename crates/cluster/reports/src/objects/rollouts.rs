//! The course of a Deployment's latest rollout, from the versions of its ReplicaSets in etcd. A good rollout is over in
//! seconds, so the view keeps its steps.

use super::stock::{Stock, Stored};
use super::workloads::revision_of;
use etcd::store::Store;
use protocol::objects::{ObjectsView, RolloutStep};
use std::collections::BTreeMap;
use world::cluster::registry::object;

/// The most replicas whose rollout is drawn pod by pod.
const REPLICAS_MAX: i64 = 10;
/// The most versions of an object that are read.
const VERSIONS_MAX: usize = 64;

/// The steps by workload, each with the revisions of the last change and of the compaction at which they were read.
#[derive(Default)]
pub(super) struct Rollouts(BTreeMap<u64, ((i64, i64), Vec<RolloutStep>)>);

/// A version of a ReplicaSet.
#[derive(Clone, Copy)]
struct Version {
    /// The revision of etcd, and that of the Deployment.
    written: i64,
    revision: i64,
    pods: u32,
    ready: u32,
}

impl Rollouts {
    /// Adds the steps to the Deployments in a view.
    pub fn add(&mut self, view: &mut ObjectsView, stock: &Stock, store: &Store) {
        let mut known = std::mem::take(&mut self.0);
        for workload in view.spaces.iter_mut().flat_map(|space| &mut space.apps).flat_map(|app| &mut app.workloads) {
            let subject = workload.card.as_ref().map(|card| &card.subject).filter(|_| workload.groups.len() > 1);
            let owner = subject.and_then(|one| stock.get(&one.kind, &one.namespace, &one.name));
            let is_small =
                |owner: &&Stored| owner.object.number("/spec/replicas").is_some_and(|count| count <= REPLICAS_MAX);
            let Some(owner) = owner.filter(is_small) else { continue };
            let mut sets = stock.of("ReplicaSet", &owner.subject.namespace);
            sets.retain(|set| set.object.controller().is_some_and(|one| one.at("/uid").text() == owner.object.uid()));
            let Some(changed) = sets.iter().map(|set| set.revision).max() else { continue };
            let state = (changed, store.compact_revision());
            let kept = known.remove(&workload.id).filter(|(read, _)| *read == state).map(|(_, steps)| steps);
            workload.rollout = kept.or_else(|| steps(owner, &sets, store)).unwrap_or_default();
            self.0.insert(workload.id, (state, workload.rollout.clone()));
        }
    }
}

/// The versions of a ReplicaSet, newest first, down to the one that it had before the revision `began`.
fn versions(set: &Stored, store: &Store, began: i64) -> Vec<Version> {
    let mut all = Vec::new();
    for record in store.history(set.key.as_slice(), VERSIONS_MAX).0 {
        let Some(set) = object(&record.kv.value) else { break };
        // The API omits a count of zero.
        let [pods, ready] = ["/status/replicas", "/status/readyReplicas"]
            .map(|at| set.number(at).unwrap_or(0).clamp(0, 2 * REPLICAS_MAX) as u32);
        all.push(Version { written: record.kv.mod_revision, revision: revision_of(&set), pods, ready });
        if record.kv.mod_revision < began {
            break;
        }
    }
    all
}

/// The revision of etcd at which a Deployment got its template; `None` if etcd has no version with an earlier one.
fn updated(owner: &Stored, store: &Store) -> Option<i64> {
    let mut since = None;
    for record in store.history(owner.key.as_slice(), VERSIONS_MAX).0 {
        if object(&record.kv.value)?["spec"]["template"] != owner.object["spec"]["template"] {
            return since;
        }
        since = Some(record.kv.mod_revision);
    }
    None
}

/// `None` if etcd no longer has the beginning of the rollout.
fn steps(owner: &Stored, sets: &[&Stored], store: &Store) -> Option<Vec<RolloutStep>> {
    let began = updated(owner, store)?;
    let newest = sets.iter().max_by_key(|set| revision_of(&set.object))?;
    let new = versions(newest, store, began);
    // With the strategy Recreate, the new revision only appears when the old pods are gone.
    let before = new.last().filter(|version| version.written < began);
    if before.is_some_and(|version| version.revision == revision_of(&newest.object)) {
        return None;
    }
    let others = sets.iter().filter(|set| set.key != newest.key);
    let old: Vec<Vec<Version>> = others.map(|set| versions(set, store, began)).collect();
    let mut moments: Vec<i64> = old.iter().flatten().chain(&new).map(|version| version.written.max(began)).collect();
    moments.push(began);
    moments.sort_unstable();
    let mut steps: Vec<RolloutStep> = Vec::new();
    for moment in moments {
        let at = |versions: &[Version]| versions.iter().find(|version| version.written <= moment).copied();
        let (pods, ready) = at(&new).map_or((0, 0), |version| (version.pods, version.ready));
        let old = old.iter().filter_map(|versions| Some(at(versions)?.pods)).sum();
        steps.push(RolloutStep { old, starting: pods.saturating_sub(ready), ready });
        // Later changes are not part of the rollout.
        if old == 0 && pods > 0 && ready == pods {
            break;
        }
    }
    steps.dedup();
    (steps.len() > 1).then_some(steps)
}
