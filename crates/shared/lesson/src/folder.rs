//! Reads the whole content folder, and runs the checks that need more than one file. For build scripts and tests; the
//! browser never sees a folder.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::fs;
use std::path::Path;

use crate::block::{Block, Reference, Run, Target};
use crate::component::{Components, parse_components};
use crate::drill::{Drills, parse_deck};
use crate::error::ParseError;
use crate::exam::{Pool, parse_task};
use crate::glossary::{Glossary, parse_glossary};
use crate::incident::{self, Stock};
use crate::index::Index;
use crate::lab::{Lab, parse_lab};
use crate::moved;
use crate::note::{Note, is_lesson, parse_note};
use crate::question::{Questions, parse_question};
use crate::search::{self, Passage};
use crate::tour::{Tour, parse_tour};
use crate::track::{Page, Track, parse_track};
use crate::trial::file::{OWN_TASKS, Sources, own_task};
use crate::trial::{self, Trial};

const DRILL_CORE: &str = "drills/core.txt";
/// The table of moved content.
const MOVED: &str = "moved.txt";

/// All parsed files under `content/`. Pages have their path relative to it, with forward slashes.
pub struct Content {
    pub notes: Vec<(String, Note)>,
    pub labs: Vec<(String, Lab)>,
    /// The tasks of the mock exam.
    pub pool: Pool,
    /// What incidents are drawn from.
    pub incidents: Stock,
    pub drills: Drills,
    pub questions: Questions,
    pub tour: Tour,
    pub glossary: Glossary,
    pub components: Components,
    pub tracks: Vec<(String, Track)>,
    /// In the order of their tracks.
    pub trials: Vec<Trial>,
}

/// A mistake in a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// The path relative to the content folder.
    pub file: String,
    pub error: ParseError,
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}: {}", self.file, self.error.line, self.error.what)
    }
}

/// Reads and parses the folder: `notes/**/*.md`, `labs/**/*.md`, `tour.md`, `glossary.md`, `components.md`, and
/// `moved.txt`, `tracks/`, `trials/`, `drills/`, `questions/` and `exam/` if they exist.
///
/// # Errors
/// All files that cannot be read or parsed.
pub fn read(root: &Path) -> Result<Content, Vec<Problem>> {
    let mut problems = Vec::new();
    let mut notes = parse_all(root, lessons(root), parse_note, &mut problems);
    // A note that cannot be parsed would also be reported as missing.
    if problems.is_empty() && root.join(MOVED).exists() {
        single(root, MOVED, |text| moved::check::apply(text, &mut notes), &mut problems);
    }
    let mut labs = pages(root, "labs", parse_lab, &mut problems);
    for (path, lab) in &mut labs {
        let Some(name) = &lab.data else { continue };
        match read_text(&root.join(format!("labs/data/{name}.txt"))) {
            Ok(recorded) => lab.load(&recorded),
            Err(error) => {
                let what = format!("`data` names labs/data/{name}.txt, which cannot be read: {error}");
                problems.push(Problem { file: path.clone(), error: ParseError::new(1, what) });
            }
        }
    }
    for at in 0..labs.len() {
        let (earlier, [(path, lab), ..]) = labs.split_at_mut(at) else { continue };
        let Some(name) = &lab.after else { continue };
        let found = earlier
            .iter()
            .find(|(_, other)| other.slug == *name)
            .ok_or_else(|| format!("`after` names {name}, which is not an earlier lab"));
        if let Err(what) = found.and_then(|(_, other)| lab.continue_from(other)) {
            problems.push(Problem { file: path.clone(), error: ParseError::new(1, what) });
        }
    }
    let tasks: Vec<_> = pages(root, "exam", parse_task, &mut problems).into_iter().map(|(_, task)| task).collect();
    let pool = Pool { common: read_text(&root.join("exam/common.sh")).unwrap_or_default(), tasks };
    let incidents = incidents(root, &mut problems);
    let decks = pages(root, "drills", parse_deck, &mut problems).into_iter().map(|(_, deck)| deck).collect();
    let mut drills = Drills {
        common: read_text(&root.join("drills/common.sh")).unwrap_or_default(),
        decks,
        core: optional_list(root, DRILL_CORE),
        blanket_answers: optional_list(root, "drills/blanket.txt"),
    };
    crate::syllabus::build::tie(&mut drills, &notes);
    let questions = questions(root, &mut problems);
    let tour = single(root, "tour.md", parse_tour, &mut problems);
    let glossary = single(root, "glossary.md", parse_glossary, &mut problems);
    let components = single(root, "components.md", parse_components, &mut problems);
    let tracks = pages(root, "tracks", parse_track, &mut problems);
    let own_tasks = pages(root, OWN_TASKS, own_task, &mut problems);
    let sources =
        Sources { exam: &pool, incidents: &incidents, questions: &questions, own_tasks: &own_tasks, tracks: &tracks };
    // A task or a track that cannot be parsed would also be reported as missing.
    let trials = if problems.is_empty() { trials(root, &tracks, &sources, &mut problems) } else { Vec::new() };
    match (tour, glossary, components) {
        (Some(tour), Some(glossary), Some(components)) if problems.is_empty() => {
            Ok(Content { notes, labs, pool, incidents, drills, questions, tour, glossary, components, tracks, trials })
        }
        _ => Err(problems),
    }
}

