//! An exam that release 0d361efc has begun: labs within a time limit.

use super::{exams::SESSIONS, texts};
use crate::route::is_slug;
use crate::store::{Kind, Records};
use std::fmt::Write as _;

/// The first line of a stored exam.
const HEAD: &str = "kubarium-exam 1";

/// A lab in an exam, with the number of its goals.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Task {
    pub lab: String,
    /// The goals that were reached before the learner did anything. They do not count.
    pub given: u32,
    /// The most goals reached at the same time, including the given ones.
    pub reached: u32,
    /// All goals; 0 until the task is started.
    pub goals: u32,
}

impl Task {
    /// The goals that the learner reached, and all that count.
    pub fn points(&self) -> (u32, u32) {
        (self.reached.saturating_sub(self.given), self.goals.saturating_sub(self.given))
    }
}

/// An exam that is running or has ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Exam {
    /// CKA or CKAD.
    pub name: String,
    /// The end, in milliseconds since 1970.
    pub ends_at: u64,
    pub tasks: Vec<Task>,
}

impl Exam {
    /// The stored exam, if there is one.
    pub fn restore(store: &dyn Records) -> Option<Exam> {
        parse(&store.record(Kind::LabExam))
    }

    pub fn keep(&self, store: &dyn Records) {
        replace_current(store, &self.to_text());
    }

    pub fn forget(store: &dyn Records) {
        replace_current(store, "");
    }

    /// The id of a task's session in the store.
    pub fn session(&self, lab: &str) -> String {
        format!("{SESSIONS}{}/{lab}", self.ends_at)
    }

    /// The remaining seconds; `None` once the exam has ended.
    pub fn left(&self, now: u64) -> Option<u64> {
        self.ends_at.checked_sub(now).filter(|left| *left > 0).map(|left| left.div_ceil(1000))
    }

    pub fn end(&mut self, now: u64) {
        self.ends_at = self.ends_at.min(now);
    }

    /// Records for each goal of a lab whether it is reached.
    pub fn record(&mut self, lab: &str, marks: &[bool]) {
        let Some(task) = self.tasks.iter_mut().find(|task| task.lab == lab) else { return };
        let reached = marks.iter().filter(|reached| **reached).count() as u32;
        if task.goals == 0 {
            task.goals = marks.len() as u32;
            task.given = reached;
        }
        task.reached = task.reached.max(reached);
    }

    /// The score in percent. All tasks have the same weight, and a task counts in proportion to its reached goals.
    pub fn score(&self) -> u32 {
        let shares = self.tasks.iter().map(|task| match task.points() {
            (_, 0) => 0,
            (reached, all) => reached * 10_000 / all,
        });
        shares.sum::<u32>() / 100 / self.tasks.len().max(1) as u32
    }

    fn to_text(&self) -> String {
        let mut text = format!("{HEAD}\n{} {}\n", self.name, self.ends_at);
        for Task { lab, given, reached, goals } in &self.tasks {
            let _ = writeln!(text, "{lab} {given} {reached} {goals}");
        }
        text
    }
}

/// An exam from an import waits behind the current one.
fn replace_current(store: &dyn Records, text: &str) {
    let record = &store.record(Kind::LabExam);
    store.set_record(Kind::LabExam, texts::replace(record, texts::all(record).next().unwrap_or_default(), text));
}

/// Parses the current exam of the record. Returns `None` if it is damaged.
pub fn parse(text: &str) -> Option<Exam> {
    let mut lines = texts::all(text).next()?.lines();
    if lines.next() != Some(HEAD) {
        return None;
    }
    let (name, ends_at) = lines.next()?.split_once(' ')?;
    let task = |line: &str| {
        let mut words = line.split(' ');
        let lab = words.next().filter(|lab| is_slug(lab))?.to_owned();
        let mut number = || words.next()?.parse::<u16>().ok().map(u32::from);
        Some(Task { lab, given: number()?, reached: number()?, goals: number()? })
    };
    let tasks: Vec<Task> = lines.map(task).collect::<Option<_>>()?;
    Some(Exam { name: name.to_owned(), ends_at: ends_at.parse().ok()?, tasks }).filter(|exam| !exam.tasks.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn exam(tasks: &[&str]) -> Exam {
        let task = |lab: &&str| Task { lab: (*lab).to_owned(), ..Task::default() };
        Exam { name: "CKA".to_owned(), ends_at: 1_800_000_000_000, tasks: tasks.iter().map(task).collect() }
    }

    #[test]
    fn the_score_counts_what_the_learner_reached() {
        let mut exam = exam(&["a", "b", "c", "d"]);
        assert_eq!(exam.score(), 0);
        for (lab, marks) in [
            ("a", &[false, false][..]),
            ("a", &[true, true]),
            // What is lost again still counts.
            ("a", &[false, true]),
            // The second goal was reached from the start.
            ("b", &[false, true, false]),
            ("b", &[true, true, false]),
            ("c", &[false]),
            ("elsewhere", &[true]),
        ] {
            exam.record(lab, marks);
        }
        let points: Vec<_> = exam.tasks.iter().map(Task::points).collect();
        assert_eq!(points, [(2, 2), (1, 2), (0, 1), (0, 0)]);
        assert_eq!(exam.score(), 37);
    }

    #[test]
    fn a_stored_exam_is_read_again() {
        let mut exam = exam(&["first-pod", "labels"]);
        exam.record("labels", &[true, false, false]);
        assert_eq!(parse(&exam.to_text()), Some(exam));
        // This format is in the browsers of learners.
        let stored = "kubarium-exam 1\nCKAD 1766577600000\nfirst-pod 1 2 3\n";
        let task = Task { lab: "first-pod".to_owned(), given: 1, reached: 2, goals: 3 };
        assert_eq!(
            parse(stored),
            Some(Exam { name: "CKAD".to_owned(), ends_at: 1_766_577_600_000, tasks: vec![task] })
        );
    }

    #[test]
    fn a_damaged_exam_is_forgotten() {
        for text in [
            "",
            "kubarium-exam 2\nCKA 1\na 0 0 0\n",
            "kubarium-exam 1\nCKA 1\n",
            "kubarium-exam 1\nCKA x\na 0 0 0\n",
            "kubarium-exam 1\nCKA 1\n<b> 0 0 0\n",
            "kubarium-exam 1\nCKA 1\na 0 0\n",
            "kubarium-exam 1\nCKA 1\na 0 0 99999999\n",
        ] {
            assert_eq!(parse(text), None, "{text:?}");
        }
    }
}
