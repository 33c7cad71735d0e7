//! Where the result of a trial or an exam leads if tasks were missed.

use super::{History, Lead, Standing};
use crate::route::Route;

/// A note or a chapter that teaches a task which the learner has missed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Gap {
    pub note: String,
    /// The number of the task, counted from 1.
    pub task: usize,
}

impl History<'_> {
    /// Leads to the first of these notes that the learner has not done alone, or else to the very first, and says why.
    pub fn close_gap(&self, gaps: &[Gap]) -> Option<Lead> {
        let notes = gaps.iter().filter_map(|gap| {
            let path = Route::Note(gap.note.clone()).path();
            Some((self.of_page(&path), path, self.course.syllabus.title(&gap.note)?, gap.task))
        });
        let (standing, path, title, task) = notes.min_by_key(|(standing, ..)| *standing == Standing::Alone)?;

        let reason = match standing {
            Standing::New => format!("Read this first, because task {task} needs it"),
            Standing::Alone => format!("You have done this note alone, but missed task {task}, which needs it"),
            _ => format!("Repeat this first, because task {task} needs it"),
        };
        Some(Lead::new(&path, &reason, title))
    }
}
