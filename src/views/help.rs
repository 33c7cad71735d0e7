//! How a tip and a line word by word look, in the console, in a note and in a drill.

use crate::base::paint::{Node, button, el};
use crate::link::store;
use page::help::{self, Span};
use protocol::help::{Place, Role, Tip, Word};

/// The beginning of the action of a tip's button. The corrected command follows it.
pub const FILL: &str = "fill:";

/// Whether the visitor wants tips.
pub fn tips_are_on() -> bool {
    help::tips_are_on(store::get())
}

/// A tip, with the line of the file that it is about and a button for its command.
pub fn tip(tip: &Tip) -> Node {
    let text = el("p", "tip-text").kid(el("strong", "tip-label").text("Tip ")).kid(sentence("span", &tip.text));

    let excerpt = match &tip.place {
        Some(Place::File { path, line, text }) => {
            let place = if path == "-" { format!("line {line} ") } else { format!("{path}:{line} ") };
            Some(el("p", "tip-excerpt").kid(el("span", "").text(&place)).kid(el("mark", "tip-mark").text(text.trim())))
        }
        _ => None,
    };

    let correction = tip.command.as_ref().map(|command| {
        button("tip-command", &format!("{FILL}{command}"), command)
            .with("aria-label", &format!("Put at the prompt: {command}"))
            .with("translate", "no")
            .with("title", "Puts this command at the prompt, and runs nothing")
    });

    el("div", "tip-card")
        .with("role", "note")
        .with("aria-label", "Tip")
        .kid(text)
        .kids_after(excerpt)
        .kids_after(correction)
}

/// Each word above its meaning, with a list for each line of a script.
pub fn words(words: &[Word]) -> Node {
    let lines = words.chunk_by(|_, next| !next.starts_line);
    el("div", "gloss").kids(lines.map(|line| el("dl", "").kids(line.iter().map(word).collect())).collect())
}

fn word(word: &Word) -> Node {
    let class = match word.role {
        Role::Program => "gloss-program",
        Role::Subcommand => "gloss-subcommand",
        Role::Flag => "gloss-flag",
        Role::Argument => "gloss-argument",
        Role::Shell => "gloss-shell",
        Role::Unknown => "gloss-unknown",
    };
    el("div", class).kid(el("dt", "").with("translate", "no").text(&word.text)).kid(sentence("dd", &word.meaning))
}

fn sentence(tag: &'static str, text: &str) -> Node {
    let node = |span| match span {
        Span::Prose(text) => el("span", "").text(text),
        Span::Code(text) => el("code", "").with("translate", "no").text(text),
    };
    el(tag, "").kids(help::spans(text).into_iter().map(node).collect())
}
