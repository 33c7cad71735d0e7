//! Reads the configuration of containerd, which is TOML. Dates and fractions stay text, escapes are not decoded, and an
//! array of tables keeps its last table.

use json::{Value, json};

/// The deepest nesting of values, and the most parts of a key.
const DEPTH: usize = 32;

/// A syntax error, in the words of `pelletier/go-toml`.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Wrong {
    pub(crate) row: usize,
    pub(crate) column: usize,
    pub(crate) why: String,
}

/// Parses a document.
pub(crate) fn parse(text: &str) -> Result<Value, Wrong> {
    let mut reader = Reader { rest: text };
    reader.document().map_err(|why| {
        let read = &text[..text.len() - reader.rest.len()];
        let line = read.rsplit('\n').next().unwrap_or_default();
        Wrong { row: read.matches('\n').count() + 1, column: line.len() + 1, why }
    })
}

struct Reader<'a> {
    rest: &'a str,
}

/// The table at a path, which is created if it does not exist.
fn table<'v>(root: &'v mut Value, path: &[&str]) -> Result<&'v mut Value, String> {
    path.iter().try_fold(root, |parent, name| {
        let child = &mut parent[*name];
        if child.is_null() {
            *child = json!({});
        }
        if child.is_object() { Ok(child) } else { Err(format!("key {name} should be a table, not a value")) }
    })
}

impl<'a> Reader<'a> {
    fn document(&mut self) -> Result<Value, String> {
        let (mut root, mut headers): (Value, Vec<Vec<&str>>) = (json!({}), Vec::new());
        loop {
            self.skip_lines();
            if self.rest.is_empty() {
                return Ok(root);
            }
            if self.take("[") {
                let is_array = self.take("[");
                let path = self.key()?;
                self.expect(if is_array { "]]" } else { "]" })?;
                if is_array {
                    headers.retain(|known| !known.starts_with(&path));
                    *table(&mut root, &path)? = json!({});
                } else if headers.contains(&path) {
                    return Err(format!("table {} already exists", path.last().unwrap_or(&"")));
                }
                table(&mut root, &path)?;
                headers.push(path);
            } else {
                self.pair(table(&mut root, headers.last().map_or(&[][..], Vec::as_slice))?, 0)?;
            }
            self.skip_blanks();
            if let Some(next) = self.rest.chars().next().filter(|next| !"#\r\n".contains(*next)) {
                return Err(format!("expected newline but got U+{:04X} {next:?}", u32::from(next)));
            }
        }
    }

    fn pair(&mut self, into: &mut Value, depth: usize) -> Result<(), String> {
        let mut path = self.key()?;
        self.expect("=")?;
        let name = path.pop().unwrap_or_default();
        let (value, into) = (self.value(depth)?, table(into, &path)?);
        if into.get(name).is_some() {
            return Err(format!("key {name} is already defined"));
        }
        into[name] = value;
        Ok(())
    }

    fn key(&mut self) -> Result<Vec<&'a str>, String> {
        let mut path = Vec::new();
        while path.len() < DEPTH {
            self.skip_blanks();
            path.push(match self.text()? {
                Some(name) => name,
                None => self.word("_-").ok_or_else(|| {
                    format!("invalid character at start of key: {}", self.rest.chars().next().unwrap_or(' '))
                })?,
            });
            if !self.take(".") {
                break;
            }
        }
        Ok(path)
    }

    fn value(&mut self, depth: usize) -> Result<Value, String> {
        self.skip_blanks();
        if let Some(text) = self.text()? {
            return Ok(text.into());
        }
        if depth < DEPTH && self.take("[") {
            let mut items = Vec::new();
            loop {
                self.skip_lines();
                if self.take("]") {
                    return Ok(items.into());
                }
                items.push(self.value(depth + 1)?);
                self.skip_lines();
                if !self.take(",") && !self.rest.starts_with(']') {
                    return Err("array elements must be separated by commas".into());
                }
            }
        }
        if depth < DEPTH && self.take("{") {
            let mut inner = json!({});
            while !self.take("}") {
                self.pair(&mut inner, depth + 1)?;
                if !self.take(",") && !self.rest.starts_with('}') {
                    return Err("expected character ,".into());
                }
            }
            return Ok(inner);
        }
        match self.word("_-+.:").unwrap_or_default() {
            word @ ("true" | "false") => Ok((word == "true").into()),
            word if word.starts_with(|first: char| first.is_ascii_digit() || "+-".contains(first)) => {
                Ok(word.parse::<i64>().map_or_else(|_| word.into(), Value::from))
            }
            word if word.starts_with('t') => Err("expected 'true'".into()),
            word if word.starts_with('f') => Err("expected 'false'".into()),
            _ => Err("incomplete number".into()),
        }
    }

    /// Reads text in any kind of quotes, if it follows.
    fn text(&mut self) -> Result<Option<&'a str>, String> {
        let Some(quote) = ["\"\"\"", "'''", "\"", "'"].into_iter().find(|quote| self.rest.starts_with(quote)) else {
            return Ok(None);
        };
        let (inside, mut is_escaped) = (&self.rest[quote.len()..], false);
        let kind = if quote.starts_with('"') { "basic" } else { "literal" };
        for (at, letter) in inside.char_indices() {
            if !is_escaped && inside[at..].starts_with(quote) {
                self.rest = &inside[at + quote.len()..];
                return Ok(Some(&inside[..at]));
            }
            if letter == '\n' && quote.len() == 1 {
                return Err(format!("{kind} strings cannot have new lines"));
            }
            is_escaped = !is_escaped && letter == '\\' && kind == "basic";
        }
        Err(format!("unterminated {kind} string"))
    }

    /// Reads letters, digits and these signs.
    fn word(&mut self, signs: &str) -> Option<&'a str> {
        let end = self.rest.find(|next: char| !next.is_ascii_alphanumeric() && !signs.contains(next));
        let (word, rest) = self.rest.split_at(end.unwrap_or(self.rest.len()));
        self.rest = rest;
        (!word.is_empty()).then_some(word)
    }

    fn take(&mut self, sign: &str) -> bool {
        self.skip_blanks();
        self.rest.strip_prefix(sign).map(|rest| self.rest = rest).is_some()
    }

    fn expect(&mut self, sign: &str) -> Result<(), String> {
        if self.take(sign) { Ok(()) } else { Err(format!("expected character {sign}")) }
    }

    fn skip_blanks(&mut self) {
        self.rest = self.rest.trim_start_matches([' ', '\t']);
    }

    /// Skips blanks, line breaks and comments.
    fn skip_lines(&mut self) {
        self.rest = self.rest.trim_start();
        while self.rest.starts_with('#') {
            self.rest = self.rest.split_once('\n').map_or("", |(_, rest)| rest).trim_start();
        }
    }
}
