//! What to learn from a scored exam.

use crate::store::kinds::exams::{Exam, score};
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
