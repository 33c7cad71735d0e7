//! The store with many keys: its index, its size, its hashes, and watchers that catch up.

use std::collections::BTreeSet;

use etcd::Bytes;
use etcd::rpc::*;
use etcd::store::{KeyRange, Store, WatchHub, crc32c};

const PAGE: i64 = 4_096;

fn key(number: usize) -> Bytes {
    format!("{number:05}").into()
}

fn span(from: usize, to: usize) -> KeyRange {
    KeyRange::new(&key(from), &key(to))
}

fn put_all(store: &mut Store, numbers: impl IntoIterator<Item = usize>, value_size: usize, lease: i64) {
    let (mut txn, value) = (store.write(), Bytes::from(vec![b'x'; value_size]));
    for number in numbers {
        txn.put(&key(number), value.clone(), lease);
    }
    txn.end();
}

fn delete(store: &mut Store, keys: &KeyRange) {
    let mut txn = store.write();
    txn.delete_range(keys);
    txn.end();
}

fn compact_all(store: &mut Store) {
    // A deletion in the last revision would be kept.
    put_all(store, [99_999], 0, 0);
    store.compact(store.revision()).expect("the revision is new");
}

/// The pages of the file, and those in use.
fn pages(store: &Store) -> (i64, i64) {
    (store.db_size() / PAGE, store.db_size_in_use() / PAGE)
}

fn assert_holds(store: &Store, model: &BTreeSet<usize>) {
    let ranges = [
        (0, 9_000),
        (62, 64),
        (63, 127),
        (100, 4_100),
        (4_030, 4_035),
        (1_000, 8_000),
        (4_500, 9_000),
        (8_400, 8_401),
        (0, 64),
        (60, 8_499),
    ];
    for (from, to) in ranges {
        let request = RangeRequest { key: key(from), range_end: key(to), limit: 150, ..Default::default() };
        let found = store.range_request(&request).expect("the revision exists");
        assert_eq!(found.count, model.range(from..to).count() as i64, "{from}..{to}");
        assert!(
            found.kvs.into_iter().map(|kv| kv.key).eq(model.range(from..to).take(150).map(|n| key(*n))),
            "{from}..{to}"
        );
    }
}

#[test]
fn a_deep_index_counts_and_lists_like_a_sorted_set() {
    const KEYS: usize = 8_500;
    let orders: [fn(usize) -> usize; 2] = [|at| at, |at| at * 7_919 % KEYS];
    for order in orders {
        let (mut store, mut model) = (Store::default(), (0..KEYS).collect::<BTreeSet<_>>());
        put_all(&mut store, (0..KEYS).map(order), 0, 0);
        assert_holds(&store, &model);
        delete(&mut store, &span(70, 8_300));
        model.retain(|number| !(70..8_300).contains(number));
        compact_all(&mut store);
        assert_holds(&store, &model);
        assert_eq!((store.key_count(), store.version_count()), (model.len() as u64 + 1, model.len() + 1));
        put_all(&mut store, (4_000..4_200).rev(), 0, 0);
        model.extend(4_000..4_200);
        assert_holds(&store, &model);
    }
}

#[test]
fn small_rows_fill_pages_to_nine_tenths() {
    let pages_for = |bytes: u64| 3 + (bytes * 10).div_ceil(9 * 4_096).cast_signed();
    // Header and revision, key, two revisions and version, value, lease.
    let (row, deletion) = (33 + 7 + 3 * 2 + 203 + 3, 33 + 7);
    let mut store = Store::default();
    assert_eq!(pages(&store), (5, 4));
    put_all(&mut store, 0..4_000, 200, 300);
    assert_eq!(pages(&store), (pages_for(4_000 * row) + 3, pages_for(4_000 * row)));
    delete(&mut store, &span(0, 3_800));
    let file = pages_for(4_000 * row + 3_800 * deletion) + 3;
    assert_eq!(pages(&store), (file, file - 3));
    compact_all(&mut store);
    assert_eq!(pages(&store), (file, pages_for(200 * row)), "the file never shrinks by itself");
    store.defragment();
    assert_eq!(pages(&store), (pages_for(200 * row) + 1, pages_for(200 * row)));
}

/// The figures are those of the model in `size.rs`, not of a real database.
#[test]
fn large_rows_need_more_pages_because_each_commit_rewrites_the_last_leaf() {
    let history = |value_size| {
        let mut store = Store::default();
        let mut sizes = Vec::new();
        for (round, writes) in [5, 24, 24, 9].into_iter().enumerate() {
            (0..writes).for_each(|_| put_all(&mut store, [1], value_size, 0));
            sizes.push(pages(&store));
            match round {
                1 => compact_all(&mut store),
                2 => store.defragment(),
                _ => {}
            }
        }
        sizes
    };
    // With this key, a value of 975 bytes makes the smallest large row.
    let expected = [
        [(8, 5), (15, 12), (15, 10), (16, 13)],
        [(9, 5), (17, 11), (26, 11), (19, 13)],
        [(29, 16), (97, 75), (108, 66), (110, 88)],
    ];
    assert_eq!([974, 975, 10_000].map(history), expected);
}

