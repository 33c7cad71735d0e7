//! Tab completion of subcommands, flags, and flag values from a list.

use shell::Candidate;

use super::{Flag, Tool, version};
use crate::print::FORMATS;

/// The completions of the last word. The first word is the program name.
pub fn complete(tool: &Tool, words: &[String]) -> Vec<Candidate> {
    let Some((word, before)) = words.get(1..).and_then(<[String]>::split_last) else { return Vec::new() };
    let found = tool.find(before);
    let flags = found.unparsed();
    let named = |word: &str| flags.spelled(word).filter(|flag| flag.versions.contain(version(&tool.release)));
    let waiting = found.rest.last().and_then(|word| named(word)).filter(|flag| flag.bare.is_none());
    let mut candidates: Vec<Candidate> = if let Some(flag) = waiting {
        values(flag).iter().map(|value| Candidate::word(*value)).collect()
    } else if let Some((flag, _)) = word.split_once('=') {
        named(flag).into_iter().flat_map(values).map(|value| Candidate::word(format!("{flag}={value}"))).collect()
    } else {
        let names = if word.starts_with('-') { found.complete_flag(word) } else { found.complete_command(word) };
        names
            .into_iter()
            .map(|it| Candidate { text: it.text, help: it.help.to_owned(), complete: it.complete })
            .collect()
    };
    candidates.retain(|candidate| candidate.text.starts_with(word.as_str()));
    candidates.sort();
    candidates
}

fn values(flag: &Flag) -> &'static [&'static str] {
    match flag.name {
        "write-out" => &FORMATS,
        "order" => &["ASCEND", "DESCEND"],
        "sort-by" => &["CREATE", "KEY", "MODIFY", "VALUE", "VERSION"],
        "consistency" => &["l", "s"],
        "load" => &["s", "m", "l", "xl"],
        _ => &[],
    }
}
