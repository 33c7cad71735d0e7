//! Drills: which of them a round asks, how the round goes on after each answer, and how far the learner has come.

mod bar;
mod bookmark;
mod completion;
mod progress;
mod round;
mod schedule;
mod turn;

pub use bar::Action;
pub use completion::Candidates;
pub(crate) use completion::Completion;
pub use progress::{Mastery, ToolProgress};
pub use round::{Command, Context, Effect, Event, Round};
pub use schedule::{Entry, Mode, Purpose, plan};
pub use turn::{Answer, Comeback, Feedback, Grade, Recap, Turn};
