//! Takes the predictions out of their notes.

use super::{Prediction, block_id, names};
use crate::folder::Content;
use crate::html::{self, Context, blocks, escape, inlines, question_data};
use crate::step::Step;
use crate::{Move, Note, Run};
use protocol::Preparation;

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
    /// Its predictions, with placeholders for the names that can change.
    pub fn predictions(&self, context: &Context<'_>) -> Vec<Prediction> {
        let all = scripts(self);
        let vary = |prediction: Prediction| {
            let names = names::chosen_in(&shown_scripts(self, &prediction.step), &all);
            names::vary(prediction, &names)
        };
        self.literal_predictions(context).into_iter().map(vary).collect()
    }

    /// Its predictions with the names that the note has.
    pub fn literal_predictions(&self, context: &Context<'_>) -> Vec<Prediction> {
        let steps = self.steps();
        let of_steps = (0..steps.len()).filter_map(|at| of_step(context, self, &steps[..=at]));
        of_steps.chain(self.runs().into_iter().filter_map(|run| of_block(self, run))).collect()
    }
}

/// All commands of a note, also the hidden ones.
fn scripts(note: &Note) -> Vec<&str> {
    let setup = note.setup.iter().flat_map(|setup| &setup.steps).filter_map(|preparation| match preparation {
        Preparation::Script(script) => Some(script.as_str()),
        _ => None,
    });
    let steps = note.steps().into_iter().flat_map(|step| step.task.scripts());
    setup.chain(steps).chain(note.runs().into_iter().map(|run| run.script.as_str())).collect()
}

/// The commands that the prediction of a step or a run block shows. A name from elsewhere has to stay, because the
/// reader only knows from the note what it stands for.
fn shown_scripts<'a>(note: &'a Note, id: &str) -> Vec<&'a str> {
    let steps = note.steps();
    match steps.iter().position(|step| step.task.id == id) {
        Some(at) => steps[at.saturating_sub(RECALLED_STEPS)..=at].iter().flat_map(|step| step.task.scripts()).collect(),
        None => note.runs().into_iter().map(|run| run.script.as_str()).filter(|it| block_id(it) == id).collect(),
    }
}

/// That of the last of the steps.
fn of_step(context: &Context<'_>, note: &Note, steps: &[&Step]) -> Option<Prediction> {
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

    let mut prediction = Prediction {
        note: note.slug.clone(),
        step: step.task.id.clone(),
        situation,
        question: question_data(context, quiz),
        explanation: blocks(context, &step.result),
        substitutes: Vec::new(),
    };

    // The reader of a closing task has seen its first values.
    if let Some(values) = step.task.values(1) {
        prediction.texts_mut().for_each(|text| *text = values.fill(text));
    }
    Some(prediction)
}

fn of_block(note: &Note, run: &Run) -> Option<Prediction> {
    let block = html::run_block(run);

    Some(Prediction {
        note: note.slug.clone(),
        step: block_id(&block.script),
        question: block.prediction?,
        explanation: format!("<p>It prints:</p><pre><code>{}</code></pre>", escape(&block.expected?)),
        situation: html::solution(&[Move::Commands(block.script)]),
        substitutes: Vec::new(),
    })
}
