//! Lines that the shell reads in another way than you may mean them.

use super::history;
use crate::case::Case;
use crate::finding::{Finding, is_among, say};
use crate::source::replaced;

const NOTE: &str = "the-shell";

const RULES: &[fn(&Case<'_>) -> Option<Finding>] =
    &[here_document, on_other_machine, script_in_subshell, redirection, comparison, sed, counted_heading];

pub fn explain(case: &Case<'_>) -> Option<Finding> {
    let finding = RULES.iter().filter(|_| case.has_succeeded()).find_map(|rule| rule(case))?;
    Some(if finding.note.is_some() { finding } else { finding.see(NOTE) })
}

/// The rest of the line after the words of a command.
fn rest<'a>(case: &'a Case<'_>) -> &'a str {
    case.text[case.source.span.end..].trim_start()
}

fn here_document(case: &Case<'_>) -> Option<Finding> {
    let (first, body) = case.text.split_once('\n')?;
    let (_, after) = first.split_once("<<")?;
    let delimiter =
        after.trim_start_matches(['-', ' ']).split([' ', '>', '|']).next().filter(|it| shell::is_name(it))?;

    let reference = body.match_indices('$').find_map(|(start, _)| {
        let text = Some(&body[start + 1..]).filter(|_| !body[..start].ends_with(['\\', '$']))?;
        let name =
            text.trim_start_matches(['{', '(']).split(|c: char| !c.is_ascii_alphanumeric() && c != '_').next()?;
        let is_unset = shell::is_name(name) && case.search.evidence.session.get(name).is_none();

        if text.starts_with(&format!("({name})")) {
            (shell::is_name(name) && !name.contains(char::is_lowercase)).then(|| format!("$({name})"))
        } else {
            let is_plain = text.starts_with(name) || text.starts_with(&format!("{{{name}}}"));
            (is_unset && is_plain && !first.contains(name) && !is_among(name, "RANDOM HOSTNAME UID"))
                .then(|| format!("${name}"))
        }
    })?;

    Some(say!(
        "The shell has replaced `{reference}` in this here-document with nothing. To keep the text as it is, put the \
         delimiter in quotes: `<<'{delimiter}'`."
    ))
}

/// A part of the line that your own shell has handled, although the command runs in a container or on a node.
fn on_other_machine(case: &Case<'_>) -> Option<Finding> {
    let words = case.args.words();
    let (place, inner) = match words[..] {
        ["ssh", node, _, ..] if !node.starts_with('-') => (format!("on `{node}`"), &words[2..]),
        ["kubectl", ..] if words.contains(&"exec") => {
            ("in the container".to_owned(), &words[words.iter().position(|word| *word == "--")? + 1..])
        }
        _ => return None,
    };
    let cure = if words[0] == "ssh" {
        "Put the whole command in single quotes."
    } else {
        "Use `sh -c '…'` with single quotes."
    };

    if inner.first() == Some(&"echo") && rest(case).starts_with('>') {
        return Some(say!("Your own shell has handled `>`, so the file is on this machine, not {place}. {cure}"));
    }

    let expanded = case.source.words.iter().filter(|word| word.value.is_none());
    let typed: Vec<&str> = expanded.map(|word| &case.text[word.span.clone()]).collect();
    let name = ["$HOSTNAME", "$HOME", "$PATH", "$USER", "$(hostname)"]
        .into_iter()
        .find(|name| typed.iter().any(|word| word.contains(name) && !word.contains(['\'', '\\'])))?;
    inner.iter().any(|word| word.starts_with("echo")).then(|| {
        say!("Your own shell has replaced `{name}` first, so this is its value here, not {place}. {cure}").at(name)
    })
}

fn script_in_subshell(case: &Case<'_>) -> Option<Finding> {
    let file = match case.args.words()[..] {
        ["bash" | "sh", file] => file,
        [file] if file.contains('/') => file,
        _ => return None,
    };
    let text = history::read(&case.run, file)?;
    let mut lines = text.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with('#')).peekable();

    let only_sets =
        |line: &str| is_among(line.split(' ').next().unwrap_or(line), "export cd alias") && !line.contains(['&', ';']);
    if lines.peek().is_none() || !lines.all(only_sets) {
        return None;
    }

    let finding = say!(
        "A script runs in a shell of its own, so its variables, aliases and directory end with it. `source` runs it in \
         your shell."
    );
    case.offer(finding, crate::source::Args::new(&["source", file]))
}

fn redirection(case: &Case<'_>) -> Option<Finding> {
    let rest = rest(case);
    if let Some(file) = rest.strip_prefix("2>&1").and_then(|rest| rest.trim_start().strip_prefix('>')) {
        let file = file.trim_start_matches('>').split_whitespace().next()?;
        return Some(say!(
            "Redirections apply from left to right, so errors still go to the terminal. For both streams, write `> \
             {file} 2>&1`."
        ));
    }

    let target = rest.strip_prefix('>').filter(|rest| !rest.starts_with('>'))?.split_whitespace().next()?;
    if case.program() == "echo"
        && (is_among(target, "/etc/hosts /etc/fstab /etc/passwd") || target.ends_with(".bashrc"))
    {
        return Some(say!("`>` has replaced everything that was in `{target}`. To add a line, use `>>`.").at(target));
    }

    let text = case.args.0.get(1).filter(|word| case.program() == "echo" && !word.starts_with('-'))?;
    (text.contains("\\n") && !text.contains(['\n', '{', '%'])).then(|| {
        let finding = say!("`echo` writes `\\n` as two characters. `echo -e` turns it into a line break.");
        case.offer(finding, case.args.splice(1..1, &["-e"]))
    })?
}

fn comparison(case: &Case<'_>) -> Option<Finding> {
    match case.args.words()[..] {
        ["[" | "test", _, ..]
            if rest(case).starts_with('>') && !case.typed().ends_with(']') && case.args.0.len() <= 3 =>
        {
            Some(say!(
                "Between `[` and `]`, `>` is a redirection that creates a file, so this compared nothing. Use `-gt` \
                 for \
             numbers."
            ))
        }
        ["[", word, "]"] if word.contains('=') && case.typed().contains('=') => Some(say!(
            "Without spaces around `=`, `{word}` is one word, and `[` only tests that it is not empty, which is always \
             true."
        )),
        ["read", .., name] if case.text[..case.source.span.start].trim_end().ends_with('|') => Some(say!(
            "Each command of a pipeline runs in a shell of its own, so `{name}` is gone after this one. Use \
             `{name}=$(COMMAND)`."
        )),
        _ => None,
    }
}

/// The script and the file of a `sed` with one substitution.
fn substitution<'a>(words: &[&'a str]) -> Option<(&'a str, &'a str)> {
    match words {
        ["sed", script, file] | ["sed", "-i", script, file] if script.starts_with('s') => Some((script, file)),
        _ => None,
    }
}

