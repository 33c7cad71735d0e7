//! The fewest deletions and insertions that turn one list of lines into another (Myers, "An O(ND) difference algorithm").

use crate::os::meter::{self, Work};

/// The most pairs of a number of deletions and one of insertions that are tried: enough for any two files of 3,000 lines.
const PAIRS_MAX: usize = 3_001 * 3_001;

/// Lines of the left file that are replaced by lines of the right one.
#[derive(Debug, PartialEq, Eq)]
pub struct Change {
    pub left: (usize, usize),
    pub right: (usize, usize),
}

/// How many lines match at most, from the ends of both files, with a number of deletions and insertions.
struct Matches {
    /// The number of lines on the right, which is the most insertions.
    right_lines: usize,
    /// Ordered by the sum of both numbers, and then by the deletions.
    counts: Vec<u32>,
    /// The position in `counts` at which each sum begins.
    starts: Vec<u32>,
}

impl Matches {
    fn get(&self, deletions: usize, insertions: usize) -> usize {
        let sum = deletions + insertions;
        self.counts[self.starts[sum] as usize + deletions - sum.saturating_sub(self.right_lines)] as usize
    }

    /// Tries ever more edits until both files are used up. Also returns the number of lines that they have in common.
    fn search(left: &[String], right: &[String]) -> Option<(Self, usize)> {
        let mut matches = Self { right_lines: right.len(), counts: Vec::new(), starts: Vec::new() };

        for sum in 0..=left.len() + right.len() {
            matches.starts.push(matches.counts.len() as u32);
            for deletions in sum.saturating_sub(right.len())..=sum.min(left.len()) {
                let insertions = sum - deletions;
                let ours = &left[..left.len() - deletions];
                let theirs = &right[..right.len() - insertions];

                let by_deletion = deletions.checked_sub(1).map(|fewer| matches.get(fewer, insertions));
                let by_insertion = insertions.checked_sub(1).map(|fewer| matches.get(deletions, fewer));
                let known = by_deletion.max(by_insertion).unwrap_or(0).min(ours.len()).min(theirs.len());

                let pairs = ours[..ours.len() - known].iter().rev().zip(theirs[..theirs.len() - known].iter().rev());
                let count = known + pairs.take_while(|(one, other)| one == other).count();
                meter::count(Work::Scan, count - known);

                matches.counts.push(count as u32);
                if count == ours.len() && count == theirs.len() {
                    return Some((matches, count));
                }
            }
            if matches.counts.len() > PAIRS_MAX || meter::is_exceeded() {
                break;
            }
        }
        None
    }
}

/// The changes from the left lines to the right ones; `None` if there are too many. Where it makes no difference, lines
/// match as early as possible, and a deletion comes before an insertion.
pub fn between(left: &[String], right: &[String]) -> Option<Vec<Change>> {
    let (matches, mut common) = Matches::search(left, right)?;
    let is_equal = |at: (usize, usize)| left.get(at.0).is_some_and(|line| Some(line) == right.get(at.1));

    let mut changes = Vec::new();
    let mut at = (0, 0);
    while at != (left.len(), right.len()) {
        if is_equal(at) {
            at = (at.0 + 1, at.1 + 1);
            common -= 1;
            continue;
        }

        let from = at;
        while at != (left.len(), right.len()) && !is_equal(at) {
            let deletions = left.len() - at.0 - common;
            let insertions = right.len() - at.1 - common;
            if deletions > 0 && matches.get(deletions - 1, insertions) >= common { at.0 += 1 } else { at.1 += 1 }
        }
        changes.push(Change { left: (from.0, at.0), right: (from.1, at.1) });
    }
    Some(changes)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn longest_common(left: &[String], right: &[String]) -> usize {
        match (left, right) {
            ([one, left @ ..], [other, right @ ..]) if one == other => 1 + longest_common(left, right),
            ([_, rest @ ..], [_, others @ ..]) => longest_common(rest, right).max(longest_common(left, others)),
            _ => 0,
        }
    }

    #[test]
    fn the_changes_of_all_small_files_are_right_and_fewest() {
        // The bits of a number after its first one give every file of up to six lines of two kinds.
        let file = |bits: u32| format!("{bits:b}").chars().skip(1).map(String::from).collect::<Vec<_>>();

        for (left, right) in (1..128).flat_map(|one| (1..128).map(move |other| (file(one), file(other)))) {
            let changes = between(&left, &right).expect("the files are small");
            let mut patched = left.clone();
            for Change { left: old, right: new } in changes.iter().rev() {
                patched.splice(old.0..old.1, right[new.0..new.1].iter().cloned());
            }

            let deleted: usize = changes.iter().map(|change| change.left.1 - change.left.0).sum();
            assert_eq!((patched, left.len() - deleted), (right.clone(), longest_common(&left, &right)));
        }
    }
}
