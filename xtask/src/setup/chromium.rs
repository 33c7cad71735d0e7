//! Chromium for the browser tests: the system's, or installed with apt if there is none. Playwright never downloads its
//! own.

use super::{Outcome, installing};
use crate::sh;
use anyhow::{Context, Result, anyhow, bail};
use xshell::Cmd;

/// The possible names of Chromium, in order of preference. The first has no windows, and so needs a quarter less
/// processor time for the tests.
const NAMES: [&str; 5] =
    ["chromium-headless-shell", "chromium", "chromium-browser", "google-chrome-stable", "google-chrome"];

pub fn ensure() -> Result<Outcome> {
    if let Some(path) = path() {
        return Ok(Outcome::Found(path));
    }
    let by_hand = "Install Chromium by your system's package manager, or set CHROMIUM to the path of one.";
    if which("apt-get").is_none() {
        bail!("no Chromium on PATH, and no apt-get to install it with. {by_hand}");
    }
    installing("chromium by apt-get", "about a minute");
    apt(&["update", "--quiet"]).map_err(|error| anyhow!("{error}. {by_hand}"))?;
    let packages = ["install", "--yes", "--quiet", "--no-install-recommends", NAMES[0], "fonts-dejavu-core"];
    apt(&packages).map_err(|error| anyhow!("{error}. {by_hand}"))?;
    path()
        .map(Outcome::Installed)
        .context(format!("apt-get succeeded, but there is still no Chromium on PATH. {by_hand}"))
}

/// The Chromium to use: the one in `CHROMIUM` if it is set, otherwise the first one on PATH.
pub fn path() -> Option<String> {
    if let Ok(path) = std::env::var("CHROMIUM") {
        return Some(path);
    }
    NAMES.into_iter().find_map(which)
}

/// Runs apt-get as root. Waits up to five minutes for another apt process, such as the system's automatic upgrades.
pub(super) fn apt(words: &[&str]) -> Result<()> {
    let patience = ["-o", "DPkg::Lock::Timeout=300"];
    Ok(as_root("apt-get").args(patience).args(words).env("DEBIAN_FRONTEND", "noninteractive").run()?)
}

pub(super) fn is_root() -> bool {
    sh::command("id").arg("-u").read().is_ok_and(|id| id.trim() == "0")
}

/// A command that runs as root, with sudo if necessary.
pub(super) fn as_root(program: &str) -> Cmd<'static> {
    if is_root() {
        return sh::command(program);
    }
    sh::command("sudo").arg(program)
}

/// The full path of a program on PATH.
fn which(name: &str) -> Option<String> {
    let path = std::env::var_os("PATH")?;
    let found = std::env::split_paths(&path).map(|folder| folder.join(name)).find(|file| file.is_file())?;
    found.to_str().map(str::to_string)
}
