//! The error messages of Go's JSON decoder (`encoding/json`, scanner.go).

/// How deep values can be nested, which is the limit of `serde_json`.
const MAX_DEPTH: usize = 127;

/// The message for an invalid body, or `fallback` if the syntax is valid.
pub fn syntax_error(body: &[u8], fallback: &str) -> String {
    let text = String::from_utf8_lossy(body);
    match scan(&mut text.chars().peekable()) {
        Err(Some((character, place))) => format!("invalid character {} {place}", quote(character)),
        Err(None) => "unexpected end of JSON input".into(),
        Ok(()) => fallback.to_owned(),
    }
}

/// Go's name for the type of a value.
pub fn kind_of(value: &json::Value) -> &'static str {
    match value {
        json::Value::Null => "null",
        json::Value::Bool(_) => "bool",
        json::Value::Number(_) => "number",
        json::Value::String(_) => "string",
        json::Value::Array(_) => "array",
        json::Value::Object(_) => "object",
    }
}

/// The paths of the keys that an object in a valid JSON text has twice.
pub fn duplicates(body: &[u8]) -> Vec<String> {
    // For each open object its keys so far, and for each open value the step to the current part.
    let mut open: Vec<(Option<json::Map>, String, usize)> = Vec::new();
    let (mut found, mut at, mut text) = (Vec::new(), 0, 0..0);
    while let Some(byte) = body.get(at) {
        match (byte, open.last_mut()) {
            (b'"', _) => {
                let start = at + 1;
                at = start;
                while body.get(at).is_some_and(|byte| *byte != b'"') {
                    at += if body[at] == b'\\' { 2 } else { 1 };
                }
                text = start..at;
            }
            (b':', Some((Some(keys), step, _))) => {
                let key = String::from_utf8_lossy(body.get(text.clone()).unwrap_or_default());
                *step = format!(".{key}");
                if keys.insert(&key, json::Value::Null).is_some() {
                    let path: String = open.iter().map(|(_, step, _)| step.as_str()).collect();
                    found.push(path.trim_start_matches('.').to_owned());
                }
            }
            (b',', Some((None, step, position))) => {
                *position += 1;
                *step = format!("[{position}]");
            }
            (b'{', _) => open.push((Some(json::Map::new()), String::new(), 0)),
            (b'[', _) => open.push((None, "[0]".into(), 0)),
            (b'}' | b']', _) => open.truncate(open.len().saturating_sub(1)),
            _ => {}
        }
        at += 1;
    }
    found
}

fn quote(character: char) -> String {
    match character {
        '\'' => "'\\''".into(),
        '"' => "'\"'".into(),
        '\n' => "'\\n'".into(),
        other => format!("'{other}'"),
    }
}

type Found = Result<(), Option<(char, &'static str)>>;
type Text<'a, 'b> = &'a mut std::iter::Peekable<std::str::Chars<'b>>;

/// Finds the first unexpected character.
fn scan(text: Text) -> Found {
    value(text, 0)?;
    match next(text) {
        None => Ok(()),
        Some(character) => Err(Some((character, "after top-level value"))),
    }
}

fn next(text: Text) -> Option<char> {
    while text.next_if(|character| matches!(character, ' ' | '\t' | '\r' | '\n')).is_some() {}
    text.next()
}

fn value(text: Text, depth: usize) -> Found {
    const BEGINNING: &str = "looking for beginning of value";
    match next(text).ok_or(None)? {
        first @ ('{' | '[') if depth == MAX_DEPTH => Err(Some((first, "in a value that is nested too deeply"))),
        '{' => object(text, depth + 1),
        '[' => array(text, depth + 1),
        '"' => string(text),
        't' => literal(text, "rue", "in literal true (expecting 'r')"),
        'f' => literal(text, "alse", "in literal false (expecting 'a')"),
        'n' => literal(text, "ull", "in literal null (expecting 'u')"),
        first if first == '-' || first.is_ascii_digit() => {
            while text.next_if(|c| c.is_ascii_digit() || matches!(c, '.' | 'e' | 'E' | '+' | '-')).is_some() {}
            Ok(())
        }
        other => Err(Some((other, BEGINNING))),
    }
}

fn literal(text: Text, rest: &str, place: &'static str) -> Found {
    rest.chars().try_for_each(|wanted| match text.next() {
        Some(found) if found == wanted => Ok(()),
        Some(found) => Err(Some((found, place))),
        None => Err(None),
    })
}

fn string(text: Text) -> Found {
    loop {
        match text.next().ok_or(None)? {
            '"' => return Ok(()),
            '\\' => {
                text.next().ok_or(None)?;
            }
            control if control < ' ' => return Err(Some((control, "in string literal"))),
            _ => {}
        }
    }
}

fn object(text: Text, depth: usize) -> Found {
    let mut first = true;
    loop {
        match next(text).ok_or(None)? {
            '}' if first => return Ok(()),
            '"' => string(text)?,
            other => return Err(Some((other, "looking for beginning of object key string"))),
        }
        match next(text).ok_or(None)? {
            ':' => value(text, depth)?,
            other => return Err(Some((other, "after object key"))),
        }
        match next(text).ok_or(None)? {
            ',' => first = false,
            '}' => return Ok(()),
            other => return Err(Some((other, "after object key:value pair"))),
        }
    }
}

fn array(text: Text, depth: usize) -> Found {
    let mut ahead = text.clone();
    if next(&mut ahead) == Some(']') {
        *text = ahead;
        return Ok(());
    }
    loop {
        value(text, depth)?;
        match next(text).ok_or(None)? {
            ',' => {}
            ']' => return Ok(()),
            other => return Err(Some((other, "after array element"))),
        }
    }
}

/// Go's error for a text that is not base64.
pub fn base64_error(text: &str) -> Option<String> {
    base64::Engine::decode(&base64::engine::general_purpose::STANDARD, text.replace(['\n', '\r'], "")).err()?;

    let letter = |c: char| c.is_ascii_alphanumeric() || matches!(c, '+' | '/');
    // If only padding is missing, the error is at the last group of four characters.
    let at = text.find(|c: char| !letter(c)).unwrap_or(text.len() / 4 * 4);
    Some(format!("illegal base64 data at input byte {at}"))
}

#[cfg(test)]
mod tests {
    fn check(body: &str, expected: &str) {
        assert_eq!(super::syntax_error(body.as_bytes(), "fine"), expected, "{body}");
    }

    #[test]
    fn json_syntax_error_names_the_first_invalid_character() {
        check("{bad", "invalid character 'b' looking for beginning of object key string");
        check("{\"a\" 1}", "invalid character '1' after object key");
        check("{\"a\": 1", "unexpected end of JSON input");
        check("[1 2]", "invalid character '2' after array element");
        check("{} x", "invalid character 'x' after top-level value");
        check("x", "invalid character 'x' looking for beginning of value");
        check(&"[".repeat(100_000), "invalid character '[' in a value that is nested too deeply");
        check("{\"a\": [], \"b\": null}", "fine");
    }
}
