//! Keys and values in the form in which the page shows them.

use etcd::Bytes;
use etcd::rpc::KeyValue;
use etcd::store::{KeyRange, Record, Store};
use protocol::store::{Changes, History, REGISTRY, Span, Version, VersionView};

/// The most keys that are listed for a request or a revision.
pub(super) const LISTED_MAX: usize = 200;
/// The most bytes of a value in a row.
const EXCERPT_MAX: usize = 120;
/// The versions of a key that each request for more adds, and the most of them.
const VERSIONS_STEP: usize = 10;
const VERSIONS_MAX: usize = 100;
/// The most bytes of a value in a history, and of all its values together.
const VALUE_MAX: usize = 16 << 10;
const VALUES_MAX: usize = 256 << 10;

/// The fields that say most about an object of Kubernetes.
const TELLING_FIELDS: [&str; 7] = [
    "/spec/replicas",
    "/spec/nodeName",
    "/status/phase",
    "/spec/clusterIP",
    "/spec/holderIdentity",
    "/reason",
    "/data",
];

/// The first key after all keys that begin with `prefix`, computed like the end of a prefix in etcd's clients. If there
/// is none, a single zero byte, which stands for no end.
pub fn after(prefix: &[u8]) -> Vec<u8> {
    let mut end = prefix.to_vec();
    while let Some(last) = end.pop() {
        if last < u8::MAX {
            end.push(last + 1);
            return end;
        }
    }
    vec![0]
}

/// The range of `key` and `range_end` in a request.
pub fn range(key: &[u8], range_end: &[u8]) -> KeyRange {
    KeyRange::new(&Bytes::from(key), &Bytes::from(range_end))
}

pub(super) fn span(key: &[u8], range_end: &[u8]) -> Span {
    span_of(&range(key, range_end))
}

/// Recognizes a prefix in a range.
pub fn span_of(range: &KeyRange) -> Span {
    let start = range.start().to_vec();
    match range.bounds().1 {
        _ if range.is_single() => Span::Key(start),
        None if start.as_slice() <= [0].as_slice() => Span::Prefix(Vec::new()),
        None => Span::From(start),
        Some(end) if after(&start) == end.as_slice() => Span::Prefix(start),
        Some(end) => Span::Between(start, end.to_vec()),
    }
}

/// The beginning of a value, the gist of an object of Kubernetes, or the size of binary data.
pub fn excerpt(key: &[u8], value: &[u8]) -> String {
    let gist = key.starts_with(REGISTRY).then(|| gist(value)).flatten();
    beginning(gist.as_ref().map_or(value, String::as_bytes), EXCERPT_MAX)
}

/// The text in the first bytes of a value. Binary data can have some too, such as the name of its encryption.
pub(crate) fn beginning(value: &[u8], bytes: usize) -> String {
    let first = &value[..value.len().min(bytes)];
    let (valid, is_broken) = match str::from_utf8(first) {
        Ok(_) => (first, false),
        // The cut can go through a character.
        Err(error) => (&first[..error.valid_up_to()], error.error_len().is_some() || first.len() == value.len()),
    };
    let text = String::from_utf8_lossy(valid);

    if is_broken || text.contains('\0') {
        let readable = text.split(char::is_control).next().unwrap_or_default();
        return format!("{readable}[{}, binary]", go_compat::humanize_bytes(value.len() as u64));
    }
    if value.len() > bytes { format!("{text}…") } else { text.into_owned() }
}

fn gist(value: &[u8]) -> Option<String> {
    let object = kube_api::stored::read(value)?;
    let mut gist = object.get("kind")?.as_str()?.to_owned();

    for pointer in TELLING_FIELDS {
        let Some(field) = object.pointer(pointer) else { continue };
        let name = pointer.rsplit('/').next().unwrap_or_default();
        let text = match field.as_object() {
            Some(entries) => entries.keys().map(|key| key.to_string()).collect::<Vec<_>>().join(", "),
            None => field.as_str().map_or_else(|| field.to_string(), str::to_owned),
        };
        gist.push_str(&format!(" · {name}: {text}"));
    }
    Some(gist)
}