/// The paths of the lessons in `notes/`. The build shows its other files as [your own notes](is_lesson).
pub fn lessons(root: &Path) -> Vec<String> {
    let mut paths = Vec::new();
    list(root, "notes", &mut paths, 0);
    // A file that cannot be read stays in the list, so that the parser reports it.
    paths.retain(|path| fs::read(root.join(path)).map_or(true, |bytes| is_lesson(&String::from_utf8_lossy(&bytes))));
    paths
}

/// The files in `questions/`, if it exists.
fn questions(root: &Path, problems: &mut Vec<Problem>) -> Questions {
    let (paths, questions): (Vec<_>, _) = pages(root, "questions", parse_question, problems).into_iter().unzip();
    Questions::new(questions).unwrap_or_else(|(position, what)| {
        problems.push(Problem { file: paths[position].clone(), error: ParseError::new(1, what) });
        Questions::default()
    })
}

/// The files in `incidents/`, if it exists.
fn incidents(root: &Path, problems: &mut Vec<Problem>) -> Stock {
    fn all<T>(pages: Vec<(String, T)>) -> Vec<T> {
        pages.into_iter().map(|(_, page)| page).collect()
    }
    if !root.join("incidents").exists() {
        return Stock::default();
    }
    let applications = all(pages(root, "incidents/applications", incident::files::application, problems));
    let (mut stock, mut paths) = (Stock { applications, ..Stock::default() }, Vec::new());
    list(root, "incidents/shapes", &mut paths, 0);
    paths.sort();
    let shapes = paths.iter().filter_map(|path| path.strip_prefix("incidents/shapes/")?.strip_suffix("/system.md"));
    for shape in std::iter::once("").chain(shapes) {
        use incident::files::{distraction, fault, folder, system};
        let within = |name: &str| format!("{}/{name}", folder(shape));
        let Some(own) = single(root, &within("system.md"), |text| system(shape, text), problems) else { continue };
        let distractions = pages(root, &within("distractions"), |path, text| distraction(&own, path, text), problems);
        stock.distractions.extend(all(distractions));
        for (file, new) in pages(root, &within("faults"), |path, text| fault(&own, path, text), problems) {
            if stock.faults.iter().any(|other| other.slug == new.slug) {
                problems.push(Problem { file, error: ParseError::new(1, "another fault has the same name") });
            }
            stock.faults.push(new);
        }
        stock.systems.push(own);
    }
    stock
}

