//! Runs the steps of a check one after another, and prints a table of their results.

use std::cmp::Reverse;
use std::time::{Duration, Instant};

use anyhow::{Result, anyhow, bail, ensure};

use crate::check::durations::Timed;
use crate::check::processor;
use crate::check::scope::Scope;
use crate::sh;

/// The checks of a step: the number of those that passed, and a line about each other one.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Tally {
    pub passed: u64,
    pub failures: Vec<String>,
    /// Its tests, if it knows their times.
    pub timed: Vec<Timed>,
}

impl Tally {
    /// Counts a line of a program that prints `ok …` or `FAILED …` for each of its checks.
    pub fn add_line(&mut self, line: &str) {
        self.passed += u64::from(line.starts_with("ok "));
        self.failures.extend(line.strip_prefix("FAILED ").map(|failure| failure.trim().to_string()));
    }
}

#[derive(Clone, Debug, PartialEq)]
pub enum Outcome {
    Done(Tally),
    /// With the reason.
    Skipped(String),
}

pub struct Step {
    pub name: &'static str,
    /// What it checks, for `cargo xtask test help`.
    pub about: &'static str,
    /// Steps that must succeed before this one starts.
    pub needs: &'static [&'static str],
    pub run: fn() -> Result<Outcome>,
}

/// Creates a step, with the arguments in a readable order for the table of steps.
pub const fn step(
    name: &'static str,
    needs: &'static [&'static str],
    run: fn() -> Result<Outcome>,
    about: &'static str,
) -> Step {
    Step { name, about, needs, run }
}

/// The result of a step, which is a row of the table.
struct Report {
    name: &'static str,
    outcome: Result<Outcome>,
    time: Duration,
    /// The processor time of the step and its child processes, if the system provides it.
    worked: Option<Duration>,
}

impl Report {
    fn is_success(&self) -> bool {
        match &self.outcome {
            Ok(Outcome::Done(tally)) => tally.failures.is_empty(),
            Ok(Outcome::Skipped(_)) => true,
            Err(_) => false,
        }
    }

    /// A step that ends early counts as one failure.
    fn tally(&self) -> Tally {
        match &self.outcome {
            Ok(Outcome::Done(tally)) => tally.clone(),
            Ok(Outcome::Skipped(_)) => Tally::default(),
            Err(error) => Tally { failures: vec![format!("{error:#}")], ..Tally::default() },
        }
    }
}

/// Runs the steps with these names in this order, and prints the table.
///
/// # Errors
/// If a name is unknown or comes before one that it needs, or if a step fails.
pub fn main(steps: &[Step], names: &[String]) -> Result<()> {
    let mut chosen = Vec::new();
    for (position, name) in names.iter().enumerate() {
        let Some(step) = steps.iter().find(|step| step.name == name) else {
            let known: Vec<&str> = steps.iter().map(|step| step.name).collect();
            bail!("there is no step {name:?}; there are {}", known.join(", "));
        };
        if let Some(needed) = names[position..].iter().find(|later| step.needs.contains(&later.as_str())) {
            bail!("{name} needs {needed}, so name that first");
        }
        chosen.push(step);
    }

    let reports = run(chosen.into_iter());
    print!("{}", slowest_tests(&reports));
    print!("{}", table(&reports, Scope::get()));
    ensure!(reports.iter().all(Report::is_success), "not everything passed");
    Ok(())
}

fn run<'a>(steps: impl Iterator<Item = &'a Step>) -> Vec<Report> {
    let mut reports = Vec::new();
    for step in steps {
        println!("\n=== {}", step.name);
        let (start, before) = (Instant::now(), processor::time());

        let outcome = outcome_of(step, &reports);
        if let Err(error) = &outcome {
            eprintln!("error: {}: {error:#}", step.name);
        }

        let worked = processor::time().zip(before).map(|(after, before)| after.saturating_sub(before));
        reports.push(Report { name: step.name, outcome, time: start.elapsed(), worked });
    }
    reports
}

fn outcome_of(step: &Step, earlier: &[Report]) -> Result<Outcome> {
    if let Some(failed) = earlier.iter().find(|report| step.needs.contains(&report.name) && !report.is_success()) {
        bail!("not run: it needs {}", failed.name);
    }

    match (step.run)()? {
        Outcome::Skipped(reason) if Scope::get().is_strict => Err(anyhow!("it cannot run: {reason}")),
        outcome => Ok(outcome),
    }
}

/// How many failures of a step, and how many slow tests, the summary names.
const NAMED: usize = 10;

