//! A plain `cargo run` starts this program, which passes its arguments to `cargo xtask serve`.
//!
//! xtask itself is not a default member of the workspace, because `cargo test` would then compile it, too.

#![forbid(unsafe_code)]

use std::env;
use std::io;
use std::process::{Command, ExitCode};

fn main() -> io::Result<ExitCode> {
    let mut cargo = Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    cargo.args(["xtask", "serve"]).args(env::args_os().skip(1));
    hand_over(cargo)
}

/// The server takes the place of this process, so that a signal reaches it.
#[cfg(unix)]
fn hand_over(mut command: Command) -> io::Result<ExitCode> {
    Err(std::os::unix::process::CommandExt::exec(&mut command))
}

#[cfg(not(unix))]
fn hand_over(mut command: Command) -> io::Result<ExitCode> {
    Ok(if command.status()?.success() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}
