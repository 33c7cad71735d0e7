//! The started and solved labs: stored in the browser, and exported as a file.

pub mod record;

use crate::base::{
    reactive::RwSignal,
    route::{Route, is_slug},
    storage,
};
use record::Record;

const KEY: &str = "kubarium.progress";
/// The first line of a progress file.
const HEAD: &str = "kubarium-progress 1";
/// The maximum size of a progress file. It has a short line for each lab, so real ones are much smaller.
pub const BYTES_MAX: usize = 64 << 10;

/// The name of a lab, and whether it was solved.
pub type Entry = (String, bool);

/// The track that the learner follows.
#[derive(Clone, PartialEq)]
pub struct Trail {
    pub slug: String,
    pub title: String,
    /// The page and the title of each step, and whether it is finished.
    pub steps: Vec<(Route, String, bool)>,
}

/// The learner's progress; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Progress {
    pub labs: RwSignal<Vec<Entry>>,
    /// Whether the browser could store it.
    pub kept: RwSignal<bool>,
    /// Known once a note or a lab has been opened.
    pub trail: RwSignal<Option<Trail>>,
}

impl Progress {
    /// Reads the stored progress; empty if it is invalid.
    pub fn restore() -> Self {
        let labs = RwSignal::new(stored());
        if let Some(window) = crate::base::dom::window() {
            // Another tab has written something.
            crate::base::dom::listen(&window, "storage", move |_: web_sys::Event| {
                let news = stored();
                if labs.with_untracked(|labs| *labs != news) {
                    labs.update(|labs| merge(labs, &news));
                }
            });
        }
        Self { labs, kept: RwSignal::new(true), trail: RwSignal::new(None) }
    }

    /// Whether a lab was solved; `None` if it was never started.
    pub fn of(self, lab: &str) -> Option<bool> {
        self.labs.with(|labs| labs.iter().find(|(name, _)| name == lab).map(|(_, solved)| *solved))
    }

    /// Records that a lab was started or solved. A solved lab stays solved.
    pub fn note(self, lab: &str, solved: bool) {
        self.merge(&[(lab.to_owned(), solved)]);
    }

    /// Formats the progress as a file: the labs, and then the tracks and quizzes.
    pub fn to_text(self) -> String {
        self.labs.with(|labs| write(labs)) + &Record::read().to_text()
    }

    /// Merges the progress in a file, and returns the number of labs in it.
    ///
    /// # Errors
    /// If the text is not a valid progress file.
    pub fn import(self, text: &str) -> Result<usize, String> {
        let (labs, learning) = text.split_once(record::HEAD).unwrap_or((text, ""));
        let read = parse(labs)?;
        if !learning.is_empty() {
            Record::change(|record| record.merge(learning));
        }
        self.merge(&read);
        Ok(read.len())
    }

    fn merge(self, news: &[Entry]) {
        // Another tab may have written since this one has read.
        self.labs.update(|labs| merge(labs, &[&stored(), news].concat()));
        let kept = storage::write(KEY, &self.labs.with_untracked(|labs| write(labs)));
        self.kept.set(kept);
    }
}

fn stored() -> Vec<Entry> {
    storage::read(KEY).and_then(|text| parse(&text).ok()).unwrap_or_default()
}

fn merge(labs: &mut Vec<Entry>, news: &[Entry]) {
    for (name, solved) in news {
        match labs.iter_mut().find(|(known, _)| known == name) {
            Some((_, known)) => *known |= solved,
            None => labs.push((name.clone(), *solved)),
        }
    }
}

fn write(labs: &[Entry]) -> String {
    let mut text = format!("{HEAD}\n");
    for (name, solved) in labs {
        text.push_str(if *solved { "solved " } else { "started " });
        text.push_str(name);
        text.push('\n');
    }
    text
}

/// Parses a progress file, which is untrusted input.
fn parse(text: &str) -> Result<Vec<Entry>, String> {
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
        merge(&mut labs, &[entry]);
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
