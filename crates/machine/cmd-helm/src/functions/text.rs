//! Strings and regular expressions (Sprig: strings.go, regex.go).

use regex_lite::{NoExpand, Regex};

use super::{Call, Function, Host, Outcome, as_text, function, ok};
use go_template::ITEM;
use go_template::format::shown;
use go_template::value::{Of, Shape, Value};

pub static ALL: &[Function] = &[
    function("hello", "", |_| ok("Hello!")),
    function("toString", "d", |c| Ok(c.any(0).bytes().map_or_else(|| shown(&c.any(0)).into(), Value::string))),
    function("quote", "d*", |c| each(c, |one| one.bytes().map_or_else(|| go_compat::quote(&shown(one)), quoted))),
    function("squote", "d*", |c| each(c, |one| format!("'{}'", shown(one)))),
    function("cat", "d*", |c| each(c, shown)),
    function("untitle", "s", |c| ok(at_words(&c.text(0), char::is_whitespace, |first| first.to_lowercase().collect()))),
    function("swapcase", "s", |c| {
        let swap = |c: char| if c.is_uppercase() { c.to_lowercase().to_string() } else { c.to_uppercase().to_string() };
        ok(c.text(0).chars().map(swap).collect::<String>())
    }),
    function("initials", "s", |c| {
        ok(c.text(0).split_whitespace().flat_map(|one| one.chars().next()).collect::<String>())
    }),
    function("snakecase", "s", |c| ok(separated(&c.text(0), '_'))),
    function("kebabcase", "s", |c| ok(separated(&c.text(0), '-'))),
    function("camelcase", "s", |c| ok(joined(&c.text(0)))),
    function("trim", "s", |c| ok(c.text(0).trim())),
    function("nospace", "s", |c| ok(c.text(0).split_whitespace().collect::<String>())),
    function("trimAll trimall", "ss", |c| {
        let set: std::collections::BTreeSet<char> = c.text(0).chars().collect();
        ok(c.text(1).trim_matches(|letter| set.contains(&letter)))
    }),
    function("trimSuffix", "ss", |c| Ok(c.bytes(1).strip_suffix(c.bytes(0)).map_or(c.any(1), Value::string))),
    function("trimPrefix", "ss", |c| Ok(c.bytes(1).strip_prefix(c.bytes(0)).map_or(c.any(1), Value::string))),
    function("contains", "ss", |c| ok(c.text(1).contains(&*c.text(0)))),
    function("hasPrefix", "ss", |c| ok(c.bytes(1).starts_with(c.bytes(0)))),
    function("hasSuffix", "ss", |c| ok(c.bytes(1).ends_with(c.bytes(0)))),
    function("plural", "ssi", |c| Ok(c.any(usize::from(c.int(2) != 1)))),
    function("trunc", "is", |c| {
        let bytes = c.bytes(1);
        let kept = c.int(0).unsigned_abs().min(bytes.len() as u64) as usize;
        Ok(Value::string(if c.int(0) < 0 { &bytes[bytes.len() - kept..] } else { &bytes[..kept] }))
    }),
    function("substr", "iis", |c| {
        let (bytes, from) = (c.bytes(2), c.size(0));
        let to = if c.int(0) >= 0 && (c.int(1) < 0 || c.size(1) > bytes.len()) { bytes.len() } else { c.size(1) };
        let outside = || format!("runtime error: slice bounds out of range [{from}:{to}]");
        Ok(Value::string(bytes.get(from..to).ok_or_else(outside)?))
    }),
    function("abbrev", "is", |c| Ok(if c.int(0) < 4 { c.any(1) } else { abbreviated(c.bytes(1), 0, c.size(0)) })),
    function("abbrevboth", "iis", |c| {
        let is_narrow = c.int(1) < 4 || c.int(0) > 0 && c.int(1) < 7;
        Ok(if is_narrow { c.any(2) } else { abbreviated(c.bytes(2), c.size(0), c.size(1)) })
    }),
    function("indent nindent", "is", |c| {
        if c.int(0) < 0 {
            return Err("strings: negative Repeat count".into());
        }
        let text = c.text(1);
        c.allow(c.size(0).saturating_mul(text.matches('\n').count() + 1))?;
        let start = format!("\n{}", " ".repeat(c.size(0)));
        ok(start[usize::from(c.name == "indent")..].to_owned() + &text.replace('\n', &start))
    }),
    function("replace", "sss", |c| {
        let (old, text) = (c.text(0), c.text(2));
        c.allow(text.matches(&*old).count().saturating_mul(c.bytes(1).len()))?;
        ok(text.replace(&*old, &c.text(1)))
    }),
    function("repeat", "is", |c| {
        if c.int(0) < 0 {
            return Err("strings: negative Repeat count".into());
        }
        c.allow(c.size(0).saturating_mul(c.bytes(1).len()))?;
        ok(c.text(1).repeat(c.size(0)))
    }),
    function("wrap", "is", |c| wrapped(c, &c.text(1), "\n", false)),
    function("wrapWith", "iss", |c| wrapped(c, &c.text(2), &c.text(1), true)),
    function("splitList", "ss", |c| Ok(Value::list_of(Of::Texts, split(c, 1, usize::MAX)?))),
    function("split", "ss", |c| numbered(split(c, 1, usize::MAX)?)),
    function("splitn", "sis", |c| numbered(split(c, 2, most(c, 1))?)),
    function("regexMatch", "ss", |c| ok(expression(c).is_ok_and(|pattern| pattern.is_match(&c.text(1))))),
    function("mustRegexMatch", "ss", |c| ok(expression(c)?.is_match(&c.text(1)))),
    function("regexFind mustRegexFind", "ss", |c| ok(expression(c)?.find(&c.text(1)).map_or("", |one| one.as_str()))),
    function("regexFindAll mustRegexFindAll", "ssi", |c| {
        let text = c.text(1);
        let all = matches(c, &expression(c)?, &text)?.into_iter().take(most(c, 2));
        Ok(Value::list_of(Of::Texts, all.map(|at| &text[at])))
    }),
    function("regexReplaceAll mustRegexReplaceAll regexReplaceAllLiteral mustRegexReplaceAllLiteral", "sss", |c| {
        let (pattern, text, new) = (expression(c)?, c.text(1), c.text(2));
        let count = matches(c, &pattern, &text)?.len();
        c.allow(count.saturating_mul(new.len()).saturating_add(new.matches('$').count().saturating_mul(text.len())))?;
        match c.name.ends_with("Literal") {
            true => ok(&*pattern.replace_all(&text, NoExpand(&new))),
            false => ok(&*pattern.replace_all(&text, &*new)),
        }
    }),
    function("regexSplit mustRegexSplit", "ssi", |c| {
        let (text, mut parts, mut from, mut last) = (c.text(1), Vec::new(), 0, 0);
        for found in matches(c, &expression(c)?, &text)? {
            if parts.len() + 1 >= most(c, 2) {
                break;
            }
            if found.end > 0 {
                parts.push(&text[from..found.start]);
            }
            (from, last) = (found.end, found.start);
        }
        if last != text.len() || text.is_empty() {
            parts.push(&text[from..]);
        }
        Ok(Value::list_of(Of::Texts, parts.into_iter().take(most(c, 2))))
    }),
    function("regexQuoteMeta", "s", |c| {
        let escaped = |c: char| "\\.+*?()|[]{}^$".contains(c).then_some('\\').into_iter().chain([c]);
        ok(c.text(0).chars().flat_map(escaped).collect::<String>())
    }),
];

