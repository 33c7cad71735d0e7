//! How well the learner knows each page of the course, from all of their records.

use crate::store::kinds::learning::{self, Level};
use crate::store::kinds::{drills, exams, incidents, labs};
use crate::store::{Kind, Records};
use lesson::site::ESSAY;
use lesson::syllabus::Syllabus;
use lesson::track::{Item, ItemKind, Outline, read_outlines};
use protocol::decisions::Component;

/// The track that used to have the drills and the incident that are now on the path.
const FORMER_TRACK: &str = "from-zero";

/// What the site knows about the content, without its texts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Course {
    pub tracks: Vec<Outline>,
    pub syllabus: Syllabus,
}

impl Course {
    /// Reads the two files of the build; `None` if they are other files.
    pub fn read(tracks: &str, syllabus: &str) -> Option<Self> {
        Some(Self { tracks: read_outlines(tracks), syllabus: Syllabus::from_text(syllabus)? })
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
    /// Finished, and the records do not say whether with help.
    Done,
    Helped,
    Alone,
}

impl Standing {
    pub fn is_done(self) -> bool {
        self >= Self::Done
    }

    pub fn words(self) -> &'static str {
        match self {
            Self::New => "not yet",
            Self::Seen => "seen",
            Self::Done => "done",
            Self::Helped => "done with help",
            Self::Alone => "done alone",
        }
    }

    /// The CSS class of its mark.
    pub fn class(self) -> &'static str {
        match self {
            Self::New => "is-new",
            Self::Seen => "is-seen",
            Self::Done | Self::Helped => "is-helped",
            Self::Alone => "is-alone",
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
    pub(crate) solved_labs: Vec<String>,
    pub(crate) drills: drills::Record,
    pub(crate) exams: Vec<exams::Exam>,
    /// The oldest comes first.
    pub(crate) incidents: Vec<incidents::Outcome>,
}

impl<'a> History<'a> {
    /// A damaged record counts as empty.
    pub fn read(store: &dyn Records, course: &'a Course) -> Self {
        let labs = labs::parse(&store.record(Kind::Labs)).unwrap_or_default();

        Self {
            course,
            learning: learning::Record::read(store),
            solved_labs: labs.into_iter().filter_map(|(lab, is_solved)| is_solved.then_some(lab)).collect(),
            drills: drills::Record::read(store),
            exams: exams::from_text(&store.record(Kind::Exams)).unwrap_or_default(),
            incidents: store.record(Kind::IncidentResults).lines().filter_map(incidents::Outcome::parse).collect(),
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

    /// The standing of the page with an ID such as `notes/pods`.
    pub fn of_page(&self, id: &str) -> Standing {
        let level = Standing::from(self.learning.levels.of(id));
        let was_finished = self.learning.done.iter().any(|done| done == id);
        let recorded = if was_finished { level.max(Standing::Done) } else { level };

        match id.split_once('/') {
            Some(("labs", lab)) if self.solved_labs.iter().any(|solved| solved == lab) => recorded.max(Standing::Done),
            Some(("notes", slug)) => match self.course.syllabus.note(slug).map(|note| note.steps.last()) {
                Some(Some(closing)) => recorded.max(self.learning.levels.of_step(slug, &closing.id).into()),
                // A reference has nothing to do but to read it.
                Some(None) if recorded == Standing::Seen => Standing::Done,
                _ => recorded,
            },
            _ => recorded,
        }
    }

    /// A round counts as much as its weakest drill.
    fn of_drills(&self, names: &str) -> Standing {
        let of_drill = |id| match self.drills.card(id) {
            Some(card) if card.is_known_unaided() => Standing::Alone,
            Some(_) => Standing::Helped,
            None => Standing::New,
        };
        names.split(',').map(of_drill).min().unwrap_or(Standing::New)
    }

    /// The best standing of the pages about a component. The essay only introduces it.
    pub fn of_part(&self, part: Component) -> Standing {
        let items = self.course.tracks.iter().flat_map(|track| &track.items).filter(|item| item.part == Some(part));
        let best = items.map(|item| self.standing(item)).max().unwrap_or(Standing::New);

        let introduction = self.course.syllabus.introductions.iter().find(|(other, _)| *other == part);
        let by_step = introduction.and_then(|(_, step)| self.learning.levels.of(&format!("{ESSAY}#{step}")));
        best.max(self.of_page(ESSAY).max(by_step.into()).min(Standing::Seen))
    }

    /// Whether the learner is in the middle of a note that they have not done yet.
    pub(super) fn is_under_way(&self, id: &str) -> bool {
        self.open_step(id).is_some() && !self.of_page(id).is_done()
    }

    /// The number and the ID of the step at which the learner has left a note, unless that is its beginning or its end.
    pub fn open_step(&self, id: &str) -> Option<(usize, &'a str)> {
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
}

impl<'a> TrackProgress<'a> {
    pub fn new(track: &'a Outline, history: &History<'_>) -> Self {
        Self { track, standings: track.items.iter().map(|item| history.standing(item)).collect() }
    }

    pub fn count(&self, counts: impl Fn(Standing) -> bool) -> usize {
        self.standings.iter().filter(|standing| counts(**standing)).count()
    }

    /// Whether the learner has passed its trial, and so needs nothing else of it.
    pub fn is_passed(&self) -> bool {
        let mut items = self.track.items.iter().zip(&self.standings);
        items.any(|(item, standing)| item.kind() == ItemKind::Trial && *standing == Standing::Alone)
    }

    /// Such as `3 of 16 done, 1 alone · 2 only seen`; `None` before the learner has begun.
    pub fn summary(&self) -> Option<String> {
        let done = self.count(Standing::is_done);
        let alone = self.count(|standing| standing == Standing::Alone);
        let seen = self.count(|standing| standing == Standing::Seen);

        let mut text = format!("{done} of {} done", self.standings.len());
        text.extend((alone > 0).then(|| format!(", {alone} of them alone")));
        text.extend((seen > 0).then(|| format!(" · {seen} only seen")));
        text.extend(self.is_passed().then_some(" · trial passed"));
        (done + seen > 0).then_some(text)
    }

    pub(super) fn position(&self, id: &str) -> Option<usize> {
        self.track.items.iter().position(|item| item.id == id)
    }

    /// The first new item from a position on, or else the first one that was left out.
    pub(super) fn open_from(&self, start: usize) -> Option<&'a Item> {
        let mut order = (start..self.standings.len()).chain(0..start);
        order.find(|at| self.standings[*at] == Standing::New).map(|at| &self.track.items[at])
    }

    /// The item with which to continue, for the learner may have begun in the middle; `None` if the track is over.
    pub fn current(&self, history: &History<'_>) -> Option<&'a Item> {
        let is_followed = history.followed().is_some_and(|followed| followed.slug == self.track.slug);
        let last = history.learning.last.as_ref().filter(|_| is_followed);
        let start = last.and_then(|(id, _)| self.position(id));

        let begun = start.map(|at| &self.track.items[at]).filter(|item| history.is_under_way(&item.id));
        begun.or_else(|| self.open_from(start.unwrap_or(0)).filter(|_| !self.is_passed()))
    }
}
