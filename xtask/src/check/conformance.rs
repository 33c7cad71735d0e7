//! `cargo xtask conformance DIR [--answers OUT]`: replays recorded cases with the native program.

use crate::sh;
use anyhow::Result;

pub fn main(words: Vec<String>) -> Result<()> {
    // Paths in the arguments are relative to the caller's current directory.
    let twin = sh::cargo_in(std::env::current_dir()?)
        .args(["run", "--quiet", "--release", "-p", "kubarium-cli", "--", "conformance"])
        .args(words);
    Ok(twin.run()?)
}
