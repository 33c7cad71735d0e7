//! Which drills the learner knows, when each is due again, and the days with practice.

use super::learning::{self, Level, Miss};
use crate::route::is_slug;
use crate::store::{Kind, Records};
use lesson::syllabus::DrillEntry;
use serde::{Deserialize, Serialize};

/// The days until a drill comes back, by level. A miss leads to level 0, and each success to the next one.
const INTERVALS: [u32; 5] = [1, 3, 7, 21, 60];
/// The level of a drill that the learner knew when they first saw it.
const KNOWN_AT_ONCE: usize = 2;
/// The level after a right answer with help.
const AIDED: usize = 1;
/// The most cards, and the most days. The site has far fewer drills.
const ITEMS_MAX: usize = 5_000;

/// The whole record. Its cards and days are sorted, so the order of merges does not matter.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Record {
    cards: Vec<(String, Card)>,
    days: Vec<u32>,
    /// Not stored: the drills whose command the learner has found alone in a note, or has shown in a trial.
    found: Vec<String>,
    /// Not stored: the drills whose command they have looked up in a note, with the day.
    looked_up: Vec<(String, u32)>,
}

/// The standing of one drill.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Card {
    /// The day on which it has reached its level.
    pub day: u32,
    level: usize,
}

/// How well the learner has remembered a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Recall {
    Missed,
    /// Right, after an example, a program's help or a tip.
    Aided,
    Unaided,
}

impl Card {
    /// A card from the future was written under a wrong clock. Its age is unknown, so it is due.
    pub fn is_due(self, today: u32) -> bool {
        !(self.day..self.due()).contains(&today)
    }

    /// The day on which it comes back.
    pub fn due(self) -> u32 {
        self.day.saturating_add(INTERVALS[self.level])
    }

    /// Whether the latest answer that counted was right.
    pub fn is_known(self) -> bool {
        self.level > 0
    }

    /// Whether it was also given without an example or other help.
    pub fn is_known_unaided(self) -> bool {
        self.level > AIDED
    }
}

pub(super) fn merge(ours: &str, theirs: &str) -> String {
    let mut record = Record::default();
    [ours, theirs].into_iter().for_each(|text| record.merge(text));
    record.to_text()
}

impl Record {
    /// The stored record.
    pub fn read(store: &dyn Records) -> Self {
        let mut record = Self::default();
        record.merge(&store.record(Kind::Drills));
        record
    }

    /// The stored record, with what the notes and the trials say about the commands of these drills.
    pub fn with_notes(store: &dyn Records, drills: &[DrillEntry]) -> Self {
        let mut record = Self::read(store);
        let levels = learning::Record::read(store).levels;
        let is_found = |(note, step): &(String, String)| {
            levels.of_step(note, step).max(levels.of(&format!("notes/{note}"))) == Some(Level::Alone)
        };

        for drill in drills {
            if drill.ties.asked_in.iter().any(is_found) {
                record.found.push(drill.id.clone());
            }
            for (note, step) in drill.ties.repeats.iter().cloned() {
                if let Some(day) = levels.failed_on(&Miss::Step { note, step }) {
                    record.looked_up.push((drill.id.clone(), day));
                }
            }
        }
        record
    }

    /// Stores a record that was just read and changed. Returns whether the browser has taken it.
    #[must_use]
    pub fn write(&self, store: &dyn Records) -> bool {
        store.set_record(Kind::Drills, self.to_text())
    }

    /// The standing of a drill that was answered before, or whose command was looked up, which counts as a miss.
    pub fn card(&self, id: &str) -> Option<Card> {
        let answered = self.answered(id);
        // A card that was due anyway stays, so that a day from a wrong clock cannot outlast every answer.
        let is_news = |day: &u32| answered.is_none_or(|card| (card.day..card.due()).contains(day));

        let days = self.looked_up.iter().filter(|(other, _)| other == id).map(|(_, day)| *day);
        days.filter(is_news).max().map(|day| Card { day, level: 0 }).or(answered)
    }

    /// Whether the learner needs no example of a drill, because they have found its command elsewhere.
    pub fn is_found(&self, id: &str) -> bool {
        self.found.iter().any(|other| other == id)
    }

    /// The standing that the answers to the drill itself have earned.
    pub fn answered(&self, id: &str) -> Option<Card> {
        self.position(id).ok().map(|at| self.cards[at].1)
    }

    fn position(&self, id: &str) -> Result<usize, usize> {
        self.cards.binary_search_by(|(other, _)| other.as_str().cmp(id))
    }

