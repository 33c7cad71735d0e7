//! The history of typed lines, for Up, Down and Ctrl-R.

/// The most lines in the history.
const LIMIT: usize = 1_000;

#[derive(Clone, Debug, Default)]
pub struct History {
    lines: Vec<String>,
    /// The index of the displayed line, counted from the oldest; [`Self::end`] for the new line.
    position: usize,
    /// The new line and changed ones by their index, until a line is entered.
    edits: Vec<(usize, String)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Direction {
    Older,
    Newer,
}

/// A line that contains a query, and the byte at which it does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Match {
    pub index: usize,
    pub offset: usize,
}

impl History {
    pub fn of(lines: impl IntoIterator<Item = String>) -> Self {
        let mut history = Self::default();
        lines.into_iter().for_each(|line| _ = history.push(line));
        history
    }

    /// Adds a line, except for empty ones and repetitions. Returns the index of the line after the displayed one.
    pub(super) fn push(&mut self, line: String) -> Option<usize> {
        let mut following = self.position + 1;
        if !line.trim().is_empty() && self.lines.last() != Some(&line) {
            self.lines.push(line);
        }
        if self.lines.len() > LIMIT {
            self.lines.remove(0);
            following -= 1;
        }

        self.edits.clear();
        self.position = self.end();
        (following < self.end()).then_some(following)
    }

    /// Removes the newest entry, and returns it with a line that continues it.
    pub(super) fn take_continued(&mut self, line: &str) -> String {
        self.lines.pop().map_or_else(|| line.to_owned(), |beginning| [&beginning, "\n", line].concat())
    }

    pub(super) fn position(&self) -> usize {
        self.position
    }

    /// The index of the new line.
    pub(super) fn end(&self) -> usize {
        self.lines.len()
    }

    /// A line with its changes.
    pub(super) fn line(&self, index: usize) -> Option<&str> {
        let edited = self.edits.iter().find(|(at, _)| *at == index).map(|(_, text)| text);
        edited.or(self.lines.get(index)).map(String::as_str)
    }

    /// Keeps the `displayed` text, and returns another line; `None` if there is no such other line.
    pub(super) fn go_to(&mut self, index: usize, displayed: &str) -> Option<String> {
        let text = self.line(index).filter(|_| index != self.position)?.to_owned();

        let left = std::mem::replace(&mut self.position, index);
        self.edits.retain(|(at, _)| *at != left);
        self.edits.push((left, displayed.to_owned()));
        Some(text)
    }

    /// The last word of the line `back` lines ago (Alt-.).
    pub fn last_word(&self, back: usize) -> Option<&str> {
        self.lines.iter().rev().filter_map(|line| line.split_whitespace().next_back()).nth(back)
    }

    /// Expands `!!`, `!$`, `!-2` and `!text` like bash; `None` if there is nothing to expand. The error contains the
    /// text that was not found.
    pub fn expanded(&self, line: &str) -> Result<Option<String>, String> {
        let (mut out, mut is_changed, mut is_quoted) = (String::new(), false, false);
        let mut rest = line;
        while let Some(at) = rest.find(['!', '\'', '\\']) {
            out.push_str(&rest[..at]);
            let event = &rest[at + 1..];
            let next = event.chars().next();
            let ends = |c: char| c.is_whitespace() || matches!(c, '"' | '\'' | ';' | '|' | '&' | ')' | '`');
            let length = match (rest.as_bytes()[at], next) {
                (b'\'', _) => {
                    is_quoted = !is_quoted;
                    0
                }
                (b'\\', Some(next)) if !is_quoted => next.len_utf8(),
                (b'!', Some('!' | '$')) if !is_quoted => 1,
                (b'!', Some(next)) if !is_quoted && (super::line::in_word(next) || next == '-') => {
                    event.find(ends).unwrap_or(event.len())
                }
                _ => 0,
            };
            let (event, after) = event.split_at(length);
            if rest.as_bytes()[at] == b'!' && length > 0 {
                let found = match event {
                    "!" => self.lines.last().map(String::as_str),
                    "$" => self.last_word(0),
                    _ => match event.parse::<i64>() {
                        Ok(back @ ..0) => {
                            self.lines.iter().nth_back(back.unsigned_abs() as usize - 1).map(String::as_str)
                        }
                        Ok(number) => {
                            usize::try_from(number - 1).ok().and_then(|at| self.lines.get(at)).map(String::as_str)
                        }
                        Err(_) => self.lines.iter().rev().find(|line| line.starts_with(event)).map(String::as_str),
                    },
                };
                out.push_str(found.ok_or_else(|| format!("bash: !{event}: event not found"))?);
                is_changed = true;
            } else {
                out.push_str(&rest[at..at + 1 + length]);
            }
            rest = after;
        }
        out.push_str(rest);
        Ok(is_changed.then_some(out))
    }

    /// The nearest line that contains `query`, from the displayed one, or from a match whose repetitions are skipped.
    pub(super) fn find(&self, query: &str, direction: Direction, after: Option<Match>) -> Option<Match> {
        let from = after.map_or(self.position, |found| found.index);
        let skipped = after.and_then(|found| self.line(found.index));
        let matching = |index| {
            let line = self.line(index).filter(|line| !query.is_empty() && Some(*line) != skipped)?;
            let offset = if direction == Direction::Older { line.rfind(query) } else { line.find(query) }?;
            Some(Match { index, offset })
        };

        match direction {
            Direction::Older => (0..self.end().min(from + 1)).rev().find_map(matching),
            Direction::Newer => (from..self.end()).find_map(matching),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn history_expansion_inserts_earlier_commands() {
        let history = History::of(["kubectl get pods", "ls /tmp"].map(str::to_owned));
        let check =
            |line: &str, expected: &str| assert_eq!(history.expanded(line), Ok(Some(expected.to_owned())), "{line}");
        check("sudo !!", "sudo ls /tmp");
        check("cd !$ && pwd", "cd /tmp && pwd");
        check("!kub -o wide", "kubectl get pods -o wide");
        check("!-2", "kubectl get pods");
        for plain in ["echo '!!'", "echo hi!", "[ a != b ]", "echo \\!x", "! true", "echo é!"] {
            assert_eq!(history.expanded(plain), Ok(None), "{plain}");
        }
        assert_eq!(history.expanded("!zz"), Err("bash: !zz: event not found".to_owned()));
    }

    #[test]
    fn the_history_is_limited() {
        let history = History::of((0..LIMIT + 5).map(|number| number.to_string()));
        assert_eq!(history.lines.len(), LIMIT);
        assert_eq!(history.lines[0], "5");
    }
}
