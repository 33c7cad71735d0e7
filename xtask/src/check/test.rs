//! `cargo xtask test`: runs the setup and all checks, and prints a table of the steps and a summary. `cargo xtask check`
//! runs the steps that need only Rust.
//!
//! A failing step does not stop the following ones, unless they need its output, so one run shows everything that has
//! to be fixed.

use std::env::consts::EXE_SUFFIX;
use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use anyhow::{Context, Error, Result, anyhow, ensure};
use serde_json::Value;
use xshell::Cmd;

use crate::build::site::{self, Build};
use crate::build::{local, postbuild, worker};
use crate::check::durations::{Stopwatch, Timed};
use crate::check::scope::Scope;
use crate::check::steps::{self, Outcome, Step, Tally, step};
use crate::check::{clients, mutants, packages, real_etcd, scripts, size, tidy};
use crate::release::{install, package};
use crate::setup::installer::{CARGO, CONDA};
use crate::{setup, sh};
use static_server::Server;

/// The steps in the order of the whole check. Each one comes after those that it needs.
static STEPS: [Step; 32] = [
    step("format", &[], format, "rustfmt"),
    step("tidy", &[], project_rules, "the rules of this repository"),
    step("scripts", &[], scripts::step, "types, lints and format of scripts, and what browsers support"),
    step("clippy", &[], clippy, "no warning from the compiler or Clippy"),
    step("tests", &[], tests, "`cargo test`: etcd, the commands, the page, and the content"),
    step("rest", &[], rest, "the native tests that `cargo test` leaves out"),
    step("real-etcd", &[], real_etcd::step, "the same answers as from a real etcd, if it is installed"),
    step("clients", &[], clients::step, "the real kubectl, Helm and etcdctl on `kubarium up`"),
    step("chromium", &[], browser_tools, "the tools for browser tests"),
    step("local-site", &[], local_site, "the site as `cargo xtask serve` builds it"),
    step(
        "local-browser",
        &["local-site", "chromium"],
        local_browser,
        "the browser tests with the tag @gate, on that site",
    ),
    step("tools", &[], tools, "the tests of the tools for shipping, benchmarks and mutants"),
    step("labs", &[], labs, "every lab is solved by its solution"),
    step("attacks", &[], attacks, "every step refuses damaged solutions, and accepts respelled ones"),
    step("orders", &[], orders, "no other order of a scene's controls earns its goal"),
    step("deny", &[], deny, "the licenses and sources of dependencies, by cargo-deny"),
    step("trunk", &["chromium"], trunk, "the local site, built by Trunk, in Chromium"),
    step("set-up", &[], set_up, "the tools for the shipped site"),
    step("build", &["set-up"], build, "the site as it is shipped, for the tests below"),
    step("size", &["build"], sizes, "the site's downloads are within their budgets"),
    step("parity", IN_CHROMIUM, parity, "the simulation does the same natively and in wasm"),
    step("install", &["build"], installs, "the program from an archive"),
    step("browser", IN_CHROMIUM, browser, "all browser tests, in Chromium"),
    step("browsers", IN_CHROMIUM, other_browsers, "the tour and a phone's visits in Firefox and WebKit, if installed"),
    step("screen-reader", IN_CHROMIUM, screen_reader, "what Orca says in a lesson, the console and the pictures"),
    step("package", IN_CHROMIUM, npm_package, "the npm package in a project of its own"),
    step("first-answer", IN_CHROMIUM, first_answer, "the downloads of each first visit behind a slow line"),
    step("stutter", IN_CHROMIUM, stutter, "the page does bounded work under load"),
    step("lighthouse", IN_CHROMIUM, lighthouse, "Lighthouse's scores, except performance"),
    step(
        "advisories",
        &[],
        advisories,
        "no new advisory for a crate or a shipped npm package; runs only if you name it",
    ),
    step("cargo-install", &[], cargo_installs, "the program by `cargo install`; runs only if you name it"),
    step("mutants", &[], mutants::step, "tests notice mistakes in changed lines; runs only if you name it"),
];

/// What a step needs to open the shipped site.
const IN_CHROMIUM: &[&str] = &["build", "chromium"];

pub const BROWSER_TESTS: &str = "tests/browser";

/// The variable with Cargo's folder for intermediate files, in which the gate keeps its libraries.
const BUILD_DIR: &str = "CARGO_BUILD_BUILD_DIR";

/// The example of `world` that prints its messages to the page.
const PARITY: &str = "parity";
/// The example of `provers` that prints answers to steps, with their verdicts.
const ANSWERS: &str = "answers";

/// The steps that do not suit every change: the result of the first changes from day to day, and the others compile the
/// whole program once more.
const BY_NAME: [&str; 3] = ["advisories", "cargo-install", "mutants"];

/// The steps of `cargo xtask check`. None of them needs Node, a browser or a system package.
const QUICK: [&str; 5] = ["format", "tidy", "clippy", "tests", "rest"];

