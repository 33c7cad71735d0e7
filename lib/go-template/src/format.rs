//! Formats values like Go's package `fmt`. They must have passed [`super::Budget::walk`].

use super::LONGEST;
use super::value::Value;

/// The flags and sizes between `%` and the verb.
#[derive(Clone, Copy, Default)]
struct Form {
    is_left: bool,
    has_zeros: bool,
    is_alternate: bool,
    /// What stands before a number that is not negative.
    sign: &'static str,
    width: usize,
    precision: Option<usize>,
}

/// `%v`
pub fn shown(value: &Value) -> String {
    let mut out = String::new();
    write(&mut out, value, 'v', Form::default());
    out
}

/// `fmt.Sprint`, which separates two values if neither is a string.
pub fn print(values: &[Value]) -> String {
    let mut out = String::new();
    for (at, value) in values.iter().enumerate() {
        if at > 0 && !value.is_string() && !values[at - 1].is_string() {
            out.push(' ');
        }
        write(&mut out, value, 'v', Form::default());
    }
    out
}

/// `fmt.Sprintf`. It stops once the text is longer than any that is allowed.
pub fn printf(format: &str, values: &[Value]) -> String {
    let (mut out, mut next, mut is_reordered) = (String::new(), 0, false);
    let mut rest = format;
    while let Some((text, after)) = rest.split_once('%').filter(|_| out.len() <= LONGEST) {
        out.push_str(text);
        rest = after.trim_start_matches(['-', '+', '#', ' ', '0']);
        let has = |flag: char| after[..after.len() - rest.len()].contains(flag);
        let sign = [("+", '+'), (" ", ' ')].into_iter().find(|(_, flag)| has(*flag)).map_or("", |(sign, _)| sign);
        let mut form = Form { is_left: has('-'), has_zeros: has('0'), is_alternate: has('#'), sign, ..Form::default() };
        form.width = size(&mut rest, values, &mut next);
        if let Some(after) = rest.strip_prefix('.') {
            rest = after;
            form.precision = Some(size(&mut rest, values, &mut next));
        }
        if let Some((index, after)) = rest.strip_prefix('[').and_then(|inner| inner.split_once(']')) {
            (rest, is_reordered) = (after, true);
            next = index.parse::<usize>().unwrap_or(0).wrapping_sub(1);
        }
        let Some(verb) = rest.chars().next() else {
            out.push_str("%!(NOVERB)");
            break;
        };
        rest = &rest[verb.len_utf8()..];
        match values.get(next) {
            _ if verb == '%' => out.push('%'),
            None => out.push_str(&format!("%!{verb}({})", if is_reordered { "BADINDEX" } else { "MISSING" })),
            Some(value) => {
                write(&mut out, value, verb, form);
                next += 1;
            }
        }
    }
    out.push_str(rest);
    if next < values.len() && !is_reordered {
        out.push_str(&format!("%!(EXTRA {})", values[next..].iter().map(typed).collect::<Vec<_>>().join(", ")));
    }
    out
}

/// Reads a width or a precision. Go ignores those above a million.
fn size(rest: &mut &str, values: &[Value], next: &mut usize) -> usize {
    let size = if let Some(after) = rest.strip_prefix('*') {
        let given = values.get(*next).and_then(Value::integer);
        (*rest, *next) = (after, next.saturating_add(1));
        given.and_then(|size| usize::try_from(size).ok())
    } else {
        let (digits, after) = rest.split_at(rest.find(|c: char| !c.is_ascii_digit()).unwrap_or(rest.len()));
        *rest = after;
        digits.parse().ok()
    };
    size.filter(|size| *size <= 1_000_000).unwrap_or(0)
}

/// `int=1`
fn typed(value: &Value) -> String {
    if value.is_nil() { "<nil>".to_owned() } else { format!("{}={}", value.type_name(), shown(value)) }
}

