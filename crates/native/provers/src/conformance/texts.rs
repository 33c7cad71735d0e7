//! Compares answers of `kubectl` with recorded ones.

use super::case::Answer;
use super::help;
use super::score::{Bound, compiled, lines, same};

/// Compares the answer to a line with the recorded one. Column widths are ignored, nodes that the scheduler treats
/// alike are interchangeable, lines can have a different order, and repeated progress lines count once. So do repeated
/// rows of a watch, because it skips states that are replaced quickly. The release of Kubernetes is masked.
///
/// # Errors
/// Describes the difference.
pub fn compare(line: &str, want: &Answer, answer: Option<&Answer>) -> Result<(), String> {
    let Some(answer) = answer else { return Err("no answer".into()) };
    if answer.code != want.code {
        return Err(format!("code {} for {}\n{}", answer.code, want.code, answer.stderr));
    }
    let is_watch = line.contains(" -w") || line.contains(" --watch");
    for (stream, want, have) in [("stdout", &want.stdout, &answer.stdout), ("stderr", &want.stderr, &answer.stderr)] {
        let (want, have) = (collapse(want), collapse(have));
        let is_same = |want: &str, have: &str| {
            same(want, have, &mut Bound::new(), false) || same(want, have, &mut Bound::new(), true)
        };
        let is_same_watch = || is_same(&without_repeated_rows(&want), &without_repeated_rows(&have));
        if !(is_same(&want, &have) || is_watch && is_same_watch()) {
            return Err(format!("{stream}\n--- real\n{want}\n--- ours\n{have}"));
        }
    }
    Ok(())
}

/// Like [`compare`], but ignores the sentences in help texts and explanations, which are the project's own.
///
/// # Errors
/// Describes the difference.
pub fn compare_offers(want: &Answer, answer: Option<&Answer>) -> Result<(), String> {
    let Some(answer) = answer.filter(|answer| answer.code == want.code) else { return Err("another end".into()) };
    for (want, have) in [(&want.stdout, &answer.stdout), (&want.stderr, &answer.stderr)] {
        if help::is_help(want) {
            help::compare(want, have)?;
        } else if want.contains("DESCRIPTION:") && outline(want) == outline(have) {
            continue;
        } else if want != have {
            return Err("neither help nor an explanation".into());
        }
    }
    Ok(())
}

/// The output of `kubectl explain` without the descriptions, which are indented.
fn outline(text: &str) -> Vec<&str> {
    text.lines().filter(|line| !line.starts_with("    ") && !line.trim().is_empty()).collect()
}

fn collapse(text: &str) -> String {
    let mut out: Vec<String> = Vec::new();
    // A filter such as `head -c` can cut a UID, which then has no placeholder.
    let text = replaced(text, r"\b[0-9a-f]{8}-(?:[0-9a-f]{4}-){0,3}[0-9a-f]{0,11}\z", "UID");
    for line in lines(&text) {
        let line = tutorial::release::masked(line);
        let line = line.replace("worker1", "workerN").replace("worker2", "workerN");
        let line = line.replace("172.18.0.11", "172.18.0.N").replace("172.18.0.12", "172.18.0.N");
        // A component's name contains the machine on which it runs.
        let line = line.replace("default-scheduler-vm", "default-scheduler-controlplane");
        let line = same_time_limits(&sorted_reasons(&without_hash(&without_repeats(&line))));
        let indent = line.len() - line.trim_start_matches(' ').len();
        let mut collapsed = line[..indent].to_owned();
        let mut rest = &line[indent..];
        while let Some(at) = rest.find("  ") {
            collapsed.push_str(&rest[..at]);
            collapsed.push_str("  ");
            rest = rest[at..].trim_start_matches(' ');
        }
        collapsed.push_str(rest);
        let collapsed = collapsed.trim_end().to_owned();
        if !(collapsed.starts_with("Waiting for") && out.last() == Some(&collapsed)) {
            out.push(collapsed);
        }
    }
    out.join("\n")
}

fn replaced(text: &str, expression: &str, by: &str) -> String {
    compiled(expression).map_or_else(|| text.to_owned(), |regex| regex.replace_all(text, by).into_owned())
}

/// Removes the count of repetitions from a line: `(x3 over 10s)`.
fn without_repeats(line: &str) -> String {
    match line.contains("(x") {
        true => replaced(line, r"\s*\(x(?:\d+|<n>)(?: over (?:[0-9smhd]+|<age>))?\)", ""),
        false => line.to_owned(),
    }
}

