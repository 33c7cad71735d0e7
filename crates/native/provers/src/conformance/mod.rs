//! Replays folders of recorded cases, and reports how many steps give the same result as the real programs. The rules
//! are those of the original `score.py`.

mod case;
mod help;
mod known;
mod kubectl;
mod recorded;
mod replay;
mod score;
mod texts;

use crate::parallel;
use case::{Answers, Case};
use serde::de::DeserializeOwned;
use std::path::{Path, PathBuf};
use std::{collections::BTreeMap, fs, io};

/// The number of passed steps, and of all steps.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Figure {
    pub passed: u32,
    pub total: u32,
}

impl Figure {
    fn count(&mut self, passed: bool) {
        self.passed += u32::from(passed);
        self.total += 1;
    }
}

/// The results for a folder of cases.
#[derive(Debug, Default)]
pub struct Report {
    /// The results by subcommand.
    pub by: BTreeMap<String, Figure>,
    pub steps: Figure,
    pub cases: Figure,
    /// The results if help texts are compared only by their commands and flags.
    pub by_offers: Figure,
    /// The steps that are not counted because they show a stand-in of the recording.
    pub stand_ins: u32,
    /// Whether the folder contains only help texts, which are all compared in that way.
    all_help: bool,
    /// The steps with differences other than the sentences of help texts, as `CASE STEP`, with the differences.
    pub failed: BTreeMap<String, String>,
    /// The differences: for each failing case its first failing step, and for `kubectl` every failing step, because its
    /// steps depend less on each other.
    pub failures: Vec<String>,
}

/// `conformance DIR [--answers OUT]`
pub fn command(words: &[String]) -> Result<(), String> {
    let (folder, answers) = match words {
        [folder] => (folder, None),
        [folder, flag, out] | [flag, out, folder] if flag == "--answers" => (folder, Some(out.as_ref())),
        _ => return Err("conformance: which folder of cases? conformance DIR [--answers OUT]".to_string()),
    };
    let report = run(folder.as_ref(), answers).map_err(|error| format!("{folder}: {error}"))?;
    for failure in &report.failures {
        println!("{failure}");
    }
    print!("{}", report.table());
    Ok(())
}

/// Fails if the answers to these cases would replace anything but earlier answers, such as the cases themselves.
fn refuse_foreign_files(out: &Path, cases: &[std::path::PathBuf]) -> io::Result<()> {
    type Fields = std::collections::BTreeMap<String, serde::de::IgnoredAny>;

    for file in cases.iter().filter_map(|case| Some(out.join(case.file_name()?))).filter(|file| file.exists()) {
        let fields = serde_json::from_slice::<Fields>(&fs::read(&file)?);
        if !fields.is_ok_and(|fields| fields.keys().eq(["name", "steps"])) {
            return Err(io::Error::other(format!("--answers would replace {}; name a new folder", file.display())));
        }
    }
    Ok(())
}

/// Replays every case of a folder, in order of their names; writes the simulation's answers to `answers`, if given,
/// with one file per case.
///
/// # Errors
/// If a file cannot be read or is invalid, or an answer cannot be written.
pub fn run(folder: &Path, answers: Option<&Path>) -> io::Result<Report> {
    let paths = case_files(folder)?;
    if let Some(out) = answers {
        refuse_foreign_files(out, &paths)?;
        fs::create_dir_all(out)?;
    }
    if paths.first().is_some_and(|path| is_of_kubectl(path)) {
        return kubectl::run(&paths, answers);
    }
    let all_help = has_only_help(folder);
    let mut report = Report { all_help, ..Report::default() };
    let cases = paths.iter().map(|path| Ok((path, read(path)?))).collect::<io::Result<Vec<(_, Case)>>>()?;
    let first = first_recording(&paths);
    let mut written = Ok(());
    parallel::each(
        &cases,
        || |(_, case): &(_, Case)| replay::replay(case, case.began().unwrap_or(first), all_help),
        |(path, case), outcome| {
            if case.scored() {
                report.add(case, &outcome);
            }
            if let (Some(out), Some(name), Ok(())) = (answers, path.file_name(), &written) {
                written = serde_json::to_string(&Answers { name: case.name.clone(), steps: outcome.answers })
                    .map_err(io::Error::other)
                    .and_then(|text| fs::write(out.join(name), text));
            }
        },
    );
    written.map(|()| report)
}

