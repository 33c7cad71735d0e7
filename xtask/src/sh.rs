//! The project's folders, and commands that run in them with its tools.

use std::io::{BufRead, BufReader, Write};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use xshell::{Cmd, Shell};

use crate::check::scope::Scope;

/// The root folder of the project, which contains this crate's folder.
pub fn root() -> PathBuf {
    let here = Path::new(env!("CARGO_MANIFEST_DIR"));
    here.parent().unwrap_or(here).to_path_buf()
}

/// Reads and writes files, with their paths in its errors.
pub fn files() -> Shell {
    Shell::new().expect("the working directory exists")
}

/// Copies the content of a file, and creates its folders.
///
/// On macOS, `fs::copy` counts as a change of the original, so a build would start itself again (notify's issue 465).
///
/// # Errors
/// Those of the file system.
pub fn copy_content(from: &Path, to: &Path) -> Result<()> {
    Ok(files().write_file(to, files().read_binary_file(from)?)?)
}

/// The file name of `npm`, `npx` or a program that they install. On Windows, these are batch files.
pub fn node_tool(name: &str) -> String {
    if cfg!(windows) { format!("{name}.cmd") } else { name.to_owned() }
}

/// A command that runs in the project's root.
pub fn command(program: impl AsRef<Path>) -> Cmd<'static> {
    command_in(root(), program)
}

/// A command that runs in a folder, which may be relative to the project's root, with the project's own tools in PATH.
pub fn command_in(folder: impl AsRef<Path>, program: impl AsRef<Path>) -> Cmd<'static> {
    // A command borrows its shell, and a run makes only a few hundred of them.
    let shell = Box::leak(Box::new(files()));
    shell.change_dir(root().join(folder));
    shell.cmd(program).quiet().env("PATH", search_path()).envs(Scope::variables())
}

/// The `cargo` that runs this program.
pub fn cargo_program() -> PathBuf {
    std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()).into()
}

/// A command of Cargo whose output goes where the next steps expect it.
pub fn cargo() -> Cmd<'static> {
    cargo_in(root())
}

/// The same in another folder.
pub fn cargo_in(folder: impl AsRef<Path>) -> Cmd<'static> {
    let mut cargo = command_in(folder, cargo_program()).env("CARGO_TARGET_DIR", target_dir());

    // `cargo run` describes this package in these. The build script of `ring` watches them, so everything above it
    // would compile again after a plain `cargo test`.
    for (name, _) in std::env::vars_os() {
        if ["CARGO_PKG_", "CARGO_MANIFEST_"].iter().any(|prefix| name.to_string_lossy().starts_with(prefix)) {
            cargo = cargo.env_remove(name);
        }
    }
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

/// Runs a command to its end. Prints each line of standard output immediately, and passes it to `each`.
pub fn run_lines(command: Cmd, mut each: impl FnMut(&str)) -> Result<()> {
    let line = command.to_string();
    let started = Command::from(command).stdout(Stdio::piped()).spawn();
    let mut child = started.with_context(|| format!("`{line}` could not be started"))?;

    let stdout = child.stdout.take().context("a command has no output")?;
    for bytes in BufReader::new(stdout).split(b'\n').map_while(Result::ok) {
        let text = String::from_utf8_lossy(&bytes);
        // A closed terminal must not stop the run.
        let _ = writeln!(std::io::stdout(), "{text}");
        each(&text);
    }

    let status = child.wait()?;
    ensure!(status.success(), "`{line}` failed ({status})");
    Ok(())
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
