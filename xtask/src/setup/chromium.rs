//! Chromium for the browser tests: the system's, or installed with apt if there is none. Playwright never downloads its
//! own.

use super::{Outcome, system};
use anyhow::{Context, Result, anyhow};

/// The possible names of Chromium, in order of preference. The first has no windows, and so needs a quarter less
/// processor time for the tests.
const NAMES: [&str; 5] =
    ["chromium-headless-shell", "chromium", "chromium-browser", "google-chrome-stable", "google-chrome"];

pub fn ensure() -> Result<Outcome> {
    if let Some(path) = path() {
        return Ok(Outcome::Found(path));
    }
    let by_hand = "Install Chromium by your system's package manager, or set CHROMIUM to the path of one.";
    system::install("The browser tests need Chromium.", &[NAMES[0], "fonts-dejavu-core"])
        .map_err(|error| anyhow!("{error}. {by_hand}"))?;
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

/// The first Chromium on PATH that can open a window.
pub fn with_windows() -> Option<String> {
    NAMES.into_iter().skip(1).find_map(which)
}

/// The full path of a program on PATH.
pub fn which(name: &str) -> Option<String> {
    let path = std::env::var_os("PATH")?;
    let found = std::env::split_paths(&path).map(|folder| folder.join(name)).find(|file| file.is_file())?;
    found.to_str().map(str::to_string)
}
