//! The words for a text on the page, such as the reply of a task.

use super::{LINES_MAX, count_lines};
use crate::player::Step;
use protocol::help::Tip;

/// The lines of a text that it did not have before. A long addition is cut short.
pub fn news(before: &str, now: &str) -> String {
    let mut known: Vec<&str> = before.lines().map(str::trim).collect();
    let mut added = Vec::new();
    for line in now.lines().map(str::trim).filter(|line| !line.is_empty()) {
        match known.iter().position(|old| *old == line) {
            Some(at) => _ = known.remove(at),
            None => added.push(line),
        }
    }

    if added.len() <= LINES_MAX {
        return added.join("\n");
    }
    let rest = count_lines(added.len() - LINES_MAX, true);
    format!("{}\nThe page has {rest}.", added[..LINES_MAX].join("\n"))
}

/// A sentence without the backticks around its code.
pub fn plain(sentence: &str) -> String {
    sentence.replace('`', "")
}

/// The caption of a step in a player. Its remark is left out, because a time in it can change while you listen.
pub fn step(step: &Step) -> String {
    if step.command.is_empty() { step.spoken() } else { format!("{}\nCommand: {}", step.spoken(), step.command) }
}

/// A tip of the console, with its correction.
pub fn tip(tip: &Tip) -> String {
    let text = plain(&tip.text);
    match &tip.command {
        Some(command) => format!("Tip: {text}\nAlt-Enter types: {command}"),
        None => format!("Tip: {text}"),
    }
}

#[cfg(test)]
mod tests {
    use super::news;

    #[test]
    fn only_new_lines_are_news() {
        assert_eq!(news("Not yet.\n\nA hint", "Done.\n\nA hint\nWhy it works"), "Done.\nWhy it works");
        assert_eq!(news("Done.\nWhy it works", "Done."), "");
    }

    #[test]
    fn a_line_that_comes_again_is_news() {
        assert_eq!(news("OK", "OK\nOK"), "OK");
    }

    #[test]
    fn a_long_addition_ends_with_the_size_of_its_rest() {
        let lines: Vec<String> = (1..=23).map(|number| number.to_string()).collect();
        assert!(news("", &lines.join("\n")).ends_with("\n19\n20\nThe page has 3 more lines."));
    }
}
