//! The figures of a run.

use std::collections::BTreeSet;
use std::fmt::Write;

use crate::parts;
use crate::trial::Verdict;

/// The share of the mutants that the tests have to catch, in percent.
pub const GOAL: usize = 85;

/// Each mutant's file, with its verdict.
pub type Verdicts<'a> = [(&'a str, Verdict)];

/// A table with a row for each part that has mutants, and one for all.
pub fn table(verdicts: &Verdicts) -> String {
    let mut table = format!("{:<16} {:>7} {:>7} {:>7} {:>9}\n", "part", "mutants", "caught", "missed", "unreached");
    let names: BTreeSet<&str> = verdicts.iter().filter_map(|(file, _)| parts::of(file)).collect();
    for part in names.into_iter().map(Some).chain([None]) {
        let of_part = || verdicts.iter().filter(|(file, _)| part.is_none() || parts::of(file) == part);
        let count = |wanted: Verdict| of_part().filter(|(_, verdict)| *verdict == wanted).count();
        let (all, missed, unreached) = (of_part().count(), count(Verdict::Missed), count(Verdict::Unreached));
        let caught = all - missed - unreached;
        if let Some(share) = (100 * caught).checked_div(all) {
            let name = part.unwrap_or("all");
            let _ = writeln!(table, "{name:<16} {all:>7} {caught:>7} {missed:>7} {unreached:>9} {share:>4} %");
        }
    }
    table
}

/// Whether the tests catch enough mutants. The goal is rounded down, so a small change may have one mutant that makes no
/// difference.
pub fn meets_goal(verdicts: &Verdicts) -> bool {
    let caught = verdicts.iter().filter(|(_, verdict)| matches!(verdict, Verdict::Caught(_))).count();
    caught >= verdicts.len() * GOAL / 100
}

#[cfg(test)]
mod tests {
    use super::*;

    fn verdicts(caught: usize, missed: usize) -> Vec<(&'static str, Verdict)> {
        let caught = vec![("lib/raft/src/log.rs", Verdict::Caught(String::new())); caught];
        [caught, vec![("crates/machine/shell/src/os.rs", Verdict::Missed); missed]].concat()
    }

    #[test]
    fn the_goal_is_a_share_of_all_mutants() {
        assert!(meets_goal(&verdicts(170, 30)) && meets_goal(&verdicts(3, 1)));
        assert!(!meets_goal(&verdicts(169, 31)) && !meets_goal(&verdicts(2, 2)));
    }

    #[test]
    fn the_table_has_a_row_for_each_part_with_mutants() {
        let table = table(&[verdicts(2, 1), vec![("lib/raft/src/log.rs", Verdict::Unreached)]].concat());
        let rows = table.lines().skip(1).map(|row| row.split_whitespace().collect::<Vec<_>>().join(" "));
        assert_eq!(rows.collect::<Vec<_>>(), ["raft 3 2 0 1 66 %", "shell 1 0 1 0 0 %", "all 4 2 1 1 50 %"]);
    }
}
