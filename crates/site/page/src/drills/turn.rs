//! One drill in a round: its answers, its grade, and what the learner is told.

use super::{Entry, Purpose};
use crate::store::kinds::drills::Recall;
use lesson::drill::{Deck, Drill, Question};
use lesson::judge::{AnswerKind, Item, Ruling};
use protocol::help::{Tip, Word};
use protocol::store::StillStore;
use protocol::trial::Outcome;
use serde::{Deserialize, Serialize};

/// A drill of the round, and what has become of it.
#[derive(Debug)]
pub struct Turn {
    pub deck: Deck,
    pub drill: Drill,
    pub purpose: Purpose,
    /// `None` until its stage is prepared.
    pub question: Option<Question>,
    pub answers: Vec<Answer>,
    /// The line that waits for its verdict.
    pub pending: Option<String>,
    /// Whether the model answer is visible.
    pub is_revealed: bool,
    /// An example never has one.
    pub grade: Option<Grade>,
    /// The model answer word by word, once it is revealed.
    pub model_words: Vec<Word>,
    /// The same for a line that the learner has asked about, until the next try.
    pub line_words: Vec<Word>,
    /// The ids of the requests for those words.
    pub(super) model_request: Option<u64>,
    pub(super) line_request: Option<u64>,
    /// What remains of its question and answers after a reload.
    pub(super) kept_recap: Option<Recap>,
}

/// A task with the learner's right answer, or else the model.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Recap {
    pub task: String,
    pub line: String,
}

/// A line that the learner has tried.
#[derive(Debug)]
pub struct Answer {
    pub line: String,
    pub outcome: Outcome,
    pub judgment: Ruling,
    /// They arrive after the judgment.
    pub tips: Vec<Tip>,
}

/// What the first try has decided.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Grade {
    pub recall: Recall,
    pub comeback: Comeback,
}

/// When a drill is asked again.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Comeback {
    ThisRound,
    InDays(u32),
    /// The browser has refused to store the grade.
    NotStored,
    /// An embedded round remembers nothing.
    Never,
}

/// What the learner is told about the latest answer. Reasons have code between backticks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Feedback<'a> {
    Right {
        is_after_miss: bool,
        comeback: Comeback,
        /// The model answer, if it has fewer words.
        shorter: Option<String>,
    },
    /// The line was no attempt at the task, and this is still to do.
    Looked(&'a str),
    ReadHelp,
    Slipped(&'a str),
    Wrong(&'a str),
}

impl Turn {
    pub(super) fn new(((deck, drill), purpose): (Entry<'_>, Purpose)) -> Self {
        Self {
            deck: deck.clone(),
            drill: drill.clone(),
            purpose,
            question: None,
            answers: Vec::new(),
            pending: None,
            is_revealed: purpose == Purpose::Example,
            grade: None,
            model_words: Vec::new(),
            line_words: Vec::new(),
            model_request: None,
            line_request: None,
            kept_recap: None,
        }
    }

    /// The first right answer.
    pub fn solution(&self) -> Option<&Answer> {
        self.answers.iter().find(|answer| answer.judgment.kind == AnswerKind::Right)
    }

    /// Its line in the summary of the round; `None` until its stage is prepared.
    pub fn recap(&self) -> Option<Recap> {
        let Some(question) = &self.question else { return self.kept_recap.clone() };
        let line = self.solution().map_or_else(|| question.model(), |answer| answer.line.clone());
        Some(Recap { task: question.task(), line })
    }

    /// Whether the first try was wrong, or the learner has asked for the answer.
    pub fn is_missed(&self) -> bool {
        self.grade.is_some_and(|grade| grade.recall == Recall::Missed)
    }

    /// `None` before the first answer, and while one is being tried.
    pub fn feedback(&self) -> Option<Feedback<'_>> {
        let Answer { line, judgment, .. } = self.answers.last().filter(|_| self.pending.is_none())?;
        let Some(reason) = &judgment.miss else {
            let model = self.question.as_ref()?.model();
            return Some(Feedback::Right {
                is_after_miss: self.is_missed(),
                comeback: self.grade.map_or(Comeback::ThisRound, |grade| grade.comeback),
                shorter: (count_words(&model) < count_words(line)).then_some(model),
            });
        };

        Some(match judgment.kind {
            AnswerKind::Look => Feedback::Looked(reason),
            AnswerKind::Help => Feedback::ReadHelp,
            AnswerKind::Slip => Feedback::Slipped(reason),
            _ => Feedback::Wrong(reason),
        })
    }

    /// The tips on the answer that has the [`Self::feedback`].
    pub fn tips(&self) -> &[Tip] {
        self.answers.last().filter(|_| self.pending.is_none()).map_or(&[], |answer| &answer.tips)
    }

    /// The state of the cluster, with what the latest answer has changed; empty until the stage is prepared.
    pub fn state(&self) -> Vec<Item<'_>> {
        let Some(question) = &self.question else { return Vec::new() };
        self.answers.last().map_or(&question.before, |answer| &answer.judgment.after).since(&question.before)
    }

    /// etcd's store after the latest answer, if its picture says more than [`Self::state`].
    pub fn store(&self) -> Option<StillStore> {
        let stage = &self.question.as_ref().filter(|_| self.deck.tool == "etcdctl")?.store;
        let store = self.answers.last().map_or(stage, |answer| &answer.outcome.store).open()?;

        let has_asked_etcd = store.view.command.as_ref().is_some_and(|command| {
            let has_acted = !command.deeds.is_empty() || !command.reports.is_empty();
            has_acted && !command.uses_version_2
        });
        (has_asked_etcd || self.drill.is_about_store()).then_some(store)
    }

    /// What an answer of this kind shows about the learner's memory, if anything.
    pub(super) fn recall(&self, kind: AnswerKind) -> Option<Recall> {
        let gives_away = |line: &str, tip: &Tip| self.question.as_ref().is_some_and(|it| it.is_given_away(line, tip));
        let has_helped = |answer: &Answer| match answer.judgment.kind {
            AnswerKind::Help => true,
            _ if answer.tips.iter().any(|tip| tip.explanation.is_some() || gives_away(&answer.line, tip)) => true,
            // The correction of a typo tells the learner nothing new.
            AnswerKind::Slip => false,
            _ => answer.tips.iter().any(|tip| tip.command.is_some()),
        };
        let is_aided = self.purpose == Purpose::Recall || self.answers.iter().any(has_helped);

        match kind {
            AnswerKind::Right if is_aided => Some(Recall::Aided),
            AnswerKind::Right => Some(Recall::Unaided),
            AnswerKind::Typical | AnswerKind::Wrong => Some(Recall::Missed),
            AnswerKind::Look | AnswerKind::Help | AnswerKind::Slip => None,
        }
    }
}

fn count_words(line: &str) -> usize {
    line.split([' ', '=', '/', '\'', '"']).filter(|word| !word.is_empty()).count()
}
