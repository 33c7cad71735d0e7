//! A track uses no term, command or kind of fault before a step has taught it. `content/README.md` has the rules.

mod choices;
mod trials;
mod vocabulary;

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::LazyLock;

use lesson::folder::{self, Content};
use lesson::site::ESSAY;
use lesson::track::{
    CHOICES, ESSENTIALS, ETCD, Outline, Page, Track, pace, parse_track, read_outlines, write_outlines,
};
use lesson::{Block, Move, Note, Target};
use protocol::decisions::COMPONENTS;
use vocabulary::{Terms, Wording, commands};

const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../content");

static CONTENT: LazyLock<Content> = LazyLock::new(|| folder::read(ROOT.as_ref()).unwrap());
static TERMS: LazyLock<Terms> =
    LazyLock::new(|| Terms::read(&std::fs::read_to_string(Path::new(ROOT).join("terms.txt")).unwrap()));

fn note(slug: &str) -> &'static Note {
    &CONTENT.notes.iter().find(|(_, note)| note.slug == slug).unwrap_or_else(|| panic!("there is no note {slug}")).1
}

fn track(slug: &str) -> Option<&'static Track> {
    CONTENT.tracks.iter().map(|(_, track)| track).find(|track| track.slug == slug)
}

/// Someone who knows only what the steps so far have taught.
#[derive(Default)]
struct Learner {
    notes: BTreeSet<String>,
    /// The notes and chapters that they have read.
    texts: Vec<&'static [Block]>,
    /// The terms that those teach.
    terms: BTreeSet<&'static str>,
    commands: BTreeSet<String>,
    /// The terms that a link has offered to explain.
    previews: BTreeSet<&'static str>,
}

impl Learner {
    /// Returns what the learner lacks, with a line for each step that is affected.
    fn follow(&mut self, followed: &Track) -> Vec<String> {
        for name in &followed.after {
            match track(name) {
                Some(earlier) => self.follow(earlier),
                None => self.read(name),
            };
        }
        let take = |page: &Page| {
            let (name, lacks) = match page {
                Page::Note(slug) => (slug, self.read(slug)),
                Page::Chapter { note, id } => (id, self.read_text(note, CONTENT.chapter(note, id).unwrap().1)),
                Page::Lab(slug) => (slug, self.solve(slug)),
                // A question needs no command, and the trials have a test of their own.
                Page::Question(slug) | Page::Trial(slug) => (slug, Vec::new()),
                Page::Link { path, .. } => {
                    (path, page.drills().map_or_else(|| self.repair(path), |names| self.practice(names)))
                }
            };
            (!lacks.is_empty()).then(|| format!("{}, {name}: {}", followed.slug, lacks.join(", ")))
        };
        followed.pages().filter_map(take).collect()
    }

