//! Parses YAML to JSON values, document by document. Fields keep their order.

use std::borrow::Cow;

use base64::{Engine, engine::general_purpose::STANDARD};
use json::{Map, Value};
use saphyr_parser::{Event, Parser, ScalarStyle, StrInput};

use super::lenient::repaired;
use super::scalar::resolve;
use super::yq::{Place, Quoted, is_old_boolean};

/// The maximum nesting depth of collections.
pub(crate) const MAX_DEPTH: usize = 200;
/// The most values that aliases can stand for.
const MAX_ALIASED: usize = 200_000;
/// The most keys and values that a document can spell out.
const MAX_VALUES: usize = 1_000_000;

/// Parses the documents of a stream and skips empty ones. JSON objects can follow each other without a separator.
///
/// # Errors
/// The error in the first invalid document, in the words of Go's parser. Lines are counted from the beginning of that
/// document, as in kubectl.
pub fn documents(text: &str) -> Result<Vec<Value>, String> {
    match stream(text) {
        (found, None) => Ok(found),
        (_, Some(why)) => Err(why),
    }
}

/// Parses the documents before the first invalid one, and returns its error, too; otherwise like [`documents`].
pub fn stream(text: &str) -> (Vec<Value>, Option<String>) {
    read_stream(text, None)
}

/// Like [`stream`]. With `quoted`, it reads as [`yq`](crate::yq) does.
pub(crate) fn read_stream(text: &str, mut quoted: Option<&mut Quoted>) -> (Vec<Value>, Option<String>) {
    if text.trim_start().starts_with('{')
        && let Ok(objects) = json::sequence(text.as_bytes()).collect()
    {
        if let Some(quoted) = quoted {
            // In JSON, every string has quotes. The YAML reader notes them, as far as it gets.
            let _ = read(text, &mut Vec::new(), Some(quoted));
        }
        return (objects, None);
    }
    let mut found = Vec::new();
    for part in split(text) {
        if let Err(why) = part.and_then(|part| read(part, &mut found, quoted.as_deref_mut())) {
            return (found, Some(why));
        }
    }
    (found, None)
}

/// Splits a stream at the separator lines between documents (`k8s.io/apimachinery/pkg/util/yaml.YAMLReader`).
fn split(text: &str) -> Vec<Result<&str, String>> {
    let (mut parts, mut start, mut at) = (Vec::new(), 0, 0);
    for line in text.split_inclusive('\n') {
        let begin = at;
        at += line.len();
        let Some(rest) = line.strip_prefix("---").map(str::trim) else { continue };
        if !rest.is_empty() && !rest.starts_with('#') {
            parts.push(Err(format!("invalid Yaml document separator: {rest}")));
            return parts;
        }
        if begin > start {
            parts.push(Ok(&text[start..begin]));
            start = at;
        }
    }
    parts.push(Ok(&text[start..]));
    parts
}

/// Parses a document. If the forms that only Go accepts are not its only problem, the first error counts.
fn read(text: &str, found: &mut Vec<Value>, mut quoted: Option<&mut Quoted>) -> Result<(), String> {
    if !text.chars().all(is_allowed) {
        return Err("yaml: control characters are not allowed".to_owned());
    }

    // The bytes that can be parsed again, which bounds the time for a long text with many such forms.
    let mut budget: usize = 16 << 20;
    let (mut text, mut first, before) = (Cow::Borrowed(text), None, found.len());
    loop {
        let parser = Parser::new_from_str(&text);
        let mut reader = Reader {
            text: &text,
            parser,
            anchors: Vec::new(),
            values: 0,
            aliased: 0,
            repaired: None,
            quoted: quoted.as_deref_mut(),
        };
        let Err(why) = reader.documents(found) else { return Ok(()) };
        let why = first.take().unwrap_or(why);
        budget = budget.saturating_sub(text.len().max(16 << 10));
        let Some(next) = reader.repaired.take().filter(|_| budget > 0) else { return Err(why) };
        drop(reader);
        found.truncate(before);
        (text, first) = (Cow::Owned(next), Some(why));
    }
}

/// Whether a document can contain a character (`yaml_parser_update_buffer` in `go.yaml.in/yaml/v2`).
fn is_allowed(letter: char) -> bool {
    matches!(letter, '\t' | '\n' | '\r' | ' '..='~' | '\u{85}' | '\u{a0}'..='\u{fffd}' | '\u{10000}'..)
}

