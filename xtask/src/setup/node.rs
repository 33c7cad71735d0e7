//! Node, and the packages from its registry in the versions of the lock files: wasm-opt in `xtask` and CodeMirror and
//! pako in `js/bundles`, for the shipped site; Playwright, axe, Lighthouse and the checkers of scripts in
//! `tests/browser`, for the tests.

use std::path::Path;

use super::{Outcome, installing};
use crate::sh;
use anyhow::{Context, Result, anyhow};

/// The oldest major version of Node that the project supports.
const OLDEST: u32 = 26;

pub fn for_release() -> Result<Outcome> {
    packages("xtask")
}

pub fn for_bundles() -> Result<Outcome> {
    packages("js/bundles")
}

pub fn for_tests() -> Result<Outcome> {
    packages("tests/browser")
}

fn packages(folder: &str) -> Result<Outcome> {
    let version = sh::command("node").arg("--version").read().ok();
    let node = usable(version.as_deref().map(str::trim))?;
    let path = sh::root().join(folder);
    if up_to_date(&path) {
        return Ok(Outcome::Found(format!("{folder}/node_modules, node {node}")));
    }
    installing(&format!("the packages of {folder}/package-lock.json"), "up to half a minute");
    // Chromium comes from the system; see `chromium.rs`.
    let npm = sh::command_in(&path, sh::node_tool("npm"))
        .arg("ci")
        .env("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")
        .env("PUPPETEER_SKIP_DOWNLOAD", "1");
    npm.run().map_err(|error| {
        anyhow!("{error}. It needs npm, a network and room on the disk; run the same command again once they are there")
    })?;
    let stamp = std::fs::copy(path.join("package-lock.json"), stamp(&path));
    stamp.with_context(|| format!("{folder}/node_modules"))?;
    Ok(Outcome::Installed(format!("{folder}/node_modules")))
}

/// The version printed by `node --version`, or what to do if it is too old.
fn usable(version: Option<&str>) -> Result<&str> {
    let install = format!("Install Node {OLDEST} or newer with npm from https://nodejs.org or your system's packages");
    let version = version.context(format!("there is no `node` on PATH. {install}"))?;
    let major = version.trim_start_matches('v').split('.').next().and_then(|number| number.parse::<u32>().ok());
    if major.is_some_and(|major| major >= OLDEST) {
        Ok(version)
    } else {
        Err(anyhow!("the `node` on PATH is {version}, which is too old. {install}"))
    }
}

/// Whether `node_modules` was installed from the current lock file.
fn up_to_date(folder: &Path) -> bool {
    let installed = std::fs::read(stamp(folder)).ok();
    installed.is_some() && installed == std::fs::read(folder.join("package-lock.json")).ok()
}

/// The copy of the lock file that the last successful install left.
fn stamp(folder: &Path) -> std::path::PathBuf {
    folder.join("node_modules/.installed-lock.json")
}

#[cfg(test)]
mod tests {
    use super::usable;

    #[test]
    fn a_missing_or_old_node_is_reported_with_instructions() {
        assert_eq!(usable(Some("v26.0.0")).unwrap(), "v26.0.0");
        for version in [None, Some("v18.19.0"), Some("v24.14.0"), Some("?")] {
            assert!(usable(version).unwrap_err().to_string().contains("Install Node 26"), "{version:?}");
        }
    }
}
