//! What to learn from a scored exam.

use crate::store::kinds::exams::{Exam, Sheet, score};
use crate::track::{Gap, missed_tasks};
use lesson::exam::Pool;

/// The score that passes the CKA and the CKAD, in percent.
pub const PASS: u32 = 66;

/// A subject on which the candidate has lost points.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Advice<'a> {
    pub note: &'a str,
    /// The share of the whole exam, rounded.
    pub percent_to_gain: u32,
}

/// The notes about the tasks that were not solved, the most pressing first.
pub fn advice<'a>(pool: &'a Pool, exam: &Exam) -> Vec<Advice<'a>> {
    let mut losses: Vec<(&str, u32)> = Vec::new();
    for (_, sheet) in missed_tasks(exam) {
        let Some(task) = pool.task(&sheet.task) else { continue };
        let points = sheet.lost_points();
        match losses.iter_mut().find(|(note, _)| *note == task.note) {
            Some((_, sum)) => *sum += points,
            None => losses.push((&task.note, points)),
        }
    }

    let total = exam.sheets.iter().map(|sheet| sheet.weight).sum::<u32>().max(1);
    losses.into_iter().map(|(note, points)| Advice { note, percent_to_gain: (points + total / 2) / total }).collect()
}

/// The note of each unsolved task, in the same order. If the exam is passed, the tasks that you left out do not count.
pub fn gaps(pool: &Pool, exam: &Exam) -> Vec<Gap> {
    let is_passed = score(exam.sheets.iter()) >= PASS;

    let mut gaps = Vec::new();
    for (at, sheet) in missed_tasks(exam) {
        let Some(task) = pool.task(&sheet.task) else { continue };
        if sheet.is_tried() || !is_passed {
            gaps.push(Gap { note: task.note.clone(), task: at + 1, is_tried: sheet.is_tried() });
        }
    }
    gaps
}

/// The seconds of the fastest timed restore that has succeeded.
pub fn best_restore(exams: &[Exam]) -> Option<u64> {
    let solved = exams.iter().filter(|exam| exam.is_timed_restore() && exam.sheets.iter().all(Sheet::is_solved));
    solved.map(Exam::seconds_spent).min()
}