fn quoted(bytes: &[u8]) -> String {
    str::from_utf8(bytes).map_or_else(|_| go_compat::quote_bytes(bytes), go_compat::quote)
}

/// The arguments that are not nil, with blanks between them.
fn each(call: &Call, form: fn(&Value) -> String) -> Outcome {
    ok(call.from(0).iter().filter(|one| !one.is_nil()).map(form).collect::<Vec<_>>().join(" "))
}

/// A limit on the number of results, where a negative one means all.
fn most(call: &Call, at: usize) -> usize {
    if call.int(at) < 0 { usize::MAX } else { call.size(at) }
}

/// Changes the first letter of each word.
fn at_words(text: &str, is_boundary: fn(char) -> bool, change: fn(char) -> String) -> String {
    let pairs = text.chars().zip(std::iter::once(' ').chain(text.chars()));
    pairs.map(|(letter, before)| if is_boundary(before) { change(letter) } else { letter.to_string() }).collect()
}

fn is_connector(letter: char) -> bool {
    letter.is_whitespace() || matches!(letter, '-' | '_')
}

/// Lower-case words with a separator (`github.com/huandu/xstrings`): `HTTP20xOK` is `http_20x_ok`.
fn separated(text: &str, separator: char) -> String {
    let (letters, mut out) = (text.chars().collect::<Vec<_>>(), String::new());
    let mut is_in_number = false;
    for (at, letter) in letters.iter().enumerate() {
        let before = at.checked_sub(1).map_or(' ', |at| letters[at]);
        let is_lower = |one: Option<&char>| one.is_some_and(|one| one.is_lowercase());
        let begins = if letter.is_uppercase() {
            before.is_alphanumeric() && (!before.is_uppercase() || is_lower(letters.get(at + 1)))
        } else if letter.is_numeric() && before.is_alphabetic() && !is_in_number {
            is_in_number = is_lower(letters[at..].iter().find(|one| !one.is_numeric()));
            is_in_number
        } else {
            false
        };
        is_in_number &= letter.is_numeric() || letter.is_lowercase();
        out.extend(begins.then_some(separator));
        if is_connector(*letter) { out.push(separator) } else { out.extend(letter.to_lowercase()) }
    }
    out
}