/// A list of the slowest tests of all steps; empty if none was timed.
fn slowest_tests(reports: &[Report]) -> String {
    let mut tests = Vec::new();
    for report in reports {
        tests.extend(report.tally().timed.into_iter().map(|test| (report.name, test)));
    }
    if tests.is_empty() {
        return String::new();
    }
    tests.sort_by_key(|(_, test)| Reverse(test.time));

    let mut text = "\n=== slowest tests\n".to_owned();
    for (step, Timed { name, time }) in tests.iter().take(NAMED) {
        text.push_str(&format!("{:>12}  {step}: {name}\n", sh::human(*time)));
    }
    text
}

/// The table of the steps with their wall-clock and processor time, what failed, and the total number of checks.
fn table(rows: &[Report], scope: Scope) -> String {
    let mut text = format!("\n=== summary\n       {:<13} {:>12} {:>12}\n", "step", "time", "processors");
    for report @ Report { name, time, .. } in rows {
        let mark = if report.is_success() { "ok" } else { "FAILED" };
        let worked = report.worked.map(sh::human).unwrap_or_default();
        let result = match &report.outcome {
            Ok(Outcome::Done(Tally { passed, failures, .. })) => format!("{passed} passed, {} failed", failures.len()),
            Ok(Outcome::Skipped(reason)) => format!("skipped: {reason}"),
            Err(error) => error.to_string().lines().next().unwrap_or_default().to_string(),
        };
        text.push_str(&format!("{mark:<6} {name:<13} {:>12} {worked:>12}  {result}\n", sh::human(*time)));
    }
    let together = rows.iter().map(|row| row.time).sum();
    let worked = sh::human(rows.iter().filter_map(|row| row.worked).sum());
    text.push_str(&format!("       {:<13} {:>12} {worked:>12}\n", "together", sh::human(together)));
    let (mut passed, mut failed) = (0, 0);
    for row in rows {
        let tally = row.tally();
        passed += tally.passed;
        failed += tally.failures.len();
        for failure in tally.failures.iter().take(NAMED) {
            text.push_str(&format!("FAILED {}: {failure}\n", row.name));
        }
        if let Some(more) = tally.failures.len().checked_sub(NAMED).filter(|more| *more > 0) {
            text.push_str(&format!("FAILED {}: and {more} more\n", row.name));
        }
    }
    let broken: Vec<&str> = rows.iter().filter(|row| !row.is_success()).map(|row| row.name).collect();
    if !broken.is_empty() {
        text.push_str(&format!("to repeat: {}\n", scope.command(&broken)));
    }
    text.push_str(&format!("{passed} passed, {failed} failed\n"));
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    const DONE: fn() -> Result<Outcome> = || Ok(Outcome::Done(Tally { passed: 2, ..Tally::default() }));

    static STEPS: [Step; 5] = [
        step("first", &[], DONE, ""),
        step("broken", &["first"], || Err(anyhow!("it broke")), ""),
        step("after", &["broken"], || panic!("it must not run"), ""),
        step("skipped", &[], || Ok(Outcome::Skipped("no reason".to_string())), ""),
        step("last", &["skipped"], DONE, ""),
    ];

    #[test]
    fn a_step_runs_after_its_requirements_have_succeeded() {
        let table = table(&run(STEPS.iter()), Scope { seed: 7, ..Scope::default() });

        assert!(table.contains("skipped: no reason\n"), "{table}");
        assert!(table.contains("\nFAILED broken: it broke\nFAILED after: not run: it needs broken\n"), "{table}");
        assert!(
            table.ends_with("\nto repeat: cargo xtask test --seed 7 broken after\n4 passed, 2 failed\n"),
            "{table}"
        );
    }

    #[test]
    fn the_slowest_tests_come_first() {
        let test = |seconds| Timed { name: format!("test {seconds}"), time: Duration::from_secs(seconds) };
        let tally = Tally { timed: (1..=20).map(test).collect(), ..Tally::default() };
        let report = Report { name: "rest", outcome: Ok(Outcome::Done(tally)), time: Duration::ZERO, worked: None };

        let list = slowest_tests(&[report]);
        assert!(list.starts_with("\n=== slowest tests\n      20.0 s  rest: test 20\n"), "{list}");
        assert!(list.ends_with("      11.0 s  rest: test 11\n"), "{list}");
    }

    #[test]
    fn a_step_cannot_be_named_before_one_that_it_needs() {
        let error = main(&STEPS, &["last".to_string(), "skipped".to_string()]).unwrap_err();
        assert_eq!(error.to_string(), "last needs skipped, so name that first");
    }

    #[test]
    fn only_the_named_steps_run() {
        assert!(main(&STEPS, &["last".to_string()]).is_ok());
        assert!(main(&STEPS, &["broken".to_string()]).is_err());
        assert!(main(&STEPS, &["no such step".to_string()]).unwrap_err().to_string().contains("skipped, last"));
    }
}
