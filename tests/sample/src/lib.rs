//! The seeds and samples of the tests. They are fixed, so the same code gives the same result.
//!
//! | variable | effect |
//! | --- | --- |
//! | `KUBARIUM_SEED=N` | explores other samples and seeds |
//! | `KUBARIUM_ALL=1` | takes everything instead of a sample, and ten times as many seeds |
//! | `KUBARIUM_SEEDS=0..2000` | gives exactly these seeds to the tests that play several |
//!
//! Each function that depends on the seed prints the command that repeats the calling test. Cargo only shows that if
//! the test fails. All functions panic if a variable has an invalid value.

#![forbid(unsafe_code)]

use std::env;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

/// The seed of every run that does not ask for another one.
pub const FIXED_SEED: u32 = 1;
/// The variable that asks for another seed.
pub const SEED: &str = "KUBARIUM_SEED";
/// The variable that asks for everything instead of samples.
pub const ALL: &str = "KUBARIUM_ALL";
const SEEDS: &str = "KUBARIUM_SEEDS";

/// How many times more seeds a test plays if everything is asked for.
const MORE_SEEDS: u64 = 10;

static CHOSEN_SEED: LazyLock<u32> = LazyLock::new(|| match env::var(SEED) {
    Ok(text) => text.parse().unwrap_or_else(|_| panic!("{SEED} must be a number up to {}, not {text:?}", u32::MAX)),
    Err(_) => FIXED_SEED,
});

/// Whether the tests should take everything instead of samples.
pub fn is_all() -> bool {
    env::var_os(ALL).is_some()
}

/// The seed of this run, which is at most `u32::MAX`.
pub fn seed() -> u64 {
    // The test harness names each thread after its test, unless all of them run on the main thread.
    let thread = std::thread::current();
    let test = thread.name().filter(|name| *name != "main").unwrap_or_default();
    println!("{}", how_to_repeat(test));

    quiet_seed()
}

/// Like [`seed`], for a test program that does not capture output and calls [`how_to_repeat`] itself.
pub fn quiet_seed() -> u64 {
    u64::from(*CHOSEN_SEED)
}

/// A line with the command that runs a test again with the same seeds and samples.
pub fn how_to_repeat(test: &str) -> String {
    let others = [ALL, SEEDS].into_iter().filter_map(|name| Some(format!(" {name}={}", env::var(name).ok()?)));
    let others: String = others.collect();
    let package = env::var("CARGO_PKG_NAME").map(|name| format!(" -p {name}")).unwrap_or_default();

    format!("To repeat it: {SEED}={}{others} cargo test{package} {test}", quiet_seed())
}

/// Consecutive seeds for a test that usually plays `count` of them. No other seed of a run gives any of the same.
pub fn seeds(count: u64) -> Range<u64> {
    let seed = seed();
    if let Ok(text) = env::var(SEEDS) {
        return range(&text).unwrap_or_else(|| panic!("{SEEDS} must be a range such as 0..2000, not {text:?}"));
    }

    let count = if is_all() { count * MORE_SEEDS } else { count };
    seed * count..(seed + 1) * count
}

fn range(text: &str) -> Option<Range<u64>> {
    let (first, end) = text.split_once("..")?;
    Some(first.parse().ok()?..end.parse().ok()?).filter(|range| !range.is_empty())
}

/// Tells whether the item at a position is in a sample of one in `step`. Any `step` consecutive seeds cover all items.
pub fn one_in(step: usize) -> impl Fn(usize) -> bool {
    let seed = seed();
    move |position| is_sampled(position, step, seed)
}

/// Like [`one_in`], without printing anything.
pub fn is_sampled(position: usize, step: usize, seed: u64) -> bool {
    is_all() || position % step == seed as usize % step
}

/// What a folder of cases contains, in order, without the hidden files that file managers and editors leave there.
///
/// # Panics
/// If the folder cannot be read.
pub fn entries(folder: impl AsRef<Path>) -> Vec<PathBuf> {
    let folder = folder.as_ref();
    let listing = folder.read_dir().unwrap_or_else(|error| panic!("{}: {error}", folder.display()));

    let mut paths = Vec::new();
    for entry in listing.map(|entry| entry.expect("the folder is readable")) {
        if !entry.file_name().to_string_lossy().starts_with('.') {
            paths.push(entry.path());
        }
    }
    paths.sort();
    paths
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_range_of_seeds_must_contain_one() {
        assert_eq!(range("3..20"), Some(3..20));
        assert_eq!(["20", "..5", "5..5", "7..3", "a..b"].map(range), [const { None }; 5]);
    }

    #[test]
    fn consecutive_seeds_sample_every_item_once() {
        let expected = if is_all() { 7 } else { 1 };
        for position in 0..30 {
            assert_eq!((100..107).filter(|seed| is_sampled(position, 7, *seed)).count(), expected);
        }
    }

    #[test]
    fn the_command_for_a_failure_names_the_seed_and_the_test() {
        let line = how_to_repeat("visitor::a_test");
        assert!(line.contains(&format!("{SEED}={} ", quiet_seed())), "{line}");
        assert!(line.contains(" cargo test") && line.ends_with(" visitor::a_test"), "{line}");
    }
}
