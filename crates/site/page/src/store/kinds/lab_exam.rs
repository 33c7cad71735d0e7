//! The result of an exam of labs, which releases 0.1 and 0.2 stored. An exam that was still running is read as finished,
//! with the goals that the learner had reached.

use super::texts;
use crate::route::is_slug;
use crate::store::{Kind, Records};

/// The first line of a stored exam.
const HEAD: &str = "kubarium-exam 1";

/// A lab in an exam, with the number of its goals.
#[derive(Clone, Debug, PartialEq, Eq)]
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

/// A finished exam.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Exam {
    /// CKA or CKAD.
    pub name: String,
    pub tasks: Vec<Task>,
}

impl Exam {
    /// The stored exam, if there is one.
    pub fn restore(store: &dyn Records) -> Option<Exam> {
        parse(&store.record(Kind::LabExam))
    }

    /// Deletes the stored exam. One from an import waits behind it, and takes its place.
    pub fn forget(store: &dyn Records) {
        let record = &store.record(Kind::LabExam);
        store.set_record(Kind::LabExam, texts::replace(record, texts::all(record).next().unwrap_or_default(), ""));
    }

    /// The score in percent. All tasks have the same weight, and a task counts in proportion to its reached goals.
    pub fn score(&self) -> u32 {
        let shares = self.tasks.iter().map(|task| match task.points() {
            (_, 0) => 0,
            (reached, all) => reached * 10_000 / all,
        });
        shares.sum::<u32>() / 100 / self.tasks.len().max(1) as u32
    }
}

/// Parses the current exam of the record. Returns `None` if it is damaged.
fn parse(text: &str) -> Option<Exam> {
    let mut lines = texts::all(text).next()?.lines();
    if lines.next() != Some(HEAD) {
        return None;
    }
    let (name, _deadline) = lines.next()?.split_once(' ')?;
    let task = |line: &str| {
        let mut words = line.split(' ');
        let lab = words.next().filter(|lab| is_slug(lab))?.to_owned();
        let mut number = || words.next()?.parse::<u16>().ok().map(u32::from);
        Some(Task { lab, given: number()?, reached: number()?, goals: number()? })
    };
    let tasks: Vec<Task> = lines.map(task).collect::<Option<_>>()?;
    Some(Exam { name: name.to_owned(), tasks }).filter(|exam| !exam.tasks.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_damaged_exam_is_forgotten() {
        for text in [
            "",
            "kubarium-exam 2\nCKA 1\na 0 0 0\n",
            "kubarium-exam 1\nCKA 1\n",
            "kubarium-exam 1\nCKA 1\n<b> 0 0 0\n",
            "kubarium-exam 1\nCKA 1\na 0 0\n",
            "kubarium-exam 1\nCKA 1\na 0 0 99999999\n",
        ] {
            assert_eq!(parse(text), None, "{text:?}");
        }
    }
}
