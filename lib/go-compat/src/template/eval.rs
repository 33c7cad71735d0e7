//! Evaluates Go templates.

use std::cmp::Ordering;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use json::Value;

use super::{Node, Pipeline, Term};

/// The output of a template, or an error.
pub fn run(nodes: &[Node], object: &Value, is_strict: bool) -> Result<String, String> {
    let variables = vec![("$".to_owned(), object.clone())];
    let mut machine = Machine { out: String::new(), variables, leaving: None, is_strict };
    machine.nodes(nodes, object)?;
    Ok(machine.out)
}

/// The maximum size of the output in bytes.
const LONGEST: usize = 16 << 20;

/// `break` or `continue`.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Leaving {
    Loop,
    Round,
}

struct Machine {
    out: String,
    variables: Vec<(String, Value)>,
    leaving: Option<Leaving>,
    /// Whether a missing field is an error.
    is_strict: bool,
}

impl Machine {
    fn nodes(&mut self, nodes: &[Node], dot: &Value) -> Result<(), String> {
        for node in nodes {
            if self.leaving.is_some() {
                return Ok(());
            }
            if self.out.len() > LONGEST {
                return Err("what the template makes is too long".to_owned());
            }
            match node {
                Node::Text(text) => self.out.push_str(text),
                Node::Print(pipeline) => {
                    let value = self.pipeline(pipeline, dot)?;
                    let value = value.filter(|value| !value.is_null());
                    self.out.push_str(&value.as_ref().map_or("<no value>".to_owned(), shown));
                }
                Node::Assign(name, pipeline, is_new) => {
                    let value = self.pipeline(pipeline, dot)?.unwrap_or_default();
                    match self.variables.iter_mut().rev().find(|(known, _)| known == name && !is_new) {
                        Some((_, known)) => *known = value,
                        None => self.variables.push((name.clone(), value)),
                    }
                }
                Node::Template(name) => return Err(format!("template {name:?} not defined")),
                Node::Break => self.leaving = Some(Leaving::Loop),
                Node::Continue => self.leaving = Some(Leaving::Round),
                Node::If(condition, then, otherwise) => {
                    let holds = self.pipeline(condition, dot)?.as_ref().is_some_and(truth);
                    self.scoped(if holds { then } else { otherwise }, dot)?;
                }
                Node::With(what, then, otherwise) => match self.pipeline(what, dot)?.filter(truth) {
                    Some(value) => self.scoped(then, &value)?,
                    None => self.scoped(otherwise, dot)?,
                },
                Node::Range(names, over, body, otherwise) => {
                    let over = self.pipeline(over, dot)?.unwrap_or_default();
                    self.range(names, &over, body, otherwise, dot)?;
                }
            }
        }
        Ok(())
    }

    fn scoped(&mut self, nodes: &[Node], dot: &Value) -> Result<(), String> {
        let depth = self.variables.len();
        self.nodes(nodes, dot)?;
        self.variables.truncate(depth);
        Ok(())
    }

    fn range(
        &mut self,
        names: &[String],
        over: &Value,
        body: &[Node],
        otherwise: &[Node],
        dot: &Value,
    ) -> Result<(), String> {
        let pairs: Vec<(Value, Value)> = match over {
            Value::Array(items) => items.iter().enumerate().map(|(i, item)| (i.into(), item.clone())).collect(),
            Value::Object(fields) => {
                let mut all: Vec<_> = fields.iter().collect();
                all.sort_by_key(|(key, _)| *key);
                all.into_iter().map(|(key, item)| (key.clone().into(), item.clone())).collect()
            }
            Value::Null => Vec::new(),
            other => return Err(format!("range can't iterate over {other}")),
        };
        if pairs.is_empty() {
            return self.scoped(otherwise, dot);
        }
        for (key, item) in pairs {
            let depth = self.variables.len();
            match names {
                [one] => self.variables.push((one.clone(), item.clone())),
                [first, second, ..] => {
                    self.variables.push((first.clone(), key));
                    self.variables.push((second.clone(), item.clone()));
                }
                [] => {}
            }
            self.nodes(body, &item)?;
            self.variables.truncate(depth);
            if self.leaving.take() == Some(Leaving::Loop) {
                break;
            }
        }
        Ok(())
    }

