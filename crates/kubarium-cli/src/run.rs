//! Runs a script in the console of a fresh world.

use crate::{kubernetes, options, output};
use lexopt::{Arg, Parser, ValueExt};
use protocol::{Session, Setup};
use serde::Serialize;
use std::io;
use world::{World, WorldSetup};

/// The most world time for a line before it is interrupted, in microseconds. A script that waits forever is a mistake.
const LINE_LIMIT: u64 = 3600 * 1_000_000;
/// How long the cluster may take to elect a leader before the first line, in microseconds of world time.
const BOOT_LIMIT: u64 = 30_000_000;

/// A Kubernetes cluster is idle when only leases were written for this long, in microseconds.
const QUIET: u64 = 3_000_000;

/// The result of a line, for `--json`.
#[derive(Serialize)]
struct LineOutcome<'a> {
    cmd: &'a str,
    stdout: String,
    stderr: String,
    code: i32,
    /// What the line has met that is not simulated.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    notices: Vec<String>,
}

/// `run [WORLD] [--seed N] [--json] FILE`
pub fn run(words: &[String]) -> Result<(), String> {
    let (mut world, mut json, mut file) = (options::World::default(), false, None);
    let mut parser = Parser::from_args(words);
    while let Some(arg) = parser.next().map_err(|error| format!("run: {error}"))? {
        match arg {
            Arg::Long("json") => json = true,
            Arg::Long("help") | Arg::Short('h') => return output::print(crate::help::USAGE).map(drop),
            Arg::Value(path) => file = Some(path.string().map_err(|error| format!("run: {error}"))?),
            Arg::Long(name) => {
                let name = name.to_owned();
                if !world.take(&name, &mut parser).map_err(|error| format!("run: {error}"))? {
                    return Err(format!("run: unknown flag --{name}; `kubarium --help` lists the options"));
                }
            }
            arg => return Err(format!("run: {}", arg.unexpected())),
        }
    }
    let session = world.session().map_err(|error| format!("run: {error}"))?;
    let file = file.ok_or("run: which file? `-` is standard input")?;
    if file == "-" {
        return script(&session, io::stdin().lines(), json);
    }
    let text = std::fs::read_to_string(&file).map_err(|error| format!("{file}: {error}"))?;
    script(&session, text.lines().map(|line| Ok(line.to_owned())), json)
}

/// Runs the lines of a script, each as soon as it is read, and prints their output.
///
/// # Errors
/// If the script cannot be read or its output cannot be written.
pub fn script(session: &Session, lines: impl Iterator<Item = io::Result<String>>, json: bool) -> Result<(), String> {
    let mut world = begin(session)?;
    let login = world.log_in();
    for line in (Statements { lines }) {
        let line = line.map_err(|error| format!("standard input: {error}"))?;
        let job = world.exec(&line, login);
        let until = world.now() + LINE_LIMIT;
        world.run_while(until, &mut || job.code().is_none());
        if job.code().is_none() {
            output::complain("kubarium: interrupting a command that has run for an hour of the cluster's time\n");
            job.signal("INT");
            let until = world.now() + 10_000_000;
            world.run_while(until, &mut || job.code().is_none());
        }
        let outcome = LineOutcome {
            cmd: &line,
            stdout: String::from_utf8_lossy(&job.stdout()).into_owned(),
            stderr: String::from_utf8_lossy(&job.stderr()).into_owned(),
            code: job.code().unwrap_or(130),
            notices: world.take_console(usize::MAX).into_iter().map(|chunk| chunk.text).collect(),
        };
        let is_read = if json {
            output::print(&(serde_json::to_string(&outcome).map_err(|error| error.to_string())? + "\n"))?
        } else {
            let is_read = output::print(&outcome.stdout)?;
            output::complain(&outcome.stderr);
            outcome.notices.iter().for_each(|notice| output::complain(&format!("kubarium: {notice}\n")));
            is_read
        };
        if !is_read {
            break;
        }
    }
    Ok(())
}

/// Creates the world of a session and waits until it is ready.
fn begin(session: &Session) -> Result<World, String> {
    let seed = session.seed;
    Ok(match session.setup {
        Setup::Kubernetes(nodes) => {
            let mut world = kubernetes::of_nodes(seed, nodes);
            world.wait_until_quiet(QUIET, 4 * BOOT_LIMIT);
            world
        }
        Setup::AtWork(nodes) => kubernetes::at_work(seed, nodes)?,
        Setup::BareNodes(nodes) => kubernetes::bare_nodes(seed, nodes),
        setup => {
            let mut world = World::new(seed, &WorldSetup::of_session(session), &machine::maker());
            if setup != Setup::Bare {
                world.wait_until_settled(BOOT_LIMIT);
            }
            world
        }
    })
}

/// Reads the lines of a script. Lines that belong together (a heredoc, a loop, an open quote) are joined. Blank lines
/// and comments are skipped.
struct Statements<L> {
    lines: L,
}

impl<L: Iterator<Item = io::Result<String>>> Iterator for Statements<L> {
    type Item = io::Result<String>;

    fn next(&mut self) -> Option<Self::Item> {
        let mut open = String::new();
        for line in &mut self.lines {
            let line = match line {
                Ok(line) => line,
                Err(error) => return Some(Err(error)),
            };
            if open.is_empty() && (line.trim().is_empty() || line.trim_start().starts_with('#')) {
                continue;
            }
            if !open.is_empty() {
                open.push('\n');
            }
            open.push_str(&line);
            if shell::is_complete(&open) {
                return Some(Ok(open));
            }
        }
        (!open.is_empty()).then_some(Ok(open))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(script: &str, expected: &[&str]) {
        let lines = script.lines().map(|line| Ok(line.to_owned()));
        let found: Vec<String> = Statements { lines }.map(|line| line.expect("text")).collect();
        assert_eq!(found, expected, "{script:?}");
    }

    #[test]
    fn multi_line_command_is_one_statement() {
        check("a\n\n# note\nb | c\n", &["a", "b | c"]);
        check("for i in 1 2\ndo echo $i\ndone\nb", &["for i in 1 2\ndo echo $i\ndone", "b"]);
        check("cat <<E\nx\nE\nb", &["cat <<E\nx\nE", "b"]);
        check("echo 'a\nb'", &["echo 'a\nb'"]);
        check("echo 'open", &["echo 'open"]);
    }
}
