//! What the learner has read and answered. Labs have a record of their own, whose format earlier releases insist on.

pub use super::levels::{Level, Levels, Miss, Place};

use crate::moved::MOVED;
use crate::route::is_slug;
use crate::store::{Kind, Records};

/// The first line of the record. In a progress file, it follows the labs.
pub const HEAD: &str = "kubarium-learning 1";
/// After how many days a question comes back: after a wrong answer, and after each right one.
pub(super) const INTERVALS: [u32; 4] = [1, 3, 7, 21];
/// The most items of a list. The site has far fewer notes and questions.
const ITEMS_MAX: usize = 1_000;
/// The most pages in [`Record::worked`].
const WORKED_MAX: usize = 20;

/// The whole record.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Record {
    /// The track that the learner follows; empty if there is none.
    pub track: String,
    /// The path and the title of the note or lab that was open last.
    pub last: Option<(String, String)>,
    /// The pages that the learner has worked on, the latest first.
    pub worked: Vec<Work>,
    /// The IDs of the pages that were finished in an earlier release, which had no levels.
    pub done: Vec<String>,
    pub cards: Vec<Card>,
    pub levels: Levels,
}

/// A page that the learner has worked on, or has opened as a page of a track.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Work {
    /// Its ID, without a chapter.
    pub page: String,
    /// [`Record::track`] at that time.
    pub track: String,
}

/// A question that was answered wrongly.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Card {
    pub note: String,
    /// See [`lesson::Quiz::id`].
    pub question: u32,
    /// How often it has been answered correctly since.
    streak: usize,
    /// The local day since 1970 on which it comes back.
    pub due: u32,
}

/// A day beyond the longest interval comes from a wrong clock. One more day allows for a change of the time zone.
pub(super) fn is_due(due: u32, today: u32) -> bool {
    due <= today || due - today > INTERVALS[INTERVALS.len() - 1] + 1
}

pub(super) fn is_path(path: &str) -> bool {
    path.split_once('/').is_some_and(|(folder, name)| !folder.is_empty() && is_slug(folder) && is_slug(name))
}

pub(super) fn merge(ours: &str, theirs: &str) -> String {
    let mut record = Record::default();
    record.merge(ours);
    record.merge(theirs);
    record.to_text()
}

/// Whether a record has a finished step or an answer.
pub(super) fn has_results(text: &str) -> bool {
    let mut record = Record::default();
    record.merge(text);
    !record.done.is_empty() || !record.cards.is_empty()
}

impl Record {
    /// The stored record.
    pub fn read(store: &dyn Records) -> Self {
        let mut record = Self::default();
        record.merge(&store.record(Kind::Learning));
        record.levels.merge(&store.record(Kind::Levels));
        record
    }

    /// Changes the stored record. It is read anew each time, because other tabs also write it. Returns whether it is stored.
    pub fn change(store: &dyn Records, change: impl FnOnce(&mut Self)) -> bool {
        let mut record = Self::read(store);
        change(&mut record);

        let are_levels_stored = store.set_record(Kind::Levels, record.levels.to_text());
        store.set_record(Kind::Learning, record.to_text()) && are_levels_stored
    }

    /// The best level of what has this path. [`crate::track::History`] also knows [`Self::done`].
    pub fn level(&self, path: &str) -> Option<Level> {
        self.levels.of(path)
    }

    /// Makes the page with this ID the one from which the learner continues.
    pub fn work_on(&mut self, page: &str) {
        if is_path(page) {
            self.worked.retain(|work| work.page != page);
            self.worked.insert(0, Work { page: page.to_owned(), track: self.track.clone() });
            self.worked.truncate(WORKED_MAX);
        }
    }

    /// Adds an ID to [`Self::done`].
    pub fn finish(&mut self, step: &str) {
        if self.done.len() < ITEMS_MAX && !self.done.iter().any(|done| done == step) {
            self.done.push(step.to_owned());
        }
    }

    /// Records the first answer to a question. Returns the days until it comes back, if the answer has decided that.
    pub fn answer(&mut self, note: &str, question: u32, is_right: bool, today: u32) -> Option<u32> {
        let known = self.cards.iter().position(|card| card.note == note && card.question == question);
        let streak = match known {
            _ if !is_right => 0,
            // An early answer does not show that it is remembered.
            Some(at) if is_due(self.cards[at].due, today) => self.cards[at].streak + 1,
            _ => return None,
        };
        if let Some(at) = known {
            self.cards.remove(at);
        }
        let days = *INTERVALS.get(streak)?;
        self.cards.push(Card { note: note.to_owned(), question, streak, due: today + days });
        Some(days)
    }

