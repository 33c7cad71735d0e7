//! The objects that a lesson names: which ones those are, and which stands within which.

mod items;
mod requests;
mod ties;
mod traces;
mod trips;
mod variables;

use super::{Reader, Stored, node_of, selects};
use crate::objects::space::is_standard;
use crate::stored::objects::own_address;
use protocol::mechanisms::{Detail, Ensemble, Facts, Item};
use protocol::selection::{Objects, is_system};
use std::net::Ipv4Addr;
use world::cluster::registry::store;

/// The most objects of a kind. The picture folds far fewer.
const OF_KIND_MAX: usize = 60;
/// The most owners above an object, which also ends a cycle of them.
const OWNERS_MAX: usize = 3;
/// The kinds that have pods, each after those that can own it.
const WORKLOADS: [&str; 7] =
    ["Deployment", "CronJob", "StatefulSet", "DaemonSet", "ReplicationController", "ReplicaSet", "Job"];

/// What stays between two looks.
#[derive(Default)]
pub(super) struct Memory {
    objects: Option<Ensemble>,
    trips: trips::Trips,
    traces: traces::Traces,
}

pub(super) fn of(reader: &Reader, details: &[Detail], memory: &mut Memory, has_changed: bool) -> Facts {
    let is_present = reader.world.cluster().past.is_none();
    if has_changed {
        memory.objects = None;
    }
    let mut ensemble = memory.objects.get_or_insert_with(|| objects(reader, details)).clone();
    ensemble.is_stale = store(reader.world.cluster()).is_none();
    let writes = traces::latest_writes(reader);
    ensemble.changed_at = writes.iter().map(|write| write.at).min();

    if is_present {
        if has_changed {
            memory.traces.note(reader, &ensemble.items);
        }
        memory.traces.add_to(&mut ensemble);
        traces::add_unseen(reader, &writes, &mut ensemble.items);
    }
    memory.trips.add_to(reader, &mut ensemble);

    if let Some(history) = reader.world.history().filter(|_| is_present) {
        let asked = requests::of_latest_command(reader, history.prepared_at.max(memory.trips.visited_at));
        ensemble.refusal = requests::refusal(&asked, &writes);
        if details.contains(&Detail::Labels) {
            ensemble.search = requests::search(reader, &asked, &ensemble.items);
        }
    }
    Facts::Ensemble(Box::new(ensemble))
}

fn objects(reader: &Reader, details: &[Detail]) -> Ensemble {
    let mut ensemble = Ensemble::default();
    let mut shown: Vec<&Stored> = Vec::new();
    for folder in reader.stock.folders() {
        let all = reader.stock.all(&folder.kind).iter();
        let mut wanted = all.filter(|stored| is_named(reader, stored) || comes_along(reader, details, stored));
        shown.extend(wanted.by_ref().take(OF_KIND_MAX));
        ensemble.more += wanted.count();
    }

    // Beside the frames of some nodes, a pod without one would seem to have no node.
    if shown.iter().any(|stored| stored.subject.kind == "Node") {
        for node in reader.stock.all("Node").iter().filter(|node| !is_named(reader, node)) {
            if shown.iter().any(|pod| node_of(pod) == node.subject.name) {
                shown.push(node);
            }
        }
    }
    shown.sort_by_cached_key(|stored| (age(reader, stored), stored.subject.name.clone()));

    ensemble.items = shown.iter().map(|stored| items::of(reader, details, stored)).collect();
    for (index, stored) in shown.iter().enumerate() {
        ensemble.items[index].within = frame_of(reader, &ensemble.items, stored);
        ensemble.items[index].rank = age(reader, stored);
    }
    ties::add(reader, &shown, details.contains(&Detail::Causes), &mut ensemble);
    ensemble
}

/// Nodes, and the pods of a StatefulSet, have one age, so that they stand in the order of their names.
fn age(reader: &Reader, stored: &Stored) -> i64 {
    match owners(reader, stored).next() {
        Some(set) if set.subject.kind == "StatefulSet" => set.created,
        _ if stored.subject.kind == "Node" => 0,
        _ => stored.created,
    }
}

fn is_exact(objects: &Objects) -> bool {
    objects.name.as_ref().is_some_and(|name| !name.ends_with('*'))
}

