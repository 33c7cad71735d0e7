//! The lexer for expressions.

/// A token.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Token {
    Name(String),
    Int(i64),
    Uint(u64),
    Double(f64),
    Text(String),
    Bytes(String),
    /// An operator or a bracket.
    Sign(&'static str),
    End,
}

const SIGNS: [&str; 26] = [
    "&&", "||", "==", "!=", "<=", ">=", "[?", ".?", "<", ">", "+", "-", "*", "/", "%", "!", "?", ":", ".", ",", "(",
    ")", "[", "]", "{", "}",
];

impl Token {
    /// The token as shown in errors.
    pub(super) fn show(&self) -> String {
        match self {
            Self::Name(name) => name.clone(),
            Self::Int(number) => number.to_string(),
            Self::Uint(number) => format!("{number}u"),
            Self::Double(number) => number.to_string(),
            Self::Text(text) | Self::Bytes(text) => format!("{text:?}"),
            Self::Sign(sign) => (*sign).to_owned(),
            Self::End => "<EOF>".to_owned(),
        }
    }
}

/// Splits an expression into tokens, each with its byte offset.
///
/// # Errors
/// The first invalid token with its offset.
pub(super) fn words(text: &str) -> Result<Vec<(Token, usize)>, (String, usize)> {
    let mut rest = text;
    let mut found = Vec::new();
    loop {
        rest = rest.trim_start();
        if let Some(comment) = rest.strip_prefix("//") {
            rest = comment.split_once('\n').map_or("", |(_, after)| after);
            continue;
        }
        let Some(first) = rest.chars().next() else { break };
        let at = text.len() - rest.len();
        let here = |why: String| (why, at);
        let (token, after) = if first.is_ascii_digit() || starts_fraction(rest) {
            number(rest).map_err(here)?
        } else if let Some(string) = string(rest) {
            string.map_err(here)?
        } else if first.is_alphabetic() || first == '_' {
            let end = rest.find(|c: char| !c.is_alphanumeric() && c != '_').unwrap_or(rest.len());
            (Token::Name(rest[..end].to_owned()), &rest[end..])
        } else if let Some(sign) = SIGNS.iter().find(|sign| rest.starts_with(**sign)) {
            (Token::Sign(sign), &rest[sign.len()..])
        } else {
            return Err(here(format!("Syntax error: token recognition error at: '{first}'")));
        };
        found.push((token, at));
        rest = after;
    }
    found.push((Token::End, text.len()));
    Ok(found)
}

fn starts_fraction(text: &str) -> bool {
    text.strip_prefix('.').is_some_and(|rest| rest.starts_with(|c: char| c.is_ascii_digit()))
}

fn number(text: &str) -> Result<(Token, &str), String> {
    let wrong = |text: &str| format!("Syntax error: invalid int literal '{text}'");
    if let Some(rest) = text.strip_prefix("0x") {
        let end = rest.find(|c: char| !c.is_ascii_hexdigit()).unwrap_or(rest.len());
        let value = i64::from_str_radix(&rest[..end], 16).map_err(|_| wrong(&text[..end + 2]))?;
        return Ok((Token::Int(value), &rest[end..]));
    }
    let mut end = 0;
    let mut is_double = false;
    let letters = text.as_bytes();
    while let Some(letter) = letters.get(end) {
        let next_is_digit = letters.get(end + 1).is_some_and(u8::is_ascii_digit);
        match letter {
            b'0'..=b'9' => {}
            b'.' if next_is_digit && !is_double => is_double = true,
            b'e' | b'E' if next_is_digit || matches!(letters.get(end + 1), Some(b'+' | b'-')) => {
                is_double = true;
                end += 1;
            }
            _ => break,
        }
        end += 1;
    }
    let (own, rest) = text.split_at(end.min(text.len()));
    if is_double {
        return Ok((Token::Double(own.parse().map_err(|_| wrong(own))?), rest));
    }
    if let Some(rest) = rest.strip_prefix(['u', 'U']) {
        return Ok((Token::Uint(own.parse().map_err(|_| wrong(own))?), rest));
    }
    Ok((Token::Int(own.parse().map_err(|_| wrong(own))?), rest))
}

/// Reads a string or bytes literal, if one begins here: `'a'`, `"a"`, `'''a'''`, with the prefix `r` for a raw one and
/// `b` for bytes.
fn string(text: &str) -> Option<Result<(Token, &str), String>> {
    let start = text.bytes().take(3).position(|letter| matches!(letter, b'\'' | b'"'))?;
    let kind = text[..start].to_lowercase();
    if !matches!(kind.as_str(), "" | "r" | "b" | "rb" | "br") {
        return None;
    }
    let body = &text[start..];
    let quote = ["'''", "\"\"\"", "'", "\""].into_iter().find(|quote| body.starts_with(quote))?;
    let (is_raw, is_bytes) = (kind.contains('r'), kind.contains('b'));
    let mut content = String::new();
    let mut rest = &body[quote.len()..];
    loop {
        if let Some(after) = rest.strip_prefix(quote) {
            let token = if is_bytes { Token::Bytes(content) } else { Token::Text(content) };
            return Some(Ok((token, after)));
        }
        let mut letters = rest.chars();
        match letters.next() {
            Some('\\') if !is_raw => match escape(letters.as_str()) {
                Some((letter, after)) => {
                    content.push(letter);
                    rest = after;
                }
                None => return Some(Err("Syntax error: invalid escape sequence".into())),
            },
            Some(letter) => {
                content.push(letter);
                rest = letters.as_str();
            }
            None => return Some(Err(format!("Syntax error: token recognition error at: '{quote}'"))),
        }
    }
}

fn escape(text: &str) -> Option<(char, &str)> {
    let first = text.chars().next()?;
    let coded = |digits: usize, radix: u32, from: usize| {
        let number = u32::from_str_radix(text.get(from..from + digits)?, radix).ok()?;
        Some((char::from_u32(number)?, &text[from + digits..]))
    };
    let letter = match first {
        'n' => '\n',
        't' => '\t',
        'r' => '\r',
        'a' => '\u{7}',
        'b' => '\u{8}',
        'f' => '\u{c}',
        'v' => '\u{b}',
        '\\' | '\'' | '"' | '`' | '?' => first,
        'x' | 'X' => return coded(2, 16, 1),
        'u' => return coded(4, 16, 1),
        'U' => return coded(8, 16, 1),
        '0'..='3' => return coded(3, 8, 0),
        _ => return None,
    };
    Some((letter, &text[first.len_utf8()..]))
}
