//! Your choices in the predictions of a note. They are stored with its cluster, so a reload keeps them.

use crate::cluster::Cluster;
use crate::provenance::Section;
use crate::store::Browser;
use serde::{Deserialize, Serialize};

/// The ID of each step, with the position of the choice in its question.
#[derive(Default, Serialize, Deserialize)]
struct Guesses(Vec<(String, u32)>);

impl Section for Guesses {
    const TAG: u32 = 21;
}

impl<B: Browser> Cluster<'_, B> {
    /// The position of the choice that you have made in the step with this ID.
    pub fn guess(&self, step: &str) -> Option<usize> {
        let Guesses(all) = Guesses::read(self.session())?;
        let (_, choice) = all.into_iter().find(|(id, _)| id == step)?;
        choice.try_into().ok()
    }

    /// Stores such a choice.
    pub fn store_guess(&mut self, step: &str, choice: usize) {
        let Ok(choice) = choice.try_into() else { return };
        let Guesses(mut all) = Guesses::read(self.session()).unwrap_or_default();

        all.retain(|(id, _)| id != step);
        all.push((step.to_owned(), choice));
        self.store_tries(&Guesses(all));
    }
}
