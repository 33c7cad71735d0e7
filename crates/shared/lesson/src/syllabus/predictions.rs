//! The predictions of all steps and run blocks, each with enough of its note to be asked again in Today.

#[cfg(not(target_family = "wasm"))]
mod build;

use crate::data::{self, Html, Question};
use fnv1a::Fnv32;
use serde::{Deserialize, Serialize};

/// What the ID of a run block begins with. That of a step has no underscore.
const BLOCK_PREFIX: &str = "run_";

/// A prediction outside its note. There is one for each set of values that it has.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Prediction {
    pub note: String,
    /// The ID of its step, or a [`block_id`].
    pub step: String,
    /// What has been done before, and what the step does; empty if the question says that itself.
    pub situation: Html,
    pub question: Question,
    pub explanation: Html,
}

/// The prediction of a step or a run block with the values for a day; `None` if the note no longer has it.
pub fn of_day<'a>(all: &'a [Prediction], note: &str, step: &str, day: u32) -> Option<&'a Prediction> {
    let draws = Vec::from_iter(all.iter().filter(|prediction| prediction.note == note && prediction.step == step));
    draws.get((day as usize).checked_rem(draws.len())?).copied()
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
    data::to_text(&predictions)
}

/// Reads what [`to_text`] has written; `None` if it is another file.
pub fn from_text(text: &str) -> Option<Vec<Prediction>> {
    data::from_text(text)
}
