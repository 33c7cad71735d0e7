//! Completes the word before the cursor as the shell does, or else with a value from the task.

use crate::console::line::{Line, common_prefix};
use crate::help::{Span, spans};

/// What the world's shell offers for a line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Candidates {
    /// The id of the request.
    pub id: u64,
    /// The byte at which the word to complete begins.
    pub start: usize,
    pub words: Vec<String>,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Completion {
    latest_id: u64,
    asked: Option<Line>,
    /// The words to choose from, if the latest completion has several.
    pub choices: Vec<String>,
}

impl Completion {
    /// Remembers the line to complete, and returns the id of the request.
    pub fn request(&mut self, line: Line) -> u64 {
        self.asked = Some(line);
        self.latest_id += 1;
        self.latest_id
    }

    /// The longer line, if there is one. Candidates for an earlier request or another line than `typed` are ignored.
    pub fn finish(&mut self, candidates: Candidates, typed: &Line, task: &str) -> Option<Line> {
        let Candidates { id, mut start, mut words } = candidates;
        let asked = self.asked.take_if(|_| id == self.latest_id).filter(|asked| asked == typed)?;

        if words.is_empty() {
            let head = &asked.text[..asked.cursor];
            start = head.rfind([' ', '=']).map_or(0, |at| at + 1);
            let value = |span| match span {
                Span::Code(value) if value.starts_with(&head[start..]) => Some(value.to_owned()),
                _ => None,
            };
            words = spans(task).into_iter().filter_map(value).collect();
        }

        let common = common_prefix(words.iter().map(String::as_str));
        let longer = (start + common.len() > asked.cursor).then(|| asked.replaced(start, common));
        self.choices = if words.len() > 1 { words } else { Vec::new() };
        longer
    }
}
