//! The functions of the language (`text/template/funcs.go`).

use std::cmp::Ordering;

use super::format::{print, printf, shown};
use super::value::{Shape, Value};
use super::{Call, Function, NO_VALUE, Outcome, function, ok};

pub static ALL: &[Function] = &[
    // The evaluator returns an earlier argument if that decides.
    function("and or", "aa*", |c| Ok(c.any(c.arguments.len() - 1))),
    function("not", "a", |c| ok(!c.any(0).is_true())),
    function("len", "a", length),
    function("index", "aa*", |c| match c.any(0) {
        Value::Nil => Err("index of untyped nil".into()),
        first => c.from(1).iter().try_fold(first, |of, key| index(&of, key)),
    }),
    function("slice", "aa*", slice),
    function("call", "aa*", |c| Err(format!("non-function of type {}", c.any(0).type_name()).into())),
    function("print", "d*", |c| ok(print(c.from(0)))),
    function("println", "d*", |c| ok(c.from(0).iter().map(shown).collect::<Vec<_>>().join(" ") + "\n")),
    function("printf", "sd*", |c| ok(printf(&c.text(0), c.from(1)))),
    function("html", "d*", |c| escaped(c, for_html)),
    function("js", "d*", |c| escaped(c, for_script)),
    function("urlquery", "d*", |c| escaped(c, for_query)),
    function("eq", "aa*", |c| {
        if c.from(1).is_empty() {
            return Err("missing argument for comparison".into());
        }
        for other in c.from(1) {
            if is_equal(c, &c.any(0), other)? {
                return ok(true);
            }
        }
        ok(false)
    }),
    function("ne", "aa", |c| ok(!is_equal(c, &c.any(0), &c.any(1))?)),
    function("lt", "aa", |c| ok(order(c)?.is_lt())),
    function("le", "aa", |c| ok(order(c)?.is_le())),
    function("gt", "aa", |c| ok(order(c)?.is_gt())),
    function("ge", "aa", |c| ok(order(c)?.is_ge())),
];

/// `strings.ToLower`, `ToUpper` and `Title`, under the names that many programs give them.
pub static LETTER_CASE: &[Function] = &[
    function("lower", "s", |c| ok(c.text(0).to_lowercase())),
    function("upper", "s", |c| ok(c.text(0).to_uppercase())),
    function("title", "s", |c| {
        let is_boundary = |c: char| c.is_whitespace() || c.is_ascii() && !c.is_alphanumeric() && c != '_';
        let (mut text, mut previous) = (String::new(), ' ');
        for letter in c.text(0).chars() {
            if is_boundary(previous) {
                text.extend(letter.to_uppercase())
            } else {
                text.push(letter)
            }
            previous = letter;
        }
        ok(text)
    }),
];

fn length(call: &Call) -> Outcome {
    let value = call.any(0);
    let length = match (&value, value.dict(), value.bytes()) {
        (Value::List(items, _), ..) => items.0.len(),
        (_, Some(map), _) => map.0.borrow().len(),
        (.., Some(bytes)) => bytes.len(),
        (Value::Nil, ..) if call.lacks_value => return Err("reflect: call of reflect.Value.Type on zero Value".into()),
        (Value::Nil, ..) => return Err("len of nil pointer".into()),
        _ => return Err(format!("len of type {}", value.type_name()).into()),
    };
    Ok(Value::Int(length as i64))
}

/// An index up to and including `length` (`indexArg`).
fn bound(key: &Value, length: usize) -> Result<usize, String> {
    match key.integer() {
        Some(at) => usize::try_from(at).ok().filter(|at| *at <= length).ok_or(format!("index out of range: {at}")),
        None if key.is_nil() => Err("cannot index slice/array with nil".to_owned()),
        None => Err(format!("cannot index slice/array with type {}", key.type_name())),
    }
}

fn slice(call: &Call) -> Outcome {
    let (of, indexes) = (call.any(0), call.from(1));
    let range = |length: usize| {
        let mut bounds = [0, length, length];
        for (at, index) in bounds.iter_mut().zip(indexes) {
            *at = bound(index, length)?;
        }
        match bounds {
            [low, high, _] | [_, low, high] if low > high => Err(format!("invalid slice index: {low} > {high}")),
            [low, high, _] => Ok(low..high),
        }
    };
    match (&of, of.bytes()) {
        (Value::Nil, _) => Err("slice of untyped nil".into()),
        _ if indexes.len() > 3 => Err(format!("too many slice indexes: {}", indexes.len()).into()),
        (Value::List(items, of), _) => Ok(Value::list_of(*of, items.0[range(items.0.len())?].to_vec())),
        (_, Some(_)) if indexes.len() == 3 => Err("cannot 3-index slice a string".into()),
        (_, Some(bytes)) => Ok(Value::string(&bytes[range(bytes.len())?])),
        _ => Err(format!("can't slice item of type {}", of.type_name()).into()),
    }
}

