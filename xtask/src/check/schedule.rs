//! Runs the steps of `cargo xtask test` and prints a table of their results.
//!
//! Compiling uses every processor, while browser tests are idle half of the time. So the steps for the site and the
//! steps for the code run in parallel, each in its own process. Every line of the log starts with the name of its step.

use std::io::{BufRead, BufReader, Write};
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::{Condvar, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, anyhow, bail, ensure};
use serde_json::{Value, json};
use xshell::Cmd;

use crate::check::processor;
use crate::check::scope::Scope;
use crate::sh;

/// The checks of a step: the number of those that passed, and a line about each other one.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Tally {
    pub passed: u64,
    pub failures: Vec<String>,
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
    /// What it checks only in part, unless you ask for everything.
    pub sample: Option<&'static str>,
    pub lane: Lane,
    /// Steps that must succeed before this one starts.
    pub needs: &'static [&'static str],
    pub run: fn() -> Result<Outcome>,
}

/// Creates a step, with the arguments in a readable order for the table of steps.
pub const fn step(
    lane: Lane,
    name: &'static str,
    needs: &'static [&'static str],
    run: fn() -> Result<Outcome>,
    about: &'static str,
) -> Step {
    Step { name, about, sample: None, lane, needs, run }
}

impl Step {
    /// Says in the summary that the step takes a sample of these things.
    pub const fn sampling(self, things: &'static str) -> Step {
        Step { sample: Some(things), ..self }
    }
}

/// The steps of a lane run one after another.
#[derive(Clone, Copy, PartialEq)]
pub enum Lane {
    /// Before all other lanes.
    First,
    /// The site, from its build to the browser tests. It takes the longest, so it has priority.
    Site,
    /// The code, in parallel with the site and with lower priority.
    Code,
    /// After all other lanes, without other load, for tests that measure time.
    Last,
}

/// The result of a step.
#[derive(Clone, Debug, PartialEq)]
struct Report {
    /// An error is text, because a report travels between processes.
    outcome: Result<Outcome, String>,
    /// The processor time of the step and its child processes, if the system provides it.
    worked: Option<Duration>,
}

impl Report {
    fn failure(error: String) -> Report {
        Report { outcome: Err(error), worked: None }
    }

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
            Err(error) => Tally { failures: vec![error.clone()], ..Tally::default() },
        }
    }
}

/// The option that runs a single step in this process.
pub const ALONE: &str = "--alone";

/// Runs the steps in `words`, or all, and prints the table.
pub fn main(steps: &'static [Step], words: &[String]) -> Result<()> {
    if let [option, name] = words
        && option == ALONE
    {
        return alone(steps.iter().find(|step| step.name == name).context("there is no such step")?);
    }
    if let Some(unknown) = words.iter().find(|word| !steps.iter().any(|step| step.name == *word)) {
        let names: Vec<&str> = steps.iter().map(|step| step.name).collect();
        bail!("there is no step {unknown:?}; there are {}", names.join(", "));
    }
    let is_chosen = |step: &&Step| words.is_empty() || words.iter().any(|word| word == step.name);
    let chosen: Vec<&Step> = steps.iter().filter(is_chosen).collect();
    // The path is unknown once a step has rebuilt this program, so it is read before the first step.
    let program = std::env::current_exe().context("the path of this program")?;
    let start = Instant::now();
    let rows = run(&chosen, &|step| beside(step, &program));
    print!("{}", table(&rows, start.elapsed(), Scope::get()));
    if rows.iter().all(|row| row.report.is_success()) { Ok(()) } else { Err(anyhow!("not everything passed")) }
}

/// Runs a step.
type Runner<'a> = &'a (dyn Fn(&Step) -> Report + Sync);

/// Runs the steps and returns their rows in the order of `chosen`. Steps in parallel lanes are run by `beside`.
fn run(chosen: &[&Step], beside: Runner) -> Vec<Row> {
    let ended = Ended { rows: Mutex::default(), more: Condvar::new() };
    let has = |lane: Lane| chosen.iter().any(|step| step.lane == lane);
    let runner: Runner = if has(Lane::Site) && has(Lane::Code) { beside } else { &here };
    let lane = |lane: Lane, runner: Runner| {
        chosen.iter().filter(|step| step.lane == lane).for_each(|step| ended.add(step, chosen, runner));
    };
    lane(Lane::First, &here);
    std::thread::scope(|scope| {
        scope.spawn(|| lane(Lane::Code, runner));
        lane(Lane::Site, runner);
    });
    lane(Lane::Last, &here);
    let mut rows = ended.rows.into_inner().unwrap_or_else(PoisonError::into_inner);
    rows.sort_by_key(|row| chosen.iter().position(|step| step.name == row.name));
    rows
}

