//! Fuzzing for everything that reads data from outside. Inputs are real ones that were truncated, duplicated, mixed and
//! damaged. A target defines what has to hold; a panic is always a failure.
//!
//! The seed determines everything, so every finding can be reproduced. There is no coverage guidance as in libFuzzer,
//! which needs a nightly compiler, but starting from real inputs makes up for much of that.

#![forbid(unsafe_code)]

mod mutate;
mod samples;
mod targets;

use std::cell::Cell;
use std::panic::{self, AssertUnwindSafe};
use std::sync::Once;

pub use targets::{TARGETS, Target};

/// An input that makes a target fail.
#[derive(Clone, Debug)]
pub struct Finding {
    /// The seed that reproduces it.
    pub seed: u64,
    pub input: Vec<u8>,
    /// The failed condition, or the panic's message and location.
    pub what: String,
}

/// Runs the seeds one after the other against a target, until one fails.
pub fn hunt(target: &Target, seeds: impl IntoIterator<Item = u64>) -> Option<Finding> {
    let samples = (target.samples)();
    let mut withstands = (target.prepare)();
    quiet_panics();
    seeds.into_iter().find_map(|seed| {
        let input = mutate::input(seed, &samples);
        LISTENING.set(true);
        let outcome = panic::catch_unwind(AssertUnwindSafe(|| withstands(&input)));
        LISTENING.set(false);
        let what = match outcome {
            Ok(Ok(())) => return None,
            Ok(Err(words)) => words,
            Err(_) => HEARD.take(),
        };
        Some(Finding { seed, input, what })
    })
}

thread_local! {
    /// Whether a panic of this thread counts as a finding, which is reported with its input instead of at once.
    static LISTENING: Cell<bool> = const { Cell::new(false) };
    static HEARD: Cell<String> = const { Cell::new(String::new()) };
}

fn quiet_panics() {
    static ONCE: Once = Once::new();
    ONCE.call_once(|| {
        let usual = panic::take_hook();
        panic::set_hook(Box::new(move |info| match LISTENING.get() {
            true => HEARD.set(info.to_string()),
            false => usual(info),
        }));
    });
}
