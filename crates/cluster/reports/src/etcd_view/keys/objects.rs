//! What the learner has written through the API servers.

use etcd::store::Store;
use protocol::store::{ObjectWrite, WriteVerb};
use world::cluster::Cluster;
use world::records::history::History;

/// The writes of the last command that has stored anything by a world time, oldest first.
pub(super) fn latest_object_writes(
    cluster: &Cluster,
    history: Option<&History>,
    store: &Store,
    until: u64,
) -> Vec<ObjectWrite> {
    // The commands that prepare a note or a lab are not yours.
    let since = history.map_or(0, |history| history.prepared_at);
    let components = cluster.components().iter().filter_map(|it| cluster.sim.actor(it.node)?.component());
    let mut writes: Vec<&ObjectWrite> = components.flat_map(|component| component.object_writes()).collect();
    writes.retain(|write| (since..=until).contains(&write.at) && write.revision <= store.revision());

    let latest = writes.iter().max_by_key(|write| write.at).map(|write| write.command);
    writes.retain(|write| Some(write.command) == latest && is_in(store, write));
    writes.sort_unstable_by_key(|write| write.revision);
    writes.into_iter().cloned().collect()
}

/// A store that was restored from a snapshot lacks the later writes, and uses their revisions again.
fn is_in(store: &Store, write: &ObjectWrite) -> bool {
    let key = write.key.as_bytes();
    if write.revision > store.compact_revision() {
        let records = store.records_since(write.revision);
        return records
            .take_while(|record| record.kv.mod_revision == write.revision)
            .any(|record| *record.kv.key == *key);
    }

    let (newest, _) = store.history(key, 1);
    match newest.first().filter(|record| !record.tombstone) {
        Some(record) => (record.kv.create_revision..=record.kv.mod_revision).contains(&write.revision),
        None => write.verb == WriteVerb::Delete,
    }
}
