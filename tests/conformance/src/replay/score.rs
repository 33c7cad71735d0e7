//! Counts sections, and describes their differences.

use std::collections::BTreeMap;
use std::fmt::{self, Write};

use super::mask;
use super::select::Skip;
use crate::transcript::Section;

/// The result of a file, or of several.
#[derive(Default)]
pub struct Score {
    /// For each replayed section, whether each of its commands has the expected output.
    sections: Vec<Vec<bool>>,
    skipped: Vec<Skip>,
    /// The commands that differ, with the transcript's lines after `-` and the real ones after `+`.
    pub differences: String,
}

impl Score {
    pub fn skip(&mut self, reason: Skip) {
        self.skipped.push(reason);
    }

    /// Counts a section, given the real output of each command.
    pub fn compare(&mut self, section: &Section, outputs: &[String]) {
        let (mut verdicts, mut found) = (Vec::new(), String::new());
        for ((line, expected), actual) in section.commands().zip(outputs) {
            let is_same = mask::is_same(&expected, actual);
            if !is_same {
                let _ = write!(found, "  $ {line}\n{}", difference(&expected, actual));
            }
            verdicts.push(is_same);
        }
        if !found.is_empty() {
            let _ = write!(self.differences, "  == {}\n{found}", section.title);
        }
        self.sections.push(verdicts);
    }

    /// Counts one result of a comparison, given the simulation's text and the real one.
    pub fn count(&mut self, title: &str, simulated: &str, real: &str) {
        self.sections.push(vec![simulated == real]);
        if simulated == real {
            return;
        }

        let only = |sign: char, text: &str, other: &str| -> String {
            let lines = text.lines().filter(|line| !other.lines().any(|known| known == *line));
            lines.fold(String::new(), |text, line| text + &format!("  {sign} {line}\n"))
        };
        let lines = only('-', simulated, real) + &only('+', real, simulated);
        let lines = if lines.is_empty() { difference(simulated, real) } else { lines };
        let _ = write!(self.differences, "  $ {title}\n{lines}");
    }

    /// Adds the counts of another score.
    pub fn add(&mut self, other: Self) {
        self.sections.extend(other.sections);
        self.skipped.extend(other.skipped);
    }

    fn same(&self) -> usize {
        self.sections.iter().filter(|verdicts| !verdicts.contains(&false)).count()
    }

    /// The share of the replayed sections that are the same, if there are any.
    pub fn percent(&self) -> Option<f64> {
        (!self.sections.is_empty()).then(|| 100.0 * self.same() as f64 / self.sections.len() as f64)
    }

    /// The last lines of a report.
    pub fn summary(&self) -> String {
        let (mut text, mut reasons) = (format!("total: {self}\n"), BTreeMap::new());
        self.skipped.iter().for_each(|skip| *reasons.entry(skip).or_insert(0) += 1);
        for (skip, count) in reasons {
            let _ = writeln!(text, "{count:>5} {}", skip.reason());
        }
        if let Some(percent) = self.percent() {
            let commands = self.sections.concat();
            let (same, all) = (commands.iter().filter(|is_same| **is_same).count(), commands.len());
            let _ = match all == self.sections.len() {
                true => writeln!(text, "score: {percent:.1} %"),
                false => {
                    writeln!(text, "score: {percent:.1} % of the replayed sections; {same} of their {all} commands")
                }
            };
        }
        text
    }
}

impl fmt::Display for Score {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        let same = self.same();
        write!(out, "{same} same, {} different, {} skipped", self.sections.len() - same, self.skipped.len())
    }
}

/// Both outputs without the lines that they start and end with.
fn difference(expected: &str, actual: &str) -> String {
    let [old, new] = [expected, actual].map(|text| text.split_inclusive('\n').collect::<Vec<_>>());
    let agree = |(old, new): &(&&str, &&str)| mask::is_same(old, new);
    let start = old.iter().zip(&new).take_while(agree).count();
    let end = old[start..].iter().rev().zip(new[start..].iter().rev()).take_while(agree).count();
    let mut text = String::new();
    for (sign, lines) in [('-', old), ('+', new)] {
        for line in &lines[start..lines.len() - end] {
            let _ = writeln!(text, "  {sign} {}", line.trim_end_matches('\n'));
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_command_makes_a_section_different_and_skipped_ones_do_not_count() {
        let (mut score, section) = (Score::default(), Section { title: "t", text: "$ true\n$ seq 3\n1\n2\n3\n" });
        score.skip(Skip::Node);
        assert_eq!(score.percent(), None);
        score.compare(&section, &["".into(), "1\n2\n3\n".into()]);
        score.compare(&section, &["".into(), "1\nx\n3\n".into()]);
        assert_eq!(score.to_string(), "1 same, 1 different, 1 skipped");
        assert_eq!(score.differences, "  == t\n  $ seq 3\n  - 2\n  + x\n");
        assert!(score.summary().ends_with("50.0 % of the replayed sections; 3 of their 4 commands\n"));
    }

    #[test]
    fn a_comparison_shows_the_lines_that_one_side_lacks_or_else_their_order() {
        let mut score = Score::default();
        score.count("same", "a\n", "a\n");
        score.count("changed", "a\nb\nc\n", "x\nb\n");
        score.count("moved", "a\nb\n", "b\na\n");

        assert_eq!(score.to_string(), "1 same, 2 different, 0 skipped");
        assert_eq!(score.differences, "  $ changed\n  - a\n  - c\n  + x\n  $ moved\n  - a\n  - b\n  + b\n  + a\n");
    }
}
