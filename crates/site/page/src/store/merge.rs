//! The rule for merging two states of a session. The lock makes them rare: they come from imports, from writes that
//! arrive late, and from pages without HTTPS, which have no locks.

use super::{Draft, Entry};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Merge {
    Replace,
    /// The draft has no inputs of its own.
    Skip,
    /// The draft becomes a copy, unless the stored session continues it.
    KeepBoth,
}

pub fn of(draft: &Draft, stored: &Entry) -> Merge {
    match draft.base {
        _ if draft.entry.digest == stored.digest => Merge::Replace,
        Some(base) if base == stored.digest => Merge::Replace,
        Some(base) if base == draft.entry.digest => Merge::Skip,
        _ if draft.continues(stored.digest) => Merge::Replace,
        _ => Merge::KeepBoth,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::tests::draft;

    #[test]
    fn no_tab_replaces_the_inputs_of_another() {
        for (base, own, stored, expected) in [
            ("a", "ab", "a", Merge::Replace),
            // This tab has gone back.
            ("ab", "a", "ab", Merge::Replace),
            // A write of this tab has arrived after the page was closed.
            ("a", "abc", "ab", Merge::Replace),
            // The other tab has typed, or has gone back.
            ("a", "a", "ab", Merge::Skip),
            ("ab", "ab", "a", Merge::Skip),
            ("a", "ac", "ab", Merge::KeepBoth),
            ("ab", "a", "abc", Merge::KeepBoth),
        ] {
            let own_draft = Draft { base: Some(draft(base).entry.digest), ..draft(own) };
            assert_eq!(of(&own_draft, &draft(stored).entry), expected, "{base} {own} {stored}");
        }
    }
}
