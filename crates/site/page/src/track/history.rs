//! How well the learner knows each page of the course, from all of their records.

use super::{etcd_way, page_of};
use crate::exam::best_restore;
use crate::store::kinds::learning::{self, Level};
use crate::store::kinds::{drills, exams, incidents, labs};
use crate::store::{Kind, Records};
use lesson::chapter::Chapter;
use lesson::moved::{CHAPTER, SCENE};
use lesson::site::ESSAY;
use lesson::syllabus::{NoteEntry, StepEntry, Syllabus};
use lesson::track::{Item, ItemKind, Outline, read_outlines};
use protocol::decisions::Component;

/// The track that used to have the drills and the incident that are now on the path.
const FORMER_TRACK: &str = "from-zero";
/// How many steps and questions about a component you have to do alone. One can be a guess.
const PROOFS_OF_A_PART: usize = 2;
/// How many commands a first round of drills asks for.
const FIRST_ROUND: usize = 6;

/// What the site knows about the content, without its texts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Course {
    pub tracks: Vec<Outline>,
    pub syllabus: Syllabus,
}

impl Course {
    /// Reads the two files of the build; `None` if they are other files.
    pub fn read(tracks: &str, syllabus: &str) -> Option<Self> {
        Some(Self { tracks: read_outlines(tracks)?, syllabus: Syllabus::from_text(syllabus)? })
    }

    pub fn track(&self, slug: &str) -> Option<&Outline> {
        self.tracks.iter().find(|track| track.slug == slug)
    }
}

/// What the learner has done with a page, from the least to the most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Standing {
    New,
    Seen,
    /// Finished, and the records do not say whether the learner needs help with it.
    Done,
    Helped,
    Alone,
}

impl Standing {
    pub fn is_done(self) -> bool {
        self >= Self::Done
    }

    /// The name of its mark, of which there are three. Help only decides what comes back in Today.
    pub fn words(self) -> &'static str {
        match self {
            Self::New => "not yet",
            Self::Seen => "begun",
            Self::Done | Self::Helped | Self::Alone => "done",
        }
    }

    /// The CSS class of its mark.
    pub fn class(self) -> &'static str {
        match self {
            Self::New => "is-new",
            Self::Seen => "is-begun",
            Self::Done | Self::Helped | Self::Alone => "is-done",
        }
    }
}

impl From<Option<Level>> for Standing {
    fn from(level: Option<Level>) -> Self {
        match level {
            None => Self::New,
            Some(Level::Seen) => Self::Seen,
            Some(Level::Helped) => Self::Helped,
            Some(Level::Alone) => Self::Alone,
        }
    }
}

/// What the learner has read, solved and practiced.
pub struct History<'a> {
    pub course: &'a Course,
    pub learning: learning::Record,
    /// Both in the order in which they were started.
    pub(crate) solved_labs: Vec<String>,
    pub(super) unfinished_labs: Vec<String>,
    pub(crate) drills: drills::Record,
    pub(crate) exams: Vec<exams::Exam>,
    /// The local day on which the latest timed restore has ended.
    pub(crate) timed_restore_day: Option<u32>,
    pub(super) trials: Vec<exams::Exam>,
    /// The oldest comes first.
    pub(crate) incidents: Vec<incidents::Outcome>,
}

impl<'a> History<'a> {
    /// A damaged record counts as empty.
    pub fn read(store: &dyn Records, course: &'a Course) -> Self {
        let labs = labs::parse(&store.record(Kind::Labs)).unwrap_or_default();
        let exams = exams::from_text(&store.record(Kind::Exams)).unwrap_or_default();
        let timed_restores = exams.iter().filter(|exam| exam.is_timed_restore());
        let timed_restore_day = timed_restores.map(|exam| store.day_of(exam.ends_at.max(exam.began_at))).max();

        Self {
            course,
            learning: learning::Record::read(store),
            unfinished_labs: labs.iter().filter(|(_, is_solved)| !is_solved).map(|(lab, _)| lab.clone()).collect(),
            solved_labs: labs.into_iter().filter_map(|(lab, is_solved)| is_solved.then_some(lab)).collect(),
            drills: drills::Record::with_notes(store, &course.syllabus.drills),
            exams,
            timed_restore_day,
            trials: exams::from_text(&store.record(Kind::Trials)).unwrap_or_default(),
            incidents: store.record(Kind::IncidentResults).lines().filter_map(incidents::Outcome::parse).collect(),
        }
    }