/// A row of the table.
struct Row {
    name: &'static str,
    sample: Option<&'static str>,
    report: Report,
    time: Duration,
}

/// The finished steps, for those that wait for them.
struct Ended {
    rows: Mutex<Vec<Row>>,
    more: Condvar,
}

impl Ended {
    /// Runs a step after the steps that it needs, and adds its row.
    fn add(&self, step: &Step, chosen: &[&Step], runner: Runner) {
        let failed = self.failed_need(step, chosen);
        let start = Instant::now();
        let report = match failed {
            Some(name) => Report::failure(format!("not run: it needs {name}")),
            None => runner(step),
        };
        if let Err(error) = &report.outcome {
            eprintln!("error: {}: {error}", step.name);
        }
        self.rows().push(Row { name: step.name, sample: step.sample, report, time: start.elapsed() });
        self.more.notify_all();
    }

    /// Waits for the steps that this step needs, if they were chosen. Returns one that failed.
    fn failed_need(&self, step: &Step, chosen: &[&Step]) -> Option<&'static str> {
        let needs = |name: &str| step.needs.contains(&name);
        let awaited = chosen.iter().filter(|other| needs(other.name)).count();
        let mut rows = self.rows();
        while rows.iter().filter(|row| needs(row.name)).count() < awaited {
            rows = self.more.wait(rows).unwrap_or_else(PoisonError::into_inner);
        }
        rows.iter().find(|row| needs(row.name) && !row.report.is_success()).map(|row| row.name)
    }

    fn rows(&self) -> MutexGuard<'_, Vec<Row>> {
        self.rows.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Runs a step in this process, with its output on the terminal.
fn here(step: &Step) -> Report {
    println!("\n=== {}", step.name);
    measured(step)
}

fn measured(step: &Step) -> Report {
    let before = processor::time();
    let outcome = match (step.run)() {
        Ok(Outcome::Skipped(reason)) if Scope::get().is_strict => Err(anyhow!("it cannot run: {reason}")),
        outcome => outcome,
    };
    let worked = processor::time().zip(before).map(|(after, before)| after.saturating_sub(before));
    Report { outcome: outcome.map_err(|error| format!("{error:#}")), worked }
}

/// Runs a step in its own process, and adds its name to each line of output.
fn beside(step: &Step, program: &Path) -> Report {
    let folder = sh::target_dir().join("steps");
    let [log, report] = ["log", "json"].map(|ending| folder.join(format!("{}.{ending}", step.name)));
    // Removes the report of an earlier run.
    if let Err(error) = sh::files().write_file(&report, "") {
        return Report::failure(error.to_string());
    }
    println!("=== {} starts", step.name);
    let command = if step.lane == Lane::Code { yielding(program) } else { sh::command(program) };
    let ended = follow(command.args(["test", ALONE, step.name]), &log, step.name, &mut std::io::stdout());
    println!("=== {} ends", step.name);
    let reported = std::fs::read_to_string(&report).ok().and_then(|text| read(&text));
    let missing = || match ended {
        Err(error) => format!("{error:#}"),
        Ok(()) => format!("it ended without a report; see {}", log.display()),
    };
    reported.unwrap_or_else(|| Report::failure(missing()))
}

/// This program with a low scheduling priority.
fn yielding(program: &Path) -> Cmd<'static> {
    if !cfg!(unix) {
        return sh::command(program);
    }
    sh::command("nice").args(["-n", "10"]).arg(program)
}

/// A step is reported as silent after this time without output, and again after each further interval.
const SILENCE: Duration = Duration::from_secs(120);