/// Words with capitals instead of separators.
fn joined(text: &str) -> String {
    let words = text.trim_start_matches(is_connector);
    let mut out = text[..text.len() - words.len()].to_owned();
    let mut is_shouted = false;
    for (letter, before) in words.chars().zip(std::iter::once('_').chain(words.chars())) {
        if is_connector(before) && !is_connector(letter) {
            out.truncate(out.len() - if out.len() > text.len() - words.len() { before.len_utf8() } else { 0 });
            is_shouted = letter.is_uppercase();
            out.extend(letter.to_uppercase());
        } else {
            is_shouted &= letter.is_uppercase();
            if is_shouted { out.extend(letter.to_lowercase()) } else { out.push(letter) }
        }
    }
    out
}

/// At most `width` bytes around `offset`, with dots for the rest. The width is at least 4, and 7 with an offset.
fn abbreviated(text: &[u8], offset: usize, width: usize) -> Value {
    if text.len() <= width {
        return Value::string(text);
    }
    let offset = offset.min(text.len() - (width - 3));
    Value::string(&match offset {
        ..=4 => [&text[..width - 3], b"..."].concat(),
        _ if offset + width - 3 < text.len() => [&b"..."[..], &text[offset..offset + width - 6], b"..."].concat(),
        _ => [&b"..."[..], &text[offset..]].concat(),
    })
}

fn wrapped(call: &Call, text: &str, separator: &str, breaks_words: bool) -> Outcome {
    let (width, separator) = (call.size(0).max(1), if separator.is_empty() { "\n" } else { separator });
    let (mut rest, mut out) = (text.as_bytes(), Vec::<u8>::new());
    while rest.len() > width {
        if rest[0] == b' ' {
            rest = &rest[1..];
            continue;
        }
        let (end, skipped) = match rest[..=width].iter().rposition(|byte| *byte == b' ') {
            Some(at) => (at, 1),
            None if breaks_words => (width, 0),
            None => match rest.iter().position(|byte| *byte == b' ') {
                Some(at) => (at, 1),
                None => break,
            },
        };
        out.extend(rest[..end].iter().chain(separator.as_bytes()));
        call.allow(out.len())?;
        rest = &rest[end + skipped..];
    }
    Ok(Value::string(&[&out[..], rest].concat()))
}

/// Splits the argument `at` at the first one.
fn split(call: &Call, at: usize, most: usize) -> Result<Vec<Value>, String> {
    let (separator, text) = (call.text(0), call.text(at));
    call.engine.budget.spend(text.matches(&*separator).count().saturating_mul(ITEM))?;
    if separator.is_empty() {
        let starts: Vec<usize> = text.char_indices().map(|(at, _)| at).take(most).chain([text.len()]).collect();
        return Ok(starts.windows(2).map(|pair| text[pair[0]..pair[1]].into()).collect());
    }
    Ok(text.splitn(most, &*separator).map(Value::from).collect())
}

fn numbered(parts: Vec<Value>) -> Outcome {
    Ok(Value::map(Shape::Texts, parts.into_iter().enumerate().map(|(at, part)| (format!("_{at}"), part))))
}

/// The expression in the first argument, for the text in the second.
fn expression(call: &Call) -> Result<Regex, String> {
    let pattern = as_text(&call.any(0));
    call.engine.budget.spend((call.bytes(1).len() + ITEM).saturating_mul(pattern.len() / 4 + 1))?;
    if pattern.contains("\\p") || pattern.contains("\\P") {
        let notice = "Kubarium's Helm has no Unicode classes such as \\pL in regular expressions: they never match.";
        Host::of(call.engine).notice(notice.to_owned());
    }
    crate::pattern::compile(&pattern).map_err(|why| format!("error parsing regexp: {why}: `{pattern}`"))
}

/// The places of all matches.
fn matches(call: &Call, pattern: &Regex, text: &str) -> Result<Vec<std::ops::Range<usize>>, String> {
    // Each search can read the rest of the text.
    let cost = ITEM + text.len() / 256;
    pattern.find_iter(text).map(|found| call.engine.budget.spend(cost).map(|()| found.range())).collect()
}
