//! `cargo xtask tidy`: project rules that the compiler does not check.

use std::path::{Path, PathBuf};

use crate::check::steps::Tally;
use crate::sh;
use anyhow::{Context, Result, anyhow};

mod documents;
mod fields;
mod files;
mod flags;
mod layers;
mod licences;
mod locks;
pub mod manifests;
mod modules;
mod native_tests;
mod styles;
mod wording;
mod words;

/// A rule: its description, and a check that lists all violations, each with the file and what to do.
struct Rule {
    claim: &'static str,
    check: fn() -> Result<Vec<String>>,
}

const RULES: [Rule; 22] = [
    Rule { claim: "a crate uses only its own layer and those below it", check: layers::one_way },
    Rule { claim: "modules of the site and the API server form no cycle", check: modules::no_cycles },
    Rule { claim: "only the modules for the browser use its interfaces", check: layers::browser_only_on_top },
    Rule { claim: "every test build gives the simulator the same features", check: native_tests::same_features },
    Rule { claim: "no manifest turns off a test that exists", check: native_tests::none_is_left_out },
    Rule { claim: "no file is longer than 600 lines", check: files::short },
    Rule { claim: "every crate starts with its purpose and forbids unsafe code", check: files::crate_headers },
    Rule { claim: "no macro marks unfinished code", check: words::nothing_left_open },
    Rule { claim: "only lib/fnv1a implements FNV", check: words::one_fnv },
    Rule { claim: "the simulation uses no clock, no thread and no unordered map", check: words::deterministic },
    Rule { claim: "lib/sim does not mention what it simulates", check: words::generic_kernel },
    Rule { claim: "every declared flag is read or marked", check: flags::read },
    Rule { claim: "every dependency has its reason in ARCHITECTURE.md", check: documents::dependencies_explained },
    Rule { claim: "the README counts the content correctly", check: documents::counts_are_true },
    Rule { claim: "files that documents name exist", check: documents::files_exist },
    Rule {
        claim: "every dependency comes from the registry with a license listed in deny.toml",
        check: licences::allowed,
    },
    Rule { claim: "no npm package is required by a tag such as `latest`", check: locks::no_tags },
    Rule { claim: "the tables of the Kubernetes API are unchanged output of codegen", check: crate::codegen::fresh },
    Rule { claim: "the scheduler and the controllers write only fields that the API has", check: fields::exist },
    Rule { claim: "notes, labs and docs use plain words and American spelling", check: wording::plain },
    Rule { claim: "no stylesheet uses :has()", check: styles::no_parent_selector },
    Rule { claim: "stylesheets use only the five sizes of text", check: styles::five_sizes },
];

pub fn main() -> Result<()> {
    let failed = check_all().failures.len();
    if failed == 0 { Ok(()) } else { Err(anyhow!("{failed} of {} rules are broken", RULES.len())) }
}

/// Checks every rule, and prints the violations.
pub fn check_all() -> Tally {
    let mut tally = Tally::default();
    for Rule { claim, check } in &RULES {
        let offences = check().unwrap_or_else(|error| vec![format!("{error:#}")]);
        println!("tidy: {} {claim}", if offences.is_empty() { "ok    " } else { "BROKEN" });
        for offence in &offences {
            println!("        {offence}");
        }
        match offences.first() {
            None => tally.passed += 1,
            Some(first) => tally.failures.push(format!("{claim}: {first}")),
        }
    }
    tally
}

/// The source files of the project by extension, without build output and recorded data.
fn sources(extensions: &[&str]) -> Result<Vec<PathBuf>> {
    const NOT_OURS: [&str; 6] = ["target", "dist", "node_modules", "testdata", "test-results", ".git"];
    let mut found = Vec::new();
    let mut waiting = vec![sh::root()];
    while let Some(folder) = waiting.pop() {
        let entries = std::fs::read_dir(&folder).with_context(|| folder.display().to_string())?;
        for path in entries.flatten().map(|entry| entry.path()) {
            let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
            let extension = path.extension().unwrap_or_default().to_string_lossy().into_owned();
            if path.is_dir() && !NOT_OURS.contains(&name.as_str()) {
                waiting.push(path);
            } else if path.is_file() && extensions.contains(&extension.as_str()) {
                found.push(path);
            }
        }
    }
    found.sort();
    Ok(found)
}

fn read(path: &Path) -> Result<String> {
    Ok(sh::files().read_file(path)?)
}

/// A path relative to the project's root.
fn short_path(path: &Path) -> String {
    path.strip_prefix(sh::root()).unwrap_or(path).display().to_string()
}
