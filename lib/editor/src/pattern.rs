//! Translates Vim's patterns (`:help pattern`) to `regex-lite`, which has Perl's syntax.

use regex_lite::{Regex, RegexBuilder};

/// The groups of a match as byte ranges; group 0 is the whole match.
pub type Groups = Vec<Option<(usize, usize)>>;

#[derive(Clone, Debug)]
pub struct Pattern {
    regex: Regex,
    /// The group for `\zs` and `\ze`, which counts as the whole match.
    target: Option<usize>,
    /// Whether a match can span lines.
    pub spans_lines: bool,
}

/// Which characters are operators without a backslash.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
enum Magic {
    VeryNo,
    No,
    Yes,
    Very,
}

impl Pattern {
    /// Compiles a pattern in Vim's syntax. With `smart`, a capital letter makes it case-sensitive.
    ///
    /// # Errors
    /// Describes what is wrong with it.
    pub fn vim(text: &str, ignore_case: bool, smart: bool) -> Result<Self, String> {
        let mut made =
            Translation { out: String::new(), magic: Magic::Yes, zs: None, ze: None, case: None, spans: false };
        made.read(&text.chars().collect::<Vec<_>>())?;
        let Translation { mut out, zs, ze, case, spans, .. } = made;
        if zs.is_some() || ze.is_some() {
            let (from, to) = (zs.unwrap_or(0), ze.unwrap_or(out.len()));
            if from > to {
                return Err("E59: \\zs after \\ze".to_owned());
            }
            out.insert(to, ')');
            out.insert_str(from, "(?P<zs>");
        }
        let ignore_case = case.unwrap_or(ignore_case && !(smart && text.contains(char::is_uppercase)));
        Self::perl(&out, ignore_case).map(|pattern| Self { spans_lines: spans, ..pattern })
    }

    /// Compiles an expression in Perl's syntax, which `less` uses for the most part.
    ///
    /// # Errors
    /// Describes what is wrong with it.
    pub fn perl(text: &str, ignore_case: bool) -> Result<Self, String> {
        let built = RegexBuilder::new(text).case_insensitive(ignore_case).multi_line(true).size_limit(1 << 20).build();
        let regex = built.map_err(|error| error.to_string())?;
        let target = regex.capture_names().position(|name| name == Some("zs"));
        Ok(Self { regex, target, spans_lines: false })
    }

    /// Creates a pattern that matches exactly this text.
    pub fn literal(text: &str, ignore_case: bool) -> Result<Self, String> {
        Self::perl(&regex_lite::escape(text), ignore_case)
    }

    /// The first match at or after a byte offset.
    pub fn find(&self, text: &str, from: usize) -> Option<Groups> {
        let found = self.regex.captures_at(text, from)?;
        let mut groups: Groups = found.iter().map(|group| group.map(|group| (group.start(), group.end()))).collect();
        if let Some(target) = self.target {
            let whole = groups.remove(target);
            groups[0] = whole;
        }
        Some(groups)
    }

    /// The ranges of all matches in a line.
    pub fn all(&self, line: &str) -> Vec<(usize, usize)> {
        let (mut found, mut from) = (Vec::new(), 0);
        while from <= line.len()
            && let Some((start, end)) = self.find(line, from).and_then(|groups| groups[0])
        {
            found.push((start, end));
            from = if end > from { end } else { next_char(line, from) };
        }
        found
    }
}

/// The byte offset after the character that begins at `at`.
pub fn next_char(text: &str, at: usize) -> usize {
    at + text.get(at..).and_then(|rest| rest.chars().next()).map_or(1, char::len_utf8)
}

struct Translation {
    out: String,
    magic: Magic,
    zs: Option<usize>,
    ze: Option<usize>,
    case: Option<bool>,
    spans: bool,
}

