//! Determines which items of a lab's goal are reached.
//!
//! In a check, a line `# goal 2` begins the part for the second item, and `# reached` the part that runs when every
//! item is reached. Lines before the first of them apply to all items.

use std::fmt::Write as _;

use protocol::Verdict;

/// The text before the numbers of the items that are not reached, on the last line of a check's output.
const MISSING: &str = "Goals not reached:";
/// What the function `dead_end` prints before its reason.
const DEAD_END: &str = "Dead end: ";
/// What the function `count_as_helped` prints.
const HELPED: &str = "Reached with help.";

/// Converts a check to a script that checks every item, and prints what is missing for the first one that fails. A
/// check without items is unchanged. Also returns the numbers of the checked items.
pub(crate) fn script(check: &str) -> (String, Vec<usize>) {
    const ITEM: &str = "# goal ";
    let check = &crate::functions::before(check);
    if !check.lines().any(|line| line.starts_with(ITEM)) {
        return (check.to_owned(), Vec::new());
    }
    let mut out = String::new();
    let mut judged = Vec::new();
    let mut open = None;
    // Each part runs in a subshell, so that `exit` does not end the whole check.
    let close = |out: &mut String, open: Option<usize>| {
        if let Some(item) = open {
            let _ = writeln!(out, ":\n) || {{ _not=\"$_not {item}\"; _first=${{_first:-$_said}}; }}");
            // A dead end matters more than the work that is left.
            if check.contains(DEAD_END) {
                let _ = writeln!(out, "case $_said in '{DEAD_END}'*) _first=$_said ;; esac");
            }
        }
    };
    let end = format!("test -z \"$_not\" || {{ printf '%s\\n' \"$_first\" \"{MISSING}$_not\"; exit 1; }}\n");
    for line in check.lines() {
        let item = line.strip_prefix(ITEM).and_then(|number| number.trim().parse().ok());
        if item.is_some() {
            close(&mut out, open);
            out.push_str("_said=$(\n");
            judged.extend(item);
            open = item;
        } else if line == "# reached" {
            close(&mut out, open.take());
            out.push_str(&end);
        } else {
            let _ = writeln!(out, "{line}");
        }
    }
    if open.is_some() {
        close(&mut out, open);
        out.push_str(&end);
    }
    (out, judged)
}

/// Splits a check's output into the text for the learner and the numbers of the items that are not reached, if there
/// are any.
pub fn read(says: &str) -> (&str, Vec<usize>) {
    let says = says.strip_prefix(DEAD_END).unwrap_or(says);
    match says.rsplit_once(MISSING) {
        Some((words, items)) => (words.trim_end(), items.split(' ').filter_map(|item| item.parse().ok()).collect()),
        None => (says, Vec::new()),
    }
}

/// Whether the item of a goal with this number, from 1, is reached. A check that names no items applies to all of them.
pub fn is_reached(verdict: &Verdict, item: usize) -> bool {
    let (_, missing) = read(&verdict.says);
    verdict.reached || !missing.is_empty() && !missing.contains(&item)
}

/// For each item of a goal whether it [is reached](is_reached).
pub fn marks(verdict: &Verdict, item_count: usize) -> Vec<bool> {
    (1..=item_count).map(|item| is_reached(verdict, item)).collect()
}

/// Whether the check has found that no further command can reach the goal.
pub fn is_dead_end(verdict: &Verdict) -> bool {
    !verdict.reached && verdict.says.starts_with(DEAD_END)
}

/// Whether the check has passed, but has found that the learner did not get there alone.
pub fn is_helped(verdict: &Verdict) -> bool {
    verdict.reached && verdict.says.lines().any(|line| line == HELPED)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_item_is_judged_by_its_own_part() {
        let (script, judged) = script("all=1\n# goal 2\ntest a\n# goal 1\ntest b\n# reached\necho done\n");
        assert_eq!(judged, [2, 1]);
        assert!(script.starts_with("all=1\n_said=$(\ntest a\n:\n) || { _not=\"$_not 2\";"), "{script}");
        assert!(script.ends_with("exit 1; }\necho done\n"), "{script}");
        assert_eq!(super::script("test a\n"), ("test a\n".to_owned(), Vec::new()));
    }

    #[test]
    fn what_a_check_says_is_read_without_the_numbers() {
        assert_eq!(read("No pod.\nGoals not reached: 1 3"), ("No pod.", vec![1, 3]));
        assert_eq!(read("No pod."), ("No pod.", Vec::new()));
    }
}
