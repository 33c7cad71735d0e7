//! An exam that the releases 899eb4f and 0d361efc have begun: labs within a time limit. It can be continued and ended,
//! but new exams draw from the pool of tasks.
//!
//! The browser stores the exam after every change, so it survives a reload. Each task is the page of a lab, to which
//! [`Bar`] adds the clock and the way to the other tasks.

mod bar;
mod offer;

pub use bar::{Bar, Sitting};
pub use offer::Offer;

use crate::link::store;
use crate::link::store::kinds::lab_exam::{Exam, Task};

/// Whether the browser has stored such an exam.
pub fn exists() -> bool {
    Exam::restore(store::get()).is_some()
}