    fn unknown_terms(&self, text: &str) -> BTreeSet<&'static str> {
        &TERMS.within(text) - &self.terms
    }

    fn understand(&mut self, page: Wording) -> Vec<String> {
        let (unknown, linked) = (self.unknown_terms(&page.prose), self.unknown_terms(&page.linked));
        self.previews.extend(&linked);
        let mut lacks: Vec<String> = unknown.difference(&self.previews).map(|term| format!("term {term}")).collect();
        // Beside a block with `etcdctl put`, the text may just say `put`.
        let is_short = |command: &&String| command.split_once(' ').is_some_and(|(_, verb)| page.named.contains(verb));
        self.commands.extend(page.run.iter().filter(is_short).chain(&page.named).cloned());
        lacks.extend(page.run.difference(&self.commands).map(|command| format!("command {command}")));
        // A command is only reported once.
        self.commands.extend(page.run);
        lacks
    }

    fn read(&mut self, slug: &str) -> Vec<String> {
        self.notes.insert(slug.to_owned());
        self.read_text(slug, &note(slug).body)
    }

    /// A chapter only teaches those terms of its note that it mentions.
    fn read_text(&mut self, slug: &str, text: &'static [Block]) -> Vec<String> {
        let is_taught = |term: &&str| TERMS.teachers[*term].iter().any(|note| note == slug);
        self.terms.extend(TERMS.within(&lesson::plain_text(text)).into_iter().filter(is_taught));
        self.texts.push(text);
        self.understand(Wording::of(text))
    }

    fn solve(&mut self, slug: &str) -> Vec<String> {
        let (_, lab) = CONTENT.labs.iter().find(|(_, lab)| lab.slug == slug).unwrap();
        let hints: Vec<_> = lab.hints.iter().flat_map(|group| group.hints.concat()).collect();
        let mut page = Wording::of(&[&lab.goal[..], &hints, &lab.situation].concat());
        for step in &lab.solution {
            if let Move::Commands(script) = step {
                page.run.extend(commands(script));
            }
        }
        let needed = self.unknown_terms(&Wording::of(&[&lab.goal[..], &hints].concat()).prose);
        let mut lacks: Vec<String> = needed.iter().map(|term| format!("lesson on {term}")).collect();
        lacks.extend(self.understand(page));
        lacks
    }

    /// A round of drills needs notes that mention their commands and options.
    fn practice(&self, names: &str) -> Vec<String> {
        let taught: String = self.texts.iter().map(|text| lesson::plain_text(text) + "\n").collect();
        let drills = CONTENT.drills.named(names).into_iter().map(|(_, drill)| drill);

        drills.flat_map(|drill| drill.untaught_words(&taught)).map(|word| format!("drill with {word}")).collect()
    }

    /// An incident needs the note of each fault that its address can lead to.
    fn repair(&self, path: &str) -> Vec<String> {
        let Some(choice) = path.strip_prefix("incidents") else { return Vec::new() };
        let area = choice.strip_prefix("?area=");
        let faults = CONTENT.incidents.faults.iter();
        let offered = faults.filter(|fault| area.is_none_or(|area| fault.areas.iter().any(|own| own == area)));
        let notes: BTreeSet<String> = offered.map(|fault| fault.note.clone()).collect();
        assert!(!notes.is_empty(), "{path} has no faults");
        notes.difference(&self.notes).map(|note| format!("faults of the note {note}")).collect()
    }
}

#[test]
fn no_track_uses_what_it_has_not_taught() {
    let lacks: Vec<String> = CONTENT.tracks.iter().flat_map(|(_, track)| Learner::default().follow(track)).collect();
    assert!(lacks.is_empty(), "these steps use something that no step has taught:\n{}", lacks.join("\n"));
}

#[test]
fn a_step_that_comes_too_early_is_found() {
    for (after, step, expected) in [
        ("the-shell", "note:labels-and-selectors", "term pod"),
        ("the-shell", "lab:node-labels", "command kubectl rollout"),
        ("etcdctl", "drills:leases/put-lease Leases", "drill with --lease"),
        ("applications", "lab:nobody-moves-in", "lesson on taint"),
        ("applications", "page:incidents Any incident", "faults of the note storage"),
    ] {
        let text = format!("---\ntitle: T\nsummary: S.\nafter: {after}\n---\n## One\n- {step}\n");
        let lacks = Learner::default().follow(&parse_track("tracks/1-t.md", &text).unwrap()).concat();
        assert!(lacks.contains(expected), "{step}: {lacks}");
    }
}

#[test]
fn every_term_of_the_glossary_has_a_note_that_teaches_it() {
    let letters = |term: &String| term.to_lowercase().replace([' ', '-'], "");
    let listed: BTreeSet<String> = TERMS.teachers.keys().chain(&TERMS.everyday).map(letters).collect();
    let unlisted = CONTENT.glossary.terms.keys().filter(|id| !listed.contains(&letters(id)));
    let mut wrong: Vec<String> = unlisted.map(|id| format!("{id} is missing")).collect();
    for (term, notes) in &TERMS.teachers {
        let is_silent = |slug: &&String| !TERMS.within(&lesson::plain_text(&note(slug).body)).contains(term.as_str());
        wrong.extend(notes.iter().filter(is_silent).map(|slug| format!("{slug} does not mention {term}")));
    }
    assert!(wrong.is_empty(), "terms.txt: {wrong:#?}");
}

#[test]
fn every_teaching_note_is_in_a_track() {
    let pages: Vec<&Page> = CONTENT.tracks.iter().flat_map(|(_, track)| track.pages()).collect();
    let is_inside = |note: &Note| {
        let has_chapter = |id: &String| pages.contains(&&Page::Chapter { note: note.slug.clone(), id: id.clone() });
        let has_all_chapters = !note.chapters.is_empty() && note.chapters.iter().all(|it| has_chapter(&it.id));
        has_all_chapters || pages.contains(&&Page::Note(note.slug.clone()))
    };
    let outside: Vec<&String> = CONTENT.notes.iter().filter(|(_, it)| !is_inside(it)).map(|(_, it)| &it.slug).collect();

    let references = ["what-is-simulated", "on-your-own-computer", "etcd-playground"];
    assert_eq!(outside, references, "only these references belong to no track");
}

