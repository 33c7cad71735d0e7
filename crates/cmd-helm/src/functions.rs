//! The template functions of charts, in addition to those of Go (`github.com/Masterminds/sprig`, and
//! `pkg/engine/funcs.go` of Helm).

use std::cell::Cell;
use std::cmp::Ordering;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use calendar::Moment;
use json::{Map, Value, json};
use sha2::{Digest, Sha256};

use crate::version;
use go_compat::template::{Library, shown, truth};

/// The maximum number of items that `until` and `repeat` create.
const MOST: i64 = 1_000_000;

/// All function names in alphabetical order.
const NAMES: &str = "abbrev add add1 all any append atoi b64dec b64enc base bool camelcase cat ceil clean coalesce compact concat \
    contains date dateInModify deepCopy deepEqual default derivePassword dict dir div duration empty ext fail first float64 floor \
    fromJson fromJsonArray fromYaml fromYamlArray get has hasKey hasPrefix hasSuffix html indent initial int int64 join js kebabcase \
    keys kindIs kindOf last list lookup lower max merge mergeOverwrite min mod mul mustMergeOverwrite mustRegexReplaceAll mustToJson \
    nindent nospace now omit pick pluck plural prepend quote randAlpha randAlphaNum randNumeric regexMatch \
    regexReplaceAll regexReplaceAllLiteral regexFind repeat replace required rest reverse round semver semverCompare seq set sha256sum \
    slice snakecase sortAlpha split splitList splitn squote sub substr ternary title toDate toJson toPrettyJson toRawJson toString \
    toStrings toToml toYaml trim trimAll trimPrefix trimSuffix trunc tuple typeIs typeOf uniq unset until untilStep untitle upper \
    urlquery uuidv4 values without wrap";

/// The functions with their state.
pub(super) struct Functions {
    /// Whether missing required values are accepted, as in `helm lint`.
    pub(super) is_lenient: bool,
    /// Seconds since 1970.
    pub(super) now: i64,
    /// The seed of the next random text.
    pub(super) seed: Cell<u64>,
}

impl Library for Functions {
    fn has(&self, name: &str) -> bool {
        NAMES.split_ascii_whitespace().any(|known| known == name)
    }

    fn call(&self, name: &str, arguments: &[Value]) -> Result<Value, String> {
        let short = || format!("wrong number of args for {name}: got {}", arguments.len());
        if let Some(result) =
            text(name, arguments).or_else(|| number(name, arguments)).or_else(|| list(name, arguments))
        {
            return result;
        }
        if let Some(result) = data(name, arguments) {
            return result;
        }
        match (name, arguments) {
            ("required", [words, value]) => match value {
                Value::Null if !self.is_lenient => Err(shown(words)),
                Value::String(text) if text.is_empty() && !self.is_lenient => Err(shown(words)),
                value => Ok(value.clone()),
            },
            ("fail", [words]) if self.is_lenient => Ok(words.clone()).map(|_| "".into()),
            ("fail", [words]) => Err(shown(words)),
            // Like `helm template`, this does not query the cluster.
            ("lookup", _) => Ok(json!({})),
            ("now", []) => Ok(self.now.into()),
            ("date" | "dateInModify", [_, at]) => {
                let moment = Moment::of(at.as_i64().unwrap_or(self.now));
                Ok(format!("{}-{:02}-{:02}", moment.year, moment.month, moment.day).into())
            }
            ("randAlphaNum" | "randAlpha" | "randNumeric", [count]) => {
                let letters = match name {
                    "randNumeric" => "0123456789",
                    "randAlpha" => "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ",
                    _ => "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789",
                };
                let pick = |_| letters.as_bytes()[(self.random() % letters.len() as u64) as usize] as char;
                Ok((0..whole(count).clamp(0, 1_000)).map(pick).collect::<String>().into())
            }
            ("uuidv4", []) => {
                let (a, b) = (self.random(), self.random());
                let text = format!("{a:016x}{b:016x}");
                Ok(format!("{}-{}-4{}-a{}-{}", &text[..8], &text[8..12], &text[13..16], &text[17..20], &text[20..])
                    .into())
            }
            _ => Err(short()),
        }
    }

