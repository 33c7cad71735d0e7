//! `cargo xtask replay`: installs the real programs and their sandbox, and compares them with the transcripts or the
//! simulation.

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
    let kubarium = test::program("kubarium")?;
    let mut replay = Command::new(test::program("kubarium-replay")?);
    replay.arg("--programs").arg(programs).arg("--bwrap").arg(bwrap).arg("--kubarium").arg(kubarium);
    sh::run(replay.args(args.rest()))
}
