//! `kubarium check`: runs the blocks of pages and labs in steps, each file in a new world. Nothing runs on this machine.

mod disk;
mod play;

use crate::{memory, options};
use calendar::micros::SECOND;
use disk::Disk;
use lexopt::{Arg, Parser};
use play::Play;
use provers::output;
use provers::reader::Reader;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use tutorial::scenario::{self, Scenario, Script};
use tutorial::{notes, scripts};
use world::World;

/// The seconds of cluster time that a block can take without `--timeout`, and the most with it.
const TIMEOUT: (u64, u64) = (300, 86_400);

#[derive(Default)]
struct Options {
    world: options::World,
    pages: Vec<PathBuf>,
    setup: Vec<Script>,
    /// In microseconds of world time.
    limit: u64,
    updates: bool,
    is_verbose: bool,
    /// Whether a page also fails for commands that have not run.
    is_strict: bool,
}

/// The result of a page.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Outcome {
    Holds,
    /// No command has run.
    Empty,
    Failed,
}

impl Outcome {
    /// The word that begins the page's last line.
    fn label(self) -> &'static str {
        match self {
            Self::Holds => "ok",
            Self::Empty => "EMPTY",
            Self::Failed => "FAILED",
        }
    }
}

/// `check [CLUSTER] [FILES] [OPTION...] PAGE...`
pub fn run(words: &[String]) -> Result<ExitCode, String> {
    let Some(options) = parse(words).map_err(|error| format!("check: {error}"))? else {
        return output::print(crate::help::CHECK).map(|_| ExitCode::SUCCESS);
    };
    memory::limit(options.world.memory, || {});
    let mut outcomes = Vec::new();
    for page in &options.pages {
        outcomes.push(check(page, &options)?);
    }

    if outcomes.iter().all(|outcome| *outcome == Outcome::Empty) {
        output::print("FAILED  no page has run a command, so nothing was checked\n")?;
        return Ok(ExitCode::FAILURE);
    }
    Ok(ExitCode::from(u8::from(outcomes.contains(&Outcome::Failed))))
}

/// `None` asks for the help.
fn parse(words: &[String]) -> Result<Option<Options>, String> {
    let mut options = Options { limit: TIMEOUT.0 * SECOND, ..Options::default() };
    let mut parser = Parser::from_args(words);
    while let Some(arg) = parser.next().map_err(|error| error.to_string())? {
        match arg {
            Arg::Value(path) => options.pages.push(path.into()),
            Arg::Long("help") | Arg::Short('h') => return Ok(None),
            Arg::Long("update") => options.updates = true,
            Arg::Long("strict") => options.is_strict = true,
            Arg::Long("verbose") => options.is_verbose = true,
            Arg::Long("timeout") => match options::number("timeout", &mut parser)? {
                seconds if (1..=TIMEOUT.1).contains(&seconds) => options.limit = seconds * SECOND,
                _ => return Err(format!("--timeout takes 1 to {} seconds", TIMEOUT.1)),
            },
            Arg::Long("setup") => {
                let path = PathBuf::from(parser.value().map_err(|_| "--setup takes a file")?);
                let failed = |why: String| format!("--setup: {}: {why}", path.display());
                let text = scripts::setup(&lesson::unix_text(&disk::text(&path).map_err(failed)?));
                let file = std::path::absolute(&path).map_err(|error| failed(error.to_string()))?;
                options.setup.push(Script { file: file.display().to_string(), line: 1, text });
            }
            Arg::Long(name) => {
                let name = name.to_owned();
                if !options.world.take(&name, &mut parser)? {
                    return Err(format!("unknown flag --{name}; `kubarium check --help` lists the options"));
                }
            }
            arg => return Err(arg.unexpected().to_string()),
        }
    }
    options.world.prefer_kubernetes();
    options.world.session()?;
    if options.pages.is_empty() { Err("which page or folder?".into()) } else { Ok(Some(options)) }
}

