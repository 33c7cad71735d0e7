//! The functions and operators of expressions: the standard ones of the language, and the Kubernetes libraries for
//! strings, lists, quantities and regular expressions (`staging/src/k8s.io/apiserver/pkg/cel/library`).

use std::cmp::Ordering;
use std::rc::Rc;

use regex_lite::Regex;

use super::parser::Expr;
use super::value::Value;
use crate::quantity;

/// The maximum length of a string that an expression builds.
const LONGEST: usize = 1 << 20;
const TYPES: [&str; 9] = ["int", "uint", "double", "bool", "string", "list", "map", "null_type", "type"];

/// The type that a name such as `int` refers to.
pub(super) fn type_of_name(name: &str) -> Option<&'static str> {
    TYPES.into_iter().find(|known| *known == name)
}

/// Libraries whose functions are called with a prefix, such as `optional.of(x)`.
const LIBRARIES: [&str; 3] = ["jsonpatch", "optional", "sets"];

/// The library in a function's prefix.
pub(super) fn library(target: &Expr) -> Option<&'static str> {
    let Expr::Name(name, _) = target else { return None };
    LIBRARIES.into_iter().find(|known| known == name)
}

/// Calls a function of a library.
pub(super) fn of_library<'a>(library: &str, name: &str, arguments: &[Value<'a>]) -> Result<Value<'a>, String> {
    let holds = |all: &[Value], some: &[Value]| some.iter().all(|item| all.iter().any(|known| known.equals(item)));
    Ok(match (library, name, arguments) {
        ("jsonpatch", "escapeKey", [Value::Text(key)]) => Value::text(key.replace('~', "~0").replace('/', "~1")),
        ("optional", "none", []) => Value::Optional(None),
        ("optional", "of", [value]) => Value::Optional(Some(Rc::new(value.clone()))),
        ("optional", "ofNonZeroValue", [value]) => {
            Value::Optional(Some(value).filter(|value| !value.is_zero()).cloned().map(Rc::new))
        }
        ("optional", "unwrap", [list]) => of_list(list.items().unwrap_or_default(), "unwrapOpt", &[])?,
        ("sets", _, [one, other]) => {
            let (Some(one), Some(other)) = (one.items(), other.items()) else { return none() };
            Value::Bool(match name {
                "contains" => holds(&one, &other),
                "equivalent" => holds(&one, &other) && holds(&other, &one),
                "intersects" => other.iter().any(|item| holds(&one, std::slice::from_ref(item))),
                _ => return unknown(name),
            })
        }
        _ => return unknown(name),
    })
}

fn none<T>() -> Result<T, String> {
    Err("no such overload".into())
}

