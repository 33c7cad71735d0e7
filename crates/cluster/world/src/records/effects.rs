//! Tells the machine what the requests of its commands have changed, as the servers themselves have recorded it.

use crate::World;
use etcd::server::{Receipt, Server};
use etcd::store::{KeyRange, RangeOptions};
use kube_api::Object;
use machine_api::{Arrival, LEARNER};
use protocol::record::Effect;
use protocol::store::{ObjectWrite, WriteVerb};
use sim::NodeId;
use sorted::SortedMap;

/// The most calls that wait for their response. A client that has gone leaves its call behind.
const OPEN_MAX: usize = 256;
/// The most keys of one call. This is more than a line has room for, so its record says that it is cut.
const KEYS_MAX: usize = 100;
/// The kinds whose objects the components write again by themselves.
const RENEWED_KINDS: [&str; 3] = ["Endpoints", "Event", "Lease"];
/// The same for single objects, by their kind and name.
const RENEWED_OBJECTS: [(&str, &str); 3] =
    [("ConfigMap", "kube-root-ca.crt"), ("Service", "kubernetes"), ("ServiceAccount", "default")];

/// The calls of commands that have no response yet, by their ids.
#[derive(Default)]
pub(crate) struct OpenCalls(SortedMap<u64, OpenCall>);

struct OpenCall {
    command: u64,
    /// The world time in microseconds.
    sent_at: u64,
}

impl OpenCalls {
    pub fn add(&mut self, call: u64, command: u64, sent_at: u64) {
        if command != 0 {
            self.0.insert(call, OpenCall { command, sent_at });
        }
        if self.0.len() > OPEN_MAX {
            self.0.pop_first();
        }
    }
}

impl World {
    /// Notes the effects of the call that a process has answered.
    pub(crate) fn note_effects(&mut self, sender: Option<NodeId>, arrival: &Arrival) {
        let Some(id) = arrival.id() else { return };
        let Some(call) = self.records.open_calls.0.remove(&id) else { return };

        let effects = match sender.and_then(|sender| self.cluster.server(sender)) {
            Some(member) => changes_in_etcd(member, id),
            None => self.changed_objects(&call),
        };
        if !effects.is_empty() {
            self.machine.note_effects(call.command, effects);
        }
    }

    /// It asks all API servers, because the response may have come through a proxy.
    fn changed_objects(&self, call: &OpenCall) -> Vec<Effect> {
        let cluster = &self.cluster;
        let components = cluster.components().iter().filter_map(|it| cluster.sim.actor(it.node)?.component());
        let writes = components.flat_map(|component| component.object_writes());

        let mut effects = Vec::new();
        for write in writes.filter(|write| write.command == call.command && write.at >= call.sent_at) {
            effects.push(Effect::Object { key: write.key.clone(), verb: write.verb });
            if let Some(object) = self.deleted_object(write).filter(|object| !comes_back(object)) {
                effects.push(Effect::LostObject { key: write.key.clone(), kind: object.kind().to_owned() });
            }
        }
        effects
    }

    /// The object as it was before a write has deleted it; `None` for other writes, and if it is encrypted or was
    /// terminating already.
    fn deleted_object(&self, write: &ObjectWrite) -> Option<Object> {
        if write.verb != WriteVerb::Delete {
            return None;
        }

        let store = crate::cluster::registry::store(&self.cluster)?;
        let earlier = RangeOptions { revision: write.revision - 1, ..RangeOptions::default() };
        let stored = store.range(&KeyRange::single(&write.key.clone().into()), earlier).ok()?.kvs.pop()?;
        let object = Object::from(kube_api::stored::read(&stored.value)?);
        (!object.is_terminating()).then_some(object)
    }
}

/// Whether the cluster creates an object again after you have deleted it.
pub fn comes_back(object: &Object) -> bool {
    let kind = object.kind();
    object.controller().is_some() || RENEWED_KINDS.contains(&kind) || RENEWED_OBJECTS.contains(&(kind, object.name()))
}

fn changes_in_etcd(member: &Server, call: u64) -> Vec<Effect> {
    let mut effects = Vec::new();
    for receipt in member.receipts(LEARNER, call) {
        match receipt {
            Receipt::Compaction => effects.push(Effect::Compaction),
            Receipt::Other => effects.push(Effect::Etcd),
            Receipt::V2 { key, is_deleted } => effects.push(Effect::Key { key: key.clone(), is_deleted: *is_deleted }),
            Receipt::Revision(revision) => {
                let Some(inside) = member.inside() else { continue };
                let records = inside.store.records_since(*revision).take(KEYS_MAX);
                for record in records.take_while(|record| record.kv.mod_revision == *revision) {
                    let key = String::from_utf8_lossy(&record.kv.key).into_owned();
                    if !record.tombstone && record.kv.version > 1 {
                        effects.push(Effect::OverwrittenKey(key.clone()));
                    }
                    effects.push(Effect::Key { key, is_deleted: record.tombstone });
                }
            }
        }
    }
    effects
}
