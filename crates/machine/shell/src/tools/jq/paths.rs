//! Accesses values by index, slice and path, and changes them.

use super::eval::{Stop, error};
use super::parts::Parts;
use super::value::Value;
use crate::limits::Limit;
use std::rc::Rc;

/// The maximum length of an array that an assignment creates.
const MAX_LENGTH: usize = 1_000_000;

/// `.[key]`
pub fn index(base: &Value, key: &Value) -> Result<Value, Stop> {
    match (base, key) {
        (Value::Object(_), Value::Text(name)) => Ok(base.get(name).cloned().unwrap_or(Value::Null)),
        (Value::Array(items), Value::Number(number)) => {
            let at = position(*number, items.len());
            Ok(at.and_then(|at| items.get(at)).cloned().unwrap_or(Value::Null))
        }
        (Value::Null, Value::Text(_) | Value::Number(_) | Value::Null) => Ok(Value::Null),
        (Value::Array(_) | Value::Text(_) | Value::Null, Value::Object(_)) => {
            let bound = |name| key.get(name).cloned().unwrap_or(Value::Null);
            slice(base, &bound("start"), &bound("end"))
        }
        (Value::Array(items), Value::Array(wanted)) => {
            let found = (0..items.len()).filter(|at| !wanted.is_empty() && items[*at..].starts_with(wanted));
            Ok(Value::array(found.map(|at| Value::Number(at as f64)).collect()))
        }
        (_, Value::Text(name)) => error(format!("Cannot index {} with string \"{name}\"", base.kind())),
        _ => error(format!("Cannot index {} with {}", base.kind(), key.kind())),
    }
}

fn position(number: f64, length: usize) -> Option<usize> {
    let number = number.floor();
    let number = if number < 0.0 { number + length as f64 } else { number };
    (0.0..1e15).contains(&number).then_some(number as usize)
}

fn bounds(from: &Value, to: &Value, length: usize) -> Result<(usize, usize), Stop> {
    let bound = |value: &Value, default: f64, up: bool| match value {
        Value::Null => Ok(default),
        Value::Number(number) => {
            let number = if up { number.ceil() } else { number.floor() };
            Ok(if number < 0.0 { number + length as f64 } else { number })
        }
        _ => error("Start and end indices of an array slice must be numbers"),
    };
    let from = bound(from, 0.0, false)?.clamp(0.0, length as f64) as usize;
    let to = bound(to, length as f64, true)?.clamp(0.0, length as f64) as usize;
    Ok((from, to.max(from)))
}

/// `.[from:to]`
pub fn slice(base: &Value, from: &Value, to: &Value) -> Result<Value, Stop> {
    match base {
        Value::Null => Ok(Value::Null),
        Value::Array(items) => {
            let (from, to) = bounds(from, to, items.len())?;
            Ok(Value::array(items[from..to].to_vec()))
        }
        Value::Text(text) => {
            let chars: Vec<char> = text.chars().collect();
            let (from, to) = bounds(from, to, chars.len())?;
            Ok(Value::text(chars[from..to].iter().collect::<String>()))
        }
        other => error(format!("Cannot index {} with object", other.kind())),
    }
}

pub fn get(value: &Value, path: &[Value]) -> Result<Value, Stop> {
    let mut value = value.clone();
    for key in path {
        if value == Value::Null {
            return Ok(Value::Null);
        }
        value = index(&value, key)?;
    }
    Ok(value)
}

/// Replaces the value at a path. Whatever is not shared on the way there changes in place.
pub fn set(value: Value, path: &[Value], new: Value) -> Result<Value, Stop> {
    update(value, path, &mut |_| Ok(new.clone()))
}

/// Like [`set`], with a function that gets the old value.
pub fn update(
    value: Value,
    path: &[Value],
    change: &mut dyn FnMut(Value) -> Result<Value, Stop>,
) -> Result<Value, Stop> {
    let check = |depth: usize| {
        if path.len() + depth <= super::value::DEEPEST {
            return Ok(());
        }
        Limit::Jq.report();
        error("the value nests too deeply")
    };

    check(0)?;
    descend(value, path, &mut |old| {
        let new = change(old)?;
        if !path.is_empty() {
            check(new.depth())?;
        }
        Ok(new)
    })
}

