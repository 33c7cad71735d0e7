//! Runs the tests of the copy, each in its own process: first without a mutant, then those that reach a mutant.

// Mutants can loop forever, so this module measures how long tests take.
#![allow(clippy::disallowed_types)]

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::Mutex;
use std::thread;
use std::time::{Duration, Instant};

use crate::compile::Program;
use crate::listing::Mutant;
use crate::{Result, process, switch};

/// A test fails if a mutant makes it use this many times its normal processor time, plus a second.
const SLOWDOWN: u32 = 5;
/// The address space of a test in KiB, for mutants that allocate without end.
const MEMORY: u32 = 8 << 20;
/// A test that waits for something uses no processor time. It fails after this time in addition to its limit.
const PATIENCE: Duration = Duration::from_secs(120);

/// A test, with what it does without a mutant.
pub struct Test<'a> {
    program: &'a Program,
    name: String,
    time: Duration,
    reached: BTreeSet<usize>,
}

/// What the tests make of a mutant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// This test fails, or exceeds its limit of time or memory.
    Caught(String),
    /// Tests run the mutant, and pass.
    Missed,
    /// No test runs the code.
    Unreached,
}

/// Runs the tests without a mutant, except those whose names contain a text in `skip`. Returns them with the fastest
/// first. `scratch` is a folder for temporary files.
///
/// # Errors
/// If a test fails.
pub fn baseline<'a>(programs: &'a [Program], skip: &[String], scratch: &Path) -> Result<Vec<Test<'a>>> {
    let mut names = Vec::new();
    for program in programs {
        let list = process::output(Command::new(&program.path).args(["--list", "--format", "terse"]))?;
        names.extend(list.lines().filter_map(|line| line.strip_suffix(": test")).map(|it| (program, it.to_owned())));
    }
    names.retain(|(_, name)| !skip.iter().any(|text| name.contains(text)));
    let mut tests = in_parallel(names.into_iter().enumerate(), |(index, (program, name))| {
        let record = scratch.join(format!("reached-{index}"));
        fs::write(&record, "")?;
        let start = Instant::now();
        let mut command = Command::new(&program.path);
        command.args(["--exact", &name]).current_dir(&program.folder).env(switch::REACHED, &record);
        if !command.output()?.status.success() {
            return Err(format!("the test {} {name} fails without a mutant", program.name).into());
        }
        let time = start.elapsed();
        let reached = fs::read_to_string(&record)?.lines().filter_map(|site| site.parse().ok()).collect();
        fs::remove_file(&record)?;
        Ok(Test { program, name, time, reached })
    })?;
    tests.sort_by_key(|test| test.time);
    Ok(tests)
}

/// Runs the tests that reach a mutant, until one fails.
///
/// # Errors
/// If a test cannot be started.
pub fn judge(mutant: &Mutant, tests: &[Test]) -> Result<Verdict> {
    let mut verdict = Verdict::Unreached;
    for test in tests.iter().filter(|test| test.reached.contains(&mutant.switch)) {
        if !test.passes_with(mutant)? {
            return Ok(Verdict::Caught(format!("{} {}", test.program.name, test.name)));
        }
        verdict = Verdict::Missed;
    }
    Ok(verdict)
}

impl Test<'_> {
    fn passes_with(&self, mutant: &Mutant) -> Result<bool> {
        // The limit is on processor time, so that a busy machine does not make a mutant look caught.
        let limit = self.time * SLOWDOWN + Duration::from_secs(1);
        let seconds = limit.as_secs_f64().ceil();
        let limited = format!("ulimit -c 0; ulimit -t {seconds}; ulimit -v {MEMORY}; exec \"$@\"");
        let mut command = Command::new("sh");
        command.args(["-c", &limited, "sh"]).arg(&self.program.path).args(["--exact", &self.name]);
        command.current_dir(&self.program.folder).env(switch::ACTIVE, format!("{}:{}", mutant.switch, mutant.number));
        let mut child = command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null()).spawn()?;
        let start = Instant::now();
        loop {
            if let Some(status) = child.try_wait()? {
                return Ok(status.success());
            }
            if start.elapsed() > limit + PATIENCE {
                child.kill()?;
            }
            thread::sleep((start.elapsed() / 20).clamp(Duration::from_millis(1), Duration::from_millis(50)));
        }
    }
}

/// Processes items on all processors. The results have no particular order.
///
/// # Errors
/// The first error of `work`.
pub fn in_parallel<T, R: Send>(
    items: impl Iterator<Item = T> + Send,
    work: impl Fn(T) -> Result<R> + Sync,
) -> Result<Vec<R>> {
    let items = Mutex::new(items);
    let next = || items.lock().ok()?.next();
    let worker = || std::iter::from_fn(next).map(&work).collect::<Result<Vec<R>>>();
    thread::scope(|scope| {
        let cores = thread::available_parallelism().map_or(1, usize::from);
        let workers: Vec<_> = (0..cores).map(|_| scope.spawn(worker)).collect();
        let mut results = Vec::new();
        for worker in workers {
            results.extend(worker.join().map_err(|_| "a worker panicked")??);
        }
        Ok(results)
    })
}
