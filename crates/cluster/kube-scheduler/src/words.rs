//! The scheduler's message when no node is feasible (`pkg/scheduler/framework/types.go`, `FitError`).

use sorted::SortedMap;

/// Formats the message with sorted reasons: `0/3 nodes are available: 1 node(s) had untolerated taint(s), 2
/// Insufficient cpu.`
pub(super) fn unavailable(nodes: usize, reasons: impl Iterator<Item = String>) -> String {
    let reasons = counted(reasons);
    if reasons.is_empty() {
        format!("0/{nodes} nodes are available.")
    } else {
        format!("0/{nodes} nodes are available: {reasons}.")
    }
}

fn counted(reasons: impl Iterator<Item = String>) -> String {
    let mut counts: SortedMap<String, usize> = SortedMap::new();
    for reason in reasons {
        *counts.entry(reason).or_default() += 1;
    }
    let mut texts: Vec<String> = counts.into_iter().map(|(reason, count)| format!("{count} {reason}")).collect();
    texts.sort();
    texts.join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(reasons: &[&str], expected: &str) {
        assert_eq!(unavailable(reasons.len(), reasons.iter().map(|reason| (*reason).to_owned())), expected);
    }

    #[test]
    fn reasons_of_unsuitable_nodes_are_counted_and_sorted() {
        check(&[], "0/0 nodes are available.");
        check(
            &["node(s) had untolerated taint(s)", "Insufficient cpu", "Insufficient cpu"],
            "0/3 nodes are available: 1 node(s) had untolerated taint(s), 2 Insufficient cpu.",
        );
        check(
            &["node(s) had untolerated taint(s)", "Insufficient memory", "node(s) had untolerated taint(s)"],
            "0/3 nodes are available: 1 Insufficient memory, 2 node(s) had untolerated taint(s).",
        );
    }
}
