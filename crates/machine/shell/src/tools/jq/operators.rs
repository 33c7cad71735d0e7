//! Arithmetic and comparison of values.

use super::eval::{Stop, error};
use super::parts::{Field, Parts};
use super::value::Value::{self, Array, Bool, Null, Number, Object, Text};
use crate::os::meter::{self, Work};

/// The maximum length of a string or array that an operator returns.
const MAX_LENGTH: usize = 16 << 20;

pub fn apply(operator: &str, left: &Value, right: &Value) -> Result<Value, Stop> {
    let order = || left.order(right);
    match operator {
        "==" => return Ok(Bool(order().is_eq())),
        "!=" => return Ok(Bool(order().is_ne())),
        "<" => return Ok(Bool(order().is_lt())),
        "<=" => return Ok(Bool(order().is_le())),
        ">" => return Ok(Bool(order().is_gt())),
        ">=" => return Ok(Bool(order().is_ge())),
        _ => {}
    }
    let both = |what: &str| {
        error(format!("{} ({}) and {} ({}) cannot be {what}", left.kind(), left.brief(), right.kind(), right.brief()))
    };
    match (operator, left, right) {
        ("+", Null, other) | ("+", other, Null) => Ok(other.clone()),
        ("+", Number(a), Number(b)) => Ok(Number(a + b)),
        ("+", Text(a), Text(b)) if a.len() + b.len() < MAX_LENGTH => Ok(Value::text(format!("{a}{b}"))),
        ("+", Array(_), Array(_)) | ("+", Object(_), Object(_)) => apply_in_place(operator, left.clone(), right),
        ("+", ..) => both("added"),
        ("-", Number(a), Number(b)) => Ok(Number(a - b)),
        ("-", Array(a), Array(b)) => Ok(difference(a, b)),
        ("-", ..) => both("subtracted"),
        ("*", Number(a), Number(b)) => Ok(Number(a * b)),
        ("*", Text(text), Number(count)) | ("*", Number(count), Text(text)) => {
            if *count <= 0.0 {
                return Ok(Null);
            }
            let times = count.max(1.0) as usize;
            if text.len().saturating_mul(times) > MAX_LENGTH {
                return error("Repeat string result too long");
            }
            Ok(Value::text(text.repeat(times)))
        }
        ("*", Object(a), Object(b)) => Ok(merge(a.clone(), b, true)),
        ("*", ..) => both("multiplied"),
        ("/", Number(_), Number(0.0)) => both("divided because the divisor is zero"),
        ("/", Number(a), Number(b)) => Ok(Number(a / b)),
        ("/", Text(a), Text(b)) => Ok(split(a, b)),
        ("/", ..) => both("divided"),
        ("%", Number(a), Number(b)) => {
            let (a, b) = (*a as i64, *b as i64);
            if b == 0 {
                both("divided because the divisor is zero")
            } else {
                Ok(Number(a.wrapping_rem(b.wrapping_abs()) as f64))
            }
        }
        _ => both("divided"),
    }
}

fn difference(items: &[Value], removed: &[Value]) -> Value {
    meter::count(Work::Step, items.len() + removed.len());

    // NaN equals nothing, and has no place in an order.
    let mut removed: Vec<&Value> = removed.iter().filter(|value| value.order(value).is_eq()).collect();
    crate::order::sort_by(&mut removed, |a, b| a.order(b));

    let remains = |item: &&Value| removed.binary_search_by(|value| value.order(item)).is_err();
    Value::array(items.iter().filter(remains).cloned().collect())
}

pub fn split(text: &str, separator: &str) -> Value {
    if text.is_empty() {
        return Value::array(Vec::new());
    }
    if separator.is_empty() {
        return Value::array(text.chars().map(|c| Value::text(c.to_string())).collect());
    }
    Value::array(text.split(separator).map(Value::text).collect())
}

/// Like [`apply`], but an array or an object that is not shared grows without a copy.
pub fn apply_in_place(operator: &str, left: Value, right: &Value) -> Result<Value, Stop> {
    match (operator, left, right) {
        ("+", Array(mut items), Array(more)) => {
            items.append(more);
            Ok(Array(items))
        }
        ("+", Object(fields), Object(more)) => Ok(merge(fields, more, false)),
        (_, left, _) => apply(operator, &left, right),
    }
}

fn merge(mut fields: Parts<Field>, more: &[Field], deep: bool) -> Value {
    for (key, value) in more {
        meter::count(Work::Scan, 1);
        if meter::is_exceeded() {
            break;
        }
        let at = fields.entry(key);
        let merged = match (fields.take(at), value) {
            (Object(old), Object(new)) if deep => merge(old, new, true),
            _ => value.clone(),
        };
        fields.put(at, merged);
    }
    Object(fields)
}
