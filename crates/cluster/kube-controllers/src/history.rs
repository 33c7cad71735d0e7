//! The revision history of DaemonSets and StatefulSets (`pkg/controller/history`). Both are read as StatefulSets,
//! because `template` and `revisionHistoryLimit` are the same, and a DaemonSet has no `currentRevision`.

use crate::controller::{Call, Plan, View};
use crate::deployment::encoded_hash;
use crate::{pods, replicaset};
use json::{Value, json};
use kube_api::{Object, Patch};
use kube_runtime::client::{Kind, kinds};
use kube_types::Typed;

pub(super) const HASH: &str = "controller-revision-hash";

/// The revision of the current template.
pub(super) struct History {
    /// The name of the ControllerRevision.
    pub(super) current: String,
    /// Only the hash.
    pub(super) hash: String,
}

/// Finds the revision of the current template. Otherwise plans to create it, or to make an older one the newest again.
pub(super) fn sync(view: &View, kind: &Kind, set: &Object, plan: &mut Plan) -> History {
    let cache = view.client.cache(&kinds::REVISIONS);
    let mut revisions: Vec<&Object> = cache.owned_by(set.uid()).collect();
    // Revisions that a deleted set left behind are adopted, like its pods (`AdoptOrphanRevisions`).
    let orphans = cache.free_in(set.namespace()).filter(|revision| replicaset::fits(set, revision.label_map()));
    let orphans: Vec<&Object> = orphans.collect();
    let adopt = |revision: &&Object| {
        let patch = json!({ "metadata": { "ownerReferences": [pods::owner(kind, set)], "uid": revision.uid() } });
        Call::new(kinds::REVISIONS.patch(Patch::Merge, revision.namespace(), revision.name(), patch))
    };
    plan.step(orphans.iter().map(adopt).collect());
    revisions.extend(orphans);
    revisions.sort_by_key(|revision| revision.as_controller_revision().revision());
    let newest = revisions.last().map_or(0, |last| last.as_controller_revision().revision());
    let data = data(set);
    let hash = encoded_hash(&data.to_string());
    let name = format!("{}-{hash}", set.name());
    match revisions.iter().find(|revision| *revision.as_controller_revision().data() == data) {
        Some(found) => {
            if found.as_controller_revision().revision() < newest {
                plan.then(kinds::REVISIONS.update(found.edit(|revision| revision["revision"] = (newest + 1).into())));
            }
            let hash = found.label(hash_label(kind)).unwrap_or(&hash).to_owned();
            clean_up(view, kind, set, &revisions, found.name(), plan);
            History { current: found.name().to_owned(), hash }
        }
        None => {
            let mut labels = set.as_stateful_set().spec().template().metadata().labels().json().clone();
            labels[hash_label(kind)] = hash.as_str().into();
            let mut metadata = json!({ "name": name, "namespace": set.namespace(), "labels": labels });
            if let Some(annotations) = set.object_meta().annotations().as_map() {
                metadata["annotations"] = json!(annotations);
            }
            metadata["ownerReferences"] = json!([pods::owner(kind, set)]);
            plan.then(kinds::REVISIONS.create(json!({ "kind": "ControllerRevision", "apiVersion": "apps/v1",
                "metadata": metadata, "data": data, "revision": newest + 1 })));
            History { current: name, hash }
        }
    }
}

/// The label of a revision that contains its hash.
fn hash_label(kind: &Kind) -> &'static str {
    if *kind == kinds::DAEMON_SETS { HASH } else { "controller.kubernetes.io/hash" }
}

/// Deletes unused revisions beyond the history limit.
fn clean_up(view: &View, kind: &Kind, set: &Object, revisions: &[&Object], current: &str, plan: &mut Plan) {
    let limit = set.as_stateful_set().spec().revision_history_limit().unwrap_or(10).max(0) as usize;
    let pods: Vec<&str> =
        view.client.cache(&kinds::PODS).owned_by(set.uid()).filter_map(|pod| pod.label(HASH)).collect();
    let is_used = |revision: &Object| {
        let hash = revision.label(hash_label(kind)).unwrap_or_default();
        revision.name() == current
            || revision.name() == set.as_stateful_set().status().current_revision()
            || pods.iter().any(|used| *used == hash || *used == revision.name())
    };
    let old: Vec<&&Object> = revisions.iter().filter(|revision| !is_used(revision)).collect();
    let excess = old.len().saturating_sub(limit);
    plan.step(old.into_iter().take(excess).map(|revision| Call::new(kinds::REVISIONS.delete(revision))).collect());
}

/// The content of a revision: a patch that replaces the template.
fn data(set: &Object) -> Value {
    let mut template = json!({ "$patch": "replace" });
    for (field, value) in set.as_stateful_set().spec().template().json().as_object().into_iter().flatten() {
        template[field] = value.clone();
    }
    json!({ "spec": { "template": template } })
}