    fn method(&self, of: &Value, name: &str, arguments: &[Value]) -> Option<Result<Value, String>> {
        let text = arguments.first().map(shown);
        let files = || of.as_object().into_iter().flatten();
        Some(Ok(match (name, text) {
            ("Has", Some(wanted)) => of.as_array()?.iter().any(|one| *one == wanted.as_str()).into(),
            ("Get", Some(path)) => of.get(&path).cloned().unwrap_or_else(|| "".into()),
            ("Lines", Some(path)) => {
                of.get(&path).and_then(Value::as_str).unwrap_or_default().lines().map(Value::from).collect()
            }
            ("Glob", Some(pattern)) => Value::Object(
                files().filter(|(path, _)| is_like(path, &pattern)).map(|(a, b)| (a.clone(), b.clone())).collect(),
            ),
            ("AsConfig" | "AsSecrets", None) => {
                let content = |value: &Value| match name {
                    "AsConfig" => value.clone(),
                    _ => STANDARD.encode(shown(value)).into(),
                };
                let all: Map =
                    files().map(|(path, value)| (shell::path::file_name(path).to_owned(), content(value))).collect();
                to_yaml(&Value::Object(all)).into()
            }
            _ => return None,
        }))
    }
}

impl Functions {
    /// SplitMix64.
    fn random(&self) -> u64 {
        let seed = self.seed.get().wrapping_add(0x9e37_79b9_7f4a_7c15);
        self.seed.set(seed);
        let mixed = (seed ^ seed >> 30).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ mixed >> 27).wrapping_mul(0x94d0_49bb_1331_11eb);
        mixed ^ mixed >> 31
    }
}

/// Whether a path matches a pattern with `*`, `**` and `?`.
fn is_like(path: &str, pattern: &str) -> bool {
    let (path, pattern): (Vec<char>, Vec<char>) = (path.chars().collect(), pattern.chars().collect());
    // The lengths of the path's prefixes that match the pattern so far.
    let mut fits = vec![false; path.len() + 1];
    fits[0] = true;
    let mut at = 0;
    while at < pattern.len() {
        let is_deep = pattern[at..].starts_with(&['*', '*']);
        let mut next = vec![false; path.len() + 1];
        for end in 0..=path.len() {
            next[end] = match pattern[at] {
                '*' => fits[end] || end > 0 && next[end - 1] && (is_deep || path[end - 1] != '/'),
                '?' => end > 0 && fits[end - 1] && path[end - 1] != '/',
                letter => end > 0 && fits[end - 1] && path[end - 1] == letter,
            };
        }
        fits = next;
        at += if is_deep { 2 } else { 1 };
    }
    fits[path.len()]
}

/// Formats a value as YAML with sorted keys, without a line break at the end.
pub(super) fn to_yaml(value: &Value) -> String {
    yaml::write(&sorted(value)).trim_end_matches('\n').to_owned()
}

pub(super) fn sorted(value: &Value) -> Value {
    match value {
        Value::Object(fields) => {
            let mut all: Vec<_> = fields.iter().map(|(key, value)| (key.clone(), sorted(value))).collect();
            all.sort_by(|(one, _), (other, _)| one.cmp(other));
            Value::Object(all.into_iter().collect())
        }
        Value::Array(items) => items.iter().map(sorted).collect(),
        other => other.clone(),
    }
}

fn whole(value: &Value) -> i64 {
    match value {
        Value::Number(number) => number.as_i64().unwrap_or_else(|| number.as_f64().unwrap_or_default() as i64),
        Value::String(text) => text.trim().parse().unwrap_or_default(),
        Value::Bool(is_set) => i64::from(*is_set),
        _ => 0,
    }
}

fn decimal(value: &Value) -> f64 {
    match value {
        Value::String(text) => text.trim().parse().unwrap_or_default(),
        value => value.as_f64().unwrap_or_default(),
    }
}

fn cased(text: &str, separator: char) -> String {
    let mut out = String::new();
    let mut was_lower = false;
    for letter in text.chars() {
        if letter.is_uppercase() && was_lower {
            out.push(separator);
        }
        was_lower = letter.is_lowercase() || letter.is_ascii_digit();
        out.extend(if matches!(letter, ' ' | '_' | '-') { vec![separator] } else { letter.to_lowercase().collect() });
    }
    out
}