/// The files in `trials/`, each of which has the name of its track.
fn trials(root: &Path, tracks: &[(String, Track)], sources: &Sources<'_>, problems: &mut Vec<Problem>) -> Vec<Trial> {
    let mut paths = Vec::new();
    list(root, trial::FOLDER.trim_end_matches('/'), &mut paths, 0);
    paths.retain(|path| !path.starts_with(OWN_TASKS));

    let mut trials = Vec::new();
    for (_, track) in tracks {
        let Some(at) = paths.iter().position(|path| *path == trial::file::path(&track.slug)) else { continue };
        trials.extend(single(root, &paths.remove(at), |text| trial::file::trial(track, sources, text), problems));
    }

    problems
        .extend(paths.into_iter().map(|file| Problem { file, error: ParseError::new(1, "no track has this name") }));
    trials
}

impl Content {
    /// The data that the first load needs.
    pub fn index(&self) -> Index {
        let tracks = self.tracks.iter().map(|(_, track)| track.entry()).collect();
        Index { tracks, ..Index::new(&self.notes, &self.labs) }
    }

    /// The run blocks of the tour and of all notes in reading order, each with the path of its file.
    pub fn runs(&self) -> Vec<(&str, &Run)> {
        let mut notes: Vec<&(String, Note)> = self.notes.iter().collect();
        notes.sort_by_key(|(_, note)| note.order);
        let tour = self.tour.runs().into_iter().map(|run| ("tour.md", run));
        tour.chain(
            notes
                .into_iter()
                .flat_map(|(path, note)| note.runs_and_proofs().into_iter().map(|run| (path.as_str(), run))),
        )
        .collect()
    }

    /// The text of all pages in reading order and of the glossary, for search.
    pub fn passages(&self) -> Vec<Passage> {
        let mut notes: Vec<&Note> = self.notes.iter().map(|(_, note)| note).collect();
        notes.sort_by_key(|note| note.order);
        let mut labs: Vec<&Lab> = self.labs.iter().map(|(_, lab)| lab).collect();
        labs.sort_by_key(|lab| lab.order);
        let mut all: Vec<Passage> = crate::site::PAGES.iter().map(search::of_page).collect();
        all.extend(self.tracks.iter().map(|(_, track)| search::of_track(track)));
        all.extend(notes.into_iter().flat_map(|note| search::of_note(note, &self.components)));
        all.extend(labs.into_iter().map(search::of_lab));
        all.extend(self.drills.decks.iter().map(search::of_deck));
        all.extend(search::of_terms(&self.glossary));
        all
    }

