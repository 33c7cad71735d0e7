//! The assignments of `--set` and its relatives, such as `a.b[0]=1,c={x,y}` (`pkg/strvals`).

use go_compat::quote;
use json::{Map, Value, json};

use crate::values::with_floats;

/// The maximum index in a list.
const MAX_INDEX: usize = 65_536;
/// The most steps in a path after its first key.
const DEEPEST: usize = 30;

/// What follows a `=`.
#[derive(Clone, Copy)]
pub enum Syntax<'a> {
    /// A word, or a list of words in braces. The function makes a value of each.
    Words(&'a dyn Fn(&str) -> Result<Value, String>),
    Json,
    /// The rest of the text. Commas and backslashes have no meaning, not even in the key.
    Literal,
}

/// Carries out the assignments in a text.
///
/// # Errors
/// Helm's message for the first invalid one.
pub fn parse_into(values: &mut Map, text: &str, syntax: Syntax) -> Result<(), String> {
    let mut parser = Parser { rest: text, syntax };
    while parser.key(values, 0)? == Read::Assignment {}
    Ok(())
}

/// The value of a word of `--set`.
pub fn typed(text: &str) -> Value {
    match text.to_lowercase().as_str() {
        "true" => true.into(),
        "false" => false.into(),
        "null" => Value::Null,
        // A number with a leading zero is a string, for example a postcode.
        _ if text.len() > 1 && text.starts_with('0') => text.into(),
        _ => text.parse::<i64>().map_or_else(|_| text.into(), Value::from),
    }
}

#[derive(PartialEq)]
enum Read {
    Assignment,
    /// The text has ended before a value, which Helm accepts.
    End,
}

struct Parser<'a> {
    rest: &'a str,
    syntax: Syntax<'a>,
}