fn titled(text: &str) -> String {
    let mut is_start = true;
    let turn = |letter: char| {
        let turned = if is_start { letter.to_uppercase().next().unwrap_or(letter) } else { letter };
        is_start = letter.is_whitespace();
        turned
    };
    text.chars().map(turn).collect()
}

fn indented(count: &Value, text: &Value) -> String {
    let blanks = " ".repeat(whole(count).clamp(0, 1_000) as usize);
    shown(text).split('\n').map(|line| format!("{blanks}{line}")).collect::<Vec<_>>().join("\n")
}

/// Compiles a Go expression, with its groups converted to the syntax of `regex-lite`.
fn expression(pattern: &Value) -> Result<regex_lite::Regex, String> {
    regex_lite::Regex::new(&shown(pattern)).map_err(|why| format!("error parsing regexp: {why}"))
}

fn text(name: &str, arguments: &[Value]) -> Option<Result<Value, String>> {
    let last = arguments.last().map(shown).unwrap_or_default();
    let first = || arguments.first().map(shown).unwrap_or_default();
    Some(Ok(match (name, arguments) {
        ("quote" | "squote", values) => {
            let quoted = |value: &Value| match name {
                "quote" => go_compat::quote(&shown(value)),
                _ => format!("'{}'", shown(value)),
            };
            values.iter().filter(|value| !value.is_null()).map(quoted).collect::<Vec<_>>().join(" ").into()
        }
        ("toString", [value]) => shown(value).into(),
        ("lower", [_]) => last.to_lowercase().into(),
        ("upper", [_]) => last.to_uppercase().into(),
        ("title", [_]) => titled(&last).into(),
        ("untitle", [_]) => {
            let mut letters = last.chars();
            letters.next().map_or_else(String::new, |letter| letter.to_lowercase().chain(letters).collect()).into()
        }
        ("trim", [_]) => last.trim().into(),
        ("nospace", [_]) => last.split_whitespace().collect::<String>().into(),
        ("trimAll", [_, _]) => last.trim_matches(|letter| first().contains(letter)).into(),
        ("trimSuffix", [_, _]) => last.strip_suffix(&first()).unwrap_or(&last).into(),
        ("trimPrefix", [_, _]) => last.strip_prefix(&first()).unwrap_or(&last).into(),
        ("trunc", [count, _]) => {
            let letters: Vec<char> = last.chars().collect();
            let count = whole(count);
            let keep = (count.unsigned_abs() as usize).min(letters.len());
            let kept = if count < 0 { &letters[letters.len() - keep..] } else { &letters[..keep] };
            kept.iter().collect::<String>().into()
        }
        ("abbrev", [count, _]) => {
            let count = whole(count).max(4) as usize;
            if last.chars().count() <= count {
                last.into()
            } else {
                (last.chars().take(count - 3).collect::<String>() + "...").into()
            }
        }
        ("substr", [from, to, _]) => {
            let length = last.chars().count() as i64;
            let (from, to) = (whole(from).max(0), whole(to));
            let to = if to < 0 { length } else { to };
            last.chars().skip(from as usize).take((to - from).max(0) as usize).collect::<String>().into()
        }
        ("indent", [count, text]) => indented(count, text).into(),
        ("nindent", [count, text]) => format!("\n{}", indented(count, text)).into(),
        ("replace", [old, new, _]) => last.replace(&shown(old), &shown(new)).into(),
        ("repeat", [count, _]) => {
            if whole(count).saturating_mul(last.len() as i64) > MOST {
                return Some(Err("the text would be too long".into()));
            }
            last.repeat(whole(count).max(0) as usize).into()
        }
        ("contains", [_, _]) => last.contains(&first()).into(),
        ("hasPrefix", [_, _]) => last.starts_with(&first()).into(),
        ("hasSuffix", [_, _]) => last.ends_with(&first()).into(),
        ("cat", values) => values.iter().map(shown).collect::<Vec<_>>().join(" ").into(),
        ("plural", [one, many, count]) => if whole(count) == 1 { one } else { many }.clone(),
        ("snakecase", [_]) => cased(&last, '_').into(),
        ("kebabcase", [_]) => cased(&last, '-').into(),
        ("camelcase", [_]) => titled(&last.replace(['_', '-'], " ")).replace(' ', "").into(),
        ("b64enc", [_]) => STANDARD.encode(last).into(),
        ("b64dec", [_]) => match STANDARD.decode(&last) {
            Ok(bytes) => String::from_utf8_lossy(&bytes).into_owned().into(),
            Err(why) => why.to_string().into(),
        },
        ("sha256sum", [_]) => format!("{:x}", Sha256::digest(last.as_bytes())).into(),
        ("base", [_]) => shell::path::file_name(&last).into(),
        ("dir", [_]) => shell::path::parent(&last).into(),
        ("ext", [_]) => last.rfind('.').map_or("", |at| &last[at..]).into(),
        ("clean", [_]) => shell::path::resolve("/", &last).into(),
        ("regexMatch", [pattern, _]) => match expression(pattern) {
            Ok(expression) => expression.is_match(&last).into(),
            Err(why) => return Some(Err(why)),
        },
        ("regexFind", [pattern, _]) => match expression(pattern) {
            Ok(expression) => expression.find(&last).map_or("", |found| found.as_str()).into(),
            Err(why) => return Some(Err(why)),
        },
        // Here the text precedes the replacement.
        ("regexReplaceAll" | "mustRegexReplaceAll" | "regexReplaceAllLiteral", [pattern, text, new]) => {
            match expression(pattern) {
                Ok(expression) => expression.replace_all(&shown(text), shown(new).as_str()).into_owned().into(),
                Err(why) => return Some(Err(why)),
            }
        }
        ("urlquery", [_]) => program::http::escape_query(&last).into(),
        ("semverCompare", [range, version]) => match version::fits(&shown(version), &shown(range)) {
            Some(fits) => fits.into(),
            None => return Some(Err(format!("improper constraint: {}", shown(range)))),
        },
        ("semver", [_]) => {
            let [major, minor, patch] = version::numbers(&last).unwrap_or_default();
            json!({"Major": major, "Minor": minor, "Patch": patch, "Original": last})
        }
        _ => return None,
    }))
}