/// Prints what is wrong with a page, and a line with its result.
fn check(given: &Path, options: &Options) -> Result<Outcome, String> {
    let path = if given.is_dir() { given.join(scenario::INDEX) } else { given.to_owned() };
    let (folder, name) = (path.parent().unwrap_or(given), path.file_name().unwrap_or_default().to_string_lossy());
    let refuse = |file: &str, line: usize, what: &str| {
        let message =
            format!("{}:{line}: {what}\nFAILED  {}: it does not open\n", folder.join(file).display(), given.display());
        output::print(&tutorial::compare::plain(&message)).map(|_| Outcome::Failed)
    };
    let text = match disk::text(&path) {
        Ok(text) => text,
        Err(why) => return refuse(&name, 1, &format!("it cannot be read: {why}")),
    };
    let scenario = match scenario::open(&name, &text, &mut Disk(folder)) {
        Ok(scenario) => scenario,
        Err(mistake) => return refuse(&mistake.file, mistake.line, &mistake.what),
    };
    let unmarked = match scenario.format {
        scenario::Format::Killercoda => 0,
        _ => {
            report_outdated(&path, &text)?;
            report_unmarked(&path, &text, options.is_strict)?
        }
    };
    if scenario.world.is_none() && scenario.steps.iter().all(|step| step.actions.is_empty()) {
        let outcome = if options.is_strict { Outcome::Failed } else { Outcome::Empty };
        let result = outcome.label();
        let line = format!("{result:8}{}: nothing has run, because no block is marked as commands\n", given.display());
        return output::print(&line).map(|_| outcome);
    }
    let mut play = Play::new(Reader::new(begin(&scenario, options)?), folder, scenario.format, options);
    if scenario.world.is_none() && !options.world.is_chosen() {
        play.prepare(&Script { file: name.to_string(), line: 1, text: scripts::add_ons() });
    }
    if scenario.format != scenario::Format::Killercoda && uses_k(&scenario) {
        play.prepare(&Script { file: name.to_string(), line: 1, text: scripts::short_kubectl() });
    }
    play.all(&scenario);
    play.count_unmarked(unmarked);
    if !play.updates.is_empty() {
        disk::rewrite(&path, &disk::updated(&text, &play.updates))
            .map_err(|error| format!("{}: {error}", path.display()))?;
    }
    let outcome = match play.failures {
        0 if play.has_run_nothing() => Outcome::Empty,
        0 => Outcome::Holds,
        _ => Outcome::Failed,
    };
    let result = outcome.label();
    output::print(&format!("{}{result:8}{}: {}\n", play.report, given.display(), play.summary()))?;
    options.world.exchange.copy_out(play.reader.world.machine())?;
    Ok(outcome)
}

fn uses_k(scenario: &Scenario) -> bool {
    let mut blocks = scenario.steps.iter().flat_map(|step| &step.actions).map(|action| action.block.text());
    blocks.any(|text| text.split([' ', '\n', '(']).any(|word| word == "k"))
}

/// Reports each command of an older release, wherever the page has it. That alone fails no page.
fn report_outdated(path: &Path, text: &str) -> Result<(), String> {
    for command in notes::Page::read("", text, &notes::Library::default()).commands {
        let Some(outdated) = command.outdated else { continue };
        let first_line = command.text.lines().next().unwrap_or_default();

        let mut report = format!("{}:{}: note: `{first_line}` is outdated\n", path.display(), command.line);
        report += &format!("    tip: {}\n", outdated.reason);
        if let Some(today) = outdated.today {
            report += &format!("    try: {today}\n");
        }
        output::print(&tutorial::compare::plain(&report))?;
    }
    Ok(())
}

/// Reports each block that may be meant as commands, but does not run. Returns their number.
fn report_unmarked(path: &Path, text: &str, is_failure: bool) -> Result<usize, String> {
    const NOTE: &str = "this block has no language, so it is neither run nor compared; if it has commands, put it \
        between ```sh and ```, or else put <!-- kubarium: skip --> above it";

    let lines = tutorial::unmarked_blocks(text);
    let label = if is_failure { "" } else { "note: " };
    for line in &lines {
        output::print(&tutorial::compare::plain(&format!("{}:{line}: {label}{NOTE}\n", path.display())))?;
    }
    Ok(lines.len())
}

fn begin(scenario: &Scenario, options: &Options) -> Result<World, String> {
    let exchange = &options.world.exchange;
    let session = options.world.session()?;

    let mut world = match &scenario.world {
        Some(lab) => World::of_lab(session.seed, lab, &exchange.machines(), Some(world::Kubernetes::kubeadm()))?,
        None => crate::run::begin(&session, &exchange.machines())?,
    };
    exchange
        .input()?
        .iter()
        .try_for_each(|files| world.receive(files))
        .map_err(|reason| format!("--copy: {reason}"))?;
    Ok(world)
}
