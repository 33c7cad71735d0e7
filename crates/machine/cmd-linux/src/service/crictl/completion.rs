//! Tab completion of commands, options, and the IDs in this node's runtime.

use super::line::{COMMANDS, GLOBAL};
use machine_api::Named;
use program::Environment;
use program::completion::{Position, matching, options, position};
use shell::Candidate;

pub fn complete(words: &[String], environment: &Environment) -> Vec<Candidate> {
    let finished = &words[..words.len().saturating_sub(1)];
    let command = finished.iter().enumerate().find_map(|(at, word)| {
        let (_, spec) = COMMANDS.iter().find(|(names, _)| names.contains(&word.as_str()))?;
        Some((at, spec))
    });
    let (start, spec) = command.unwrap_or((0, &GLOBAL));

    let (word, position) = position(spec, &words[start..]);
    let kind = match (position, command.map(|_| words[start].as_str())) {
        (Position::Option, _) => return options(spec, word),
        (Position::Operand(earlier), None) if earlier.is_empty() => {
            return matching(COMMANDS.iter().flat_map(|(names, _)| *names).chain(&["version"]), word);
        }
        (Position::Operand(earlier), Some("exec" | "logs" | "stats")) if earlier.is_empty() => Named::CRI_CONTAINERS,
        (Position::Operand(_), Some("inspect" | "rm" | "stop")) => Named::CRI_CONTAINERS,
        (Position::Operand(_), Some("inspectp" | "rmp" | "stopp")) | (Position::Value("--pod"), _) => {
            Named::CRI_SANDBOXES
        }
        (Position::Operand(_), Some("inspecti" | "rmi")) => Named::CRI_IMAGES,
        _ => return Vec::new(),
    };

    let Some(node) = &environment.node else { return Vec::new() };
    vec![Candidate::word(Named { kind, namespace: &node.name(), lead: "", begin: word }.text())]
}
