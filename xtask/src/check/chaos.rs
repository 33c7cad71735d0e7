//! `cargo xtask chaos [--seeds N] [--from SEED]`: runs Kubernetes under random work and random faults, in a release
//! build.

use crate::sh;
use anyhow::Result;

pub fn main(words: Vec<String>) -> Result<()> {
    Ok(sh::cargo().args(["run", "--quiet", "--release", "-p", "kubarium-chaos", "--"]).args(words).run()?)
}
