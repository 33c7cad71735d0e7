//! Which commands the learner has met, in a note, a drill or a trial.

use super::{History, Standing};
use lesson::syllabus::{Example, NoteEntry, StepEntry};

impl<'a> History<'a> {
    /// What a step shows before it asks: an example of each command that is new to the learner and to its note.
    pub fn examples(&self, note: &str, step: &str) -> Vec<&'a Example> {
        let entry = self.course.syllabus.note(note).and_then(|note| note.steps.iter().find(|entry| entry.id == step));
        let examples = entry.into_iter().flat_map(|entry| &entry.examples);
        examples.filter(|example| !example.terms.iter().all(|term| self.has_met(term))).collect()
    }

    /// Whether the learner has typed a [term](lesson::syllabus). They have not watched a step that they have skipped.
    fn has_met(&self, term: &String) -> bool {
        let syllabus = &self.course.syllabus;
        let has_typed = |note: &NoteEntry, step: &StepEntry| {
            let of_step = Standing::from(self.learning.levels.of_step(&note.slug, &step.id));
            of_step.is_done() || self.recorded(&format!("notes/{}", note.slug)).is_done()
        };
        let is_in_note =
            |note: &NoteEntry| note.steps.iter().any(|step| step.terms.contains(term) && has_typed(note, step));

        let mut drills = syllabus.drills.iter().filter(|drill| drill.ties.terms.contains(term));
        drills.any(|drill| self.drills.answered(&drill.id).is_some()) || syllabus.notes.iter().any(is_in_note)
    }
}
