//! `cargo xtask trunk`: the build for `trunk serve` and `trunk build`, which call it through the hook in `Trunk.toml`.
//!
//! Trunk watches, serves and reloads. It does not support split modules or separate pages for routes, so it builds
//! nothing itself.

use std::path::PathBuf;

use crate::args::Args;
use crate::setup;
use crate::site::Build;

pub fn main(words: Vec<String>) -> Result<(), String> {
    Args::new(words).finish()?;
    let told = |name: &str| std::env::var(name).ok().filter(|value| !value.is_empty());
    let out = told("TRUNK_STAGING_DIR").ok_or("`trunk serve` calls this command, and says where the site goes")?;
    let dev = told("TRUNK_PROFILE").is_none_or(|profile| profile != "release");
    if dev { setup::for_build() } else { setup::for_release() }?;

    // Trunk has made this folder for the hook, and has put its own version of the page there.
    std::fs::remove_dir_all(&out).map_err(|error| format!("{out}: {error}"))?;
    Build { out: PathBuf::from(out), base: Build::base(told("TRUNK_PUBLIC_URL"))?, dev }.run()
}
