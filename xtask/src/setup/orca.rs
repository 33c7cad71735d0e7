//! The screen reader Orca, and the desktop that it needs, for the step `screen-reader`.

use super::{chromium, system};
use anyhow::{Context, Result};

/// Each program that the tests start, with its package.
const PROGRAMS: [(&str, &str); 4] =
    [("orca", "orca"), ("Xvfb", "xvfb"), ("xdotool", "xdotool"), ("dbus-daemon", "dbus")];

/// Installs what is missing, and returns the path of a Chromium with windows, because Orca only reads those.
pub fn ensure() -> Result<String> {
    let mut missing = Vec::new();
    for (program, package) in PROGRAMS {
        if chromium::which(program).is_none() {
            missing.push(package);
        }
    }
    if chromium::with_windows().is_none() {
        missing.push("chromium");
    }

    if !missing.is_empty() {
        system::install("The tests by ear need Orca, and a desktop without a monitor.", &missing)?;
    }
    chromium::with_windows().context("apt-get succeeded, but there is still no Chromium with windows on PATH")
}
