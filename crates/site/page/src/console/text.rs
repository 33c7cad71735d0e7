//! What an output line is, and its parts: the cells of a table, and the name under a double click.

use super::line::in_word;
use std::ops::Range;

/// A line with more cells is not a table that anybody reads, and each cell costs the page an element.
const CELLS_MAX: usize = 24;
/// A cell with so many words is a sentence.
const MESSAGE_WORDS: usize = 5;

/// Whether a line belongs to a table. Wrapping would make that unreadable, so it scrolls. Indented columns, or only two,
/// are a description or a help text, whose sentences have to wrap. So does a message in the last column.
pub fn is_row(line: &str, follows_table: bool) -> bool {
    let columns_min = if follows_table { 2 } else { 3 };
    let is_message = |cell: &&str| cell.split_whitespace().count() >= MESSAGE_WORDS;
    let has_columns = |cells: Vec<&str>| cells.len() >= columns_min && !cells.last().is_some_and(is_message);
    is_ruled(line) || !line.starts_with(' ') && cells(line).is_some_and(has_columns)
}

fn is_ruled(line: &str) -> bool {
    let is_rule = line.starts_with("+-") && line.ends_with("-+");
    let is_row = line.starts_with("| ") && line.ends_with(" |");
    is_rule || is_row || line.starts_with(['┌', '├', '└', '│']) && line.ends_with(['┐', '┤', '┘', '│'])
}

/// Whether an echo only stands for Ctrl-C. It begins no command, and a program's last words follow it.
pub fn is_interrupt(echo: &str) -> bool {
    echo == "^C"
}

/// Whether a line on standard error only reports progress: a log line of the level `info`, or a step of an image's pull.
pub fn is_progress(line: &str) -> bool {
    const BEGINNINGS: [&str; 7] = [
        "{\"level\":\"info\"",
        "Resolved \"",
        "Trying to pull ",
        "Getting image source signatures",
        "Copying blob ",
        "Copying config ",
        "Writing manifest ",
    ];
    // The level follows the time: after a tab in zap's format, and after two words in that of capnslog.
    BEGINNINGS.iter().any(|beginning| line.starts_with(beginning))
        || line.split('\t').nth(1) == Some("info")
        || line.splitn(3, ' ').nth(2).is_some_and(|rest| rest.starts_with("I | ") || rest.starts_with("N | "))
}

/// Splits the row of a table without borders into cells, each with its padding; `None` for other lines. The cells of a
/// column are equally wide, so all rows that wrap between cells do so at the same column.
pub fn cells(line: &str) -> Option<Vec<&str>> {
    let bytes = line.as_bytes();
    let indent = line.len() - line.trim_start().len();
    let begins_cell = |at: &usize| bytes[*at] != b' ' && bytes[..*at].ends_with(b"  ");

    let mut cells = Vec::new();
    let mut start = 0;
    for end in (indent + 1..bytes.len()).filter(begins_cell).chain([bytes.len()]) {
        cells.push(&line[start..end]);
        start = end;
    }

    // The width of a tab depends on where its line begins.
    ((2..=CELLS_MAX).contains(&cells.len()) && !line.contains('\t')).then_some(cells)
}

/// The name, path, address or image that contains the byte `at`, without the punctuation of a sentence after it.
pub fn name_at(text: &str, at: usize) -> Option<Range<usize>> {
    let in_name = |character: char| in_word(character) || "-_./:@~+%".contains(character);
    let (before, after) = text.split_at_checked(at)?;

    let start = before.trim_end_matches(in_name).len();
    let end = text.len() - after.trim_start_matches(in_name).len();
    let end = text[..end].trim_end_matches(['.', ':']).len();
    (at < end).then_some(start..end)
}

/// Whether an echoed line, including its prompt, shows this command. Long commands are truncated.
pub fn is_echo_of(echoed: &str, command: &str) -> bool {
    let first = command.lines().next().unwrap_or("").trim();
    match first.strip_suffix('…') {
        // Without a prompt, you have typed it while an earlier command ran.
        _ if echoed.trim() == first => false,
        Some(part) => echoed.contains(part),
        None => echoed.trim_end().ends_with(first),
    }
}

#[cfg(test)]
mod tests {
    use super::is_echo_of;

    #[test]
    fn a_command_matches_its_echoed_line() {
        assert!(is_echo_of("root@kubarium:~# etcdctl get a", "etcdctl get a"));
        assert!(is_echo_of("root@kubarium:~# for i in 1 2; do", "for i in 1 2; do\necho $i\ndone"));
        assert!(is_echo_of("$ echo aaaa and so on", "echo aaaa…"));
        assert!(!is_echo_of("root@kubarium:~# etcdctl get ab", "etcdctl get a"));
        assert!(!is_echo_of("^C", "etcdctl get a"));
    }
}