fn sed(case: &Case<'_>) -> Option<Finding> {
    let words = case.args.words();
    if let Some((script, file)) = substitution(&words) {
        let delimiter = script.chars().nth(1)?;
        let [_, pattern, new, _] = script.split(delimiter).collect::<Vec<_>>()[..] else { return None };
        let is_plain = !new.is_empty() && !new.contains(['\\', '&']) && !script.contains(';');
        let is_unchanged = is_plain && case.is_alone() && !history::read(&case.run, file)?.contains(new);

        let finding =
            say!("`{pattern}` matches nothing in `{file}`, so the file is unchanged. `sed` does not report that.");
        return (is_unchanged && case.args.has("-i")).then(|| finding.at(pattern).see("editing-files"));
    }

    // To try a substitution without `-i` is right, but not if you then use the file.
    let earlier = history::runs(case).into_iter().next().filter(|it| it.text != case.line.text)?;
    let (_, file) = substitution(&earlier.words()).filter(|_| !earlier.has(&["-i"]))?;
    let finding = say!("`sed` has only printed its result, so `{file}` is unchanged. `sed -i` changes the file.");
    (case.args.has(file) && !earlier.text.contains(['>', '|'])).then(|| finding.see("editing-files"))
}

fn counted_heading(case: &Case<'_>) -> Option<Finding> {
    let [listing, _] = &case.line.programs()[..] else { return None };
    let has = |start: &str| listing.args.iter().any(|word| word.starts_with(start));
    let is_table = has("kubectl") && has("get") && !["--no-headers", "-o", "--output", "--raw"].into_iter().any(has);
    if case.args.words() != ["wc", "-l"] || !is_table || listing.fact::<kube_client::facts::NothingFound>().is_some() {
        return None;
    }

    let text = &case.text;
    let end = text[..case.source.span.start].trim_end().strip_suffix('|')?.trim_end().len();
    let finding = say!("This also counts the line with the column names. `--no-headers` leaves it out.");
    Some(case.search.offer(finding.see("text-tools"), replaced(text, end..end, " --no-headers")))
}
