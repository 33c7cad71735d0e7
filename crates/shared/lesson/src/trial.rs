//! The trial at the end of a track: a task for each of its skills, drawn from a seed, and done without help.
//!
//! Its tasks come from the exam, the incidents, the questions with the picture, and `content/trials/tasks`. All but the
//! questions become a [`Pool`], so they run, are scored and are proved as the tasks of an exam are.

#[cfg(not(target_family = "wasm"))]
pub(crate) mod file;
#[cfg(not(target_family = "wasm"))]
mod tasks;

use crate::exam::{Pool, RECORD, UNIT, mix};

/// About how long a trial takes.
pub const MINUTES: u32 = 20;
/// What the path of a trial has before the name of its track.
pub const FOLDER: &str = "trials/";

/// What [`Variant::task`] has before the name of a question with the picture.
const QUESTION: &str = "question:";
/// The separator of ASCII between a trial and its pool.
const FILE: &str = "\u{1c}";

/// A trial with everything that it can draw.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Trial {
    /// The name and the title of its track.
    pub track: String,
    pub track_title: String,
    pub summary: String,
    /// The notes of its track, in their order.
    pub notes: Vec<String>,
    /// The variants of one skill follow each other.
    pub variants: Vec<Variant>,
    pub pool: Pool,
}

/// One way to test a skill.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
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
        let head =
            [&self.track, &self.track_title, &self.summary, &self.notes.join(" ")].map(String::as_str).join(UNIT);
        let variant = |one: &Variant| [&one.skill, &one.task, &one.notes.join(" ")].map(String::as_str).join(UNIT);

        let records: Vec<String> = [head].into_iter().chain(self.variants.iter().map(variant)).collect();
        [records.join(RECORD), self.pool.to_text()].join(FILE)
    }

    /// Reads the file for the site; `None` if it is another file.
    pub fn from_text(text: &str) -> Option<Self> {
        let words = |text: &str| text.split(' ').map(str::to_owned).collect();
        let variant = |record: &str| {
            let [skill, task, notes] = record.split(UNIT).collect::<Vec<_>>()[..] else { return None };
            Some(Variant { skill: skill.to_owned(), task: task.to_owned(), notes: words(notes) })
        };

        let (own, pool) = text.split_once(FILE)?;
        let (head, variants) = own.split_once(RECORD)?;
        let [track, track_title, summary, notes] = head.split(UNIT).collect::<Vec<_>>()[..] else { return None };
        Some(Self {
            track: track.to_owned(),
            track_title: track_title.to_owned(),
            summary: summary.to_owned(),
            notes: words(notes),
            variants: variants.split(RECORD).map(variant).collect::<Option<_>>()?,
            pool: Pool::from_text(pool)?,
        })
    }
}

/// The title of the trial of a track with this title.
pub fn title(track_title: &str) -> String {
    format!("Trial: {track_title}")
}