fn number(name: &str, arguments: &[Value]) -> Option<Result<Value, String>> {
    let fold = |combine: fn(i64, i64) -> i64| {
        let mut numbers = arguments.iter().map(whole);
        numbers.next().map(|first| Value::from(numbers.fold(first, combine)))
    };
    let rounded = |value: f64| if value.fract() == 0.0 { Value::from(value as i64) } else { Value::from(value) };
    Some(Ok(match (name, arguments) {
        ("add", _) => fold(i64::wrapping_add)?,
        ("sub", [_, _]) => fold(i64::wrapping_sub)?,
        ("mul", _) => fold(i64::wrapping_mul)?,
        ("max", _) => fold(i64::max)?,
        ("min", _) => fold(i64::min)?,
        ("div" | "mod", [_, by]) if whole(by) == 0 => return Some(Err("runtime error: integer divide by zero".into())),
        ("div", [one, other]) => whole(one).wrapping_div(whole(other)).into(),
        ("mod", [one, other]) => whole(one).wrapping_rem(whole(other)).into(),
        ("add1", [one]) => whole(one).wrapping_add(1).into(),
        ("int" | "int64" | "atoi", [value]) => whole(value).into(),
        ("float64", [value]) => rounded(decimal(value)),
        ("ceil", [value]) => rounded(decimal(value).ceil()),
        ("floor", [value]) => rounded(decimal(value).floor()),
        ("round", [value, places]) => {
            let factor = 10_f64.powi(whole(places).clamp(0, 15) as i32);
            rounded((decimal(value) * factor).round() / factor)
        }
        ("until" | "untilStep" | "seq", numbers) => {
            let numbers: Vec<i64> = numbers.iter().map(whole).collect();
            let (from, to, step) = match (name, &numbers[..]) {
                ("until", [to]) => (0, *to, if *to < 0 { -1 } else { 1 }),
                ("untilStep", [from, to, step]) => (*from, *to, *step),
                ("seq", [to]) => (1, to + 1, 1),
                ("seq", [from, to]) => (*from, to + 1, 1),
                _ => return None,
            };
            if step == 0 || (to.saturating_sub(from) / step) > MOST {
                return Some(Err("the list would be too long".into()));
            }
            let (mut all, mut at) = (Vec::new(), from);
            while if step > 0 { at < to } else { at > to } {
                all.push(Value::from(at));
                at += step;
            }
            if name == "seq" { all.iter().map(shown).collect::<Vec<_>>().join(" ").into() } else { all.into() }
        }
        _ => return None,
    }))
}

