//! History expansion: `!!`, `!$`, `!42`, `!kube`, `!!:s/old/new/`, `^old^new` (GNU History, histexpand.c).

use super::session::COMMAND_LIMIT;
use crate::interp::slice::shell_quote;
use crate::limits::Limit;

/// A line after the expansion.
#[derive(Debug, PartialEq, Eq)]
pub struct Expanded {
    pub line: String,
    /// Whether it is only printed, not run (`:p`).
    pub only_prints: bool,
}

/// Replaces the references to earlier lines. Returns `None` if there are none.
///
/// # Errors
/// The message after `bash: `: a line was not found, or a reference is invalid.
pub fn expand(line: &str, history: &[(usize, String)]) -> Result<Option<Expanded>, String> {
    // `^old^new` stands for `!!:s^old^new`.
    let prefix = if line.starts_with('^') { "!!:s" } else { "" };
    let chars: Vec<char> = prefix.chars().chain(line.chars()).collect();
    let mut cursor = Cursor { chars: &chars, at: 0 };
    let (mut out, mut changed, mut only_prints) = (String::new(), false, false);
    let (mut single, mut double) = (false, false);
    while let Some(c) = cursor.peek() {
        match c {
            '\\' if !single => {
                out.push(c);
                cursor.at += 1;
                out.extend(cursor.peek());
                cursor.at += 1;
                continue;
            }
            '\'' if !double => single = !single,
            '"' if !single => double = !double,
            '!' if !single && refers(&chars, cursor.at) => {
                let mut text = cursor.reference(history, &out)?;
                only_prints |= cursor.modify(&mut text)?;
                out.push_str(&text);
                changed = true;
                continue;
            }
            _ => {}
        }
        out.push(c);
        cursor.at += 1;
    }
    Ok(changed.then_some(Expanded { line: out, only_prints }))
}

/// Whether an exclamation mark begins a reference. Those in `$!`, `${!name}` and `[!a]` do not.
fn refers(chars: &[char], at: usize) -> bool {
    let next = chars.get(at + 1).copied().unwrap_or('\n');
    let before = at.checked_sub(1).map(|before| chars[before]);
    !next.is_whitespace()
        && !matches!(next, '=' | '(' | ';' | '&' | '|' | '"')
        && !matches!(before, Some('$' | '{' | '['))
}

/// A position in the typed line.
struct Cursor<'a> {
    chars: &'a [char],
    at: usize,
}

