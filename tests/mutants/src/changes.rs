//! The lines that differ from a commit, so that only their mutants run.

use std::collections::BTreeMap;
use std::ops::Range;
use std::path::Path;
use std::process::Command;

use crate::{Result, process};

/// The new and changed lines of each file, from 1 on.
#[derive(Debug, Default)]
pub struct Changes(BTreeMap<String, Vec<Range<usize>>>);

impl Changes {
    /// Compares the working copy in `root` with a commit. All lines of an untracked file count as changed, but not those
    /// of a moved file.
    ///
    /// # Errors
    /// If Git does not know the commit.
    pub fn since(root: &Path, commit: &str) -> Result<Changes> {
        let git = |words: &[&str]| process::output(Command::new("git").current_dir(root).args(words));
        let diff = ["diff", "--unified=0", "--no-prefix", "--no-color", "--no-ext-diff", "--end-of-options"];
        let mut changes =
            Changes::of_diff(&git(&[&["-c", "diff.renameLimit=0"], &diff[..], &[commit, "--"]].concat())?);
        for file in git(&["ls-files", "--others", "--exclude-standard"])?.lines() {
            changes.0.entry(file.to_owned()).or_default().push(1..usize::MAX);
        }
        Ok(changes)
    }

    fn of_diff(diff: &str) -> Changes {
        let (mut changes, mut file) = (Changes::default(), "");
        for line in diff.lines() {
            file = line.strip_prefix("+++ ").unwrap_or(file);
            if let Some(lines) = added_lines(line).filter(|lines| !lines.is_empty()) {
                changes.0.entry(file.to_owned()).or_default().push(lines);
            }
        }
        changes
    }

    /// The files with new or changed lines.
    pub fn files(&self) -> impl Iterator<Item = &str> {
        self.0.keys().map(String::as_str)
    }

    /// Whether one of these lines of a file has changed.
    pub fn touch(&self, file: &str, lines: &Range<usize>) -> bool {
        self.0.get(file).into_iter().flatten().any(|changed| changed.start < lines.end && lines.start < changed.end)
    }
}

/// Reads the header of a hunk, such as `@@ -3,2 +4,5 @@`.
fn added_lines(header: &str) -> Option<Range<usize>> {
    let added = header.strip_prefix("@@ ")?.split(' ').nth(1)?.strip_prefix('+')?;
    let (first, count) = added.split_once(',').unwrap_or((added, "1"));
    let first: usize = first.parse().ok()?;
    Some(first..first + count.parse::<usize>().ok()?)
}

#[cfg(test)]
mod tests {
    use super::Changes;

    #[test]
    fn only_added_and_changed_lines_count() {
        let diff = "--- a.rs\n+++ a.rs\n@@ -3 +3 @@ fn f()\n-x\n+y\n@@ -9,0 +10,2 @@\n+p\n+q\n\
                    --- b.rs\n+++ b.rs\n@@ -5,2 +4,0 @@\n-r\n-s\n";
        let changes = Changes::of_diff(diff);
        let touched: Vec<usize> = (1..20).filter(|line| changes.touch("a.rs", &(*line..line + 1))).collect();
        assert_eq!(touched, [3, 10, 11]);
        assert!(changes.touch("a.rs", &(1..9)));
        assert_eq!(changes.files().collect::<Vec<_>>(), ["a.rs"]);
    }
}
