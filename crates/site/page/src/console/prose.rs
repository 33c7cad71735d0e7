//! Tells sentences from tables, and keeps the flags in a sentence whole.

/// The fewest words of a sentence that can be too long for a line.
const WORDS_MIN: usize = 5;

/// Whether a line has words with single spaces between them. Tables align their columns with more.
pub fn is_prose(line: &str) -> bool {
    let line = line.trim();
    !line.contains("  ")
        && !line.contains('\t')
        && !line.starts_with('|')
        && line.split(' ').nth(WORDS_MIN - 1).is_some()
}

/// Whether a line of a command's output is Kubarium's own explanation, which a browser may translate.
pub fn is_explanation(command: &str, line: &str) -> bool {
    let is_compound = command.trim().contains([';', '&', '|', '\n']);
    match command.split_whitespace().next() {
        _ if is_compound => false,
        Some("why" | "hint") => !line.trim_start().starts_with('$'),
        // Its lists of commands are indented.
        Some("help") => !line.starts_with(' '),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tables_are_not_prose() {
        assert!(is_prose(" 1. The kubelet cannot pull the image."));
        assert!(!is_prose("web-1   1/1   Running   0   5m"));
        assert!(!is_prose("| 8e9e | started | etcd-0 |"));
    }
}
