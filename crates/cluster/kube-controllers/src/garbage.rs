//! Deletes objects without owners (`pkg/controller/garbagecollector`). It does so after their owners are deleted
//! (background) or before that (foreground), or it removes the references to the owners (orphan).

use crate::controller::{Call, Controller, Enqueued, Plan, View};
use json::json;
use kube_api::{Object, Patch};
use kube_runtime::client::{Change, Key, Kind, key};
use kube_types::{OwnerReference, Typed};
use sim::Micros;

pub(super) static CONTROLLER: Controller =
    Controller { account: "generic-garbage-collector", kind: "", workers: 20, seeds: &[], enqueue, sync };

const FOREGROUND: &str = "foregroundDeletion";
const ORPHAN: &str = "orphan";

/// `apps/replicasets|dev/web`
fn item(kind: &Kind, object: &Object) -> Key {
    format!("{}/{}|{}", kind.group, kind.plural, key(object)).into()
}

fn find<'a>(view: &'a View, item: &str) -> Option<(&'a Kind, &'a Object)> {
    let (kind, place) = item.split_once('|')?;
    let (group, plural) = kind.split_once('/')?;
    let (kind, cache) = view.client.kinds().find(|(kind, _)| kind.group == group && kind.plural == plural)?;
    Some((kind, cache.by_key(place)?))
}

fn dependents<'a>(view: &'a View, uid: &'a str) -> impl Iterator<Item = (&'a Kind, &'a Object)> {
    view.client.kinds().flat_map(move |(kind, cache)| cache.owned_by(uid).map(move |object| (kind, object)))
}

fn has_finalizer(object: &Object, name: &str) -> bool {
    object.object_meta().finalizers().contains(name)
}

fn enqueue(view: &View, change: &Change, enqueued: &mut Enqueued) {
    let Some(object) = change.object() else { return };
    let kind = view.client.kind(change.kind);
    let mut add = |kind: &Kind, object: &Object| enqueued.push((item(kind, object), Micros::ZERO));
    let other_owners = change
        .old
        .as_ref()
        .filter(|old| old.object_meta().owner_references() != object.object_meta().owner_references());
    if let Some(old) = other_owners.or(change.old.as_ref().filter(|_| change.new.is_none())) {
        // Owners that waited for the deletion of this object.
        for owner in old.object_meta().owner_references() {
            if let Some((kind, owner)) = owner_of(view, old, owner).filter(|(_, owner)| owner.is_terminating()) {
                add(kind, owner);
            }
        }
    }
    if change.new.is_none() {
        return dependents(view, object.uid()).for_each(|(kind, object)| add(kind, object));
    }
    let is_ending = object.is_terminating() && (has_finalizer(object, FOREGROUND) || has_finalizer(object, ORPHAN));
    let is_new = change.old.is_none() && !object.object_meta().owner_references().is_empty();
    if is_ending || (is_new && !all_owners_known(view, object)) || other_owners.is_some() {
        add(kind, object);
    }
}

/// An owner's object, if it is watched and exists.
fn owner_of<'a>(view: &'a View, object: &Object, owner: OwnerReference) -> Option<(&'a Kind, &'a Object)> {
    let (kind, cache) = watched(view, owner)?;
    let namespace = if kind.namespaced { object.namespace() } else { "" };
    let found = cache.get(namespace, owner.name())?;
    (found.uid() == owner.uid()).then_some((kind, found))
}

fn watched<'a>(view: &'a View, owner: OwnerReference) -> Option<(&'a Kind, &'a kube_runtime::client::Cache)> {
    let version = owner.api_version();
    let group = version.split_once('/').map_or("", |(group, _)| group);
    view.client.kinds().find(|(kind, _)| owner.kind() == kind.kind.as_ref() && kind.group == group)
}

fn all_owners_known(view: &View, object: &Object) -> bool {
    let owners = object.object_meta().owner_references().iter();
    owners.into_iter().all(|owner| watched(view, owner).is_none() || owner_of(view, object, owner).is_some())
}

fn sync(view: &mut View, item: &str) -> Plan {
    let mut plan = Plan::default();
    let view = &*view;
    let Some((kind, object)) = find(view, item) else { return plan };
    plan.about(kind, object);
    if object.is_terminating() {
        if has_finalizer(object, ORPHAN) {
            orphan_dependents(view, kind, object, &mut plan);
        } else if has_finalizer(object, FOREGROUND) {
            delete_dependents(view, kind, object, &mut plan);
        }
        return plan;
    }
    attempt_to_delete_item(view, kind, object, &mut plan);
    plan
}

