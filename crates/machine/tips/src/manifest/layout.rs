//! The lines of a YAML document. A syntax error is explained by the smallest edit after which the document parses.

use super::schema;

/// The index of a line, and what is wrong with it.
type LineProblem = (usize, String);

/// How many lines before the one that the parser rejects can hold the cause.
const REACH: usize = 2;

fn indent(line: &str) -> usize {
    line.len() - line.trim_start_matches(' ').len()
}

fn has_content(line: &str) -> bool {
    !line.trim().is_empty() && !line.trim_start().starts_with('#')
}

/// The line of a field in block style, or else of the nearest field around it.
pub fn line_of(lines: &[&str], wanted: &str) -> Option<usize> {
    // Each open key or item, with its level, its path and its number of items. A hyphen is half a step deeper than a key.
    let mut open: Vec<(usize, String, usize)> = Vec::new();
    let mut best = None;

    for (index, line) in lines.iter().enumerate().filter(|(_, line)| has_content(line)) {
        let mut rest = line.trim_start();
        if let Some(item) = rest.strip_prefix("- ") {
            let level = indent(line) * 2 + 1;
            open.retain(|(outer, ..)| *outer < level);
            let (_, path, count) = open.last_mut()?;
            let path = format!("{path}[{count}]");
            *count += 1;
            open.push((level, path, 0));
            rest = item.trim_start();
        }
        if let Some((key, _)) = rest.split_once(':') {
            let level = (line.len() - rest.len()) * 2;
            open.retain(|(outer, ..)| *outer < level);
            let key = key.trim_matches('"');
            open.push((level, open.last().map_or_else(|| key.to_owned(), |(_, path, _)| format!("{path}.{key}")), 0));
        }

        for (_, path, _) in &open {
            let contains =
                wanted.strip_prefix(path.as_str()).is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '[']));
            if contains && best.is_none_or(|(length, _)| length < path.len()) {
                best = Some((path.len(), index));
            }
        }
    }
    best.map(|(_, index)| index)
}

pub fn repeated_kind(lines: &[&str]) -> Option<LineProblem> {
    let (index, _) = lines.iter().enumerate().filter(|(_, line)| line.starts_with("apiVersion:")).nth(1)?;
    Some((index, "A second object begins here. Put a line with `---` before it.".to_owned()))
}

/// What a manifest has picked up on its way from a web page: a fence of Markdown, or a non-breaking space after a key.
/// Either may still leave valid YAML, with another meaning.
pub fn trace_of_copying(lines: &[&str]) -> Option<LineProblem> {
    for (index, line) in lines.iter().enumerate() {
        if line.starts_with("```") {
            return Some((index, "These backticks mark a block in Markdown. Remove their lines.".to_owned()));
        }
        if line.split_once(':').is_some_and(|(_, value)| value.starts_with('\u{a0}')) {
            let text = "The space after the colon is a non-breaking one, probably from a web page. Type it again.";
            return Some((index, text.to_owned()));
        }
    }
    None
}

pub fn syntax_error(lines: &[&str]) -> Option<LineProblem> {
    let margin = |line: &str, blank: char| line.chars().take_while(|c| c.is_whitespace()).any(|c| c == blank);
    for (blank, name) in [('\t', "a tab"), ('\u{a0}', "non-breaking spaces")] {
        if let Some(index) = lines.iter().position(|line| margin(line, blank)) {
            return Some((index, format!("This line is indented with {name}. YAML only allows plain spaces.")));
        }
    }

    let parse = |lines: &[&str]| yaml::documents(&lines.join("\n"));
    let indexes: Vec<usize> = (0..lines.len()).filter(|index| has_content(lines[*index])).collect();
    let rejected = indexes.partition_point(|index| parse(&lines[..=*index]).is_ok());
    let suspects = indexes.get(rejected.saturating_sub(REACH)..=rejected)?;

    // An edit after which the object also fits its type is the best explanation.
    let mut plausible = None;
    for (index, new, text) in suspects.iter().rev().flat_map(|index| edits(lines, *index)) {
        let mut edited = lines.to_vec();
        edited[index] = &new;
        match parse(&edited).as_deref() {
            Ok([object]) if fits_type(object) => return Some((index, text)),
            _ if plausible.is_none()
                && parse(&edited[..=indexes[rejected]]).is_ok_and(|all| all.iter().all(fits_type)) =>
            {
                plausible = Some((index, text))
            }
            _ => {}
        }
    }
    plausible.or_else(|| {
        Some((
            indexes[rejected],
            "The YAML stops being valid here. Check the indentation and the colons of this line and the one above it."
                .to_owned(),
        ))
    })
}

fn fits_type(object: &json::Value) -> bool {
    let group = object["apiVersion"].text().split_once('/').map_or("", |(group, _)| group);
    object.is_object()
        && kube_api::schema::types()
            .name_of(group, object["kind"].text())
            .is_none_or(|root| schema::check(root, object).is_none())
}

/// The lines that may have been meant, each with the index and an explanation.
fn edits(lines: &[&str], index: usize) -> Vec<(usize, String, String)> {
    let line = lines[index].trim_end();
    let content = line.trim_start();
    let entry = content.trim_start_matches("- ");
    let lead = &line[..line.len() - entry.len()];
    let mut edits = Vec::new();
    let mut add = |new: String, text: String| edits.push((index, new, text));

    if content.starts_with('-') && !content.starts_with("- ") {
        add(line.replacen('-', "- ", 1), "The hyphen of a list item needs a space after it.".to_owned());
    }
    match entry.split_once(": ") {
        Some((key, value)) => {
            if let Some((open, close)) = [('"', '"'), ('\'', '\''), ('[', ']'), ('{', '}')]
                .into_iter()
                .find(|(open, _)| value.starts_with(*open))
            {
                add(format!("{line}{close}"), format!("`{open}` is opened, but never closed."));
            } else {
                add(
                    format!("{lead}{key}: '{}'", value.replace('\'', "''")),
                    format!("`{value}` has characters with a meaning in YAML. Put the value in quotes."),
                );
            }
        }
        None if entry.ends_with(':') => {}
        None => {
            let (key, value) = entry.split_once([':', '=', ' ']).unwrap_or((entry, ""));
            let new = format!("{key}: {}", value.trim_start_matches(['=', ' ']));
            let needed = if value.is_empty() { "a colon" } else { "a colon and a space" };
            add(format!("{lead}{new}"), format!("A key needs {needed} after it: `{}`.", new.trim_end()));
        }
    }

    let own = indent(line);
    let key = entry.split(':').next().unwrap_or(entry);
    for other in (1..=6).flat_map(|step| [own.checked_sub(step), Some(own + step)]).flatten() {
        add(
            format!("{}{content}", " ".repeat(other)),
            format!(
                "`{key}` has an indentation of {own}, but needs {other} spaces to align with the fields that it \
                 belongs to."
            ),
        );
    }
    edits
}