struct Reader<'a> {
    text: &'a str,
    parser: Parser<'a, StrInput<'a>>,
    anchors: Vec<(usize, Value)>,
    values: usize,
    /// The number of values that its aliases stand for.
    aliased: usize,
    /// The text to try instead, after an error that Go does not have.
    repaired: Option<String>,
    /// The words with quotes so far, if it reads for `yq`.
    quoted: Option<&'a mut Quoted>,
}

impl<'a> Reader<'a> {
    fn documents(&mut self, found: &mut Vec<Value>) -> Result<(), String> {
        loop {
            match self.next()? {
                Event::StreamEnd => return Ok(()),
                Event::DocumentStart(_) => {
                    let event = self.next()?;
                    let value = self.value(event, 0, Place::Under(""))?;
                    if !value.is_null() {
                        found.push(value);
                    }
                }
                _ => {}
            }
        }
    }

    fn next(&mut self) -> Result<Event<'a>, String> {
        match self.parser.next_event() {
            None => Ok(Event::StreamEnd),
            Some(Ok((event, _))) => Ok(event),
            Some(Err(error)) => {
                self.repaired = repaired(self.text, error.info(), error.marker().line(), error.marker().col());
                Err(go_words(error.info(), error.marker().line(), self.text))
            }
        }
    }

    fn value(&mut self, event: Event<'a>, depth: usize, place: Place) -> Result<Value, String> {
        self.values += 1;
        if depth > MAX_DEPTH {
            return Err("yaml: exceeded max depth of 10000".to_owned());
        }
        if self.values > MAX_VALUES {
            return Err(format!(
                "yaml: document has more than {MAX_VALUES} keys and values, the most that Kubarium reads"
            ));
        }
        if self.aliased > MAX_ALIASED {
            return Err("yaml: document contains excessive aliasing".to_owned());
        }
        match event {
            Event::Alias(anchor) => {
                let known = self.anchors.iter().find(|(id, _)| *id == anchor);
                let value = known.map(|(_, value)| value.clone()).ok_or("yaml: unknown anchor")?;
                self.aliased += size(&value);
                Ok(value)
            }
            Event::Scalar(text, style, anchor, tag) => {
                let is_word = self.quoted.is_some() && is_old_boolean(&text);
                if let Some(quoted) = &mut self.quoted
                    && is_word
                    && style != ScalarStyle::Plain
                {
                    quoted.insert(place, &text);
                }

                let value = match tag.as_ref().map(|tag| tag.suffix.as_str()) {
                    None if is_word => Value::from(text),
                    None if style == ScalarStyle::Plain => whole(resolve(&text)),
                    Some("int" | "float" | "bool" | "null") => whole(resolve(&text)),
                    Some("binary") => binary(&text)?,
                    _ => Value::from(text),
                };
                Ok(self.remember(anchor, value))
            }
            Event::SequenceStart(anchor, _) => {
                let mut items = Vec::new();
                loop {
                    match self.next()? {
                        Event::SequenceEnd => return Ok(self.remember(anchor, Value::Array(items))),
                        event => items.push(self.value(event, depth + 1, place)?),
                    }
                }
            }
            Event::MappingStart(anchor, _) => {
                let fields = self.mapping(depth)?;
                Ok(self.remember(anchor, Value::Object(fields)))
            }
            _ => Ok(Value::Null),
        }
    }

    fn mapping(&mut self, depth: usize) -> Result<Map, String> {
        let mut fields = Map::new();
        loop {
            let event = match self.next()? {
                Event::MappingEnd => break,
                event => event,
            };
            let is_merge = matches!(&event, Event::Scalar(key, ScalarStyle::Plain, ..) if key == "<<");
            let key = match self.value(event, depth + 1, Place::Key)? {
                Value::String(key) => key,
                Value::Array(_) | Value::Object(_) => return Err("yaml: invalid map key".to_owned()),
                key => key.to_string().into(),
            };
            let event = self.next()?;
            let value = self.value(event, depth + 1, Place::Under(&key))?;
            // If a key occurs twice, the last one counts. Unlike in the specification, that also holds for merged keys.
            if is_merge {
                for (key, value) in merged(value)? {
                    fields.insert(key, value);
                }
            } else {
                fields.insert(key, value);
            }
        }
        Ok(fields)
    }

    fn remember(&mut self, anchor: usize, value: Value) -> Value {
        if anchor != 0 {
            self.anchors.push((anchor, value.clone()));
        }
        value
    }
}

