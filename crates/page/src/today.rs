//! Today: joins the records of drills, quizzes, tracks, labs, exams and incidents into what to do next.

use crate::drills::ToolProgress;
use crate::exam::TIMED_RESTORE;
use crate::store::kinds::{drills, exams, incidents, labs, learning};
use crate::store::{Kind, Records};
use lesson::drill::TOOLS;
use lesson::syllabus::{Remedy, Syllabus};
use lesson::track::{Outline, Step};

/// How many of the latest incidents can lead to a lab.
const RECENT_INCIDENTS: usize = 3;

/// The note and the lab that teach the restore of a control plane.
const RESTORE_LESSONS: [&str; 2] = ["notes/restore-a-control-plane", "labs/restore-cluster"];
/// After how many days the timed restore comes back: if you have failed, and for each success in a row.
const RESTORE_INTERVALS: [u64; 4] = [1, 7, 30, 90];
const MILLISECONDS_PER_DAY: u64 = 86_400_000;

/// Whether the visitor has done anything that Today builds on. It parses nothing, because the first paint asks.
pub fn is_returning(store: &dyn Records) -> bool {
    let kinds = [Kind::Learning, Kind::Labs, Kind::Drills, Kind::Exams, Kind::IncidentResults];
    kinds.into_iter().any(|kind| !store.record(kind).is_empty())
}

/// The plan for a day.
#[derive(Debug, PartialEq, Eq)]
pub struct Today<'a> {
    /// The tools that deserve a round: reviews are due, or their core is begun and was not practiced today.
    pub rounds: Vec<ToolProgress>,
    /// The number of quiz questions that are due.
    pub questions: usize,
    /// The days until the first drill or question that is not yet due.
    pub next_review: Option<u32>,
    /// What to do afterward, the most pressing first. It is never empty.
    pub next: Vec<Suggestion<'a>>,
}

/// A next step, by its reason.
#[derive(Debug, PartialEq, Eq)]
pub enum Suggestion<'a> {
    /// The task that has cost the most points in the latest exam, of those that are not yet practiced.
    MissedTask(&'a Remedy),
    /// A fault of a recent incident whose causes the learner has not all named.
    MissedFault(&'a Remedy),
    /// The restore of etcd against the clock.
    TimedRestore,
    /// The followed track, with its next step unless it is finished.
    Track(TrackProgress<'a>, Option<&'a Step>),
    /// The note or lab that was open last.
    Resume {
        path: String,
        title: String,
    },
    MoreLabs {
        solved: usize,
    },
    ChooseTrack,
}

impl<'a> Today<'a> {
    /// `today` is in days since 1970, in the learner's time zone.
    pub fn new(store: &dyn Records, syllabus: &'a Syllabus, tracks: &'a [Outline], today: u32) -> Self {
        let history = History::read(store);
        let drills = drills::Record::read(store);

        let tools = TOOLS.map(|tool| ToolProgress::new(tool, &syllabus.drills, &drills, today));
        let deserves_round =
            |tool: &ToolProgress| tool.due > 0 || tool.core_new > 0 && tool.last_day.is_some_and(|day| day < today);

        let drill_days = syllabus.drills.iter().filter_map(|drill| drills.card(&drill.id)).map(|card| card.due());
        let due_days = drill_days.chain(history.learning.cards.iter().map(|card| card.due));

        let mut next = Vec::from_iter(remedy(store, syllabus, &history));
        next.extend(history.continuation(tracks));
        next.extend(is_restore_due(store, &history, today).then_some(Suggestion::TimedRestore));
        if next.is_empty() {
            next.push(Suggestion::ChooseTrack);
        }

        Self {
            rounds: tools.into_iter().filter(deserves_round).collect(),
            questions: history.learning.due(today).count(),
            next_review: due_days.filter(|day| *day > today).min().map(|day| day - today),
            next,
        }
    }
}

/// The lab for what was missed in the latest exam, or else in a recent incident.
fn remedy<'a>(store: &dyn Records, syllabus: &'a Syllabus, history: &History) -> Option<Suggestion<'a>> {
    let unpracticed = |remedies: &'a [Remedy], slug: &str| {
        remedies.iter().find(|remedy| remedy.slug == slug && !history.has_finished(&remedy.path))
    };

    let exams = exams::from_text(&store.record(Kind::Exams)).unwrap_or_default();
    let latest = exams.iter().filter(|exam| !exam.is_unfinished()).max_by_key(|exam| exam.began_at);
    let missed = latest.into_iter().flat_map(|exam| &exam.sheets).filter(|sheet| !sheet.is_solved());
    let tasks = missed.filter_map(|sheet| Some((sheet, unpracticed(&syllabus.tasks, &sheet.task)?)));
    let lost_points = |sheet: &exams::Sheet| sheet.weight * (100 - exams::score([sheet].into_iter()));
    if let Some((_, task)) = tasks.max_by_key(|(sheet, _)| lost_points(sheet)) {
        return Some(Suggestion::MissedTask(task));
    }

    let results = store.record(Kind::IncidentResults);
    let recent = results.lines().rev().filter_map(incidents::Outcome::parse).take(RECENT_INCIDENTS);
    let mut faults = recent.filter(|result| result.named != Some(result.faults.len())).flat_map(|result| result.faults);
    faults.find_map(|fault| unpracticed(&syllabus.faults, &fault)).map(Suggestion::MissedFault)
}