    /// Follows a path of fields.
    fn follow(&self, value: &Value, names: &[String]) -> Result<Option<Value>, String> {
        match (follow(value, names)?, names.last()) {
            (None, Some(last)) if self.is_strict => {
                let last = crate::quote(last);
                Err(format!("executing \"output\" at <.{}>: map has no entry for key {last}", names.join(".")))
            }
            (found, _) => Ok(found),
        }
    }

    /// Evaluates a pipeline; `None` stands for a missing field.
    fn pipeline(&self, pipeline: &Pipeline, dot: &Value) -> Result<Option<Value>, String> {
        let mut last: Option<Option<Value>> = None;
        for command in pipeline {
            let Some((first, rest)) = command.split_first() else { continue };
            // `and` and `or` stop at the first decisive argument.
            let decides = match first {
                Term::Function(name) if name == "and" => Some(false),
                Term::Function(name) if name == "or" => Some(true),
                _ => None,
            };
            let mut arguments = Vec::new();
            for term in rest {
                let value = self.term(term, dot)?.unwrap_or_default();
                let is_decided = decides == Some(truth(&value));
                arguments.push(value);
                if is_decided {
                    break;
                }
            }
            arguments.extend(last.take().map(Option::unwrap_or_default));
            last = Some(match first {
                Term::Function(name) => {
                    let value = function(name, &arguments)?;
                    if value.as_str().is_some_and(|text| text.len() > LONGEST) {
                        return Err(format!("error calling {name}: the text would be too long"));
                    }
                    Some(value)
                }
                term => self.term(term, dot)?,
            });
        }
        Ok(last.flatten())
    }

    fn term(&self, term: &Term, dot: &Value) -> Result<Option<Value>, String> {
        match term {
            Term::Field(names) => self.follow(dot, names),
            Term::Variable(name, names) => {
                let found = self.variables.iter().rev().find(|(known, _)| known == name);
                let (_, value) = found.ok_or_else(|| format!("undefined variable {name:?}"))?;
                self.follow(value, names)
            }
            Term::Literal(value) => Ok(Some(value.clone())),
            Term::Function(name) => function(name, &[]).map(Some),
            Term::Group(pipeline, names) => {
                let value = self.pipeline(pipeline, dot)?;
                if value.is_none() {
                    return Ok(None);
                }
                self.follow(&value.unwrap_or_default(), names)
            }
        }
    }
}

/// The value at a path of fields; `None` if it does not exist.
fn follow(value: &Value, names: &[String]) -> Result<Option<Value>, String> {
    let mut here = value;
    for name in names {
        let why = match here.get(name) {
            Some(found) => {
                here = found;
                continue;
            }
            None if here.is_object() => return Ok(None),
            None if here.is_null() => format!("nil pointer evaluating interface {{}}.{name}"),
            None => format!("can't evaluate field {name} in type interface {{}}"),
        };
        return Err(format!("executing \"output\" at <.{}>: {why}", names.join(".")));
    }
    Ok(Some(here.clone()).filter(|found| !found.is_null()))
}

fn truth(value: &Value) -> bool {
    match value {
        Value::Null => false,
        Value::Bool(b) => *b,
        Value::Number(number) => number.as_f64() != Some(0.0),
        Value::String(text) => !text.is_empty(),
        Value::Array(items) => !items.is_empty(),
        Value::Object(fields) => !fields.is_empty(),
    }
}

/// Formats a value like Go's `%v`.
pub fn shown(value: &Value) -> String {
    match value {
        Value::String(text) => text.to_string(),
        Value::Null => "<nil>".to_owned(),
        Value::Array(items) => format!("[{}]", items.iter().map(shown).collect::<Vec<_>>().join(" ")),
        Value::Object(fields) => {
            let mut all: Vec<_> = fields.iter().collect();
            all.sort_by_key(|(key, _)| *key);
            let parts = all.iter().map(|(key, item)| format!("{key}:{}", shown(item)));
            format!("map[{}]", parts.collect::<Vec<_>>().join(" "))
        }
        other => other.to_string(),
    }
}