/// Calls a function, as a method if there is a target.
pub(super) fn call<'a>(target: Option<Value<'a>>, name: &str, arguments: &[Value<'a>]) -> Result<Value<'a>, String> {
    match (target, arguments) {
        (None, [left, right]) if !name.starts_with(char::is_alphabetic) || name == "in" => operator(name, left, right),
        (None, [value]) => of_one(name, value),
        (None, _) => unknown(name),
        (Some(Value::Text(text)), arguments) => of_text(&text, name, arguments),
        (Some(target @ (Value::Quantity(_) | Value::Duration(_) | Value::Time(_))), arguments) => {
            of_amount(&target, name, arguments)
        }
        (Some(Value::Optional(inner)), arguments) => match (name, arguments) {
            ("hasValue", []) => Ok(Value::Bool(inner.is_some())),
            ("value", []) => {
                inner.map_or_else(|| Err("optional.none() dereference".into()), |inner| Ok((*inner).clone()))
            }
            ("orValue", [other]) => Ok(inner.map_or_else(|| other.clone(), |inner| (*inner).clone())),
            ("or", [other]) => Ok(if inner.is_some() { Value::Optional(inner) } else { other.clone() }),
            _ => unknown(name),
        },
        (Some(target), arguments) => match target.items() {
            Some(items) => of_list(items, name, arguments),
            None if name == "size" => of_one(name, &target),
            None => unknown(name),
        },
    }
}

fn unknown<T>(name: &str) -> Result<T, String> {
    Err(format!("found no matching overload for '{name}'"))
}

fn operator<'a>(sign: &str, left: &Value<'a>, right: &Value<'a>) -> Result<Value<'a>, String> {
    let compared = |fits: fn(Ordering) -> bool| match left.order(right) {
        Some(order) => Ok(Value::Bool(fits(order))),
        None => none(),
    };
    match sign {
        "==" => Ok(Value::Bool(left.equals(right))),
        "!=" => Ok(Value::Bool(!left.equals(right))),
        "<" => compared(Ordering::is_lt),
        "<=" => compared(Ordering::is_le),
        ">" => compared(Ordering::is_gt),
        ">=" => compared(Ordering::is_ge),
        "in" => match (right.items(), right.keys()) {
            (Some(items), _) | (None, Some(items)) => Ok(Value::Bool(items.iter().any(|item| item.equals(left)))),
            _ => none(),
        },
        _ => arithmetic(sign, left, right),
    }
}

/// Checked arithmetic for signed and unsigned integers; `None` on overflow.
macro_rules! checked {
    ($sign:expr, $left:expr, $right:expr) => {
        match $sign {
            "+" => $left.checked_add($right),
            "-" => $left.checked_sub($right),
            "*" => $left.checked_mul($right),
            "/" => $left.checked_div($right),
            _ => $left.checked_rem($right),
        }
    };
}

fn arithmetic<'a>(sign: &str, left: &Value<'a>, right: &Value<'a>) -> Result<Value<'a>, String> {
    if matches!((sign, right), ("/" | "%", Value::Int(0) | Value::Uint(0))) {
        return Err(if sign == "/" { "division by zero" } else { "modulus by zero" }.into());
    }
    let overflow = || "integer overflow".to_owned();
    match (left, right) {
        (Value::Int(left), Value::Int(right)) => checked!(sign, left, *right).map(Value::Int).ok_or_else(overflow),
        (Value::Uint(left), Value::Uint(right)) => checked!(sign, left, *right).map(Value::Uint).ok_or_else(overflow),
        (Value::Double(left), Value::Double(right)) => match sign {
            "+" => Ok(Value::Double(left + right)),
            "-" => Ok(Value::Double(left - right)),
            "*" => Ok(Value::Double(left * right)),
            "/" => Ok(Value::Double(left / right)),
            _ => none(),
        },
        (Value::Text(left), Value::Text(right)) if sign == "+" => match left.len() + right.len() <= LONGEST {
            true => Ok(Value::text(format!("{left}{right}"))),
            false => Err("operation cancelled: actual cost limit exceeded".into()),
        },
        (Value::Time(left), Value::Duration(right)) if sign == "+" => {
            Ok(Value::Time(left.saturating_add(right / 1_000_000)))
        }
        (Value::Time(left), Value::Duration(right)) if sign == "-" => {
            Ok(Value::Time(left.saturating_sub(right / 1_000_000)))
        }
        (Value::Time(left), Value::Time(right)) if sign == "-" => {
            Ok(Value::Duration(left.saturating_sub(*right).saturating_mul(1_000_000)))
        }
        (Value::Duration(left), Value::Duration(right)) if sign == "+" => {
            Ok(Value::Duration(left.saturating_add(*right)))
        }
        (Value::Duration(left), Value::Duration(right)) if sign == "-" => {
            Ok(Value::Duration(left.saturating_sub(*right)))
        }
        _ => match (sign, left.items(), right.items()) {
            ("+", Some(left), Some(right)) if left.len() + right.len() <= LONGEST => {
                Ok(Value::List(Rc::new([left, right].concat())))
            }
            _ => none(),
        },
    }
}

/// Functions with one argument and no target, mostly conversions.
fn of_one<'a>(name: &str, value: &Value<'a>) -> Result<Value<'a>, String> {
    let wrong = |kind: &str| format!("{kind} conversion error: {}", value.shown());
    Ok(match (name, value) {
        ("!", Value::Bool(value)) => Value::Bool(!value),
        ("-", Value::Int(number)) => Value::Int(number.checked_neg().ok_or("integer overflow")?),
        ("-", Value::Double(number)) => Value::Double(-number),
        ("size", Value::Text(text)) => Value::Int(length(text.chars().count())),
        ("size", _) => match value.items().or_else(|| value.keys()) {
            Some(items) => Value::Int(length(items.len())),
            None => return none(),
        },
        ("type", _) => Value::Type(value.type_name()),
        ("dyn", _) => value.clone(),
        ("string", _) => Value::text(value.shown()),
        ("int", Value::Text(text)) => Value::Int(text.parse().map_err(|_| wrong("type"))?),
        ("int", Value::Double(number)) => Value::Int(*number as i64),
        ("int", Value::Uint(number)) => Value::Int(i64::try_from(*number).map_err(|_| "integer overflow")?),
        ("int", Value::Int(_)) | ("uint", Value::Uint(_)) | ("double", Value::Double(_)) | ("bool", Value::Bool(_)) => {
            value.clone()
        }
        ("int", Value::Time(seconds)) => Value::Int(*seconds),
        ("uint", Value::Int(number)) => Value::Uint(u64::try_from(*number).map_err(|_| "unsigned integer overflow")?),
        ("uint", Value::Text(text)) => Value::Uint(text.parse().map_err(|_| wrong("type"))?),
        ("double", Value::Int(number)) => Value::Double(*number as f64),
        ("double", Value::Uint(number)) => Value::Double(*number as f64),
        ("double", Value::Text(text)) => Value::Double(text.parse().map_err(|_| wrong("type"))?),
        ("bool", Value::Text(text)) => match text.as_ref() {
            "true" | "True" | "TRUE" | "t" | "1" => Value::Bool(true),
            "false" | "False" | "FALSE" | "f" | "0" => Value::Bool(false),
            _ => return Err(wrong("type")),
        },
        ("duration", Value::Text(text)) => {
            Value::Duration(calendar::duration::parse(text).map_err(|_| wrong("duration"))? / 1_000)
        }
        ("timestamp", Value::Text(text)) => {
            Value::Time(calendar::rfc3339::parse(text).ok_or_else(|| wrong("timestamp"))?)
        }
        ("quantity", Value::Text(text)) => Value::Quantity(
            quantity::milli(text)
                .ok_or("quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'")?,
        ),
        ("isQuantity", Value::Text(text)) => Value::Bool(quantity::milli(text).is_some()),
        _ => return unknown(name),
    })
}

