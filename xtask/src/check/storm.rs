//! `cargo xtask storm --seeds N [--from SEED]`: fault storms, in the release build.
//!
//! `--planted BUG` plants a bug in every member, to check that the storms find it.

use crate::sh;
use anyhow::Result;

pub fn main(words: Vec<String>) -> Result<()> {
    let mut storm = sh::cargo().args(["run", "--quiet", "--release", "-p", "kubarium-storm"]);
    if words.iter().any(|word| word == "--planted") {
        // Planted bugs only exist with debug assertions.
        storm = storm.args(["--config", "profile.release.debug-assertions=true"]);
    }
    Ok(storm.arg("--").args(words).run()?)
}
