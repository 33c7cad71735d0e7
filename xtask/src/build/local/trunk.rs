//! `cargo xtask trunk`: the build for `trunk serve` and `trunk build`, which call it through the hook in `Trunk.toml`.
//!
//! Trunk watches and serves. It does not support split modules or separate pages for routes, so it builds
//! nothing itself.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result};

use super::{live_reload, watch};
use crate::build::progress::Progress;
use crate::build::site::{self, Build};
use crate::build::{cache, modules};
use crate::{setup, sh};

pub fn main() -> Result<()> {
    let told = |name: &str| std::env::var(name).ok().filter(|value| !value.is_empty());
    let folder = |name: &str| told(name).map(PathBuf::from).context("Trunk calls this command, and names its folders");
    let staging = folder("TRUNK_STAGING_DIR")?;
    let served = folder("TRUNK_DIST_DIR")?;
    let dev = told("TRUNK_PROFILE").is_none_or(|profile| profile != "release");

    // Trunk has made this folder for the hook, and has put its own version of the page there.
    sh::files().remove_path(&staging)?;
    let build = Build { out: staging, base: Build::base(told("TRUNK_PUBLIC_URL"))?, dev };
    if !dev {
        setup::for_release()?;
        return build.run();
    }

    // Before the first build, there are no pages to tell.
    let announce = |progress: Option<&Progress>, problem: Option<&str>| {
        let _ = live_reload::announce(&served, progress, problem);
    };
    let built = compile(&|progress| announce(Some(&progress), None))
        .and_then(|()| build.lay_out(&modules::folders(true), None));
    built.inspect_err(|error| announce(None, Some(&format!("{error:#}"))))
}

/// Builds the modules if their sources have changed. Trunk does not say what has, and asking Cargo takes a second.
fn compile(report: &(dyn Fn(Progress) + Sync)) -> Result<()> {
    let mut sources = Vec::new();
    for path in watch::CODE.map(|path| sh::root().join(path)) {
        sources.extend(files_at(&path)?);
    }

    cache::update(&sh::target_dir().join("modules/trunk"), &sources, |_, _| {
        setup::for_build()?;
        modules::build_quickly(report)
    })
}

fn files_at(path: &Path) -> Result<Vec<PathBuf>> {
    if path.is_file() {
        return Ok(vec![path.to_owned()]);
    }
    Ok(site::files(path)?.iter().map(|file| path.join(file)).collect())
}
