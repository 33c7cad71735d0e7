//! Pieces of the picture's sentences.

use protocol::store::{Client, Span};

/// The most characters of a key or a value in a sentence.
const CODE_MAX: usize = 56;

/// Bytes as text on one line. Control characters are escaped, so that a stray line break shows.
pub fn shown(bytes: &[u8]) -> String {
    let mut text = String::new();
    for letter in String::from_utf8_lossy(bytes).chars() {
        match letter {
            '\n' => text.push_str("\\n"),
            _ if letter.is_control() => text.push_str(&format!("\\x{:02x}", u32::from(letter))),
            _ => text.push(letter),
        }
    }
    page::words::escape_direction(&text).into_owned()
}

/// A name or a value as code in a sentence. A backtick in it must not end the code.
pub fn code(bytes: impl AsRef<[u8]>) -> String {
    let text = shown(bytes.as_ref()).replace('`', "\\x60");
    match text.char_indices().nth(CODE_MAX) {
        Some((end, _)) => format!("`{}…`", &text[..end]),
        None if text.is_empty() => "`\"\"`".to_owned(),
        None => format!("`{text}`"),
    }
}

/// `1 key`, `2 keys`.
pub fn count(number: u64, noun: &str) -> String {
    page::words::count(u32::try_from(number).unwrap_or(u32::MAX), noun)
}

/// `a`, `a and b`, `a, b and c`.
pub fn list(items: &[String]) -> String {
    match items {
        [] => String::new(),
        [only] => only.clone(),
        [first @ .., last] => format!("{} and {last}", first.join(", ")),
    }
}

/// A size in the decimal units that etcdctl prints.
pub fn size(bytes: u64) -> String {
    match bytes {
        0..1_000 => format!("{bytes} B"),
        1_000..999_500 => format!("{} kB", (bytes + 500) / 1_000),
        _ => {
            let tenths = (bytes + 50_000) / 100_000;
            format!("{}.{} MB", tenths / 10, tenths % 10)
        }
    }
}

pub fn lease(id: i64) -> String {
    code(format!("{id:x}"))
}

/// The beginning of a sentence.
pub fn client(client: &Client) -> String {
    match client {
        Client::Terminal(terminal) => format!("Terminal {}", terminal.0 + 1),
        Client::Component(name) => name.clone(),
        Client::Other => "Another program".to_owned(),
    }
}

/// The object of a verb: "the keys that begin with `a/`".
pub fn keys(span: &Span) -> String {
    match span {
        Span::Key(key) => code(key),
        Span::Prefix(prefix) if prefix.is_empty() => "all keys".to_owned(),
        _ => format!("the keys {}", condition(span)),
    }
}

/// "3 keys that begin with `a/`", or "the key `a`".
pub fn counted_keys(number: u64, span: &Span) -> String {
    match span {
        Span::Key(key) => format!("the key {}", code(key)),
        Span::Prefix(prefix) if prefix.is_empty() => count(number, "key"),
        Span::Prefix(prefix) if number == 1 => format!("1 key that begins with {}", code(prefix)),
        _ => format!("{} {}", count(number, "key"), condition(span)),
    }
}

fn condition(span: &Span) -> String {
    match span {
        Span::Key(key) => format!("called {}", code(key)),
        Span::Prefix(prefix) => format!("that begin with {}", code(prefix)),
        Span::From(start) => format!("from {} on", code(start)),
        Span::Between(start, end) => format!("from {} to before {}", code(start), code(end)),
    }
}

/// A span in as few characters as possible, for a mark.
pub fn short_span(span: &Span) -> String {
    match span {
        Span::Prefix(prefix) if prefix.is_empty() => "all keys".to_owned(),
        Span::Prefix(prefix) => code([prefix, "…".as_bytes()].concat()),
        Span::Key(key) => code(key),
        Span::From(_) | Span::Between(..) => condition(span),
    }
}
