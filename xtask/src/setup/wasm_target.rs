//! The wasm32 target, from rustup.

use std::path::Path;

use super::{Outcome, installing};
use crate::sh;
use anyhow::{Result, ensure};

const TARGET: &str = "wasm32-unknown-unknown";

pub fn ensure() -> Result<Outcome> {
    let sysroot = sh::command("rustc").args(["--print", "sysroot"]).read()?;
    let compiler = Path::new(sysroot.trim());
    if has_std(compiler) {
        return Ok(Outcome::Found(TARGET.to_string()));
    }

    installing(TARGET, "a few seconds");
    sh::command("rustup").args(["target", "add", TARGET]).run()?;
    ensure!(
        has_std(compiler),
        "rustup has installed {TARGET}, but your `rustc` is the one in {}, which lacks it. Put rustup's folder, \
         usually ~/.cargo/bin, first in PATH",
        compiler.display()
    );
    Ok(Outcome::Installed(TARGET.to_string()))
}

/// Whether the target's libraries exist: a folder without a `.rlib` is not enough.
fn has_std(sysroot: &Path) -> bool {
    let libraries = sysroot.join("lib/rustlib").join(TARGET).join("lib");
    let entries = std::fs::read_dir(libraries).into_iter().flatten().flatten();
    entries.into_iter().any(|entry| entry.path().extension().is_some_and(|name| name == "rlib"))
}