const USAGE: &str = "\
usage: cargo xtask test [--all] [--seed N] [--strict] [STEP...]

  --all          prove everything, instead of samples
  --seed N       explore other samples and random cases than the fixed ones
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
    steps::main(&STEPS, &if words.is_empty() { usual() } else { words })
}

/// `cargo xtask check`
pub fn quick(words: Vec<String>) -> Result<()> {
    ensure!(Scope::choose(words)?.is_empty(), "`check` has fixed steps; `cargo xtask test STEP` runs a single one");
    steps::main(&STEPS, &QUICK.map(str::to_owned))
}

/// The outcome of a step that is a single command.
pub fn one(result: Result<(), impl Into<Error>>) -> Result<Outcome> {
    result.map(|()| Outcome::Done(Tally { passed: 1, ..Tally::default() })).map_err(Into::into)
}

fn set_up() -> Result<Outcome> {
    one(setup::for_release())
}

fn browser_tools() -> Result<Outcome> {
    one(setup::for_browsers())
}

fn format() -> Result<Outcome> {
    setup::for_code()?;
    one(sh::cargo().args(["fmt", "--all", "--check"]).run())
}

fn clippy() -> Result<Outcome> {
    setup::for_code()?;
    let mut clippy = sh::cargo().args(["clippy", "--workspace", "--all-targets", "--locked", "--quiet"]);
    // In folders of its own, it does not wait for other builds, nor they for it.
    if let Some(shared) = std::env::var_os(BUILD_DIR) {
        clippy = clippy.env(BUILD_DIR, Path::new(&shared).join("clippy"));
    }
    one(clippy.arg("--target-dir").arg(sh::target_dir().join("clippy")).args(["--", "-D", "warnings"]).run())
}

fn tests() -> Result<Outcome> {
    cargo_test(&[""; 0])
}

fn rest() -> Result<Outcome> {
    cargo_test(&packages::rest()?)
}

fn tools() -> Result<Outcome> {
    cargo_test(&packages::TOOLS.map(packages::option))
}

/// Runs `cargo test` with these arguments.
pub fn cargo_test(arguments: &[impl AsRef<OsStr>]) -> Result<Outcome> {
    let mut tally = Tally::default();
    let cargo = sh::cargo().args(["test", "--locked", "--no-fail-fast"]).args(arguments);
    let (start, mut stopwatch) = (Instant::now(), Stopwatch::new(test_threads()?));
    let result = sh::run_lines(cargo, |line| {
        add_test(&mut tally, line);
        stopwatch.add_line(line, start.elapsed());
    });
    tally.timed = stopwatch.tests;

    match result {
        // It failed without a failed test, so there was a compile error or a crash.
        Err(error) if tally.failures.is_empty() => Err(error),
        _ => Ok(Outcome::Done(tally)),
    }
}

/// How many tests a test program runs at the same time.
fn test_threads() -> Result<usize> {
    match std::env::var("RUST_TEST_THREADS") {
        Ok(count) => count.parse().context("RUST_TEST_THREADS"),
        Err(_) => Ok(std::thread::available_parallelism()?.into()),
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
    cargo_test(&["--test", "content", "labs::"])
}

fn attacks() -> Result<Outcome> {
    cargo_test(&["--test", "content", "attacks::"])
}

fn orders() -> Result<Outcome> {
    cargo_test(&["--test", "content", "orders::"])
}

/// Compiles the example `parity`, and these targets. An example makes Cargo resolve features as for the tests, so
/// there is nothing to do after `cargo test`.
fn compile_like_tests(targets: &[&str]) -> Result<()> {
    let build = sh::cargo().args(["build", "--locked", "--quiet", "--example", PARITY]);
    Ok(build.args(packages::first()?).args(packages::rest()?).args(targets).run()?)
}

/// The path of a program of the workspace, as compiled for the tests.
pub fn program(name: &str) -> Result<PathBuf> {
    compile_like_tests(&["--bin", name])?;
    Ok(built("").join(format!("{name}{EXE_SUFFIX}")))
}

/// The same for an example.
fn example(name: &str) -> Result<PathBuf> {
    compile_like_tests(&["--example", name])?;
    Ok(built("examples").join(format!("{name}{EXE_SUFFIX}")))
}

/// The folder for programs, or examples, of the development build.
fn built(folder: &str) -> PathBuf {
    sh::target_dir().join("debug").join(folder)
}

/// Replays sessions natively and with the shipped worker in Chromium. Both must send the same bytes to the page.
fn parity() -> Result<Outcome> {
    let native = sh::command(example(PARITY)?).read()?;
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
    one(cargo_deny()?.args(["bans", "licenses", "sources"]).run())
}

/// Asks RustSec about the crates, and npm's registry about the packages that ship. `deny.toml` lists the known advisories.
fn advisories() -> Result<Outcome> {
    if let Some(skipped) = CONDA.missing() {
        return Ok(skipped);
    }

    let crates = cargo_deny()?.arg("advisories").run();
    let packages = sh::command_in("js/bundles", sh::node_tool("npm")).args(["audit", "--omit=dev"]).run();
    one(crates.and(packages))
}

/// The command `cargo deny check`, which is installed first.
fn cargo_deny() -> Result<Cmd<'static>> {
    let program = CONDA.install("deny", &["cargo-deny=0.19.0"])?.join("bin/cargo-deny");
    Ok(sh::command(program).args(["--log-level=error", "check"]))
}

