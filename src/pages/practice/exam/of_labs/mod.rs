//! The views of [`page::exam::of_labs`]. Each task is the page of a lab, to which [`Bar`] adds the clock and the way to
//! the other tasks.

mod bar;
mod offer;

pub use bar::{Bar, SittingLink};
pub use offer::EarlierExam;
