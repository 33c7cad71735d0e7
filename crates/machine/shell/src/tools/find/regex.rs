//! The expressions of `find -regex`.

use crate::tools::regex::Regex;

/// The values of `-regextype` for basic expressions. The first two are the default, in which `+` and `?` are operators.
const BASIC: &[&str] = &["findutils-default", "emacs", "ed", "grep", "posix-basic", "posix-minimal-basic", "sed"];
const EXTENDED: &[&str] = &["awk", "egrep", "gnu-awk", "posix-awk", "posix-egrep", "posix-extended"];

/// Checks the value of `-regextype`.
///
/// # Errors
/// If there is no such type.
pub fn check(kind: &str) -> Result<(), String> {
    if BASIC.contains(&kind) || EXTENDED.contains(&kind) {
        return Ok(());
    }
    let valid = format!("{}, {}", BASIC.join(", "), EXTENDED.join(", "));
    Err(format!("Unknown regular expression type '{kind}'; valid types are {valid}"))
}

/// Compiles an expression for the whole path.
///
/// # Errors
/// The syntax error.
pub fn compile(kind: &str, pattern: &str, ignore_case: bool) -> Result<Regex, String> {
    if EXTENDED.contains(&kind) {
        return Regex::extended(&format!("^({pattern})$"), ignore_case);
    }
    let pattern = if BASIC[..2].contains(&kind) { basic(pattern) } else { pattern.to_owned() };
    Regex::basic(&format!("^\\({pattern}\\)$"), ignore_case)
}

/// Translates the default syntax to a basic expression.
fn basic(pattern: &str) -> String {
    let (mut out, mut chars) = (String::new(), pattern.chars());
    while let Some(c) = chars.next() {
        match c {
            '+' | '?' => out.extend(['\\', c]),
            '\\' => match chars.next() {
                Some(literal @ ('+' | '?')) => out.push(literal),
                other => out.extend(std::iter::once('\\').chain(other)),
            },
            '[' => {
                out.push('[');
                let start = out.len();
                for c in chars.by_ref() {
                    out.push(c);
                    // A bracket at the start is an ordinary character.
                    if c == ']' && !matches!(&out[start..], "]" | "^]") {
                        break;
                    }
                }
            }
            c => out.push(c),
        }
    }
    out
}
