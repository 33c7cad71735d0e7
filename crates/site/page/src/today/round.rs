//! The round of a day: about ten minutes of what the learner has missed.

use crate::exam::RETRY_FRAGMENT;
use crate::store::kinds::learning::Miss;
use crate::track::{History, Lead, Vantage, page_of};
use crate::words::count;
use lesson::syllabus::DrillEntry;
use lesson::syllabus::predictions::is_block_id;
use lesson::track::ROUND;

/// The part after `#` with which a lab, or the closing task of a note, begins again with new values.
pub const AGAIN: &str = "again";

/// Estimates, in seconds.
const ROUND_SECONDS: u32 = 600;
const QUIZ_SECONDS: u32 = 30;
const PREDICTION_SECONDS: u32 = 45;
const DRILL_SECONDS: u32 = 30;
const QUESTION_SECONDS: u32 = lesson::question::MINUTES * 60;
const TASK_SECONDS: u32 = 180;
const EXAM_TASK_SECONDS: u32 = 420;
/// A round of drills asks no more.
pub(crate) const DRILLS_MAX: usize = 12;

/// Something that comes back. Notes, labs, tasks and questions are named by their slugs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Exercise {
    Quiz {
        note: String,
        id: u32,
    },
    Prediction {
        note: String,
        step: String,
    },
    Question(String),
    /// With their IDs.
    Drills(Vec<String>),
    /// The last step of this note.
    ClosingTask(String),
    ExamTask(String),
    Lab(String),
}

/// An exercise in a round.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Turn {
    pub exercise: Exercise,
    /// That of its note, lab, task or question, or the number of drills.
    pub title: String,
    seconds: u32,
}

impl Turn {
    /// Why it comes back.
    pub fn reason(&self) -> &'static str {
        match self.exercise {
            Exercise::Quiz { .. } => "A quiz that you missed",
            Exercise::Prediction { .. } => "A prediction that you missed",
            Exercise::Question(_) => "A question that you missed",
            Exercise::Drills(_) => "Commands to type from memory",
            Exercise::ClosingTask(_) => "A task that you did with help",
            Exercise::ExamTask(_) => "An exam task that you missed",
            Exercise::Lab(_) => "A lab that you solved with help",
        }
    }

    /// The link to its own page; `None` if it is asked on the page Today.
    pub fn lead(&self) -> Option<Lead> {
        let address = match &self.exercise {
            Exercise::Quiz { .. } | Exercise::Prediction { .. } | Exercise::Question(_) => return None,
            Exercise::Drills(ids) => format!("{ROUND}{}", ids.join(",")),
            Exercise::ClosingTask(note) => format!("notes/{note}#{AGAIN}"),
            Exercise::ExamTask(task) => format!("exam#{RETRY_FRAGMENT}{task}"),
            Exercise::Lab(lab) => format!("labs/{lab}#{AGAIN}"),
        };
        Some(Lead::new(&address, self.reason(), &self.title))
    }
}

/// The turns of a round, of which those on the page Today come first.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Round {
    /// The local day since 1970 for which it was planned.
    pub day: u32,
    pub turns: Vec<Turn>,
    /// The number of turns that are over.
    pub position: usize,
}

impl Round {
    /// Takes the missed drills, and then one of each kind in turn, so that a heap of quizzes does not crowd out the rest.
    pub fn plan(history: &History<'_>, today: u32) -> Self {
        let kinds = due(history, today);
        let mut taken = kinds.each_ref().map(|_| 0);

        let is_missed = |id: &String| history.drills.card(id).is_some_and(|card| !card.is_known());
        let is_missed_drill =
            |turn: &&Turn| matches!(&turn.exercise, Exercise::Drills(ids) if ids.iter().all(is_missed));
        let mut seconds = 0;
        for (turns, taken) in kinds.iter().zip(&mut taken) {
            for turn in turns.iter().take_while(is_missed_drill) {
                seconds += turn.seconds;
                *taken += 1;
            }
        }

        for rank in 0..kinds.iter().map(Vec::len).max().unwrap_or(0) {
            for (turns, taken) in kinds.iter().zip(&mut taken) {
                let fits = |turn: &&Turn| seconds == 0 || seconds + turn.seconds / 2 <= ROUND_SECONDS;
                if let Some(turn) = turns.get(rank).filter(|_| *taken == rank).filter(fits) {
                    seconds += turn.seconds;
                    *taken += 1;
                }
            }
        }

        let chosen = kinds.into_iter().zip(taken).flat_map(|(turns, taken)| turns.into_iter().take(taken));
        Self { day: today, turns: join_drills(chosen), position: 0 }
    }

