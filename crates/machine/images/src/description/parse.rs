//! Reads a file of descriptions: lines of `KEY: VALUE`, where indented lines continue the value.

use super::{Description, Route, install};
use crate::dockerfile;
use container_api::{PEERS_MAX, Traits};

/// The size of a file in bytes.
pub const SIZE_MAX: usize = 256 << 10;
const KEYS: &str = "image, tags, from, dockerfile, entrypoint, command, workdir, env, tools, ports, needs, log, script, \
    startup-seconds, run-seconds, exit-code, memory, notice, file PATH, response PATH and handler PATH";

/// What is wrong in a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mistake {
    /// From 1.
    pub line: usize,
    /// A sentence without its full stop.
    pub text: String,
}

/// Reads the descriptions in a file.
///
/// # Errors
/// The first mistake.
pub fn parse(text: &str) -> Result<Vec<Description>, Mistake> {
    if text.len() > SIZE_MAX {
        return Err(Mistake { line: 1, text: format!("the file is larger than {} KiB", SIZE_MAX >> 10) });
    }
    let (mut all, mut keys) = (Vec::<Description>::new(), Vec::new());
    let mut lines = (1..).zip(text.trim_start_matches('\u{feff}').lines()).peekable();
    while let Some((line, first)) = lines.next() {
        if first.trim().is_empty() || first.starts_with('#') {
            continue;
        }
        let mistake = |text: &str| Mistake { line, text: text.chars().take(320).collect() };
        let pair = first.split_once(':').filter(|_| !first.starts_with([' ', '\t']));
        let (key, start) =
            pair.ok_or_else(|| mistake("write KEY: VALUE, and indent only the further lines of a value"))?;
        let continues = |(_, next): &(usize, &str)| next.is_empty() || next.starts_with([' ', '\t']);
        let more: Vec<&str> = std::iter::from_fn(|| lines.next_if(continues)).map(|(_, next)| next).collect();
        if key == "image" {
            all.push(Description::default());
            keys.clear();
        }
        let current = all.last_mut().ok_or_else(|| mistake("a description begins with image: NAME"))?;
        if keys.contains(&key) {
            return Err(mistake(&format!("this description already has the key {key}")));
        }
        keys.push(key);
        current.set(key, &value(start, &more), line).map_err(|text| mistake(&text))?;
        current.text += &format!("{first}\n{}\n", more.join("\n"));
    }
    Ok(all)
}

/// Joins the lines of a value without their indentation. A `|` is dropped, because people are used to it from YAML.
fn value(start: &str, more: &[&str]) -> String {
    let indentation = |line: &&str| line.len() - line.trim_start_matches([' ', '\t']).len();
    let least = more.iter().filter(|line| !line.trim().is_empty()).map(indentation).min().unwrap_or(0);
    let start = Some(start.trim()).filter(|start| !matches!(*start, "" | "|"));
    let lines: Vec<&str> = start.into_iter().chain(more.iter().map(|line| line.get(least..).unwrap_or(""))).collect();
    lines.join("\n").trim_end().to_owned()
}

/// The words of a list, if all are valid. `wanted` says what a word has to be.
fn list(text: &str, is_valid: &dyn Fn(&str) -> bool, wanted: &str) -> Result<Vec<String>, String> {
    let words = text.split([',', ' ', '\t', '\n']).filter(|word| !word.is_empty());
    words
        .map(|word| if is_valid(word) { Ok(word.to_owned()) } else { Err(format!("{word} is not {wanted}")) })
        .collect()
}

fn is_absolute(path: &str) -> bool {
    path.starts_with('/') && path.split('/').all(|part| part != "..")
}

fn is_pattern(name: &str) -> bool {
    container_api::name_error(&name.replacen('*', "x", 1)).is_none()
}

fn script(text: &str) -> Result<String, String> {
    let text = format!("{text}\n");
    if shell::is_complete(&text) {
        Ok(text)
    } else {
        Err("the script ends inside a quote or a compound command".into())
    }
}

fn names(text: &str) -> Result<Vec<String>, String> {
    let is_name = |name: &str| is_pattern(name) && !container_api::base_name(name).contains([':', '@']);
    let names = list(text, &is_name, "the name of an image without a tag; list tags after tags:")?;
    match names.iter().find(|name| !container_api::find(name).is_unknown()) {
        Some(name) => Err(format!("{name} ends like a built-in image, which you cannot describe; choose another name")),
        None => Ok(names.iter().map(|name| container_api::repository(name)).collect()),
    }
}