fn length(count: usize) -> i64 {
    i64::try_from(count).unwrap_or(i64::MAX)
}

fn of_amount<'a>(target: &Value<'a>, name: &str, arguments: &[Value<'a>]) -> Result<Value<'a>, String> {
    let order = |other: &Value| target.order(other).map_or_else(none, Ok);
    Ok(match (target, name, arguments) {
        (_, "isGreaterThan", [other]) => Value::Bool(order(other)?.is_gt()),
        (_, "isLessThan", [other]) => Value::Bool(order(other)?.is_lt()),
        (_, "compareTo", [other]) => Value::Int(order(other)? as i64),
        (Value::Quantity(milli), "sign", []) => Value::Int(milli.signum() as i64),
        (Value::Quantity(milli), "isInteger", []) => Value::Bool(milli % 1_000 == 0),
        (Value::Quantity(milli), "asInteger", []) if milli % 1_000 == 0 => Value::Int((milli / 1_000) as i64),
        (Value::Quantity(_), "asInteger", []) => return Err("cannot convert value to integer".into()),
        (Value::Quantity(milli), "asApproximateFloat", []) => Value::Double(*milli as f64 / 1e3),
        (Value::Quantity(milli), "add" | "sub", [Value::Quantity(other)]) => {
            Value::Quantity(if name == "add" { milli.saturating_add(*other) } else { milli.saturating_sub(*other) })
        }
        (Value::Duration(micros), "getHours", []) => Value::Int(micros / 3_600_000_000),
        (Value::Duration(micros), "getMinutes", []) => Value::Int(micros / 60_000_000),
        (Value::Duration(micros), "getSeconds", []) => Value::Int(micros / 1_000_000),
        (Value::Time(seconds), _, []) => {
            let moment = calendar::Moment::of(*seconds);
            match name {
                "getFullYear" => Value::Int(moment.year),
                "getHours" => Value::Int(i64::from(moment.hour)),
                "getMinutes" => Value::Int(i64::from(moment.minute)),
                _ => return unknown(name),
            }
        }
        _ => return unknown(name),
    })
}

fn of_text<'a>(text: &str, name: &str, arguments: &[Value<'a>]) -> Result<Value<'a>, String> {
    let place = |letters: Option<usize>| Value::Int(letters.map_or(-1, |at| length(text[..at].chars().count())));
    let expression = |pattern: &str| {
        Regex::new(pattern).map_err(|why| format!("error parsing regexp: {}", why.to_string().replace('\n', " ")))
    };
    let list = |items: Vec<String>| Value::List(Rc::new(items.into_iter().map(Value::text).collect()));
    Ok(match (name, arguments) {
        ("startsWith", [Value::Text(part)]) => Value::Bool(text.starts_with(part.as_ref())),
        ("endsWith", [Value::Text(part)]) => Value::Bool(text.ends_with(part.as_ref())),
        ("contains", [Value::Text(part)]) => Value::Bool(text.contains(part.as_ref())),
        ("matches", [Value::Text(pattern)]) => Value::Bool(expression(pattern)?.is_match(text)),
        ("find", [Value::Text(pattern)]) => {
            Value::text(expression(pattern)?.find(text).map_or("", |found| found.as_str()))
        }
        ("findAll", [Value::Text(pattern)]) => {
            list(expression(pattern)?.find_iter(text).map(|found| found.as_str().to_owned()).collect())
        }
        ("size", []) => Value::Int(length(text.chars().count())),
        ("lowerAscii", []) => Value::text(text.to_ascii_lowercase()),
        ("upperAscii", []) => Value::text(text.to_ascii_uppercase()),
        ("trim", []) => Value::text(text.trim()),
        ("indexOf", [Value::Text(part)]) => place(text.find(part.as_ref())),
        ("lastIndexOf", [Value::Text(part)]) => place(text.rfind(part.as_ref())),
        ("split", [Value::Text(part)]) if part.is_empty() => list(text.chars().map(String::from).collect()),
        ("split", [Value::Text(part)]) => list(text.split(part.as_ref()).map(str::to_owned).collect()),
        ("replace", [Value::Text(from), Value::Text(to)]) if text.len().saturating_mul(to.len() + 1) <= LONGEST => {
            Value::text(text.replace(from.as_ref(), to))
        }
        ("charAt", [Value::Int(at)]) => Value::text(
            usize::try_from(*at).ok().and_then(|at| text.chars().nth(at)).map(String::from).unwrap_or_default(),
        ),
        ("substring", [Value::Int(from)]) => part(text, *from, i64::MAX)?,
        ("substring", [Value::Int(from), Value::Int(to)]) => part(text, *from, *to)?,
        _ => return unknown(name),
    })
}