/// Runs a command whose output goes to the file `log`, and copies each line to `out` with `name` in front.
///
/// A file, because a pipe stays open as long as any process that the command started and left behind.
fn follow(command: Cmd, log: &Path, name: &str, out: &mut impl Write) -> Result<()> {
    let place = || log.display().to_string();
    sh::files().write_file(log, "")?;
    let file = std::fs::OpenOptions::new().append(true).open(log).with_context(place)?;
    let typed = command.to_string();
    let mut command = Command::from(command);
    command.stdin(Stdio::null()).stdout(file.try_clone().with_context(place)?).stderr(file);
    let mut child = command.spawn().with_context(|| format!("`{typed}` could not be started"))?;
    let mut log = BufReader::new(std::fs::File::open(log).with_context(place)?);
    let (mut line, mut heard, mut silences) = (Vec::new(), Instant::now(), 1);
    // Each line is written with one call, so that lines of other steps cannot interrupt it. A closed terminal must not
    // stop the run.
    let mut show = |text: &str| drop(out.write_all(format!("{name:<13} | {text}\n").as_bytes()));
    loop {
        // Checks the status first: the file then contains everything that the process has written.
        let status = child.try_wait()?;
        // An incomplete line stays in `line`, and the next round reads the rest.
        while log.read_until(b'\n', &mut line).with_context(place)? > 0 {
            if line.pop_if(|last| *last == b'\n').is_some() {
                show(&String::from_utf8_lossy(&line));
                line.clear();
                (heard, silences) = (Instant::now(), 1);
            }
        }
        if let Some(status) = status {
            if !line.is_empty() {
                show(&String::from_utf8_lossy(&line));
            }
            ensure!(status.success(), "`{typed}` failed ({status})");
            return Ok(());
        }
        if heard.elapsed() >= SILENCE * silences {
            show(&format!("still running, without output for {}", sh::human(heard.elapsed())));
            silences += 1;
        }
        std::thread::sleep(Duration::from_millis(100));
    }
}

/// Runs a step, and writes its report for the parent process.
fn alone(step: &Step) -> Result<()> {
    let path = sh::target_dir().join("steps").join(format!("{}.json", step.name));
    Ok(sh::files().write_file(&path, write(&measured(step)))?)
}

fn write(report: &Report) -> String {
    let worked = report.worked.map(|time| time.as_millis() as u64);
    let value = match &report.outcome {
        Ok(Outcome::Done(Tally { passed, failures })) => {
            json!({ "passed": passed, "failures": failures, "worked": worked })
        }
        Ok(Outcome::Skipped(reason)) => json!({ "skipped": reason, "worked": worked }),
        Err(error) => json!({ "error": error, "worked": worked }),
    };
    value.to_string()
}

fn read(text: &str) -> Option<Report> {
    let value: Value = serde_json::from_str(text).ok()?;
    let words = |name: &str| value[name].as_str().map(str::to_string);
    let count = |name: &str| value[name].as_u64();
    let lines = |name: &str| -> Option<Vec<String>> {
        value[name].as_array()?.iter().map(|line| line.as_str().map(str::to_string)).collect()
    };
    let tally = || Some(Tally { passed: count("passed")?, failures: lines("failures")? });
    let outcome =
        words("error").map(Err).or(words("skipped").map(Outcome::Skipped).or(tally().map(Outcome::Done)).map(Ok))?;
    Some(Report { outcome, worked: count("worked").map(Duration::from_millis) })
}

/// The number of failures of a step that the summary names.
const NAMED: usize = 10;

