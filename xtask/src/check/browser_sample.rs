//! The rotating sample of the browser tests. Each file is a kind of check, so the sample has a test of every file.

use anyhow::{Context, Result};
use serde_json::Value;

/// One test in this many runs. It shares no factor with the samples of labs and notes, or those would miss some.
const STRIDE: usize = 7;

/// Selects tests from the JSON of `playwright test --list`, as arguments for Playwright. Tests that one loop declares
/// have the same line, and run together.
///
/// # Errors
/// If the text is not such a list.
pub fn select(listing: &str, seed: u32) -> Result<Vec<String>> {
    let listing: Value = serde_json::from_str(listing).context("the list of tests")?;
    let files = listing["suites"].as_array().context("the list of tests has no files")?;

    let mut chosen = Vec::new();
    for (position, file) in files.iter().enumerate() {
        let name = file["file"].as_str().context("a file in the list of tests has no name")?;
        let mut lines = test_lines(file);
        lines.sort_unstable();
        lines.dedup();

        let first = (seed as usize + position) % STRIDE % lines.len().max(1);
        chosen.extend(lines.iter().skip(first).step_by(STRIDE).map(|line| format!("specs/{name}:{line}")));
    }
    Ok(chosen)
}

fn test_lines(suite: &Value) -> Vec<u64> {
    let children = |key: &str| suite[key].as_array().into_iter().flatten();
    let own = children("specs").filter_map(|spec| spec["line"].as_u64());
    own.chain(children("suites").flat_map(test_lines)).collect()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    const LISTING: &str = r#"{"suites": [
        {"file": "short.ts", "specs": [{"line": 1}, {"line": 1}], "suites": [{"specs": [{"line": 2}]}]},
        {"file": "long.ts", "specs": [{"line": 1}, {"line": 2}, {"line": 3}, {"line": 4}, {"line": 5}, {"line": 6}]}
    ]}"#;

    #[test]
    fn every_sample_has_each_file_and_consecutive_seeds_have_each_test() {
        let mut reached = BTreeSet::new();

        for seed in (7..).take(STRIDE) {
            let sample = select(LISTING, seed).unwrap();
            assert!(sample.len() <= 3, "{sample:?}");
            assert!(sample[0].starts_with("specs/short.ts:") && sample[1].starts_with("specs/long.ts:"), "{sample:?}");
            reached.extend(sample);
        }
        assert_eq!(reached.len(), 8);
    }
}
