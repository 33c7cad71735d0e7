//! Installs the real programs that steps need into folders below `target`.

use std::path::PathBuf;

use crate::build::postbuild;
use crate::check::steps::Outcome;
use crate::sh;
use anyhow::Result;

/// A package manager.
pub struct Installer {
    program: &'static str,
    /// Arguments with which it succeeds if it is usable.
    probe: &'static [&'static str],
    /// The arguments before the folder and the packages.
    install: &'static [&'static str],
    /// How to call it in a message.
    name: &'static str,
}

pub const CONDA: Installer = Installer {
    program: "micromamba",
    probe: &["--version"],
    install: &["create", "--yes", "--quiet", "--override-channels", "--channel", "conda-forge", "--prefix"],
    name: "micromamba (https://mamba.readthedocs.io)",
};

/// For programs that only run for moments, so it does not optimize them.
pub const CARGO: Installer = Installer {
    program: "cargo",
    probe: &["--version"],
    install: &["install", "--locked", "--quiet", "--debug", "--root"],
    name: "Cargo",
};

pub const PIP: Installer = Installer {
    program: "python3",
    probe: &["-m", "pip", "--version"],
    install: &["-m", "pip", "install", "--quiet", "--upgrade", "--target"],
    name: "pip",
};

impl Installer {
    /// The outcome of a step that needs it, if this machine does not have it.
    pub fn missing(&self) -> Option<Outcome> {
        let works =
            cfg!(target_os = "linux") && sh::command(self.program).args(self.probe).ignore_stderr().read().is_ok();
        (!works).then(|| Outcome::Skipped(format!("it needs Linux and {}", self.name)))
    }

    /// Installs pinned packages into `target/FOLDER` unless they are there, and returns that path.
    pub fn install(&self, folder: &str, packages: &[&str]) -> Result<PathBuf> {
        let prefix = sh::target_dir().join(folder);
        let installed = prefix.join("kubarium-packages");
        if std::fs::read_to_string(&installed).ok() != Some(packages.join(" ")) {
            sh::command(self.program).args(self.install).arg(&prefix).args(packages).run()?;
            postbuild::write(&installed, &packages.join(" "))?;
        }
        Ok(prefix)
    }
}
