//! The program: the site's console and world in a terminal, and a server for the site.

#![forbid(unsafe_code)]

mod bench;
mod check;
mod console;
mod exchange;
mod help;
mod memory;
mod online;
mod options;
mod replay;
mod run;
mod serve;
mod up;

use console::console;
use provers::{answer, conformance, damage, labs, output, runs};
use std::process::ExitCode;

/// Runs the command in the process's arguments, or the console if they name none.
pub fn main() -> ExitCode {
    let words: Result<Vec<String>, _> = std::env::args_os().skip(1).map(std::ffi::OsString::into_string).collect();
    let outcome = match words {
        Ok(words) => command(&words),
        Err(word) => Err(format!("{}: this is not UTF-8", word.display())),
    };
    outcome.unwrap_or_else(|message| {
        eprintln!("{}", message.trim_end());
        ExitCode::from(2)
    })
}

fn command(words: &[String]) -> Result<ExitCode, String> {
    let Some((command, rest)) = words.split_first() else { return console(words) };
    let asks_for_help = rest.iter().any(|word| word == "--help" || word == "-h");
    let outcome = match command.as_str() {
        "run" => return run::run(rest),
        "check" => return check::run(rest),
        "replay" => return replay::run(rest),
        "up" => return up::run(rest),
        "fault" | "skip" | "save" => up::order(command, rest),
        "serve" => serve::run(rest),
        // The commands for authors have no help of their own.
        _ if asks_for_help => output::print(help::USAGE).map(drop),
        "conformance" => conformance::command(rest),
        "labs" => labs::run(rest),
        "incidents" => labs::incidents::run(rest),
        "drills" => labs::drills::run(rest),
        "runs" => runs::run(rest),
        "answer" => return answer::run(rest),
        "damage" => damage::run(rest),
        "bench" => bench::run(rest),
        "help" | "--help" | "-h" => output::print(help::USAGE).map(drop),
        "--version" | "-V" => output::print(help::VERSION).map(drop),
        flag if flag.starts_with('-') => return console(words),
        unknown => Err(format!("there is no command {unknown:?}\n\n{}", help::USAGE)),
    };
    outcome.map(|()| ExitCode::SUCCESS)
}
