//! `cargo xtask fuzz [--runs N] [--from SEED] [TARGET…]`: tests every parser with damaged input, with all arithmetic
//! checks enabled.

use crate::sh;
use anyhow::Result;

pub fn main(words: Vec<String>) -> Result<()> {
    // Overflow must be detected, and worlds must be fast.
    let fuzz = sh::cargo().args([
        "run",
        "--quiet",
        "--release",
        "--config",
        "profile.release.debug-assertions=true",
        "-p",
        "kubarium-fuzz",
    ]);
    Ok(fuzz.arg("--").args(words).run()?)
}
