//! Finds or installs `cargo-mutants`.

use std::path::{Path, PathBuf};
use std::process::Command;

use crate::{Result, process};

const NAME: &str = "cargo-mutants";
/// Other versions make other mutants, so their figures cannot be compared.
const VERSION: &str = "27.1.0";

/// The path of `cargo-mutants`: the one on PATH if it has the right version, or one that is installed in `folder`.
pub(crate) fn ensure(folder: &Path) -> Result<PathBuf> {
    let own = folder.join("bin").join(NAME);
    let fits = |path: &PathBuf| {
        let version = process::output(Command::new(path).args(["mutants", "--version"]));
        version.is_ok_and(|version| version.split_whitespace().last() == Some(VERSION))
    };
    if let Some(path) = [NAME.into(), own.clone()].into_iter().find(fits) {
        return Ok(path);
    }
    println!("installing {NAME} {VERSION} (about five minutes)");
    let mut install = process::cargo();
    install.args(["install", NAME, "--locked", "--version", VERSION, "--root"]).arg(folder);
    // Optimizing it more would take longer than all its runs.
    process::output(install.env("CARGO_PROFILE_RELEASE_OPT_LEVEL", "1").env_remove("CARGO_TARGET_DIR"))?;
    Ok(own)
}
