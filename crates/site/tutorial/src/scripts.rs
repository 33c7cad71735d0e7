//! The scripts that prepare a cluster for a page.

use base64::{Engine, engine::general_purpose::STANDARD};
use protocol::add_ons::{LOAD_BALANCER, STORAGE};

/// Adds what tutorials take for granted to a cluster: a default StorageClass and a load balancer.
pub fn add_ons() -> String {
    setup(&format!("{STORAGE}\n{LOAD_BALANCER}"))
}

/// Makes `k` stand for `kubectl`, as it does at the prompts of the site.
pub fn short_kubectl() -> String {
    setup("printf '#!/bin/sh\\nexec kubectl \"$@\"\\n' > /usr/local/bin/k\nchmod +x /usr/local/bin/k")
}

/// Runs the hidden setup of a page, up to the first command that fails.
pub fn setup(script: &str) -> String {
    running("bash -e", "setup.sh", script)
}

/// Where the script with this name is kept.
pub(crate) fn path_of(name: &str) -> String {
    format!("/var/lib/kubarium/{name}")
}

/// Stores a script and runs it, so that its error messages have its name and its lines.
pub(crate) fn running(shell: &str, name: &str, script: &str) -> String {
    let path = path_of(name);
    format!("{}\n{shell} {} < /dev/null", writing(&path, script), quoted(&path))
}

/// A text as one word of the shell. A leading `~/` still means the home directory.
pub(crate) fn quoted(text: &str) -> String {
    let (home, rest) = text.strip_prefix("~/").map_or(("", text), |rest| ("~/", rest));
    if rest.chars().all(|c| c.is_ascii_alphanumeric() || "._-/+".contains(c)) {
        return text.to_owned();
    }
    format!("{home}'{}'", rest.replace('\'', "'\\''"))
}

/// The command that writes a text file, and creates its folder.
pub fn writing(path: &str, text: &str) -> String {
    feeding("cat", path, text)
}

/// Whether a command comes from [`writing`].
pub(crate) fn is_writing(command: &str) -> bool {
    let first = command.lines().next().unwrap_or_default();
    (first.starts_with("cat > ") || first.starts_with("mkdir -p ")) && first.contains(" <<'EOF")
}

/// The same as [`writing`] for any file.
pub(crate) fn writing_bytes(path: &str, bytes: &[u8]) -> String {
    feeding("base64 -d", path, &STANDARD.encode(bytes))
}

fn feeding(program: &str, path: &str, text: &str) -> String {
    // A line that is longer than every such line in the text.
    let longest = text.lines().map(str::trim).filter(|line| line.starts_with("EOF")).map(str::len).max();
    let end = format!("EOF{}", "_".repeat(longest.unwrap_or(0)));
    let newline = if text.is_empty() || text.ends_with('\n') { "" } else { "\n" };
    let folder = path.rsplit_once('/').map(|(folder, _)| folder).filter(|folder| !["", ".", "~"].contains(folder));
    let making = folder.map(|folder| format!("mkdir -p {} && ", quoted(folder))).unwrap_or_default();
    format!("{making}{program} > {} <<'{end}'\n{text}{newline}{end}", quoted(path))
}

#[cfg(test)]
mod tests {
    use super::writing;

    #[test]
    fn neither_the_name_nor_the_text_of_a_file_becomes_a_command() {
        assert_eq!(writing("~/a.yaml", "$x\nEOF\nls"), "cat > ~/a.yaml <<'EOF___'\n$x\nEOF\nls\nEOF___");
        assert_eq!(writing("$(a)/b'c", ""), "mkdir -p '$(a)' && cat > '$(a)/b'\\''c' <<'EOF'\nEOF");
    }
}
