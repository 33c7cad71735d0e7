//! The exams that the browser stores: the running one, and earlier ones with their results. Trials have the same
//! format, in a record of their own.

use crate::route::Route;
use crate::store::{Kind, Records};
use base64::{Engine, engine::general_purpose::STANDARD};
use lesson::trial::FOLDER;
use serde::{Deserialize, Serialize};

/// The beginning of the names of the tasks' sessions.
pub const SESSIONS: &str = "exam/";
/// The first line of the stored text. New fields need a new version, because the rest is in postcard's encoding.
const HEAD: &str = "kubarium-exams 1\n";
/// The number of exams beyond which a new one replaces the oldest.
pub const KEPT: usize = 100;
/// A longer time without a sign of life means that the page was closed. Timers of hidden tabs run once a minute.
const PRESENT: u64 = 70_000;

/// The exams that follow each other on one page. Only the last of a series can be running.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Series {
    #[default]
    MockExams,
    /// The attempts at the trial of this track.
    Trial(String),
}

impl Series {
    /// The series to which the session of a task or of a retry belongs.
    pub fn of_session(session: &str) -> Option<Self> {
        if session.starts_with(SESSIONS) {
            return Some(Self::MockExams);
        }
        let (track, _) = session.strip_prefix(FOLDER)?.split_once('/')?;
        Some(Self::Trial(track.to_owned()))
    }

    pub fn is_trial(&self) -> bool {
        matches!(self, Self::Trial(_))
    }

    pub fn route(&self) -> Route {
        match self {
            Self::MockExams => Route::Exam,
            Self::Trial(track) => Route::Trial(track.clone()),
        }
    }

    /// The beginning of the names of its sessions.
    pub fn sessions(&self) -> String {
        self.route().path() + "/"
    }

    /// The same for a task that is tried again, without a score.
    pub fn retries(&self) -> String {
        self.sessions() + "retry/"
    }

    /// Its stored exams, oldest first.
    pub fn read(&self, store: &dyn Records) -> Vec<Exam> {
        let mut all = from_text(&store.record(self.kind())).unwrap_or_default();
        all.retain(|exam| exam.series() == *self);
        all
    }

    /// Replaces its exams. Returns whether they are stored.
    pub fn write(&self, store: &dyn Records, exams: &[Exam]) -> bool {
        let mut all = from_text(&store.record(self.kind())).unwrap_or_default();
        all.retain(|exam| exam.series() != *self);
        all.extend_from_slice(exams);
        store.set_record(self.kind(), to_text(&all))
    }

    /// Whether a session is a task of one of its exams that still has to be ended or scored.
    pub fn has_unfinished_task(&self, store: &dyn Records, session: &str) -> bool {
        self.read(store).iter().any(|exam| exam.is_unfinished() && exam.task_of(session).is_some())
    }

    /// The record that has its exams. The trials of all tracks share one.
    pub fn kind(&self) -> Kind {
        if self.is_trial() { Kind::Trials } else { Kind::Exams }
    }
}

/// See [`Series::has_unfinished_task`], for the mock exam.
pub fn is_in_unfinished_exam(store: &dyn Records, session: &str) -> bool {
    Series::MockExams.has_unfinished_task(store, session)
}

/// An exam. Times are in milliseconds, and moments since 1970.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Exam {
    /// CKA or CKAD, with its level if it is hard; or the path of a trial.
    pub name: String,
    /// Also identifies the exam.
    pub began_at: u64,
    pub ends_at: u64,
    pub is_over: bool,
    /// The position of the open task.
    pub at: usize,
    /// The moment up to which the time is added to the tasks.
    pub booked_at: u64,
    pub sheets: Vec<Sheet>,
}