impl Cursor<'_> {
    fn peek(&self) -> Option<char> {
        self.chars.get(self.at).copied()
    }

    fn accept(&mut self, c: char) -> bool {
        let found = self.peek() == Some(c);
        self.at += usize::from(found);
        found
    }

    fn take(&mut self, fits: &dyn Fn(char) -> bool) -> String {
        let text: String = self.chars[self.at..].iter().take_while(|c| fits(**c)).collect();
        self.at += text.chars().count();
        text
    }

    fn number(&mut self) -> usize {
        self.take(&|c| c.is_ascii_digit()).parse().unwrap_or(usize::MAX - 1)
    }

    /// The text from an earlier position up to this one.
    fn since(&self, start: usize) -> String {
        self.chars[start..self.at.min(self.chars.len())].iter().collect::<String>().trim_end().to_owned()
    }

    /// The text for the reference that begins here. `before` is the line up to it, for `!#`.
    fn reference(&mut self, history: &[(usize, String)], before: &str) -> Result<String, String> {
        let start = self.at;
        self.at += 1;
        let line = self.event(history, before).ok_or_else(|| format!("{}: event not found", self.since(start)))?;
        let start = self.at;
        match self.words(&line) {
            None => Ok(line),
            Some(words) => words.ok_or_else(|| format!("{}: bad word specifier", self.since(start))),
        }
    }

    fn event(&mut self, history: &[(usize, String)], before: &str) -> Option<String> {
        let latest =
            |fits: &dyn Fn(&str) -> bool| history.iter().rev().find(|(_, line)| fits(line)).map(|one| one.1.clone());
        match self.peek()? {
            '#' => {
                self.at += 1;
                Some(before.to_owned())
            }
            '!' => {
                self.at += 1;
                latest(&|_| true)
            }
            // The word designators alone refer to the last line.
            '$' | '^' | '*' | ':' => latest(&|_| true),
            '?' => {
                self.at += 1;
                let part = self.take(&|c| !matches!(c, '?' | '\n'));
                self.accept('?');
                latest(&|line| line.contains(&part))
            }
            c if c.is_ascii_digit() || c == '-' && self.chars.get(self.at + 1).is_some_and(char::is_ascii_digit) => {
                let back = self.accept('-');
                let number = self.number();
                let next = history.last().map_or(0, |(last, _)| last + 1);
                let number = if back { next.saturating_sub(number) } else { number };
                history.iter().find(|(own, _)| *own == number).map(|(_, line)| line.clone())
            }
            _ => {
                let prefix = self.take(&|c| !c.is_whitespace() && !":;&|\"'()<>".contains(c));
                latest(&|line| !prefix.is_empty() && line.starts_with(&prefix))
            }
        }
    }

    /// The words of a line that a designator chooses: `:1`, `^`, `$`, `*`, `:2-3`, `:2-`, `:2*`. Returns `None` if there
    /// is no designator here, and `Some(None)` if the line does not have these words.
    fn words(&mut self, line: &str) -> Option<Option<String>> {
        let start = self.at;
        let has_colon = self.accept(':');
        let words = split(line);
        let last = words.len().saturating_sub(1);
        let from = match self.peek() {
            Some('$') => {
                self.at += 1;
                return Some(words.last().map(|word| (*word).to_owned()));
            }
            Some('-') => 0,
            Some('*') => 1,
            Some('^') => {
                self.at += 1;
                1
            }
            Some(c) if has_colon && c.is_ascii_digit() => self.number(),
            _ => {
                self.at = start;
                return None;
            }
        };
        let to = if self.accept('*') {
            last
        } else if !self.accept('-') {
            from
        } else if self.accept('$') {
            last
        } else if self.peek().is_some_and(|c| c.is_ascii_digit()) {
            self.number()
        } else {
            // `2-` leaves out the last word.
            last.saturating_sub(1)
        };
        Some(words.get(from..=to).map(|words| words.join(" ")))
    }

    /// Applies the modifiers that follow, such as `:h`, to a text. Returns whether the line is only printed.
    fn modify(&mut self, text: &mut String) -> Result<bool, String> {
        let mut only_prints = false;
        loop {
            let start = self.at;
            if !self.accept(':') {
                return Ok(only_prints);
            }
            // Each modifier can make the text several times as long.
            if text.len() > COMMAND_LIMIT / self.chars.len() {
                Limit::Command.report();
                return Err("the command is too long".to_owned());
            }
            let all = self.accept('g') || self.accept('a');
            let kind = self.peek().unwrap_or('\n');
            self.at += 1;
            match kind {
                'h' => text.truncate(text.rfind('/').unwrap_or(text.len())),
                't' => drop(text.drain(..text.rfind('/').map_or(0, |at| at + 1))),
                'r' => text.truncate(text.rfind('.').unwrap_or(text.len())),
                'e' => drop(text.drain(..text.rfind('.').unwrap_or(0))),
                'p' => only_prints = true,
                'q' => *text = shell_quote(text),
                's' => {
                    let mark = self.peek().unwrap_or('\n');
                    self.at += 1;
                    let (old, new) = (self.until(mark), self.until(mark));
                    if old.is_empty() || !text.contains(&old) {
                        return Err(format!("{}: substitution failed", self.since(start)));
                    }
                    // `&` stands for the old text.
                    let new = new.replace("\\&", "\0").replace('&', &old).replace('\0', "&");
                    *text = text.replacen(&old, &new, if all { usize::MAX } else { 1 });
                }
                other => return Err(format!("{other}: unrecognized history modifier")),
            }
        }
    }

    /// Reads up to a delimiter, which is consumed, or to the end of the line. A backslash escapes the delimiter.
    fn until(&mut self, mark: char) -> String {
        let mut text = String::new();
        while let Some(c) = self.peek().filter(|c| *c != '\n') {
            self.at += 1;
            if c == mark {
                break;
            }
            text.push(if c == '\\' && self.accept(mark) { mark } else { c });
        }
        text
    }
}

