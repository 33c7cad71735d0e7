//! The table of keys. A large store is folded at its slashes, and shortened around the keys that matter now.

use etcd::rpc::KeyValue;
use etcd::store::{RangeOptions, Store};
use protocol::store::{KeysQuery, REGISTRY, Row, RowContent, Span};
use world::records::calls::values::{after, excerpt, range, recorded};

/// The most keys of a store that is shown without folders.
const SMALL_STORE: u64 = 30;
/// The children of a folder that each request for more adds.
const CHILDREN_STEP: usize = 50;
/// The children that are shown from the start of a span on.
const CHILDREN_IN_FOCUS: usize = 12;
/// The most keys of a folder that opens because it lies within a span.
const SMALL_FOLDER: u64 = 10;
const ROWS_MAX: usize = 2_000;
const DEPTH_MAX: u8 = 16;
/// The most earlier versions in a row.
const OLDER_MAX: usize = 5;

struct Table<'a> {
    store: &'a Store,
    query: &'a KeysQuery,
    /// 0 for the current one.
    revision: i64,
    focus: &'a [Span],
    /// The last key of each range in focus. It gets a row, so that no omission reaches across the end of a range.
    last_keys: Vec<Vec<u8>>,
    has_folders: bool,
    rows: Vec<Row>,
}

/// The rows at a revision, and the number of keys that they stand for.
pub(super) fn table(store: &Store, query: &KeysQuery, revision: Option<i64>, focus: &[Span]) -> (Vec<Row>, u64) {
    let mut table = Table {
        store,
        query,
        revision: revision.unwrap_or(0),
        focus,
        last_keys: Vec::new(),
        has_folders: false,
        rows: Vec::new(),
    };
    let prefixes = disjoint_prefixes(query);
    let key_count = prefixes.iter().map(|prefix| table.count(prefix, &after(prefix))).sum();

    table.last_keys = focus.iter().filter_map(|span| table.last_key(span)).collect();
    table.has_folders = key_count > SMALL_STORE;
    for prefix in prefixes {
        table.add_children(prefix, 0);
    }
    (table.rows, key_count)
}

/// The prefixes of a query in the order of their keys, without those that another one includes.
fn disjoint_prefixes(query: &KeysQuery) -> Vec<&[u8]> {
    if query.prefixes.is_empty() {
        return vec![b""];
    }
    let mut prefixes: Vec<&[u8]> = query.prefixes.iter().map(Vec::as_slice).collect();
    prefixes.sort_unstable();
    prefixes.dedup_by(|later, earlier| later.starts_with(earlier));
    prefixes
}

