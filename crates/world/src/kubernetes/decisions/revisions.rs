//! The latest writes in the store of an etcd member. Only the API servers know who has asked for them.

use super::Reader;
use crate::{kubernetes::objects::object, view};
use etcd::store::{Record, Store};
use kube_runtime::decisions::{field_changes, is_routine_key};
use protocol::decisions::{KeyWrite, Revisions};
use sim::NodeId;

/// Enough for all that scaling a Deployment by two pods writes.
const WRITES_MAX: usize = 28;
const KEYS_MAX: usize = 6;

impl Reader<'_> {
    pub(super) fn revisions(&self, member: NodeId) -> Option<Revisions> {
        let store = match &self.cluster.past {
            Some(past) => past.stores.get(&member)?,
            None => self.cluster.server(member)?.inside()?.store,
        };
        let records: Vec<&Record> = store.records().filter(|record| !is_routine_key(&record.kv.key)).collect();

        let mut keys = Vec::new();
        let mut writes = Vec::new();
        for record in records.into_iter().rev().take(WRITES_MAX) {
            if keys.len() < KEYS_MAX && !keys.contains(&&record.kv.key) {
                keys.push(&record.kv.key);
            }
            if keys.contains(&&record.kv.key) {
                writes.push(self.describe_write(store, record));
            }
        }
        writes.reverse();

        Some(Revisions {
            revision: store.revision(),
            key_count: store.key_count(),
            writes,
            members: view::members(self.cluster),
        })
    }

    fn describe_write(&self, store: &Store, record: &Record) -> KeyWrite {
        let key = String::from_utf8_lossy(&record.kv.key).into_owned();
        let revision = record.kv.mod_revision;

        let mut components = self.cluster.components().iter();
        let writer = components.find_map(|it| self.cluster.sim.actor(it.node)?.component()?.writer(revision, &key));

        let before = store.change_of(record).prev.and_then(|previous| object(&previous.kv.value));
        let versions = before.zip(object(&record.kv.value));

        KeyWrite {
            key,
            revision,
            version: record.kv.version,
            writer,
            changes: versions.map_or_else(Vec::new, |(before, after)| field_changes(&before, &after)),
            is_compacted: revision < store.compact_revision(),
        }
    }
}
