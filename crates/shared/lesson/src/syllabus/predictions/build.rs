//! Takes the predictions out of their notes.

use super::{Prediction, block_id};
use crate::exam::Values;
use crate::folder::Content;
use crate::html::{self, Context, blocks, escape, inlines, question_data};
use crate::step::{OtherCase, Step};
use crate::{Move, Note, Run};

/// How many of the earlier steps a prediction recalls.
const RECALLED_STEPS: usize = 3;

impl Content {
    /// For a site under the path `base`.
    pub fn predictions(&self, base: &str) -> Vec<Prediction> {
        let context = Context::new(base, &self.glossary);
        self.notes.iter().flat_map(|(_, note)| note.predictions(&context)).collect()
    }
}

impl Note {
    /// Its predictions, as Today asks them.
    pub fn predictions(&self, context: &Context<'_>) -> Vec<Prediction> {
        let steps = self.steps();
        let of_step = |(at, step): (usize, &&Step)| match &step.again {
            Some(case) => other_cases(context, self, &step.task.id, case),
            None => Vec::from_iter(recalled(context, self, &steps[..=at])),
        };

        let of_run = |run: &Run| match run.prediction.as_ref().and_then(|prediction| prediction.again.as_ref()) {
            Some(case) => other_cases(context, self, &block_id(&run.script), case),
            None => Vec::from_iter(of_block(self, run)),
        };

        steps.iter().enumerate().flat_map(of_step).chain(self.runs().into_iter().flat_map(of_run)).collect()
    }
}

impl Prediction {
    fn filled(mut self, values: &Values) -> Self {
        let choices = self.question.choices.iter_mut().flat_map(|choice| [&mut choice.text, &mut choice.feedback]);
        for text in [&mut self.situation, &mut self.question.text, &mut self.explanation].into_iter().chain(choices) {
            *text = values.fill(text);
        }
        self
    }
}

/// The section `again` of the step or the block with this ID, with each of its sets of values.
fn other_cases(context: &Context<'_>, note: &Note, id: &str, case: &OtherCase) -> Vec<Prediction> {
    let prediction = Prediction {
        note: note.slug.clone(),
        step: id.to_owned(),
        situation: String::new(),
        question: question_data(context, &case.quiz),
        explanation: inlines(context, &case.quiz.explanation),
    };
    case.draws.iter().map(|values| prediction.clone().filled(values)).collect()
}

/// The prediction of the last of the steps, as the note has it.
fn recalled(context: &Context<'_>, note: &Note, steps: &[&Step]) -> Option<Prediction> {
    let (step, earlier) = steps.split_last()?;
    let quiz = step.prediction.as_ref()?;

    let recall = |step: &&Step| match (inlines(context, &step.title), html::solution(&step.task.solution)) {
        (title, commands) if commands.is_empty() => format!("<li>{title}</li>"),
        (title, commands) => format!("<li><details><summary>{title}</summary>{commands}</details></li>"),
    };
    let first = earlier.len().saturating_sub(RECALLED_STEPS);
    let situation = format!(
        "<ol start=\"{}\">{}<li><strong>{}</strong></li></ol>{}{}",
        first + 1,
        earlier[first..].iter().map(recall).collect::<String>(),
        inlines(context, &step.title),
        blocks(context, &step.text),
        html::solution(&step.task.solution),
    );

    let prediction = Prediction {
        note: note.slug.clone(),
        step: step.task.id.clone(),
        situation,
        question: question_data(context, quiz),
        explanation: blocks(context, &step.result),
    };

    // The reader of a closing task has seen its first values.
    Some(step.task.values(1).into_iter().fold(prediction, Prediction::filled))
}

fn of_block(note: &Note, run: &Run) -> Option<Prediction> {
    let block = html::run_block(run);

    Some(Prediction {
        note: note.slug.clone(),
        step: block_id(&block.script),
        question: block.prediction?,
        explanation: format!("<p>It prints:</p><pre><code>{}</code></pre>", escape(&block.expected?)),
        situation: html::solution(&[Move::Commands(block.script)]),
    })
}
