//! `cargo xtask test`: runs the setup and all checks, and prints a table of the steps and a summary. `cargo xtask check`
//! runs the steps that need only Rust.
//!
//! A failing step does not stop the following ones, unless they need its output, so one run shows everything that has
//! to be fixed.

use std::env::consts::EXE_SUFFIX;
use std::path::{Path, PathBuf};

use anyhow::{Context, Error, Result, anyhow, ensure};
use serde_json::Value;
use xshell::Cmd;

use crate::build::site::{self, Build};
use crate::build::{postbuild, worker};
use crate::check::schedule::{self, Lane, Outcome, Step, Tally, step};
use crate::check::scope::Scope;
use crate::check::{browser_sample, clients, mutants, real_etcd, scripts, size, tidy};
use crate::release::{install, package};
use crate::setup::installer::CONDA;
use crate::{setup, sh};
use static_server::Server;

/// The steps in the order of the table. Each one comes after those that it needs.
static STEPS: [Step; 24] = [
    step(Lane::First, "set-up", &[], set_up, "the tools for building and checking"),
    step(Lane::Code, "chromium", &["set-up"], browser_tools, "the tools for browser tests"),
    step(Lane::Code, "format", &[], format, "rustfmt"),
    step(Lane::Code, "scripts", &[], scripts::step, "types and lints of scripts, and what browsers support"),
    step(Lane::Code, "clippy", &[], clippy, "no warning from the compiler or Clippy"),
    step(Lane::Code, "tests", &[], tests, "`cargo test`: all native tests, with samples of the content").sampling(
        "seeds, exam tasks, incidents, drills, scenes, steps, other solutions of labs, and edits of a node's files",
    ),
    step(Lane::Code, "real-etcd", &[], real_etcd::step, "the same answers as from a real etcd, if it is installed"),
    step(Lane::Code, "clients", &[], clients::step, "the real kubectl, Helm and etcdctl on `kubarium up`"),
    step(Lane::Code, "labs", &[], labs, "further labs are solved by their solutions").sampling("labs"),
    step(Lane::Code, "tidy", &[], project_rules, "the rules of this repository"),
    step(Lane::Code, "deny", &[], deny, "the licenses and sources of dependencies, by cargo-deny"),
    step(Lane::Code, "trunk", &["chromium"], trunk, "the local site, built by Trunk, in Chromium"),
    step(Lane::Site, "build", &["set-up"], build, "the site as it is shipped, for the tests below"),
    step(Lane::Site, "size", &["build"], sizes, "the site's downloads are within their budgets"),
    step(Lane::Code, "parity", &["build", "chromium"], parity, "the simulation does the same natively and in wasm"),
    step(Lane::Code, "install", &["build"], installs, "the program from an archive"),
    step(Lane::Code, "cargo-install", &[], cargo_installs, "the program by `cargo install`; runs only if you name it"),
    step(Lane::Site, "browser", &["build", "chromium"], browser, "the site in Chromium")
        .sampling("the tests of each file, labs, and notes for axe"),
    step(
        Lane::Site,
        "browsers",
        &["build", "chromium"],
        other_browsers,
        "the tour and visits at a phone's size in Firefox and WebKit, if installed",
    )
    .sampling("the visits"),
    step(Lane::Site, "package", &["build", "chromium"], npm_package, "the npm package in a project of its own"),
    step(
        Lane::Last,
        "first-answer",
        &["build", "chromium"],
        first_answer,
        "the downloads of each first visit behind a slow line",
    )
    .sampling("the visits"),
    step(Lane::Site, "stutter", &["build", "chromium"], stutter, "the page does bounded work under load"),
    step(Lane::Last, "lighthouse", &["build", "chromium"], lighthouse, "Lighthouse's scores, except performance"),
    step(Lane::Last, "mutants", &[], mutants::step, "tests notice mistakes in changed lines; runs only if you name it"),
];

pub const BROWSER_TESTS: &str = "tests/browser";

/// The example of `world` that prints its messages to the page.
const PARITY: &str = "parity";

/// The steps that compile the whole program once more, which takes too long for every change.
const BY_NAME: [&str; 2] = ["cargo-install", "mutants"];

