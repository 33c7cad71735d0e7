//! The notes: their list, the open page, and the buttons in its text.
//!
//! A page is an HTML fragment that the build creates from its Markdown file, with [typed data](lesson::data) at its end.
//! It contains no data of the reader.

mod body;
mod buttons;
mod islands;
mod messages;
mod nav;
mod pane;
mod put;
mod run;
mod scroll;
pub mod search;
mod terms;
mod whole_page;

pub use body::Body;
pub use islands::LabIslands;
pub use messages::{Failed, Loading};
pub use pane::NotesPane;
pub use whole_page::{Page, arrival};
