//! What to learn from a scored exam.

use crate::store::kinds::exams::{Exam, Sheet, score};
use crate::track::Gap;
use lesson::exam::Pool;
use std::cmp::Reverse;

/// The score that passes the CKA and the CKAD, in percent.
pub const PASS: u32 = 66;

/// A subject on which the candidate has lost points.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Advice<'a> {
    pub note: &'a str,
    /// The share of the whole exam, rounded.
    pub percent_to_gain: u32,
}

/// The notes about the tasks that were not solved, from the one that has cost the most points.
pub fn advice<'a>(pool: &'a Pool, exam: &Exam) -> Vec<Advice<'a>> {
    let mut losses: Vec<(&str, u32)> = Vec::new();
    for sheet in exam.sheets.iter().filter(|sheet| !sheet.is_solved()) {
        let Some(task) = pool.task(&sheet.task) else { continue };
        let points = sheet.weight * (100 - score([sheet].into_iter()));
        match losses.iter_mut().find(|(note, _)| *note == task.note) {
            Some((_, sum)) => *sum += points,
            None => losses.push((&task.note, points)),
        }
    }
    losses.sort_unstable_by_key(|(note, points)| (Reverse(*points), *note));

    let total = exam.sheets.iter().map(|sheet| sheet.weight).sum::<u32>().max(1);
    losses.into_iter().map(|(note, points)| Advice { note, percent_to_gain: (points + total / 2) / total }).collect()
}

/// The notes of the [`advice`], each with its first unsolved task; none if the exam is passed.
pub fn gaps(pool: &Pool, exam: &Exam) -> Vec<Gap> {
    if score(exam.sheets.iter()) >= PASS {
        return Vec::new();
    }

    let gap = |Advice { note, .. }: Advice<'_>| {
        let needs_it = |sheet: &Sheet| !sheet.is_solved() && pool.task(&sheet.task).is_some_and(|it| it.note == note);
        Some(Gap { note: note.to_owned(), task: exam.sheets.iter().position(needs_it)? + 1 })
    };
    advice(pool, exam).into_iter().filter_map(gap).collect()
}
