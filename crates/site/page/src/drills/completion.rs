//! Completes the word before the cursor as the shell does, or else with a value from the task. The same words are the
//! chips of a touch screen.

use crate::console::chips::{Chip, offer};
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

/// Why the shell is asked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Wish {
    LongerLine,
    Chips,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Completion {
    latest_id: u64,
    asked: Option<(Line, Wish)>,
    /// The latest line for which the shell has answered, with its words.
    answered: Option<(Line, Vec<String>)>,
    /// The words to choose from, if the latest completion has several.
    pub choices: Vec<String>,
}

impl Completion {
    /// Remembers the line to complete, and returns the id of the request.
    pub fn request(&mut self, line: Line) -> u64 {
        self.ask(line, Wish::LongerLine)
    }

    /// The same for a line that has changed, and needs other chips; `None` if it is empty, so that nobody has to be asked.
    pub fn request_chips(&mut self, line: &Line) -> Option<u64> {
        if line.text.trim().is_empty() {
            (self.asked, self.answered) = (None, None);
            return None;
        }
        Some(self.ask(line.clone(), Wish::Chips))
    }

    fn ask(&mut self, line: Line, wish: Wish) -> u64 {
        self.asked = Some((line, wish));
        self.latest_id += 1;
        self.latest_id
    }

    /// An empty line has a chip for the `tool`.
    pub fn chips(&self, tool: &str, task: &str) -> Vec<Chip> {
        let names: Vec<String> = names(task).map(str::to_owned).collect();
        match &self.answered {
            Some((line, words)) => offer(line, words, &names),
            None => offer(&Line::default(), &[format!("{tool} ")], &names),
        }
    }

    /// The longer line, if there is one. Candidates for an earlier request or another line than `typed` are ignored.
    pub fn finish(&mut self, candidates: Candidates, typed: &Line, task: &str) -> Option<Line> {
        let Candidates { id, mut start, mut words } = candidates;
        let (asked, wish) = self.asked.take_if(|_| id == self.latest_id).filter(|(asked, _)| asked == typed)?;
        self.answered = Some((asked.clone(), words.clone()));
        if wish == Wish::Chips {
            return None;
        }

        if words.is_empty() {
            let head = &asked.text[..asked.cursor];
            start = head.rfind([' ', '=']).map_or(0, |at| at + 1);
            words = names(task).filter(|name| name.starts_with(&head[start..])).map(str::to_owned).collect();
        }

        let common = common_prefix(words.iter().map(String::as_str));
        let longer = (start + common.len() > asked.cursor).then(|| asked.replaced(start, common));
        self.choices = if words.len() > 1 { words } else { Vec::new() };
        longer
    }
}

/// The code in a task.
fn names(task: &str) -> impl Iterator<Item = &str> {
    spans(task).into_iter().filter_map(|span| if let Span::Code(name) = span { Some(name) } else { None })
}
