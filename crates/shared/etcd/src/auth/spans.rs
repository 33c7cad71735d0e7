//! Sets of keys: the union of the permissions of several roles (etcd: server/auth/range_perm_cache.go).

use super::Allowed;
use crate::Bytes;
use crate::rpc::{Permission, PermissionType};
use crate::store::KeyRange;

/// Half-open intervals of keys, sorted and neither overlapping nor adjacent. An end of `None` is open.
#[derive(Clone, Debug, Default)]
pub(super) struct Spans(Vec<(Bytes, Option<Bytes>)>);

impl Spans {
    pub fn add(&mut self, keys: &KeyRange) {
        let (mut start, mut end) = keys.bounds();
        let touches = |s: &(Bytes, Option<Bytes>), start: &Bytes, end: &Option<Bytes>| {
            s.1.as_ref().is_none_or(|e| e >= start) && end.as_ref().is_none_or(|e| *e >= s.0)
        };
        let mut others = Vec::with_capacity(self.0.len() + 1);
        for span in self.0.drain(..) {
            if touches(&span, &start, &end) {
                start = start.min(span.0);
                end = match (end, span.1) {
                    (Some(a), Some(b)) => Some(a.max(b)),
                    _ => None,
                };
            } else {
                others.push(span);
            }
        }
        others.push((start, end));
        others.sort();
        self.0 = others;
    }

    /// Whether the set contains the whole range.
    pub fn covers(&self, keys: &KeyRange) -> bool {
        let (start, end) = keys.bounds();
        let Some(at) = self.0.partition_point(|s| s.0 <= start).checked_sub(1) else { return false };
        match (&self.0[at].1, end) {
            (None, _) => true,
            (Some(_), None) => false,
            (Some(span_end), Some(end)) => end <= *span_end && start < *span_end,
        }
    }
}

impl Allowed {
    pub fn add(&mut self, permission: &Permission) {
        let keys = KeyRange::new(&permission.key, &permission.range_end);
        if permission.perm_type != PermissionType::Write {
            self.read.add(&keys);
        }
        if permission.perm_type != PermissionType::Read {
            self.write.add(&keys);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Compares all sets of up to two permissions with all requests, key by key.
    #[test]
    fn a_range_is_covered_if_every_key_of_it_is() {
        let keys = ["a", "a\0", "b", "b\0", "c", "c\0", "d", "zzz"];
        let ends = ["", "\0", "b", "c", "d"];
        let range =
            |start: &str, end: &str| KeyRange::new(&Bytes::from(start.as_bytes()), &Bytes::from(end.as_bytes()));
        let all = ["a", "b", "c"].into_iter().flat_map(|start| ends.iter().map(move |end| range(start, end)));
        let ranges: Vec<KeyRange> = all.filter(|range| !range.is_empty()).collect();
        for one in &ranges {
            for other in &ranges {
                let mut spans = Spans::default();
                [one, other].into_iter().for_each(|permitted| spans.add(permitted));
                for asked in &ranges {
                    let permitted = |key: &&str| one.contains(key.as_bytes()) || other.contains(key.as_bytes());
                    let all = keys.iter().filter(|key| asked.contains(key.as_bytes())).all(permitted);
                    assert_eq!(spans.covers(asked), all, "{asked:?} with {one:?} and {other:?}");
                }
            }
        }
    }
}
