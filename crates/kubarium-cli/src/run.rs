//! Runs a script in the console of a fresh world.

use crate::{exchange::Exchange, memory, options};
use calendar::micros::SECOND;
use lexopt::{Arg, Parser, ValueExt};
use machine_api::{Job, Maker};
use protocol::{Session, Setup};
use provers::{kubernetes, output};
use serde::Serialize;
use std::io::{self, BufRead};
use std::process::ExitCode;
use world::{Told, World, WorldSetup};

/// The most world time for a line before it is interrupted, in microseconds. A script that waits forever is a mistake.
const LINE_LIMIT: u64 = 3600 * SECOND;
/// How long the cluster may take to elect a leader before the first line, in microseconds of world time.
const BOOT_LIMIT: u64 = 30 * SECOND;

/// A Kubernetes cluster is idle when only leases were written for this long, in microseconds.
const QUIET: u64 = 3 * SECOND;

/// The exit code of `ssh` when its machine goes away.
const CONNECTION_LOST: u8 = 255;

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
    #[serde(skip_serializing_if = "Vec::is_empty")]
    tips: Vec<Tip>,
}

/// The explanation of a mistake, and perhaps the corrected line.
#[derive(Serialize)]
struct Tip {
    text: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    command: Option<String>,
    /// A line that defines an alias, after which the typed line works.
    #[serde(skip_serializing_if = "Option::is_none")]
    alias: Option<String>,
    /// The sentences of the whole chain of causes.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    causes: Vec<String>,
    /// The slug of the note that teaches this.
    #[serde(skip_serializing_if = "Option::is_none")]
    note: Option<String>,
    /// A question for the search of the site.
    #[serde(skip_serializing_if = "Option::is_none")]
    search: Option<String>,
}

impl From<protocol::help::Tip> for Tip {
    fn from(tip: protocol::help::Tip) -> Self {
        let steps = tip.explanation.into_iter().flat_map(|why| why.steps);
        Self {
            text: tip.text,
            command: tip.command,
            alias: tip.alias,
            causes: steps.map(|step| step.text).collect(),
            note: tip.note,
            search: tip.search,
        }
    }
}

/// The tips for the latest line of the script.
fn tips(world: &World, text: &str, told: &mut Told) -> Vec<Tip> {
    let line = world.typed_lines(0).into_iter().rfind(|line| line.text == text.trim_end_matches('\n'));
    let tips = line.and_then(|line| world.new_tips(line.id, world::Tact::Open, told));
    tips.into_iter().flatten().map(Tip::from).collect()
}

