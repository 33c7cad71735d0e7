//! Tab completion for tools that declare their options in a [`Spec`].

use shell::options::{Spec, Support};
use shell::{Candidate, Files};

/// What the last word of an unfinished command line is.
#[derive(Debug, PartialEq, Eq)]
pub enum Position<'a> {
    Option,
    /// The value of this option.
    Value(&'a str),
    /// An operand after these.
    Operand(Vec<&'a str>),
}

/// The unfinished word and its position. `words` begin with the tool's name.
pub fn position<'a>(spec: &Spec, words: &'a [String]) -> (&'a str, Position<'a>) {
    let [_, finished @ .., word] = words else { return ("", Position::Operand(Vec::new())) };
    if word.starts_with('-') {
        return (word, Position::Option);
    }

    let mut operands = Vec::new();
    let mut awaiting_value = None;
    for argument in finished {
        if let Some(letters) = argument.strip_prefix('-') {
            // In `-xeu`, the last letter takes the value.
            let declared = |letter| spec.find(&format!("-{letter}"));
            let combined = || letters.chars().try_fold(None, |_, letter| declared(letter).map(Some))?;
            let option = spec.find(argument).or_else(combined);
            awaiting_value = option.filter(|option| option.has_value()).and_then(|option| option.names().last());
        } else if awaiting_value.take().is_none() {
            operands.push(argument.as_str());
        }
    }
    (word, awaiting_value.map_or(Position::Operand(operands), Position::Value))
}

/// The names that begin with `prefix`.
pub fn matching<S: AsRef<str>>(names: impl IntoIterator<Item = S>, prefix: &str) -> Vec<Candidate> {
    let found = names.into_iter().filter(|name| name.as_ref().starts_with(prefix));
    found.map(|name| Candidate::word(name.as_ref())).collect()
}

/// The simulated options that begin with `prefix`.
pub fn options(spec: &Spec, prefix: &str) -> Vec<Candidate> {
    let simulated = spec.options().filter(|option| option.support != Support::Unsupported);
    matching(simulated.flat_map(|option| option.names()), prefix)
}

/// Completes the last word as `[USER@]HOST` from `/etc/hosts` (bash-completion: `_known_hosts`).
pub fn hosts(words: &[String], files: &Files) -> Vec<Candidate> {
    let Some(word) = words.last() else { return Vec::new() };
    let user = &word[..word.rfind('@').map_or(0, |at| at + 1)];
    matching(crate::resolver::hosts(files).into_iter().map(|(name, _)| format!("{user}{name}")), word)
}
