//! `cargo xtask replay`: installs the real programs and their sandbox, and replays the transcripts with them.

use crate::args::Args;
use crate::installer::CONDA;
use crate::schedule::Outcome;
use crate::{clients, sh, test};
use std::process::Command;

pub fn main(words: Vec<String>) -> Result<(), String> {
    if let Some(Outcome::Skipped(reason)) = CONDA.missing() {
        return Err(reason);
    }
    let mut args = Args::new(words);
    let programs = match args.value("--programs")? {
        Some(folder) => folder.into(),
        None => clients::install()?.join("bin"),
    };
    let bwrap = CONDA.install("sandbox", &["bubblewrap=0.11.1"])?.join("bin/bwrap");
    // Cargo builds the program with the tests of its package, and in this form it reuses the build of the check.
    sh::run(sh::cargo().arg("test").args(test::WORKSPACE).args(["--quiet", "--no-run", "--test", "transcripts"]))?;
    let mut replay = Command::new(sh::target_dir().join("debug/kubarium-replay"));
    sh::run(replay.arg("--programs").arg(programs).arg("--bwrap").arg(bwrap).args(args.rest()))
}
