//! The targets: everything that reads data from outside, with the conditions that have to hold.

mod growth;
mod pages;
mod sessions;
mod stored;
mod text;
mod worlds;

use crate::mutate;

/// Runs the target with an input; an error describes the failed condition.
pub type Withstands = Box<dyn FnMut(&[u8]) -> Result<(), String>>;

/// Code that reads data from outside.
pub struct Target {
    pub name: &'static str,
    /// The real inputs to start with.
    pub samples: fn() -> Vec<Vec<u8>>,
    /// Prepares a function that is reused for many inputs.
    pub prepare: fn() -> Withstands,
    /// The number of inputs for a test of a second or two.
    pub quick: u64,
}

impl Target {
    /// The input of a seed.
    pub fn input(&self, seed: u64) -> Vec<u8> {
        mutate::input(seed, &(self.samples)())
    }
}

/// All targets. Those that read bytes from the network or a file come before those that read a learner's lines.
pub const TARGETS: [Target; 17] = [
    sessions::SESSION,
    sessions::MESSAGE,
    stored::SNAPSHOT,
    stored::DATA_DIR,
    text::YAML,
    text::IMAGES,
    text::SHELL,
    text::SCRIPT,
    sessions::REPLAY,
    pages::PAGES,
    pages::OWN_NOTES,
    worlds::CONSOLE,
    worlds::KUBECTL,
    worlds::MANIFEST,
    growth::FEEDBACK,
    growth::CYCLES,
    growth::DOUBLING,
];