pub(super) fn version(pair: &KeyValue) -> Version {
    Version { key: pair.key.to_vec(), revision: pair.mod_revision, value: Some(excerpt(&pair.key, &pair.value)) }
}

pub(super) fn deletion(pair: &KeyValue) -> Version {
    Version { key: pair.key.to_vec(), revision: pair.mod_revision, value: None }
}

pub fn recorded(record: &Record) -> Version {
    if record.tombstone { deletion(&record.kv) } else { version(&record.kv) }
}

/// What a revision has changed; `None` if the store has nothing of it.
pub fn changes(store: &Store, revision: i64) -> Option<Changes> {
    let records = || store.records_since(revision).take_while(|record| record.kv.mod_revision == revision);
    let mut changes = Changes { revision, written: Vec::new(), deleted: Vec::new(), count: records().count() as u64 };

    for record in records().take(LISTED_MAX) {
        match record.tombstone {
            true => changes.deleted.push(recorded(store.change_of(record).prev.unwrap_or(record))),
            false => changes.written.push(recorded(record)),
        }
    }
    (changes.count > 0).then_some(changes)
}

/// The latest versions of a key, after `more` requests for older ones.
pub fn history(store: &Store, key: &[u8], more: u32) -> History {
    let limit = VERSIONS_STEP.saturating_mul((more as usize).saturating_add(1)).min(VERSIONS_MAX);
    let (records, mut older) = store.history(key, limit);

    let mut room = VALUES_MAX;
    let mut versions = Vec::new();
    for record in records {
        if room == 0 {
            older += 1;
        } else {
            room = room.saturating_sub(record.kv.value.len().min(VALUE_MAX));
            versions.push(full_version(&record));
        }
    }
    History { key: key.to_vec(), versions, older: older as u64 }
}

fn full_version(record: &Record) -> VersionView {
    let kv = &record.kv;
    let decoded = kube_api::protobuf::read(&kv.value).map(|secret| secret.to_text());
    let value = decoded.as_ref().map_or(kube_api::stored::deferred(&kv.value).unwrap_or(&kv.value), String::as_bytes);
    let shown = &value[..value.len().min(VALUE_MAX)];
    VersionView {
        revision: kv.mod_revision,
        create_revision: kv.create_revision,
        version: kv.version,
        lease: kv.lease,
        value: (!record.tombstone).then(|| String::from_utf8_lossy(shown).into_owned()),
        bytes: kv.value.len() as u64,
    }
}

/// etcd's clients call their key after the lock and their lease.
pub fn queue_name(key: &[u8], lease: i64) -> Option<&[u8]> {
    key.strip_suffix(format!("/{lease:x}").as_bytes()).filter(|_| lease != 0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_end_of_a_prefix_is_computed_as_in_etcd_clients() {
        assert_eq!(after(b"a/"), b"a0");
        assert_eq!(after(b"a\xff\xff"), b"b");
        assert_eq!(after(b""), [0]);
        assert_eq!(after(b"\xff"), [0]);
    }

    #[test]
    fn binary_data_shows_its_size_and_text_does_not() {
        assert_eq!(beginning(&vec![0; 200_000], 120), "[200 kB, binary]");
        assert_eq!(beginning(b"k8s:enc:\xff\x01", 120), "k8s:enc:[10 B, binary]");
        assert_eq!(beginning("aä".as_bytes(), 2), "a…");
        assert_eq!(beginning(b"line\n", 120), "line\n");
    }

    #[test]
    fn only_a_value_in_the_registry_is_summed_up_as_an_object() {
        let pod = br#"{"kind":"Pod","spec":{"nodeName":"worker1"}}"#;
        assert_eq!(excerpt(b"/registry/pods/default/web", pod), "Pod · nodeName: worker1");
        assert_eq!(excerpt(b"pod", pod).as_bytes(), pod);
        assert_eq!(excerpt(b"/registry/secrets/default/a", b"k8s:enc:aescbc"), "k8s:enc:aescbc");
    }
}