impl Translation {
    fn read(&mut self, chars: &[char]) -> Result<(), String> {
        let mut at = 0;
        // At the beginning of an expression or a group, `^` matches the beginning of the line, and `*` is literal.
        let mut fresh = true;
        while let Some(&first) = chars.get(at) {
            at += 1;
            let escaped = first == '\\';
            let c = if escaped {
                let Some(&next) = chars.get(at) else { return Err("E71: Invalid character after \\".to_owned()) };
                at += 1;
                next
            } else {
                first
            };
            let was_fresh = std::mem::replace(&mut fresh, false);
            if escaped && (c.is_alphanumeric() || c == '_') {
                fresh = self.class(c, chars, &mut at, was_fresh)?;
                continue;
            }
            let plain = match c {
                '.' | '*' | '[' | '~' => self.magic >= Magic::Yes,
                '^' => self.magic == Magic::Very || was_fresh,
                '$' => self.magic == Magic::Very || ends(&chars[at..]),
                '+' | '?' | '=' | '{' | '(' | ')' | '|' | '<' | '>' | '%' | '&' | '@' => self.magic == Magic::Very,
                _ => escaped,
            };
            if plain == escaped {
                self.literal(c);
                continue;
            }
            match c {
                '*' if was_fresh => self.literal(c),
                '=' => self.out.push('?'),
                '{' => at = self.interval(chars, at),
                '(' | '|' => {
                    self.out.push(c);
                    fresh = true;
                }
                '<' => self.out.push_str("\\b{start}"),
                '>' => self.out.push_str("\\b{end}"),
                '[' => at = self.bracket(chars, at),
                '%' if chars.get(at) == Some(&'(') => {
                    at += 1;
                    self.out.push_str("(?:");
                    fresh = true;
                }
                '%' if chars.get(at) == Some(&'^') => {
                    at += 1;
                    self.out.push_str("\\A");
                }
                '%' if chars.get(at) == Some(&'$') => {
                    at += 1;
                    self.out.push_str("\\z");
                }
                '%' | '&' | '@' | '~' => return Err(format!("E64: \\{c} is not supported here")),
                _ => self.out.push(c),
            }
            fresh |= c == '^' && was_fresh;
        }
        Ok(())
    }

    /// Translates a backslash followed by a letter or a digit.
    fn class(&mut self, c: char, chars: &[char], at: &mut usize, was_fresh: bool) -> Result<bool, String> {
        let set = match c {
            's' => "[ \\t]",
            'S' => "[^ \\t]",
            'd' => "[0-9]",
            'D' => "[^0-9]",
            'w' | 'k' | 'i' => "[0-9A-Za-z_]",
            'W' => "[^0-9A-Za-z_]",
            'a' => "[A-Za-z]",
            'A' => "[^A-Za-z]",
            'l' => "[a-z]",
            'L' => "[^a-z]",
            'u' => "[A-Z]",
            'U' => "[^A-Z]",
            'h' => "[A-Za-z_]",
            'H' => "[^A-Za-z_]",
            'x' => "[0-9A-Fa-f]",
            'X' => "[^0-9A-Fa-f]",
            'f' | 'p' => "[^ \\t]",
            't' => "\\t",
            'r' => "\\r",
            'e' => "\\x1b",
            'n' => {
                self.spans = true;
                "\\n"
            }
            '_' => {
                let next = chars.get(*at).copied();
                *at += 1;
                self.spans = true;
                match next {
                    Some('s') => "\\s",
                    Some('.') => "[\\s\\S]",
                    Some('^') => "^",
                    Some('$') => "$",
                    _ => return Err("E63: Invalid use of \\_".to_owned()),
                }
            }
            'v' | 'm' | 'M' | 'V' | 'c' | 'C' => {
                match c {
                    'v' => self.magic = Magic::Very,
                    'm' => self.magic = Magic::Yes,
                    'M' => self.magic = Magic::No,
                    'V' => self.magic = Magic::VeryNo,
                    c => self.case = Some(c == 'c'),
                }
                return Ok(was_fresh);
            }
            'z' => {
                let next = chars.get(*at).copied();
                *at += 1;
                match next {
                    Some('s') => self.zs = Some(self.out.len()),
                    Some('e') => self.ze = Some(self.out.len()),
                    _ => return Err("E68: Invalid character after \\z".to_owned()),
                }
                return Ok(false);
            }
            '1'..='9' => return Err("E65: Back references are not supported here".to_owned()),
            c => {
                self.literal(c);
                return Ok(false);
            }
        };
        self.out.push_str(set);
        Ok(c == 'n')
    }