#[test]
fn the_quota_sees_the_size_at_the_last_commit() {
    let mut store = Store::default();
    let mut commits = Vec::new();
    for write in 1..=20 {
        let before = store.committed_size();
        put_all(&mut store, [write], 10_000, 0);
        commits.extend((store.committed_size() > before).then_some(write));
    }
    assert_eq!(commits, [4, 7, 10, 13, 16, 20]);
}

#[test]
fn a_compaction_keeps_the_hash_of_its_revision_for_ten_compactions() {
    assert_eq!(crc32c(b"123456789"), 0xe306_9283);
    let mut store = Store::default();
    put_all(&mut store, [0], 1, 0);
    let mut hashes = Vec::new();
    for round in 0..11 {
        put_all(&mut store, [1 + round % 2, 3 + round % 3], 200, 0);
        delete(&mut store, &span(3, 5));
        put_all(&mut store, [6], 1, 0);
        let revision = store.revision() - (round % 3) as i64;
        hashes.push(store.hash_kv(revision).expect("the revision exists"));
        store.compact(revision).expect("the revision is new");
        assert_eq!(store.last_compaction_hash(), hashes.last(), "round {round}");
    }
    assert_eq!(store.hash_kv(hashes[0].revision), Err(errors::compacted()));
    assert_eq!(store.hash_kv(hashes[1].revision), Ok(hashes[1]));
}

#[test]
fn a_compaction_of_more_than_16_megabytes_computes_no_hash() {
    let mut store = Store::default();
    put_all(&mut store, 0..17, 1 << 20, 0);
    store.compact(2).expect("the revision is new");
    assert_eq!(store.last_compaction_hash(), None);
}

#[test]
fn a_snapshot_with_impossible_rows_is_refused() {
    let is_accepted = |rows: &[(&str, i64, u32)]| {
        let row = |(key, mod_revision, sub): &(&str, i64, u32)| {
            (KeyValue { key: (*key).into(), mod_revision: *mod_revision, version: 1, ..Default::default() }, *sub)
        };
        let mut bytes = postcard::to_vec(&Store::default()).expect("it fits into memory");
        // An empty store begins with its revision and ends with an empty list of rows.
        bytes.pop();
        bytes.splice(..1, postcard::to_vec(&3_i64).expect("it fits into memory"));
        bytes.extend(postcard::to_vec(&rows.iter().map(row).collect::<Vec<_>>()).expect("it fits into memory"));
        postcard::from_bytes::<Store>(&bytes).is_ok()
    };
    assert!(is_accepted(&[("a", 2, 0), ("b", 2, 1), ("a", 3, 0)]));
    assert!(!is_accepted(&[("", 2, 0)]));
    assert!(!is_accepted(&[("a", 4, 0)]));
    assert!(!is_accepted(&[("a", 2, 0), ("b", 2, 0)]));
    assert!(!is_accepted(&[("a", 3, 0), ("b", 2, 1)]));
}

#[test]
fn generated_watcher_ids_skip_those_that_the_client_has_chosen() {
    let (store, mut hub) = (Store::default(), WatchHub::default());
    assert!(hub.is_empty());
    let ids = [1, 2, 0, 0, 0].map(|watch_id| {
        let request = WatchCreateRequest { key: "a".into(), watch_id, ..Default::default() };
        hub.create(1, &request, Ok(()), &store).watch_id
    });
    assert_eq!((ids, hub.is_empty()), ([1, 2, 0, 3, 4], false));
    assert_eq!(hub.cancel(1, 3, &store).map(|response| response.watch_id), Some(3));
    hub.create(2, &WatchCreateRequest { progress_notify: true, ..Default::default() }, Ok(()), &store);
    assert_eq!([1, 2].map(|stream| hub.wants_progress(stream)), [false, true]);
}

#[test]
fn a_watcher_catches_up_in_batches_of_a_thousand_whole_revisions() {
    let (mut store, mut hub) = (Store::default(), WatchHub::default());
    (0..1_001).for_each(|_| put_all(&mut store, 0..3, 0, 0));
    let from =
        |start_revision| WatchCreateRequest { key: key(0), range_end: key(3), start_revision, ..Default::default() };
    let batch = |hub: &mut WatchHub| hub.sync(&store).iter().map(|sent| sent.response.events.len()).sum::<usize>();
    hub.create(1, &from(2), Ok(()), &store);
    assert_eq!([(); 2].map(|()| batch(&mut hub)), [3_000, 3]);
    // The rows of revision 87 are in two chunks of the log.
    hub.create(1, &from(87), Ok(()), &store);
    assert_eq!(batch(&mut hub), 3 * (1_002 - 86));
    hub.create(1, &from(0), Ok(()), &store);
    hub.restore();
    assert_eq!(batch(&mut hub), 0, "nothing is sent twice after a snapshot");
}

#[test]
fn changes_are_ordered_by_revision_and_position() {
    let mut store = Store::default();
    let mut txn = store.write();
    (0..3).for_each(|number| _ = txn.put(&key(number), Bytes::default(), 0));
    assert_eq!(txn.get(&key(2)).map(|record| record.revision()), Some((2, 2)));
    drop(txn);
    assert_eq!(store.revision(), 2, "a transaction also ends when it is dropped");
}