/// `run [WORLD] [--seed N] [--json] FILE`
pub fn run(words: &[String]) -> Result<ExitCode, String> {
    let (mut world, mut json, mut file) = (options::World::default(), false, None);
    let mut parser = Parser::from_args(words);
    while let Some(arg) = parser.next().map_err(|error| format!("run: {error}"))? {
        match arg {
            Arg::Long("json") => json = true,
            Arg::Long("help") | Arg::Short('h') => return output::print(crate::help::USAGE).map(|_| ExitCode::SUCCESS),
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
    memory::limit(world.memory, || {});
    if file == "-" {
        return script(&session, &world.exchange, io::stdin().lock(), json);
    }
    let bytes = std::fs::read(&file).map_err(|error| format!("{file}: {error}"))?;
    script(&session, &world.exchange, &bytes[..], json)
}

/// A command whose processes may still write, and how many bytes of its output and its errors were printed.
struct Started {
    job: Box<dyn Job>,
    printed: [usize; 2],
}

impl Started {
    /// Appends its new output and errors.
    fn collect(&mut self, streams: &mut [Vec<u8>; 2]) {
        for ((all, printed), stream) in
            [self.job.stdout(), self.job.stderr()].iter().zip(&mut self.printed).zip(streams)
        {
            stream.extend(all.get(*printed..).unwrap_or_default());
            *printed = all.len();
        }
    }
}

/// Runs the commands of a script, each as soon as it is read, and prints their output. Returns the code of the last
/// one, as bash does. JSON reports each code, so there, only `exit`, `set -e` and `poweroff` make the script fail.
///
/// # Errors
/// If the script or a file to copy cannot be read, or the output cannot be written.
pub fn script(session: &Session, exchange: &Exchange, script: impl BufRead, json: bool) -> Result<ExitCode, String> {
    let files = exchange.input()?;
    let mut world = begin(session, &exchange.machines())?;
    files.iter().try_for_each(|files| world.receive(files)).map_err(|reason| format!("--copy: {reason}"))?;
    let code = statements(&mut world, script, json)?;
    exchange.copy_out(world.machine())?;
    Ok(code)
}

fn statements(world: &mut World, script: impl BufRead, json: bool) -> Result<ExitCode, String> {
    let login = world.log_in();
    let text = |line: Vec<u8>| String::from_utf8_lossy(line.strip_suffix(b"\r").unwrap_or(&line)).into_owned();
    let mut background: Vec<Started> = Vec::new();
    let mut told = Told::default();
    let mut last_code = ExitCode::SUCCESS;
    for line in (Statements { lines: script.split(b'\n').map(|line| line.map(text)) }) {
        let line = line.map_err(|error| format!("standard input: {error}"))?;
        let job = world.exec(&line, login);
        let code = finish(world, &*job);
        let has_exited = job.has_exited();
        background.push(Started { job, printed: [0, 0] });
        let mut streams = Default::default();
        background.iter_mut().for_each(|started| started.collect(&mut streams));
        background.retain(|started| started.job.is_busy());
        let notices = world.take_console(usize::MAX).into_iter().map(|chunk| chunk.text).collect();
        let tips = json.then(|| tips(world, &line, &mut told));
        let is_read = report(&line, streams, code, notices, tips)?;
        if let Some(node) = world.unpowered_first_node() {
            output::complain(&format!("kubarium: the script ends here, because {node} has no power\n"));
            return Ok(ExitCode::from(CONNECTION_LOST));
        }
        if has_exited || !json {
            last_code = ExitCode::from(code.to_le_bytes()[0]);
        }
        if has_exited || !is_read {
            break;
        }
    }
    Ok(last_code)
}

/// Lets time pass until a command has ended, and returns its exit code.
fn finish(world: &mut World, job: &dyn Job) -> i32 {
    // A command that ends at once must not wait for the next event, of which an empty machine has none.
    world.run_until(world.now());
    world.run_while(world.now() + LINE_LIMIT, &mut || job.code().is_none());
    if job.code().is_none() {
        output::complain("kubarium: interrupting a command that has run for an hour of the cluster's time\n");
        job.signal("INT");
        world.run_while(world.now() + 10_000_000, &mut || job.code().is_none());
    }
    job.code().unwrap_or(130)
}

/// Prints the result of a command; `false` if the reader has closed the pipe. Only JSON has `tips`.
fn report(
    cmd: &str,
    [out, err]: [Vec<u8>; 2],
    code: i32,
    notices: Vec<String>,
    tips: Option<Vec<Tip>>,
) -> Result<bool, String> {
    if let Some(tips) = tips {
        let [stdout, stderr] = [out, err].map(|bytes| String::from_utf8_lossy(&bytes).into_owned());
        let outcome = LineOutcome { cmd, stdout, stderr, code, notices, tips };
        return output::print(&(serde_json::to_string(&outcome).map_err(|error| error.to_string())? + "\n"));
    }
    let is_read = output::print(&out)?;
    output::complain(&err);
    notices.iter().for_each(|notice| output::complain(&format!("kubarium: {notice}\n")));
    Ok(is_read)
}

/// Creates the world of a session and waits until it is ready.
pub fn begin(session: &Session, machines: &Maker) -> Result<World, String> {
    let seed = session.seed;
    Ok(match session.setup {
        Setup::Kubernetes(nodes) => {
            let mut world = kubernetes::of_nodes_on(seed, nodes, session.etcd_release(), machines);
            world.wait_until_quiet(QUIET, 4 * BOOT_LIMIT);
            world
        }
        Setup::AtWork(nodes) => kubernetes::at_work(seed, nodes)?,
        Setup::Serving(nodes) => kubernetes::serving(seed, nodes)?,
        Setup::BareNodes(nodes) => kubernetes::bare_nodes(seed, nodes, session.etcd_release(), machines),
        setup => {
            let mut world = World::new(seed, &WorldSetup::of_session(session), machines);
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
        let mut open = shell::Statement::default();
        for line in &mut self.lines {
            let line = match line {
                Ok(line) => line,
                Err(error) => return Some(Err(error)),
            };
            if open.is_empty() && (line.trim().is_empty() || line.trim_start().starts_with('#')) {
                continue;
            }
            if let Some(command) = open.push(&line) {
                return Some(Ok(command));
            }
        }
        open.take().map(Ok)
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
        check("a |\nb &&\nc\nd", &["a |\nb &&\nc", "d"]);
        check("f() {\na\ncat <<E\n}\nE\n}\nb", &["f() {\na\ncat <<E\n}\nE\n}", "b"]);
        check("echo 'open", &["echo 'open"]);
    }
}
