//! In every step whose solution writes a file, the reader's own version of it survives **Do it for me**.
//!
//! `KUBARIUM_NOTES=pods,jobs` chooses other notes, and `KUBARIUM_ALL=1` takes all.

use super::curious::is_chosen;
use super::*;
use crate::sharing::{drop_files, give_files};
use protocol::files::{FileAnswer, FileQuery};
use protocol::record::Effect;
use sim::Random;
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

/// The steps in each chapter of [`note_about_one_file`].
const STEPS_IN_CHAPTER: usize = 4;

/// A note in three chapters, whose solutions replace `app.yaml` and edit it in turn.
fn note_about_one_file() -> Note {
    let mut text = "---\ntitle: Sample\nsummary: S.\nsection: A\nlayout: chapters\n---\n".to_owned();
    for step in 0..3 * STEPS_IN_CHAPTER {
        if step % STEPS_IN_CHAPTER == 0 {
            text += &format!("## c{step}\n");
        }
        let solution = match step % 2 {
            0 => format!("--- do\necho '{{kind: Pod, metadata: {{name: web}}, step: s{step}x}}' > app.yaml"),
            _ => format!("--- edit app.yaml Pod/web\nstep: s{step}x\n--- solution\ncat app.yaml"),
        };
        text += &format!("```step s{step}\nWrite\n{solution}\n--- check\ngrep -q s{step}x app.yaml\n```\n");
    }
    lesson::parse_note("sample.md", &text).unwrap()
}

/// The comments with which the reader has marked the versions in the home directory.
fn versions_at_home(reader: &Reader) -> BTreeSet<String> {
    let query = FileQuery::Own { submissions: Vec::new(), paths: vec!["/root".to_owned()] };
    let FileAnswer::Own(own) = reader.tab.ask(&query) else { panic!("the world has no files") };
    let texts = own.files.iter().map(|file| String::from_utf8_lossy(&file.content.0).into_owned());
    texts.filter_map(|text| Some(text.split_once("# mine ")?.1.trim().to_owned())).collect()
}

#[test]
fn no_version_is_lost_in_a_mix_of_drops_edits_undo_solutions_and_turns() {
    const MANIFEST: &str = "{kind: Pod, metadata: {name: web}}";
    let seeds = if std::env::var_os("KUBARIUM_ALL").is_some() { 40 } else { 4 };

    for seed in 0..seeds {
        let mut random = Random::new(seed);
        let mut reader = Reader::at_chapter(Browser::start(), &note_about_one_file(), 0);
        reader.goes_on = false;
        let mut chapter = 0;
        let mut left_in_chapter = BTreeMap::new();
        let mut history = Vec::new();

        for turn in 0..40 {
            let mine = format!("{MANIFEST} # mine {turn}");
            let mut expected = versions_at_home(&reader);
            let action =
                ["type", "type", "save", "drop", "drop", "undo", "solve", "solve", "turn"][random.below(9) as usize];
            history.push(action);

            match action {
                // You may overwrite your own versions.
                "type" => {
                    reader.enter(&format!("echo '{mine}' > app.yaml"));
                    expected = BTreeSet::from([turn.to_string()]);
                }
                "save" => {
                    give_files(&reader.tab, &[("/root/app.yaml", &mine)]);
                    expected = BTreeSet::from([turn.to_string()]);
                }
                "drop" => drop_files(&reader.tab, &[("app.yaml", &format!("{MANIFEST} # dropped {turn}"))]),
                "undo" => {
                    let deed = reader.tab.core().latest_change();
                    deed.iter().for_each(|deed| reader.tab.act(|core| core.take_back(deed)));
                }
                "solve" => {
                    let status = reader.status();
                    if status.done[status.current] && !(status.current + 1).is_multiple_of(STEPS_IN_CHAPTER) {
                        reader.click(Request::Next);
                    }
                    reader.request(Request::Solve);
                }
                _ => {
                    left_in_chapter.insert(chapter, expected.clone());
                    chapter = (chapter + 1 + random.below(2) as usize) % 3;
                    reader.turn(Some(chapter));
                    // A chapter in which you have worked continues as you left it.
                    if reader.tab.core().is_touched() {
                        expected = left_in_chapter[&chapter].clone();
                    }
                }
            }
            reader.until(|reader| reader.tab.phase() == Phase::Ready);
            reader.pause(1);

            let found = versions_at_home(&reader);
            assert!(expected.is_subset(&found), "seed {seed}: {found:?} lacks some of {expected:?} after {history:?}");
        }
    }
}
