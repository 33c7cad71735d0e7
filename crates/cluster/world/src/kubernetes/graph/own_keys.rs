//! The keys that you have put into Kubernetes' etcd yourself, which the diagram lists among the objects.

use super::cards;
use etcd::Bytes;
use etcd::store::{KeyRange, RangeOptions, Store};
use protocol::Subject;
use protocol::objects::{Card, Health, ObjectsView, Space};

/// The kind of their cards. No kind of Kubernetes has a space in its name.
const KIND: &str = "etcd key";
/// The most keys on each side of `/registry/`, and the most bytes of a value.
const KEYS_MAX: i64 = 12;
const VALUE_MAX: usize = 80;
/// The only key that the API server has outside its prefix. Upstream: k8s.io/apiserver/pkg/storage/etcd3/compact.go.
const COMPACTION: &str = "compact_rev_key";

/// A card for each key that is text. Its line is the value, and its reading the revision of its last change.
pub(super) fn read(store: &Store) -> Vec<Card> {
    let mut all = Vec::new();
    for (from, to) in [("\0", "/registry/"), ("/registry0", "\0")] {
        let range = KeyRange::new(&Bytes::from(from), &Bytes::from(to));
        let found = store.range(&range, RangeOptions { limit: KEYS_MAX, ..RangeOptions::default() });

        for kv in found.unwrap_or_default().kvs {
            let Some(name) = std::str::from_utf8(kv.key.as_slice()).ok().filter(|name| *name != COMPACTION) else {
                continue;
            };
            let value = kv.value.as_slice();
            let start = String::from_utf8_lossy(&value[..value.len().min(VALUE_MAX)]).replace(char::is_control, " ");

            let subject = Subject { kind: KIND.into(), namespace: String::new(), name: name.into() };
            let reading = u32::try_from(kv.mod_revision).ok();
            all.push(Card { lines: vec![start], reading, ..cards::blank(subject, Health::Plain) });
        }
    }
    all
}

/// Adds them after everything else, outside any namespace.
pub(super) fn add(view: &mut ObjectsView, keys: &[Card]) {
    if !keys.is_empty() {
        view.spaces.push(Space { is_open: true, shelf: vec![keys.to_vec()], ..Space::default() });
    }
}
