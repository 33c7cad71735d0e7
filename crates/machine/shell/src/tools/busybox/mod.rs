//! The errors of BusyBox's tools. Kubarium's tools write the messages of GNU, and this converts those that have been
//! compared with the real BusyBox. Any other message stays as it is, and gets a notice.

mod words;

use crate::options::name;
use crate::os::process::Process;
use words::{BUILTINS, CONVERTED, OPTION_ERRORS, SAME, SAME_ABOUT_FILES, TOOLS, USAGE};

/// The tools that exit with 2 after an error in BusyBox too. The others exit with 1.
const EXITS_WITH_TWO: [&str; 6] = ["diff", "egrep", "expr", "fgrep", "grep", "sort"];
/// The exit codes with which GNU's tools report an error of their own, apart from 1.
const GNU_FAILURES: [i32; 2] = [2, 125];
/// The reasons that come from using a directory as a file, or the reverse. Each of BusyBox's tools treats them in its own way.
const WRONG_KIND: [&str; 2] = ["Is a directory", "Not a directory"];

/// What BusyBox says in place of a message of GNU.
#[derive(Debug, PartialEq, Eq)]
enum Wording {
    /// This text.
    Known(String),
    /// The tool's usage, after this line about an option.
    Usage(String),
    /// Nobody has compared the message.
    Unknown,
}

/// The text that a process in BusyBox writes to standard error, where GNU writes `text`.
pub(crate) fn complaint(process: &Process, text: &str) -> String {
    let tool = name(process);
    let is_of_builtin = BUILTINS.iter().any(|start| text.starts_with(start));
    let is_of_tool = is_listed(TOOLS, tool) && is_error(text);
    if !is_of_builtin && !is_of_tool {
        return text.to_owned();
    }

    let wording = wording(tool, text);
    if is_of_tool {
        let is_usage_of_diff = tool == "diff" && matches!(wording, Wording::Usage(_));
        let code = if EXITS_WITH_TWO.contains(&tool) && !is_usage_of_diff { 2 } else { 1 };
        process.record.busybox_failure.set(Some(code));
    }
    match wording {
        Wording::Known(own) => own,
        Wording::Usage(error) => {
            format!("{error}BusyBox v1.37.0 multi-call binary.\n\nUsage: {tool} [OPTION]... [ARGUMENT]...\n")
        }
        Wording::Unknown => {
            process.notice(
                "Kubarium reports this error as the GNU tools do, while the real BusyBox in this image has other words \
                 for it, or accepts the command.",
            );
            text.to_owned()
        }
    }
}

/// The exit code of a process that GNU would end with `code`. `failure` is BusyBox's code for the error that it has reported.
pub(crate) fn exit_code(code: i32, failure: Option<i32>) -> i32 {
    match failure {
        Some(own) if GNU_FAILURES.contains(&code) => own,
        _ => code,
    }
}

fn is_listed(list: &str, tool: &str) -> bool {
    list.split_ascii_whitespace().any(|known| known == tool)
}

/// Whether a text on standard error is an error message, and not a question or a report such as that of `dd`.
fn is_error(text: &str) -> bool {
    let speaker = text.trim_start().split_once(':').map_or("", |(speaker, _)| speaker);
    text.ends_with('\n') && (speaker == "Usage" || is_listed(TOOLS, speaker))
}

fn wording(tool: &str, text: &str) -> Wording {
    let lines = text.trim_end_matches('\n');
    // BusyBox never points to the help.
    let message = match lines.rsplit_once('\n') {
        Some((message, last)) if last.ends_with("for more information.") => message,
        _ => lines,
    };
    let first_line = message.lines().next().unwrap_or_default();
    if OPTION_ERRORS.iter().any(|pattern| variable_parts(pattern, first_line).is_some()) {
        return Wording::Usage(format!("{first_line}\n"));
    }

    let is_about_kind = WRONG_KIND.iter().any(|reason| message.ends_with(reason));
    let matches = |pattern: &&str| variable_parts(pattern, message).is_some();

    for (gnu, own) in CONVERTED {
        let applies = !is_about_kind || WRONG_KIND.iter().any(|reason| gnu.ends_with(reason));
        if applies && let Some(parts) = variable_parts(gnu, message) {
            let parts = parts.into_iter().chain(["\n"]);
            return Wording::Known(own.split("{}").zip(parts).flat_map(|(words, part)| [words, part]).collect());
        }
    }
    let is_about_file = is_listed(SAME_ABOUT_FILES, tool) && matches(&"{}: {}: {}") && !is_about_kind;
    if is_about_file || SAME.iter().any(matches) {
        return Wording::Known(format!("{message}\n"));
    }

    if USAGE.iter().any(matches) { Wording::Usage(String::new()) } else { Wording::Unknown }
}

/// The texts for which the `{}` of a pattern stand in a message; `None` if it does not match.
fn variable_parts<'a>(pattern: &str, message: &'a str) -> Option<Vec<&'a str>> {
    let mut pieces = pattern.split('{').peekable();
    let mut rest = message.strip_prefix(pieces.next()?)?;
    let mut parts = Vec::new();

    while let Some(piece) = pieces.next() {
        let (mark, words) = piece.split_once('}')?;
        let is_last = pieces.peek().is_none();
        let (part, after) = if is_last { (rest.strip_suffix(words)?, "") } else { rest.split_once(words)? };
        if mark.is_empty() {
            parts.push(part);
        }
        rest = after;
    }
    rest.is_empty().then_some(parts)
}

#[cfg(test)]
mod tests {
    use super::{CONVERTED, Wording, wording};

    #[test]
    fn complaints_about_files_are_busyboxs() {
        let check = |tool, gnu, expected: &str| assert_eq!(wording(tool, gnu), Wording::Known(expected.to_owned()));
        check(
            "cat",
            "cat: /tmp/glow: No such file or directory\n",
            "cat: can't open '/tmp/glow': No such file or directory\n",
        );
        check("ls", "ls: cannot access 'x': No such file or directory\n", "ls: x: No such file or directory\n");
        check("wc", "wc: x: No such file or directory\n", "wc: x: No such file or directory\n");
    }

    #[test]
    fn a_message_without_a_row_is_not_guessed() {
        // The real `cut` and `head` of BusyBox answer these with nothing, and with "Input/output error".
        let numbered = "cut: fields are numbered from 1\nTry 'cut --help' for more information.\n";
        assert_eq!(wording("cut", numbered), Wording::Unknown);
        assert_eq!(wording("head", "head: cannot open 'd' for reading: Is a directory\n"), Wording::Unknown);
    }

    #[test]
    fn each_row_keeps_all_variable_parts() {
        for (gnu, own) in CONVERTED {
            assert_eq!(gnu.matches("{}").count(), own.matches("{}").count(), "{gnu}");
        }
    }
}