/// The steps of `cargo xtask check`. None of them needs Node, a browser or a system package.
const QUICK: [&str; 4] = ["format", "clippy", "tests", "tidy"];

/// Names a file with the output of `cargo test`, if that has already run, so that the step `tests` only counts it.
const TEST_LOG: &str = "KUBARIUM_TEST_LOG";

const USAGE: &str = "\
usage: cargo xtask test [--all] [--seed N] [--strict] [STEP...]

  --all          prove everything, instead of samples
  --seed N       select the samples; by default, the commit does
  --strict       fail instead of skipping a step whose program is not installed
";

/// Runs all steps, or only the given ones; `help` lists them.
pub fn main(words: Vec<String>) -> Result<()> {
    if words.iter().any(|word| matches!(word.as_str(), "help" | "--help" | "-h")) {
        println!("{USAGE}");
        STEPS.iter().for_each(|step| println!("  {:<14} {}", step.name, step.about));
        return Ok(());
    }
    let words = Scope::choose(words)?;
    let usual = || STEPS.iter().filter(|step| !BY_NAME.contains(&step.name)).map(|step| step.name.to_owned()).collect();
    schedule::main(&STEPS, &if words.is_empty() { usual() } else { words })
}

/// `cargo xtask check`
pub fn quick(words: Vec<String>) -> Result<()> {
    ensure!(Scope::choose(words)?.is_empty(), "`check` has fixed steps; `cargo xtask test STEP` runs a single one");
    setup::for_code()?;
    schedule::main(&STEPS, &QUICK.map(str::to_owned))
}

/// The outcome of a step that is a single command.
pub fn one(result: Result<(), impl Into<Error>>) -> Result<Outcome> {
    result.map(|()| Outcome::Done(Tally { passed: 1, ..Tally::default() })).map_err(Into::into)
}

fn set_up() -> Result<Outcome> {
    setup::for_release()?;
    one(setup::for_code())
}

fn browser_tools() -> Result<Outcome> {
    one(setup::for_browsers())
}

fn format() -> Result<Outcome> {
    one(sh::cargo().args(["fmt", "--all", "--check"]).run())
}

fn clippy() -> Result<Outcome> {
    let words = ["clippy", "--workspace", "--all-targets", "--locked", "--quiet", "--", "-D", "warnings"];
    one(sh::cargo().args(words).run())
}

fn tests() -> Result<Outcome> {
    let Some(log) = std::env::var_os(TEST_LOG) else { return cargo_test(&[]) };
    outcome_of_log(&sh::files().read_file(log)?)
}

/// Reads the output of an earlier `cargo test`, whose last line must be `exit code N`.
fn outcome_of_log(log: &str) -> Result<Outcome> {
    let mut tally = Tally::default();
    log.lines().for_each(|line| add_test(&mut tally, line));

    let end = log.lines().last().unwrap_or_default();
    ensure!(end == "exit code 0" || !tally.failures.is_empty(), "`cargo test` has failed outside a test: {end}");
    Ok(Outcome::Done(tally))
}

/// Runs `cargo test` with these arguments. They must not name a package: with fewer of them, Cargo would compile some
/// libraries of the program again.
pub fn cargo_test(arguments: &[&str]) -> Result<Outcome> {
    let mut tally = Tally::default();
    let cargo = sh::cargo().args(["test", "--locked", "--no-fail-fast"]).args(arguments);
    match sh::run_lines(cargo, |line| add_test(&mut tally, line)) {
        // It failed without a failed test, so there was a compile error or a crash.
        Err(error) if tally.failures.is_empty() => Err(error),
        _ => Ok(Outcome::Done(tally)),
    }
}

/// Counts a line such as `test sessions::an_old_session_opens ... FAILED`.
fn add_test(tally: &mut Tally, line: &str) {
    match line.strip_prefix("test ").and_then(|test| test.rsplit_once(" ... ")) {
        Some((_, "ok")) => tally.passed += 1,
        Some((name, "FAILED")) => tally.failures.push(name.trim_end().to_string()),
        _ => {}
    }
}

fn labs() -> Result<Outcome> {
    cargo_test(&["--test", "content", "--", "--ignored", "labs::"])
}