    /// That of a first visit.
    pub fn empty(course: &'a Course) -> Self {
        Self {
            course,
            learning: learning::Record::default(),
            solved_labs: Vec::new(),
            unfinished_labs: Vec::new(),
            drills: drills::Record::default(),
            exams: Vec::new(),
            timed_restore_day: None,
            trials: Vec::new(),
            incidents: Vec::new(),
        }
    }

    /// The standing of a page of a track.
    pub fn standing(&self, item: &Item) -> Standing {
        let done_if = |is_done: bool| if is_done { Standing::Done } else { Standing::New };
        let was_done_before_it_moved = || {
            let name = item.id.split_once('/').map_or("", |(_, name)| name);
            done_if(self.learning.done.contains(&format!("{FORMER_TRACK}/{name}")))
        };

        let practice = match item.kind() {
            _ if item.id == etcd_way::COMMANDS => done_if(self.answered_commands() >= FIRST_ROUND),
            _ if item.id == etcd_way::TIMED_RESTORE => done_if(best_restore(&self.exams).is_some()),
            ItemKind::Drills(names) => self.of_drills(names).max(was_done_before_it_moved()),
            ItemKind::Incident(area) => {
                let mut repaired = self.incidents.iter().filter(|outcome| outcome.named.is_some());
                let is_done = repaired.any(|outcome| area.is_none() || outcome.ticket.area == area);
                done_if(is_done).max(was_done_before_it_moved())
            }
            ItemKind::Exam => done_if(self.exams.iter().any(|exam| !exam.is_unfinished() && exam.sheets.len() > 1)),
            _ => Standing::New,
        };
        practice.max(self.of_page(&item.id))
    }

    /// The standing that its mark shows: a page that you have left in its middle is begun.
    pub(super) fn mark(&self, item: &Item) -> Standing {
        self.standing(item).max(self.begun(&item.id))
    }

    fn begun(&self, id: &str) -> Standing {
        let is_tried = self.exams.iter().any(|exam| exam.page() == id);
        if is_tried || self.is_under_way(id) { Standing::Seen } else { Standing::New }
    }

    /// How many drills of `etcdctl` the learner has answered.
    fn answered_commands(&self) -> usize {
        let drills = self.course.syllabus.drills.iter().filter(|drill| drill.tool == etcd_way::TOOL);
        drills.filter(|drill| self.drills.answered(&drill.id).is_some()).count()
    }

    /// The best score at a trial, such as `5 of 6 passed`; `None` for other pages, and before the first result.
    pub fn score(&self, item: &Item) -> Option<String> {
        let attempts = self.trials.iter().filter(|trial| trial.name == item.id && !trial.is_unfinished());
        let passed = |trial: &&exams::Exam| trial.sheets.iter().filter(|sheet| sheet.is_solved()).count();
        let best = attempts.max_by_key(passed)?;
        Some(format!("{} of {} passed", passed(&best), best.sheets.len()))
    }

