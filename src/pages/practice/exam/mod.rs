//! The mock exam: tasks from the pool against the clock, each in its own cluster, and a score from their final state.
//!
//! The views draw the state of `page::exam::Desk`. All of this is in the part `views`.

mod bar;
pub mod earlier;
mod link;
mod page;
mod result;
mod retry;
mod scoring;
mod sheet;
mod start;
mod task;
mod timed_restore;
mod trial;

pub(crate) use self::page::lazy_page;
pub use crate::link::store::kinds::exams::SESSIONS;
pub(crate) use bar::lazy_bar;
pub use link::provide_desk;
pub(crate) use trial::lazy_trial;

use ::page::exam::{PASS, Trouble};

/// The pause between two ticks of an exam's clock, in milliseconds.
const TICK: u64 = 1_000;

fn trouble_text(trouble: &Trouble) -> String {
    match trouble {
        Trouble::PoolNotLoaded(reason) => format!("The tasks could not be loaded: {reason}. Try again."),
        Trouble::NotStored => {
            "This browser cannot store your work. Allow this site to store data, and try again.".to_owned()
        }
    }
}

/// The current time, in milliseconds since 1970.
fn now() -> u64 {
    js_sys::Date::now() as u64
}

/// A time in seconds, with its units.
fn duration(seconds: u64) -> String {
    if seconds < 60 { format!("{seconds} s") } else { format!("{} min {} s", seconds / 60, seconds % 60) }
}
