//! Your answers to the questions of a trial, which are judged when it ends. They have a record of their own, so that the
//! format of [`super::exams`] stays as it is.
//!
//! Each line has the name of a task's session, the time of the latest change in milliseconds since 1970, and the
//! [draft](crate::question::Asking::draft).

use crate::store::{Kind, Records};
use std::collections::BTreeMap;

/// The time and the draft of each task.
#[derive(Debug, Default)]
pub struct Answers(BTreeMap<String, (u64, String)>);

impl Answers {
    pub fn read(store: &dyn Records) -> Self {
        let mut answers = Self::default();
        answers.add(&store.record(Kind::TrialAnswers));
        answers
    }

    pub fn write(&self, store: &dyn Records) {
        store.set_record(Kind::TrialAnswers, self.to_text());
    }

    /// Empty if the task has no answer.
    pub fn get(&self, session: &str) -> &str {
        self.0.get(session).map_or("", |(_, draft)| draft)
    }

    /// An empty draft is stored too, or a merge would bring back the answer that you have cleared.
    pub fn set(&mut self, session: String, draft: &str, now: u64) {
        let (changed_at, stored) = self.0.entry(session).or_default();
        *changed_at = now.max(changed_at.saturating_add(1));
        draft.clone_into(stored);
    }

    /// Drops the answers of the sessions whose names begin like this.
    pub fn forget(&mut self, sessions: &str) {
        self.0.retain(|session, _| !session.starts_with(sessions));
    }

    /// Of two answers to one task, the later one is kept.
    fn add(&mut self, text: &str) {
        for line in text.lines() {
            let mut fields = line.splitn(3, ' ');
            let (Some(session), Some(Ok(changed_at))) = (fields.next(), fields.next().map(str::parse::<u64>)) else {
                continue;
            };

            if self.0.get(session).is_none_or(|(known, _)| *known < changed_at) {
                self.0.insert(session.to_owned(), (changed_at, fields.next().unwrap_or_default().to_owned()));
            }
        }
    }

    fn to_text(&self) -> String {
        let lines: Vec<String> =
            self.0.iter().map(|(session, (at, draft))| format!("{session} {at} {draft}\n")).collect();
        lines.concat()
    }
}

pub(super) fn merge(ours: &str, theirs: &str) -> String {
    let mut answers = Answers::default();
    answers.add(ours);
    answers.add(theirs);
    answers.to_text()
}
