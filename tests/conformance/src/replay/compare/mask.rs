//! Hides what differs between two real runs of a generated command. A transcript avoids most of it.

use std::sync::LazyLock;

use regex_lite::Regex;

use super::generated::Tool;

/// Patterns with their replacements.
const ETCDCTL: &[(&str, &str)] = &[
    (r"(?m)^\d{4}-\d\d-\d\dT.*\t(info|warn)\t.*\n", ""),
    (r"(?i)(took( =|\W:) ?\W?)[\d.]+(µs|ms|s)|[\d.]+(µs|ms)\b", "$1<took>"),
    // The IDs of leases and of new members. The first members have the same ones on both sides.
    (r"\b(bf9071f4639c75cc|91bc3c398fb3c146|fd422379fda50e48)\b", "member_$1"),
    (r"\b[0-9a-f]{14,16}\b|\b\d{17,20}\b", "<id>"),
    (r#"(?i)("(raft_?term|raftIndex|raftAppliedIndex|dbSize|dbSizeInUse|hash|totalSize|size)" ?: ?)\d+"#, "$1<n>"),
    (r#"(remaining\(|"ttl":|"TTL" : )\d{3,}"#, "$1<n>"),
    (r"\b[\d.]+ kB|\b\d+%", "<size>"),
    // Debian's build draws the borders of tables with other characters.
    (r"(?m)^[-+┌┬┐├┼┤└┴┘─]+$", "+"),
    (r" *[│|] *", "|"),
    (r"(false(?:, |\|))\d+(?:, |\|)\d+(?:, |\|)\d+", "$1<raft>"),
    (r"(?m)(^\|?|2379(?:, |\|))[0-9a-f]{6,10}\b", "$1<hash>"),
    (r"  +", " "),
];
const KUBECTL: &[(&str, &str)] = &[
    (r"\b3[0-2]\d{3}\b", "<port>"),
    (r"\b[bcdf-hj-np-tv-xz2-9]{8,10}\b", "<hash>"),
    (r"(LIVE|MERGED)-\d+", "$1"),
    (r"\d{4}-\d\d-\d\d \d\d:\d\d:[\d.]+", "<time>"),
    (r"\w+ \(x\d+ over \w+\)|\(lasts \w+\)", "<age>"),
    (r"(Resource Version: +)\d+", "$1<version>"),
    // `kubarium up` gives real clients a real authority.
    (r"(?s)-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----", "<certificate>"),
    (r"(\S)  +", "$1  "),
];
/// Kubarium has its own help texts.
const HELP: &str = r"(?m)^(NAME:|Usage:|Examples:|Available Commands:)";

/// Replaces such values in the output of a line with placeholders.
pub fn masked(tool: Tool, line: &str, output: &str) -> String {
    type Masks = Vec<(Regex, &'static str)>;
    static COMPILED: LazyLock<[Masks; 2]> = LazyLock::new(|| {
        [ETCDCTL, KUBECTL].map(|masks| masks.iter().map(|(pattern, mask)| (compile(pattern), *mask)).collect())
    });
    static IS_HELP: LazyLock<Regex> = LazyLock::new(|| compile(HELP));

    if IS_HELP.is_match(output) {
        let is_kept = |line: &&str| line.to_lowercase().starts_with("error") || line.starts_with('[');
        return output.split_inclusive('\n').filter(is_kept).chain(["<help>\n"]).collect();
    }

    let (masks, text) = match tool {
        Tool::Etcdctl => (&COMPILED[0], output.to_owned()),
        Tool::Kubectl | Tool::Registry => (&COMPILED[1], crate::replay::mask::masked(output)),
    };
    let text = masks.iter().fold(text, |text, (pattern, mask)| pattern.replace_all(&text, *mask).into());

    // Members answer in any order, and Go lists labels in any order.
    if line.contains("health") || line.contains("--list") {
        let mut lines: Vec<&str> = text.split_inclusive('\n').collect();
        lines.sort_unstable();
        return lines.concat();
    }
    text
}

fn compile(pattern: &str) -> Regex {
    Regex::new(pattern).expect("a valid pattern")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn results_and_exit_codes_are_not_masked() {
        for (tool, one, other, is_same) in [
            (Tool::Etcdctl, "lease 694d7b1a2c3e4f05 revoked\n", "lease 32697b1a2c3e4f09 revoked\n", true),
            (Tool::Etcdctl, "bf9071f4639c75cc\n", "91bc3c398fb3c146\n", false),
            (Tool::Etcdctl, "{\"revision\":7,\"raft_term\":2}\n", "{\"revision\":7,\"raft_term\":3}\n", true),
            (Tool::Etcdctl, "{\"revision\":7}\n", "{\"revision\":8}\n", false),
            (Tool::Etcdctl, "NAME:\n\tours\nError: no\n[1]\n", "NAME:\n\ttheirs\nError: no\n[1]\n", true),
            (Tool::Etcdctl, "NAME:\n\tours\nError: no\n[1]\n", "NAME:\n\tours\nError: no\n[2]\n", false),
            (Tool::Kubectl, "web-5d9c7b6f4d   80:30001/TCP\n", "web-7f6b8c9d5   80:31234/TCP\n", true),
            (Tool::Kubectl, "web   1/2\n", "web   2/2\n", false),
        ] {
            assert_eq!(masked(tool, "", one) == masked(tool, "", other), is_same, "{one:?} and {other:?}");
        }
    }
}