    /// The round to show on the page Today: the one that has begun, without the turns that are no longer due.
    pub fn resume(begun: Option<Self>, history: &History<'_>, today: u32) -> Self {
        let Some(mut round) = begun.filter(|round| round.day == today && !round.turns.is_empty()) else {
            return Self::plan(history, today);
        };

        let due: Vec<Exercise> = due(history, today).into_iter().flatten().map(|turn| turn.exercise).collect();
        let is_due = |turn: &Turn| match &turn.exercise {
            Exercise::Drills(ids) => ids.iter().any(|id| due.contains(&Exercise::Drills(vec![id.clone()]))),
            exercise => due.contains(exercise),
        };
        while round.current().is_some_and(|turn| !is_due(turn)) {
            round.position += 1;
        }
        round
    }

    /// `None` when the round is over.
    pub fn current(&self) -> Option<&Turn> {
        self.turns.get(self.position)
    }

    pub fn advance(&mut self) {
        self.position = self.turns.len().min(self.position + 1);
    }

    /// The minutes that the remaining turns take.
    pub fn minutes(&self) -> u32 {
        self.turns[self.position..].iter().map(|turn| turn.seconds).sum::<u32>().div_ceil(60)
    }

    /// The number of remaining things to repeat, with each drill on its own.
    pub fn remaining(&self) -> usize {
        let size = |turn: &Turn| if let Exercise::Drills(ids) = &turn.exercise { ids.len() } else { 1 };
        self.turns[self.position..].iter().map(size).sum()
    }

    /// What remains, such as `3 drills, 1 lab`.
    pub fn contents(&self) -> String {
        let nouns = self.turns[self.position..].iter().flat_map(|turn| match &turn.exercise {
            Exercise::Quiz { .. } | Exercise::Prediction { .. } | Exercise::Question(_) => vec!["question"],
            Exercise::Drills(ids) => vec!["drill"; ids.len()],
            Exercise::ClosingTask(_) | Exercise::ExamTask(_) => vec!["task"],
            Exercise::Lab(_) => vec!["lab"],
        });
        let nouns = Vec::from_iter(nouns);
        Vec::from_iter(nouns.chunk_by(|one, next| one == next).map(|same| count(same.len() as u32, same[0]))).join(", ")
    }

    /// Whether the current turn takes place at this address, which is below the site's base.
    pub fn is_at(&self, address: &str) -> bool {
        self.current().and_then(Turn::lead).is_some_and(|lead| {
            lead.address == address || !address.starts_with(ROUND) && page_of(&lead.address) == page_of(address)
        })
    }

    /// What comes after the current turn, if that has a page of its own: the next such turn, or else where you were.
    pub fn onward(&self, history: &History<'_>) -> Lead {
        self.turns.get(self.position + 1).and_then(Turn::lead).unwrap_or_else(|| history.next(Vantage::Home))
    }
}

/// How many things a day can bring back.
pub(super) fn count_due(history: &History<'_>, day: u32) -> usize {
    due(history, day).iter().map(Vec::len).sum()
}