#[test]
fn the_time_of_a_track_adds_up_its_steps() {
    let text = "---\ntitle: T\nsummary: S.\n---\n## One\n- note:etcdctl\n- page:incidents Repair\n- page:exam Exam\n";
    let minutes = pace::of_track(&CONTENT, &parse_track("tracks/1-t.md", text).unwrap());
    let note = pace::of_page(&CONTENT, &Page::Note("etcdctl".into())).unwrap();

    assert!((4..=20).contains(&note), "a short note takes {note} minutes");
    assert_eq!(minutes, note + 10, "an incident takes ten minutes, and the length of an exam is open");
}

#[test]
fn the_essentials_begin_with_the_essay_and_fit_into_an_evening() {
    let essentials = track(ESSENTIALS).unwrap();
    assert!(essentials.after.is_empty() && CONTENT.outline(essentials).items[0].path.starts_with(ESSAY));

    let minutes = pace::of_track(&CONTENT, essentials);
    assert!(minutes <= 135, "they take {minutes} minutes");
    for page in essentials.pages().filter(|page| !matches!(page, Page::Trial(_))) {
        assert!(pace::of_page(&CONTENT, page).unwrap() <= 10, "{page:?}");
    }
}

#[test]
fn the_components_fit_into_an_afternoon() {
    let minutes = pace::of_track(&CONTENT, track("architecture").unwrap());
    assert!(minutes <= 210, "they take {minutes} minutes");
}

#[test]
fn the_three_choices_come_in_any_order_and_have_all_components() {
    let choices = Vec::from_iter(CHOICES.iter().map(|slug| track(slug).unwrap()));
    for choice in &choices {
        let earlier_tracks = Vec::from_iter(choice.after.iter().filter(|name| track(name).is_some()));
        let expected: &[&str] = if choice.slug == ETCD { &[] } else { &[ESSENTIALS] };
        assert_eq!(earlier_tracks, expected, "{}", choice.slug);
    }

    for (component, name) in COMPONENTS {
        let mut stages = choices.iter().flat_map(|track| &track.stages);
        assert!(stages.any(|stage| stage.part == Some(component)), "nothing lights up {name}");
    }
}

#[test]
fn the_track_on_etcd_needs_kubernetes_only_from_the_essay_on() {
    let etcd = track(ETCD).unwrap();
    assert_eq!(CONTENT.outline(etcd).items[0].path, "notes/how-etcd-works");

    let essay = Page::Note(ESSAY.trim_start_matches("notes/").into());
    for page in etcd.pages().take_while(|page| **page != essay) {
        let setup = match page {
            Page::Note(slug) | Page::Chapter { note: slug, .. } => note(slug).setup.as_ref().unwrap(),
            Page::Lab(slug) => &CONTENT.labs.iter().find(|(_, lab)| lab.slug == *slug).unwrap().1.lab_setup,
            _ => continue,
        };
        assert!(setup.kubernetes.is_none_or(|nodes| nodes.is_plain()), "{page:?}");
    }
}

#[test]
fn every_lab_on_etcd_is_in_its_track_or_linked_from_one_of_its_notes() {
    let mut reached = Vec::new();
    for page in track(ETCD).unwrap().pages() {
        match page {
            Page::Lab(slug) => reached.push(Target::Lab(slug.clone())),
            Page::Note(slug) | Page::Chapter { note: slug, .. } => {
                reached.extend(note(slug).references.iter().map(|reference| reference.target.clone()));
            }
            _ => {}
        }
    }

    let labs = CONTENT.labs.iter().map(|(_, lab)| lab);
    let on_etcd = labs.filter(|lab| lab.section.starts_with("etcd") || lab.slug == "scratch-etcd");
    let missing =
        Vec::from_iter(on_etcd.map(|lab| &lab.slug).filter(|slug| !reached.contains(&Target::Lab((*slug).clone()))));
    assert!(missing.is_empty(), "{missing:?}");
}

#[test]
fn an_outline_can_be_read_again() {
    let outlines: Vec<Outline> = CONTENT.tracks.iter().map(|(_, track)| CONTENT.outline(track)).collect();
    assert_eq!(read_outlines(&write_outlines(&outlines)), Some(outlines));
    assert_eq!(read_outlines("<!doctype html>"), None);
}
