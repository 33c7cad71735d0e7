//! Installs programs from conda-forge into folders below `target`.

use std::path::PathBuf;

use crate::schedule::Outcome;
use crate::{postbuild, sh};

/// Installs pinned packages into `target/NAME` unless they are there, and returns the folder of their programs. Returns
/// `None` on a machine that cannot install them.
pub fn install(name: &str, packages: &[&str]) -> Result<Option<PathBuf>, String> {
    let prefix = sh::target_dir().join(name);
    let installed = prefix.join("kubarium-packages");
    if std::fs::read_to_string(&installed).ok() != Some(packages.join(" ")) {
        if !cfg!(target_os = "linux") || sh::output(sh::command("micromamba").arg("--version")).is_err() {
            return Ok(None);
        }
        let create = ["create", "--yes", "--quiet", "--override-channels", "--channel", "conda-forge", "--prefix"];
        sh::run(sh::command("micromamba").args(create).arg(&prefix).args(packages))?;
        postbuild::write(&installed, &packages.join(" "))?;
    }
    Ok(Some(prefix.join("bin")))
}

/// The outcome of a step whose programs this machine cannot install.
pub fn missing() -> Outcome {
    Outcome::Skipped("it needs Linux and micromamba, which installs its programs (https://mamba.readthedocs.io)".into())
}
