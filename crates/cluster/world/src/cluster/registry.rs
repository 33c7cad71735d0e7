//! Reads keys directly from the memory of an etcd member, which nothing in the cluster can notice.

use super::Cluster;
use etcd::{
    Bytes,
    rpc::KeyValue,
    server::Server,
    store::{KeyRange, RangeOptions, Store},
};
use kube_api::Object;

/// The store of the most advanced member.
pub fn store(cluster: &Cluster) -> Option<&Store> {
    if let Some(past) = &cluster.past {
        return past.store.as_ref();
    }
    let inside = |member: &super::Member| cluster.server(member.node).and_then(Server::inside);
    let stores = cluster.members().iter().filter_map(inside).map(|inside| inside.store);
    stores.max_by_key(|store| store.revision())
}

/// The first keys with a prefix, and the number of all of them.
pub fn read(store: &Store, folder: &str, limit: usize) -> (Vec<KeyValue>, u64) {
    read_at(store, folder, limit, 0)
}

/// The first keys with a prefix and their number at a revision, or now if that revision is 0 or compacted.
pub fn read_at(store: &Store, folder: &str, limit: usize, revision: i64) -> (Vec<KeyValue>, u64) {
    let mut end = folder.as_bytes().to_vec();
    match end.last_mut() {
        Some(last) => *last += 1,
        None => end.push(0),
    }
    let range = KeyRange::new(&Bytes::from(folder), &Bytes::from(end));
    let options = RangeOptions { limit: limit as i64, ..RangeOptions::default() };
    let then = store.range(&range, RangeOptions { revision, ..options });
    let found = then.or_else(|_| store.range(&range, options)).unwrap_or_default();
    (found.kvs, found.count.unsigned_abs())
}

/// The keys with a prefix, and their values.
pub fn stored(cluster: &Cluster, folder: &str) -> Vec<KeyValue> {
    store(cluster).map(|store| read(store, folder, 0).0).unwrap_or_default()
}

/// The revision of the store that [`stored`] reads; 0 while no member runs.
pub(crate) fn stored_revision(cluster: &Cluster) -> i64 {
    store(cluster).map_or(0, Store::revision)
}

pub fn object(stored: &[u8]) -> Option<Object> {
    kube_api::stored::read(stored).map(Object::from).filter(|object| !object.name().is_empty())
}
