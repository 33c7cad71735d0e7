//! The keys that you have put into Kubernetes' etcd yourself, which the diagram lists among the objects.

use etcd::Bytes;
use etcd::store::{KeyRange, RangeOptions, Store};
use protocol::objects::OwnKey;

/// The most keys on each side of `/registry/`, and the most bytes of a value.
const KEYS_MAX: i64 = 12;
const VALUE_MAX: usize = 80;
/// The only key that the API server has outside its prefix. Upstream: k8s.io/apiserver/pkg/storage/etcd3/compact.go.
const COMPACTION: &str = "compact_rev_key";

/// The keys that are text.
pub(super) fn read(store: &Store) -> Vec<OwnKey> {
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
            all.push(OwnKey { key: name.into(), value: start, revision: kv.mod_revision });
        }
    }
    all
}