/// A task in an exam.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sheet {
    pub task: String,
    /// The seed of its values.
    pub seed: u64,
    /// The id of its domain, or its skill in a trial.
    pub domain: String,
    pub weight: u32,
    /// Whether you have opened it in an exam, or worked on it in a trial. Only then can it have work to check.
    pub is_begun: bool,
    pub is_flagged: bool,
    pub spent: u64,
    /// Once it is scored: for each goal, why it was missed. Empty if nothing was typed.
    pub misses: Option<Vec<Option<String>>>,
}

impl Sheet {
    /// The number of goals that were reached, and of all that were checked.
    pub fn goals(&self) -> (usize, usize) {
        let misses = self.misses.as_deref().unwrap_or_default();
        (misses.iter().filter(|miss| miss.is_none()).count(), misses.len())
    }

    pub fn is_solved(&self) -> bool {
        let (reached, all) = self.goals();
        all > 0 && reached == all
    }

    /// Whether it had any work to score. A task without work may only show that the time ran out.
    pub fn is_tried(&self) -> bool {
        self.goals().1 > 0
    }

    /// Its weight, times the percentage of its goals that were missed.
    pub fn lost_points(&self) -> u32 {
        self.weight * (100 - score([self].into_iter()))
    }
}

/// The score of these tasks in percent. Each counts by its weight, in proportion to its reached goals.
pub fn score<'a>(sheets: impl Iterator<Item = &'a Sheet>) -> u32 {
    // Every number of goals divides 60, so nothing is lost by rounding before the end.
    let (points, most) = sheets.fold((0, 0), |(points, most), sheet| {
        let ((reached, all), weight) = (sheet.goals(), u64::from(sheet.weight) * 60);
        (points + weight * reached as u64 / all.max(1) as u64, most + weight)
    });
    (points * 100 / most.max(1)) as u32
}

impl Exam {
    pub fn series(&self) -> Series {
        self.name.strip_prefix(FOLDER).map_or(Series::MockExams, |track| Series::Trial(track.to_owned()))
    }

    /// The weight of one of its tasks in percent, rounded.
    pub fn share(&self, sheet: &Sheet) -> u32 {
        let all = self.sheets.iter().map(|sheet| sheet.weight).sum::<u32>().max(1);
        (sheet.weight * 100 + all / 2) / all
    }

    /// The name of a task's session, which is also its id in the store.
    pub fn session(&self, at: usize) -> String {
        format!("{}{}/{}", self.series().sessions(), self.began_at, at + 1)
    }

    /// The position of the task to which a session belongs.
    pub fn task_of(&self, session: &str) -> Option<usize> {
        (0..self.sheets.len()).find(|at| self.session(*at) == session)
    }

    /// Adds the time that has passed to the open task.
    pub fn book(&mut self, now: u64) {
        let now = now.min(self.ends_at);
        let passed = now.saturating_sub(std::mem::replace(&mut self.booked_at, now));
        if let Some(sheet) = self.sheets.get_mut(self.at).filter(|_| passed <= PRESENT) {
            sheet.spent = sheet.spent.saturating_add(passed);
        }
    }

    /// Changes to another task.
    pub fn turn_to(&mut self, at: usize, now: u64) {
        self.book(now);

        let begins_by_opening = !self.series().is_trial();
        if let Some(sheet) = self.sheets.get_mut(at) {
            self.at = at;
            sheet.is_begun |= begins_by_opening;
        }
    }

    pub fn end(&mut self, now: u64) {
        self.book(now);
        (self.ends_at, self.is_over) = (self.ends_at.min(now), true);
    }

    /// The position of the first task without a score.
    pub fn unscored(&self) -> Option<usize> {
        self.sheets.iter().position(|sheet| sheet.misses.is_none())
    }

    /// Whether it still has to be ended or scored.
    pub fn is_unfinished(&self) -> bool {
        !self.is_over || self.unscored().is_some()
    }
}