    /// Mistakes across files: broken links and duplicate addresses, plus every warning.
    pub fn check(&self) -> Vec<Problem> {
        let mut checker = Checker { content: self, headings: BTreeMap::new(), problems: Vec::new() };
        checker.unique_slugs();
        for (_, note) in &self.notes {
            let ids = note.headings().into_iter().map(|(id, _)| id).collect();
            checker.headings.insert(&note.slug, ids);
        }
        for (path, note) in &self.notes {
            checker.references(path, Some(&note.slug), &note.references);
            checker.warnings(path, &note.warnings);
            checker.focus(path, 1, &note.focus);
            checker.focus(path, 1, &note.framing.show);
            for section in &note.sections {
                checker.focus(path, 1, &section.focus);
                for id in &section.parts {
                    checker.references(path, None, &[Reference { line: 1, target: Target::Component(id.clone()) }]);
                }
            }
            for step in note.steps() {
                checker.focus(path, step.line, &step.drawn_words(&step.focus, 0));
                checker.focus(path, step.line, &step.drawn_words(&step.framing.show, 0));
            }
            note.scenes().iter().for_each(|scene| checker.focus(path, scene.line, &scene.focus));
        }
        for (path, lab) in &self.labs {
            checker.references(path, None, &lab.references);
            checker.warnings(path, &lab.warnings);

            let values = crate::exam::Values::of_lab(&lab.placeholders, None);
            let words: Vec<String> = lab.focus.iter().chain(&lab.framing.show).map(|word| values.fill(word)).collect();
            checker.focus(path, 1, &words);
        }
        for task in &self.pool.tasks {
            let note = Reference { line: 1, target: Target::Note { slug: task.note.clone(), heading: None } };
            checker.references(&format!("exam/{}.md", task.slug), None, &[note]);
        }
        for fault in &self.incidents.faults {
            let note = Reference { line: 1, target: Target::Note { slug: fault.note.clone(), heading: None } };
            checker.references(
                &format!("{}/faults/{}.md", incident::files::folder(&fault.shape), fault.slug),
                None,
                &[note],
            );
        }
        let mut drill_ids = BTreeSet::new();
        for (_, drill) in self.drills.all() {
            if !drill_ids.insert(&drill.id) {
                checker.problem(&format!("drills/{}", drill.id), 1, "another drill has the same id".into());
            }
            let note =
                |slug: &String| Reference { line: 1, target: Target::Note { slug: slug.clone(), heading: None } };
            checker.references(
                &format!("drills/{}", drill.id),
                None,
                &drill.notes.iter().map(note).collect::<Vec<_>>(),
            );
        }
        for id in self.drills.core.iter().filter(|id| self.drills.all().all(|(_, drill)| drill.id != **id)) {
            checker.problem(DRILL_CORE, 1, format!("there is no drill `{id}`"));
        }
        checker.references("tour.md", None, &self.tour.references);
        checker.warnings("tour.md", &self.tour.warnings);
        checker.references("components.md", None, &self.components.references);
        for (path, track) in &self.tracks {
            checker.references(path, None, &track.references());
            for (line, page) in track.stages.iter().flat_map(|stage| &stage.pages) {
                if matches!(page, Page::Chapter { .. } | Page::Question(_) | Page::Trial(_))
                    && self.title_of(page).is_none()
                {
                    checker.problem(path, *line, "there is no such chapter, question or trial".into());
                }
                let names = page.drills().into_iter().flat_map(|names| names.split(','));
                for name in names.filter(|name| self.drills.named(name).is_empty()) {
                    checker.problem(path, *line, format!("there is no tool, deck or drill `{name}`"));
                }
            }
        }
        checker.questions();
        checker.components();
        checker.problems
    }
}

/// The lines of a file that need not exist, without comments and empty lines.
fn optional_list(root: &Path, file: &str) -> Vec<String> {
    let text = read_text(&root.join(file)).unwrap_or_default();
    text.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with('#')).map(str::to_owned).collect()
}

struct Checker<'a> {
    content: &'a Content,
    headings: BTreeMap<&'a str, BTreeSet<String>>,
    problems: Vec<Problem>,
}