/// Splits a line at its blanks, but not inside quotes.
fn split(line: &str) -> Vec<&str> {
    let mut words: Vec<&str> = Vec::new();
    let mut start: Option<usize> = None;
    let mut quote: Option<char> = None;
    let mut escaped = false;
    for (at, c) in line.char_indices() {
        let literal = escaped;
        escaped = c == '\\' && !literal && quote != Some('\'');
        if c.is_whitespace() && !literal && quote.is_none() {
            words.extend(start.take().map(|start| &line[start..at]));
            continue;
        }
        start.get_or_insert(at);
        if !literal && quote == Some(c) {
            quote = None;
        } else if !literal && quote.is_none() && matches!(c, '\'' | '"') {
            quote = Some(c);
        }
    }
    words.extend(start.map(|start| &line[start..]));
    words
}

#[cfg(test)]
mod tests {
    use super::{Expanded, expand};

    #[track_caller]
    fn check(line: &str, expected: Result<Option<&str>, &str>) {
        let history = [(1, "kubectl get pods"), (2, "ls -l /etc/hosts"), (3, "echo a b")];
        let history = history.map(|(number, line)| (number, line.to_owned()));
        let found = expand(line, &history).map(|found| found.map(|found| found.line));
        assert_eq!(found.as_ref().map(Option::as_deref).map_err(String::as_str), expected, "{line}");
    }

    #[test]
    fn references_stand_for_earlier_lines_and_their_words() {
        check("sudo !!\n", Ok(Some("sudo echo a b\n")));
        check("cat !$ !^ !*\n", Ok(Some("cat b a a b\n")));
        check("!kube -A\n", Ok(Some("kubectl get pods -A\n")));
        check("!2:0 !-2:2\n", Ok(Some("ls /etc/hosts\n")));
        check("vi !?hosts?:$\n", Ok(Some("vi /etc/hosts\n")));
        check("^a^x\n", Ok(Some("echo x b\n")));
        check("!docker\n", Err("!docker: event not found"));
        check("echo $(echo hi!)\n", Err("!: event not found"));
        check("echo \"hello!x\"\n", Err("!x: event not found"));
    }

    #[test]
    fn designators_choose_ranges_and_modifiers_change_them() {
        check("x !!:1-2 !!:0* !!:1- !!:-1\n", Ok(Some("x a b echo a b a echo a\n")));
        check("cd !ls:$:h; vi !ls:$:t\n", Ok(Some("cd /etc; vi hosts\n")));
        check("!!:s/a/x.&/:r !!:s/a/x.&/:e\n", Ok(Some("echo x .a b\n")));
        check("!2:gs#l#L#:q\n", Ok(Some("'Ls -L /etc/hosts'\n")));
        check("^a^x^ c\n", Ok(Some("echo x b c\n")));
        check("^nosuch^x\n", Err(":s^nosuch^x: substitution failed"));
        check("echo !!:9\n", Err(":9: bad word specifier"));
        check("docker run !$:latest\n", Err("l: unrecognized history modifier"));
        let history = [(1, "rm -r /".to_owned())];
        assert_eq!(expand("!r:p\n", &history), Ok(Some(Expanded { line: "rm -r /\n".to_owned(), only_prints: true })));
    }

    #[test]
    fn words_keep_their_quotes() {
        let history = [(1, "cat 'my file' \"a \\\" b\"".to_owned())];
        let line = |typed: &str| expand(typed, &history).map(|found| found.map(|found| found.line));
        assert_eq!(line("ls !^\n"), Ok(Some("ls 'my file'\n".to_owned())));
        assert_eq!(line("ls !$\n"), Ok(Some("ls \"a \\\" b\"\n".to_owned())));
    }

    #[test]
    fn other_exclamation_marks_are_kept() {
        for line in [
            "! true\n",
            "echo hi!\n",
            "[ 1 != 2 ]\n",
            "awk '!seen[$1]++'\n",
            "wait $!\n",
            "echo \"hi!\"\n",
            "echo \\!x\n",
        ] {
            check(line, Ok(None));
        }
        check("echo ${!name} [!a]*\n", Ok(None));
    }
}