/// The fields that the value of `<<` adds. In a list, the first mapping with a key counts (`merge` in
/// `go.yaml.in/yaml/v2`, `decode.go`).
fn merged(value: Value) -> Result<Map, String> {
    let mappings = match value {
        Value::Array(items) => items,
        other => vec![other],
    };

    let mut fields = Map::new();
    for mapping in mappings {
        let Value::Object(mapping) = mapping else {
            return Err("yaml: map merge requires map or sequence of maps as the value".to_owned());
        };
        for (key, value) in mapping {
            if !fields.contains_key(&key) {
                fields.insert(key, value);
            }
        }
    }
    Ok(fields)
}

/// The text that a scalar with the tag `!!binary` encodes.
fn binary(base64: &str) -> Result<Value, String> {
    let bytes = STANDARD.decode(base64.replace(['\n', '\r'], ""));
    let bytes = bytes.map_err(|_| "yaml: !!binary value contains invalid base64 data")?;
    Ok(Value::from(String::from_utf8_lossy(&bytes)))
}

/// The conversion to JSON writes `20.0` as `20`.
fn whole(value: Value) -> Value {
    match value.as_f64() {
        Some(number) if !value.is_i64() && number.fract() == 0.0 && number.abs() < 1e15 => (number as i64).into(),
        _ => value,
    }
}

fn size(value: &Value) -> usize {
    match value {
        Value::Array(items) => 1 + items.iter().map(size).sum::<usize>(),
        Value::Object(fields) => 1 + fields.values().map(size).sum::<usize>(),
        // A long text takes as much room as many values once the document is written.
        Value::String(text) => 1 + text.len() / 128,
        _ => 1,
    }
}

/// Messages of Go's scanner where those of the parser used here differ.
const SCANNER: [(&str, &str); 10] = [
    ("found a tab", "found a tab character that violates indentation"),
    ("a block scalar content cannot start with a tab", "found a tab character where an indentation space is expected"),
    ("tab", "found character that cannot start any token"),
    ("unexpected character", "found character that cannot start any token"),
    ("invalid indentation in flow construct", "did not find expected ',' or ']'"),
    ("simple key expect", "could not find expected ':'"),
    ("invalid indentation in quoted scalar", "found unexpected end of stream"),
    ("'-' must be followed", "block sequence entries are not allowed in this context"),
    ("must be followed", "mapping values are not allowed in this context"),
    ("found unexpected document indicator", "found unexpected end of stream"),
];

