//! `cargo xtask replay`: installs the real programs and their sandbox, and compares them with the transcripts or the
//! simulation.

use crate::check::steps::Outcome;
use crate::check::{clients, test};
use crate::setup::installer::CONDA;
use crate::sh;
use anyhow::{Result, bail};

pub fn main(words: Vec<String>) -> Result<()> {
    if let Some(Outcome::Skipped(reason)) = CONDA.missing() {
        bail!(reason);
    }

    let mut replay = sh::command_in(std::env::current_dir()?, test::program("kubarium-replay")?);
    if !words.iter().any(|word| word.split('=').next() == Some("--programs")) {
        replay = replay.arg("--programs").arg(clients::install()?.join("bin"));
    }

    let bwrap = CONDA.install("sandbox", &["bubblewrap=0.11.1"])?.join("bin/bwrap");
    Ok(replay.arg("--bwrap").arg(bwrap).arg("--kubarium").arg(test::program("kubarium")?).args(words).run()?)
}
