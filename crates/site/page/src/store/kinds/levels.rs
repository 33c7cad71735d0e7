//! How well the learner knows each step, lab, question and trial, where they are in each note, and what comes back.
//!
//! It is a part of the [record of learning](super::learning::Record), but has a key of its own: an open tab of an
//! earlier release drops the lines that it does not know.

use super::learning::{INTERVALS, is_due, is_path};
use crate::moved::MOVED;
use crate::route::is_slug;
use lesson::moved::Spot;
use lesson::syllabus::predictions::block_id;

/// The most items of a list, which is far more than the site has.
const ITEMS_MAX: usize = 10_000;
/// The longest ID of a step, in bytes.
const STEP_ID_MAX: usize = 200;

/// How the learner has done something, from the least to the most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    Seen,
    Helped,
    Alone,
}

impl Level {
    const ALL: [Self; 3] = [Self::Seen, Self::Helped, Self::Alone];

    /// Its word in the record.
    fn word(self) -> &'static str {
        match self {
            Self::Seen => "seen",
            Self::Helped => "helped",
            Self::Alone => "alone",
        }
    }
}

/// The step with which the learner continues a note.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Place {
    /// Its ID. A rewritten note may no longer have it.
    pub step: String,
    /// Counted from 1. After the last step, it is one more than `total`, and `step` is the last one.
    pub number: usize,
    /// The number of steps that the note had at the time.
    pub total: usize,
}

/// Something that the learner has missed or has needed help with. Notes, labs and questions are named by their slugs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Miss {
    /// With the ID of a step or of a run block.
    Prediction {
        note: String,
        step: String,
    },
    Step {
        note: String,
        step: String,
    },
    Lab(String),
    Question(String),
    ExamTask(String),
}

impl Miss {
    /// The prediction of the run block with these commands.
    pub fn of_block(note: &str, script: &str) -> Self {
        Self::Prediction { note: note.to_owned(), step: block_id(script) }
    }

    /// Its two words in the record.
    fn to_text(&self) -> String {
        match self {
            Self::Prediction { note, step } => format!("prediction {note}#{step}"),
            Self::Step { note, step } => format!("step {note}#{step}"),
            Self::Lab(lab) => format!("lab {lab}"),
            Self::Question(question) => format!("question {question}"),
            Self::ExamTask(task) => format!("task {task}"),
        }
    }

    fn parse(kind: &str, name: &str) -> Option<Self> {
        let in_note = name.split_once('#').filter(|(note, step)| is_slug(note) && is_step_id(step));
        match (kind, in_note) {
            ("prediction", Some((note, step))) => {
                let Spot { note, id } = MOVED.prediction(note, step);
                Some(Self::Prediction { note: note.into(), step: id.into() })
            }
            ("step", Some((note, step))) => {
                let Spot { note, id } = MOVED.step(note, step);
                Some(Self::Step { note: note.into(), step: id.into() })
            }
            ("lab", _) if is_slug(name) => Some(Self::Lab(name.into())),
            ("question", _) if is_slug(name) => Some(Self::Question(name.into())),
            ("task", _) if is_slug(name) => Some(Self::ExamTask(name.into())),
            _ => None,
        }
    }
}

/// A miss with its schedule. One that is learned stays in the record, so that an older export does not bring it back.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Repeat {
    miss: Miss,
    /// How often it has gone well since.
    streak: usize,
    /// The local day since 1970 of the latest try that counted.
    tried_on: u32,
}

impl Repeat {
    /// `None` once it is learned.
    fn due(&self) -> Option<u32> {
        INTERVALS.get(self.streak).map(|days| self.tried_on.saturating_add(*days))
    }

    /// The later try counts, and on the same day the worse one.
    fn replaces(&self, other: &Self) -> bool {
        (self.tried_on, other.streak) > (other.tried_on, self.streak)
    }
}

/// Nothing is ever removed from it, and a level never falls.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Levels {
    /// Sorted by their keys: a path, or the [`step_key`] of a step.
    best: Vec<(String, Level)>,
    /// By the slug of the note.
    places: Vec<(String, Place)>,
    repeats: Vec<Repeat>,
}

fn step_key(note: &str, step: &str) -> String {
    format!("notes/{note}#{step}")
}

/// See [`Levels::counts_all_steps`]. It has the form of a path, so an open tab of an earlier release keeps it.
fn all_steps_key(note: &str) -> String {
    format!("all-steps/{note}")
}

fn is_step_id(text: &str) -> bool {
    (1..=STEP_ID_MAX).contains(&text.len())
        && text.chars().all(|letter| letter.is_alphanumeric() || "-_".contains(letter))
}

pub(super) fn is_key(text: &str) -> bool {
    text.split_once('#').map_or_else(|| is_path(text), |(path, step)| is_path(path) && is_step_id(step))
}

