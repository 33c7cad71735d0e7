//! The history of typed lines, for Up, Down and Ctrl-R.

/// The most lines in the history.
const LIMIT: usize = 1_000;

#[derive(Clone, Debug, Default)]
pub struct History {
    lines: Vec<String>,
    /// The index of the displayed line, counted from the oldest; `None` for the line being typed.
    at: Option<usize>,
    /// The text that was being typed before the history was opened.
    draft: String,
}

impl History {
    pub fn of(lines: impl IntoIterator<Item = String>) -> Self {
        let mut history = Self::default();
        lines.into_iter().for_each(|line| history.push(line));
        history
    }

    /// Adds a line, except for empty ones and repetitions.
    pub fn push(&mut self, line: String) {
        self.at = None;
        self.draft.clear();
        if line.trim().is_empty() || self.lines.last() == Some(&line) {
            return;
        }
        if self.lines.len() == LIMIT {
            self.lines.remove(0);
        }
        self.lines.push(line);
    }

    /// Up: returns the previous line. `typed` is the current input.
    pub fn older(&mut self, typed: &str) -> Option<String> {
        let before = match self.at {
            None => {
                self.draft = typed.to_owned();
                self.lines.len()
            }
            Some(at) => at,
        };
        let at = before.checked_sub(1)?;
        self.at = Some(at);
        self.lines.get(at).cloned()
    }

    /// Down: returns the next line, and finally the text that was being typed.
    pub fn newer(&mut self) -> Option<String> {
        let at = self.at? + 1;
        if let Some(line) = self.lines.get(at) {
            self.at = Some(at);
            Some(line.clone())
        } else {
            self.at = None;
            Some(std::mem::take(&mut self.draft))
        }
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
                (b'!', Some(next)) if !is_quoted && (super::editing::in_word(next) || next == '-') => {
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

    /// Ctrl-R: the newest line that contains `query`, after skipping `skip` matches.
    pub fn find(&self, query: &str, skip: usize) -> Option<&str> {
        if query.is_empty() {
            return None;
        }
        self.lines.iter().rev().filter(|line| line.contains(query)).nth(skip).map(String::as_str)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn history() -> History {
        History::of(["one", "two", "two", "", "three"].map(str::to_owned))
    }

    #[test]
    fn up_and_down_move_through_the_history_and_back_to_the_draft() {
        let mut history = history();
        assert_eq!(history.older("dra").as_deref(), Some("three"));
        assert_eq!(history.older("").as_deref(), Some("two"));
        assert_eq!(history.older("").as_deref(), Some("one"));
        assert_eq!(history.older(""), None);
        assert_eq!(history.newer().as_deref(), Some("two"));
        assert_eq!(history.newer().as_deref(), Some("three"));
        assert_eq!(history.newer().as_deref(), Some("dra"));
        assert_eq!(history.newer(), None);
    }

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
    fn the_search_starts_with_the_latest_command() {
        let history = history();
        assert_eq!(history.find("t", 0), Some("three"));
        assert_eq!(history.find("t", 1), Some("two"));
        assert_eq!(history.find("t", 2), None);
        assert_eq!(history.find("", 0), None);
    }

    #[test]
    fn the_history_is_limited() {
        let history = History::of((0..LIMIT + 5).map(|number| number.to_string()));
        assert_eq!(history.lines.len(), LIMIT);
        assert_eq!(history.lines[0], "5");
    }
}