    fn literal(&mut self, c: char) {
        self.out.push_str(&regex_lite::escape(c.encode_utf8(&mut [0; 4])));
    }

    /// Translates `\{n,m}`, and `\{-n,m}`, which matches as few as possible.
    fn interval(&mut self, chars: &[char], at: usize) -> usize {
        let length = chars[at..].iter().position(|c| *c == '}').unwrap_or(chars.len() - at);
        let inside: String = chars[at..at + length].iter().filter(|c| **c != '\\').collect();
        let (lazy, inside) = match inside.strip_prefix('-') {
            Some(inside) => ("?", inside),
            None => ("", inside.as_str()),
        };
        match inside.strip_prefix(',') {
            _ if inside.is_empty() => self.out.push('*'),
            Some(most) => self.out.extend(["{0,", most, "}"]),
            None => self.out.extend(["{", inside, "}"]),
        }
        self.out.push_str(lazy);
        at + length + 1
    }

    /// Translates `[…]`; without an end, the bracket is literal.
    fn bracket(&mut self, chars: &[char], start: usize) -> usize {
        let mut out = String::from("[");
        let mut at = start;
        if chars.get(at) == Some(&'^') {
            out.push('^');
            at += 1;
        }
        let first = at;
        loop {
            let Some(&c) = chars.get(at) else {
                self.literal('[');
                return start;
            };
            at += 1;
            match c {
                ']' if at - 1 > first => break,
                '[' if chars.get(at) == Some(&':') => out.push('['),
                ':' if out.ends_with('[') || chars.get(at) == Some(&']') && out.contains("[:") => {
                    out.push(':');
                    if chars.get(at) == Some(&']') && out.matches(':').count().is_multiple_of(2) {
                        out.push(']');
                        at += 1;
                    }
                }
                '\\' if matches!(chars.get(at), Some(']' | '\\' | '-' | '^' | 't' | 'n' | 'r' | 'e')) => {
                    out.push('\\');
                    out.push(if chars[at] == 'e' { '\x1b' } else { chars[at] });
                    at += 1;
                }
                '\\' | '[' | ']' | '&' | '~' => out.extend(['\\', c]),
                c => out.push(c),
            }
        }
        out.push(']');
        self.out.push_str(&out);
        at
    }
}

/// Whether a `$` before `rest` matches the end of a line.
fn ends(rest: &[char]) -> bool {
    matches!(rest, [] | ['\\', ')' | '|' | 'n' | 'z', ..])
}

#[cfg(test)]
mod tests {
    use super::Pattern;

    #[track_caller]
    fn check(pattern: &str, text: &str, expected: Option<&str>) {
        let found = Pattern::vim(pattern, false, false).unwrap().find(text, 0);
        assert_eq!(found.and_then(|groups| groups[0]).map(|(from, to)| &text[from..to]), expected, "{pattern}");
    }

    /// The expected matches were recorded with Vim 9.0.
    #[test]
    fn patterns_mean_what_they_mean_in_vim() {
        check("a\\+", "baac", Some("aa"));
        check("a+", "aa+", Some("a+"));
        check("\\v(a|b)+", "xabc", Some("ab"));
        check("\\(ab\\)\\{2}", "ababab", Some("abab"));
        check("a\\{-1,}", "aaa", Some("a"));
        check("image: \\zs.*", "  image: nginx", Some("nginx"));
        check("foo\\ze:", "foo foo:", Some("foo"));
        check("\\<is\\>", "this is", Some("is"));
        check("a.c", "a.c", Some("a.c"));
        check("\\Va.c", "abc a.c", Some("a.c"));
        check("^*x", "a *x", None);
        check("x^y$z", "x^y$z", Some("x^y$z"));
        check("[[:digit:]]\\+", "ab12", Some("12"));
        check("[^/]*$", "a/b/c", Some("c"));
        check("\\cABC", "abc", Some("abc"));
        check("[x", "a[x", Some("[x"));
    }
}
