//! Finds the lines of a solution that later solutions rely on in their shell.

/// The commands that only change the shell.
const BUILTINS: [&str; 6] = [".", "alias", "cd", "export", "source", "unset"];

/// The lines of a script that set the folder, a variable or an alias, and run nothing. A step that needs the output of a
/// command in a variable runs that command itself.
pub(super) fn settings(script: &str) -> Vec<&str> {
    let mut found = Vec::new();
    let mut lines = script.lines();

    while let Some(line) = lines.next() {
        let words: Vec<&str> = line.split_whitespace().collect();
        if let Some((_, rest)) = line.split_once("<<").filter(|(_, rest)| !rest.starts_with('<')) {
            let end = rest.split_whitespace().next().unwrap_or_default().trim_matches(['-', '\'', '"']);
            lines.find(|line| line.trim() == end);
        } else if !line.starts_with(' ') && !line.contains(['(', '`', ';', '&', '|', '\\']) {
            let is_assignment = matches!(words[..], [only] if only.contains('='));
            if is_assignment || words.first().is_some_and(|first| BUILTINS.contains(first)) {
                found.push(line);
            }
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::settings;

    #[test]
    fn only_a_line_that_runs_nothing_is_a_setting() {
        let script = "cd app\ncat > env <<'EOF'\nNAME=etcd-0\nexport A=1\nEOF\npki=/etc/pki\nexport CA=$pki/ca.crt\n\
                      lease=$(etcdctl lease grant 10)\nETCDCTL_API=2 etcdctl ls\ncd /tmp && rm a\nsource env";
        assert_eq!(settings(script), ["cd app", "pki=/etc/pki", "export CA=$pki/ca.crt", "source env"]);
    }
}
