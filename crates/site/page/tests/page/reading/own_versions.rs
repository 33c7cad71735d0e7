//! In every step whose solution writes a file, the reader's own version of it survives **Do it for me**.
//!
//! `KUBARIUM_NOTES=pods,jobs` chooses other notes, and `KUBARIUM_ALL=1` takes all.

use super::curious::is_chosen;
use super::*;
use protocol::record::Effect;
use std::collections::{BTreeMap, BTreeSet};

/// The files that the solution of each step changes, by the step's index.
type Written = BTreeMap<usize, BTreeSet<String>>;

/// Calls a function at each step, which has to finish it.
fn at_each_step(note: &Note, mut act: impl FnMut(&mut Reader, usize)) {
    let mut reader = Reader::at_beginning(Browser::start(), note);
    for index in 0..note.steps().len() {
        if let Some(chapter) = note.chapters.iter().position(|chapter| chapter.steps.start == index) {
            reader.turn(Some(chapter));
        }
        act(&mut reader, index);
        reader.click(Request::Next);
    }
}

fn files_of_solutions(note: &Note) -> Written {
    let mut written = Written::new();
    at_each_step(note, |reader, index| {
        let first = reader.tab.core().session().log.len();
        reader.request(Request::Solve);

        let core = reader.tab.core();
        for line in (first..core.session().log.len()).flat_map(|input| core.changes_of(input)) {
            for effect in &line.effects {
                if let Effect::File { path, .. } = effect {
                    written.entry(index).or_default().insert(path.clone());
                }
            }
        }
    });
    written
}

/// Whether the step's solution leaves the reader's version of a file in its place or in `~/earlier`. `None` if the
/// console's machine has no place for that file.
fn survives(note: &Note, step: usize, path: &str) -> Option<bool> {
    let mut reader = Reader::at_beginning(Browser::start(), note);
    if let Some(chapter) = note.chapters.iter().position(|chapter| chapter.steps.contains(&step)) {
        reader.turn(Some(chapter));
    }
    if reader.status().current != step {
        reader.request(Request::GoTo(step));
    }

    reader.enter(&format!("echo '# my version' >> '{path}' && echo is''written"));
    if !reader.console.contains("iswritten") {
        return None;
    }
    reader.click(Request::Solve);
    reader.pause(60);

    reader.tab.act(Core::open_terminal);
    reader.enter(&format!("grep -rqs '# my version' '{path}' ~/earlier && echo is''kept"));
    Some(reader.console.contains("iskept"))
}

#[test]
fn your_version_of_the_file_of_a_step_survives() {
    let content = lesson::folder::read("../../../content".as_ref()).unwrap();
    let mut tried = 0;
    let mut lost = Vec::new();

    for (_, note) in content.notes.iter().filter(|(_, note)| is_chosen(&note.slug, note.slug == "yaml")) {
        if note.steps().is_empty() {
            continue;
        }

        for (step, paths) in files_of_solutions(note) {
            // The first one that is a file on this machine stands for the others.
            let Some((path, is_kept)) = paths.iter().find_map(|path| Some((path, survives(note, step, path)?))) else {
                continue;
            };
            tried += 1;
            if !is_kept {
                lost.push(format!("{}#{}: {path}", note.slug, note.steps()[step].task.id));
            }
        }
    }

    println!("{tried} steps write a file");
    assert!(tried > 0 && lost.is_empty(), "{lost:#?}");
}
