//! The program behind `cargo xtask replay`.

#![forbid(unsafe_code)]

use std::process::ExitCode;

fn main() -> ExitCode {
    #[cfg(unix)]
    let outcome = conformance::replay::main();
    #[cfg(not(unix))]
    let outcome = Err::<(), _>("the sandbox needs Linux");
    outcome.inspect_err(|error| eprintln!("error: {error}")).map_or(ExitCode::FAILURE, |()| ExitCode::SUCCESS)
}
