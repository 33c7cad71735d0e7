//! `cargo xtask setup`: installs everything that the build and the tests need, except for rustup and Node.
//!
//! Only missing tools are installed, so running this again takes a second. All versions are pinned: Rust in
//! `rust-toolchain.toml`, crates in `Cargo.lock`, node packages in the lock files of `xtask` and `tests/browser`. Playwright uses
//! the system's Chromium.

use std::time::Instant;

use crate::build::{fonts, modules};
use crate::sh;
use anyhow::Result;
use xshell::Cmd;

mod chromium;
mod components;
pub mod installer;
mod node;
mod orca;
pub mod system;
mod wasm_target;

pub use chromium::path as chromium;
pub use orca::ensure as for_screen_reader;

/// The result of one part of the setup, as shown in the progress line.
pub enum Outcome {
    Found(String),
    Installed(String),
}

pub fn main() -> Result<()> {
    for_release()?;
    for_code()?;
    for_browsers()
}

/// Installs the tools for the local site.
pub fn for_build() -> Result<()> {
    part("wasm32 target", wasm_target::ensure)
}

/// Installs the tools for the shipped site, which is optimized for size.
pub fn for_release() -> Result<()> {
    for_build()?;
    for_bundles()?;
    part("wasm-opt, fonts", node::for_release)?;
    fonts::check_copies()
}

/// Installs the npm packages that ship, and their bundler.
pub fn for_bundles() -> Result<()> {
    part("bundles", node::for_bundles)
}

/// Options of LLVM for the cluster's modules, which keep functions small.
const SMALL_FUNCTIONS: [&str; 7] = [
    // LLVM inlines even a large function if it has a single caller. But the build can only move whole functions out of
    // the first download (`stages/`), so rare cases must stay apart. There is no option for this rule, so these multiply
    // all other costs by twenty, and raise the limits to match.
    "inline-instr-cost=100",
    "inline-call-penalty=500",
    "inline-threshold=1000",
    "inlinehint-threshold=3000",
    "unroll-runtime=false",
    "unroll-allow-partial=false",
    "unroll-allow-peeling=false",
];

/// Sets the environment variables that Cargo needs for a browser build with this profile.
pub fn for_browser<'a>(cargo: Cmd<'a>, profile: &str) -> Cmd<'a> {
    // Flags set for native programs would override these.
    let cargo = cargo.env_remove("RUSTFLAGS").env_remove("CARGO_ENCODED_RUSTFLAGS");

    // With this setting, Leptos handles all elements and components as a single type instead of generating drawing code
    // for each, which compiles much faster and saves a tenth of the download.
    let mut flags = "--cfg erase_components".to_string();
    if profile != modules::QUICK {
        // The relocations show which part of a module uses which code.
        flags += " -C link-arg=--emit-relocs";
    }
    if profile == modules::FAST {
        flags.extend(SMALL_FUNCTIONS.map(|option| format!(" -Cllvm-args=-{option}")));
    }
    cargo.env("CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_RUSTFLAGS", flags)
}

/// Installs what the checks of the code need in addition.
pub fn for_code() -> Result<()> {
    part("rustfmt, clippy", components::ensure)
}

/// Installs the npm packages that check and run the scripts.
pub fn for_scripts() -> Result<()> {
    for_bundles()?;
    part("npm packages", node::for_tests)
}

/// Installs what the browser tests need in addition.
pub fn for_browsers() -> Result<()> {
    for_scripts()?;
    part("chromium", chromium::ensure)
}

fn part(name: &str, ensure: fn() -> Result<Outcome>) -> Result<()> {
    let start = Instant::now();
    match ensure() {
        Ok(Outcome::Found(what)) => println!("setup: {name:<16} found      {what}"),
        Ok(Outcome::Installed(what)) => {
            println!("setup: {name:<16} installed  {what} in {}", sh::human(start.elapsed()));
        }
        Err(error) => return Err(error.context(format!("set-up of {name}"))),
    }
    Ok(())
}

/// Announces an installation that takes a while.
fn installing(what: &str, how_long: &str) {
    println!("setup: installing {what} ({how_long}) …");
}