/// Removes the owner from its dependents, then the finalizer.
fn orphan_dependents(view: &View, kind: &Kind, object: &Object, plan: &mut Plan) {
    let calls = dependents(view, object.uid()).map(|(kind, dependent)| {
        let others = dependent.object_meta().owner_references().iter().filter(|owner| owner.uid() != object.uid());
        let patch = json!({ "metadata": { "ownerReferences": others.collect::<Vec<_>>(), "uid": dependent.uid() } });
        Call::new(kind.patch(Patch::Merge, dependent.namespace(), dependent.name(), patch))
    });
    plan.step(calls.collect());
    plan.then(without_finalizer(kind, object, ORPHAN));
}

/// Deletes the dependents that block the deletion. When none are left, removes the finalizer.
fn delete_dependents(view: &View, kind: &Kind, object: &Object, plan: &mut Plan) {
    let blocks = |dependent: &&(&Kind, &Object)| {
        let owners = dependent.1.object_meta().owner_references().iter();
        owners.into_iter().any(|owner| owner.uid() == object.uid() && owner.block_owner_deletion() == Some(true))
    };
    let blocking: Vec<_> = dependents(view, object.uid()).collect();
    let blocking: Vec<_> = blocking.iter().filter(blocks).collect();
    if blocking.is_empty() {
        return plan.then(without_finalizer(kind, object, FOREGROUND));
    }
    let calls =
        blocking.into_iter().filter(|(_, dependent)| !dependent.is_terminating()).flat_map(|(kind, dependent)| {
            let mut part = Plan::default();
            attempt_to_delete_item(view, kind, dependent, &mut part);
            part.steps.into_iter().flat_map(|step| step.calls)
        });
    plan.step(calls.collect());
}

fn without_finalizer(kind: &Kind, object: &Object, name: &str) -> kube_api::Request {
    // A patch works for every version in which a custom resource may be stored (`removeFinalizer`).
    let others: Vec<_> = object.object_meta().finalizers().iter().filter(|finalizer| *finalizer != name).collect();
    let patch = json!({ "metadata": { "resourceVersion": object.resource_version(), "finalizers": others } });
    kind.patch(Patch::Merge, object.namespace(), object.name(), patch)
}

/// Deletes an object if no owner exists any more, or if all owners wait for its deletion.
fn attempt_to_delete_item(view: &View, kind: &Kind, object: &Object, plan: &mut Plan) {
    let owners = object.object_meta().owner_references();
    // A cluster-scoped object cannot have owners in a namespace, so it is not known whether they exist.
    let is_invalid =
        |owner: OwnerReference| !kind.namespaced && watched(view, owner).is_some_and(|(kind, _)| kind.namespaced);
    if owners.is_empty() || owners.iter().any(is_invalid) {
        return;
    }
    let (mut solid, mut waiting, mut gone) = (Vec::new(), 0, 0);
    for owner in owners {
        match owner_of(view, object, owner) {
            Some((_, found)) if found.is_terminating() && has_finalizer(found, FOREGROUND) => waiting += 1,
            Some(_) => solid.push(owner),
            // Owners of kinds that are not watched are assumed to exist.
            None if watched(view, owner).is_none() => solid.push(owner),
            None => gone += 1,
        }
    }
    if !solid.is_empty() {
        if waiting + gone > 0 {
            let patch = json!({ "metadata": { "ownerReferences": solid, "uid": object.uid() } });
            plan.then(kind.patch(Patch::Merge, object.namespace(), object.name(), patch));
        }
        return;
    }
    let has_dependents = dependents(view, object.uid()).next().is_some();
    let waits = |object: &Object| object.is_terminating() && has_finalizer(object, FOREGROUND);
    if waiting > 0 && dependents(view, object.uid()).any(|(_, dependent)| waits(dependent)) {
        // The objects could own each other, so this one no longer blocks the deletion of its owners.
        let owners = owners.iter().map(|owner| {
            let mut owner = owner.json().clone();
            owner["blockOwnerDeletion"] = false.into();
            owner
        });
        let patch = json!({ "metadata": { "ownerReferences": owners.collect::<Vec<_>>(), "uid": object.uid() } });
        plan.then(kind.patch(Patch::Merge, object.namespace(), object.name(), patch));
    }
    let mut request = kind.delete(object);
    let how = match (waiting > 0 && has_dependents, has_finalizer(object, ORPHAN), has_finalizer(object, FOREGROUND)) {
        (true, ..) | (_, _, true) => "Foreground",
        (_, true, _) => "Orphan",
        _ => "Background",
    };
    request.options.deletion.propagation = Some(how.into());
    plan.then(request);
}
