//! Installs rustfmt and clippy, which are not in rustup's minimal profile.

use super::{Outcome, installing};
use crate::sh;
use anyhow::Result;

pub fn ensure() -> Result<Outcome> {
    let missing: Vec<&str> = [("fmt", "rustfmt"), ("clippy", "clippy")]
        .into_iter()
        .filter(|(subcommand, _)| sh::cargo().args([subcommand, "--version"]).ignore_stderr().read().is_err())
        .map(|(_, component)| component)
        .collect();
    if missing.is_empty() {
        return Ok(Outcome::Found("both".to_string()));
    }
    installing(&missing.join(" and "), "a few seconds");
    sh::command("rustup").args(["component", "add"]).args(&missing).run()?;
    Ok(Outcome::Installed(missing.join(" and ")))
}
