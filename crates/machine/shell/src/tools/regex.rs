//! POSIX regular expressions, translated to the Perl syntax of `regex-lite`.

use super::backtrack::Backtracker;
use crate::os::meter::{self, Work};
use regex_lite::RegexBuilder;

/// A compiled regular expression.
pub struct Regex(Engine);

enum Engine {
    Lite(regex_lite::Regex),
    Backtracker(Backtracker),
}

impl Regex {
    /// Compiles a basic regular expression, as in `grep` and `sed`, with the operators `\(`, `\{` and `\|`.
    ///
    /// # Errors
    /// The syntax error.
    pub fn basic(pattern: &str, ignore_case: bool) -> Result<Self, String> {
        Self::posix(&translate(pattern, true)?, ignore_case)
    }

    /// Compiles an extended regular expression, as in `grep -E`, `awk` and `=~`.
    ///
    /// # Errors
    /// The syntax error.
    pub fn extended(pattern: &str, ignore_case: bool) -> Result<Self, String> {
        Self::posix(&translate(pattern, false)?, ignore_case)
    }

    /// In POSIX expressions, a period also matches a newline.
    fn posix(pattern: &str, ignore_case: bool) -> Result<Self, String> {
        Self::build(pattern, ignore_case, true).map_err(posix_error)
    }

    /// Compiles a regular expression in Perl syntax, as in `grep -P` and `jq`.
    ///
    /// # Errors
    /// The syntax error.
    pub fn compile(pattern: &str, ignore_case: bool) -> Result<Self, String> {
        Self::build(pattern, ignore_case, false)
    }

    fn build(pattern: &str, ignore_case: bool, posix: bool) -> Result<Self, String> {
        let mut builder = RegexBuilder::new(pattern);
        builder.dot_matches_new_line(posix).case_insensitive(ignore_case).size_limit(1 << 20);
        match builder.build() {
            Ok(regex) => Ok(Self(Engine::Lite(regex))),
            Err(error) => match Backtracker::new(pattern, ignore_case, posix) {
                Some(regex) => Ok(Self(Engine::Backtracker(regex))),
                None => Err(error.to_string()),
            },
        }
    }

    pub fn is_match(&self, text: &str) -> bool {
        match &self.0 {
            // This is faster than finding where the match ends.
            Engine::Lite(regex) => scan(text, 0, || regex.shortest_match(text), |end| Some(*end)).is_some(),
            Engine::Backtracker(regex) => regex.captures_at(text, 0).is_some(),
        }
    }

    /// The first match that starts at or after a byte offset.
    pub fn find_at(&self, text: &str, start: usize) -> Option<(usize, usize)> {
        match &self.0 {
            Engine::Lite(regex) => scan(text, start, || regex.find_at(text, start), |found| Some(found.end()))
                .map(|found| (found.start(), found.end())),
            Engine::Backtracker(regex) => regex.captures_at(text, start)?[0],
        }
    }

    /// The groups of the first match at or after a byte offset, as byte ranges. Group 0 is the whole match.
    pub fn captures_at(&self, text: &str, start: usize) -> Option<Vec<Option<(usize, usize)>>> {
        let regex = match &self.0 {
            Engine::Lite(regex) => regex,
            Engine::Backtracker(regex) => return regex.captures_at(text, start),
        };
        let found = scan(text, start, || regex.captures_at(text, start), |found| Some(found.get(0)?.end()))?;
        Some(found.iter().map(|group| group.map(|g| (g.start(), g.end()))).collect())
    }

    /// The texts of the groups in the first match.
    pub fn captures(&self, text: &str) -> Option<Vec<Option<String>>> {
        let groups = self.captures_at(text, 0)?;
        Some(groups.into_iter().map(|group| group.map(|(start, end)| text[start..end].to_owned())).collect())
    }

