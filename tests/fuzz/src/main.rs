//! The program behind `cargo xtask fuzz`: runs many inputs for each target on all cores, until one fails.

#![forbid(unsafe_code)]
// A hang is measured with a real clock. The targets themselves only use the simulated one.
#![allow(clippy::disallowed_types)]

use std::process::ExitCode;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use fuzz::{Finding, TARGETS, Target, hunt};

const USAGE: &str = "usage: fuzz [--runs N] [--from SEED] [--jobs N] [TARGET…]";
/// The number of seeds that a thread takes at a time.
const SHARE: u64 = 50;
/// An input that takes longer than this hangs. The slowest take a second or two on an idle machine.
const PATIENCE: Duration = Duration::from_secs(300);

struct Args {
    runs: u64,
    from: u64,
    jobs: u64,
    names: Vec<String>,
}

fn args(mut words: impl Iterator<Item = String>) -> Result<Args, String> {
    let cores = std::thread::available_parallelism().map_or(1, |cores| cores.get() as u64);
    let mut args = Args { runs: 10_000, from: 1, jobs: cores, names: Vec::new() };
    while let Some(word) = words.next() {
        let mut number =
            || words.next().and_then(|word| word.parse().ok()).ok_or(format!("{word} needs a number\n{USAGE}"));
        match word.as_str() {
            "--runs" => args.runs = number()?,
            "--from" => args.from = number()?,
            "--jobs" => args.jobs = number()?.clamp(1, 256),
            name if TARGETS.iter().any(|target| target.name == name) => args.names.push(word),
            _ => {
                let names: Vec<&str> = TARGETS.iter().map(|target| target.name).collect();
                return Err(format!("there is no target {word:?}; there are {}\n{USAGE}", names.join(", ")));
            }
        }
    }
    Ok(args)
}

fn main() -> ExitCode {
    let args = match args(std::env::args().skip(1)) {
        Ok(args) => args,
        Err(error) => {
            eprintln!("error: {error}");
            return ExitCode::FAILURE;
        }
    };
    let mut held = true;
    for target in TARGETS.iter().filter(|target| args.names.is_empty() || args.names.iter().any(|n| n == target.name)) {
        match hunt_in_parallel(target, &args) {
            None => println!("ok      {:<10} {} inputs", target.name, args.runs),
            Some(finding) => {
                held = false;
                report(target, &finding);
            }
        }
    }
    if held { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

fn report(target: &Target, Finding { seed, input, what }: &Finding) {
    println!("FAILED  {:<10} {what}", target.name);
    println!("input: {:?}", String::from_utf8_lossy(input));
    println!("again: cargo xtask fuzz --from {seed} --runs 1 {}", target.name);
}

/// The seed of the input that a thread works on, and when it started.
#[derive(Default)]
struct Current(Mutex<Option<(u64, Instant)>>);

impl Current {
    fn set(&self, seed: Option<u64>) {
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = seed.map(|seed| (seed, Instant::now()));
    }

    /// The seed of an input that takes too long.
    fn hangs(&self) -> Option<u64> {
        let current = *self.0.lock().unwrap_or_else(PoisonError::into_inner);
        current.filter(|(_, since)| since.elapsed() > PATIENCE).map(|(seed, _)| seed)
    }
}

/// Every thread prepares the target itself, since a world cannot be moved between threads.
fn hunt_in_parallel(target: &Target, args: &Args) -> Option<Finding> {
    let Args { runs, from, jobs, .. } = *args;
    let (next, found) = (AtomicU64::new(0), AtomicBool::new(false));
    let seeds = || {
        // A thread finishes all the seeds it has taken, so the first finding does not depend on the threads.
        let shares = std::iter::from_fn(|| {
            let share = next.fetch_add(SHARE, Ordering::Relaxed);
            (share < runs && !found.load(Ordering::Relaxed)).then_some(share)
        });
        shares.flat_map(move |share| (share..(share + SHARE).min(runs)).map(move |index| from + index))
    };
    let threads: Vec<Current> = (0..jobs).map(|_| Current::default()).collect();
    std::thread::scope(|scope| {
        let (seeds, found) = (&seeds, &found);
        let hunters = threads.iter().map(|current| {
            scope.spawn(move || {
                let finding = hunt(target, seeds().inspect(|seed| current.set(Some(*seed))));
                current.set(None);
                found.fetch_or(finding.is_some(), Ordering::Relaxed);
                finding
            })
        });
        let hunters: Vec<_> = hunters.collect();
        while hunters.iter().any(|hunter| !hunter.is_finished()) {
            std::thread::sleep(Duration::from_millis(20));
            if let Some(seed) = threads.iter().find_map(Current::hangs) {
                let what = format!("it has not ended after {} s", PATIENCE.as_secs());
                report(target, &Finding { seed, input: target.input(seed), what });
                // A thread that hangs can only be ended together with the process.
                std::process::exit(1);
            }
        }
        let findings = hunters.into_iter().filter_map(|hunter| hunter.join().ok().flatten());
        findings.min_by_key(|finding| finding.seed)
    })
}
