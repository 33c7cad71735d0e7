//! An exam that the releases 899eb4f and 0d361efc have begun: labs within a time limit. It can be continued and ended,
//! but new exams draw from the pool of tasks.
//!
//! The browser stores the exam after every change, so it survives a reload. Each task is the page of a lab, to which
//! [`Bar`] adds the clock and the way to the other tasks.

mod bar;
mod offer;

pub use bar::{Bar, Sitting};
pub use offer::Offer;

use super::now;
use crate::base::{route::is_slug, storage};
use std::fmt::Write as _;

const KEY: &str = "kubarium.exam";
/// The first line of a stored exam.
const HEAD: &str = "kubarium-exam 1";

/// A lab in an exam, with the number of its goals.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Task {
    lab: String,
    /// The goals that were reached before the learner did anything. They do not count.
    given: u32,
    /// The most goals reached at the same time, including the given ones.
    reached: u32,
    /// All goals; 0 until the task is started.
    goals: u32,
}

impl Task {
    /// The goals that the learner reached, and all that count.
    fn points(&self) -> (u32, u32) {
        (self.reached.saturating_sub(self.given), self.goals.saturating_sub(self.given))
    }
}

/// An exam that is running or has ended.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Exam {
    /// CKA or CKAD.
    name: String,
    /// The end, in milliseconds since 1970.
    ends_at: u64,
    tasks: Vec<Task>,
}

/// Whether the browser has stored such an exam.
pub fn exists() -> bool {
    Exam::restore().is_some()
}

impl Exam {
    /// The stored exam, if there is one.
    fn restore() -> Option<Exam> {
        parse(&storage::read(KEY)?)
    }

    fn keep(&self) {
        storage::write(KEY, &self.to_text());
    }

    fn forget() {
        storage::remove(KEY);
    }

    /// The remaining seconds; `None` once the exam has ended.
    fn left(&self) -> Option<u64> {
        self.ends_at.checked_sub(now()).filter(|left| *left > 0).map(|left| left.div_ceil(1000))
    }

    fn end(&mut self) {
        self.ends_at = self.ends_at.min(now());
    }

    /// Records for each goal of a lab whether it is reached.
    fn record(&mut self, lab: &str, marks: &[bool]) {
        let Some(task) = self.tasks.iter_mut().find(|task| task.lab == lab) else { return };
        let reached = marks.iter().filter(|reached| **reached).count() as u32;
        if task.goals == 0 {
            task.goals = marks.len() as u32;
            task.given = reached;
        }
        task.reached = task.reached.max(reached);
    }

    /// The score in percent. All tasks have the same weight, and a task counts in proportion to its reached goals.
    fn score(&self) -> u32 {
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

/// Parses a stored exam. Returns `None` if it is damaged.
fn parse(text: &str) -> Option<Exam> {
    let mut lines = text.lines();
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
