//! Messages that differ in BusyBox.

/// The beginning of an error message about a file in GNU's tools, and BusyBox's text before and after the file's name.
/// The rest of the message is the same.
const WORDS: [(&str, &str, &str, &str); 10] = [
    ("cat: ", ": ", "cat: can't open '", "': "),
    ("sort: open failed: ", ": ", "sort: can't open '", "': "),
    ("rm: cannot remove '", "': ", "rm: can't remove '", "': "),
    ("mkdir: cannot create directory '", "': ", "mkdir: can't create directory '", "': "),
    ("ls: cannot access '", "': ", "ls: ", ": "),
    ("head: cannot open '", "' for reading: ", "head: ", ": "),
    ("tail: cannot open '", "' for reading: ", "tail: can't open '", "': "),
    ("touch: cannot touch '", "': ", "touch: ", ": "),
    ("date: cannot set ", ":", "date: can't set ", ":"),
    ("cp: cannot stat '", "': ", "cp: can't stat '", "': "),
];

/// Converts an error message to that of BusyBox.
pub fn complaint(text: &str) -> String {
    let told = WORDS.iter().find_map(|(start, end, before, after)| {
        let (file, why) = text.strip_prefix(start)?.split_once(end)?;
        Some(format!("{before}{file}{after}{why}"))
    });
    told.unwrap_or_else(|| text.to_owned())
}

#[cfg(test)]
mod tests {
    use super::complaint;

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
}
