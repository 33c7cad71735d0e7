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

/// Splits a text at its flags, and says of each piece whether it is one. Browsers break lines after a dash, and a reader
/// would type a space there.
pub fn pieces(mut text: &str) -> Vec<(&str, bool)> {
    let mut all = Vec::new();
    let begins_flag = |pair: &[u8]| matches!(pair, [b' ' | b'`' | b'"' | b'\'', b'-']);
    while let Some(space) = text.as_bytes().windows(2).position(begins_flag) {
        let (before, rest) = text.split_at(space + 1);
        let (flag, rest) = rest.split_at(rest.find([' ', '=']).unwrap_or(rest.len()));
        all.extend([(before, false), (flag, true)]);
        text = rest;
    }
    all.push((text, false));
    all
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

    #[test]
    fn a_flag_is_one_piece() {
        assert_eq!(pieces("scale web-1 --replicas=4"), [("scale web-1 ", false), ("--replicas", true), ("=4", false)]);
        assert_eq!(pieces("with `--v=2`")[1], ("--v", true));
    }
}
