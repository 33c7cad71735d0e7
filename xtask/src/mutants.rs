//! `cargo xtask mutants`: checks that the tests notice small mistakes in the code (`tests/mutants`).

use crate::sh;

/// The number of mutants in the check's step.
const SAMPLE: &str = "20";

pub fn main(words: Vec<String>) -> Result<(), String> {
    let mut mutants = sh::cargo();
    mutants.args(["run", "--quiet", "--locked", "-p", "kubarium-mutants", "--", "--out"]);
    sh::run(mutants.arg(sh::target_dir().join("mutants")).args(words))
}

/// The step in `cargo xtask test`: runs mutants of the lines that are not committed yet, or that differ from the commit
/// in `KUBARIUM_BASE`. Returns the reason if there is nothing to run.
pub fn test() -> Result<Option<&'static str>, String> {
    let base = std::env::var("KUBARIUM_BASE").ok();
    if base.is_none() {
        match sh::output(sh::command("git").args(["status", "--porcelain", "--", "crates", "lib"])) {
            Err(_) => return Ok(Some("without a Git repository, the changed lines are unknown")),
            Ok(changed) if changed.is_empty() => {
                return Ok(Some("no crate has changed since the last commit; KUBARIUM_BASE names another one"));
            }
            Ok(_) => {}
        }
    }
    let words = ["--sample", SAMPLE, "--since", base.as_deref().unwrap_or("HEAD")];
    main(words.map(str::to_owned).to_vec()).map(|()| None)
}
