//! How far a build of the modules has come, read from Cargo's progress bar.

use std::io::{BufRead, BufReader, IsTerminal, Write};
use std::process::{Command, Stdio};

use anyhow::{Context, Result, bail};
use serde::Serialize;
use xshell::Cmd;

/// The width of Cargo's progress bar in characters, which leaves room for the names of crates.
const BAR_WIDTH: &str = "160";
/// How much of the bar your terminal gets, so that it fits on one line.
const TERMINAL_WIDTH: usize = 79;

/// What a build is doing. `js/live-reload.js` shows it.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(tag = "step", rename_all = "lowercase")]
pub enum Progress {
    Starting,
    Compiling {
        done: u32,
        total: u32,
        crates: String,
    },
    /// wasm-bindgen is running.
    Binding,
}

/// Runs a command of Cargo, passes its output on, and reports each state of its progress bar.
///
/// # Errors
/// With Cargo's output from the first error on.
pub fn follow(cargo: Cmd, report: impl Fn(Progress)) -> Result<()> {
    let cargo = cargo.env("CARGO_TERM_PROGRESS_WHEN", "always").env("CARGO_TERM_PROGRESS_WIDTH", BAR_WIDTH);
    let started = Command::from(cargo.env("CARGO_TERM_COLOR", "never")).stderr(Stdio::piped()).spawn();
    let mut child = started.context("Cargo could not be started")?;
    let output = BufReader::new(child.stderr.take().context("Cargo has no output")?);

    let mut terminal = std::io::stderr();
    let mut errors = String::new();
    // Cargo ends each state of its bar with a carriage return, and writes lines between them.
    for piece in output.split(b'\r').map_while(Result::ok) {
        let piece = String::from_utf8_lossy(&piece);
        let (lines, bar) = piece.rsplit_once('\n').unwrap_or(("", &piece));

        for line in lines.lines().map(|line| line.trim_start_matches("\x1b[K")) {
            // A closed terminal must not stop the build.
            let _ = writeln!(terminal, "{}{line}", if terminal.is_terminal() { "\x1b[K" } else { "" });
            if !errors.is_empty() || line.starts_with("error") {
                errors.extend([line, "\n"]);
            }
        }
        if let Some(progress) = parse_bar(bar) {
            report(progress);
            if terminal.is_terminal() {
                let _ = write!(terminal, "{bar:.TERMINAL_WIDTH$}\r");
            }
        }
    }

    let status = child.wait()?;
    if !status.success() {
        bail!(if errors.is_empty() { format!("Cargo failed ({status})") } else { errors });
    }
    Ok(())
}

/// Reads a line such as `Building [==>  ] 12/345: serde, syn(build)`.
fn parse_bar(bar: &str) -> Option<Progress> {
    let (_, state) = bar.split_once("Building [")?.1.split_once("] ")?;
    let (count, crates) = state.split_once(':').unwrap_or((state, ""));
    let (done, total) = count.trim().split_once('/')?;

    Some(Progress::Compiling { done: done.parse().ok()?, total: total.parse().ok()?, crates: crates.trim().to_owned() })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_bar_gives_its_counts_and_crates() {
        let progress = parse_bar("    Building [=====>    ] 12/345: serde, syn(build)   ");

        assert_eq!(progress, Some(Progress::Compiling { done: 12, total: 345, crates: "serde, syn(build)".into() }));
        assert_eq!(parse_bar(" Downloading 3 crates"), None);
    }

    #[test]
    fn a_failure_has_the_words_of_cargo() {
        let error = follow(crate::sh::cargo().arg("no-such-command"), |_| {}).unwrap_err();

        assert!(error.to_string().starts_with("error: no such command"), "{error}");
    }
}
