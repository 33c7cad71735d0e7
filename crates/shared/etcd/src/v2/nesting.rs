//! Limits the depth of a tree that is read from untrusted bytes, because serde recurses once for each level.

use serde::de::{Deserialize, Deserializer, Error};
use std::cell::Cell;

/// The most directories inside each other.
const DEPTH_MAX: usize = 500;

thread_local! {
    /// The number of levels that are being read. serde has no other way to pass it down.
    static DEPTH: Cell<usize> = const { Cell::new(0) };
}

/// Reads the content of a directory, unless it lies too deep.
pub(super) fn limited<'de, D: Deserializer<'de>, T: Deserialize<'de>>(deserializer: D) -> Result<T, D::Error> {
    let depth = DEPTH.get();
    if depth == DEPTH_MAX {
        return Err(D::Error::custom("the directories are nested too deeply"));
    }

    DEPTH.set(depth + 1);
    let content = T::deserialize(deserializer);
    DEPTH.set(depth);
    content
}