fn order(a: &Value, b: &Value) -> Option<Ordering> {
    match (a, b) {
        (Value::Number(a), Value::Number(b)) => a.as_f64()?.partial_cmp(&b.as_f64()?),
        (Value::String(a), Value::String(b)) => Some(a.cmp(b)),
        (a, b) => (a == b).then_some(Ordering::Equal),
    }
}

fn function(name: &str, arguments: &[Value]) -> Result<Value, String> {
    let two = || match arguments {
        [a, b] => Ok((a, b)),
        _ => Err(format!("wrong number of args for {name}: want 2 got {}", arguments.len())),
    };
    let compare = |fits: fn(Ordering) -> bool| {
        let (a, b) = two()?;
        order(a, b)
            .map(|order| fits(order).into())
            .ok_or_else(|| format!("error calling {name}: incompatible types for comparison"))
    };
    Ok(match name {
        "len" => match arguments {
            [Value::Array(items)] => items.len().into(),
            [Value::Object(fields)] => fields.len().into(),
            [Value::String(text)] => text.len().into(),
            _ => return Err("error calling len: len of nil pointer".to_owned()),
        },
        "index" => {
            let Some((first, rest)) = arguments.split_first() else {
                return Err("missing argument for index".to_owned());
            };
            let mut here = first.clone();
            for key in rest {
                here = match (&here, key) {
                    (Value::Array(items), Value::Number(at)) => {
                        let at = at.as_i64().unwrap_or(-1);
                        let found = usize::try_from(at).ok().and_then(|at| items.get(at));
                        found
                            .cloned()
                            .ok_or_else(|| format!("error calling index: reflect: slice index out of range: {at}"))?
                    }
                    (Value::Object(fields), Value::String(key)) => fields.get(key).cloned().unwrap_or_default(),
                    _ => return Err("error calling index: index of untyped nil".to_owned()),
                };
            }
            here
        }
        "slice" => slice(arguments).map_err(|why| format!("error calling slice: {why}"))?,
        "print" => printed(arguments).into(),
        "html" => printed(arguments).chars().map(escaped_for_html).collect::<String>().into(),
        "js" => printed(arguments).chars().map(escaped_for_script).collect::<String>().into(),
        "println" => (arguments.iter().map(shown).collect::<Vec<_>>().join(" ") + "\n").into(),
        "printf" => formatted(arguments)?.into(),
        "eq" => match arguments {
            [first, rest @ ..] if !rest.is_empty() => {
                rest.iter().any(|other| order(first, other) == Some(Ordering::Equal)).into()
            }
            _ => return Err("error calling eq: missing argument for comparison".to_owned()),
        },
        "ne" => {
            let (a, b) = two()?;
            (order(a, b) != Some(Ordering::Equal)).into()
        }
        "lt" => compare(Ordering::is_lt)?,
        "le" => compare(Ordering::is_le)?,
        "gt" => compare(Ordering::is_gt)?,
        "ge" => compare(Ordering::is_ge)?,
        "and" => arguments.iter().find(|value| !truth(value)).or(arguments.last()).cloned().unwrap_or_default(),
        "or" => arguments.iter().find(|value| truth(value)).or(arguments.last()).cloned().unwrap_or_default(),
        "not" => (!arguments.first().is_some_and(truth)).into(),
        "exists" => {
            let mut here = arguments.first();
            for key in arguments.iter().skip(1) {
                here = match key {
                    Value::Number(at) => here.and_then(|value| value.get(at.as_u64().unwrap_or(u64::MAX) as usize)),
                    key => here.and_then(|value| value.get(key.as_str().unwrap_or_default())),
                };
            }
            here.is_some_and(|value| !value.is_null()).into()
        }
        "base64decode" => {
            let text = arguments.first().and_then(Value::as_str).unwrap_or_default();
            let bytes =
                STANDARD.decode(text).map_err(|_| "error calling base64decode: base64 decode failed".to_owned())?;
            String::from_utf8_lossy(&bytes).into_owned().into()
        }
        other => return Err(format!("function {other:?} is not available here")),
    })
}

/// The values as one text (Go: `fmt.Sprint`).
fn printed(values: &[Value]) -> String {
    let mut text = String::new();
    for (at, value) in values.iter().enumerate() {
        // Go only separates two values if neither is a string.
        if at > 0 && !value.is_string() && !values[at - 1].is_string() {
            text.push(' ');
        }
        text.push_str(&shown(value));
    }
    text
}

