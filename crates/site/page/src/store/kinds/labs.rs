//! The started and solved labs.

use crate::route::is_slug;

/// The first line of a progress file.
pub const HEAD: &str = "kubarium-progress 1";
/// The maximum size of a progress file. It has a short line for each lab, so real ones are much smaller.
const BYTES_MAX: usize = 64 << 10;

/// The name of a lab, and whether it was solved.
pub type Entry = (String, bool);

/// A solved lab stays solved.
pub fn add(labs: &mut Vec<Entry>, news: &[Entry]) {
    for (name, solved) in news {
        match labs.iter_mut().find(|(known, _)| known == name) {
            Some((_, known)) => *known |= solved,
            None => labs.push((name.clone(), *solved)),
        }
    }
}

pub(super) fn merge(ours: &str, theirs: &str) -> Result<String, String> {
    let mut labs = parse(ours).unwrap_or_default();
    add(&mut labs, &parse(theirs)?);
    let text = write(&labs);
    // A record beyond the limit could not be read again.
    parse(&text).map(|_| text)
}

/// The record, which is also the beginning of a progress file.
pub fn write(labs: &[Entry]) -> String {
    let mut text = format!("{HEAD}\n");
    for (name, solved) in labs {
        text.push_str(if *solved { "solved " } else { "started " });
        text.push_str(name);
        text.push('\n');
    }
    text
}

/// Parses a progress file, which is untrusted input.
pub fn parse(text: &str) -> Result<Vec<Entry>, String> {
    if text.len() > BYTES_MAX {
        return Err(format!("it is larger than {} kB", BYTES_MAX >> 10));
    }
    let mut lines = text.lines().map(str::trim).enumerate().filter(|(_, line)| !line.is_empty());
    if lines.next().is_none_or(|(_, head)| head != HEAD) {
        return Err("it is not a progress file from this site".to_owned());
    }
    let mut labs = Vec::new();
    for (at, line) in lines {
        let entry = match line.split_once(' ') {
            Some((state @ ("solved" | "started"), name)) if is_slug(name) => (name.to_owned(), state == "solved"),
            _ => return Err(format!("line {} is not about a lab", at + 1)),
        };
        add(&mut labs, &[entry]);
    }
    Ok(labs)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(text: &str, expected: Result<&[(&str, bool)], &str>) {
        let found = parse(text);
        match expected {
            Ok(labs) => {
                let labs: Vec<Entry> = labs.iter().map(|(name, solved)| ((*name).to_owned(), *solved)).collect();
                assert_eq!(found, Ok(labs), "{text:?}");
            }
            Err(part) => assert!(found.as_ref().is_err_and(|error| error.contains(part)), "{found:?} for {text:?}"),
        }
    }

    #[test]
    fn the_exported_file_lists_started_and_solved_labs() {
        check("kubarium-progress 1\n", Ok(&[]));
        check("kubarium-progress 1\r\nsolved a\r\nstarted b-2\r\n", Ok(&[("a", true), ("b-2", false)]));
        check("kubarium-progress 1\nsolved a\nstarted a\n", Ok(&[("a", true)]));
    }

    #[test]
    fn other_files_are_rejected_with_a_reason() {
        check("", Err("not a progress file"));
        check("\u{0}\u{1}PNG", Err("not a progress file"));
        check("kubarium-progress 2\n", Err("not a progress file"));
        check("kubarium-progress 1\nsolved a\nsolved <b>\n", Err("line 3"));
        check("kubarium-progress 1\nlost a\n", Err("line 2"));
        check(&format!("kubarium-progress 1\n{}", "solved a\n".repeat(10_000)), Err("larger than 64 kB"));
    }

    #[test]
    fn exported_progress_can_be_imported() {
        let labs = vec![("first-steps".to_owned(), true), ("watch".to_owned(), false)];
        assert_eq!(parse(&write(&labs)), Ok(labs));
    }
}
