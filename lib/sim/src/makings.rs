//! Generated values: names, ids, addresses. Each depends only on the seed, its owner, and how many values the same
//! owner had before, so it stays the same whatever else happens in the world or changes in the simulation.

use fnv1a::Fnv64;
use sorted::SortedMap;
use std::sync::Arc;

use crate::Random;

/// A name to use instead of a generated one: its owner, how many the owner had before, the name.
pub type Given = (String, u32, String);

#[derive(Clone, Debug, Default)]
pub(crate) struct Makings {
    seed: u64,
    /// The number of values for each owner, by a hash of the owner.
    counts: SortedMap<u64, u32>,
    /// A slice, because an empty one takes no allocation, and [`core::mem::take`] leaves one for every event.
    pub(crate) given: Arc<[Given]>,
}

impl Makings {
    pub(crate) fn new(seed: u64) -> Makings {
        Makings { seed, ..Makings::default() }
    }

    /// Returns the random numbers for an owner's next value, and its name if one was given.
    pub(crate) fn next(&mut self, owner: &str) -> (Random, Option<String>) {
        let count = self.counts.entry(hash(owner)).or_default();
        let ordinal = *count;
        *count += 1;
        self.at(owner, ordinal)
    }

    pub(crate) fn at(&self, owner: &str, ordinal: u32) -> (Random, Option<String>) {
        let given = self.given.iter().find(|(of, number, _)| *number == ordinal && of == owner);
        let seed = self.seed ^ hash(owner) ^ u64::from(ordinal).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        (Random::new(seed), given.map(|(.., name)| name.clone()))
    }

    /// All values generated for an owner.
    pub(crate) fn all(&self, owner: &str) -> impl Iterator<Item = (Random, Option<String>)> {
        let count = self.counts.get(&hash(owner)).copied().unwrap_or(0);
        (0..count).map(move |ordinal| self.at(owner, ordinal))
    }
}

fn hash(text: &str) -> u64 {
    Fnv64::of(text.as_bytes())
}
