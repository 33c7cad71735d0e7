//! Key ranges in the format of etcd's requests.

use serde::{Deserialize, Serialize};

use crate::Bytes;

/// The end of a range.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
enum End {
    /// The range contains only its start.
    Single,
    /// The range ends before this key.
    Before(Bytes),
    /// The range has no end.
    Open,
}

/// The keys that a request refers to: one key, `[start, end)`, or everything from a key on.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct KeyRange {
    start: Bytes,
    end: End,
}

impl KeyRange {
    /// Converts `key` and `range_end` of a request: an empty end stands for a single key, a single zero byte for every
    /// key from `key` on (etcd: server/etcdserver/apply.go, `mkGteRange`).
    pub fn new(key: &Bytes, range_end: &Bytes) -> Self {
        let end = match range_end.as_slice() {
            [] => End::Single,
            [0] => End::Open,
            _ => End::Before(range_end.clone()),
        };
        KeyRange { start: key.clone(), end }
    }

    /// A range with only this key.
    pub fn single(key: &Bytes) -> Self {
        KeyRange { start: key.clone(), end: End::Single }
    }

    /// The first key of the range.
    pub fn start(&self) -> &Bytes {
        &self.start
    }

    /// Whether it is a single key instead of an interval.
    pub fn is_single(&self) -> bool {
        self.end == End::Single
    }

    /// Whether the interval is empty, because its end is not after its start.
    pub fn is_empty(&self) -> bool {
        matches!(&self.end, End::Before(end) if *end <= self.start)
    }

    /// Whether `key` is in the range.
    pub fn contains(&self, key: &[u8]) -> bool {
        key >= self.start.as_slice() && !self.ends_before_or_at(key)
    }

    /// Whether every key of the range is less than `key`.
    pub fn ends_before_or_at(&self, key: &[u8]) -> bool {
        match &self.end {
            End::Single => key > self.start.as_slice(),
            End::Before(end) => key >= end.as_slice(),
            End::Open => false,
        }
    }

    /// Whether this interval ends before the other one. Not for single keys.
    pub(super) fn ends_before(&self, other: &KeyRange) -> bool {
        self.end < other.end
    }

    /// The range as a half-open interval. A single key ends before the next possible key. An end of `None` is open.
    pub fn bounds(&self) -> (Bytes, Option<Bytes>) {
        let end = match &self.end {
            End::Single => Some([self.start.as_slice(), &[0]].concat().into()),
            End::Before(end) => Some(end.clone()),
            End::Open => None,
        };
        (self.start.clone(), end)
    }
}