impl Parser<'_> {
    /// The text before the next of these characters, and that character; `None` at the end.
    fn until(&mut self, stops: &str) -> (String, Option<char>) {
        let is_literal = matches!(self.syntax, Syntax::Literal);
        let (mut text, mut chars) = (String::new(), self.rest.chars());
        let stop = loop {
            match chars.next() {
                Some(c @ (',' | '\\')) if is_literal => text.push(c),
                Some('\\') => text.extend(chars.next()),
                Some(c) if !stops.contains(c) => text.push(c),
                stop => break stop,
            }
        };
        self.rest = chars.as_str();
        (text, stop)
    }

    fn eat(&mut self, c: char) -> bool {
        self.rest.strip_prefix(c).map(|rest| self.rest = rest).is_some()
    }

    /// Reads the rest of an assignment, from a key of this map.
    fn key(&mut self, map: &mut Map, depth: usize) -> Result<Read, String> {
        let (key, stop) = self.until("=[,.");
        let (value, read) = match stop {
            None if key.is_empty() => return Ok(Read::End),
            None => return Err(format!("key {} has no value", quote(&key))),
            Some(',') => return Err(format!("key {} has no value (cannot end with ,)", quote(&key))),
            Some('=') if self.rest.is_empty() && matches!(self.syntax, Syntax::Words(_)) => ("".into(), Read::End),
            Some('=') => (self.value()?, Read::Assignment),
            Some('[') => {
                let mut list = map.get_mut(&key).map_or_else(|| json!([]), Value::take);
                let read = self.item(&mut list, deeper(depth)?)?;
                (list, read)
            }
            Some(_) => {
                let mut inner = match map.get(&key) {
                    None => Map::default(),
                    Some(known) => known.as_object().ok_or_else(|| mismatch(known, "map[string]interface {}"))?.clone(),
                };
                match self.key(&mut inner, deeper(depth)?)? {
                    read if !inner.is_empty() => (Value::Object(inner), read),
                    Read::End => return Ok(Read::End),
                    Read::Assignment => return Err(format!("key map {} has no value", quote(&key))),
                }
            }
        };
        if !key.is_empty() {
            map.insert(key, value);
        }
        Ok(read)
    }

    /// Reads the rest of an assignment, from an index of this list.
    fn item(&mut self, list: &mut Value, depth: usize) -> Result<Read, String> {
        let index = match self.until("]") {
            (_, None) => Err("EOF".to_owned()),
            (digits, _) => {
                go_compat::parse_int(&digits, 10).map_err(|why| why.to_string().replacen("ParseInt", "Atoi", 1))
            }
        };
        let index = index.map_err(|why| format!("error parsing index: {why}"))?;
        let Some(items) = list.as_array_mut() else { return Err(mismatch(list, "[]interface {}")) };
        let index = match usize::try_from(index) {
            Ok(index @ ..=MAX_INDEX) => index,
            _ if index < 0 => return Err(format!("negative {index} index not allowed")),
            _ => return Err(format!("index of {index} is greater than maximum supported index of {MAX_INDEX}")),
        };
        let mut item = items.get_mut(index).map_or(Value::Null, Value::take);
        let read = match self.until("[.=") {
            (text, _) if !text.is_empty() => {
                let letters: Vec<String> = text.chars().map(|c| format!("{c:?}")).collect();
                return Err(format!("unexpected data at end of array index: [{}]", letters.join(" ")));
            }
            (_, None) => Read::End,
            (_, Some('=')) => {
                item = self.value()?;
                Read::Assignment
            }
            (_, Some('[')) => {
                if item.is_null() {
                    item = json!([]);
                }
                self.item(&mut item, deeper(depth)?)?
            }
            (_, Some(_)) => self.key(item.make_object(), depth)?,
        };
        // Helm does not extend a list for an unfinished assignment.
        if read == Read::Assignment && items.len() <= index {
            items.resize(index + 1, Value::Null);
        }
        if let Some(place) = items.get_mut(index) {
            *place = item;
        }
        Ok(read)
    }

    /// Reads a value, and the comma after it.
    fn value(&mut self) -> Result<Value, String> {
        let convert = match self.syntax {
            Syntax::Literal => return Ok(std::mem::take(&mut self.rest).into()),
            Syntax::Json => return self.json(),
            Syntax::Words(convert) => convert,
        };
        if !self.eat('{') {
            return convert(&self.until(",").0);
        }
        let mut items = Vec::new();
        loop {
            let (word, stop) = self.until(",}");
            let stop = stop.ok_or("list must terminate with '}'")?;
            items.push(convert(&word)?);
            if stop == '}' {
                self.eat(',');
                return Ok(items.into());
            }
        }
    }

    /// Reads JSON up to the first comma outside of strings and brackets. No text at all is null.
    fn json(&mut self) -> Result<Value, String> {
        let (mut depth, mut is_quoted, mut is_escaped) = (0, false, false);
        let ends = |c: char| {
            match c {
                _ if is_escaped => is_escaped = false,
                '"' => is_quoted = !is_quoted,
                _ if is_quoted => is_escaped = c == '\\',
                '[' | '{' => depth += 1,
                ']' | '}' => depth -= 1,
                _ => return c == ',' && depth == 0,
            }
            false
        };
        let (text, rest) = self.rest.split_once(ends).unwrap_or((self.rest, ""));
        self.rest = rest;
        match text.trim() {
            "" => Ok(Value::Null),
            text => json::from_str(text).map(with_floats).map_err(|why| why.to_string()),
        }
    }
}

fn deeper(depth: usize) -> Result<usize, String> {
    match depth {
        DEEPEST => Err(format!("value name nested level is greater than maximum supported nested level of {DEEPEST}")),
        _ => Ok(depth + 1),
    }
}

/// The error for a path through a value of another type, which is a recovered panic in Helm.
fn mismatch(found: &Value, wanted: &str) -> String {
    let found = if found.is_null() { "nil" } else { go_template::value::Value::from(found).type_name() };
    format!("unable to parse key: interface conversion: interface {{}} is {found}, not {wanted}")
}