fn list(name: &str, arguments: &[Value]) -> Option<Result<Value, String>> {
    let items = |value: &Value| value.as_array().cloned().unwrap_or_default();
    Some(Ok(match (name, arguments) {
        ("list" | "tuple", all) => all.to_vec().into(),
        ("first", [all]) => items(all).into_iter().next().unwrap_or_default(),
        ("last", [all]) => items(all).pop().unwrap_or_default(),
        ("rest", [all]) => items(all).into_iter().skip(1).collect(),
        ("initial", [all]) => {
            let mut all = items(all);
            all.pop();
            all.into()
        }
        ("append", [all, one]) => items(all).into_iter().chain([one.clone()]).collect(),
        ("prepend", [all, one]) => std::iter::once(one.clone()).chain(items(all)).collect(),
        ("concat", all) => all.iter().flat_map(items).collect(),
        ("reverse", [all]) => items(all).into_iter().rev().collect(),
        ("compact", [all]) => items(all).into_iter().filter(truth).collect(),
        ("has", [one, all]) => items(all).contains(one).into(),
        ("without", [all, rest @ ..]) => items(all).into_iter().filter(|one| !rest.contains(one)).collect(),
        ("uniq", [all]) => {
            let mut seen: Vec<Value> = Vec::new();
            items(all).into_iter().for_each(|one| {
                if !seen.contains(&one) {
                    seen.push(one);
                }
            });
            seen.into()
        }
        ("sortAlpha", [all]) => {
            let mut texts: Vec<String> = items(all).iter().map(shown).collect();
            texts.sort();
            texts.into()
        }
        ("toStrings", [all]) => items(all).iter().map(|one| Value::from(shown(one))).collect(),
        ("slice", [all, rest @ ..]) => {
            let all = items(all);
            let from = rest.first().map_or(0, whole).clamp(0, all.len() as i64) as usize;
            let to = rest.get(1).map_or(all.len() as i64, whole).clamp(from as i64, all.len() as i64) as usize;
            all[from..to].to_vec().into()
        }
        ("join", [separator, all]) => {
            let all = if all.is_array() { items(all) } else { vec![all.clone()] };
            all.iter().filter(|one| !one.is_null()).map(shown).collect::<Vec<_>>().join(&shown(separator)).into()
        }
        ("splitList", [separator, text]) => shown(text).split(&shown(separator)).map(Value::from).collect(),
        ("split", [separator, text]) => {
            let (text, separator) = (shown(text), shown(separator));
            let parts = text.split(&separator).enumerate();
            Value::Object(parts.map(|(at, part)| (format!("_{at}"), part.into())).collect())
        }
        ("splitn", [separator, count, text]) => {
            let (text, separator) = (shown(text), shown(separator));
            let parts = text.splitn(whole(count).max(1) as usize, &separator).enumerate();
            Value::Object(parts.map(|(at, part)| (format!("_{at}"), part.into())).collect())
        }
        _ => return None,
    }))
}

/// Merges two values. `other` takes precedence, for each field of a map.
pub(super) fn merged(one: &Value, other: &Value) -> Value {
    match (one, other) {
        (Value::Object(fields), Value::Object(others)) => {
            let mut fields = fields.clone();
            for (key, value) in others {
                let new = fields.get(key).map_or_else(|| value.clone(), |old| merged(old, value));
                fields.insert(key.clone(), new);
            }
            Value::Object(fields)
        }
        _ => other.clone(),
    }
}

fn kind(value: &Value) -> &'static str {
    match value {
        Value::Null => "invalid",
        Value::Bool(_) => "bool",
        Value::Number(number) if number.is_f64() => "float64",
        Value::Number(_) => "int",
        Value::String(_) => "string",
        Value::Array(_) => "slice",
        Value::Object(_) => "map",
    }
}