impl Table<'_> {
    fn count(&self, from: &[u8], end: &[u8]) -> u64 {
        let options = RangeOptions { count_only: true, revision: self.revision, limit: 0 };
        self.store.range(&range(from, end), options).map_or(0, |found| found.count.unsigned_abs())
    }

    fn first(&self, from: &[u8], end: &[u8]) -> Option<KeyValue> {
        let options = RangeOptions { count_only: false, revision: self.revision, limit: 1 };
        self.store.range(&range(from, end), options).ok()?.kvs.pop()
    }

    fn last_key(&self, span: &Span) -> Option<Vec<u8>> {
        let end = match span {
            Span::Key(_) => return None,
            Span::Prefix(prefix) => after(prefix),
            Span::From(_) => after(&[]),
            Span::Between(_, end) => end.clone(),
        };
        let options = RangeOptions { count_only: false, revision: self.revision, limit: 0 };
        Some(self.store.range(&range(span.start(), &end), options).ok()?.kvs.pop()?.key.to_vec())
    }

    /// Each child takes a single search, regardless of the number of keys in it.
    fn add_children(&mut self, prefix: &[u8], depth: u8) {
        let end = after(prefix);
        let mut from = prefix.to_vec();

        let is_shortened = self.query.more_keys == 0
            && self.count(prefix, &end) > SMALL_STORE
            && self.focus.iter().any(|span| span.start().len() > prefix.len() && span.start().starts_with(prefix));
        let pages = (self.query.more_keys as usize).saturating_add(1);
        let mut room = if is_shortened { 1 } else { CHILDREN_STEP.saturating_mul(pages) };

        while let Some(pair) = self.first(&from, &end) {
            let child = self.child_of(prefix, &pair.key);
            let next = self.next_focus(prefix, &from).filter(|_| self.rows.len() < ROWS_MAX);
            match next {
                Some((start, rows)) if start <= child => room = room.max(rows),
                _ if room > 0 && self.rows.len() < ROWS_MAX => {}
                Some((start, _)) => {
                    self.omit(&pair, &start, depth);
                    from = start;
                    continue;
                }
                None => return self.omit(&pair, &end, depth),
            }

            room -= 1;
            from = self.add_child(child, &pair, prefix, depth);
        }
    }

    /// The folder of a key within `prefix`, or the key itself.
    fn child_of(&self, prefix: &[u8], key: &[u8]) -> Vec<u8> {
        // A slash at the very beginning does not end a name: `/registry/…` is a single folder, not one inside a folder
        // without a name.
        let name = key.get(prefix.len() + 1..).filter(|_| self.has_folders).unwrap_or_default();
        let length = name.iter().position(|byte| *byte == b'/').map_or(key.len(), |slash| prefix.len() + slash + 2);
        key[..length].to_vec()
    }

    /// The next child in which a span begins or ends, and how many rows to show from there on.
    fn next_focus(&self, prefix: &[u8], from: &[u8]) -> Option<(Vec<u8>, usize)> {
        let inside = self.focus.iter().filter(|span| span.start().starts_with(prefix) && span.start() >= from);
        let place = |span: &Span| {
            let child = self.child_of(prefix, span.start());
            let is_in_one_child = matches!(span, Span::Key(_)) || self.has_folders && child.ends_with(b"/");
            let rows = if is_in_one_child && child != prefix { 2 } else { CHILDREN_IN_FOCUS };
            (child, rows)
        };

        let ends = self.last_keys.iter().filter(|key| key.starts_with(prefix) && key.as_slice() >= from);
        inside.map(place).chain(ends.map(|key| (self.child_of(prefix, key), 2))).min()
    }

    fn omit(&mut self, first: &KeyValue, end: &[u8], depth: u8) {
        match self.count(&first.key, end) {
            1 => self.add_key(first, depth),
            keys => self.rows.push(Row { key: first.key.to_vec(), depth, content: RowContent::Omitted { keys } }),
        }
    }

    /// Returns the least key after the child.
    fn add_child(&mut self, child: Vec<u8>, first: &KeyValue, parent: &[u8], depth: u8) -> Vec<u8> {
        let end = after(&child);
        let is_folder =
            self.has_folders && depth < DEPTH_MAX && child.len() > parent.len() + 1 && child.ends_with(b"/");
        let keys = if is_folder { self.count(&child, &end) } else { 1 };
        if keys == 1 {
            self.add_key(first, depth);
            return [first.key.as_slice(), &[0]].concat();
        }

        let is_open = self.is_open(&child, keys, parent);
        self.rows.push(Row { key: child.clone(), depth, content: RowContent::Folder { keys, is_open } });
        if is_open {
            self.add_children(&child, depth + 1);
        }
        end
    }

    fn is_open(&self, folder: &[u8], keys: u64, parent: &[u8]) -> bool {
        if let Some((_, is_open)) = self.query.folders.iter().find(|(prefix, _)| prefix == folder) {
            return *is_open;
        }

        if folder == REGISTRY {
            let registry = Span::Prefix(REGISTRY.to_vec());
            return self.focus.is_empty() || self.focus.iter().any(|span| span.overlaps(&registry));
        }

        let has_room = keys <= SMALL_FOLDER && self.rows.len() < SMALL_STORE as usize;
        let is_in_focus = |span: &Span| match span {
            _ if span.start().starts_with(folder) => true,
            Span::Between(_, end) if end.starts_with(folder) && end.len() > folder.len() => true,
            Span::Prefix(prefix) if folder.strip_suffix(b"/") == Some(prefix.as_slice()) => true,
            // A list of the whole registry says more with a row for each resource.
            _ if parent == REGISTRY && span.contains(REGISTRY) => false,
            _ => has_room && span.contains(folder),
        };
        self.focus.iter().any(is_in_focus) || keys == self.count(parent, &after(parent))
    }

    fn add_key(&mut self, pair: &KeyValue, depth: u8) {
        // The gists of an object's versions would mostly be equal.
        let limit = if pair.key.starts_with(REGISTRY) { 0 } else { OLDER_MAX + 1 };
        let (records, _) = self.store.history(&pair.key, limit);
        let older = records.iter().rev().filter(|record| record.kv.mod_revision < pair.mod_revision);

        let content = RowContent::Key {
            value: excerpt(&pair.key, &pair.value),
            revision: pair.mod_revision,
            lease: pair.lease,
            older: older.map(recorded).collect(),
        };
        self.rows.push(Row { key: pair.key.to_vec(), depth, content });
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use etcd::Bytes;

    /// The rows in short: folders with their number of keys, and the numbers of omitted keys.
    fn rows(keys: &[String], query: &KeysQuery, focus: &[Span]) -> String {
        let mut store = Store::default();
        for key in keys {
            let mut txn = store.write();
            txn.put(&Bytes::from(key.as_str()), Bytes::default(), 0);
            txn.end();
        }

        let describe = |row: &Row| match (&row.content, String::from_utf8_lossy(&row.key)) {
            (RowContent::Key { .. }, key) => key.into_owned(),
            (RowContent::Folder { keys, .. }, key) => format!("{key}:{keys}"),
            (RowContent::Omitted { keys }, _) => format!("+{keys}"),
        };
        table(&store, query, None, focus).0.iter().map(describe).collect::<Vec<_>>().join(" ")
    }

    fn numbered(prefix: &str, count: usize) -> Vec<String> {
        (0..count).map(|number| format!("{prefix}{number:02}")).collect()
    }

    #[test]
    fn only_a_large_store_has_folders() {
        let keys = |count| [numbered("a/", count), vec!["b/c/d".into(), "c".into()]].concat();
        assert_eq!(rows(&keys(2), &KeysQuery::default(), &[]), "a/00 a/01 b/c/d c");
        assert_eq!(rows(&keys(40), &KeysQuery::default(), &[]), "a/:40 b/c/d c");
    }

    #[test]
    fn several_prefixes_give_each_of_their_keys_once_and_in_order() {
        let keys = [numbered("a/", 2), numbered("b/", 40), numbered("c/", 1)].concat();
        let query = KeysQuery { prefixes: ["c/", "a/01", "a/"].map(Vec::from).into(), ..KeysQuery::default() };
        assert_eq!(rows(&keys, &query, &[]), "a/00 a/01 c/00");
    }

    #[test]
    fn the_registry_is_one_row_beside_a_key_of_your_own() {
        let keys =
            [numbered("/registry/pods/", 20), numbered("/registry/roles/", 20), vec!["greeting".into()]].concat();
        let around = |span| rows(&keys, &KeysQuery::default(), &[span]);

        assert_eq!(around(Span::Key("greeting".into())), "/registry/:40 greeting");
        assert_eq!(around(Span::Prefix("/".into())), "/registry/:40 /registry/pods/:20 /registry/roles/:20 greeting");
    }

    #[test]
    fn no_omission_reaches_across_the_end_of_a_range() {
        let focus = [Span::Between("10".into(), "50".into())];
        let shown = rows(&numbered("", 90), &KeysQuery::default(), &focus);
        assert!(shown.ends_with("21 +27 49 50 +39"), "{shown}");
    }

    #[test]
    fn a_large_folder_is_shortened_around_the_keys_in_focus() {
        let keys = [numbered("a/", 90), vec!["b".into()]].concat();
        let focus = [Span::Key(b"a/70".to_vec())];
        assert_eq!(rows(&keys, &KeysQuery::default(), &focus), "a/:90 a/00 +69 a/70 a/71 +18 b");

        let closed = KeysQuery { folders: vec![(b"a/".to_vec(), false)], ..KeysQuery::default() };
        assert_eq!(rows(&keys, &closed, &focus), "a/:90 b");
        assert!(!rows(&keys, &KeysQuery { more_keys: 1, ..KeysQuery::default() }, &focus).contains('+'));
    }
}
