//! The mock exam: tasks from the pool against the clock, each in its own cluster, and a score from their final state.
//!
//! [`desk`] shares the stored exams between the views. All of this is in the part `views`.

mod bar;
mod desk;
pub mod of_labs;
mod page;
mod result;
mod retry;
mod scoring;
mod start;

pub use crate::link::store::kinds::exams::SESSIONS;
pub use bar::Bar;
pub use page::Page;
pub use start::EarlierExam;

/// The score that passes the CKA and the CKAD, in percent.
const PASS: u32 = 66;

/// The current time, in milliseconds since 1970.
fn now() -> u64 {
    js_sys::Date::now() as u64
}

/// `41:07`, or `1:59:59`.
fn clock(seconds: u64) -> String {
    let (hours, minutes, seconds) = (seconds / 3600, seconds / 60 % 60, seconds % 60);
    if hours > 0 { format!("{hours}:{minutes:02}:{seconds:02}") } else { format!("{minutes}:{seconds:02}") }
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_clock_shows_hours_only_if_there_are_any() {
        assert_eq!([7, 2467, 7199].map(super::clock), ["0:07", "41:07", "1:59:59"]);
    }
}