pub(super) fn merge(ours: &str, theirs: &str) -> String {
    let mut levels = Levels::default();
    levels.merge(ours);
    levels.merge(theirs);
    levels.to_text()
}

impl Levels {
    fn position(&self, key: &str) -> Result<usize, usize> {
        self.best.binary_search_by(|(known, _)| known.as_str().cmp(key))
    }

    /// The best level of what has this path, such as `labs/scale`. See also [`super::learning::Record::level`].
    pub fn of(&self, path: &str) -> Option<Level> {
        self.position(path).ok().map(|index| self.best[index].1)
    }

    /// Raises the level of what has this path. A path is two slugs with a slash; any other is ignored.
    pub fn reach(&mut self, path: &str, level: Level) {
        let key = MOVED.key(path);
        match self.position(&key) {
            Ok(index) => self.best[index].1 = self.best[index].1.max(level),
            Err(index) if is_key(path) && self.best.len() < ITEMS_MAX => self.best.insert(index, (key, level)),
            Err(_) => {}
        }
    }

    /// The best level of a step, by the slug of its note and its ID.
    pub fn of_step(&self, note: &str, step: &str) -> Option<Level> {
        self.of(&MOVED.key(&step_key(note, step)))
    }

    /// Raises the level of a step.
    pub fn reach_step(&mut self, note: &str, step: &str, level: Level) {
        self.reach(&step_key(note, step), level);
    }

    /// Raises the level of a note's last step. What that step has earned the note in an earlier release stays.
    pub fn reach_last_step(&mut self, note: &str, step: &str, level: Level) {
        if let Some(earlier) = self.of_step(note, step).filter(|_| !self.counts_all_steps(note)) {
            self.reach(&format!("notes/{note}"), earlier);
        }
        self.reach(&all_steps_key(note), Level::Seen);
        self.reach_step(note, step, level);
    }

    /// Whether all steps decide the level of a note. In an earlier release, the last one did.
    pub fn counts_all_steps(&self, note: &str) -> bool {
        self.of(&all_steps_key(note)).is_some()
    }