/// Compiles the example `parity`, and these targets. An example makes Cargo resolve features as for the tests, so
/// there is nothing to do after `cargo test`.
fn compile_like_tests(targets: &[&str]) -> Result<()> {
    Ok(sh::cargo().args(["build", "--locked", "--quiet", "--example", PARITY]).args(targets).run()?)
}

/// The path of a program of the workspace, as compiled for the tests.
pub fn program(name: &str) -> Result<PathBuf> {
    compile_like_tests(&["--bin", name])?;
    Ok(built("").join(format!("{name}{EXE_SUFFIX}")))
}

/// The folder for programs, or examples, of the development build.
fn built(folder: &str) -> PathBuf {
    sh::target_dir().join("debug").join(folder)
}

/// Replays sessions natively and with the shipped worker in Chromium. Both must send the same bytes to the page.
fn parity() -> Result<Outcome> {
    compile_like_tests(&[])?;
    let native = sh::command(built("examples").join(format!("{PARITY}{EXE_SUFFIX}"))).read()?;
    let messages = sh::target_dir().join("parity.txt");
    postbuild::write(&messages, &format!("{native}\n"))?;
    let files = site::files(&site::dist_dir())?;
    let start = files.iter().find(|file| file.ends_with(worker::START)).context("the built site has no worker")?;
    one(browser_script("parity.mjs")?.arg(messages).arg(start).run())
}

fn project_rules() -> Result<Outcome> {
    Ok(Outcome::Done(tidy::check_all()))
}

fn deny() -> Result<Outcome> {
    if let Some(skipped) = CONDA.missing() {
        return Ok(skipped);
    }
    let program = CONDA.install("deny", &["cargo-deny=0.19.0"])?.join("bin/cargo-deny");
    one(sh::command(program).args(["--log-level=error", "check", "bans", "licenses", "sources"]).run())
}

fn trunk() -> Result<Outcome> {
    if let Some(skipped) = CONDA.missing() {
        return Ok(skipped);
    }
    let program = CONDA.install("trunk", &["trunk=0.21.14"])?.join("bin/trunk");
    let out = sh::target_dir().join("dist-trunk");
    sh::command(program).args(["--skip-version-check", "build", "--dist"]).arg(&out).run()?;

    playwright(&out, "local", |command| command)
}

/// Builds the site twice: for the root of a host, and for any path.
pub fn build() -> Result<Outcome> {
    let builds = [(site::dist_dir(), "/"), (elsewhere_dir(), site::ANYWHERE)];
    let done = builds.into_iter().try_for_each(|(out, base)| Build { out, base: base.to_string(), dev: false }.run());
    one(done)
}

/// The path at which the site for any path is served. Building it again requires no compilation.
const ELSEWHERE: &str = "/some/where/";

/// The folder of the site for any path.
pub fn elsewhere_dir() -> PathBuf {
    sh::target_dir().join("dist-elsewhere")
}

fn sizes() -> Result<Outcome> {
    one(size::check(&site::dist_dir()))
}

fn first_answer() -> Result<Outcome> {
    one(size::first_answer())
}

fn installs() -> Result<Outcome> {
    one(install::check(install::from_archive))
}

fn cargo_installs() -> Result<Outcome> {
    one(install::check(install::from_repository))
}

/// Serves a built site while this process is running, and returns its address.
pub fn served(dir: &Path, base: &str) -> Result<String> {
    let server = Server::new(static_server::listen(0).map_err(Error::msg)?, dir, base).map_err(Error::msg)?;
    let url = server.url().map_err(Error::msg)?;
    std::thread::spawn(move || server.run());
    Ok(url)
}

/// The path of the browser.
pub fn chromium() -> Result<String> {
    setup::chromium().context("no Chromium; `cargo xtask setup` installs it on Debian")
}

fn browser() -> Result<Outcome> {
    let elsewhere = served(&elsewhere_dir(), ELSEWHERE)?;
    let sample = if Scope::get().is_all { Vec::new() } else { sampled_browser_tests()? };
    playwright(&site::dist_dir(), "site", |command| command.args(sample).env("KUBARIUM_BASE_URL", elsewhere))
}

