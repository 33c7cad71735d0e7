//! Rules for words in the code.

use std::path::Path;

use super::{read, short_path, sources};
use anyhow::Result;

/// The crates in `lib/` and `crates/` that run outside of a world. The runs of all others must be exactly reproducible.
/// `clippy.toml` bans the types as well; this rule also covers code that clippy does not check, such as macros and other
/// targets. Benchmarks are excluded.
const OUTSIDE: [&str; 6] = [
    "lib/static-server/",
    "crates/kubarium-cli/",
    "crates/native/notes-folder/",
    "crates/native/provers/",
    "crates/native/up/",
    "crates/cluster/wasm-cluster/",
];

/// Sources of nondeterminism: clocks, threads, randomness, and unstable iteration order.
const UNREPEATABLE: [&str; 9] =
    ["HashMap", "HashSet", "RandomState", "Instant", "SystemTime", "thread_rng", "thread", "getrandom", "Date"];

/// Macros that mark unfinished work. They are written without parentheses, so that this file does not violate the rule.
const UNFINISHED: [&str; 3] = ["todo!", "unimplemented!", "dbg!"];

pub fn nothing_left_open() -> Result<Vec<String>> {
    offences("", |line| UNFINISHED.iter().find(|name| code(line).contains(&format!("{name}("))).copied())
}

pub fn deterministic() -> Result<Vec<String>> {
    let mut all = Vec::new();
    for name in ["lib", "crates"] {
        all.extend(offences(name, |line| UNREPEATABLE.into_iter().find(|word| has_word(code(line), word)))?);
    }
    all.retain(|offence| !OUTSIDE.iter().any(|folder| offence.starts_with(folder)));
    Ok(all)
}

/// This includes comments: the kernel must not be explained in terms of a single user of it.
pub fn generic_kernel() -> Result<Vec<String>> {
    offences("lib/sim", |line| {
        let line = line.to_ascii_lowercase();
        ["etcd", "kubernetes", "kubectl", "kubelet"].into_iter().find(|word| line.contains(word))
    })
}

/// Finds the primes of FNV for 32, 64 and 128 bits, in hexadecimal or decimal.
pub fn one_fnv() -> Result<Vec<String>> {
    const PRIMES: [&str; 5] = ["1000193", "100000001b3", "1000000000000000000013b", "16777619", "1099511628211"];
    let mut all = offences("", |line| {
        let line = line.replace('_', "").to_ascii_lowercase();
        PRIMES.into_iter().find(|prime| line.split('"').step_by(2).any(|code| code.contains(prime)))
    })?;
    all.retain(|offence| !offence.starts_with("lib/fnv1a/"));
    Ok(all)
}

/// All lines of Rust code under `folder` in which `find` returns a word.
fn offences(folder: &str, find: impl Fn(&str) -> Option<&'static str>) -> Result<Vec<String>> {
    let mut all = Vec::new();
    let folder = crate::sh::root().join(folder);
    let measures = |path: &Path| path.iter().any(|part| part == "benches");
    for path in sources(&["rs"])?.iter().filter(|path| path.starts_with(&folder) && !measures(path)) {
        all.extend(in_text(path, &read(path)?, &find));
    }
    Ok(all)
}

fn in_text(path: &Path, text: &str, find: impl Fn(&str) -> Option<&'static str>) -> Vec<String> {
    let lines = text.lines().enumerate();
    let found = lines.filter_map(|(at, line)| find(line).map(|word| (at + 1, word)));
    found.map(|(line, word)| format!("{}:{line}: `{word}`", short_path(path))).collect()
}

/// Removes the comment from a line.
fn code(line: &str) -> &str {
    line.split_once("//").map_or(line, |(code, _)| code)
}

/// Whether `text` contains `word` as an identifier outside of string literals.
fn has_word(text: &str, word: &str) -> bool {
    let part = |c: char| c.is_alphanumeric() || c == '_';
    // Every second piece between quotes is inside a literal. This is accurate enough for words that no literal should
    // contain anyway.
    let pieces = text.split('"').step_by(2);
    text.contains(word) && pieces.flat_map(|piece| piece.split(|c| !part(c))).any(|found| found == word)
}

#[cfg(test)]
mod tests {
    use super::{code, has_word};

    #[test]
    fn only_whole_identifiers_in_code_are_found() {
        for (line, expected) in [
            ("use std::time::Instant;", true),
            ("let instant = Instantiate::now(); // Instant", false),
            ("say(\"Instant\")", false),
            ("std::thread::spawn", true),
        ] {
            let found = has_word(code(line), "Instant") || has_word(code(line), "thread");
            assert_eq!(found, expected, "{line}");
        }
    }
}
