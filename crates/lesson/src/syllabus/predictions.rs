//! The predictions of all steps and run blocks, each with enough of its note to be asked again in Today.

#[cfg(not(target_family = "wasm"))]
mod build;
#[cfg(not(target_family = "wasm"))]
mod names;

use crate::data::{Answer, Html, Question};
use crate::exam::{RECORD, UNIT, Values};
use fnv1a::Fnv32;

/// What the ID of a run block begins with. That of a step has no underscore.
const BLOCK_PREFIX: &str = "run_";

/// A prediction outside its note. Its texts have placeholders until it is [drawn](Self::drawn).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Prediction {
    pub note: String,
    /// The ID of its step, or a [`block_id`].
    pub step: String,
    /// What has been done before, and what the step does.
    pub situation: Html,
    pub question: Question,
    pub explanation: Html,
    /// Names that can take the place of those in the note; empty if it has none that can change.
    pub substitutes: Vec<String>,
}

impl Prediction {
    /// The prediction with the names for a day.
    #[must_use]
    pub fn drawn(mut self, day: u32) -> Self {
        let mut values = Values::default();
        for position in 0..self.substitutes.len() {
            let substitute = &self.substitutes[(day as usize + position) % self.substitutes.len()];
            values.add(&placeholder(position), substitute);
        }

        for text in self.texts_mut() {
            *text = values.fill(text);
        }
        self
    }

    fn texts_mut(&mut self) -> impl Iterator<Item = &mut Html> {
        let choices = self.question.choices.iter_mut().flat_map(|choice| [&mut choice.text, &mut choice.feedback]);
        [&mut self.situation, &mut self.question.text, &mut self.explanation].into_iter().chain(choices)
    }
}

fn placeholder(position: usize) -> String {
    format!("name-{position}")
}

/// What a run block is called in the record of learning. It lasts as long as the commands stay the same.
pub fn block_id(script: &str) -> String {
    format!("{BLOCK_PREFIX}{}", Fnv32::of(script.as_bytes()))
}

/// Whether an ID is that of a run block, and not of a step.
pub fn is_block_id(id: &str) -> bool {
    id.starts_with(BLOCK_PREFIX)
}

/// The content of `predictions.txt`.
pub fn to_text(predictions: &[Prediction]) -> String {
    let record = |Prediction { note, step, situation, question, explanation, substitutes }: &Prediction| {
        let substitutes = substitutes.join(" ");
        let mut fields: Vec<&str> = vec![note, step, &substitutes, situation, explanation, &question.text];
        for choice in &question.choices {
            fields.extend([if choice.is_right { "right" } else { "wrong" }, &choice.text, &choice.feedback]);
        }
        fields.join(UNIT) + RECORD
    };
    predictions.iter().map(record).collect()
}

/// Reads what [`to_text`] has written; `None` if it is another file.
pub fn from_text(text: &str) -> Option<Vec<Prediction>> {
    let answer = |fields: &[&str]| {
        let [verdict, text, feedback] = *fields else { return None };
        Some(Answer { text: text.into(), is_right: verdict == "right", feedback: feedback.into() })
    };
    let prediction = |record: &str| {
        let fields: Vec<&str> = record.split(UNIT).collect();
        let [note, step, substitutes, situation, explanation, text, ref choices @ ..] = fields[..] else { return None };
        Some(Prediction {
            note: note.into(),
            step: step.into(),
            situation: situation.into(),
            question: Question { text: text.into(), choices: choices.chunks(3).map(answer).collect::<Option<_>>()? },
            explanation: explanation.into(),
            substitutes: substitutes.split_terminator(' ').map(str::to_owned).collect(),
        })
    };
    text.split_terminator(RECORD).map(prediction).collect()
}
