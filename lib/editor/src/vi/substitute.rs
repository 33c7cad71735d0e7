//! `:s` and `:g`.

use super::range::{Range, cut};
use super::{Done, Mode, Vi};
use crate::pattern::{Groups, Pattern, next_char};
use crate::{Files, Place, key};

/// The last `:s`, for repeating it with `:s` alone and `&`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Substitution {
    pattern: String,
    with: String,
    flags: String,
}

/// A substitution that asks for confirmation at each match.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Asking {
    what: Substitution,
    /// The current match: its line, and the byte offsets of its beginning and end.
    line: usize,
    pub at: (usize, usize),
    last: usize,
    made: usize,
}

/// The first and the last line to process.
type Lines = (usize, usize);

/// The number of replaced matches, the number of lines with replacements, and the last such line.
type Replaced = (usize, usize, usize);

impl Vi {
    /// `:[range]s/pattern/text/flags`. Returns the rest of the command line.
    pub(super) fn substitute<'a>(&mut self, range: &Range, text: &'a str) -> Done<&'a str> {
        let separator = text.chars().next().filter(|c| c.is_ascii_punctuation() && !matches!(c, '"' | '|' | '&'));
        let (mut what, rest) = match (separator, self.substituted.clone()) {
            (Some(separator), _) => {
                let (pattern, rest) = cut(&text[1..], separator);
                let (with, rest) = cut(rest.unwrap_or(""), separator);
                let last = self.substituted.as_ref().map_or("", |last| &last.with);
                let with = if with == "~" { last.to_owned() } else { with };
                (Substitution { pattern, with, flags: String::new() }, rest.unwrap_or(""))
            }
            (None, Some(last)) => (Substitution { flags: String::new(), ..last }, text),
            (None, None) => return Err(self.complain("E35: No previous regular expression")),
        };
        let end =
            rest.find(|c: char| !matches!(c, '&' | 'c' | 'e' | 'g' | 'i' | 'I' | 'n' | 'r')).unwrap_or(rest.len());
        let (flags, rest) = rest.split_at(end);
        if let (Some(more), Some(last)) = (flags.strip_prefix('&'), &self.substituted) {
            what.flags = format!("{}{more}", last.flags);
        } else {
            flags.clone_into(&mut what.flags);
        }
        let (mut first, mut last) = range.lines(self.cursor.line);
        let digits = rest.trim_start();
        let end = digits.find(|c: char| !c.is_ascii_digit()).unwrap_or(digits.len());
        if let Ok(count) = digits[..end].parse::<usize>() {
            (first, last) = (last, last.saturating_add(count).saturating_sub(1).min(self.text.last()));
        }
        let rest = digits[end..].trim_start();
        if !rest.is_empty() && !rest.starts_with(['|', '"']) {
            return Err(self.complain(format!("E488: Trailing characters: {rest}")));
        }
        if what.with.starts_with("\\=") {
            return Err(self.complain("E319: Expressions (\\=) are not available here"));
        }
        if !what.pattern.is_empty() {
            self.searched = Some((what.pattern.clone(), true));
        }
        self.substituted = Some(what.clone());
        self.changes = false;
        let pattern = self.pattern_of(&what)?;
        if what.flags.contains('c') {
            let asking = Asking { what, line: first, at: (0, 0), last, made: 0 };
            return self.ask_next(asking, 0).map(|()| rest);
        }
        let lines_before = self.text.len();
        let (made, lines, at) = if pattern.spans_lines {
            self.substitute_over_lines(&pattern, &what, (first, last))
        } else {
            self.substitute_lines(&pattern, &what, (first, last))
        };
        if made == 0 {
            if what.flags.contains('e') || self.is_global {
                return Ok(rest);
            }
            let pattern = self.searched.as_ref().map_or("", |(pattern, _)| pattern).to_owned();
            return Err(self.complain(format!("E486: Pattern not found: {pattern}")));
        }
        self.substitutions += made;
        if what.flags.contains('n') {
            let (es, s) = (if made == 1 { "" } else { "es" }, if lines == 1 { "" } else { "s" });
            self.say(format!("{made} match{es} on {lines} line{s}"));
            return Ok(rest);
        }
        self.report(lines_before);
        if made > 2 {
            self.say(format!("{made} substitutions on {lines} line{}", if lines == 1 { "" } else { "s" }));
        }
        self.move_to(Place::new(at, 0));
        Ok(rest)
    }

    fn pattern_of(&mut self, what: &Substitution) -> Done<Pattern> {
        let case = if what.flags.contains('i') {
            "\\c"
        } else if what.flags.contains('I') {
            "\\C"
        } else {
            ""
        };
        let last = self.searched.as_ref().map_or("", |(pattern, _)| pattern);
        let pattern = if what.pattern.is_empty() { last } else { &what.pattern };
        let pattern = if pattern.is_empty() { String::new() } else { format!("{case}{pattern}") };
        self.pattern(&pattern)
    }

    /// Replaces matches within single lines.
    fn substitute_lines(&mut self, pattern: &Pattern, what: &Substitution, (first, last): Lines) -> Replaced {
        let (mut made, mut lines, mut at, mut line) = (0, 0, first, first);
        let mut last = last.min(self.text.last());
        while line <= last {
            let old = self.text.line(line);
            if let Some((new, count)) = replaced(old, pattern, what) {
                made += count;
                lines += 1;
                let added = new.matches('\n').count();
                if !what.flags.contains('n') && self.text.has_room(new.len()) {
                    self.text.splice(line, 1, new.split('\n').map(str::to_owned));
                    (line, last) = (line + added, last + added);
                }
                at = line;
            }
            line += 1;
        }
        (made, lines, at)
    }

    /// The same for a pattern that contains line breaks: a match has to begin in the range.
    fn substitute_over_lines(&mut self, pattern: &Pattern, what: &Substitution, (first, last): Lines) -> Replaced {
        let whole = self.text.between(Place::new(first, 0), self.text.end()) + "\n";
        let end = (first..=last).map(|line| self.text.line(line).len() + 1).sum::<usize>();
        let all = Substitution { flags: format!("{}g", what.flags), ..what.clone() };
        let Some((mut new, made)) = replaced_until(&whole, pattern, &all, end) else { return (0, 0, first) };
        if !what.flags.contains('n') {
            if new.ends_with('\n') {
                new.pop();
            }
            let count = self.text.len() - first;
            self.text.splice(first, count, new.split('\n').map(str::to_owned));
        }
        (made, made, first)
    }

    /// Finds the next match to ask about.
    fn ask_next(&mut self, mut asking: Asking, mut from: usize) -> Done {
        let pattern = self.pattern_of(&asking.what)?;
        while asking.line <= asking.last.min(self.text.last()) {
            let line = self.text.line(asking.line);
            if from <= line.len()
                && let Some(at) = pattern.find(line, from).and_then(|groups| groups[0])
            {
                asking.at = at;
                self.cursor = Place::new(asking.line, self.text.column(asking.line, at.0));
                self.say(format!("replace with {} (y/n/a/q/l/^E/^Y)?", asking.what.with));
                self.mode = Mode::Confirm(asking);
                return Ok(());
            }
            asking.line += 1;
            from = 0;
        }
        self.mode = Mode::Normal;
        let made = asking.made;
        self.say(format!("{made} substitution{}", if made == 1 { "" } else { "s" }));
        self.keep_inside();
        Ok(())
    }

    pub(super) fn confirm_key(&mut self, key: char) {
        // `a` answers for all following matches.
        while let Mode::Confirm(asking) = std::mem::replace(&mut self.mode, Mode::Normal) {
            self.answer(asking, key);
            if key != 'a' {
                break;
            }
        }
    }

    fn answer(&mut self, mut asking: Asking, key: char) {
        let all = asking.what.flags.contains('g');
        let (start, mut end) = asking.at;
        if matches!(key, 'y' | 'a' | 'l') {
            let once = Substitution { flags: String::new(), ..asking.what.clone() };
            if let Ok(pattern) = self.pattern_of(&once)
                && let Some(groups) = pattern.find(self.text.line(asking.line), start)
            {
                let line = self.text.line(asking.line).to_owned();
                let with = expand(&once.with, &line, &groups);
                end = start + with.len();
                let new = format!("{}{with}{}", &line[..start], &line[asking.at.1..]);
                let breaks = with.matches('\n').count();
                self.text.splice(asking.line, 1, new.split('\n').map(str::to_owned));
                asking.line += breaks;
                asking.last += breaks;
                if breaks > 0 {
                    end = with.rsplit('\n').next().map_or(0, str::len);
                }
                asking.made += 1;
            }
        }
        if start == asking.at.1 {
            end = next_char(self.text.line(asking.line), end);
        }
        let is_over = matches!(key, 'q' | 'l' | key::ESCAPE | '\x03');
        if !matches!(key, 'y' | 'n' | 'a') && !is_over {
            let text = format!("replace with {} (y/n/a/q/l/^E/^Y)?", asking.what.with);
            self.say(text);
            self.mode = Mode::Confirm(asking);
            return;
        }
        if is_over {
            asking.last = 0;
            asking.line = usize::MAX;
        } else if !all {
            asking.line += 1;
            end = 0;
        }
        // The pattern has already been compiled successfully.
        let _ = self.ask_next(asking, end);
    }

    /// `:g/pattern/command` and `:v`.
    pub(super) fn global(&mut self, range: &Range, text: &str, matching: bool, files: &dyn Files) -> Done {
        let Some(separator) = text.chars().next().filter(|c| c.is_ascii_punctuation()) else {
            return Err(self.complain("E148: Regular expression missing from :global"));
        };
        if self.is_global {
            return Err(self.complain("E147: Cannot do :global recursive with a range"));
        }
        let (pattern, command) = cut(&text[1..], separator);
        if !pattern.is_empty() {
            self.searched = Some((pattern.clone(), true));
        }
        let compiled = self.pattern(&pattern)?;
        let (first, last) = if range.0.is_empty() { (0, self.text.last()) } else { range.lines(0) };
        let is_chosen = |line: usize| {
            (first..=last).contains(&line) && compiled.find(self.text.line(line), 0).is_some() == matching
        };
        let chosen: Vec<bool> = (0..self.text.len()).map(is_chosen).collect();
        if !chosen.contains(&true) {
            self.say(match matching {
                true => format!("E486: Pattern not found: {pattern}"),
                false => format!("E538: Pattern found in every line: {pattern}"),
            });
            return Ok(());
        }
        self.text.chosen = chosen;
        let lines = self.text.len();
        let command = command.filter(|command| !command.trim().is_empty()).unwrap_or("p");
        (self.is_global, self.substitutions) = (true, 0);
        let mut from = 0;
        while let Some(next) = self.text.chosen.iter().skip(from).position(|chosen| *chosen) {
            let line = from + next;
            self.text.chosen[line] = false;
            // Most commands do not change the previous lines. One that moves lines up requires a new search from the
            // top.
            from = if command.starts_with('m') { 0 } else { line.saturating_sub(1) };
            self.cursor = Place::new(line, 0);
            if self.ex(command, files).is_err() && self.fuel == 0 {
                break;
            }
        }
        self.text.chosen.clear();
        self.is_global = false;
        self.message.clear();
        self.report(lines);
        if self.substitutions > 2 {
            self.say(format!("{} substitutions", self.substitutions));
        }
        self.keep_inside();
        Ok(())
    }
}

