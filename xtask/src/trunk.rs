//! `cargo xtask trunk`: the build for `trunk serve` and `trunk build`, which call it through the hook in `Trunk.toml`.
//!
//! Trunk watches and serves. It does not support split modules or separate pages for routes, so it builds
//! nothing itself.

use std::path::Path;

use crate::postbuild::{read, write};
use crate::site::{self, Build};
use crate::{live_reload, setup, sh};
use anyhow::{Context, Result};

/// What a build reads, except for the texts of pages.
const CODE: [&str; 10] =
    ["src", "crates", "lib", "js", "style", "content/images", "xtask/src", "index.html", "Cargo.toml", "Cargo.lock"];

pub fn main() -> Result<()> {
    let told = |name: &str| std::env::var(name).ok().filter(|value| !value.is_empty());
    let staging =
        told("TRUNK_STAGING_DIR").context("`trunk serve` calls this command, and says where the site goes")?;
    let dev = told("TRUNK_PROFILE").is_none_or(|profile| profile != "release");

    let build = Build { out: sh::target_dir().join("trunk"), base: Build::base(told("TRUNK_PUBLIC_URL"))?, dev };
    update(&build)?;

    // Trunk has made this folder for the hook, and has put its own version of the page there.
    sh::files().remove_path(&staging)?;
    link_files(&build.out, Path::new(&staging))
}

/// Builds the site, or only its content if the code is that of the last quick build.
fn update(build: &Build) -> Result<()> {
    let stamp = build.out.with_extension("made-from");
    let inputs = format!("{:?}", (&build.base, build.dev, live_reload::modification_times(&CODE)));
    if build.dev && build.out.is_dir() && read(&stamp).is_ok_and(|built| built == inputs) {
        return live_reload::refresh(&build.out, &build.base);
    }

    if build.dev { setup::for_build() } else { setup::for_release() }?;
    build.run()?;
    write(&stamp, &inputs)
}

/// Links the modules, which are large, and copies the other files, which the next build overwrites.
fn link_files(from: &Path, to: &Path) -> Result<()> {
    for file in site::files(from)? {
        let source = from.join(&file);
        let target = to.join(&file);
        sh::files().create_dir(target.parent().unwrap_or(to))?;

        let is_module = file.extension().is_some_and(|extension| extension == "wasm");
        if !is_module || std::fs::hard_link(&source, &target).is_err() {
            sh::files().copy_file(&source, &target)?;
        }
    }
    Ok(())
}