/// Converts an error message to the words of Go's parser. Its scanner counts lines from one, its parser from zero, and
/// neither mentions the first line (`fail` in `go.yaml.in/yaml/v2`).
fn go_words(info: &str, mut line: usize, text: &str) -> String {
    if info.contains("unknown anchor") {
        let line = text.lines().nth(line.saturating_sub(1)).unwrap_or_default();
        let name = line.rsplit_once('*').map_or("", |(_, name)| name);
        let name = name.split(|c: char| !c.is_alphanumeric() && !matches!(c, '-' | '_')).next().unwrap_or_default();
        return format!("yaml: unknown anchor '{name}' referenced");
    }
    // The parser used here reports the line in which the text begins, Go's the one in which it ends.
    if info.contains("plain scalar, found a tab") {
        line += 1 + text.lines().skip(line).take_while(|line| !line.trim_start_matches(' ').starts_with('\t')).count();
    } else if info.contains("quoted scalar") && (info.contains("end of stream") || info.contains("indentation")) {
        line = text.lines().count() + 1;
    }
    let is_parsers = [
        "a block mapping",
        "a flow",
        "a block collection",
        "a node",
        "<document",
        "<stream",
        "trailing content",
        "bracket",
    ]
    .iter()
    .any(|place| info.contains(place));
    let words = match info.rsplit_once(", ") {
        _ if info.contains("flow sequence") => "did not find expected ',' or ']'",
        _ if info.contains("trailing content") => "did not find expected key",
        _ if info.contains("bracket") => "did not find expected node content",
        Some(("while parsing a flow mapping", words)) => words,
        _ if info.contains("flow mapping") => "did not find expected ',' or '}'",
        Some((_, words)) => words,
        None => info,
    };
    let known = SCANNER.iter().find(|(part, _)| !is_parsers && info.contains(part));
    let words = known.map_or(words, |(_, words)| words);
    match (line.saturating_sub(1), is_parsers) {
        (0, _) => format!("yaml: {words}"),
        (before, true) => format!("yaml: line {before}: {words}"),
        (_, false) => format!("yaml: line {line}: {words}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    #[track_caller]
    fn check(text: &str, expected: &[Value]) {
        assert_eq!(documents(text), Ok(expected.to_vec()), "{text}");
    }

    #[test]
    fn documents_are_read_with_types_and_order() {
        check("a: 1\nb: [x, 'y', {c: yes}]\n", &[json!({"a": 1, "b": ["x", "y", {"c": true}]})]);
        check("---\na: 1\n---\n# nothing\n---\nb: |\n  x\n  y\n", &[json!({"a": 1}), json!({"b": "x\ny\n"})]);
        check("base: &b {x: 1}\nother:\n  <<: *b\n  z: 2\n", &[json!({"base": {"x": 1}, "other": {"z": 2, "x": 1}})]);
        check("{\"kind\": \"Pod\", \"n\": 1.5}", &[json!({"kind": "Pod", "n": 1.5})]);
        check("{\"a\": 1}\n{\"b\": 2}{\"c\": 3}", &[json!({"a": 1}), json!({"b": 2}), json!({"c": 3})]);
        check("a: 1\nb: 3\na: 2\n", &[json!({"a": 2, "b": 3})]);
    }

    #[test]
    fn forms_that_only_go_accepts_are_read() {
        check("a:\n  b: [\n  1,\n2\n  ]\n", &[json!({"a": {"b": [1, 2]}})]);
        check("a:\n  b: \"x\n  y\"\nc:\td\ne: 'f'#g\n", &[json!({"a": {"b": "x y"}, "c": "d", "e": "f"})]);
        check("a: 20.0\nb: 1e3\n", &[json!({"a": 20, "b": 1000})]);
    }

    /// The expected values are those of kubectl 1.34.
    #[test]
    fn dashes_merges_tags_and_tabs_are_read_as_by_kubectl() {
        for (text, expected) in [
            ("v: [cat, -]", json!(["cat", "-"])),
            ("v: {a: -, b: [-,-]}", json!({"a": "-", "b": ["-", "-"]})),
            ("v: {<<: [*a, *b]}", json!({"p": 1, "q": 1, "r": 2})),
            ("v: {<<: [*b, *a], p: 3}", json!({"p": 3, "q": 2, "r": 2})),
            ("v: {p: 3, <<: *a}", json!({"p": 1, "q": 1})),
            ("v: {'<<': 1}", json!({"<<": 1})),
            ("s: &s k\nv: {*s: 1}", json!({"k": 1})),
            ("v: [!!int '1', !mine 1, !!binary aGk=, 0X1F]", json!([1, "1", "hi", 31])),
            ("v: \"it\\'s \\\\'\"", json!("it's \\'")),
            ("v:\n  k: [\n\ta,\n\tb\n  ]", json!({"k": ["a", "b"]})),
            ("v: \"a\n\tb\"", json!("a b")),
        ] {
            let read = documents(&format!("a: &a {{p: 1, q: 1}}\nb: &b {{q: 2, r: 2}}\n{text}\n"));
            assert_eq!(read.map(|documents| documents[0]["v"].clone()), Ok(expected), "{text}");
        }
    }

    #[test]
    fn errors_name_the_line() {
        for (text, expected) in [
            ("a: 1\nb: c: d\n", "line 2: mapping values are not allowed in this context"),
            ("a: b: c\n", "mapping values are not allowed in this context"),
            ("a: 1\n---\nb: 1\nc: d: e\n", "line 2: mapping values are not allowed in this context"),
            ("a: b\n\tc: d\n", "line 2: found a tab character that violates indentation"),
            ("a:\n\tc: d\n", "line 2: found character that cannot start any token"),
            ("a: 1\nb: @c\n", "line 2: found character that cannot start any token"),
            ("a:\n  b: 1\n  c\nd: 1\n", "line 4: could not find expected ':'"),
            ("a:\n  b: 1\n c: 2\n", "line 2: did not find expected key"),
            ("a:\n  - b: 1\n   c: 2\n", "line 2: did not find expected '-' indicator"),
            ("a: {b: 1\nc: 2\n", "line 1: did not find expected ',' or '}'"),
            ("a: [1, 2\n", "line 1: did not find expected ',' or ']'"),
            ("a: \"b\nc: 2\n", "line 3: found unexpected end of stream"),
            ("<<: [1]\n", "map merge requires map or sequence of maps as the value"),
            ("a: *b\n", "unknown anchor 'b' referenced"),
            ("a: 1\nb: \x1b[0m\n", "control characters are not allowed"),
        ] {
            assert_eq!(documents(text), Err(format!("yaml: {expected}")), "{text}");
        }
    }

    #[test]
    fn what_comes_before_a_mistake_is_read() {
        let (found, why) = stream("a: 1\n--- # next\nb: 2\n--- {c: 3}\n");
        assert_eq!((found.len(), why), (1, Some("invalid Yaml document separator: {c: 3}".to_owned())));
    }
}
