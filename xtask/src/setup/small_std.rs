//! Builds the standard library for size, which removes a third of the sorting and formatting code and all panic
//! messages from the download.
//!
//! The shipped standard library is built for speed. If its source is available, Cargo rebuilds it with `opt-level=z`,
//! `optimize_for_size` and panics that abort immediately, which saves about 85 kB (brotli) in the world and a sixth of
//! the page. This feature of Cargo is still unstable, so the variable that allows it with a stable compiler is only set
//! for the wasm build. Without the source, the build works as well, but its modules are larger.

use std::ffi::OsString;
use std::path::Path;

use super::{Outcome, installing};
use crate::sh;
use anyhow::Result;

const COMPONENT: &str = "rust-src";

pub fn ensure() -> Result<Outcome> {
    if has_source() {
        return Ok(Outcome::Found(COMPONENT.to_string()));
    }
    installing(COMPONENT, "a few seconds");
    match sh::command("rustup").args(["component", "add", COMPONENT]).run() {
        Ok(()) => Ok(Outcome::Installed(COMPONENT.to_string())),
        Err(error) => {
            println!("setup: {error}; going on with the shipped standard library, the modules will be larger");
            Ok(Outcome::Found("none, shipped standard library".to_string()))
        }
    }
}

/// The environment variables that make Cargo build the standard library; empty if its source is missing.
pub fn environment() -> Vec<(&'static str, OsString)> {
    if !has_source() {
        return Vec::new();
    }
    [
        ("RUSTC_BOOTSTRAP", "1"),
        ("CARGO_UNSTABLE_BUILD_STD", "std,panic_abort"),
        ("CARGO_UNSTABLE_BUILD_STD_FEATURES", "optimize_for_size"),
        ("CARGO_UNSTABLE_PANIC_IMMEDIATE_ABORT", "true"),
        ("CARGO_PROFILE_WASM_PANIC", "immediate-abort"),
    ]
    .map(|(name, value)| (name, value.into()))
    .to_vec()
}

fn has_source() -> bool {
    sh::command("rustc")
        .args(["--print", "sysroot"])
        .read()
        .is_ok_and(|sysroot| Path::new(sysroot.trim()).join("lib/rustlib/src/rust/library/std/src/lib.rs").exists())
}
