//! Compares help texts by content: headings, usage lines, commands, flags and errors, in order.
//!
//! Descriptions are not compared, because the simulation's are the project's own. So a recording gives the same result
//! whether it is complete or reduced to the compared lines, like those in `tests/conformance/recordings`.

/// A line of a help text that is compared.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Offer<'a> {
    Heading(&'a str),
    Usage(&'a str),
    Command(&'a str),
    Flag(&'a str),
    /// The mistake that made the program print its help.
    Error(&'a str),
}

/// The headings of help texts. A filter such as `head` can leave only one of them.
const HEADINGS: [&str; 6] =
    ["NAME:", "USAGE:", "Usage:", "OPTIONS:", "Examples:", "The following options can be passed to any command:"];

/// Whether a text is, or contains, the help of a command.
pub fn is_help(text: &str) -> bool {
    text.lines().any(|line| HEADINGS.contains(&line))
}

/// Compares a recorded help text with the simulation's.
///
/// # Errors
/// Describes an entry that only one of them has, or that the order differs.
pub fn compare(recorded: &str, ours: &str) -> Result<(), String> {
    let (want, have) = (offers(recorded), offers(ours));
    if want == have {
        return Ok(());
    }
    let only_in = |these: &[Offer<'_>], others: &[Offer<'_>]| -> Vec<String> {
        these.iter().filter(|offer| !others.contains(offer)).map(|offer| format!("{offer:?}")).collect()
    };
    let (missing, extra) = (only_in(&want, &have), only_in(&have, &want));
    Err(match (&missing[..], &extra[..]) {
        ([], []) => "the order differs".to_owned(),
        _ => format!("missing: {}; extra: {}", missing.join(", "), extra.join(", ")),
    })
}

fn offers(text: &str) -> Vec<Offer<'_>> {
    let mut offers = Vec::new();
    let mut section = "";
    // A text without headings is the output of a filter such as `grep` or `head`.
    let whole = is_help(text);
    for line in text.lines() {
        if is_heading(line) {
            section = line;
            offers.push(Offer::Heading(line));
            continue;
        }
        if line.starts_with("Error: ") {
            offers.push(Offer::Error(line));
            continue;
        }
        let (body, indented) = (line.trim(), line.starts_with([' ', '\t']));
        if body.is_empty() || (whole && !indented) {
            continue;
        }
        let first = first_column(body);
        if first.starts_with("--") || (first.starts_with('-') && first.contains(", --")) {
            offers.push(Offer::Flag(first));
        } else if section.to_uppercase().contains("COMMANDS") || !whole {
            offers.push(Offer::Command(first));
        } else if matches!(section, "USAGE:" | "Usage:" | "VERSION:" | "API VERSION:") {
            offers.push(Offer::Usage(body));
        }
    }
    offers
}

/// Whether a line is a heading: words that end with a colon.
fn is_heading(line: &str) -> bool {
    line.strip_suffix(':').is_some_and(|words| {
        words.starts_with(|c: char| c.is_ascii_uppercase())
            && words.chars().all(|c| c.is_ascii_alphabetic() || " ()".contains(c))
    })
}

/// The text before the tabs or blanks that separate it from the next column.
fn first_column(line: &str) -> &str {
    let end = [line.find('\t'), line.find("  ")].into_iter().flatten().min();
    line[..end.unwrap_or(line.len())].trim_end()
}

#[cfg(test)]
mod tests {
    use super::*;

    const RECORDED: &str = "NAME:\n\tget - Gets it\n\nUSAGE:\n\tetcdctl get [flags]\n\nOPTIONS:\n      --limit=0\t\tMost\n  -w, --write-out=\"simple\"\tformat\n";

    #[track_caller]
    fn check(ours: &str, expected: Result<(), &str>) {
        assert_eq!(compare(RECORDED, ours), expected.map_err(str::to_owned));
    }

    #[test]
    fn descriptions_can_differ_but_flags_and_usage_cannot() {
        check(&RECORDED.replace("Gets it", "Reads it").replace("Most", "no more than"), Ok(()));
        check(
            &RECORDED.replace("--limit=0", "--limit=1"),
            Err("missing: Flag(\"--limit=0\"); extra: Flag(\"--limit=1\")"),
        );
        check(
            &RECORDED.replace("get [flags]", "get"),
            Err("missing: Usage(\"etcdctl get [flags]\"); extra: Usage(\"etcdctl get\")"),
        );
        check(
            "",
            Err(
                "missing: Heading(\"NAME:\"), Heading(\"USAGE:\"), Usage(\"etcdctl get [flags]\"), Heading(\"OPTIONS:\"), Flag(\"--limit=0\"), Flag(\"-w, --write-out=\\\"simple\\\"\"); extra: ",
            ),
        );
    }

    #[test]
    fn a_reduced_recording_offers_the_same_as_a_complete_one() {
        let reduced = "NAME:\n\tget\n\nUSAGE:\n\tetcdctl get [flags]\n\nOPTIONS:\n      --limit=0\n  -w, --write-out=\"simple\"\n";
        assert_eq!(offers(reduced), offers(RECORDED));
        assert!(compare(reduced, &RECORDED.replace("--limit", "--most")).is_err());
    }

    #[test]
    fn grouped_commands_and_errors_are_compared() {
        let reduced = "Error: no name\nBasic Commands (Beginner):\n  run\n\nUsage:\n  kubectl\n";
        assert_eq!(compare(reduced, &reduced.replace("run", "run   Starts a pod")), Ok(()));
        assert!(compare(reduced, &reduced.replace("run", "start")).is_err());
        assert!(compare(reduced, &reduced.replace("no name", "no image")).is_err());
    }

    #[test]
    fn sections_must_be_in_the_recorded_order() {
        let swapped = "NAME:\n\tx\nUSAGE:\n\tetcdctl get [flags]\nOPTIONS:\n  -w, --write-out=\"simple\"\tf\n      --limit=0\tm\n";
        check(swapped, Err("the order differs"));
    }

    #[test]
    fn filtered_help_is_compared_by_its_first_column() {
        assert_eq!(compare("\tlease grant\t\tCreates leases\n", "\tlease grant\tMakes one\n"), Ok(()));
        assert!(compare("\tlease grant\t\tCreates leases\n", "\tlease list\tLists\n").is_err());
    }
}
