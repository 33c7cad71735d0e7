//! Proves that the storms find bugs: clients must detect each bug that can be planted within a limited number of seeds.
//! The invariants, which see internal state, are disabled.
//!
//! The first seed for each bug is one that is known to find it, so that the test is fast. If the order of events
//! changes and that seed no longer finds the bug, the test tries further seeds and takes longer instead of failing.

use storm::plan::Plan;
use storm::planted::BUGS;
use storm::run::{Options, Violation, run};

/// The most states that a search for an order examines here. If a bug makes a search hard, trying the next seed is
/// faster.
const MOST_STATES: usize = 1_000;

/// The most seeds to try for one bug. The rarest one, the second vote, is found by about one in 600.
const SEEDS: u64 = 3_000;

/// Runs storms with a bug until clients detect it. Returns the seed, the violation, and the number of searches that
/// gave up before without a result.
fn find(bug: &str, first: u64) -> Result<(u64, Violation, u64), String> {
    let planted = BUGS.iter().find(|(name, _)| *name == bug).map(|(_, bug)| *bug);
    assert!(planted.is_some(), "there is no bug {bug}");
    let options = Options { invariants: false, planted, most_states: MOST_STATES, ..Options::default() };
    let mut undecided = 0;
    for seed in first..first + SEEDS {
        match run(&Plan::new(seed), &options).violation {
            Some(violation) if violation.is_undecided() => undecided += 1,
            Some(violation) => return Ok((seed, violation, undecided)),
            None => {}
        }
    }
    Err(format!("{bug} was not found in {SEEDS} seeds from {first} on, {undecided} of them undecided"))
}

fn check(bug: &str, first: u64, expected: &[&str]) {
    let (seed, violation, undecided) = find(bug, first).unwrap_or_else(|error| panic!("{error}"));
    println!("{bug}: seed {seed}, {undecided} undecided before it: {violation}");
    assert!(expected.contains(&violation.kind()), "{bug} was found as something else, seed {seed}: {violation}");
}

#[test]
fn a_commit_without_a_quorum_is_found() {
    check("commit-without-quorum", 14, &["not linearizable", "no progress", "a member died"]);
}

#[test]
fn a_second_vote_is_found() {
    check("vote-twice", 918, &["not linearizable", "a watch guarantee is broken", "no progress", "a member died"]);
}

#[test]
fn a_stale_read_is_found() {
    check("stale-read", 105, &["not linearizable", "a watch guarantee is broken"]);
}

#[test]
fn a_gap_in_a_watch_is_found() {
    // If no call was answered with the missing revision, the watcher contradicts the reads of other clients.
    check("watch-gap", 205, &["a watch guarantee is broken", "not linearizable"]);
}

#[test]
fn a_lease_that_was_revived_is_found() {
    check("lease-revived", 102, &["not linearizable"]);
}