    /// The standing of the page with an ID such as `notes/pods`. All chapters of a finished note are done.
    pub fn of_page(&self, id: &str) -> Standing {
        let recorded = self.recorded(id);
        if let Some((note, chapter)) = self.chapter(id) {
            let own = recorded.max(self.of_chapter(note, chapter));
            return if self.of_page(page_of(id)).is_done() { own.max(Standing::Done) } else { own };
        }

        match id.split_once('/') {
            Some(("labs", lab)) if self.solved_labs.iter().any(|solved| solved == lab) => recorded.max(Standing::Done),
            Some(("notes", slug)) => match self.course.syllabus.note(slug) {
                Some(note) if !note.steps.is_empty() => recorded.max(self.by_steps(note)),
                // A reference has nothing to do but to read it.
                Some(_) if recorded == Standing::Seen => Standing::Done,
                _ => recorded,
            },
            _ => recorded,
        }
    }

    /// Whether all chapters of the note with this slug are done. Most of its steps finish a note, but do not stand in for a
    /// chapter that you have skipped.
    pub fn has_done_chapters(&self, slug: &str) -> bool {
        let Some(note) = self.course.syllabus.note(slug) else { return false };
        let page = format!("notes/{slug}");
        let as_a_whole =
            if self.learning.levels.counts_all_steps(slug) { self.recorded(&page) } else { self.of_page(&page) };

        let own =
            |chapter: &Chapter| self.recorded(&format!("{page}#{}", chapter.id)).max(self.of_chapter(note, chapter));
        as_a_whole.is_done() || note.chapters.iter().all(|chapter| own(chapter).is_done())
    }

    /// What is stored for a page as a whole, for example by a trial.
    pub(super) fn recorded(&self, id: &str) -> Standing {
        let level = Standing::from(self.learning.levels.of(id));
        let was_finished = self.learning.done.iter().any(|done| done == id);
        if was_finished { level.max(Standing::Done) } else { level }
    }

    /// The level of a note's closing task, as far as its other steps bear that out.
    fn by_steps(&self, note: &NoteEntry) -> Standing {
        let levels = &self.learning.levels;
        let level = |step: &StepEntry| levels.of_step(&note.slug, &step.id);
        let closing = Standing::from(note.steps.last().and_then(level));
        if !levels.counts_all_steps(&note.slug) {
            return closing;
        }

        closing.min(self.borne_out(note, &[note.steps.clone(), self.removed_steps(note)].concat()))
    }

    /// The steps that the learner has done, and that the note no longer has. They go on counting, so that a note stays
    /// finished when it gets shorter.
    fn removed_steps(&self, note: &NoteEntry) -> Vec<StepEntry> {
        let mut removed = Vec::new();
        for (id, level) in self.learning.levels.steps(&note.slug) {
            let is_step = !id.starts_with(SCENE) && !id.starts_with(CHAPTER);
            if is_step && level >= Level::Helped && note.steps.iter().all(|step| step.id != id) {
                removed.push(StepEntry { id: id.to_owned(), is_asked: level == Level::Alone, figures_before: 0 });
            }
        }
        removed
    }

    /// The highest standing that these steps of a note justify.
    fn borne_out(&self, note: &NoteEntry, steps: &[StepEntry]) -> Standing {
        let level = |step: &StepEntry| self.learning.levels.of_step(&note.slug, &step.id);
        let done = steps.iter().filter(|step| level(step) >= Some(Level::Helped)).count();
        let asked = steps.iter().filter(|step| step.is_asked).count();
        let alone = steps.iter().filter(|step| level(step) == Some(Level::Alone)).count();

        if 2 * done <= steps.len() {
            Standing::Seen
        } else if 2 * alone < asked {
            Standing::Helped
        } else {
            Standing::Alone
        }
    }

    pub(super) fn chapter(&self, id: &str) -> Option<(&'a NoteEntry, &'a Chapter)> {
        self.course.syllabus.chapter(id.strip_prefix("notes/")?)
    }