/// A line after the substitution, and the number of replacements in it.
fn replaced(line: &str, pattern: &Pattern, what: &Substitution) -> Option<(String, usize)> {
    replaced_until(line, pattern, what, usize::MAX)
}

fn replaced_until(text: &str, pattern: &Pattern, what: &Substitution, end: usize) -> Option<(String, usize)> {
    let (mut new, mut copied, mut from, mut made) = (String::new(), 0, 0, 0);
    while from <= text.len()
        && let Some(groups) = pattern.find(text, from)
        && let Some((start, stop)) = groups[0].filter(|(start, _)| *start < end)
    {
        new.push_str(&text[copied..start]);
        new.push_str(&expand(&what.with, text, &groups));
        made += 1;
        copied = stop;
        from = if stop > start { stop } else { next_char(text, stop) };
        if !what.flags.contains('g') {
            break;
        }
    }
    new.push_str(&text[copied..]);
    (made > 0).then_some((new, made))
}

/// Expands the replacement for a match (`:help sub-replace-special`).
fn expand(with: &str, line: &str, groups: &Groups) -> String {
    let group = |number: usize| groups.get(number).copied().flatten().map_or("", |(from, to)| &line[from..to]);
    let mut out = String::new();
    // `\u` and `\l` apply to the next character; `\U` and `\L` apply until `\E`.
    let (mut once, mut lasting) = (None, None);
    let mut chars = with.chars();
    while let Some(c) = chars.next() {
        let mut one = [0; 4];
        let text = match c {
            '&' => group(0),
            '\\' => match chars.next() {
                Some(digit @ '0'..='9') => group(digit as usize - '0' as usize),
                Some(case @ ('u' | 'l')) => {
                    once = Some(case == 'u');
                    continue;
                }
                Some(case @ ('U' | 'L')) => {
                    lasting = Some(case == 'U');
                    continue;
                }
                Some('e' | 'E') => {
                    (once, lasting) = (None, None);
                    continue;
                }
                Some('r') => "\n",
                Some('t') => "\t",
                Some('n') => "\0",
                Some(other) => other.encode_utf8(&mut one),
                None => "\\",
            },
            '\r' => "\n",
            other => other.encode_utf8(&mut one),
        };
        for c in text.chars() {
            match once.take().or(lasting) {
                Some(true) => out.extend(c.to_uppercase()),
                Some(false) => out.extend(c.to_lowercase()),
                None => out.push(c),
            }
        }
    }
    out
}