/// The characters from `from` up to, but not including, `to`.
fn part<'a>(text: &str, from: i64, to: i64) -> Result<Value<'a>, String> {
    let count = length(text.chars().count());
    let to = if to == i64::MAX { count } else { to };
    if from < 0 || from > to || to > count {
        return Err(format!("index out of range: {}", if from < 0 || from > count { from } else { to }));
    }
    let (from, to) = (usize::try_from(from).unwrap_or(0), usize::try_from(to).unwrap_or(0));
    Ok(Value::text(text.chars().skip(from).take(to - from).collect::<String>()))
}

fn of_list<'a>(items: Vec<Value<'a>>, name: &str, arguments: &[Value<'a>]) -> Result<Value<'a>, String> {
    let least = |first: Ordering| {
        let mut best: Option<&Value> = None;
        for item in &items {
            if best.is_none_or(|best| item.order(best) == Some(first)) {
                best = Some(item);
            }
        }
        best.cloned().ok_or_else(|| format!("{name} called on empty list"))
    };
    let place = |at: Option<usize>| Value::Int(at.map_or(-1, length));
    Ok(match (name, arguments) {
        ("size", []) => Value::Int(length(items.len())),
        ("join", separator) => {
            let separator = separator.first().map(Value::shown).unwrap_or_default();
            Value::text(items.iter().map(Value::shown).collect::<Vec<_>>().join(&separator))
        }
        ("first", []) => Value::Optional(items.first().cloned().map(Rc::new)),
        ("last", []) => Value::Optional(items.last().cloned().map(Rc::new)),
        ("unwrapOpt", []) => {
            let inner = items.iter().filter_map(|item| match item {
                Value::Optional(inner) => inner.as_ref().map(|inner| (**inner).clone()),
                other => Some(other.clone()),
            });
            Value::List(Rc::new(inner.collect()))
        }
        ("isSorted", []) => {
            Value::Bool(items.windows(2).all(|pair| pair[0].order(&pair[1]).is_some_and(Ordering::is_le)))
        }
        ("sum", []) => {
            let mut all = items.iter();
            let first = all.next().cloned().unwrap_or(Value::Int(0));
            all.try_fold(first, |sum, item| arithmetic("+", &sum, item))?
        }
        ("min", []) => least(Ordering::Less)?,
        ("max", []) => least(Ordering::Greater)?,
        ("indexOf", [wanted]) => place(items.iter().position(|item| item.equals(wanted))),
        ("lastIndexOf", [wanted]) => place(items.iter().rposition(|item| item.equals(wanted))),
        _ => return unknown(name),
    })
}
