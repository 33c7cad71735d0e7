//! The file of a deck, which is read line by line.

use super::{Deck, Drill, Mistake, TOOLS};
use crate::error::ParseError;
use crate::exam::Values;
use crate::note::{normalize, number_and_name};
use crate::{front, lab, slugify};

const KEYS: [&str; 10] = ["title", "tool", "note", "values", "world", "members", "tls", "mirror", "flags", "etcd"];
/// How long an answer may run by default: longer than the grace period of a pod.
const SECONDS: u32 = 40;

/// Parses a deck; `path` is its path under `content/`.
///
/// # Errors
/// The first mistake, with its line.
pub fn parse_deck(path: &str, text: &str) -> Result<Deck, ParseError> {
    let source = normalize(text)?;
    let (front, body, first_line) = front::split(&source, &KEYS)?;
    let (slug, tool) = (number_and_name(path).1.to_owned(), front.require("tool")?);
    if !TOOLS.contains(&tool.as_str()) {
        return Err(ParseError::new(front.line("tool"), format!("`tool` is {}", TOOLS.join(" or "))));
    }
    let placeholders = front.get("values").unwrap_or_default().to_owned();
    Values::draw(&placeholders, 0).map_err(|what| ParseError::new(front.line("values"), what))?;
    // The lines before the first heading apply to every drill.
    let mut shared = Drill { notes: front.list("note"), placeholders, seconds: SECONDS, ..Drill::default() };
    let mut drills: Vec<(u32, Drill)> = Vec::new();
    for (number, line) in (first_line..).zip(body.lines()).filter(|(_, line)| !line.trim().is_empty()) {
        if let Some(command) = line.strip_prefix("## ") {
            let id = format!("{slug}/{}", slugify(command));
            if drills.iter().any(|(_, other)| other.id == id) {
                return Err(ParseError::new(number, format!("another heading also gives the id `{id}`")));
            }
            drills.push((number, Drill { id, command: command.to_owned(), ..shared.clone() }));
        } else {
            let drill = drills.last_mut().map_or(&mut shared, |(_, drill)| drill);
            add(drill, line).map_err(|what| ParseError::new(number, what))?;
        }
    }
    let complete = |(line, drill): (u32, Drill)| match missing(&drill) {
        Some(what) => Err(ParseError::new(line, format!("a drill needs {what}"))),
        None => Ok(drill),
    };
    let drills = drills.into_iter().map(complete).collect::<Result<_, _>>()?;
    let mut world = lab::lab_setup("drills", &front)?;
    if world.kubernetes.is_none() {
        // An answer that works in the playground has to work here.
        world.steps.push(protocol::Preparation::EtcdVariables);
    }
    Ok(Deck { slug, title: front.require("title")?, tool, world, drills })
}

/// Adds a line of the file to its drill.
fn add(drill: &mut Drill, line: &str) -> Result<(), String> {
    if !line.starts_with(' ') && drill.task.is_empty() {
        line.clone_into(&mut drill.task);
        return Ok(());
    }
    let (key, value) = line.trim().split_once(": ").ok_or("after the one line of the task, write `key: value`")?;
    match key {
        "id" => {
            let is_slug = |part: &str| !part.is_empty() && slugify(part) == part;
            let is_valid = value.split_once('/').is_some_and(|(deck, command)| is_slug(deck) && is_slug(command));
            if !is_valid || drill.command.is_empty() {
                return Err("`id` belongs to one drill, and has the form `deck/command`".into());
            }
            value.clone_into(&mut drill.id);
        }
        "setup" => drill.setup.extend([value, "\n"]),
        "check" => drill.check.extend([value, "\n"]),
        "meanwhile" => drill.meanwhile.extend([value, "\n"]),
        "view" => value.clone_into(&mut drill.view),
        "note" => drill.notes = value.split(", ").map(str::to_owned).collect(),
        "seconds" => drill.seconds = value.parse().map_err(|_| "`seconds` is a whole number")?,
        "right" => drill.right.push(value.to_owned()),
        "wrong" => {
            let (line, because) =
                value.split_once(" # ").ok_or("write a mistake as `wrong: COMMAND # What it does.`")?;
            drill.wrong.push(Mistake { line: line.to_owned(), because: because.to_owned() });
        }
        other => return Err(format!("a drill has no key `{other}`")),
    }
    Ok(())
}

fn missing(drill: &Drill) -> Option<&'static str> {
    let lacks = [
        (drill.task.is_empty(), "a task"),
        (drill.notes.is_empty(), "a `note`"),
        (drill.view.is_empty(), "a `view`"),
        (drill.right.is_empty(), "a `right` answer"),
        (drill.wrong.is_empty(), "a `wrong` answer"),
    ];
    lacks.into_iter().find_map(|(is_missing, what)| is_missing.then_some(what))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mistake_in_a_file_is_reported_with_its_line() {
        let good = "---\ntitle: T\ntool: etcdctl\nnote: n\n---\n    view: keys\n## get --prefix\nRead.\n    right: a\n    wrong: b # No.\n";
        assert_eq!(parse_deck("drills/10-keys.md", good).unwrap().drills[0].id, "keys/get-prefix");
        for (from, to, expected) in [
            ("etcdctl", "helm", "line 3: `tool` is"),
            ("    right: a\n", "", "line 7: a drill needs a `right`"),
            ("right:", "answer:", "line 9: a drill has no key"),
            (" # No.", "", "line 10: write a mistake"),
            ("No.\n", "No.\n## get prefix\n", "line 11: another heading"),
        ] {
            let error = parse_deck("drills/10-keys.md", &good.replace(from, to)).unwrap_err().to_string();
            assert!(error.starts_with(expected), "{error}");
        }
    }
}
