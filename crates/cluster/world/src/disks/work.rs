//! The digest of the work in etcd. Stored disks contain it, so a change here makes the next replay of every session
//! count as different.

use etcd::rpc::KeyValue;
use etcd::store::Store;
use fnv1a::Fnv64;
use std::collections::BTreeMap;

/// The prefixes of keys that Kubernetes writes by itself, besides its leases.
const DERIVED: [&[u8]; 4] =
    [b"/registry/events/", b"/registry/ranges/", b"/registry/services/endpoints/", b"compact_rev_key"];

/// A digest of the current keys and values, whatever their revisions.
pub(super) fn digest(store: &Store, has_kubernetes: bool) -> u64 {
    let mut latest = BTreeMap::new();
    for row in store.rows() {
        latest.insert(row.kv.key.as_slice(), row);
    }

    let current = latest.into_values().filter(|row| !row.tombstone).map(|row| &row.kv);
    let digests = current.map(|kv| if has_kubernetes { object_digest(kv) } else { pair_digest(&kv.key, &kv.value) });
    digests.fold(0, u64::wrapping_add)
}

fn pair_digest(key: &[u8], value: &[u8]) -> u64 {
    Fnv64::EMPTY.bytes(key).bytes(&[0]).bytes(value).0
}

/// Covers the desired state of an object that no controller owns.
fn object_digest(kv: &KeyValue) -> u64 {
    if DERIVED.iter().chain(&crate::cluster::quiet::RENEWED).any(|prefix| kv.key.starts_with(prefix)) {
        return 0;
    }
    let Some(mut object) = json::from_slice(&kv.value).ok().filter(|object| object["metadata"].is_object()) else {
        return pair_digest(&kv.key, &kv.value);
    };
    if !object["metadata"]["ownerReferences"].items().is_empty() {
        return 0;
    }

    object.make_object().remove("status");
    for field in ["creationTimestamp", "generation", "managedFields", "resourceVersion", "uid"] {
        object["metadata"].make_object().remove(field);
    }
    object.sort_all_objects();
    object.with_text(|text| pair_digest(&kv.key, text))
}