    /// The names of the groups, beginning with group 0.
    pub fn group_names(&self) -> Vec<Option<String>> {
        match &self.0 {
            Engine::Lite(regex) => regex.capture_names().map(|name| name.map(str::to_owned)).collect(),
            Engine::Backtracker(regex) => regex.group_names().to_vec(),
        }
    }
}

/// Runs a search from `start`, and counts the text up to the `end` of its match as work.
fn scan<T>(text: &str, start: usize, search: impl FnOnce() -> Option<T>, end: fn(&T) -> Option<usize>) -> Option<T> {
    if meter::is_exceeded() {
        return None;
    }
    let found = search();
    meter::count(Work::Step, 1);
    meter::count(Work::Scan, found.as_ref().and_then(end).unwrap_or(text.len()).saturating_sub(start));
    found
}

/// Escapes a text, so that the expression matches it literally.
pub fn escape(text: &str) -> String {
    regex_lite::escape(text)
}

fn translate(pattern: &str, basic: bool) -> Result<String, String> {
    let chars: Vec<char> = pattern.chars().collect();
    let mut out = String::with_capacity(pattern.len() + 8);
    let mut at = 0;
    // In a basic expression, `*` at the start of the expression or of a group is a literal star.
    let mut fresh = true;
    while let Some(c) = chars.get(at).copied() {
        at += 1;
        let was_fresh = std::mem::replace(&mut fresh, false);
        match c {
            '\\' => {
                let Some(next) = chars.get(at).copied() else { return Err("Trailing backslash".to_owned()) };
                at += 1;
                match next {
                    '(' | '|' if basic => {
                        out.push(next);
                        fresh = true;
                    }
                    ')' | '{' | '}' | '+' | '?' if basic => out.push(next),
                    '<' | '>' | 'b' => out.push_str("\\b"),
                    'w' | 'W' | 's' | 'S' | 'd' | 'D' | 'B' | 'n' | 't' => out.extend(['\\', next]),
                    '`' => out.push_str("\\A"),
                    '\'' => out.push_str("\\z"),
                    '1'..='9' => {
                        if !closes_group(&out, next) {
                            return Err("Invalid back reference".to_owned());
                        }
                        out.extend(['\\', next]);
                    }
                    next if next.is_ascii_punctuation() => out.extend(['\\', next]),
                    next => out.push(next),
                }
            }
            '[' => at = bracket(&chars, at, &mut out)?,
            '(' | ')' | '|' | '+' | '?' | '{' | '}' if basic => out.extend(['\\', c]),
            '*' if was_fresh => out.push_str("\\*"),
            '^' if basic && !was_fresh => out.push_str("\\^"),
            '^' => {
                out.push('^');
                fresh = true;
            }
            '$' if basic
                && at < chars.len()
                && !chars[at..].starts_with(&['\\', ')'])
                && !chars[at..].starts_with(&['\\', '|']) =>
            {
                out.push_str("\\$");
            }
            '{' if !is_interval(&chars[at..]) => out.push_str("\\{"),
            '}' if !basic && !out_has_open_interval(&out) => out.push_str("\\}"),
            '(' | '|' => {
                out.push(c);
                fresh = true;
            }
            c => out.push(c),
        }
    }
    Ok(out)
}

/// The message of the C library for an error of the engine.
fn posix_error(message: String) -> String {
    let known = [
        ("open group", "Unmatched ( or \\("),
        ("closing ')'", "Unmatched ) or \\)"),
        ("sub-expression", "Invalid preceding regular expression"),
        ("repetition", "Invalid content of \\{\\}"),
        ("range in character class", "Invalid range end"),
    ];
    let found = known.into_iter().find(|(part, _)| message.contains(part));
    found.map_or(message, |(_, text)| text.to_owned())
}

/// Whether the translated expression contains the group to which a back-reference refers.
fn closes_group(out: &str, number: char) -> bool {
    let chars: Vec<char> = out.chars().collect();
    let is_group =
        |at: &usize| chars[*at] == '(' && chars[..*at].iter().rev().take_while(|c| **c == '\\').count() % 2 == 0;
    (0..chars.len()).filter(is_group).count() >= number as usize - '0' as usize
}