fn escaped_for_html(character: char) -> String {
    match character {
        '<' => "&lt;".into(),
        '>' => "&gt;".into(),
        '&' => "&amp;".into(),
        '"' | '\'' => format!("&#{};", u32::from(character)),
        _ => character.into(),
    }
}

fn escaped_for_script(character: char) -> String {
    match character {
        '\\' | '\'' | '"' => format!("\\{character}"),
        '<' | '>' | '&' | '=' | '\0'..' ' | '\u{2028}' | '\u{2029}' => format!("\\u{:04X}", u32::from(character)),
        _ => character.into(),
    }
}

/// A part of a list, or of the bytes of a text (`text/template/funcs.go`).
fn slice(arguments: &[Value]) -> Result<Value, String> {
    let range = |length: usize| {
        let bound = |at: usize, otherwise: usize| {
            let Some(index) = arguments.get(at) else { return Ok(otherwise) };
            let found = index.as_u64().filter(|index| *index <= length as u64);
            found.map(|index| index as usize).ok_or_else(|| format!("index out of range: {index}"))
        };
        let (from, to) = (bound(1, 0)?, bound(2, length)?);
        if from > to { Err(format!("invalid slice index: {from} > {to}")) } else { Ok(from..to) }
    };
    match arguments.first() {
        Some(Value::String(text)) => {
            Ok(String::from_utf8_lossy(&text.as_bytes()[range(text.len())?]).into_owned().into())
        }
        Some(Value::Array(items)) => Ok(items[range(items.len())?].to_vec().into()),
        None | Some(Value::Null) => Err("slice of untyped nil".to_owned()),
        Some(_) => Err("can't slice item of this type".to_owned()),
    }
}

fn formatted(arguments: &[Value]) -> Result<String, String> {
    let Some((Value::String(format), values)) = arguments.split_first() else {
        return Err("wrong type for value; expected string".to_owned());
    };
    let (mut out, mut values) = (String::new(), values.iter());
    let mut chars = format.chars();
    while let Some(c) = chars.next() {
        if c != '%' {
            out.push(c);
            continue;
        }
        let mut form = String::new();
        let verb = loop {
            match chars.next() {
                Some(c) if c.is_ascii_digit() || matches!(c, '-' | '.' | '+') => form.push(c),
                Some(c) => break c,
                None => break '%',
            }
        };
        if verb == '%' {
            out.push('%');
            continue;
        }
        let Some(value) = values.next() else {
            out.push_str(&format!("%!{verb}(MISSING)"));
            continue;
        };
        let sizes = form.trim_start_matches(['-', '+', '0']);
        let flags = &form[..form.len() - sizes.len()];
        // Go also rejects wider fields (fmt/print.go, `tooLarge`).
        let size = |digits: &str| digits.parse().ok().filter(|size| *size <= 1_000_000_usize);
        let (width, precision) =
            sizes.split_once('.').map_or((sizes, None), |(width, digits)| (width, Some(size(digits).unwrap_or(0))));
        let text = match (verb, value.as_f64(), value.as_i64()) {
            ('q', ..) => crate::quote(&shown(value)),
            ('f', Some(number), _) => format!("{number:.*}", precision.unwrap_or(6).min(1000)),
            ('x', _, Some(number)) => format!("{number:x}"),
            ('s', ..) => shown(value).chars().take(precision.unwrap_or(usize::MAX)).collect(),
            ('d' | 'v' | 't' | 'g', ..) => shown(value),
            _ => format!("%!{verb}({})", shown(value)),
        };
        let (sign, digits) = match text.strip_prefix('-').filter(|_| value.is_number()) {
            Some(digits) => ("-", digits),
            None if flags.contains('+') && value.is_number() => ("+", text.as_str()),
            None => ("", text.as_str()),
        };
        let missing = size(width).unwrap_or(0).saturating_sub(sign.len() + digits.chars().count());
        if flags.contains('-') {
            out.extend([sign, digits, &" ".repeat(missing)]);
        } else if flags.contains('0') && value.is_number() {
            out.extend([sign, &"0".repeat(missing), digits]);
        } else {
            out.extend([&" ".repeat(missing), sign, digits]);
        }
    }
    Ok(out)
}