/// What every cluster has is only meant by its name.
fn is_named(reader: &Reader, stored: &Stored) -> bool {
    let subject = &stored.subject;
    let is_everywhere = || is_standard(stored) || subject.kind == "Namespace" && is_system(&subject.name);
    let names_it = |objects: &Objects| {
        let is_whole_kind = objects.name.as_deref().is_none_or(|name| name == "*");
        objects.kind == subject.kind && objects.contains(subject) && !(is_whole_kind && is_everywhere())
    };

    reader.query.objects.iter().any(names_it) || subject.kind == "Node" && reader.query.nodes.contains(&subject.name)
}

fn comes_along(reader: &Reader, details: &[Detail], stored: &Stored) -> bool {
    let is_owned = || owners(reader, stored).any(|owner| is_workload(owner) && is_named(reader, owner));
    match stored.subject.kind.as_str() {
        "Pod" => {
            // A pod that has lost its owner stays in the picture.
            let was_owned = |objects: &Objects| is_exact(objects) && objects.contains(&stored.subject);
            is_owned()
                || owners(reader, stored).next().is_none() && reader.query.objects.iter().any(was_owned)
                || reader.stock.all("Service").iter().any(|it| is_named(reader, it) && selects(it, stored))
        }
        "Job" => is_owned(),
        "ReplicaSet" => details.contains(&Detail::Owners) && is_owned(),
        _ => false,
    }
}

fn is_workload(stored: &Stored) -> bool {
    WORKLOADS.contains(&stored.subject.kind.as_str())
}

/// The controller of an object, then the controller of that one, and so on.
fn owners<'a>(reader: &Reader<'a>, stored: &Stored) -> impl Iterator<Item = &'a Stored> + use<'a> {
    let stock = reader.stock;
    let owner_of = move |owned: &Stored| -> Option<&'a Stored> {
        let reference = owned.object.controller()?;
        let owner = stock.get(reference["kind"].text(), &owned.subject.namespace, reference["name"].text())?;
        (owner.object.uid() == reference["uid"].text()).then_some(owner)
    };
    std::iter::successors(owner_of(stored), move |owned| owner_of(owned)).take(OWNERS_MAX)
}

fn frame_of(reader: &Reader, items: &[Item], stored: &Stored) -> Option<usize> {
    // By this order, no two objects stand within each other, whatever their references say.
    let depth = |stored: &Stored| WORKLOADS.iter().chain(&["Pod"]).position(|kind| *kind == stored.subject.kind);
    let mut around = owners(reader, stored).filter(|owner| is_workload(owner) && depth(owner) < depth(stored));

    find(items, "Node", "", node_of(stored))
        .filter(|_| stored.subject.kind == "Pod")
        .or_else(|| around.find_map(|owner| index_of(items, owner)))
        .or_else(|| find(items, "Namespace", "", &stored.subject.namespace))
}

fn find(items: &[Item], kind: &str, namespace: &str, name: &str) -> Option<usize> {
    let mut subjects = items.iter().map(|item| &item.subject);
    subjects.position(|it| it.name == name && it.kind == kind && it.namespace == namespace)
}

fn index_of(items: &[Item], stored: &Stored) -> Option<usize> {
    items.iter().position(|item| item.subject == stored.subject)
}

/// The specification of a pod, or of those that a workload creates.
fn pod_spec(stored: &Stored) -> &json::Value {
    stored.object.at(match stored.subject.kind.as_str() {
        "Pod" => "/spec",
        "CronJob" => "/spec/jobTemplate/spec/template/spec",
        _ => "/spec/template/spec",
    })
}

fn pod_at<'a>(reader: &Reader<'a>, address: Ipv4Addr) -> Option<&'a Stored> {
    reader.stock.all("Pod").iter().find(|pod| own_address(&pod.object) == Some(address))
}

fn slices_of<'a>(reader: &Reader<'a>, service: &Stored) -> Vec<&'a Stored> {
    let mut slices = reader.stock.of("EndpointSlice", &service.subject.namespace);
    slices.retain(|slice| slice.object.label("kubernetes.io/service-name") == Some(&service.subject.name));
    slices
}