fn is_interval(rest: &[char]) -> bool {
    let end = rest.iter().position(|c| *c == '}').unwrap_or(0);
    end > 0 && rest[..end].iter().all(|c| c.is_ascii_digit() || *c == ',') && rest[0].is_ascii_digit()
}

fn out_has_open_interval(out: &str) -> bool {
    let open = out.rfind('{').filter(|at| !out[..*at].ends_with('\\'));
    open.is_some_and(|at| !out[at..].contains('}'))
}

/// Translates a bracket expression whose `[` has been read. A backslash inside it is an ordinary character.
fn bracket(chars: &[char], mut at: usize, out: &mut String) -> Result<usize, String> {
    out.push('[');
    if chars.get(at) == Some(&'^') {
        out.push('^');
        at += 1;
    }
    let first = at;
    loop {
        let Some(c) = chars.get(at).copied() else {
            return Err("Unmatched [, [^, [:, [., or [=".to_owned());
        };
        at += 1;
        match c {
            ']' if at - 1 > first => {
                out.push(']');
                return Ok(at);
            }
            '[' if chars.get(at) == Some(&':') => {
                let end = chars[at..].windows(2).position(|pair| pair == [':', ']']);
                let Some(end) = end else { return Err("Unmatched [, [^, [:, [., or [=".to_owned()) };
                let class: String = chars[at + 1..at + end].iter().collect();
                const CLASSES: &[&str] = &[
                    "alpha", "digit", "alnum", "upper", "lower", "space", "blank", "punct", "xdigit", "cntrl", "print",
                    "graph",
                ];
                if !CLASSES.contains(&class.as_str()) {
                    return Err("Invalid character class name".to_owned());
                }
                out.push_str(&format!("[:{class}:]"));
                at += end + 2;
            }
            // These escapes are common inside brackets, although POSIX does not define them.
            '\\' if matches!(chars.get(at), Some('n' | 't' | 'd' | 'w' | 's')) => {
                out.extend(['\\', chars[at]]);
                at += 1;
            }
            '\\' if matches!(chars.get(at), Some(']' | '/' | '.' | '-' | '"')) && chars[at..].contains(&']') => {
                // `[\]…` contains only a backslash, while `[\/]` contains both characters.
                if chars[at] == ']' {
                    out.push_str("\\\\");
                } else {
                    out.extend(['\\', '\\', '\\', chars[at]]);
                    at += 1;
                }
            }
            '\\' | '[' | ']' | '&' | '~' => out.extend(['\\', c]),
            c => out.push(c),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Regex;

    #[track_caller]
    fn check(pattern: &str, basic: bool, text: &str, expected: Option<&str>) {
        let regex = if basic { Regex::basic(pattern, false) } else { Regex::extended(pattern, false) };
        let found = regex.unwrap().find_at(text, 0).map(|(start, end)| &text[start..end]);
        assert_eq!(found, expected, "{pattern} on {text}");
    }

    #[test]
    fn basic_and_extended_expressions_differ_in_their_operators() {
        check("a+", true, "aa+", Some("a+"));
        check("a\\+", true, "aa+", Some("aa"));
        check("a+", false, "aa+", Some("aa"));
        check("\\(ab\\)*c", true, "ababc", Some("ababc"));
        check("x\\{2\\}", true, "xxx", Some("xx"));
        check("x{2}", true, "xx x{2}", Some("x{2}"));
        check("*a", true, "b*a", Some("*a"));
        check("a^b$c", true, "a^b$c", Some("a^b$c"));
        check("{a}", false, "{a}", Some("{a}"));
        check("[]a]*", true, "]a]b", Some("]a]"));
        check("[[:digit:]]+", false, "ab12", Some("12"));
        check("\\<is\\>", true, "this is", Some("is"));
        check("a.*c", false, "a\nb\nc", Some("a\nb\nc"));
    }
}
