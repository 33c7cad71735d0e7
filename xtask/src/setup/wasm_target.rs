//! The wasm32 target: from rustup, or, if rustup cannot download it, with a standard library built from Debian's
//! source.
//!
//! The fallback was tested on Debian 12 without access to rustup's server, and takes about two minutes.

use std::ffi::OsString;
use std::path::{Path, PathBuf};

use super::{Outcome, installing, system};
use crate::sh;
use anyhow::{Context, Result, anyhow};

const TARGET: &str = "wasm32-unknown-unknown";

/// The name of the fallback's toolchain in rustup.
const FALLBACK: &str = "kubarium-wasm";

pub fn ensure() -> Result<Outcome> {
    let compiler = sysroot(None)?;
    if has_std(&compiler) {
        return Ok(Outcome::Found(TARGET.to_string()));
    }
    if uses_fallback() {
        return Ok(Outcome::Found(format!("{TARGET}, of the toolchain {FALLBACK}")));
    }
    installing(TARGET, "a few seconds");
    let rustup = sh::command("rustup").args(["target", "add", TARGET]).run();
    match rustup {
        Ok(()) if has_std(&compiler) => Ok(Outcome::Installed(TARGET.to_string())),
        Ok(()) => Err(anyhow!(
            "rustup has installed {TARGET}, but your `rustc` is the one in {}, which lacks it. Put rustup's folder, \
             usually ~/.cargo/bin, first in PATH",
            compiler.display()
        )),
        Err(error) => {
            println!("setup: {error}; trying the standard library of Debian's packages instead");
            from_debian().map_err(|second| {
                anyhow!(
                    "{error}; the fallback failed too: {second:#}. Bring the target with `rustup target add {TARGET}`"
                )
            })?;
            Ok(Outcome::Installed(format!("{TARGET}, as the toolchain {FALLBACK}")))
        }
    }
}

/// The environment variables for a browser build. Empty if the target is from rustup. With the fallback, they select
/// its toolchain and rustup's linker, because Debian's packages have none.
pub fn environment() -> Result<Vec<(&'static str, OsString)>> {
    if !uses_fallback() {
        return Ok(Vec::new());
    }
    let linker = rust_lld(&sysroot(None)?)?;
    Ok(vec![("RUSTUP_TOOLCHAIN", FALLBACK.into()), ("CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_LINKER", linker.into())])
}

fn uses_fallback() -> bool {
    let usual = sysroot(None).is_ok_and(|usual| has_std(&usual));
    !usual && sysroot(Some(FALLBACK)).is_ok_and(|fallback| has_std(&fallback))
}

fn sysroot(toolchain: Option<&str>) -> Result<PathBuf> {
    let mut rustc = sh::command("rustc");
    if let Some(name) = toolchain {
        rustc = rustc.env("RUSTUP_TOOLCHAIN", name);
    }
    Ok(PathBuf::from(rustc.args(["--print", "sysroot"]).ignore_stderr().read()?.trim()))
}

fn libraries(sysroot: &Path) -> PathBuf {
    sysroot.join("lib/rustlib").join(TARGET).join("lib")
}

/// Whether the target's libraries exist: a folder without a `.rlib` is not enough.
fn has_std(sysroot: &Path) -> bool {
    let entries = std::fs::read_dir(libraries(sysroot)).into_iter().flatten().flatten();
    entries.into_iter().any(|entry| entry.path().extension().is_some_and(|name| name == "rlib"))
}

/// Installs Debian's Rust with the source of its standard library, builds the library once, and links the result as a
/// rustup toolchain.
fn from_debian() -> Result<()> {
    let reason = format!(
        "Debian's Rust can build the wasm target. The result goes into that compiler's folder, which becomes \
         rustup's toolchain {FALLBACK}."
    );
    system::install(&reason, &["rustc-web", "cargo-web", "rust-web-src"])?;
    installing("the standard library for wasm32", "one or two minutes");

    let folder = sh::target_dir().join("wasm-std");
    let place = || folder.display().to_string();
    sh::files().create_dir(folder.join("src"))?;
    let manifest = "[package]\nname = \"wasm-std\"\nversion = \"0.0.0\"\nedition = \"2021\"\n\n[workspace]\n";
    sh::files().write_file(folder.join("Cargo.toml"), manifest)?;
    sh::files().write_file(folder.join("src/lib.rs"), "")?;

    // `-Z build-std` is an unstable option, which a stable compiler only accepts with RUSTC_BOOTSTRAP. Without the
    // embedded bitcode, linking with LTO fails.
    sh::command_in(&folder, "/usr/bin/cargo")
        .args(["build", "-Z", "build-std=std,panic_abort", "--release", "--target", TARGET, "--target-dir", "target"])
        .env("RUSTC", "/usr/bin/rustc")
        .env("RUSTC_BOOTSTRAP", "1")
        .env("RUSTFLAGS", "-Cembed-bitcode=yes")
        .env_remove("CARGO_TARGET_DIR")
        .env("CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_LINKER", rust_lld(&sysroot(None)?)?)
        .run()?;

    // Debian's compiler searches for libraries in its own directory, so they have to be copied there.
    let debian = sh::command("/usr/bin/rustc").args(["--print", "sysroot"]).read()?;
    let debian = Path::new(debian.trim());
    let mut copy = system::as_root("install").args(["-D", "--mode=644", "--target-directory"]).arg(libraries(debian));
    for entry in
        std::fs::read_dir(folder.join("target").join(TARGET).join("release/deps")).with_context(place)?.flatten()
    {
        let ours = entry.file_name().to_string_lossy().starts_with("libwasm_std");
        if !ours && entry.path().extension().is_some_and(|name| name == "rlib") {
            copy = copy.arg(entry.path());
        }
    }
    copy.run()?;
    Ok(sh::command("rustup").args(["toolchain", "link", FALLBACK]).arg(debian).run()?)
}

/// rustup's own linker for wasm.
fn rust_lld(sysroot: &Path) -> Result<PathBuf> {
    let hosts = std::fs::read_dir(sysroot.join("lib/rustlib"))?;
    let found = hosts.flatten().map(|host| host.path().join("bin/rust-lld")).find(|file| file.is_file());
    found.context("rustup's toolchain has no rust-lld")
}
