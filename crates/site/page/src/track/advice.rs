//! What to practice after you have tried something and missed it, and which track you are on.

use super::{History, INCIDENT, Lead, MOCK_EXAM, Standing};
use crate::route::Route;
use crate::store::kinds::exams::{Exam, Series, Sheet};
use crate::store::kinds::learning::Miss;
use lesson::exam::DOMAINS;
use lesson::syllabus::Remedy;
use lesson::track::{ItemKind, Outline};
use std::cmp::Reverse;

/// How many of the latest incidents can lead to a lab.
const RECENT_INCIDENTS: usize = 3;

/// A note or a chapter that teaches a task which the learner has missed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Gap {
    pub note: String,
    /// The number of the task, counted from 1.
    pub task: usize,
    /// See [`Sheet::is_tried`].
    pub is_tried: bool,
}

/// A task or a fault that the learner has tried and missed.
struct Setback<'a> {
    /// In milliseconds since 1970.
    at: u64,
    remedy: &'a Remedy,
    reason: String,
}

/// The unsolved tasks with their positions: those that you have tried come first, and then those that cost the most.
pub(crate) fn missed_tasks(exam: &Exam) -> Vec<(usize, &Sheet)> {
    let mut missed = Vec::from_iter(exam.sheets.iter().enumerate().filter(|(_, sheet)| !sheet.is_solved()));
    missed.sort_unstable_by_key(|(at, sheet)| (!sheet.is_tried(), Reverse(sheet.lost_points()), *at));
    missed
}

impl<'a> History<'a> {
    /// The closest lab to what the learner has last tried and missed, and not practiced since.
    pub fn remedy(&self) -> Option<Lead> {
        let Setback { remedy, reason, .. } = self.unpracticed_setbacks().next()?;
        Some(Lead::new(&remedy.path, &reason, &remedy.title))
    }

    /// Whether [`Self::remedy`] follows this page: an exam, an incident, or a finished remedy.
    pub(super) fn leads_to_remedy(&self, page: &str) -> bool {
        let is_remedy = || self.setbacks().iter().any(|setback| setback.remedy.path == page);
        page == MOCK_EXAM || page == INCIDENT || self.of_page(page).is_done() && is_remedy()
    }

    /// The slugs of the labs, the most advisable first. It has solved ones too, and some more than once.
    pub fn advised_labs(&self) -> Vec<&str> {
        let mut labs = Vec::new();
        for setback in self.unpracticed_setbacks() {
            labs.extend(setback.remedy.path.strip_prefix("labs/"));
        }
        labs.extend(self.unfinished_labs.iter().rev().map(String::as_str));

        let mut of_track = Vec::new();
        for item in self.followed().into_iter().flat_map(|track| &track.items) {
            if let ItemKind::Lab(slug) = item.kind() {
                of_track.push(slug);
            }
        }
        let all = self.course.syllabus.labs.iter().map(|lab| lab.slug.as_str()).collect();

        // Go on after the latest solved lab, because you may have left out the earlier ones as too easy.
        for mut series in [of_track, all] {
            let latest = self.solved_labs.iter().rev().find_map(|solved| series.iter().position(|lab| lab == solved));
            series.rotate_left(latest.map_or(0, |at| at + 1));
            labs.extend(series);
        }
        labs
    }

    /// Where a result leads, and why: to the note of a task that the learner has tried if there is one, and among
    /// those to the first that they have not done alone.
    pub fn close_gap(&self, gaps: &[Gap]) -> Option<Lead> {
        let notes = gaps.iter().filter_map(|gap| {
            let path = Route::Note(gap.note.clone()).path();
            Some((gap, self.of_page(&path), path, self.course.syllabus.title(&gap.note)?))
        });
        let (Gap { task, .. }, standing, path, title) =
            notes.min_by_key(|(gap, standing, ..)| (!gap.is_tried, *standing == Standing::Alone))?;

        let reason = match standing {
            Standing::New => format!("Read this first, because task {task} needs it"),
            Standing::Alone => format!("You have done this note alone, but missed task {task}, which needs it"),
            _ => format!("Repeat this first, because task {task} needs it"),
        };
        Some(Lead::new(&path, &reason, title))
    }

    /// The track that the learner has chosen or whose exam they took, or else the first with their latest note.
    pub fn followed(&self) -> Option<&'a Outline> {
        if let Some(track) = [self.chosen(), self.examined()].into_iter().flatten().find(|track| self.is_open(track)) {
            return Some(track);
        }

        // The overview is a door of the site, so reading it chooses nothing.
        let last = self.learning.last.as_ref().filter(|(page, _)| page != lesson::site::ARCHITECTURE);
        self.chosen().or_else(|| self.home_of(&last?.0))
    }

    /// The track of the latest mock exam or trial.
    fn examined(&self) -> Option<&'a Outline> {
        let exam = latest(self.exams.iter().chain(&self.trials))?;
        match exam.series() {
            Series::Trial(track) => self.course.track(&track),
            Series::MockExams => {
                let sheet = exam.sheets.first()?;
                let domain = DOMAINS.iter().find(|domain| domain.id == sheet.domain)?;
                self.course.track(&domain.exam.to_ascii_lowercase())
            }
        }
    }

    fn unpracticed_setbacks(&self) -> impl Iterator<Item = Setback<'a>> {
        self.setbacks().into_iter().filter(|setback| !self.of_page(&setback.remedy.path).is_done())
    }

    /// What the learner has missed in their last exam and their recent incidents, the latest first.
    fn setbacks(&self) -> Vec<Setback<'a>> {
        let syllabus = &self.course.syllabus;
        let remedy_for = |remedies: &'a [Remedy], slug: &str| remedies.iter().find(|remedy| remedy.slug == slug);
        let mut setbacks = Vec::new();

        if let Some(exam) = latest(self.exams.iter()) {
            for (_, sheet) in missed_tasks(exam) {
                if !sheet.is_tried() || self.learning.levels.is_made_up(&Miss::ExamTask(sheet.task.clone())) {
                    continue;
                }
                let Some(remedy) = remedy_for(&syllabus.tasks, &sheet.task) else { continue };
                let reason = format!("You lost points on “{}” in your last exam", remedy.subject);
                setbacks.push(Setback { at: exam.ends_at, remedy, reason });
            }
        }

        for incident in self.incidents.iter().rev().take(RECENT_INCIDENTS) {
            for remedy in incident.missed_faults().iter().filter_map(|fault| remedy_for(&syllabus.faults, fault)) {
                let reason = match incident.named {
                    Some(_) => format!("In an incident, you missed a cause that involved “{}”", remedy.subject),
                    None => format!("You looked at the solution of an incident that involved “{}”", remedy.subject),
                };
                setbacks.push(Setback { at: incident.ended_at, remedy, reason });
            }
        }

        setbacks.sort_by_key(|setback| Reverse(setback.at));
        setbacks
    }
}

/// The latest with a result. The timed restore is a single task, and has a schedule of its own.
fn latest<'a>(exams: impl Iterator<Item = &'a Exam>) -> Option<&'a Exam> {
    exams.filter(|exam| !exam.is_unfinished() && !exam.is_timed_restore()).max_by_key(|exam| exam.began_at)
}
