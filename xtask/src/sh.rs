//! Runs other programs. Errors contain the command and what to do.

use std::ffi::OsStr;
use std::io::{BufRead, BufReader, Write};
use std::path::{Path, PathBuf};
use std::process::{Command, ExitStatus, Stdio};
use std::time::Duration;

use crate::scope::Scope;

/// The root folder of the project, which contains this crate's folder.
pub fn root() -> PathBuf {
    let here = Path::new(env!("CARGO_MANIFEST_DIR"));
    here.parent().unwrap_or(here).to_path_buf()
}

/// A command that runs in the project's root, with the project's own tools first in PATH.
pub fn command(program: impl AsRef<OsStr>) -> Command {
    let mut command = Command::new(program);
    command.current_dir(root()).env("PATH", search_path()).envs(Scope::variables());
    command
}

/// The `cargo` that runs this program. Its output goes where the next steps expect it.
pub fn cargo() -> Command {
    let mut cargo = command(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    cargo.env("CARGO_TARGET_DIR", target_dir());
    cargo
}

/// The folder for build output: `CARGO_TARGET_DIR` if it is set, otherwise `target`.
pub fn target_dir() -> PathBuf {
    root().join(std::env::var_os("CARGO_TARGET_DIR").unwrap_or_else(|| "target".into()))
}

/// The PATH for all steps: the machine's own tools first, then those installed for this project.
fn search_path() -> std::ffi::OsString {
    let machine = std::env::var_os("PATH").unwrap_or_default();
    let own = ["xtask/node_modules/.bin", "tests/browser/node_modules/.bin"].map(|folder| root().join(folder));
    let parts = std::env::split_paths(&machine).chain(own);
    // A folder name that contains a colon cannot be in PATH. The machine's own PATH has to suffice then.
    std::env::join_paths(parts).unwrap_or(machine)
}

/// The command as typed in a shell, for messages.
pub fn line(command: &Command) -> String {
    let program = Path::new(command.get_program());
    let mut line = program.file_name().unwrap_or(program.as_os_str()).to_string_lossy().into_owned();
    for arg in command.get_args() {
        line.push(' ');
        line.push_str(&arg.to_string_lossy());
    }
    line
}

/// Runs a command to its end, with its output on the terminal. Any exit code other than 0 is an error.
pub fn run(command: &mut Command) -> Result<(), String> {
    let status = command.status().map_err(|error| not_started(command, &error))?;
    if status.success() { Ok(()) } else { Err(failed(command, status)) }
}

/// Runs a command to its end. Prints each line of standard output immediately, and passes it to `each`.
pub fn run_lines(command: &mut Command, mut each: impl FnMut(&str)) -> Result<(), String> {
    let mut terminal = std::io::stdout();
    each_line(command, |text| {
        // A closed terminal must not stop the run.
        let _ = writeln!(terminal, "{text}");
        each(text);
    })
}

/// Runs a command to its end, and calls `each` for each line of standard output.
pub fn each_line(command: &mut Command, mut each: impl FnMut(&str)) -> Result<(), String> {
    let mut child = command.stdout(Stdio::piped()).spawn().map_err(|error| not_started(command, &error))?;
    if let Some(stdout) = child.stdout.take() {
        for text in BufReader::new(stdout).split(b'\n').map_while(Result::ok) {
            each(&String::from_utf8_lossy(&text));
        }
    }
    let status = child.wait().map_err(|error| format!("`{}`: {error}", line(command)))?;
    if status.success() { Ok(()) } else { Err(failed(command, status)) }
}

/// Runs a command without output, and returns its standard output. An error contains its standard error.
pub fn output(command: &mut Command) -> Result<String, String> {
    let output = command.output().map_err(|error| not_started(command, &error))?;
    if output.status.success() {
        return Ok(String::from_utf8_lossy(&output.stdout).into_owned());
    }
    let words = String::from_utf8_lossy(&output.stderr);
    Err(format!("`{}` failed ({}): {}", line(command), output.status, words.trim()))
}

/// The error for a command that failed.
pub fn failed(command: &Command, status: ExitStatus) -> String {
    format!("`{}` failed ({status})", line(command))
}

/// The error for a command that could not be started.
pub fn not_started(command: &Command, error: &std::io::Error) -> String {
    format!("`{}` could not be started: {error}", line(command))
}

/// Formats a duration in human-readable form: `0.4 s`, `1 min 12 s`.
pub fn human(time: Duration) -> String {
    let seconds = time.as_secs();
    if seconds >= 60 {
        format!("{} min {:02} s", seconds / 60, seconds % 60)
    } else {
        format!("{:.1} s", time.as_secs_f64())
    }
}
