//! `cargo xtask mutants`: checks that the tests notice small mistakes in the code (`tests/mutants`).

use crate::schedule::Outcome;
use crate::{sh, test};

pub fn main(words: Vec<String>) -> Result<(), String> {
    let mut mutants = sh::cargo();
    mutants.args(["run", "--quiet", "--locked", "-p", "kubarium-mutants", "--", "--out"]);
    sh::run(mutants.arg(sh::target_dir().join("mutants")).args(words))
}

/// `cargo xtask test mutants`: runs a sample in the lines that differ from the last commit, or from `KUBARIUM_BASE`.
pub fn step() -> Result<Outcome, String> {
    let base = std::env::var("KUBARIUM_BASE").unwrap_or_else(|_| "HEAD".to_owned());
    if sh::output(sh::command("git").args(["diff", "--name-only", &base, "--", "crates", "lib"]))?.is_empty() {
        return Ok(Outcome::Skipped(format!("no crate differs from {base}; KUBARIUM_BASE names another commit")));
    }
    test::one(main(["--sample", "20", "--since", &base].map(str::to_owned).to_vec()))
}