/// Removes the hash of a static pod's manifest. The recorded manifests were shorter than those of `kubeadm`.
fn without_hash(line: &str) -> String {
    match line.contains("kubernetes.io/config.") {
        true => replaced(line, r"\b[0-9a-f]{32}\b", "HASH"),
        false => line.to_owned(),
    }
}

/// Sorts the reasons in an error or warning of `drain`. Go iterates over its maps in random order.
fn sorted_reasons(line: &str) -> String {
    let sorted = |list: &str, separator: &str| {
        let mut reasons: Vec<&str> = list.split(separator).collect();
        reasons.sort_unstable();
        reasons.join(separator)
    };
    if let Some((start, rest)) = line.split_once("due to error: [")
        && let Some((reasons, end)) = rest.split_once("], continuing")
    {
        return format!("{start}due to error: [{}], continuing{end}", sorted(reasons, ", "));
    }
    match line.strip_prefix("Warning: ") {
        Some(reasons) => format!("Warning: {}", sorted(reasons, "; ")),
        None => line.to_owned(),
    }
}

/// Replaces the errors of an exceeded `--request-timeout` by one. `kubectl` sets this limit for the request and for its
/// connection at once, and prints the error of the one that ends first.
fn same_time_limits(line: &str) -> String {
    let while_waiting = " (Client.Timeout exceeded while awaiting headers)";
    [
        "net/http: request canceled while waiting for connection",
        "net/http: request canceled",
        "context deadline exceeded",
    ]
    .iter()
    .fold(line.to_owned(), |line, error| line.replace(&format!("{error}{while_waiting}"), "context deadline exceeded"))
}

/// Removes rows that only differ from the previous one in ages.
fn without_repeated_rows(text: &str) -> String {
    let mut rows: Vec<&str> = lines(text);
    rows.dedup_by_key(|row| replaced(row, r"\b(?:\d+[smhd])+\b", "<age>"));
    rows.join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(line: &str, recorded: &str, ours: &str, is_same: bool) {
        let answer = |stdout: &str| Answer { stdout: stdout.to_owned(), stderr: String::new(), code: 0 };
        assert_eq!(compare(line, &answer(recorded), Some(&answer(ours))).is_ok(), is_same, "{recorded:?} and {ours:?}");
    }

    #[test]
    fn a_watch_can_repeat_a_row_and_a_list_cannot() {
        let (recorded, ours) =
            ("w1  0/1  Completed  0  <age>\nw1  0/1  Completed  0  <age>", "w1  0/1  Completed  0  9s");
        check("kubectl get pods -w", recorded, ours, true);
        check("kubectl get pods", recorded, ours, false);
        check("kubectl get pods -w", recorded, "w1  0/1  Error  0  9s", false);
    }

    #[test]
    fn reasons_of_a_failed_drain_can_be_in_any_order() {
        let error = |reasons: &str| {
            format!("error: unable to drain node \"a\" due to error: [{reasons}], continuing command...")
        };
        check("kubectl drain a", &error("no: x, not: y"), &error("not: y, no: x"), true);
        check("kubectl drain a", &error("no: x, not: y"), &error("not: y"), false);
        check("kubectl drain a", "Warning: one; two", "Warning: two; one", true);
    }

    #[test]
    fn timeout_errors_are_interchangeable() {
        let ours = "Unable to connect: net/http: request canceled (Client.Timeout exceeded while awaiting headers)";
        check("kubectl get pods", "Unable to connect: context deadline exceeded", ours, true);
        check("kubectl get pods", "Unable to connect: connection refused", ours, false);
    }

    #[test]
    fn a_recording_fits_another_release() {
        check("kubectl get nodes", "a  Ready  <age>  v1.36.2", "a  Ready  9s  v1.37.0", true);
        check("kubectl get nodes", "a  Ready  <age>  v1.36.2", "a  Ready  9s  unknown", false);
        check("kubectl version -o json", r#"  "minor": "36","#, r#"  "minor": "37","#, true);
    }

    #[test]
    fn truncated_uids_are_masked() {
        check("kubectl get --raw / | head -c 20", "{\"uid\":\"915eb0d4-e11b-4", "{\"uid\":\"858e6751-4cc1-42", true);
        check("kubectl get pod", "uid <uid>", "uid 858e6751-4cc1-42df-bcfa-64519c3f8a10", true);
    }
}
