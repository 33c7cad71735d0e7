//! Paths that lead nowhere, and files that are taken for directories or the reverse.

use crate::case::Case;
use crate::finding::{Finding, closest, is_among, only, say};
use shell::TokenKind;
use shell::path::{file_name, parent};
use shell::record::FailedRedirection;

/// Explains a path that a failed program needed; `None` if it exists.
pub fn missing(case: &Case<'_>, name: &str) -> Option<Finding> {
    if name.is_empty() || name == "-" || name.contains("://") || name.starts_with("/dev/") || case.exists(name) {
        return None;
    }

    if is_among(case.program(), "cat ls stat") && case.has_removed(name) {
        return None;
    }

    if let Some(finding) =
        file_name(name).strip_suffix(".service").and_then(|unit| crate::linux::static_pod(case, unit))
    {
        return Some(finding);
    }

    let instead = |path: &str| case.args.replace_part(name, path);
    let home = case.search.evidence.session.get("HOME")?;
    if let Some(rest) = name.strip_prefix("~/") {
        let finding = say!(
            "The shell only expands `~` at the beginning of a word, and not in quotes. Write `$HOME` or the full path."
        );
        return case.offer(finding.at(name), instead(&format!("{home}/{rest}")));
    }
    if case.exists(&format!("/{name}")) {
        let finding =
            say!("Without `/` at its beginning, the path starts in the current directory, `{}`.", case.run.cwd);
        return case.offer_target(finding.at(name), instead(&format!("/{name}")));
    }
    if case.typed().contains('\\')
        && case.source.words.iter().any(|word| {
            word.value.as_deref() == Some(name) && case.exists(&case.text[word.span.clone()].replace('\\', "/"))
        })
    {
        return Some(
            case.search.offer(
                say!("Linux separates directories with `/`, not with a backslash."),
                case.text.replace('\\', "/"),
            ),
        );
    }

    if let Some(path) = respelled(case, name).or_else(|| nearby(case, name, home)) {
        let finding = say!("`{name}` does not exist, but `{path}` does.").at(name);
        return if case.is_part_of_exercise(&path) { None } else { case.offer_target(finding, instead(&path)) };
    }
    (!name.contains('/')).then(|| {
        say!("There is no `{name}` in the current directory, `{}`. `ls` shows what is there.", case.run.cwd).at(name)
    })
}

/// The path with each misspelled part corrected.
fn respelled(case: &Case<'_>, name: &str) -> Option<String> {
    let mut path = String::new();
    for part in name.split('/') {
        let names = case.list(if path.is_empty() { "." } else { &path });
        let same_stem = || {
            only(
                names
                    .iter()
                    .filter(|other| !part.starts_with('.') && other.split('.').next() == part.split('.').next()),
            )
        };
        let is_there = part.is_empty() || case.exists(&format!("{path}{part}"));
        path += if is_there { part } else { closest(part, &names).or_else(|| same_stem().map(String::as_str))? };
        path.push('/');
    }

    path.pop();
    Some(path)
}

/// A file with this name one directory up or down, or at home.
fn nearby(case: &Case<'_>, name: &str, home: &str) -> Option<String> {
    let full = case.path(name);
    let directory = parent(&full);
    let below = case.list(directory).into_iter().map(|child| shell::path::join(directory, &child));
    let directories = below.chain([parent(directory), home, &case.run.cwd].map(str::to_owned));
    directories.map(|directory| shell::path::join(&directory, file_name(name))).find(|path| case.exists(path))
}

/// Explains why a file cannot be created.
pub fn unwritable(case: &Case<'_>, name: &str) -> Option<Finding> {
    if case.is_directory(name) {
        return Some(say!("`{name}` is a directory. Add the name of the file to write.").at(name));
    }

    let (directory, _) =
        name.rsplit_once('/').filter(|(directory, _)| !directory.is_empty() && !case.exists(directory))?;
    if let Some(path) = respelled(case, directory) {
        return (!case.is_part_of_exercise(&path))
            .then(|| say!("The directory `{directory}` does not exist, but `{path}` does.").at(directory));
    }
    let finding = say!("The directory `{directory}` does not exist. Create it first.").at(directory);
    Some(case.search.offer(finding, format!("mkdir -p {} && {}", crate::source::quote(directory), case.text)))
}