    /// The IDs and levels of a note's steps in alphabetical order, including those that a rewritten note has lost.
    pub fn steps(&self, note: &str) -> impl Iterator<Item = (&str, Level)> + use<'_> {
        let prefix = step_key(note, "");
        let (Ok(first) | Err(first)) = self.position(&prefix);
        self.best[first..].iter().map_while(move |(key, level)| Some((key.strip_prefix(&prefix)?, *level)))
    }

    /// Where the learner continues the note with this slug.
    pub fn place(&self, note: &str) -> Option<&Place> {
        self.places.iter().find(|(known, _)| known == note).map(|(_, place)| place)
    }

    /// Moves that place, forward or back.
    pub fn set_place(&mut self, note: &str, place: Place) {
        match self.places.iter().position(|(known, _)| known == note) {
            Some(index) => self.places[index].1 = place,
            None if self.places.len() < ITEMS_MAX => self.places.push((note.to_owned(), place)),
            None => {}
        }
    }

    /// Records a try on a local day since 1970. A failure comes back tomorrow, and each success on or after the due day
    /// lengthens the interval. Returns the days until it comes back, if this try has decided that.
    pub fn review(&mut self, miss: Miss, is_success: bool, today: u32) -> Option<u32> {
        let known = self.repeats.iter().position(|repeat| repeat.miss == miss);
        let streak = match known.map(|index| &self.repeats[index]) {
            _ if !is_success => 0,
            Some(repeat) if repeat.due().is_some_and(|due| is_due(due, today)) => repeat.streak + 1,
            _ => return None,
        };

        let repeat = Repeat { miss, streak, tried_on: today };
        match known {
            Some(index) => self.repeats[index] = repeat,
            None => self.repeats.push(repeat),
        }
        INTERVALS.get(streak).copied()
    }

    /// The local day since 1970 of the latest try that counted, if that was a failure.
    pub fn failed_on(&self, miss: &Miss) -> Option<u32> {
        self.repeats.iter().find(|repeat| repeat.miss == *miss && repeat.streak == 0).map(|repeat| repeat.tried_on)
    }

    /// Whether it was missed, and has gone well when it came back.
    pub fn is_made_up(&self, miss: &Miss) -> bool {
        self.repeats.iter().any(|repeat| repeat.miss == *miss && repeat.streak > 0)
    }

    /// All that still has to come back, with its due day, in the order in which it was first missed.
    pub fn misses(&self) -> impl Iterator<Item = (&Miss, u32)> {
        self.repeats.iter().filter_map(|repeat| Some((&repeat.miss, repeat.due()?)))
    }

    /// What is due on a local day since 1970.
    pub fn due(&self, today: u32) -> impl Iterator<Item = &Miss> {
        self.misses().filter(move |(_, due)| is_due(*due, today)).map(|(miss, _)| miss)
    }

    /// As it is stored and exported; empty if it has nothing.
    pub fn to_text(&self) -> String {
        let mut text = String::new();
        for (key, level) in &self.best {
            text += &format!("{} {key}\n", level.word());
        }
        for (note, Place { step, number, total }) in &self.places {
            text += &format!("place {note} {step} {number} {total}\n");
        }
        for Repeat { miss, streak, tried_on } in &self.repeats {
            text += &format!("repeat {} {streak} {tried_on}\n", miss.to_text());
        }
        text
    }

    /// Adds what a text has. The text is untrusted; lines that make no sense are skipped.
    pub(super) fn merge(&mut self, text: &str) {
        for line in text.lines() {
            self.merge_line(line);
        }
    }

    /// Later releases may add words at the end of a line.
    fn merge_line(&mut self, line: &str) -> Option<()> {
        match line.split_whitespace().collect::<Vec<_>>()[..] {
            ["place", note, step, number, total, ..] if is_slug(note) && is_step_id(step) => {
                let Spot { note, id: step } = MOVED.step(note, step);
                let place = Place { step: step.to_owned(), number: number.parse().ok()?, total: total.parse().ok()? };
                // A note also takes the attempt that has come further.
                if self.place(note).is_none_or(|known| known.number < place.number) {
                    self.set_place(note, place);
                }
            }
            ["repeat", kind, name, streak, tried_on, ..] => {
                let miss = Miss::parse(kind, name)?;
                self.merge_repeat(Repeat { miss, streak: streak.parse().ok()?, tried_on: tried_on.parse().ok()? });
            }
            [word, key, ..] => self.reach(key, Level::ALL.into_iter().find(|level| level.word() == word)?),
            _ => {}
        }
        Some(())
    }

    fn merge_repeat(&mut self, repeat: Repeat) {
        match self.repeats.iter().position(|known| known.miss == repeat.miss) {
            Some(index) if repeat.replaces(&self.repeats[index]) => self.repeats[index] = repeat,
            None if self.repeats.len() < ITEMS_MAX => self.repeats.push(repeat),
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_level_never_falls_and_steps_belong_to_one_note() {
        let mut levels = Levels::default();
        levels.reach_step("pods", "run", Level::Alone);
        levels.reach_step("pods", "run", Level::Seen);
        levels.reach_step("pods", "look", Level::Helped);
        levels.reach_step("pods-2", "other", Level::Seen);
        levels.reach("notes/pods", Level::Seen);

        assert_eq!(Vec::from_iter(levels.steps("pods")), [("look", Level::Helped), ("run", Level::Alone)]);
        assert_eq!(levels.of("notes/pods"), Some(Level::Seen));
        assert_eq!(levels.of_step("pods", "other"), None);
    }

    #[test]
    fn merging_keeps_the_best_level_the_further_place_and_the_later_try() {
        let one = "alone labs/a\nseen notes/b#c\nplace b c 2 9\nrepeat lab a 1 20\nrepeat step b#c 2 30\n";
        let other = "helped labs/a\nhelped notes/b#c\nplace b d 3 9\nrepeat lab a 4 50\nrepeat step b#c 0 30\n";
        let both = "alone labs/a\nhelped notes/b#c\nplace b d 3 9\nrepeat lab a 4 50\nrepeat step b#c 0 30\n";

        assert_eq!([merge(one, other), merge(other, one), merge(both, one)], [both; 3]);
        assert_eq!(
            merge("", "alone <b>\nseen a/b#\nplace ../x a 1 1\nrepeat lab a x 1\nrepeat step a 0 1\nnew a/b"),
            ""
        );
    }

    #[test]
    fn a_miss_comes_back_after_growing_intervals_until_it_is_learned() {
        let mut levels = Levels::default();
        let miss = Miss::Prediction { note: "pods".into(), step: "delete".into() };
        assert_eq!(levels.review(miss.clone(), true, 0), None);
        assert_eq!(levels.review(miss.clone(), false, 0), Some(1));
        assert_eq!(levels.review(miss.clone(), true, 0), None, "it is not due yet");
        assert_eq!([0, 1].map(|day| levels.due(day).count()), [0, 1]);

        let older = levels.to_text();
        let days = [1, 4, 11, 32].map(|day| levels.review(miss.clone(), true, day));
        assert_eq!(days, [Some(3), Some(7), Some(21), None]);
        levels.merge(&older);
        assert_eq!(levels.misses().count(), 0);
    }

    #[test]
    fn the_steps_of_a_course_ten_times_as_long_are_read_again() {
        let mut levels = Levels::default();
        for number in 0..7_000 {
            levels.reach_step(&format!("note-{}", number / 20), &format!("step-{number}"), Level::Helped);
        }
        assert_eq!(merge(&levels.to_text(), "").lines().count(), 7_000);
    }
}
