//! Substrings, case changes and quoting.

use super::pattern::Pattern;

/// `${text:offset:length}`. Returns `None` if a negative length ends before the offset.
pub fn text(text: &str, offset: i64, length: Option<i64>) -> Option<String> {
    let chars: Vec<char> = text.chars().collect();
    let count = chars.len() as i64;
    let start = if offset < 0 { count + offset } else { offset };
    if start < 0 || start > count {
        return Some(String::new());
    }
    let end = match length {
        None => count,
        Some(length) if length < 0 => count + length,
        Some(length) => start.saturating_add(length).min(count),
    };
    if end < start {
        return None;
    }
    Some(chars[start as usize..end as usize].iter().collect())
}

/// Changes the case of all characters or only the first, if they match a pattern or it is empty.
pub fn change_case(text: &str, upper: bool, all: bool, only: &str) -> String {
    let only = (!only.is_empty()).then(|| Pattern::new(only));
    let mut out = String::with_capacity(text.len());
    for (i, c) in text.chars().enumerate() {
        let changes = (all || i == 0) && only.as_ref().is_none_or(|only| only.matches_chars(&[c]));
        match (upper, changes) {
            (true, true) => out.extend(c.to_uppercase()),
            (false, true) => out.extend(c.to_lowercase()),
            _ => out.push(c),
        }
    }
    out
}

/// Quotes a text so that the shell reads it back unchanged.
pub fn shell_quote(text: &str) -> String {
    format!("'{}'", text.replace('\'', "'\\''"))
}

/// The same, but control characters are readable: `$'a\tb'`.
pub fn readable_quote(text: &str) -> String {
    if text.contains(char::is_control) { protect(text) } else { shell_quote(text) }
}

/// Puts a text in double quotes, as `declare -p` does.
pub fn double_quote(text: &str) -> String {
    if text.contains(char::is_control) {
        return protect(text);
    }
    let text = text.replace('\\', "\\\\").replace('"', "\\\"").replace('$', "\\$").replace('`', "\\`");
    format!("\"{text}\"")
}

/// The shortest quoting that protects a text: none, backslashes, or `$'…'`, as in `printf %q` and `set -x`.
pub fn protect(text: &str) -> String {
    if text.is_empty() {
        return "''".to_owned();
    }
    if text.chars().any(|c| c.is_control()) {
        let mut out = String::from("$'");
        for c in text.chars() {
            match c {
                '\n' => out.push_str("\\n"),
                '\t' => out.push_str("\\t"),
                '\r' => out.push_str("\\r"),
                '\x1b' => out.push_str("\\E"),
                '\'' | '\\' => out.extend(['\\', c]),
                c if c.is_control() => out.push_str(&format!("\\{:03o}", c as u32)),
                c => out.push(c),
            }
        }
        out.push('\'');
        return out;
    }
    let mut out = String::new();
    for (i, c) in text.chars().enumerate() {
        let plain = c.is_alphanumeric() || "_-./:=@%+,".contains(c) || (c == '~' || c == '#') && i > 0;
        if !plain || (c == ',' && text.len() > 1 && text.contains('{')) {
            out.push('\\');
        }
        out.push(c);
    }
    out
}