/// The table of the steps with their wall-clock and processor time, what failed, and the total number of checks.
fn table(rows: &[Row], together: Duration, scope: Scope) -> String {
    let mut text = format!("\n=== summary\n       {:<13} {:>12} {:>12}\n", "step", "time", "processors");
    for Row { name, report, time, .. } in rows {
        let mark = if report.is_success() { "ok" } else { "FAILED" };
        let worked = report.worked.map(sh::human).unwrap_or_default();
        let result = match &report.outcome {
            Ok(Outcome::Done(Tally { passed, failures })) => format!("{passed} passed, {} failed", failures.len()),
            Ok(Outcome::Skipped(reason)) => format!("skipped: {reason}"),
            Err(error) => error.lines().next().unwrap_or_default().to_string(),
        };
        text.push_str(&format!("{mark:<6} {name:<13} {:>12} {worked:>12}  {result}\n", sh::human(*time)));
    }
    let worked = sh::human(rows.iter().filter_map(|row| row.report.worked).sum());
    text.push_str(&format!("       {:<13} {:>12} {worked:>12}\n", "together", sh::human(together)));
    let (mut passed, mut failed) = (0, 0);
    for row in rows {
        let tally = row.report.tally();
        passed += tally.passed;
        failed += tally.failures.len();
        if let Some(things) = row.sample.filter(|_| !scope.is_all) {
            text.push_str(&format!("sampled {}: {things}\n", row.name));
        }
        for failure in tally.failures.iter().take(NAMED) {
            text.push_str(&format!("FAILED {}: {failure}\n", row.name));
        }
        if let Some(more) = tally.failures.len().checked_sub(NAMED).filter(|more| *more > 0) {
            text.push_str(&format!("FAILED {}: and {more} more\n", row.name));
        }
    }
    let broken: Vec<&str> = rows.iter().filter(|row| !row.report.is_success()).map(|row| row.name).collect();
    if !broken.is_empty() {
        text.push_str(&format!("to repeat: {}\n", scope.command(&broken)));
    }
    text.push_str(&format!("{passed} passed, {failed} failed\n"));
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    const DONE: fn() -> Result<Outcome> = || Ok(Outcome::Done(Tally { passed: 2, failures: vec![] }));

    static STEPS: [Step; 6] = [
        step(Lane::First, "first", &[], DONE, ""),
        step(Lane::Site, "broken", &["first"], || Err(anyhow!("it broke")), ""),
        step(Lane::Code, "after", &["broken"], || panic!("it must not run"), ""),
        step(Lane::Site, "skipped", &["code"], || Ok(Outcome::Skipped("no reason".to_string())), ""),
        step(Lane::Code, "code", &[], DONE, "").sampling("labs"),
        step(Lane::Last, "last", &["skipped"], DONE, ""),
    ];

    #[test]
    fn a_step_runs_after_its_requirements_have_succeeded() {
        let beside = Mutex::new(Vec::new());
        let rows = run(&STEPS.iter().collect::<Vec<_>>(), &|step| {
            beside.lock().unwrap().push(step.name);
            measured(step)
        });
        let found: Vec<_> = rows.iter().map(|row| (row.name, row.report.outcome.clone())).collect();
        let done = Ok(Outcome::Done(Tally { passed: 2, failures: vec![] }));
        let expected = [
            ("first", done.clone()),
            ("broken", Err("it broke".to_owned())),
            ("after", Err("not run: it needs broken".to_owned())),
            ("skipped", Ok(Outcome::Skipped("no reason".to_string()))),
            ("code", done.clone()),
            ("last", done),
        ];
        assert_eq!(found, expected);
        assert_eq!(beside.into_inner().unwrap(), ["broken", "code", "skipped"]);
        let scope = Scope { seed: 7, ..Scope::default() };
        assert!(!table(&rows, Duration::ZERO, Scope { is_all: true, ..scope }).contains("sampled"));
        let table = table(&rows, Duration::from_secs(75), scope);
        assert!(table.contains("\nsampled code: labs\n"), "{table}");
        assert!(table.contains("\nto repeat: cargo xtask test --seed 7 broken after\n"), "{table}");
        assert!(table.contains("\nFAILED broken "), "{table}");
        assert!(table.contains(" 1 min 15 s "), "{table}");
        assert!(table.contains("\nFAILED broken: it broke\n"), "{table}");
        assert!(table.ends_with("\n6 passed, 2 failed\n"), "{table}");
    }

    #[test]
    fn a_single_lane_runs_in_this_process() {
        let rows = run(&[&STEPS[3], &STEPS[5]], &|_| panic!("there is only one lane"));
        assert!(rows.iter().all(|row| row.report.is_success()));
        assert!(main(&STEPS, &["no such step".to_string()]).unwrap_err().to_string().contains("skipped, code"));
    }

    #[test]
    fn reports_can_be_written_and_read() {
        let worked = Some(Duration::from_millis(1_230));
        let tally = Tally { passed: 3, failures: vec!["a test".into()] };
        let outcomes = [Ok(Outcome::Done(tally)), Ok(Outcome::Skipped("why".into())), Err("what".to_owned())];
        for outcome in outcomes {
            let report = Report { outcome, worked };
            assert_eq!(read(&write(&report)), Some(report));
        }
        assert_eq!(read(""), None);
    }

    #[cfg(unix)]
    #[test]
    fn output_lines_start_with_the_name_of_their_step() {
        let log = std::env::temp_dir().join(format!("kubarium follow {}", std::process::id()));
        let mut out = Vec::new();
        let shell =
            sh::command("sh").args(["-c", "printf one; sleep 0.3; echo ' line'; echo two >&2; printf three; exit 3"]);
        let ended = follow(shell, &log, "name", &mut out);
        std::fs::remove_file(&log).unwrap();
        let shown = String::from_utf8(out).unwrap();
        assert_eq!(shown, "name          | one line\nname          | two\nname          | three\n");
        assert!(ended.unwrap_err().to_string().contains("exit status: 3"));
    }
}