fn index(of: &Value, key: &Value) -> Outcome {
    let position = |length: usize| match bound(key, length)? {
        at if at == length => Err("reflect: slice index out of range".to_owned()),
        at => Ok(at),
    };
    match (of, of.dict(), of.bytes()) {
        (Value::List(items, _), ..) => Ok(items.0[position(items.0.len())?].clone()),
        (.., Some(bytes)) => Ok(Value::Int(bytes[position(bytes.len())?].into())),
        (_, Some(map), _) => match key {
            Value::Text(key) if matches!(of, Value::Map(_, Shape::Texts)) => Ok(map.get(key).unwrap_or("".into())),
            Value::Text(key) => Ok(map.get(key).unwrap_or_default()),
            Value::Nil => Err("value is nil; should be of type string".into()),
            _ => Err(format!("value has type {}; should be string", key.type_name()).into()),
        },
        (Value::Nil, ..) => Err("index of nil pointer".into()),
        _ => Err(format!("can't index item of type {}", of.type_name()).into()),
    }
}

/// Compares two numbers of the same kind, or two strings.
fn compare(call: &Call, one: &Value, other: &Value) -> Result<Option<Ordering>, String> {
    call.engine.budget.spend(one.bytes().map_or(0, <[u8]>::len) / 16)?;
    Ok(match (one, other) {
        (Value::Float(one), Value::Float(other)) => one.partial_cmp(other),
        _ if one.is_string() && other.is_string() => Some(one.bytes().cmp(&other.bytes())),
        _ => one.integer().zip(other.integer()).map(|(one, other)| one.cmp(&other)),
    })
}

fn incompatible(one: &Value, other: &Value) -> String {
    format!("incompatible types for comparison: {} and {}", one.type_name(), other.type_name())
}

fn is_basic(value: &Value) -> bool {
    matches!(value.kind(), "bool" | "int" | "int64" | "float64" | "string")
}

fn is_equal(call: &Call, one: &Value, other: &Value) -> Result<bool, String> {
    match (one, other, compare(call, one, other)?) {
        (.., Some(order)) => Ok(order.is_eq()),
        (Value::Nil, ..) | (_, Value::Nil, _) => Ok(one.is_nil() && other.is_nil()),
        (Value::Bool(_), Value::Bool(_), _) => Ok(one.is_true() == other.is_true()),
        (Value::Opaque(own, _), Value::Opaque(theirs, _), _) if one.kind() == "struct" => Ok(own == theirs),
        _ if is_basic(one) || is_basic(other) => Err(incompatible(one, other)),
        _ => Err(format!("non-comparable type {}", other.type_name())),
    }
}

fn order(call: &Call) -> Result<Ordering, String> {
    let (one, other) = (call.any(0), call.any(1));
    let is_mixed = is_basic(&one) && is_basic(&other) && one.kind() != other.kind();
    let why = || if is_mixed { incompatible(&one, &other) } else { "invalid type for comparison".to_owned() };
    compare(call, &one, &other)?.ok_or_else(why)
}

/// The arguments as one text (`evalArgs`), with each character escaped.
fn escaped(call: &Call, escape: fn(char) -> String) -> Outcome {
    let printable = |value: &Value| if value.is_nil() { NO_VALUE.into() } else { value.clone() };
    ok(print(&call.from(0).iter().map(printable).collect::<Vec<_>>()).chars().map(escape).collect::<String>())
}

fn for_query(character: char) -> String {
    match character {
        ' ' => "+".into(),
        '-' | '_' | '.' | '~' | '0'..='9' | 'A'..='Z' | 'a'..='z' => character.into(),
        _ => character.to_string().bytes().map(|byte| format!("%{byte:02X}")).collect(),
    }
}

fn for_html(character: char) -> String {
    match character {
        '<' => "&lt;".into(),
        '>' => "&gt;".into(),
        '&' => "&amp;".into(),
        '"' | '\'' => format!("&#{};", u32::from(character)),
        _ => character.into(),
    }
}

fn for_script(character: char) -> String {
    match character {
        '\\' | '\'' | '"' => format!("\\{character}"),
        '<' | '>' | '&' | '=' | '\0'..' ' | '\u{2028}' | '\u{2029}' => format!("\\u{:04X}", u32::from(character)),
        _ => character.into(),
    }
}