pub fn failed_redirection(case: &Case<'_>) -> Option<Finding> {
    case.run.fact::<FailedRedirection>()?;
    shell::tokens(&case.text).windows(2).find_map(|pair| match (&pair[0].kind, &pair[1].kind) {
        (_, TokenKind::Word(Some(name))) if name.starts_with('~') => None,
        (TokenKind::Operator("<"), TokenKind::Word(Some(name))) if name == "EOF" => {
            Some(say!("A here-document begins with `<<`. A single `<` reads a file."))
        }
        (TokenKind::Operator("<"), TokenKind::Word(Some(name))) => missing(case, name),
        (TokenKind::Operator(">" | ">>"), TokenKind::Word(Some(name))) => unwritable(case, name),
        _ => None,
    })
}

/// The operands of the common tools for files.
pub fn operands(case: &Case<'_>) -> Option<Finding> {
    if !case.has_failed() {
        return None;
    }

    let program = case.program();
    let words = case.args.words();
    let operands: Vec<&str> =
        words[1..].iter().copied().filter(|word| !word.starts_with('-') && word.parse::<i64>().is_err()).collect();
    let (&last, before_last) = operands.split_last()?;
    let read = match program {
        "cat" | "cd" | "ls" | "less" | "more" | "head" | "tail" | "wc" | "rm" | "stat" | "diff" => &operands[..],
        "bash" | "sh" | "source" | "." if !words[1].starts_with('-') => &operands[..1],
        "cp" | "mv" => before_last,
        "chmod" | "chown" => &operands[1..],
        "grep" | "sed" if case.run.code() == Some(2) && !case.args.has("-e") => &operands[1..],
        "base64" if !case.exists(last) => {
            return Some(
                say!(
                    "`base64` expects the name of a file, not a text. Pass the text through a pipe: `echo -n TEXT | \
                     base64`."
                )
                .at(last),
            );
        }
        "mkdir" if !case.exists(last) => {
            return case.confirm(
                say!("`mkdir` only creates missing parent directories with `-p`."),
                case.args.splice(1..1, &["-p"]),
            );
        }
        "touch" => return unwritable(case, last),
        _ => return None,
    };

    if read.len() > 1 && case.exists(&read.join(" ")) {
        let finding = say!("The shell splits `{}` at the space. Put the name in quotes.", read.join(" "));
        let start = words.iter().position(|word| *word == read[0])?;
        return case.offer(finding, case.args.splice(start..start + read.len(), &[&read.join(" ")]));
    }
    if program == "grep" && read.first().is_some_and(|name| !name.contains(['/', '.']) && !case.exists(name)) {
        let finding =
            say!("`grep` reads the second word, `{}`, as a file. Put a pattern with spaces in quotes.", read[0]);
        let quoted = case.args.replace(read[0], &[]).replace(operands[0], &[&operands[..2].join(" ")]);
        if let Some(finding) = case.confirm(finding, quoted) {
            return Some(finding);
        }
    }
    if let Some(finding) = read.iter().find_map(|name| missing(case, name)) {
        return Some(finding);
    }

    match read.iter().find(|name| case.is_directory(name)) {
        Some(name) if is_among(program, "rm cp grep") => case.confirm_target(
            say!("`{name}` is a directory, for which `{program}` needs `-r`.").at(name),
            case.args.splice(1..1, &["-r"]),
        ),
        Some(name) if is_among(program, "cat less more head tail") => case.offer(
            say!("`{name}` is a directory. `ls` lists the files in it.").at(name),
            case.args.splice(0..words.len(), &["ls", name]),
        ),
        None if program == "cd" && case.exists(last) => case.offer(
            say!("`{last}` is a file, and `cd` only enters directories. `cat` shows a file.").at(last),
            case.args.splice(0..1, &["cat"]),
        ),
        None if is_among(program, "cp mv") && !case.exists(last) => unwritable(case, last),
        _ => None,
    }
}