fn write(out: &mut String, value: &Value, verb: char, form: Form) {
    if out.len() > LONGEST {
        return;
    }
    if let Some(text) = value.named().and_then(|own| own.string).filter(|_| verb != 'T') {
        return write(out, &text(value).into(), verb, form);
    }
    let item = |out: &mut String, value: &Value| match value {
        Value::Nil => out.push_str("<nil>"),
        _ => write(out, value, verb, form),
    };
    let text = match (value, verb) {
        (_, 'T') => Some(value.type_name().to_owned()),
        (Value::Nil, 'v') => Some("<nil>".to_owned()),
        (Value::Bool(is_set), 'v' | 't') => Some(is_set.to_string()),
        (Value::Int(number) | Value::Int64(number), _) => integer(*number, verb, form),
        (Value::Float(number), _) => float(*number, verb, form),
        (Value::Bytes(bytes), 'v' | 'd') => {
            Some(format!("[{}]", bytes.iter().map(u8::to_string).collect::<Vec<_>>().join(" ")))
        }
        (Value::List(items, _), _) => {
            out.push('[');
            for (at, one) in items.0.iter().enumerate() {
                out.push_str(if at > 0 { " " } else { "" });
                item(out, one);
            }
            return out.push(']');
        }
        (Value::Map(map, _), _) => {
            out.push_str("map[");
            for (at, (key, one)) in map.entries().into_iter().enumerate() {
                out.push_str(if at > 0 { " " } else { "" });
                item(out, &Value::Text(key));
                out.push(':');
                item(out, &one);
            }
            return out.push(']');
        }
        _ => value.bytes().and_then(|bytes| string(bytes, verb, form)),
    };
    let Some(text) = text else { return out.push_str(&format!("%!{verb}({})", typed(value))) };
    let missing = if form.width == 0 { 0 } else { form.width.saturating_sub(text.chars().count()) };
    if form.is_left {
        out.extend([text, " ".repeat(missing)]);
    } else if form.has_zeros {
        let (sign, digits) = text.split_at(usize::from(!value.is_string() && text.starts_with(['-', '+', ' '])));
        out.extend([sign, &"0".repeat(missing), digits]);
    } else {
        out.extend([" ".repeat(missing), text]);
    }
}

fn string(bytes: &[u8], verb: char, form: Form) -> Option<String> {
    let text = || match form.precision {
        Some(most) => String::from_utf8_lossy(bytes).chars().take(most).collect(),
        None => String::from_utf8_lossy(bytes).into_owned(),
    };
    Some(match verb {
        'v' if form.is_alternate => go_compat::quote(&text()),
        's' | 'v' => text(),
        'q' => go_compat::quote(&text()),
        'x' => bytes.iter().map(|byte| format!("{byte:02x}")).collect(),
        'X' => bytes.iter().map(|byte| format!("{byte:02X}")).collect(),
        _ => return None,
    })
}

fn integer(number: i64, verb: char, form: Form) -> Option<String> {
    let size = number.unsigned_abs();
    let letter = || u32::try_from(number).ok().and_then(char::from_u32).unwrap_or('\u{fffd}');
    let (prefix, digits) = match verb {
        'd' | 'v' => ("", size.to_string()),
        'x' => ("0x", format!("{size:x}")),
        'X' => ("0X", format!("{size:X}")),
        'o' => ("0", format!("{size:o}")),
        'b' => ("0b", format!("{size:b}")),
        'c' => return Some(letter().to_string()),
        'q' if letter().is_control() => return Some(go_compat::quote(&letter().to_string()).replace('"', "'")),
        'q' => return Some(format!("'{}'", letter())),
        'U' => return Some(format!("U+{size:04X}")),
        _ => return None,
    };
    let (sign, prefix) = (if number < 0 { "-" } else { form.sign }, if form.is_alternate { prefix } else { "" });
    Some(format!("{sign}{prefix}{}{digits}", "0".repeat(form.precision.unwrap_or(0).saturating_sub(digits.len()))))
}

fn float(number: f64, verb: char, form: Form) -> Option<String> {
    let (size, precision) = (number.abs(), form.precision.map(|digits| digits.min(1_000)));
    let split = |text: String| {
        let (digits, exponent) = text.split_once('e').unwrap_or((&text, "0"));
        (digits.to_owned(), exponent.parse::<i32>().unwrap_or(0))
    };
    let scientific = |(digits, exponent): (String, i32)| format!("{digits}e{exponent:+03}");
    let digits = match verb {
        'f' | 'F' | 'e' | 'E' | 'g' | 'G' | 'v' if !number.is_finite() => {
            return Some(if number.is_nan() { "NaN".to_owned() } else { format!("{number:+}").replace('i', "I") });
        }
        'f' | 'F' => format!("{size:.*}", precision.unwrap_or(6)),
        'e' | 'E' => scientific(split(format!("{size:.*e}", precision.unwrap_or(6)))),
        'g' | 'G' | 'v' => {
            let rounded = precision.and_then(|digits| format!("{size:.*e}", digits.max(1) - 1).parse().ok());
            let size: f64 = rounded.unwrap_or(size);
            let parts = split(format!("{size:e}"));
            // This is why a million from a values file becomes `1e+06`.
            let limit = precision.map_or(6, |digits| digits.max(1) as i32);
            if (-4..limit).contains(&parts.1) { size.to_string() } else { scientific(parts) }
        }
        _ => return None,
    };
    let digits = if verb.is_uppercase() { digits.to_uppercase() } else { digits };
    Some(format!("{}{digits}", if number.is_sign_negative() { "-" } else { form.sign }))
}
