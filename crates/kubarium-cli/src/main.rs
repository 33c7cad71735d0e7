//! `kubarium`: the console in a terminal, scripts, and a server for the site.

#![forbid(unsafe_code)]

use same_features as _; // Only for the features of its dependencies.
use std::process::ExitCode;

fn main() -> ExitCode {
    kubarium_cli::main()
}
