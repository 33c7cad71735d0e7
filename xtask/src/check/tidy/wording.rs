//! Words and spellings to avoid in notes, labs and docs.

use super::{read, short_path, sources};
use anyhow::Result;

/// Words to avoid, with their replacements. Only those that are wrong everywhere: false alarms would make people ignore
/// the rule.
const INSTEAD: [(&str, &str); 16] = [
    ("anew", "again"),
    ("can not", "cannot"),
    ("e.g.", "for example"),
    ("for ever", "forever"),
    ("i.e.", "that is"),
    ("in order to", "to"),
    ("in vain", "without success"),
    ("is told by", "is set by"),
    ("its like", "a similar one"),
    ("mend", "fix"),
    ("mends", "fixes"),
    ("of late", "recently"),
    ("shall", "should"),
    ("the the", "the"),
    ("utilize", "use"),
    ("whoever", "if you"),
];

/// Common British spellings, with the American ones that the Kubernetes documentation and API use.
const AMERICAN: [(&str, &str); 16] = [
    ("behaviour", "behavior"),
    ("behaviours", "behaviors"),
    ("cancelled", "canceled"),
    ("centre", "center"),
    ("colour", "color"),
    ("colours", "colors"),
    ("grey", "gray"),
    ("labelled", "labeled"),
    ("licence", "license"),
    ("licences", "licenses"),
    ("misspelt", "misspelled"),
    ("neighbour", "neighbor"),
    ("neighbours", "neighbors"),
    ("practise", "practice"),
    ("practising", "practicing"),
    ("recognise", "recognize"),
];

/// The folders to which the rule applies, besides the documents at the top.
const READ: [&str; 2] = ["content/", "docs/"];

pub fn plain() -> Result<Vec<String>> {
    let mut all = Vec::new();
    for path in sources(&["md"])? {
        let name = short_path(&path);
        if !name.contains('/') || READ.iter().any(|begin| name.starts_with(begin)) {
            let found = in_text(&read(&path)?).into_iter();
            all.extend(found.map(|(line, words, better)| format!("{name}:{line}: write `{better}`, not `{words}`")));
        }
    }
    Ok(all)
}

/// The lines with such words, outside of code, and their replacements.
fn in_text(text: &str) -> Vec<(usize, &'static str, &'static str)> {
    let mut fenced = false;
    let mut found = Vec::new();
    for (number, line) in (1..).zip(text.lines()) {
        let is_fence = line.trim_start().starts_with("```");
        fenced ^= is_fence;
        if !fenced && !is_fence {
            let prose: String = line.split('`').step_by(2).collect::<Vec<_>>().join("`").to_lowercase();
            let offending = INSTEAD.into_iter().chain(AMERICAN).filter(|(words, _)| has(&prose, words));
            found.extend(offending.map(|(words, better)| (number, words, better)));
        }
    }
    found
}

/// Whether a text contains these words as whole words.
fn has(text: &str, words: &str) -> bool {
    let ends = |c: Option<char>| c.is_none_or(|c| !c.is_alphanumeric());
    text.match_indices(words)
        .any(|(at, _)| ends(text[..at].chars().next_back()) && ends(text[at + words.len()..].chars().next()))
}

#[cfg(test)]
mod tests {
    use super::in_text;

    #[test]
    fn only_whole_words_in_prose_are_found() {
        let text =
            "It is made Anew.\n```sh\nanew\n```\nRun `anew`, recommend it.\nIn order to try it, you shall wait.\n";
        let found: Vec<_> = in_text(text).into_iter().map(|(line, words, _)| (line, words)).collect();
        assert_eq!(found, [(1, "anew"), (6, "in order to"), (6, "shall")]);
    }

    #[test]
    fn british_spelling_is_only_allowed_in_code() {
        assert_eq!(in_text("Its `Behaviour` sets the color.\nColours differ."), [(2, "colours", "colors")]);
    }
}