fn sampled_browser_tests() -> Result<Vec<String>> {
    let list = sh::command_in(BROWSER_TESTS, "npx").args([
        "--no-install",
        "playwright",
        "test",
        "--project=site",
        "--list",
        "--reporter=json",
    ]);

    let listing = list.read()?;
    browser_sample::select(&listing, Scope::get().seed)
}

/// The browser tests that count the work of the page.
fn stutter() -> Result<Outcome> {
    playwright(&site::dist_dir(), "load", |command| command)
}

/// Runs the tour in Firefox and WebKit, if they are installed: half a gigabyte is too much to install for a single
/// check.
fn other_browsers() -> Result<Outcome> {
    let mut tally = Tally::default();
    let node =
        sh::command_in(BROWSER_TESTS, "node").arg("browsers.mjs").env("KUBARIUM_URL", served(&site::dist_dir(), "/")?);
    let result = sh::run_lines(node, |line| tally.add_line(line));
    match result {
        Err(error) if tally.failures.is_empty() => Err(error),
        _ if tally == Tally::default() => {
            let reason =
                "neither Firefox nor WebKit is installed (`apt-get install firefox-esr webkit2gtk-driver xvfb`)";
            Ok(Outcome::Skipped(reason.to_string()))
        }
        _ => Ok(Outcome::Done(tally)),
    }
}

/// Tests the package like its users: installed from its file, in an otherwise empty project.
fn npm_package() -> Result<Outcome> {
    try_package(&package::Project::with(&elsewhere_dir())?)
}

/// Runs the browser tests of the package that this project has installed.
pub fn try_package(project: &package::Project) -> Result<Outcome> {
    playwright(&site::dist_dir(), "site", |command| {
        command.arg("package.spec.ts").env("KUBARIUM_PROJECT", &project.folder)
    })
}

/// Runs the browser tests of a Playwright project on the site in a folder. Two projects can run at the same time.
fn playwright(folder: &Path, project: &str, more: impl FnOnce(Cmd) -> Cmd) -> Result<Outcome> {
    let report = sh::target_dir().join(format!("playwright-{project}.json"));
    // The report of an earlier run must not be mistaken for the current one.
    if report.exists() {
        sh::files().remove_path(&report)?;
    }

    let words = ["--no-install", "playwright", "test", "--reporter=list,json"];
    let playwright = more(sh::command_in(BROWSER_TESTS, "npx").args(words))
        .arg(format!("--project={project}"))
        .arg(format!("--output=../../test-results/{project}"))
        .env("KUBARIUM_URL", served(folder, "/")?)
        .env("CHROMIUM", chromium()?)
        .env("PLAYWRIGHT_JSON_OUTPUT_NAME", &report)
        // Without colors, whose codes would be in the summary.
        .env("FORCE_COLOR", "0");

    let result = playwright.run().map_err(Error::from);
    let Some(tally) = std::fs::read_to_string(&report).ok().and_then(|text| playwright_tally(&text)) else {
        return Err(result.err().unwrap_or_else(|| anyhow!("Playwright wrote no report")));
    };
    match result {
        // It failed without a failed test, so the configuration is invalid or the browser did not start.
        Err(error) if tally.failures.is_empty() => Err(error),
        _ => Ok(Outcome::Done(tally)),
    }
}

/// Reads Playwright's JSON report.
fn playwright_tally(report: &str) -> Option<Tally> {
    let report: Value = serde_json::from_str(report).ok()?;
    let mut tally = Tally { passed: report["stats"]["expected"].as_u64()?, ..Tally::default() };
    add_suite(&report, &mut tally);
    Some(tally)
}

/// Adds the failures in a suite and the suites in it, with the first line of their errors.
fn add_suite(suite: &Value, tally: &mut Tally) {
    let list = |value: &Value| value.as_array().cloned().unwrap_or_default();
    for spec in list(&suite["specs"]) {
        for test in list(&spec["tests"]).iter().filter(|test| test["status"] == "unexpected") {
            let error = test["results"][0]["error"]["message"].as_str().unwrap_or_default();
            let [file, title] = ["file", "title"].map(|name| spec[name].as_str().unwrap_or_default());
            tally.failures.push(format!("{file}: {title}: {}", error.lines().next().unwrap_or_default()));
        }
    }
    list(&suite["suites"]).iter().for_each(|suite| add_suite(suite, tally));
}

