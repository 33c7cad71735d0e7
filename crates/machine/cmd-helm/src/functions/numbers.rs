//! Arithmetic and conversions (Sprig: numeric.go).

use super::{Call, Function, Host, Outcome, as_text, function, ok};
use go_template::ITEM;
use go_template::format::print;
use go_template::value::{Of, Value};

pub static ALL: &[Function] = &[
    function("int", "a", |c| Ok(Value::Int(whole(&c.any(0))))),
    function("int64", "a", |c| Ok(Value::Int64(whole(&c.any(0))))),
    function("float64", "a", |c| ok(decimal(&c.any(0)))),
    function("atoi", "s", |c| Ok(Value::Int(c.text(0).parse().unwrap_or(0)))),
    function("toDecimal", "d", |c| Ok(Value::Int64(i64::from_str_radix(&as_text(&c.any(0)), 8).unwrap_or(0)))),
    function("add", "a*", |c| fold(c, i64::wrapping_add)),
    function("add1", "a", |c| Ok(Value::Int64(whole(&c.any(0)).wrapping_add(1)))),
    function("sub", "aa", |c| fold(c, i64::wrapping_sub)),
    function("mul", "aa*", |c| fold(c, i64::wrapping_mul)),
    function("max biggest", "aa*", |c| fold(c, i64::max)),
    function("min", "aa*", |c| fold(c, i64::min)),
    function("div mod", "aa", |c| match whole(&c.any(1)) {
        0 => Err("runtime error: integer divide by zero".into()),
        _ => fold(c, if c.name == "div" { i64::wrapping_div } else { i64::wrapping_rem }),
    }),
    function("addf", "a*", |c| exactly(c, |one, other| one + other)),
    function("add1f", "a", |c| ok(rounded(decimal(&c.any(0)) + 1.0))),
    function("subf", "aa*", |c| exactly(c, |one, other| one - other)),
    function("mulf", "aa*", |c| exactly(c, |one, other| one * other)),
    function("divf", "aa*", |c| {
        if c.from(1).iter().any(|one| decimal(one) == 0.0) {
            return Err("decimal division by 0".into());
        }
        // A quotient has sixteen decimal places.
        let divide = |one: f64, other: f64| format!("{:.16}", one / other).parse().unwrap_or(0.0);
        ok(c.from(0).iter().map(decimal).reduce(divide).unwrap_or(0.0))
    }),
    function("maxf", "aa*", |c| ok(c.from(0).iter().map(decimal).fold(f64::MIN, f64::max))),
    function("minf", "aa*", |c| ok(c.from(0).iter().map(decimal).fold(f64::MAX, f64::min))),
    function("ceil", "a", |c| ok(decimal(&c.any(0)).ceil())),
    function("floor", "a", |c| ok(decimal(&c.any(0)).floor())),
    function("round", "aif*", |c| {
        let factor = format!("1e{}", c.int(1).clamp(-300, 300)).parse().unwrap_or(1.0);
        let (scaled, from): (f64, f64) = (decimal(&c.any(0)) * factor, c.arguments.get(2).map_or(0.5, decimal));
        ok(if scaled.fract() >= from { scaled.ceil() } else { scaled.floor() } / factor)
    }),
    function("randInt", "ii", |c| match c.int(1).checked_sub(c.int(0)).filter(|span| *span > 0) {
        Some(span) => Ok(Value::Int(c.int(0) + (Host::of(c.engine).random() % span.unsigned_abs()) as i64)),
        None => Err("invalid argument to Intn".into()),
    }),
    function("until", "i", |c| Ok(Value::list_of(Of::Ints, steps(c, 0, c.int(0), c.int(0).signum())?))),
    function("untilStep", "iii", |c| Ok(Value::list_of(Of::Ints, steps(c, c.int(0), c.int(1), c.int(2))?))),
    function("seq", "i*", |c| {
        let (from, step, to) = match c.arguments.len() {
            1 => (1, None, c.int(0)),
            2 => (c.int(0), None, c.int(1)),
            3 => (c.int(0), Some(c.int(1)), c.int(2)),
            _ => return ok(""),
        };
        let direction = if to < from { -1 } else { 1 };
        ok(print(&steps(c, from, to.saturating_add(direction), step.unwrap_or(direction))?))
    }),
];

/// A value as a whole number, which is 0 if there is none (`github.com/spf13/cast`).
pub(super) fn whole(value: &Value) -> i64 {
    match value {
        Value::Float(number) => *number as i64,
        Value::Bool(is_set) => i64::from(*is_set),
        Value::Text(text) if text.len() < 100 => {
            let zeros =
                text.split_once('.').filter(|(_, places)| !places.is_empty() && places.bytes().all(|b| b == b'0'));
            go_compat::parse_int(zeros.map_or(&**text, |(digits, _)| digits), 0).unwrap_or(0)
        }
        other => other.integer().unwrap_or(0),
    }
}

fn decimal(value: &Value) -> f64 {
    match value {
        Value::Float(number) => *number,
        Value::Text(text) if text.len() < 1_000 => text.parse().unwrap_or(0.0),
        other => whole(other) as f64,
    }
}

fn fold(call: &Call, combine: fn(i64, i64) -> i64) -> Outcome {
    Ok(Value::Int64(call.from(0).iter().map(whole).reduce(combine).unwrap_or(0)))
}

/// Sprig calculates with decimal numbers, so that 0.1 and 0.2 make 0.3. Fifteen digits drop the error of binary ones.
fn rounded(number: f64) -> f64 {
    if number.fract() == 0.0 { number } else { format!("{number:.14e}").parse().unwrap_or(number) }
}

fn exactly(call: &Call, combine: fn(f64, f64) -> f64) -> Outcome {
    ok(call.from(0).iter().map(decimal).reduce(|one, other| rounded(combine(one, other))).unwrap_or(0.0))
}

fn steps(call: &Call, from: i64, to: i64, step: i64) -> Result<Vec<Value>, String> {
    let (from, distance, step) = (i128::from(from), i128::from(to) - i128::from(from), i128::from(step));
    let count = if distance.signum() * step.signum() > 0 { (distance.abs() - 1) / step.abs() + 1 } else { 0 };
    call.engine.budget.spend(usize::try_from(count).unwrap_or(usize::MAX).saturating_mul(ITEM))?;
    Ok((0..count).map(|at| Value::Int((from + at * step) as i64)).collect())
}
