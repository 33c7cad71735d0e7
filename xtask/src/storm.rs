//! `cargo xtask storm --seeds N [--from SEED]`: fault storms, in the release build.
//!
//! `--planted BUG` plants a bug in every member, to check that the storms find it.

use crate::scope::Scope;
use crate::sh;
use anyhow::Result;

pub fn main(words: Vec<String>) -> Result<()> {
    let mut storm = sh::cargo().args(["run", "--quiet", "--release", "-p", "kubarium-storm"]);
    if words.iter().any(|word| word == "--planted") {
        storm = storm.args(["--features", "planted-bugs"]);
    }
    Ok(storm.arg("--").args(words).run()?)
}

/// The step in `cargo xtask test`: checks that each planted bug is found, and runs some hundred storms without one.
pub fn test() -> Result<()> {
    let build = ["--release", "--locked", "-p", "kubarium-storm", "--features", "planted-bugs"];
    // Prints which seed found a bug, and how many searches gave up before.
    sh::cargo().arg("test").args(build).args(["--test", "planted", "--", "--nocapture"]).run()?;
    // Uses the same build, without a bug: a separate one would take longer than the storms.
    let seeds = ["--", "--seeds", "200", "--from", &Scope::get().seed.to_string()];
    Ok(sh::cargo().args(["run", "--quiet"]).args(build).args(seeds).run()?)
}