/// Replays one of the project's recorded cases, and checks that only the steps differ that are known to.
///
/// # Errors
/// The unexpected differences, or why the file cannot be read.
pub fn check_recorded_case(path: &Path) -> Result<(), String> {
    if is_of_kubectl(path) {
        return kubectl::check(&read(path).map_err(|error| error.to_string())?);
    }
    let case: Case = read(path).map_err(|error| error.to_string())?;
    let folder = path.parent().unwrap_or(path);
    let all_help = has_only_help(folder);
    let mut report = Report { all_help, ..Report::default() };
    if case.scored() {
        let others = case_files(folder).map_err(|error| error.to_string())?;
        let began = case.began().unwrap_or_else(|| first_recording(&others));
        report.add(&case, &replay::replay(&case, began, all_help));
    }
    known::ETCDCTL.compare(&case.name, &report)
}

/// The cases of a folder, in order of their names.
fn case_files(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let mut paths: Vec<_> = fs::read_dir(folder)?.map(|entry| Ok(entry?.path())).collect::<io::Result<_>>()?;
    paths.retain(|path| path.extension().is_some_and(|extension| extension == "json"));
    paths.sort();
    Ok(paths)
}

/// When the first of these cases was recorded, in seconds since 1970. A case without a time is assumed to be from then.
fn first_recording(cases: &[PathBuf]) -> u64 {
    cases.iter().filter_map(|path| read::<Case>(path).ok()?.began()).min().unwrap_or(world::EPOCH)
}

fn is_of_kubectl(case: &Path) -> bool {
    fs::read_to_string(case).is_ok_and(|text| text.contains("\"group\""))
}

fn has_only_help(folder: &Path) -> bool {
    folder.file_name().is_some_and(|name| name.to_string_lossy().ends_with("-help"))
}

fn read<C: DeserializeOwned>(case: &Path) -> io::Result<C> {
    serde_json::from_slice(&fs::read(case)?)
        .map_err(|error| io::Error::other(format!("{} is no case: {error}", case.display())))
}

impl Report {
    fn add(&mut self, case: &Case, outcome: &replay::Outcome) {
        let all_help = self.all_help;
        let failure =
            |scored: &replay::Scored| if all_help { scored.offers_failure.clone() } else { scored.failure.clone() };
        for scored in &outcome.scored {
            let passed = failure(scored).is_none();
            self.steps.count(passed);
            self.by_offers.count(scored.offers_failure.is_none());
            self.by.entry(scored.label.clone()).or_default().count(passed);
            if let Some(why) = &scored.offers_failure {
                self.failed.insert(format!("{} {}", case.name, scored.step), why.clone());
            }
        }
        let first = outcome.scored.iter().find_map(|scored| Some((scored.step, failure(scored)?)));
        self.cases.count(first.is_none());
        if let Some((step, why)) = first {
            let typed = case.steps.get(step).and_then(|step| step.cmd.as_deref().or(step.end.as_deref()));
            self.failures.push(format!("=== {} step {step}: {}\n{why}\n", case.name, typed.unwrap_or_default()));
        }
    }

    /// Formats the passed and total steps of each subcommand, then of all, like the original scoring script.
    pub fn table(&self) -> String {
        let mut out = String::new();
        for (name, figure) in &self.by {
            out.push_str(&format!("{name:20} {:5}/{}\n", figure.passed, figure.total));
        }
        let Figure { passed, total } = self.steps;
        let share = 100.0 * f64::from(passed) / f64::from(total.max(1));
        let cases = self.cases;
        out.push_str(&format!(
            "{:20} {passed:5}/{total}  {share:.1} %   whole cases {}/{}\n",
            "all steps", cases.passed, cases.total
        ));
        if !self.all_help {
            let Figure { passed, total } = self.by_offers;
            let share = 100.0 * f64::from(passed) / f64::from(total.max(1));
            out.push_str(&format!(
                "{:20} {passed:5}/{total}  {share:.1} %   with help texts compared by commands and flags\n",
                ""
            ));
        }
        if self.stand_ins > 0 {
            out.push_str(&format!("{:20} leaving out {} that show the recording's stand-ins\n", "", self.stand_ins));
        }
        out
    }
}
