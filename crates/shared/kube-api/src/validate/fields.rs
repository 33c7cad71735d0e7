//! Checks single fields by a table, in the order of upstream's validation.
//!
//! A line of `fields.txt` names a type of `facts.txt` and its fields to check; `/2` marks a second part of a type. The
//! value of a field is then checked as its own type, and so are the items of a list. After `FIELD:` are checks,
//! separated by `;`:
//!
//! - `!WHY` requires a value, and skips the other checks without one. `!!WHY` does not skip them.
//! - `=A|B` allows only these values, or those of `facts.txt`; in a list, for each item. `==` also refuses a missing
//!   value.
//! - A name is a check of [`value`]. A missing value passes it, unless there is a `+` before the name. An
//!   empty text is a value if Go has a pointer to it, unless there is a `?` before the name.
//!
//! `1:WHAT A B .` requires exactly one of the fields. `@` is a rule of `rules.rs`, which looks at several fields.
//! Upstream reports some errors elsewhere: `^` at the object, `<` at the list that contains it, `~` at a field of that
//! list, `-` at a field of the object that has the list.

use std::sync::OnceLock;

use json::{Value, json};

use super::{Faults, names, networking, pods, rules};
use crate::path::Path;
use crate::schema::{Field, Type, types};

/// A word of the table.
enum Step {
    /// Exactly one of the following fields must specify this.
    Choice(&'static str),
    EndOfChoice,
    Rule(&'static str),
    Field {
        name: &'static str,
        known: Option<&'static Field>,
        /// The first character of the word, which can say where errors are reported.
        mark: Option<char>,
        checks: Vec<&'static str>,
    },
}

impl Step {
    fn read(word: &'static str, of: Option<&'static Type>) -> Self {
        if let Some(what) = word.strip_prefix("1:") {
            Self::Choice(what)
        } else if word == "." {
            Self::EndOfChoice
        } else if let Some(rule) = word.strip_prefix('@') {
            Self::Rule(rule)
        } else {
            let (word, checks) = word.split_once(':').unwrap_or((word, ""));
            let name = word.trim_start_matches(['^', '<', '~', '-']);
            let checks = checks.split(';').filter(|check| !check.is_empty()).collect();
            Self::Field { name, known: of.and_then(|of| of.field(name)), mark: word.chars().next(), checks }
        }
    }
}

/// The steps for a type; none if it has no fields to check. A line is parsed when it is first needed.
fn steps(name: &str) -> &'static [Step] {
    type Line = (&'static str, &'static str, OnceLock<Vec<Step>>);
    static LINES: OnceLock<Vec<Line>> = OnceLock::new();
    let lines = LINES.get_or_init(|| {
        let lines = include_str!("fields.txt").lines().skip(1).filter_map(|line| line.split_once(' '));
        lines.map(|(name, words)| (name, words, OnceLock::new())).collect()
    });
    let Ok(at) = lines.binary_search_by_key(&name, |(name, ..)| name) else { return &[] };
    let (_, words, steps) = &lines[at];
    steps.get_or_init(|| {
        let known = types().get(name.split('/').next().unwrap_or_default());
        words.split(' ').map(|word| Step::read(word, known)).collect()
    })
}

/// Checks the fields of a value of this type.
pub(crate) fn check(name: &str, object: &Value, place: &Path, faults: &mut Faults) {
    let list = place.outer();
    let owner = list.outer();
    // What exactly one of the fields must specify, and whether one did.
    let mut choice: Option<(&str, bool)> = None;
    for step in steps(name) {
        match step {
            Step::Choice(what) => choice = Some((what, false)),
            Step::EndOfChoice => {
                if let Some((what, false)) = choice.take() {
                    faults.required(&place.to_string(), &format!("must specify a {}", what.replace('_', " ")));
                }
            }
            Step::Rule(rule) => rules::check(rule, object, place, faults),
            Step::Field { name, known, mark, checks } => {
                let at = match mark {
                    Some('^') => *place,
                    Some('<') => list,
                    Some('~') => Path::Field(&list, name),
                    Some('-') => Path::Field(&owner, name),
                    _ => Path::Field(place, name),
                };
                let value = &object[name];
                if let Some((what, is_found)) = choice.as_mut().filter(|_| value.is_object())
                    && std::mem::replace(is_found, true)
                {
                    let what = what.replace('_', " ");
                    faults.forbidden(&at.to_string(), &format!("may not specify more than 1 {what}"));
                } else if checks.iter().all(|check| passes(check, value, *known, &at, faults)) {
                    known.iter().for_each(|field| inner(field, value, &at, faults));
                }
            }
        }
    }
}

/// Checks the value of a field as its own type.
fn inner(field: &Field, value: &Value, place: &Path, faults: &mut Faults) {
    let kind = field.kind();
    match value {
        Value::Object(_) => check(kind, value, place, faults),
        // In Go, a structure is always there, unless the field is a pointer.
        Value::Null if !field.is_pointer() && kind.starts_with(char::is_alphabetic) && kind.len() > 1 => {
            check(kind, value, place, faults)
        }
        Value::Array(items) if kind.len() > 2 => {
            for (at, item) in items.iter().enumerate() {
                check(&kind[1..], item, &Path::Item(place, at), faults);
            }
        }
        _ => {}
    }
}

/// Runs a check. Returns whether to go on with the field.
fn passes(check: &str, value: &Value, field: Option<&Field>, place: &Path, faults: &mut Faults) -> bool {
    let is_missing = match value {
        Value::Null => true,
        Value::String(text) => text.is_empty(),
        Value::Array(items) => items.is_empty(),
        _ => false,
    };
    if let Some(why) = check.strip_prefix('!') {
        if is_missing {
            faults.required(&place.to_string(), &why.trim_start_matches('!').replace('_', " "));
        }
        return !is_missing || why.starts_with('!');
    }
    let may_be_empty = check.strip_prefix('?');
    let is_missing =
        is_missing && !(value.is_string() && may_be_empty.is_none() && field.is_some_and(Field::is_pointer));
    let check = may_be_empty.unwrap_or(check);
    if let Some(values) = check.strip_prefix('=') {
        if !is_missing || values.starts_with('=') {
            let known: Vec<&str> = match (values.trim_start_matches('='), field.and_then(Field::values)) {
                ("", Some(values)) => values.collect(),
                (values, _) => values.split('|').collect(),
            };
            let mut allowed = |value: &Value, place: &Path| {
                let text = value.text();
                if !known.contains(&text) {
                    faults.unsupported(&place.to_string(), text.into(), &known);
                }
            };
            match value {
                Value::Array(items) => {
                    items.iter().enumerate().for_each(|(at, item)| allowed(item, &Path::Item(place, at)))
                }
                _ => allowed(value, place),
            }
        }
        return true;
    }
    let always = check.strip_prefix('+');
    if !is_missing || always.is_some() {
        let check = always.unwrap_or(check);
        match value {
            Value::Array(items) if !matches!(check, "modes" | "three") => {
                for (at, item) in items.iter().enumerate() {
                    value_at(check, item, &Path::Item(place, at), faults);
                }
            }
            _ => value_at(check, value, place, faults),
        }
    }
    true
}

/// Formats the path only for an invalid value, because that takes longer than most checks.
pub(crate) fn value_at(check: &str, value: &Value, place: &Path, faults: &mut Faults) {
    let mut found = Faults::default();
    self::value(check, value, "", &mut found);
    if !found.is_empty() {
        self::value(check, value, &place.to_string(), faults);
    }
}

/// Checks a value by the name of a check.
fn value(check: &str, value: &Value, field: &str, faults: &mut Faults) {
    let text = value.text();
    let number = value.as_i64().unwrap_or(0);
    let between = |least: i64, most: i64| (least..=most).contains(&number);
    let why = match check {
        "labels" => return names::labels(value, field, faults),
        "selector" => return names::selector(value, field, faults),
        "env" => return names::env_name(text, field, faults),
        "cidr" => return networking::network(value, field, faults),
        "modes" => return rules::access_modes(value, field, faults),
        "port" if text.is_empty() && value.is_string() => [
            "must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)",
            "must contain at least one letter (a-z)",
        ]
        .map(str::to_owned)
        .into(),
        "port" if value.is_string() => return pods::port_name(text, field, faults),
        "port" => return pods::port_number(number, field, faults),
        "host" if text.contains('*') => return names::wildcard(text, field, faults),
        "key" => names::config_key(text),
        "label" => names::label_1123(text),
        "search" if text == "." => return,
        // Search domains can end with a dot and contain underscores.
        "search" => names::subdomain_1123(&text.strip_suffix('.').unwrap_or(text).replace('_', "0")),
        "subdomain" | "host" => names::subdomain_1123(text),
        "qualified" => names::qualified(text),
        "driver" => return faults.name(field, &text.to_lowercase(), names::qualified),
        "value" => names::label_value(text),
        "path" => return names::domain_path(text, field, faults),
        "segment" => names::path_segment(text),
        _ => {
            let (passes, why) = match check {
                "0+" => (number >= 0, "must be greater than or equal to 0"),
                ">0" => (number > 0, "must be greater than 0"),
                ">zero" => (number > 0, "must be greater than zero"),
                "hour" => (number <= 3_600, "must be less than or equal to 3600"),
                "minutes" => (number >= 600, "may not specify a duration less than 10 minutes"),
                "id" => (between(0, i32::MAX.into()), "must be between 0 and 2147483647, inclusive"),
                "seconds" => (between(1, i32::MAX.into()), "must be between 1 and 2147483647, inclusive"),
                "period" => (number <= 1_800, "must be less than or equal to 1800"),
                "ages" => (number <= 1 << 32, "may not specify a duration larger than 2^32 seconds"),
                "positive" => (number > 0, "must be a positive value"),
                "percent" => (between(0, 100), "must be between 0 and 100, inclusive"),
                "precedence" => (number <= 10_000, "must not be greater than 10000"),
                "weight" => (between(1, 100), "must be in the range 1-100"),
                "mode" => (between(0, 0o777), "must be a number between 0 and 0777 (octal), both inclusive"),
                "amount" if value.is_string() => (names::is_percentage(text), names::PERCENTAGE),
                "amount" => (number >= 0, "must be greater than or equal to 0"),
                "most" => {
                    let percent = text.strip_suffix('%').and_then(|number| number.parse::<u32>().ok());
                    (percent.is_none_or(|percent| percent <= 100), "must not be greater than 100%")
                }
                "absolute" => (text.starts_with('/'), "must be an absolute path"),
                "relative" => (!text.starts_with('/'), "must be a relative path"),
                "below" => (!text.split('/').any(|part| part == ".."), "must not contain '..'"),
                "visible" => (!text.starts_with("..") || text.starts_with("../"), "must not start with '..'"),
                "header" => (names::is_header(text), names::HEADER),
                "ip" => (text.parse::<std::net::IpAddr>().is_ok(), names::ADDRESS),
                "remote" => match text.parse::<std::net::IpAddr>() {
                    Ok(address) if address.is_unspecified() => {
                        return faults.invalid(field, value.clone(), &format!("may not be unspecified ({text})"));
                    }
                    Ok(std::net::IpAddr::V4(address)) if address.is_link_local() => {
                        (false, "may not be in the link-local range (169.254.0.0/16, fe80::/10)")
                    }
                    Ok(address) => (!address.is_loopback(), "may not be in the loopback range (127.0.0.0/8, ::1/128)"),
                    Err(_) => return,
                },
                // Endpoints report an invalid address twice.
                "address" => (text.parse::<std::net::IpAddr>().is_ok(), "must be a valid IP address"),
                "three" => (value.as_array().is_none_or(|all| all.len() <= 3), "must not have more than 3 nameservers"),
                "size" => {
                    if text.starts_with('-') {
                        faults.forbidden(field, "SizeLimit field must be a valid resource quantity");
                    }
                    return;
                }
                _ => return,
            };
            if passes { Vec::new() } else { vec![why.to_owned()] }
        }
    };
    let shown = if value.is_null() && check != "port" && !check.starts_with('>') && check != "weight" {
        json!("")
    } else if value.is_null() {
        json!(0)
    } else {
        value.clone()
    };
    why.iter().for_each(|why| faults.invalid(field, shown.clone(), why));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_table_is_sorted_and_names_types_and_fields() {
        let lines: Vec<&str> = include_str!("fields.txt").lines().skip(1).collect();
        assert!(lines.is_sorted_by_key(|line| line.split(' ').next()), "binary search needs a sorted table");
        for line in lines {
            let (name, words) = line.split_once(' ').expect("a type and its fields");
            let known = types().get(name.split('/').next().unwrap()).unwrap_or_else(|| panic!("no type {name}"));
            let words = words.split(' ').filter(|word| !word.starts_with(['@', '1', '.']));
            for field in words.map(|word| word.split(':').next().unwrap().trim_start_matches(['^', '<', '~', '-'])) {
                assert!(known.field(field).is_some(), "{name} has no field {field}");
            }
        }
    }

    #[test]
    fn every_volume_source_of_the_api_is_accepted() {
        for name in ["PersistentVolumeSpec", "Volume"] {
            let has =
                |wanted| steps(name).iter().any(|step| matches!(step, Step::Field { name, .. } if *name == wanted));
            for field in &types().get(name).expect("a type").fields {
                let is_source = field.kind().ends_with("VolumeSource");
                assert!(!is_source || has(field.name()), "{name} refuses {}", field.name());
            }
        }
    }
}
