//! How far the learner has come with one drill, and with a tool.

use crate::store::kinds::drills::Record;
use lesson::syllabus::DrillEntry;

/// The standing of a drill on the map.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mastery {
    Known,
    /// Known, and due for a review.
    Due,
    Missed,
    New,
}

impl Mastery {
    /// The standing of the drill with this id.
    pub fn new(record: &Record, id: &str, today: u32) -> Self {
        match record.card(id) {
            Some(card) if !card.is_known() => Self::Missed,
            Some(card) if card.is_due(today) => Self::Due,
            Some(_) => Self::Known,
            None => Self::New,
        }
    }
}

/// Counts of the drills of one tool.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ToolProgress {
    pub tool: &'static str,
    /// The size of the everyday core, and how much of it is known and not yet tried.
    pub core: usize,
    pub core_known: usize,
    pub core_new: usize,
    /// The drills outside the core, and how many of them are known.
    pub others: usize,
    pub others_known: usize,
    pub due: usize,
    /// The latest day on which one of them was graded; `None` if the learner has not begun.
    pub last_day: Option<u32>,
}

impl ToolProgress {
    /// Cards of drills that no longer exist do not count.
    pub fn new(tool: &'static str, drills: &[DrillEntry], record: &Record, today: u32) -> Self {
        let mut progress = Self { tool, ..Self::default() };
        for drill in drills.iter().filter(|drill| drill.tool == tool) {
            let card = record.card(&drill.id);
            let known = usize::from(card.is_some_and(|card| card.is_known()));

            if drill.is_core {
                progress.core += 1;
                progress.core_known += known;
                progress.core_new += usize::from(card.is_none());
            } else {
                progress.others += 1;
                progress.others_known += known;
            }
            progress.due += usize::from(card.is_some_and(|card| card.is_due(today)));
            progress.last_day = progress.last_day.max(card.map(|card| card.day));
        }
        progress
    }

    /// The progress against the core, in words.
    pub fn summary(&self) -> String {
        format!("You know {} of {} everyday commands", self.core_known, self.core)
    }
}
