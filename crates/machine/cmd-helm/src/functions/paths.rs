//! Paths, patterns for paths, and URLs (Go: `path`, `net/url`).

use super::{Call, Function, Outcome, as_text, function, ok};
use go_template::value::{Shape, Value};

pub static ALL: &[Function] = &[
    function("base osBase", "s", |c| {
        let path = c.text(0);
        ok(match path.trim_end_matches('/').rsplit('/').next() {
            _ if path.is_empty() => ".",
            None | Some("") => "/",
            Some(name) => name,
        })
    }),
    function("dir osDir", "s", |c| ok(clean(c.text(0).trim_end_matches(|letter| letter != '/')))),
    function("clean osClean", "s", |c| ok(clean(&c.text(0)))),
    function("ext osExt", "s", |c| {
        let path = c.text(0);
        ok(path.rfind(['.', '/']).map(|at| &path[at..]).filter(|end| end.starts_with('.')).unwrap_or(""))
    }),
    function("isAbs osIsAbs", "s", |c| ok(c.text(0).starts_with('/'))),
    function("urlParse", "s", parse_url),
    function("urlJoin", "d", |c| {
        let part = |name: &str| c.map(0).get(name).map(|one| as_text(&one)).unwrap_or_default();
        let marked = |before: &str, text: String, after: &str| match text.is_empty() {
            true => text,
            false => format!("{before}{text}{after}"),
        };
        let (host, path) = (marked("", part("userinfo"), "@") + &part("host"), escaped(&part("path")));
        let has_slashes = !host.is_empty() || !part("scheme").is_empty() && !path.is_empty();
        let slash = if host.is_empty() || path.starts_with('/') { "" } else { "/" };
        let middle = match part("opaque") {
            opaque if !opaque.is_empty() => opaque,
            _ => format!("{}{host}{}", if has_slashes { "//" } else { "" }, marked(slash, path, "")),
        };
        let end = marked("?", part("query"), "") + &marked("#", escaped(&part("fragment")), "");
        ok(marked("", part("scheme"), ":") + &middle + &end)
    }),
];

fn clean(path: &str) -> String {
    let (is_absolute, mut parts) = (path.starts_with('/'), Vec::new());
    for part in path.split('/').filter(|part| !matches!(*part, "" | ".")) {
        match (part, parts.last()) {
            ("..", Some(last)) if *last != ".." => drop(parts.pop()),
            ("..", None) if is_absolute => {}
            _ => parts.push(part),
        }
    }
    match (is_absolute, parts.join("/")) {
        (true, path) => format!("/{path}"),
        (false, path) if path.is_empty() => ".".to_owned(),
        (false, path) => path,
    }
}

fn escaped(path: &str) -> String {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"-_.~$&+,/:;=@".contains(&byte);
    path.bytes()
        .map(|byte| if is_plain(byte) { char::from(byte).to_string() } else { format!("%{byte:02X}") })
        .collect()
}

fn unescaped(path: &str) -> Result<String, String> {
    let mut parts = path.split('%');
    let mut bytes = parts.next().unwrap_or_default().as_bytes().to_vec();
    for part in parts {
        let byte = part.get(..2).and_then(|digits| u8::from_str_radix(digits, 16).ok());
        bytes.push(byte.ok_or("unable to parse url: invalid URL escape")?);
        bytes.extend(part[2..].bytes());
    }
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

fn parse_url(call: &Call) -> Outcome {
    let text = call.text(0);
    let (rest, fragment) = text.split_once('#').unwrap_or((&text, ""));
    let (rest, query) = rest.split_once('?').unwrap_or((rest, ""));
    let is_scheme = |name: &str| {
        name.starts_with(char::is_alphabetic) && name.chars().all(|c| c.is_ascii_alphanumeric() || "+-.".contains(c))
    };
    let (scheme, rest) = rest.split_once(':').filter(|(name, _)| is_scheme(name)).unwrap_or(("", rest));
    let (opaque, rest) = if scheme.is_empty() || rest.starts_with('/') { ("", rest) } else { (rest, "") };
    let (authority, path) =
        rest.strip_prefix("//").map_or(("", rest), |rest| rest.split_at(rest.find('/').unwrap_or(rest.len())));
    let (user, host) = authority.rsplit_once('@').unwrap_or(("", authority));
    let name = host.rsplit_once(':').filter(|_| !host.ends_with(']')).map_or(host, |(name, _)| name);
    let (scheme, path, fragment) = (scheme.to_lowercase(), unescaped(path)?, unescaped(fragment)?);
    let names = ["scheme", "host", "hostname", "path", "query", "opaque", "fragment", "userinfo"];
    let parts = [&scheme, host, name.trim_matches(['[', ']']), &path, query, opaque, &fragment, user];
    Ok(Value::map(Shape::Any, names.into_iter().zip(parts.map(Value::from))))
}

/// Whether a path matches a pattern with `*`, `**`, `?`, `[a-z]` and `{a,b}` (`github.com/gobwas/glob`).
pub fn is_like(pattern: &str) -> impl Fn(&str) -> bool + use<> {
    let (mut out, mut braces, mut is_in_class) = ("^(?:".to_owned(), 0, false);
    let mut letters = pattern.chars().peekable();
    while let Some(letter) = letters.next() {
        match letter {
            '\\' => out.extend(letters.next().map(|next| regex_lite::escape(&next.to_string()))),
            _ if is_in_class => {
                is_in_class = letter != ']';
                out.push(letter);
            }
            '[' => {
                is_in_class = true;
                out.push_str(if letters.next_if_eq(&'!').is_some() { "[^" } else { "[" });
            }
            '*' => out.push_str(if letters.next_if_eq(&'*').is_some() { ".*" } else { "[^/]*" }),
            '?' => out.push_str("[^/]"),
            '{' => {
                braces += 1;
                out.push_str("(?:");
            }
            ',' if braces > 0 => out.push('|'),
            '}' if braces > 0 => {
                braces -= 1;
                out.push(')');
            }
            _ => out.push_str(&regex_lite::escape(&letter.to_string())),
        }
    }
    let compiled = crate::pattern::compile(&(out + ")$")).ok();
    move |path| compiled.as_ref().is_some_and(|pattern| pattern.is_match(path))
}