    /// The questions that are due.
    pub fn due(&self, today: u32) -> impl Iterator<Item = &Card> {
        self.cards.iter().filter(move |card| is_due(card.due, today))
    }

    /// The record without its levels, as it is stored and exported.
    pub fn to_text(&self) -> String {
        let mut lines = vec![HEAD.to_owned()];
        lines.extend((!self.track.is_empty()).then(|| format!("track {}", self.track)));
        lines.extend(self.last.iter().map(|(path, title)| format!("last {path} {title}")));
        lines.extend(self.worked.iter().map(|Work { page, track }| format!("worked {page} {track}").trim_end().into()));
        lines.extend(self.done.iter().map(|step| format!("done {step}")));
        let card = |card: &Card| format!("review {} {} {} {}", card.note, card.question, card.streak, card.due);
        lines.extend(self.cards.iter().map(card));
        lines.join("\n") + "\n"
    }

    /// Adds what a text has and this record lacks. The text is untrusted; lines that make no sense are skipped.
    fn merge(&mut self, text: &str) {
        for line in text.lines() {
            self.merge_line(line.trim());
        }
    }

    fn merge_line(&mut self, line: &str) -> Option<()> {
        match line.split_once(' ')? {
            ("track", slug) if self.track.is_empty() && is_slug(slug) => slug.clone_into(&mut self.track),
            ("last", rest) if self.last.is_none() => {
                let (path, title) = rest.split_once(' ').filter(|(path, _)| is_path(path))?;
                self.last = Some((crate::track::page_of(&MOVED.key(path)).to_owned(), title.to_owned()));
            }
            ("worked", rest) if self.worked.len() < WORKED_MAX => {
                let mut words = rest.split(' ');
                let key = MOVED.key(words.next().filter(|page| is_path(page))?);
                let page = crate::track::page_of(&key).to_owned();
                let track = words.next().filter(|track| is_slug(track)).unwrap_or_default().to_owned();
                if self.worked.iter().all(|work| work.page != page) {
                    self.worked.push(Work { page, track });
                }
            }
            ("done", step) if super::levels::is_key(step) => self.finish(&MOVED.key(step)),
            ("review", rest) if self.cards.len() < ITEMS_MAX => {
                let mut words = rest.split(' ');
                let quiz = MOVED.quiz(words.next().filter(|note| is_slug(note))?, words.next()?);
                let (note, question) = (quiz.note.to_owned(), quiz.id.parse().ok()?);
                let mut number = || words.next()?.parse::<u32>().ok();
                let (streak, due) = ((number()? as usize).min(INTERVALS.len()), number()?);
                if !self.cards.iter().any(|card| card.note == note && card.question == question) {
                    self.cards.push(Card { note, question, streak, due });
                }
            }
            _ => {}
        }
        Some(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_question_answered_with_the_date_a_year_ahead_is_due_once_the_clock_is_right() {
        let mut record = Record::default();
        record.answer("pods", 7, false, 465);
        assert_eq!(record.due(100).count(), 1);
        assert_eq!(record.answer("pods", 7, true, 100), Some(3));
        assert_eq!(record.due(100).count(), 0);
    }

    #[test]
    fn a_wrong_answer_comes_back_after_growing_intervals() {
        let mut record = Record::default();
        let mut answer = |is_right, day| record.answer("pods", 7, is_right, day);
        assert_eq!(answer(true, 0), None);
        assert_eq!(answer(false, 0), Some(1));
        assert_eq!(answer(true, 0), None, "it is not due yet");
        assert_eq!(answer(true, 1), Some(3));
        assert_eq!(answer(false, 4), Some(1), "a mistake starts over");
        assert_eq!([5, 8, 15, 36].map(|day| answer(true, day)), [Some(3), Some(7), Some(21), None]);
        assert_eq!(record.cards, []);
    }

    #[test]
    fn a_record_can_be_read_again_and_other_lines_are_skipped() {
        let text = "kubarium-learning 1\ntrack cka\nlast notes/pods Pods and more\nworked labs/scale cka\n\
            worked notes/pods\ndone notes/pods\nreview pods 7 1 20\n";
        let mut record = Record::default();
        record.merge(
            "last //elsewhere Title\nlast /elsewhere Title\ndone <b>\nreview ../x 1 1 1\nreview pods 7 x 1\nworked //x\nnew a",
        );
        assert_eq!(record, Record::default());
        record.merge(&text.repeat(2));
        assert_eq!(record.to_text(), text);
    }
}
