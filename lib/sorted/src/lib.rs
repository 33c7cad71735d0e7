//! Ordered maps and sets in a single sorted vector.
//!
//! The standard library's ordered map adds six kilobytes of tree code for every pair of key and value types. With forty
//! pairs, that was an eighth of the world's size in the browser. Nearly all maps of the simulation have few entries
//! (members, links, variables, users), for which a sorted vector is smaller and faster. It is not suitable for maps
//! that grow with the data that learners store, because every insertion and removal moves all following entries: these
//! are still `BTreeMap`s. For entries with increasing numbers that are removed in roughly the same order, use a
//! [`Backlog`].
//!
//! The methods have the same names and semantics as those of the standard library's types.

#![forbid(unsafe_code)]

mod backlog;
mod map;
mod set;

pub use backlog::Backlog;
pub use map::{Entry, SortedMap};
pub use set::SortedSet;
