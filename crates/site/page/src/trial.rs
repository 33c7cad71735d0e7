//! What a scored trial says about you. `crate::exam` has its flow.

use crate::route::Route;
use crate::store::Records;
use crate::store::kinds::exams::{Exam, Sheet};
use crate::store::kinds::learning::{Level, Record};
use crate::track::{Gap, missed_tasks};
use lesson::trial::{Trial, question_of};

/// What you can do, and what to repeat.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outcome {
    /// The path of the trial.
    path: String,
    /// One for each task, in their order.
    pub skills: Vec<Skill>,
    /// The notes of which you have passed every task, in the order of the track.
    pub known_notes: Vec<String>,
    /// The notes of which you have missed a task, in the same order.
    pub gaps: Vec<Gap>,
}

/// What one task has shown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Skill {
    /// As an imperative: "Draw the cluster from memory".
    pub title: String,
    pub mark: Mark,
    /// What was wrong in the answer to a question with the picture. A task in the console has goals instead.
    pub mistakes: Option<String>,
    /// The notes that teach it; none if a later release has removed its task.
    pub notes: Vec<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mark {
    Passed,
    /// You have reached some of its goals.
    Partly,
    Missed,
    NotTried,
}

impl Mark {
    fn of(sheet: &Sheet) -> Self {
        match sheet.goals() {
            (_, 0) => Self::NotTried,
            (0, _) => Self::Missed,
            (reached, all) if reached < all => Self::Partly,
            _ => Self::Passed,
        }
    }
}

impl Skill {
    pub fn is_passed(&self) -> bool {
        self.mark == Mark::Passed
    }

    /// What the result says about it.
    pub fn sentence(&self) -> String {
        let mut letters = self.title.chars();
        let action: String = letters.next().iter().flat_map(|first| first.to_lowercase()).chain(letters).collect();

        match self.mark {
            Mark::Passed => format!("You can {action}."),
            Mark::Partly => format!("You partly managed to {action}."),
            Mark::Missed => format!("You did not yet manage to {action}."),
            Mark::NotTried => format!("You did not try to {action}."),
        }
    }
}

impl Outcome {
    pub fn of(trial: &Trial, attempt: &Exam) -> Self {
        let skill = |sheet: &Sheet| {
            let variant = trial.variants.iter().find(|variant| variant.task == sheet.task);
            let notes = variant.map(|variant| variant.notes.clone()).unwrap_or_default();
            let mistakes = question_of(&sheet.task).and_then(|_| sheet.misses.as_ref()?.first()?.clone());
            Skill { title: sheet.domain.clone(), mark: Mark::of(sheet), mistakes, notes }
        };
        let skills: Vec<Skill> = attempt.sheets.iter().map(skill).collect();

        let missed = missed_tasks(attempt);
        let gap = |note: &String| {
            let (at, sheet) = missed.iter().find(|(at, _)| skills[*at].notes.contains(note))?;
            Some(Gap { note: note.clone(), task: at + 1, is_tried: sheet.is_tried() })
        };
        let is_known = |note: &&String| skills.iter().any(|skill| skill.notes.contains(note)) && gap(note).is_none();

        Self {
            path: attempt.name.clone(),
            known_notes: trial.notes.iter().filter(is_known).cloned().collect(),
            gaps: trial.notes.iter().filter_map(gap).collect(),
            skills,
        }
    }

    /// Whether you have passed every task.
    pub fn is_passed(&self) -> bool {
        self.skills.iter().all(Skill::is_passed)
    }

    /// The sentence below the title of the result.
    pub fn summary(&self) -> String {
        let count = self.skills.len();
        match self.skills.iter().filter(|skill| skill.is_passed()).count() {
            0 => format!("You passed none of the {count} tasks this time."),
            passed if passed == count => format!("You passed all {count} tasks without help."),
            passed => format!("You passed {passed} of {count} tasks without help."),
        }
    }

    /// Adds it to the record of learning.
    pub(crate) fn record(&self, store: &dyn Records) {
        Record::change(store, |record| {
            record.levels.reach(&self.path, if self.is_passed() { Level::Alone } else { Level::Seen });
            for note in &self.known_notes {
                record.levels.reach(&Route::Note(note.clone()).path(), Level::Alone);
            }
        });
    }
}