fn is_restore_due(store: &dyn Records, history: &History, today: u32) -> bool {
    let mut attempts = exams::from_text(&store.record(Kind::Exams)).unwrap_or_default();
    attempts.retain(|exam| exam.name == TIMED_RESTORE);
    attempts.sort_by_key(|exam| std::cmp::Reverse(exam.began_at));
    let Some(latest) = attempts.first() else { return RESTORE_LESSONS.iter().any(|id| history.has_finished(id)) };

    let successes = attempts.iter().take_while(|exam| exam.sheets.iter().all(exams::Sheet::is_solved)).count();
    let interval = RESTORE_INTERVALS[successes.min(RESTORE_INTERVALS.len() - 1)];
    latest.began_at / MILLISECONDS_PER_DAY + interval <= u64::from(today)
}

/// What the learner has read and solved.
pub struct History {
    pub learning: learning::Record,
    pub(crate) solved_labs: Vec<String>,
}

impl History {
    /// A damaged record of labs counts as empty.
    pub fn read(store: &dyn Records) -> Self {
        let labs = labs::parse(&store.record(Kind::Labs)).unwrap_or_default();
        let solved_labs = labs.into_iter().filter_map(|(lab, is_solved)| is_solved.then_some(lab)).collect();
        Self { learning: learning::Record::read(store), solved_labs }
    }

    /// Whether the step with this id is finished.
    fn has_finished(&self, id: &str) -> bool {
        match id.strip_prefix("labs/") {
            Some(lab) => self.solved_labs.iter().any(|solved| solved == lab),
            None => self.learning.done.iter().any(|done| done == id),
        }
    }

    /// The track that the learner follows.
    pub fn followed<'a>(&self, tracks: &'a [Outline]) -> Option<TrackProgress<'a>> {
        tracks.iter().find(|track| track.slug == self.learning.track).map(|track| TrackProgress::new(track, self))
    }

    fn continuation<'a>(&self, tracks: &'a [Outline]) -> Option<Suggestion<'a>> {
        if let Some(progress) = self.followed(tracks) {
            let step = progress.current(self);
            return Some(Suggestion::Track(progress, step));
        }

        // A finished note still leads on to the next one.
        let is_solved_lab = |path: &str| path.starts_with("labs/") && self.has_finished(path);
        match self.learning.last.clone() {
            Some((path, title)) if !is_solved_lab(&path) => Some(Suggestion::Resume { path, title }),
            _ if self.solved_labs.is_empty() => None,
            _ => Some(Suggestion::MoreLabs { solved: self.solved_labs.len() }),
        }
    }
}

/// A track with the learner's progress.
#[derive(Debug, PartialEq, Eq)]
pub struct TrackProgress<'a> {
    pub track: &'a Outline,
    /// For each step, whether it is finished.
    pub done: Vec<bool>,
}

impl<'a> TrackProgress<'a> {
    /// Notes and labs count for every track that has them.
    pub fn new(track: &'a Outline, history: &History) -> Self {
        Self { track, done: track.steps.iter().map(|step| history.has_finished(&step.id)).collect() }
    }

    /// The number of finished steps.
    pub fn finished(&self) -> usize {
        self.done.iter().filter(|is_done| **is_done).count()
    }

    /// The position of the step with this address.
    pub fn position(&self, path: &str) -> Option<usize> {
        self.track.steps.iter().position(|step| step.path == path)
    }

    /// The first open step from a position on, or else the first one that was skipped.
    pub fn open_from(&self, start: usize) -> Option<&'a Step> {
        (start..self.done.len()).chain(0..start).find(|at| !self.done[*at]).map(|at| &self.track.steps[at])
    }

    /// The step with which to continue: the learner may have begun in the middle.
    pub fn current(&self, history: &History) -> Option<&'a Step> {
        let last = history.learning.last.as_ref().filter(|_| history.learning.track == self.track.slug);
        self.open_from(last.and_then(|(path, _)| self.position(path)).unwrap_or(0))
    }
}