fn local_site() -> Result<Outcome> {
    one(local::build())
}

fn local_browser() -> Result<Outcome> {
    let answers = example(ANSWERS)?;
    playwright(&local::folder(), "gate", |command| command.env("KUBARIUM_ANSWERS", answers))
}

fn trunk() -> Result<Outcome> {
    let program = CARGO.install("trunk", &["trunk@0.22.1"])?.join("bin/trunk");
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
    let answers = example(ANSWERS)?;
    playwright(&site::dist_dir(), "site", |command| {
        command.env("KUBARIUM_BASE_URL", elsewhere).env("KUBARIUM_ANSWERS", answers)
    })
}

/// The browser tests that count the work of the page.
fn stutter() -> Result<Outcome> {
    playwright(&site::dist_dir(), "load", |command| command)
}

/// Uses the site by ear.
fn screen_reader() -> Result<Outcome> {
    if !cfg!(target_os = "linux") {
        return Ok(Outcome::Skipped("Orca only runs on Linux".to_string()));
    }
    let browser = setup::for_screen_reader()?;
    playwright(&site::dist_dir(), "screen-reader", |command| command.env("CHROMIUM_WITH_WINDOWS", browser))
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

/// Runs the browser tests of a Playwright project on the site in a folder.
fn playwright(folder: &Path, project: &str, more: impl FnOnce(Cmd) -> Cmd) -> Result<Outcome> {
    let report = sh::target_dir().join(format!("playwright-{project}.json"));
    // The report of an earlier run must not be mistaken for the current one.
    if report.exists() {
        sh::files().remove_path(&report)?;
    }

    let words = ["--no-install", "playwright", "test", "--reporter=list,json"];
    let playwright = more(sh::command_in(BROWSER_TESTS, sh::node_tool("npx")).args(words))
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

/// Adds the times of the tests in a suite and in the suites in it, and their failures with the first line of each error.
fn add_suite(suite: &Value, tally: &mut Tally) {
    let list = |value: &Value| value.as_array().cloned().unwrap_or_default();
    for spec in list(&suite["specs"]) {
        let [file, title] = ["file", "title"].map(|name| spec[name].as_str().unwrap_or_default());
        for test in list(&spec["tests"]) {
            let result = &test["results"][0];
            if let Some(millis) = result["duration"].as_u64() {
                tally.timed.push(Timed { name: format!("{file}: {title}"), time: Duration::from_millis(millis) });
            }
            if test["status"] == "unexpected" {
                let error = result["error"]["message"].as_str().unwrap_or_default();
                tally.failures.push(format!("{file}: {title}: {}", error.lines().next().unwrap_or_default()));
            }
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
    use super::{Duration, QUICK, STEPS, Tally, Timed, add_test, playwright_tally};

    #[test]
    fn steps_only_need_earlier_steps() {
        for (at, step) in STEPS.iter().enumerate() {
            for name in step.needs {
                assert!(STEPS[..at].iter().any(|step| step.name == *name), "{} comes before {name}", step.name);
            }
        }
    }

    #[test]
    fn the_quick_check_needs_no_setup_and_no_site() {
        for name in QUICK {
            assert!(STEPS.iter().any(|step| step.name == name && step.needs.is_empty()), "{name}");
        }
    }

    #[test]
    fn test_results_are_counted_from_the_output_of_the_runners() {
        let mut tally = Tally::default();
        let lines = ["running 3 tests", "test one::ok ... ok", "test two::bad ... FAILED", "test three ... ignored"];
        lines.iter().for_each(|line| add_test(&mut tally, line));
        assert_eq!(tally, Tally { passed: 1, failures: vec!["two::bad".to_string()], timed: Vec::new() });
        let report = r#"{"stats": {"expected": 7}, "suites": [{"suites": [{"specs": [
            {"file": "a.spec.ts", "title": "it works", "tests": [{"status": "expected", "results": [{"duration": 20}]}]},
            {"file": "a.spec.ts", "title": "it opens", "tests": [
                {"status": "unexpected", "results": [{"error": {"message": "closed\nCall log"}}]}]}
        ]}]}]}"#;
        let failures = vec!["a.spec.ts: it opens: closed".to_string()];
        let timed = vec![Timed { name: "a.spec.ts: it works".to_string(), time: Duration::from_millis(20) }];
        assert_eq!(playwright_tally(report), Some(Tally { passed: 7, failures, timed }));
        assert!(playwright_tally("{}").is_none());
    }
}
