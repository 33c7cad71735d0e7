//! `answer`: judges one answer to a step of a note, as the page does.

use crate::{output, runs, steps};
use lesson::judge::Reply;
use std::process::ExitCode;

/// `answer FILE STEP COMMANDS [--verbose]`. The exit code is 0 for an answer that is accepted, and 1 otherwise.
pub fn run(words: &[String]) -> Result<ExitCode, String> {
    let operands: Vec<&str> = words.iter().map(String::as_str).filter(|word| *word != "--verbose").collect();
    let [path, id, commands] = operands[..] else {
        return Err("answer: give the file of a note, the ID of a step, and the commands in quotes".to_owned());
    };

    let note = runs::read_note(path)?;
    let ids: Vec<&str> = note.steps().into_iter().map(|step| step.task.id.as_str()).collect();
    let index = ids.iter().position(|other| *other == id);
    let index = index.ok_or_else(|| format!("{path} has no step {id:?}. Its steps are: {}", ids.join(", ")))?;
    let commands = match commands {
        "-" => std::io::read_to_string(std::io::stdin()).map_err(|error| format!("standard input: {error}"))?,
        commands => commands.to_owned(),
    };

    let answered = steps::answer(&note, index, commands.trim_end()).map_err(|problem| format!("{path}:{problem}"))?;
    let is_verbose = operands.len() < words.len();
    let mut report = if is_verbose { answered.output } else { String::new() };

    for reply in answered.replies.iter().filter(|reply| !reply.text().is_empty()) {
        let state = match reply {
            Reply::Open(_) => "open",
            Reply::Wrong(_) => "wrong",
            Reply::Waiting(_) => "waiting",
        };
        report += &format!("{state}: {}\n", reply.text());
    }
    report += &match &answered.refusal {
        Some(reason) => format!("refused: {reason}\n"),
        None if answered.remark.is_empty() => "accepted\n".to_owned(),
        None => format!("remark: {}\naccepted\n", answered.remark),
    };

    output::print(&report)?;
    Ok(if answered.refusal.is_none() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}
