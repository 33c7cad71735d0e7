//! Messages that differ in BusyBox. The tools write those of GNU, and this converts them.

/// A message of a GNU tool, and that of BusyBox 1.35. Each `{}` stands for any text, which keeps its order, and `{_}` for
/// text that BusyBox leaves out. The first row that matches applies.
const WORDS: &[(&str, &str)] = &[
    ("awk: cannot open {} ({})", "awk: {}: {}"),
    ("cat: {_}: Is a directory", "cat: read error: Is a directory"),
    ("cat: {}: {}", "cat: can't open '{}': {}"),
    ("chmod: invalid mode: '{}'", "chmod: invalid mode '{}'"),
    ("cp: -r not specified; {}", "cp: {}"),
    ("cp: cannot create regular file '{}': {}", "cp: can't create '{}': {}"),
    ("cut: invalid {_} value '{}'", "cut: invalid number '{}'"),
    ("cut: you must specify a list {}", "cut: expected a list {}"),
    ("dd: failed to open '{}': {}", "dd: can't open '{}': {}"),
    ("df: {}: No such file or directory", "df: {}: can't find mount point"),
    ("diff: {}: No such file or directory", "diff: can't stat '{}': No such file or directory"),
    ("env: '{}': {}", "env: can't execute '{}': {}"),
    ("expr: missing operand", "expr: too few arguments"),
    ("expr: non-integer argument", "expr: non-numeric argument"),
    ("expr: syntax error: {_}", "expr: syntax error"),
    ("find: '{}': {}", "find: {}: {}"),
    ("find: missing argument to `{}'", "find: {} requires an argument"),
    ("find: unknown predicate `{}'", "find: unrecognized: {}"),
    ("head: cannot open '{}' for reading: {}", "head: {}: {}"),
    ("id: '{}': no such user", "id: unknown user {}"),
    ("ln: failed to create link '{}': {}", "ln: {}: {}"),
    ("md5sum: {}: No such file or directory", "md5sum: can't open '{}': No such file or directory"),
    ("mv: cannot move '{}' to '{_}': {}", "mv: can't rename '{}': {}"),
    ("mv: cannot stat '{}': {}", "mv: can't rename '{}': {}"),
    ("rm: cannot remove '{}': Is a directory", "rm: '{}' is a directory"),
    ("rmdir: failed to remove '{}': {}", "rmdir: '{}': {}"),
    ("sed: -e expression {_}: unknown command: `{}'", "sed: unsupported command {}"),
    ("sed: can't read {}: {}", "sed: {}: {}"),
    ("sha{}sum: {}: No such file or directory", "sha{}sum: can't open '{}': No such file or directory"),
    ("sort: cannot read: {}: {}", "sort: {}: {}"),
    ("sort: open failed: {}: {}", "sort: can't open '{}': {}"),
    ("stat: cannot statx '{}': {}", "stat: can't stat '{}': {}"),
    ("strings: '{}': {}", "strings: {}: {}"),
    ("tail: cannot open '{}' for reading: {}", "tail: can't open '{}': {}"),
    ("tar: {}: Cannot open: {}\ntar: Error is not recoverable{_}", "tar: can't open '{}': {}"),
    ("tar: {}: Cannot open: {}", "tar: can't open '{}': {}"),
    ("tar: {}: Cannot stat: {}", "tar: {}: {}"),
    ("tar: Exiting with failure status due to {}", "tar: error exit delayed from {}"),
    ("timeout: failed to run command '{}': {}", "timeout: can't execute '{}': {}"),
    ("touch: cannot touch '{}': {}", "touch: {}: {}"),
    ("truncate: Invalid number: '{}'", "truncate: invalid number '{}'"),
    ("uniq: {}: {}", "uniq: can't open '{}': {}"),
    ("{}: test: {}: integer expression expected", "{}: {}: bad number"),
    ("{}: [: {}: integer expression expected", "{}: {}: bad number"),
    ("{}: cannot access '{}': {}", "{}: {}: {}"),
    ("{}: invalid group: '{}'", "{}: unknown group {}"),
    ("{}: invalid number of {_}: '{}'", "{}: invalid number '{}'"),
    ("{}: invalid time interval '{}'", "{}: invalid number '{}'"),
    ("{}: invalid user: '{}'", "{}: unknown user {}"),
    ("cp: cannot {}", "cp: can't {}"),
    ("date: cannot {}", "date: can't {}"),
    ("mkdir: cannot {}", "mkdir: can't {}"),
    ("rm: cannot {}", "rm: can't {}"),
];

/// The errors of `getopt`, which BusyBox prints before a tool's usage.
const OPTION_ERRORS: [&str; 3] = [": invalid option", ": unrecognized option", ": option "];

/// Converts an error message to that of BusyBox.
pub fn complaint(text: &str) -> String {
    let Some(lines) = text.strip_suffix('\n') else { return text.to_owned() };
    let (message, last) = lines.rsplit_once('\n').unwrap_or_default();
    let advised = last.split_once("Try '").and_then(|(_, rest)| rest.split_once(" --help'"));
    let Some((tool, _)) = advised else { return converted(lines).unwrap_or_else(|| text.to_owned()) };

    // Where GNU points to the help, BusyBox prints it, unless it has a message of its own.
    converted(message).unwrap_or_else(|| {
        let error = message.lines().next().filter(|line| OPTION_ERRORS.iter().any(|error| line.contains(error)));
        let error = error.map_or_else(String::new, |line| format!("{line}\n"));
        format!("{error}BusyBox v1.37.0 multi-call binary.\n\nUsage: {tool} [OPTION]... [ARGUMENT]...\n")
    })
}

/// A message in the words of BusyBox, if they differ.
fn converted(message: &str) -> Option<String> {
    let (parts, own) = WORDS.iter().find_map(|(gnu, own)| Some((variable_parts(gnu, message)?, own)))?;
    let parts = parts.into_iter().chain(["\n"]);
    Some(own.split("{}").zip(parts).flat_map(|(words, part)| [words, part]).collect())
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
    use super::{WORDS, complaint};

    #[test]
    fn complaints_about_files_are_busyboxs() {
        let check = |gnu: &str, expected: &str| assert_eq!(complaint(gnu), expected);
        check(
            "cat: /tmp/glow: No such file or directory\n",
            "cat: can't open '/tmp/glow': No such file or directory\n",
        );
        check("ls: cannot access 'x': No such file or directory\n", "ls: x: No such file or directory\n");
        check("wc: x: No such file or directory\n", "wc: x: No such file or directory\n");
    }

    #[test]
    fn each_row_keeps_all_variable_parts() {
        for (gnu, own) in WORDS {
            assert_eq!(gnu.matches("{}").count(), own.matches("{}").count(), "{gnu}");
        }
    }
}