impl Checker<'_> {
    fn problem(&mut self, file: &str, line: u32, what: String) {
        self.problems.push(Problem { file: file.to_string(), error: ParseError::new(line, what) });
    }

    fn unique_slugs(&mut self) {
        let notes = self.content.notes.iter().map(|(path, note)| (path, &note.slug));
        let labs = self.content.labs.iter().map(|(path, lab)| (path, &lab.slug));
        for pages in [notes.collect::<Vec<_>>(), labs.collect()] {
            let mut seen = BTreeMap::new();
            for (path, slug) in pages {
                if let Some(first) = seen.insert(slug, path) {
                    self.problem(path, 1, format!("the address `{slug}` is already taken by {first}"));
                }
            }
        }
    }

    fn references(&mut self, file: &str, own: Option<&str>, references: &[Reference]) {
        for Reference { line, target } in references {
            let lost = match target {
                Target::Term(id) if !self.content.glossary.terms.contains_key(id) => {
                    format!("the glossary has no `{id}`")
                }
                Target::Component(id) if !self.content.components.components.contains_key(id) => {
                    format!("the diagram has no component `{id}`")
                }
                Target::Note { slug, heading } => match (self.headings.get(slug.as_str()), heading) {
                    (None, _) => format!("there is no note `{slug}`"),
                    (Some(ids), Some(heading)) if !ids.contains(heading) => {
                        format!("the note `{slug}` has no heading `{heading}`")
                    }
                    _ => continue,
                },
                Target::Lab(slug) if !self.content.labs.iter().any(|(_, lab)| &lab.slug == slug) => {
                    format!("there is no lab `{slug}`")
                }
                Target::Heading(id) => match own.and_then(|own| self.headings.get(own)) {
                    Some(ids) if ids.contains(id) => continue,
                    _ => format!("this page has no heading `{id}`"),
                },
                _ => continue,
            };
            self.problem(file, *line, lost);
        }
    }

    fn warnings(&mut self, file: &str, warnings: &[ParseError]) {
        for warning in warnings {
            self.problem(file, warning.line, warning.what.clone());
        }
    }

    fn focus(&mut self, file: &str, line: u32, focus: &[String]) {
        for id in focus {
            if !crate::spotlight::focus::is_valid(id, |id| self.content.components.components.contains_key(id)) {
                self.problem(file, line, format!("`show` or `focus` names `{id}`, which the diagram does not have"));
            }
        }
    }

    fn questions(&mut self) {
        let Content { notes, questions, .. } = self.content;
        for question in &questions.all {
            let target = Target::Note { slug: question.note.clone(), heading: None };
            self.references(&question.path(), None, &[Reference { line: 1, target }]);
        }

        for (path, note) in notes {
            for block in &note.body {
                if let Block::Question { name, line } = block
                    && questions.get(name).is_none()
                {
                    self.problem(path, *line, format!("there is no question `{name}`"));
                }
            }
        }
    }

    fn components(&mut self) {
        for (id, component) in &self.content.components.components {
            if !self.headings.contains_key(component.note.as_str()) {
                self.problem(
                    "components.md",
                    1,
                    format!("`{id}` leads to the note `{}`: no such note", component.note),
                );
            }
            if !self.content.components.components.contains_key(&component.family) {
                self.problem("components.md", 1, format!("`{id}` is of the unknown family `{}`", component.family));
            }
        }
    }
}

fn pages<T>(
    root: &Path,
    folder: &str,
    parse: impl Fn(&str, &str) -> Result<T, ParseError>,
    problems: &mut Vec<Problem>,
) -> Vec<(String, T)> {
    let mut paths = Vec::new();
    list(root, folder, &mut paths, 0);
    parse_all(root, paths, parse, problems)
}

fn parse_all<T>(
    root: &Path,
    mut paths: Vec<String>,
    parse: impl Fn(&str, &str) -> Result<T, ParseError>,
    problems: &mut Vec<Problem>,
) -> Vec<(String, T)> {
    paths.sort();
    let mut out = Vec::new();
    for path in paths {
        if let Some(page) = single(root, &path, |text| parse(&path, text), problems) {
            out.push((path, page));
        }
    }
    out
}

/// Lists the Markdown files under `folder`, up to a few levels deep. Empty if the folder does not exist.
fn list(root: &Path, folder: &str, out: &mut Vec<String>, depth: u32) {
    let Ok(entries) = fs::read_dir(root.join(folder)) else { return };
    for entry in entries.flatten() {
        let name = entry.file_name().to_string_lossy().into_owned();
        if name.starts_with('.') {
            continue;
        }
        let path = format!("{folder}/{name}");
        if entry.path().is_dir() && depth < 3 {
            list(root, &path, out, depth + 1);
        } else if name.ends_with(".md") {
            out.push(path);
        }
    }
}

/// Reads a file of content with any line ends.
///
/// # Errors
/// If it cannot be read, or is not UTF-8.
pub fn read_text(path: &Path) -> std::io::Result<String> {
    fs::read_to_string(path).map(|text| crate::unix_text(&text))
}

fn single<T>(
    root: &Path,
    path: &str,
    parse: impl FnOnce(&str) -> Result<T, ParseError>,
    problems: &mut Vec<Problem>,
) -> Option<T> {
    let result = match read_text(&root.join(path)) {
        Ok(text) => parse(&text),
        Err(error) => Err(ParseError::new(1, format!("cannot be read: {error}"))),
    };
    result.map_err(|error| problems.push(Problem { file: path.to_string(), error })).ok()
}