    /// Records the first try at a drill. Returns the days until it comes back.
    pub fn answer(&mut self, id: &str, recall: Recall, today: u32) -> u32 {
        let reached = |level| Card { day: today, level };
        let card = match (recall, self.card(id)) {
            (Recall::Missed, _) => reached(0),
            // An early answer does not show that it is remembered.
            (_, Some(card)) if !card.is_due(today) => card,
            (Recall::Aided, _) => reached(AIDED),
            (Recall::Unaided, None) => reached(KNOWN_AT_ONCE),
            (Recall::Unaided, Some(card)) if card.day > today => reached(card.level.max(AIDED)),
            (Recall::Unaided, Some(card)) => reached((card.level + 1).min(INTERVALS.len() - 1)),
        };

        // Unlike a merge, an answer also replaces a card with a later day.
        self.cards.retain(|(other, _)| other != id);
        self.add_card(id, card);
        self.add_day(today);
        card.due() - today
    }

    /// Whether the learner has practiced on a day.
    pub fn has_day(&self, day: u32) -> bool {
        self.days.binary_search(&day).is_ok()
    }

    /// The days in a row with practice. Today does not break the row before it is over.
    pub fn streak(&self, today: u32) -> usize {
        usize::from(self.has_day(today)) + (0..today).rev().take_while(|day| self.has_day(*day)).count()
    }

    /// The record as it is stored and exported.
    fn to_text(&self) -> String {
        let cards = self.cards.iter().map(|(id, card)| format!("drill {id} {} {}\n", card.day, card.level));
        cards.chain(self.days.iter().map(|day| format!("day {day}\n"))).collect()
    }

    /// Adds another record. The text is untrusted; lines that make no sense are skipped.
    fn merge(&mut self, text: &str) {
        text.lines().for_each(|line| _ = self.merge_line(line));
    }

    fn merge_line(&mut self, line: &str) -> Option<()> {
        match line.split(' ').collect::<Vec<_>>()[..] {
            ["day", day] => self.add_day(day.parse().ok()?),
            ["drill", id, day, level] if id.splitn(2, '/').all(is_slug) => {
                let level = level.parse().ok().filter(|level| *level < INTERVALS.len())?;
                self.add_card(id, Card { day: day.parse().ok()?, level });
            }
            _ => {}
        }
        Some(())
    }

    /// Of two cards for a drill, the later one counts, and on the same day the one with the lower level.
    fn add_card(&mut self, id: &str, card: Card) {
        match self.position(id).map(|at| &mut self.cards[at].1) {
            Ok(own) if (card.day, own.level) > (own.day, card.level) => *own = card,
            Ok(_) => {}
            Err(at) => self.cards.insert(at, (id.to_owned(), card)),
        }
        self.cards.truncate(ITEMS_MAX);
    }

    fn add_day(&mut self, day: u32) {
        if let Err(at) = self.days.binary_search(&day) {
            self.days.insert(at, day);
            self.days.drain(..self.days.len().saturating_sub(ITEMS_MAX));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{Recall, Record};

    #[test]
    fn a_card_from_a_wrong_clock_is_due_and_the_next_answer_replaces_it() {
        for (recall, days) in [(Recall::Unaided, 7), (Recall::Aided, 3), (Recall::Missed, 1)] {
            let mut record = Record::default();
            record.answer("keys/put", Recall::Unaided, 465);
            assert!(record.card("keys/put").unwrap().is_due(100));

            assert_eq!(record.answer("keys/put", recall, 100), days);
            assert_eq!(record.card("keys/put").unwrap().due(), 100 + days);
            assert_eq!(record.streak(100), 1);
        }
    }

    #[test]
    fn a_missed_drill_comes_back_after_growing_intervals() {
        let mut record = Record::default();
        let answers =
            [(true, 0), (false, 1), (true, 1), (true, 2), (true, 3), (true, 5), (true, 12), (true, 33), (true, 93)];
        assert_eq!(
            answers.map(|(is_right, day)| record.answer(
                "keys/put",
                if is_right { Recall::Unaided } else { Recall::Missed },
                day
            )),
            [7, 1, 1, 3, 2, 7, 21, 60, 60]
        );
        assert_eq!([3, 4, 5, 7].map(|day| record.streak(day)), [4, 4, 1, 0]);
    }

    #[test]
    fn merging_keeps_the_latest_answers_in_any_order() {
        let one = "drill a/a 5 2\ndrill a/b 5 2\nday 5\ndrill <b> 1 1\ndrill a/c 1 9\nday x";
        let other = "drill a/b 5 0\ndrill a/a 4 0\nday 4\nday 5";
        for texts in [[one, other, one], [other, one, other]] {
            let mut record = Record::default();
            texts.into_iter().for_each(|text| record.merge(text));
            assert_eq!(record.to_text(), "drill a/a 5 2\ndrill a/b 5 0\nday 4\nday 5\n");
        }
    }
}
