//! `kubarium replay FILE`: shows what happened in a reported session, and continues it in the console.

mod crash;
mod file;
mod playback;

pub use playback::{Failure, play};

use std::io::{IsTerminal, stdin, stdout};
use std::process::ExitCode;

use lexopt::{Arg, Parser, ValueExt};
use protocol::Session;

use crate::console::{self, Origin, Screen};
use crate::{help, memory, options};
use provers::output;

/// The exit code after a panic in the simulator, which is that of any Rust program that panics.
pub const CRASHED: u8 = 101;

/// `replay [--before N] [--cluster N] [--memory MIB] FILE`
///
/// # Errors
/// If an option is invalid, or the file has no session that this build can open.
pub fn run(words: &[String]) -> Result<ExitCode, String> {
    let mut source = None;
    let mut before = None;
    let mut cluster = None;
    let mut world = options::World::default();

    let mut parser = Parser::from_args(words);
    while let Some(word) = parser.next().map_err(|error| error.to_string())? {
        match word {
            Arg::Long("help") | Arg::Short('h') => return output::print(help::REPLAY).map(|_| ExitCode::SUCCESS),
            Arg::Long("before") => before = Some(options::number("before", &mut parser)?),
            Arg::Long("cluster") => cluster = Some(options::number("cluster", &mut parser)?),
            Arg::Long("memory") => world.memory = Some(options::number("memory", &mut parser)?),
            Arg::Value(word) if source.is_none() => source = Some(word.string().map_err(|error| error.to_string())?),
            other => return Err(format!("replay: {}; `kubarium replay --help` lists the options", other.unexpected())),
        }
    }

    let source =
        source.ok_or("replay: which session? Name its file, its link, or a file with the text of a report.")?;
    let mut session = file::read(&source, cluster).map_err(|reason| format!("replay: {reason}"))?;
    if let Some(number) = before {
        cut_before(&mut session, number)?;
    }

    if stdin().is_terminal() && stdout().is_terminal() {
        return console::talk(Origin::Reported(session), world);
    }

    memory::limit(world.memory, || {});
    let screen = Screen::new();
    match play(session, &world.exchange.machines(), &mut |stream, text| screen.print(stream, text)) {
        Ok(_) => Ok(ExitCode::SUCCESS),
        Err(Failure::Refused(reason)) => Err(reason),
        Err(Failure::Crashed(report)) => {
            output::complain(&report);
            Ok(ExitCode::from(CRASHED))
        }
    }
}

/// Ends the session at the moment of the input with this number, which counts from 1, and without that input.
fn cut_before(session: &mut Session, number: u64) -> Result<(), String> {
    let count = session.log.len();
    let index = usize::try_from(number).ok().and_then(|number| number.checked_sub(1)).filter(|index| *index < count);
    let index = index.ok_or_else(|| format!("replay: there is no input {number}; the session has {count}"))?;

    session.cut(index, session.log[index].at);
    Ok(())
}