fn data(name: &str, arguments: &[Value]) -> Option<Result<Value, String>> {
    let fields = |value: &Value| value.as_object().cloned().unwrap_or_default();
    let parsed = |text: &Value| yaml::documents(&shown(text)).map(|all| all.into_iter().next().unwrap_or_default());
    Some(Ok(match (name, arguments) {
        ("default", [other, value]) => if truth(value) { value } else { other }.clone(),
        ("default", [other]) => other.clone(),
        ("empty", [value]) => (!truth(value)).into(),
        ("coalesce", all) => all.iter().find(|value| truth(value)).cloned().unwrap_or_default(),
        ("all", all) => all.iter().all(truth).into(),
        ("any", all) => all.iter().any(truth).into(),
        ("ternary", [yes, no, which]) => if truth(which) { yes } else { no }.clone(),
        ("kindOf", [value]) => kind(value).into(),
        ("kindIs", [wanted, value]) => (shown(wanted) == kind(value)).into(),
        ("typeOf", [value]) => type_of(value).into(),
        ("typeIs", [wanted, value]) => (shown(wanted) == type_of(value)).into(),
        ("deepEqual", [one, other]) => (one == other).into(),
        ("deepCopy", [value]) => value.clone(),
        ("bool", [value]) => truth(value).into(),
        ("dict", pairs) => {
            let pairs = pairs.chunks(2).map(|pair| (shown(&pair[0]), pair.get(1).cloned().unwrap_or_default()));
            Value::Object(pairs.collect())
        }
        ("get", [map, key]) => map.get(shown(key)).cloned().unwrap_or_else(|| "".into()),
        ("hasKey", [map, key]) => map.get(shown(key)).is_some().into(),
        ("set", [map, key, value]) => {
            let mut fields = fields(map);
            fields.insert(shown(key), value.clone());
            Value::Object(fields)
        }
        ("unset" | "omit", [map, keys @ ..]) => {
            let keys: Vec<String> = keys.iter().map(shown).collect();
            Value::Object(fields(map).into_iter().filter(|(key, _)| !keys.iter().any(|known| known == key)).collect())
        }
        ("pick", [map, keys @ ..]) => {
            let keys: Vec<String> = keys.iter().map(shown).collect();
            Value::Object(fields(map).into_iter().filter(|(key, _)| keys.iter().any(|known| known == key)).collect())
        }
        ("pluck", [key, maps @ ..]) => maps.iter().filter_map(|map| map.get(shown(key)).cloned()).collect(),
        ("keys", maps) => maps.iter().flat_map(fields).map(|(key, _)| Value::from(key)).collect(),
        ("values", maps) => maps.iter().flat_map(fields).map(|(_, value)| value).collect(),
        // The first map takes precedence, except for the `Overwrite` functions.
        ("merge", maps) => maps.iter().rev().fold(json!({}), |all, one| merged(&all, one)),
        ("mergeOverwrite" | "mustMergeOverwrite", maps) => maps.iter().fold(json!({}), |all, one| merged(&all, one)),
        ("toYaml", [value]) => to_yaml(value).into(),
        ("toJson" | "toRawJson" | "mustToJson", [value]) => sorted(value).to_string().into(),
        ("toPrettyJson", [value]) => sorted(value).to_pretty_text().into(),
        ("fromYaml" | "fromJson", [text]) => parsed(text).unwrap_or_else(|why| json!({"Error": why})),
        ("fromYamlArray" | "fromJsonArray", [text]) => parsed(text).unwrap_or_else(|why| json!([why])),
        _ => return None,
    }))
}

fn type_of(value: &Value) -> &'static str {
    match value {
        Value::Null => "<nil>",
        Value::Array(_) => "[]interface {}",
        Value::Object(_) => "map[string]interface {}",
        other => kind(other),
    }
}

/// Compares versions, and other texts alphabetically.
pub(super) fn by_version(one: &str, other: &str) -> Ordering {
    version::numbers(one).cmp(&version::numbers(other)).then_with(|| one.cmp(other))
}