fn lighthouse() -> Result<Outcome> {
    one(browser_script("lighthouse.mjs")?.run())
}

/// A script in `tests/browser` that opens the built site in Chromium.
pub fn browser_script(name: &str) -> Result<Cmd<'static>> {
    let node = sh::command_in(BROWSER_TESTS, "node").arg(name);
    Ok(node.env("KUBARIUM_URL", served(&site::dist_dir(), "/")?).env("CHROMIUM", chromium()?))
}

#[cfg(test)]
mod tests {
    use super::{BY_NAME, Lane, Outcome, QUICK, STEPS, Tally, add_test, outcome_of_log, playwright_tally};

    #[test]
    fn steps_only_need_earlier_steps() {
        for (at, step) in STEPS.iter().enumerate() {
            for name in step.needs {
                let needed = STEPS[..at].iter().find(|step| step.name == *name);
                let needed = needed.unwrap_or_else(|| panic!("{} comes before {name}", step.name));
                let is_later = step.lane == Lane::First || needed.lane == Lane::Last;
                assert!(step.lane == needed.lane || !is_later, "{} runs before {name}", step.name);
            }
        }
    }

    #[test]
    fn the_jobs_of_the_workflow_cover_the_check() {
        let lines = include_str!("../../../.github/workflows/check.yml").lines();
        let jobs: Vec<Vec<&str>> =
            lines.filter_map(|line| Some(line.trim().strip_prefix("steps: ")?.split(' ').collect())).collect();
        // Other browsers are installed at night.
        for step in STEPS.iter().filter(|step| !BY_NAME.contains(&step.name) && step.name != "browsers") {
            let runs = |job: &Vec<&str>| step.needs.iter().chain([&step.name]).all(|name| job.contains(name));
            assert!(jobs.iter().any(runs), "no job runs {} with the steps that it needs", step.name);
        }
    }

    #[test]
    fn the_quick_check_needs_no_setup_and_no_site() {
        for name in QUICK {
            let step = STEPS.iter().find(|step| step.name == name).unwrap_or_else(|| panic!("no step {name}"));
            assert!(step.lane == Lane::Code && step.needs.is_empty(), "{name}");
        }
    }

    #[test]
    fn an_earlier_run_of_the_tests_only_passes_if_cargo_has_succeeded() {
        let done = |failures: &[&str]| {
            Some(Outcome::Done(Tally { passed: 1, failures: failures.iter().map(ToString::to_string).collect() }))
        };
        assert_eq!(outcome_of_log("test a ... ok\nexit code 0\n").ok(), done(&[]));
        assert_eq!(outcome_of_log("test a ... ok\ntest b    ... FAILED\nexit code 101\n").ok(), done(&["b"]));
        for log in ["test a ... ok\nexit code 101\n", "test a ... ok\n", ""] {
            assert!(outcome_of_log(log).is_err(), "{log}");
        }
    }

    #[test]
    fn test_results_are_counted_from_the_output_of_the_runners() {
        let mut tally = Tally::default();
        let lines = ["running 3 tests", "test one::ok ... ok", "test two::bad ... FAILED", "test three ... ignored"];
        lines.iter().for_each(|line| add_test(&mut tally, line));
        assert_eq!(tally, Tally { passed: 1, failures: vec!["two::bad".to_string()] });
        let report = r#"{"stats": {"expected": 7}, "suites": [{"suites": [{"specs": [
            {"file": "a.spec.ts", "title": "it works", "tests": [{"status": "expected", "results": [{}]}]},
            {"file": "a.spec.ts", "title": "it opens", "tests": [
                {"status": "unexpected", "results": [{"error": {"message": "closed\nCall log"}}]}]}
        ]}]}]}"#;
        let failures = vec!["a.spec.ts: it opens: closed".to_string()];
        assert_eq!(playwright_tally(report), Some(Tally { passed: 7, failures }));
        assert!(playwright_tally("{}").is_none());
    }
}