fn descend(value: Value, path: &[Value], change: &mut dyn FnMut(Value) -> Result<Value, Stop>) -> Result<Value, Stop> {
    let Some((key, rest)) = path.split_first() else { return change(value) };
    match (value, key) {
        (Value::Null, Value::Text(_)) => descend(Value::object(Vec::new()), path, change),
        (Value::Null, Value::Number(_)) => descend(Value::array(Vec::new()), path, change),
        (Value::Object(mut fields), Value::Text(name)) => {
            let at = fields.entry(name);
            let child = descend(fields.take(at), rest, change)?;
            fields.put(at, child);
            Ok(Value::Object(fields))
        }
        (Value::Array(mut items), Value::Number(number)) => {
            let Some(at) = position(*number, items.len()) else {
                return error("Out of bounds negative array index");
            };
            if at >= MAX_LENGTH {
                Limit::Jq.report();
                return error("Array index too large");
            }
            if at >= items.len() {
                items.append(&vec![Value::Null; at + 1 - items.len()]);
            }
            if at >= items.len() {
                return error("the filter takes too long");
            }
            let child = descend(items.take(at), rest, change)?;
            items.put(at, child);
            Ok(Value::Array(items))
        }
        (value @ (Value::Array(_) | Value::Null), Value::Object(_)) => {
            let items: &[Value] = if let Value::Array(items) = &value { items } else { &[] };
            let bound = |name| key.get(name).cloned().unwrap_or(Value::Null);
            let (from, to) = bounds(&bound("start"), &bound("end"), items.len())?;
            let old = slice(&value, &bound("start"), &bound("end"))?;
            let Value::Array(middle) = descend(old, rest, change)? else {
                return error("A slice of an array can only be assigned another array");
            };
            Ok(Value::array([&items[..from], &middle, &items[to..]].concat()))
        }
        (value, Value::Text(name)) => error(format!("Cannot index {} with string \"{name}\"", value.kind())),
        (value, _) => error(format!("Cannot index {} with {}", value.kind(), key.kind())),
    }
}

/// Deletes the values at these paths. Their indices refer to the value before any deletion.
pub fn delete(value: Value, mut paths: Vec<Rc<Vec<Value>>>) -> Result<Value, Stop> {
    if paths.is_empty() {
        return Ok(value);
    }
    crate::order::sort_by(&mut paths, |a, b| Value::array(a.to_vec()).order(&Value::array(b.to_vec())));
    delete_sorted(value, &paths.iter().map(|path| path.as_slice()).collect::<Vec<_>>())
}

/// Deletes what is inside of the children first, and then all children at once (jq: `src/jv_aux.c`, `delpaths_sorted`).
fn delete_sorted(mut value: Value, paths: &[&[Value]]) -> Result<Value, Stop> {
    if value == Value::Null || paths.iter().any(|path| path.is_empty()) {
        return Ok(Value::Null);
    }

    let mut keys = Vec::new();
    for group in paths.chunk_by(|a, b| a[0] == b[0]) {
        let key = &group[0][0];
        if group[0].len() == 1 {
            keys.push(key);
        } else if index(&value, key)? != Value::Null {
            let inner: Vec<&[Value]> = group.iter().map(|path| &path[1..]).collect();
            value = descend(value, std::slice::from_ref(key), &mut |child| delete_sorted(child, &inner))?;
        }
    }
    if keys.is_empty() { Ok(value) } else { without(&value, &keys) }
}

/// An array or an object without the children with these keys.
fn without(value: &Value, keys: &[&Value]) -> Result<Value, Stop> {
    fn kept<T: super::parts::Part>(all: &[T], is_deleted: &[bool]) -> Parts<T> {
        Parts::new(
            all.iter().zip(is_deleted).filter(|(_, is_deleted)| !**is_deleted).map(|(it, _)| it.clone()).collect(),
        )
    }

    let length = match value {
        Value::Array(items) => items.len(),
        Value::Object(fields) => fields.len(),
        _ => 0,
    };
    let mut is_deleted = vec![false; length];
    for key in keys {
        let single = |at: Option<usize>| at.filter(|at| *at < length).map_or((0, 0), |at| (at, at + 1));
        let (from, to) = match (value, key) {
            (Value::Object(fields), Value::Text(name)) => single(fields.position(name)),
            (Value::Array(_), Value::Number(number)) => single(position(*number, length)),
            (Value::Array(_), Value::Object(_)) => {
                let bound = |name| key.get(name).cloned().unwrap_or(Value::Null);
                bounds(&bound("start"), &bound("end"), length)?
            }
            _ => return error(format!("Cannot delete field at {} index of {}", key.kind(), value.kind())),
        };
        is_deleted[from..to].fill(true);
    }

    Ok(match value {
        Value::Array(items) => Value::Array(kept(items, &is_deleted)),
        Value::Object(fields) => Value::Object(kept(fields, &is_deleted)),
        other => other.clone(),
    })
}
