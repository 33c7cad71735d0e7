//! Splits a line of `txn` or `watch -i` into words (etcd: etcdctl/ctlv3/command/util.go, `argify`). A word can be
//! double-quoted with Go's escapes, single-quoted without escapes, or unquoted up to the next blank.

use crate::invocation::{Exit, code};

/// The words of a line by the upstream regular expression `"(?:[^"\\]|\\.)*"|'[^']*'|[^'"\s]\S*[^'"\s]?`. Text that
/// does not match is skipped.
pub fn argify(line: &str) -> Result<Vec<String>, Exit> {
    let mut words = Vec::new();
    let mut rest = line;
    while let Some(first) = rest.chars().next() {
        let taken = match first {
            '"' => double_quoted(rest),
            '\'' => rest[1..].find('\'').map(|end| end + 2),
            c if c.is_ascii_whitespace() => None,
            _ => Some(rest.find(|c: char| c.is_ascii_whitespace()).unwrap_or(rest.len())),
        };
        let Some(length) = taken else {
            rest = &rest[first.len_utf8()..];
            continue;
        };
        let (word, tail) = rest.split_at(length);
        words.push(match first {
            '"' => unquoted(word)?,
            '\'' => word[1..length - 1].to_owned(),
            _ => word.to_owned(),
        });
        rest = tail;
    }
    Ok(words)
}

/// The length of the double-quoted literal at the start of `text`.
fn double_quoted(text: &str) -> Option<usize> {
    let mut escaped = false;
    for (at, c) in text.char_indices().skip(1) {
        match c {
            _ if escaped => escaped = false,
            '\\' => escaped = true,
            '"' => return Some(at + 1),
            _ => {}
        }
    }
    None
}

fn unquoted(literal: &str) -> Result<String, Exit> {
    let bytes = go_compat::unquote(literal).ok_or_else(|| Exit::new(code::INVALID_INPUT, "invalid syntax"))?;
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

#[cfg(test)]
mod tests {
    use super::argify;

    #[track_caller]
    fn check(line: &str, expected: &[&str]) {
        assert_eq!(argify(line).as_deref(), Ok(&expected.iter().map(|s| (*s).to_owned()).collect::<Vec<_>>()[..]));
    }

    #[test]
    fn line_is_split_into_bare_and_quoted_words() {
        check("put a 1", &["put", "a", "1"]);
        check(r#"put "two words" "tab\t""#, &["put", "two words", "tab\t"]);
        check("put 'a \"b' x'y", &["put", "a \"b", "x'y"]);
        check("  get   --prefix  ", &["get", "--prefix"]);
        check(r#"put a """#, &["put", "a", ""]);
        check("", &[]);
    }

    #[test]
    fn unclosed_quote_is_ignored_and_an_invalid_escape_is_rejected() {
        check("put \"open", &["put", "open"]);
        assert!(argify(r#"put "\q""#).is_err());
    }
}