    /// What the steps of a chapter add up to, once you have begun it, and done its last one or gone past that.
    fn of_chapter(&self, note: &NoteEntry, chapter: &Chapter) -> Standing {
        let steps = &note.steps[chapter.steps.clone()];
        let from_last = &note.steps[chapter.steps.end - 1..];
        let is_new = |step: &StepEntry| self.learning.levels.of_step(&note.slug, &step.id).is_none();
        if steps.iter().all(is_new) || from_last.iter().all(is_new) {
            return Standing::New;
        }

        let is_own_work = |step: &StepEntry| self.learning.levels.of_step(&note.slug, &step.id) >= Some(Level::Helped);
        let can_be_alone = steps.iter().any(|step| step.is_asked) && steps.iter().all(is_own_work);

        let best = if can_be_alone { Standing::Alone } else { Standing::Done };
        best.min(self.borne_out(note, steps))
    }

    /// A round counts as much as its weakest drill.
    fn of_drills(&self, names: &str) -> Standing {
        let of_drill = |id| match self.drills.answered(id) {
            Some(card) if card.is_known_unaided() => Standing::Alone,
            Some(_) => Standing::Helped,
            None => Standing::New,
        };
        names.split(',').map(of_drill).min().unwrap_or(Standing::New)
    }

    /// The best standing of all that the learner has done for a component, in a track or outside.
    pub fn of_part(&self, part: Component) -> Standing {
        let items = self.course.tracks.iter().chain([etcd_way::outline()]).flat_map(|track| &track.items);
        let of_items = items.filter(|item| item.part == Some(part)).map(|item| self.mark(item));

        let entries = self.course.syllabus.parts.iter().filter(|entry| entry.component == part);
        let of_pages =
            entries.flat_map(|entry| &entry.pages).map(|page| self.with_incidents(page).max(self.begun(page)));

        let best = of_items.chain(of_pages).fold(self.by_tasks(part), Standing::max);
        best.max(self.of_page(ESSAY).min(Standing::Seen))
    }

    /// The standing of a page. Repairing a fault that it teaches is as good as doing it.
    fn with_incidents(&self, page: &str) -> Standing {
        let repaired = || self.incidents.iter().filter(|it| it.named.is_some()).flat_map(|outcome| &outcome.faults);
        let mut taught = self.course.syllabus.faults.iter().filter(|fault| fault.path == page);

        let has_repaired = taught.any(|fault| repaired().any(|slug| *slug == fault.slug));
        self.of_page(page).max(if has_repaired { Standing::Done } else { Standing::New })
    }

    /// What the essay's steps about a component, and the questions that have it, add up to.
    fn by_tasks(&self, component: Component) -> Standing {
        let Some(part) = self.course.syllabus.parts.iter().find(|part| part.component == component) else {
            return Standing::New;
        };
        let levels = &self.learning.levels;
        let steps: Vec<Level> = part.steps.iter().filter_map(|step| levels.of(&format!("{ESSAY}#{step}"))).collect();
        let questions: Vec<Level> =
            part.questions.iter().filter_map(|question| levels.of(&format!("questions/{question}"))).collect();

        let count = |levels: &[Level], least: Level| levels.iter().filter(|level| **level >= least).count();
        let steps_alone = if steps.contains(&Level::Seen) { 0 } else { count(&steps, Level::Alone) };

        if steps_alone + count(&questions, Level::Alone) >= PROOFS_OF_A_PART {
            Standing::Alone
        } else if 2 * count(&steps, Level::Helped) > part.steps.len() || count(&questions, Level::Helped) > 0 {
            Standing::Done
        } else if steps.is_empty() && questions.is_empty() {
            Standing::New
        } else {
            Standing::Seen
        }
    }

    /// Whether the learner is in the middle of a trial or an exam, or of another page that they have not done yet.
    pub(super) fn is_under_way(&self, id: &str) -> bool {
        if self.trials.iter().chain(&self.exams).any(|exam| exam.is_unfinished() && exam.page() == id) {
            return true;
        }

        let is_begun = match id.strip_prefix("labs/") {
            Some(slug) => self.unfinished_labs.iter().any(|lab| lab == slug),
            None if id == etcd_way::COMMANDS => (1..FIRST_ROUND).contains(&self.answered_commands()),
            None => self.open_step(id).is_some(),
        };
        is_begun && !self.of_page(id).is_done()
    }

