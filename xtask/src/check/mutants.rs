//! `cargo xtask mutants`: checks that the tests notice small mistakes in the code (`tests/mutants`).

use crate::check::steps::Outcome;
use crate::check::test;
use crate::sh;
use anyhow::Result;

pub fn main(words: Vec<String>) -> Result<()> {
    let mutants = sh::cargo().args(["run", "--quiet", "--locked", "-p", "kubarium-mutants", "--", "--out"]);
    Ok(mutants.arg(sh::target_dir().join("mutants")).args(words).run()?)
}

/// `cargo xtask test mutants`: runs a sample in the lines that differ from the last commit, or from `KUBARIUM_BASE`.
pub fn step() -> Result<Outcome> {
    let base = std::env::var("KUBARIUM_BASE").unwrap_or_else(|_| "HEAD".to_owned());
    if sh::command("git").args(["diff", "--name-only", &base, "--", "crates", "lib"]).read()?.is_empty() {
        return Ok(Outcome::Skipped(format!("no crate differs from {base}; KUBARIUM_BASE names another commit")));
    }
    test::one(main(["--sample", "20", "--since", &base].map(str::to_owned).to_vec()))
}
