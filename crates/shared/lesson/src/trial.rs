//! The trial at the end of a track: a task for each of its skills, drawn from a seed, and done without help.
//!
//! Its tasks come from the exam, the incidents, the questions with the picture, and `content/trials/tasks`. All but the
//! questions become a [`Pool`], so they run, are scored and are proved as the tasks of an exam are.

#[cfg(not(target_family = "wasm"))]
pub(crate) mod file;
#[cfg(not(target_family = "wasm"))]
mod tasks;

use crate::data;
use crate::exam::{Pool, mix};
use serde::{Deserialize, Serialize};

/// About how long a trial takes.
pub const MINUTES: u32 = 20;
/// What the path of a trial has before the name of its track.
pub const FOLDER: &str = "trials/";

/// What [`Variant::task`] has before the name of a question with the picture.
const QUESTION: &str = "question:";

/// A trial with everything that it can draw.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Trial {
    /// The name and the title of its track.
    pub track: String,
    pub track_title: String,
    pub summary: String,
    /// The notes of its track in their order, and then those of the tracks that it builds on.
    pub notes: Vec<String>,
    /// The variants of one skill follow each other.
    pub variants: Vec<Variant>,
    /// It travels in the format in which a running trial stores it.
    #[serde(skip)]
    pub pool: Pool,
}

/// One way to test a skill.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Variant {
    /// What you can do if you pass, as an imperative: "Draw the cluster from memory". It names no fault.
    pub skill: String,
    /// The name of a task in the pool, or of a question: see [`question_of`].
    pub task: String,
    /// The notes that it covers.
    pub notes: Vec<String>,
}

/// The name of the question with the picture that a [`Variant::task`] stands for; `None` for a task of the pool.
pub fn question_of(task: &str) -> Option<&str> {
    task.strip_prefix(QUESTION)
}

impl Trial {
    /// The title of its page.
    pub fn title(&self) -> String {
        title(&self.track_title)
    }

    /// The variants of each skill.
    pub fn skills(&self) -> impl Iterator<Item = &[Variant]> {
        self.variants.chunk_by(|one, other| one.skill == other.skill)
    }

    /// A variant of each skill, with the seed of its values. `seen` has the names and seeds of the tasks in earlier
    /// attempts, oldest first. A task only comes again after the other variants of its skill, and then has other values.
    pub fn draw(&self, seed: u64, seen: &[(&str, u64)]) -> Vec<(&Variant, u64)> {
        let last_seen = |variant: &Variant| seen.iter().rposition(|(task, _)| *task == variant.task);
        let chosen = self
            .skills()
            .filter_map(|variants| variants.iter().min_by_key(|one| (last_seen(one), mix(seed, &one.task))));

        let with_seed = |variant: &Variant| {
            let first = mix(!seed, &variant.task);
            let before = last_seen(variant).map(|at| seen[at].1);
            self.pool.task(&variant.task).map_or(first, |task| task.fresh_seed(first, before))
        };
        chosen.map(|variant| (variant, with_seed(variant))).collect()
    }

    /// The file for the site.
    pub fn to_text(&self) -> String {
        data::to_text(&(self, self.pool.to_text()))
    }

    /// Reads the file for the site; `None` if it is another file.
    pub fn from_text(text: &str) -> Option<Self> {
        let (trial, pool): (Self, String) = data::from_text(text)?;
        Some(Self { pool: Pool::from_text(&pool)?, ..trial })
    }
}

/// The title of the trial of a track with this title.
pub fn title(track_title: &str) -> String {
    format!("Trial: {track_title}")
}
