//! A record of texts that cannot be merged, so all of them are kept: the latest first, with NUL between them.

use std::collections::BTreeSet;

const BETWEEN: &str = "\0";

/// The texts of a record.
pub fn all(record: &str) -> impl Iterator<Item = &str> {
    record.split(BETWEEN).filter(|text| !text.is_empty())
}

/// The record of these texts.
pub(crate) fn join<'a>(texts: impl Iterator<Item = &'a str>) -> String {
    texts.filter(|text| !text.is_empty()).collect::<Vec<_>>().join(BETWEEN)
}

/// Replaces a text, or removes it if `after` is empty. If another tab has replaced it first, both new texts stay.
pub fn replace(record: &str, before: &str, after: &str) -> String {
    let [before, after] = [before, after].map(|text| text.replace(BETWEEN, "\u{fffd}"));
    join([after.as_str()].into_iter().chain(all(record).filter(|text| *text != before && *text != after)))
}

pub(super) fn merge(ours: &str, theirs: &str) -> String {
    union(ours, theirs, BETWEEN)
}

/// Each item of two lists once.
pub(super) fn union(ours: &str, theirs: &str, between: &str) -> String {
    let mut seen = BTreeSet::new();
    let items = ours.split(between).chain(theirs.split(between));
    items.filter(|item| !item.is_empty() && seen.insert(*item)).collect::<Vec<_>>().join(between)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn two_tabs_that_change_one_text_keep_a_text_each() {
        let steps = [("a", "ab"), ("a", "ax"), ("ab", "abc"), ("ax", "axy")];
        let record = steps.iter().fold("a".to_owned(), |record, (before, after)| replace(&record, before, after));
        assert_eq!(all(&record).collect::<Vec<_>>(), ["axy", "abc"]);
        assert_eq!(replace(&record, "axy", ""), "abc");
    }
}
