//! The predictions of all steps, each with enough of its note to be asked again in Today.

use crate::data::{Answer, Html, Question};
use crate::exam::{RECORD, UNIT};

/// A prediction outside its note.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Prediction {
    pub note: String,
    pub step: String,
    /// What has been done before, and what the step does.
    pub situation: Html,
    pub question: Question,
    pub explanation: Html,
}

/// The content of `predictions.txt`.
pub fn to_text(predictions: &[Prediction]) -> String {
    let record = |Prediction { note, step, situation, question, explanation }: &Prediction| {
        let mut fields: Vec<&str> = vec![note, step, situation, explanation, &question.text];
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
        let [note, step, situation, explanation, text, ref choices @ ..] = fields[..] else { return None };
        Some(Prediction {
            note: note.into(),
            step: step.into(),
            situation: situation.into(),
            question: Question { text: text.into(), choices: choices.chunks(3).map(answer).collect::<Option<_>>()? },
            explanation: explanation.into(),
        })
    };
    text.split_terminator(RECORD).map(prediction).collect()
}

#[cfg(not(target_family = "wasm"))]
mod build {
    use super::Prediction;
    use crate::Note;
    use crate::folder::Content;
    use crate::html::{self, Context, blocks, inlines, question_data};
    use crate::step::Step;

    /// How many of the earlier steps a prediction recalls.
    const RECALLED_STEPS: usize = 3;

    impl Content {
        /// For a site under the path `base`.
        pub fn predictions(&self, base: &str) -> Vec<Prediction> {
            let context = Context::new(base, &self.glossary);
            let of_note = |(_, note): &(String, Note)| {
                let steps = note.steps();
                Vec::from_iter((0..steps.len()).filter_map(|at| prediction(&context, note, &steps[..=at])))
            };
            self.notes.iter().flat_map(of_note).collect()
        }
    }

    /// That of the last of the steps.
    fn prediction(context: &Context<'_>, note: &Note, steps: &[&Step]) -> Option<Prediction> {
        let (step, earlier) = steps.split_last()?;
        let quiz = step.prediction.as_ref()?;

        let first = earlier.len().saturating_sub(RECALLED_STEPS);
        let done = earlier[first..].iter().map(|step| format!("<li>{}</li>", inlines(context, &step.title)));
        let situation = format!(
            "<ol start=\"{}\">{}<li><strong>{}</strong></li></ol>{}{}",
            first + 1,
            done.collect::<String>(),
            inlines(context, &step.title),
            blocks(context, &step.text),
            html::solution(&step.task.drawn(0).solution),
        );

        Some(Prediction {
            note: note.slug.clone(),
            step: step.task.id.clone(),
            situation,
            question: question_data(context, quiz),
            explanation: blocks(context, &step.result),
        })
    }
}