impl Description {
    fn set(&mut self, key: &str, value: &str, line: usize) -> Result<(), String> {
        let words = || match value.starts_with('[') {
            true => dockerfile::exec_form(value).ok_or("write words, or a JSON array with double quotes"),
            false => Ok(dockerfile::words(value)),
        };
        let paths = |text| list(text, &is_absolute, "a path that begins with / and has no ..");
        match key.split_once(' ').unwrap_or((key, "")) {
            ("file", path) if paths(path)?.len() == 1 => {
                self.files.push((path.trim().to_owned(), format!("{value}\n")))
            }
            _ if value.is_empty() => return Err(format!("{key} needs a value")),
            ("image", "") => self.names = names(value)?,
            ("tags", "") if value == "none" => self.tags = Some(Vec::new()),
            ("tags", "") => self.tags = Some(list(value, &|tag| is_pattern(&format!("a:{tag}")), "a tag")?),
            ("from", "") if container_api::find(value).is_unknown() => {
                return Err(format!("{value} is not a built-in image, such as alpine, debian or nginx"));
            }
            ("from", "") => self.from = Some(value.to_owned()),
            ("dockerfile", "") if value.starts_with('/') || !is_absolute(&format!("/{value}")) => {
                return Err(format!("{value} is outside of the folder of this file"));
            }
            ("dockerfile", "") => self.dockerfile = Some((value.to_owned(), line)),
            ("entrypoint", "") => self.entrypoint = words()?,
            ("command", "") => self.command = words()?,
            ("workdir", "") => self.workdir = paths(value).map(|_| value.to_owned())?,
            ("env", "") if words()?.iter().all(|word| word.contains('=')) => self.env = dockerfile::pairs(value),
            ("env", "") => return Err("write variables as NAME=VALUE".into()),
            ("tools", "") => {
                let all: Vec<&str> = install::tools().collect();
                self.tools = list(value, &|name| all.contains(&name), &format!("one of the tools {}", all.join(", ")))?;
            }
            ("needs", "") => {
                let is_peer = |word: &str| word.contains('$') || net::Peer::parse(word, "").is_some();
                self.needs = list(value, &is_peer, "an address such as db:5432")?;
                if self.needs.len() > PEERS_MAX {
                    return Err(format!("an image can need at most {PEERS_MAX} servers"));
                }
            }
            ("log", "") => self.log = format!("{value}\n"),
            ("notice", "") => self.notice = Some(value.to_owned()),
            ("script", "") => self.script = Some(script(value)?),
            ("handler", at) if !at.is_empty() => self.routes.push((paths(at)?, Route::Handler(script(value)?))),
            ("response", at) if !at.is_empty() => {
                let (status, body) = value.split_once([' ', '\n']).unwrap_or((value, ""));
                let status = status.parse().ok().filter(|status| (200..600).contains(status));
                let status = status.ok_or("a response begins with its status, such as 200")?;
                self.routes.push((paths(at)?, Route::Response(status, format!("{body}\n"))));
            }
            _ => {
                let known = Traits::NAMES.iter().find(|(name, _)| *name == key);
                let (_, example) = known.ok_or_else(|| format!("{key} is not a key; the keys are {KEYS}"))?;
                let set = self.traits.set(key, value, |text| kube_api::quantity::units_of(&text.into()));
                set.ok_or_else(|| format!("{key} needs a value such as {example}"))?;
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mistake_has_its_line_and_a_sentence() {
        for (rest, words) in [
            ("prots: 80", "prots is not a key"),
            ("ports: http", "such as 8080"),
            ("ports 80", "KEY: VALUE"),
            ("log: again", "already has"),
            ("tags: [1, 2]", "is not a tag"),
            ("image: a/web:1", "without a tag"),
            ("image: a/nginx", "built-in"),
            ("from: golang", "not a built-in"),
            ("dockerfile: app/../../Dockerfile", "outside"),
            ("dockerfile: /etc/passwd", "outside"),
            ("file ../a: text", "is not a path"),
            ("tools: gcc", "one of the tools"),
            ("needs: db", "such as db:5432"),
            ("response /: ok", "status"),
            ("script: if true; then", "ends inside"),
        ] {
            let found = parse(&format!("# A comment\nimage: a/web\nlog:\n  one\n\n{rest}")).expect_err(rest);
            assert!(found.line == 6 && found.text.contains(words), "{rest}: {found:?}");
        }
        assert!(parse("ports: 80").is_err() && parse(&"#".repeat(SIZE_MAX + 1)).is_err());
    }

    #[test]
    fn a_value_keeps_its_inner_indentation() {
        let all = parse("image: a/web\r\nlog: |\r\n  one\r\n\r\n    two\r\n\r\n").expect("it is valid");
        assert_eq!(all[0].log, "one\n\n  two\n");
    }
}