    /// The number and the ID of the step at which the learner has left a note or a chapter, unless that is its
    /// beginning or its end. The number counts from the beginning of the note.
    pub fn open_step(&self, id: &str) -> Option<(usize, &'a str)> {
        if let Some((_, chapter)) = self.chapter(id) {
            let later_numbers = chapter.steps.start + 2..=chapter.steps.end;
            return self.open_step(page_of(id)).filter(|(number, _)| later_numbers.contains(number));
        }

        let note = self.course.syllabus.note(id.strip_prefix("notes/")?)?;
        let levels = &self.learning.levels;

        let at = match levels.place(&note.slug) {
            Some(place) if !(2..=place.total).contains(&place.number) => return None,
            Some(place) => note.steps.iter().position(|step| step.id == place.step)?,
            // An earlier release has only stored which steps are done.
            None => note.steps.iter().rposition(|step| levels.of_step(&note.slug, &step.id).is_some())? + 1,
        };
        Some((at + 1, note.steps.get(at)?.id.as_str()))
    }
}

/// A track with the learner's progress.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TrackProgress<'a> {
    pub track: &'a Outline,
    /// One for each of its items.
    pub standings: Vec<Standing>,
    /// The same as their marks show it.
    pub marks: Vec<Standing>,
    /// Whether the learner is in the middle of each item.
    under_way: Vec<bool>,
    score: Option<String>,
}

impl<'a> TrackProgress<'a> {
    pub fn new(track: &'a Outline, history: &History<'_>) -> Self {
        Self {
            track,
            standings: track.items.iter().map(|item| history.standing(item)).collect(),
            marks: track.items.iter().map(|item| history.mark(item)).collect(),
            under_way: track.items.iter().map(|item| history.is_under_way(&item.id)).collect(),
            score: track.items.iter().find_map(|item| history.score(item)),
        }
    }

    pub fn count(&self, counts: impl Fn(Standing) -> bool) -> usize {
        self.standings.iter().filter(|standing| counts(**standing)).count()
    }

    /// Whether the learner has passed its trial, and so needs nothing else of it.
    pub fn is_passed(&self) -> bool {
        let mut items = self.track.items.iter().zip(&self.standings);
        items.any(|(item, standing)| item.kind() == ItemKind::Trial && *standing == Standing::Alone)
    }

    /// Such as `3 of 16 done · trial: 5 of 6 passed`; `None` before the learner has begun.
    pub fn summary(&self) -> Option<String> {
        let done = self.count(Standing::is_done);
        let has_begun = self.marks.iter().any(|mark| *mark != Standing::New);

        let mut text = format!("{done} of {} done", self.standings.len());
        text.extend(self.score.as_ref().map(|score| format!(" · trial: {score}")));
        has_begun.then_some(text)
    }

    /// Whether the item at an index is still to be done. A track lets you skip a page, but the way to a restore does not.
    fn is_left(&self, index: usize) -> bool {
        let standing = self.standings[index];
        if etcd_way::is(self.track) { !standing.is_done() } else { standing == Standing::New }
    }

    /// Whether the item at an index is still to be done, or half-done.
    pub(super) fn is_open(&self, index: usize) -> bool {
        self.is_left(index) || self.under_way[index]
    }

    /// The first open item from an index on, or else the first one before it that was left out.
    pub(super) fn open_from(&self, start: usize) -> Option<&'a Item> {
        let ahead = (start..self.standings.len()).find(|index| self.is_open(*index));
        ahead.or_else(|| (0..start).find(|index| self.is_left(*index))).map(|index| &self.track.items[index])
    }

    /// The same after the item at an index, and never that item.
    pub(super) fn open_after(&self, index: usize) -> Option<&'a Item> {
        self.open_from(index + 1).filter(|item| item.id != self.track.items[index].id)
    }
}
