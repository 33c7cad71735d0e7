//! Compiles regular expressions in Go's syntax.

use regex_lite::{Regex, RegexBuilder};

/// Compiles an expression. Go takes some characters literally that `regex-lite` reserves.
///
/// # Errors
/// The reason why it is invalid.
pub fn compile(pattern: &str) -> Result<Regex, regex_lite::Error> {
    let (mut out, mut rest) = (String::new(), pattern);
    // The length of the output at the first member of the current class.
    let mut class = None;
    while let Some(c) = rest.chars().next() {
        let mut length = c.len_utf8();
        let is_count = || {
            let inner = rest[1..].trim_start_matches(|c: char| c.is_ascii_digit() || c == ',');
            rest[1..].starts_with(|c: char| c.is_ascii_digit()) && inner.starts_with('}')
        };
        match (c, class) {
            ('\\', _) if rest[1..].starts_with(['<', '>']) => {
                rest = &rest[1..];
                continue;
            }
            ('\\', _) if rest.starts_with("\\x{") => length = rest.find('}').map_or(1, |at| at + 1),
            ('\\', _) => length += rest[1..].chars().next().map_or(0, char::len_utf8),
            ('[', Some(_)) if rest.starts_with("[:") => length = rest.find(":]").map_or(1, |at| at + 2),
            ('[' | '&' | '~', Some(_)) => out.push('\\'),
            ('[', None) => class = Some(out.len() + if rest.starts_with("[^") { 2 } else { 1 }),
            (']', Some(first)) if out.len() > first => class = None,
            // A dash after a class such as `\w` is no range.
            ('-', Some(_)) if ["\\w", "\\d", "\\s"].iter().any(|set| out.ends_with(set)) => out.push('\\'),
            ('{', None) if !is_count() => out.push('\\'),
            _ => {}
        }
        out.push_str(&rest[..length]);
        rest = &rest[length..];
    }
    RegexBuilder::new(&out).size_limit(1 << 18).build()
}
