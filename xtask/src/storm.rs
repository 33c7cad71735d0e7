//! `cargo xtask storm --seeds N [--from SEED]`: fault storms, in the release build.
//!
//! `--planted BUG` plants a bug in every member, to check that the storms find it.

use crate::scope::Scope;
use crate::sh;

pub fn main(words: Vec<String>) -> Result<(), String> {
    let mut storm = sh::cargo();
    storm.args(["run", "--quiet", "--release", "-p", "kubarium-storm"]);
    if words.iter().any(|word| word == "--planted") {
        storm.args(["--features", "planted-bugs"]);
    }
    sh::run(storm.arg("--").args(words))
}

/// The step in `cargo xtask test`: checks that each planted bug is found, and runs some hundred storms without one.
pub fn test() -> Result<(), String> {
    let build = ["--release", "--locked", "-p", "kubarium-storm", "--features", "planted-bugs"];
    // Prints which seed found a bug, and how many searches gave up before.
    sh::run(sh::cargo().arg("test").args(build).args(["--test", "planted", "--", "--nocapture"]))?;
    // Uses the same build, without a bug: a separate one would take longer than the storms.
    let seeds = ["--", "--seeds", "200", "--from", &Scope::get().seed.to_string()];
    sh::run(sh::cargo().args(["run", "--quiet"]).args(build).args(seeds))
}
