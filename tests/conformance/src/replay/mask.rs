//! Hides the values that differ between two runs on the same real server.

use std::sync::LazyLock;

use regex_lite::Regex;

/// Patterns with their replacements.
const MASKS: [(&str, &str); 9] = [
    (r"\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b", "<uid>"),
    (r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z|\w{3}, \d\d \w{3} \d{4} \d\d:\d\d:\d\d", "<time>"),
    (r"(?m)^([IWE])\d{4} [\d:.]+ +\d+ ", "$1<time> <pid> "),
    (r#"(resourceVersion"?: ?")\d+"#, "$1<version>"),
    (r#"((cluster_id|member_id|raft_term)":"?)\d+"#, "$1<id>"),
    (r"\b(127\.0\.0\.1|172\.18\.0\.10):6443\b", "<server>"),
    // 10.96.0.0/12, from which Services get their addresses.
    (r"\b10\.(9[6-9]|10\d|11[01])\.\d+\.\d+\b", "<ip>"),
    // The alphabet of apimachinery's `rand.String`.
    (r"-[bcdfghjklmnpqrstvwxz2456789]{5}\b", "-<suffix>"),
    // Only a cell of a table: the durations in messages and fields must agree.
    (r"(?m)([^:\s]  +|^)(\d+[smhd]){1,2}(  |$)", "$1<age>$3"),
];

/// Whether two outputs only differ in such values.
pub fn is_same(expected: &str, actual: &str) -> bool {
    expected == actual || masked(expected) == masked(actual)
}

/// Replaces them with placeholders.
pub fn masked(text: &str) -> String {
    static COMPILED: LazyLock<[(Regex, &str); MASKS.len()]> =
        LazyLock::new(|| MASKS.map(|(pattern, mask)| (Regex::new(pattern).expect("a valid pattern"), mask)));
    let mut text =
        COMPILED.iter().fold(text.to_owned(), |text, (pattern, mask)| pattern.replace_all(&text, *mask).into());
    // The length of these values sets the width of their columns.
    while (text.contains("<ip>  ") || text.contains("<age>  ")) && text.contains("   ") {
        text = text.replace("   ", "  ");
    }
    text
}

#[cfg(test)]
mod tests {
    use super::is_same;

    #[test]
    fn only_values_that_vary_are_masked() {
        for (expected, actual, same) in [
            ("IP          AGE\n10.96.0.7   0s\n", "IP             AGE\n10.101.20.17   2m3s\n", true),
            ("pod/web-x7k2p\n", "pod/web-9qzzb\n", true),
            ("pod/web-front\n", "pod/web-store\n", false),
            ("Period:  30s\n", "Period:  10s\n", false),
            ("waited for 30s\n", "waited for 10s\n", false),
            ("a   b\n", "a    b\n", false),
            ("a\nb\n", "b\na\n", false),
            ("[1]\n", "[2]\n", false),
        ] {
            assert_eq!(is_same(expected, actual), same, "{expected:?} and {actual:?}");
        }
    }
}
