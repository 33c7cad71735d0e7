//! Replaces the old ReplicaSets with the new one (`pkg/controller/deployment/{rolling,recreate}.go`).

use super::sets::{Set, Sets, create, max_surge, max_unavailable, replicas};
use super::status;
use crate::controller::{Plan, View};
use crate::pods;
use kube_api::Object;
use kube_runtime::client::kinds;
use kube_types::Typed;

/// Rolls out step by step, within `maxSurge` and `maxUnavailable`.
pub(super) fn rollout_rolling(view: &View, deployment: &Object, sets: &mut Sets, plan: &mut Plan) {
    if sets.new.is_none() {
        return make(view, deployment, sets, plan);
    }
    sets.number(deployment);
    if !scale_up(deployment, sets) && !scale_down(deployment, sets) && status::is_complete_now(deployment) {
        cleanup_deployment(deployment, sets, plan);
    }
    sets.write(deployment, plan);
    status::update(view, deployment, sets, None, plan);
}

/// Deletes all old pods before it creates new ones.
pub(super) fn rollout_recreate(view: &View, deployment: &Object, sets: &mut Sets, plan: &mut Plan) {
    sets.number(deployment);
    let is_scaled_down = sets.old.iter().any(|set| set.replicas > 0);
    sets.old.iter_mut().for_each(|set| set.replicas = 0);
    let cache = view.client.cache(&kinds::PODS);
    let is_running = sets.old.iter().any(|set| cache.owned_by(set.object.uid()).any(|pod| !pods::is_done(pod)));
    if !is_scaled_down && !is_running {
        if sets.new.is_none() {
            return make(view, deployment, sets, plan);
        }
        if let Some(new) = &mut sets.new {
            new.replicas = replicas(deployment);
        }
        if status::is_complete_now(deployment) {
            cleanup_deployment(deployment, sets, plan);
        }
    }
    sets.write(deployment, plan);
    status::update(view, deployment, sets, None, plan);
}

fn make(view: &View, deployment: &Object, sets: &Sets, plan: &mut Plan) {
    let (call, name, revision) = create(deployment, sets);
    plan.step(vec![call]);
    plan.then(kinds::DEPLOYMENTS.update_status(status::created(view, deployment, &name, revision)));
}

fn scale_up(deployment: &Object, sets: &mut Sets) -> bool {
    let wanted = replicas(deployment);
    let room = wanted + max_surge(deployment) - sets.replicas();
    let Some(new) = &mut sets.new else { return false };
    let before = new.replicas;
    if new.replicas > wanted {
        new.replicas = wanted;
    } else {
        new.replicas += room.clamp(0, wanted - new.replicas);
    }
    new.replicas != before
}

fn scale_down(deployment: &Object, sets: &mut Sets) -> bool {
    let old: i64 = sets.old.iter().map(|set| set.replicas).sum();
    if old == 0 {
        return false;
    }
    let least = replicas(deployment) - max_unavailable(deployment);
    let missing = sets.new.as_ref().map_or(0, |new| new.replicas - new.available());
    let mut may_go = sets.replicas() - least - missing;
    if may_go <= 0 {
        return false;
    }
    // Scales down unavailable pods first, because they serve no requests.
    for set in &mut sets.old {
        let removed = (set.replicas - set.available().min(set.replicas)).min(may_go);
        set.replicas -= removed;
        may_go -= removed;
    }
    let mut spare = sets.all().map(Set::available).sum::<i64>() - least;
    for set in &mut sets.old {
        let removed = set.replicas.min(spare.max(0));
        set.replicas -= removed;
        spare -= removed;
    }
    sets.old.iter().map(|set| set.replicas).sum::<i64>() != old
}

/// Deletes the oldest ReplicaSets beyond the history limit.
fn cleanup_deployment(deployment: &Object, sets: &Sets, plan: &mut Plan) {
    let limit = deployment.as_deployment().spec().revision_history_limit().unwrap_or(10).max(0) as usize;
    let mut alive: Vec<&Set> = sets.old.iter().filter(|set| !set.object.is_terminating()).collect();
    let excess = alive.len().saturating_sub(limit);
    alive.sort_by_key(|set| set.revision());
    for set in alive.into_iter().take(excess) {
        let observed = set.status().observed_generation();
        let is_settled = set.object.object_meta().generation() <= observed;
        if set.replicas == 0 && set.status().replicas() == 0 && is_settled {
            plan.then(kinds::REPLICA_SETS.delete(&set.object));
        }
    }
}