/// Of two states of one exam, the one that has come further is kept.
pub(super) fn merge(ours: &str, theirs: &str) -> Result<String, String> {
    let mut all = from_text(ours).unwrap_or_default();
    let progress = |exam: &Exam| {
        // A trial goes on after `ends_at`, where its time stops.
        let begun = exam.sheets.iter().filter(|sheet| sheet.is_begun).count();
        let scored = exam.sheets.iter().filter(|sheet| sheet.misses.is_some()).count();
        (exam.is_over, scored, begun, exam.booked_at)
    };
    let order = |exam: &Exam| (exam.is_unfinished(), exam.began_at);
    for exam in from_text(theirs).filter(|exams| exams.len() <= 10 * KEPT).ok_or("its exams are damaged")? {
        all.retain(|known| known.began_at != exam.began_at || progress(known) >= progress(&exam));
        if all.iter().all(|known| known.began_at != exam.began_at) {
            all.insert(all.partition_point(|known| order(known) < order(&exam)), exam);
        }
    }
    Ok(to_text(&all))
}

pub fn to_text(exams: &[Exam]) -> String {
    format!("{HEAD}{}", STANDARD.encode(protocol::encode(&exams).unwrap_or_default()))
}

/// Reads stored exams, which may come from a file; `None` if they are damaged.
pub fn from_text(text: &str) -> Option<Vec<Exam>> {
    let exams: Vec<Exam> = protocol::decode(&STANDARD.decode(text.strip_prefix(HEAD)?).ok()?).ok()?;
    let is_sound = |exam: &Exam| exam.at < exam.sheets.len() && exam.sheets.iter().all(|sheet| sheet.weight <= 10);
    exams.iter().all(is_sound).then_some(exams)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_task_counts_by_its_weight_and_its_reached_goals() {
        let sheet = |weight, reached: &[bool]| {
            let misses = reached.iter().map(|reached| (!reached).then(String::new)).collect();
            Sheet { weight, misses: Some(misses), ..Sheet::default() }
        };
        let sheets = [sheet(6, &[true, false, true]), sheet(4, &[true]), sheet(6, &[])];
        assert_eq!(score(sheets.iter()), 50);
        assert_eq!(sheets.map(|sheet| sheet.is_solved()), [false, true, false]);
    }

    #[test]
    fn time_goes_to_the_open_task_unless_the_page_was_closed() {
        let mut exam = Exam { ends_at: 600_000, sheets: vec![Sheet::default(); 2], ..Exam::default() };
        exam.turn_to(1, 5_000);
        exam.book(8_000);
        exam.book(590_000);
        exam.end(900_000);
        assert_eq!([exam.sheets[0].spent, exam.sheets[1].spent], [5_000, 13_000]);
    }

    #[test]
    fn a_trial_that_has_come_further_after_its_time_wins_a_merge() {
        let earlier = Exam { ends_at: 9, booked_at: 9, sheets: vec![Sheet::default(); 3], ..Exam::default() };
        let mut begun = earlier.clone();
        begun.sheets[2].is_begun = true;
        let mut answered = begun.clone();
        answered.sheets[2].misses = Some(vec![None]);

        for pair in [earlier, begun, answered].map(|exam| to_text(&[exam])).windows(2) {
            assert_eq!(merge(&pair[0], &pair[1]).as_ref(), Ok(&pair[1]));
            assert_eq!(merge(&pair[1], &pair[0]).as_ref(), Ok(&pair[1]));
        }
    }

    #[test]
    fn stored_exams_keep_their_format() {
        let sheet = Sheet { task: "a".into(), seed: 5, domain: "d".into(), weight: 4, ..Sheet::default() };
        let exams = vec![Exam { name: "CKA".into(), began_at: 1, ends_at: 2, sheets: vec![sheet], ..Exam::default() }];
        let stored = "kubarium-exams 1\nAQNDS0EBAgAAAAEBYQUBZAQAAAAA";
        assert_eq!(to_text(&exams), stored);
        assert_eq!(from_text(stored), Some(exams));
        assert_eq!(from_text(&stored[..stored.len() - 4]), None);
        assert_eq!(from_text(&to_text(&[Exam::default()])), None);
    }
}