/// All that is due, by kind in the order of a round, and with one turn for each drill.
fn due(history: &History<'_>, today: u32) -> [Vec<Turn>; 7] {
    let syllabus = &history.course.syllabus;
    let mut kinds: [Vec<Turn>; 7] = Default::default();
    let [quizzes, predictions, questions, drills, tasks, exam_tasks, labs] = &mut kinds;

    let add = |turns: &mut Vec<Turn>, exercise: Exercise, title: &str, seconds: u32| {
        if turns.iter().all(|turn| turn.exercise != exercise) {
            turns.push(Turn { exercise, title: title.to_owned(), seconds });
        }
    };

    for card in history.learning.due(today) {
        let title = syllabus.note(&card.note).map_or(&card.note, |note| &note.title);
        add(quizzes, Exercise::Quiz { note: card.note.clone(), id: card.question }, title, QUIZ_SECONDS);
    }

    let step_of = |note: &str, step: &str| {
        let note = syllabus.note(note)?;
        Some((note, note.steps.iter().find(|entry| entry.id == step)?))
    };
    for miss in history.learning.levels.due(today) {
        match miss {
            Miss::Prediction { note, step } => {
                let is_known = is_block_id(step) || step_of(note, step).is_some();
                let Some(entry) = syllabus.note(note).filter(|_| is_known) else { continue };
                let exercise = Exercise::Prediction { note: note.clone(), step: step.clone() };
                add(predictions, exercise, &entry.title, PREDICTION_SECONDS);
            }
            Miss::Question(slug) => {
                let Some((_, title)) = syllabus.questions.iter().find(|(known, _)| known == slug) else { continue };
                add(questions, Exercise::Question(slug.clone()), title, QUESTION_SECONDS);
            }
            Miss::Step { note, step } => {
                let Some((entry, _)) = step_of(note, step) else { continue };
                let Some(closing) = entry.steps.last() else { continue };

                // The miss is on the drill's card, which has a schedule of its own.
                let has_drill = syllabus.drill_for(note, step).is_some_and(|it| history.drills.card(&it.id).is_some());
                // Until the learner has reached the closing task, continuing the note leads there.
                let is_reached = history.learning.levels.of_step(note, &closing.id).is_some();
                if is_reached && !has_drill {
                    add(tasks, Exercise::ClosingTask(note.clone()), &entry.title, TASK_SECONDS);
                }
            }
            Miss::ExamTask(slug) => {
                let Some(task) = syllabus.tasks.iter().find(|task| task.slug == *slug) else { continue };
                // A retry starts from its exam, which a file with only your progress does not bring along.
                if history.exams.iter().flat_map(|exam| &exam.sheets).any(|sheet| sheet.task == *slug) {
                    add(exam_tasks, Exercise::ExamTask(slug.clone()), &task.subject, EXAM_TASK_SECONDS);
                }
            }
            Miss::Lab(slug) => {
                let Some(lab) = syllabus.lab(slug).filter(|_| history.solved_labs.contains(slug)) else { continue };
                add(labs, Exercise::Lab(slug.clone()), &lab.title, lab.minutes * 60);
            }
        }
    }

    for drill in due_drills(history, today) {
        add(drills, Exercise::Drills(vec![drill.id.clone()]), "", DRILL_SECONDS);
    }
    drills.truncate(DRILLS_MAX);

    kinds
}

/// The drills that are due, the most pressing first.
pub(crate) fn due_drills<'a>(history: &History<'a>, today: u32) -> Vec<&'a DrillEntry> {
    let drills = history.course.syllabus.drills.iter();
    let mut reviews = Vec::from_iter(drills.filter_map(|it| Some((it, history.drills.card(&it.id)?))));
    reviews.retain(|(_, card)| card.is_due(today));
    reviews.sort_by_key(|(drill, card)| (card.is_known(), !drill.is_core, card.due()));
    reviews.into_iter().map(|(drill, _)| drill).collect()
}

/// Makes one turn of all drills, which follow each other.
fn join_drills(turns: impl Iterator<Item = Turn>) -> Vec<Turn> {
    let mut joined: Vec<Turn> = Vec::new();
    for turn in turns {
        match (joined.last_mut(), &turn.exercise) {
            (Some(Turn { exercise: Exercise::Drills(ids), seconds, .. }), Exercise::Drills(more)) => {
                ids.extend_from_slice(more);
                *seconds += turn.seconds;
            }
            _ => joined.push(turn),
        }
    }

    for turn in &mut joined {
        if let Exercise::Drills(ids) = &turn.exercise {
            turn.title = count(ids.len() as u32, "drill");
        }
    }
    joined
}
