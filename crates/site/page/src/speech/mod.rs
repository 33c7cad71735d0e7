//! What the page has a screen reader say: the console's answers, an editor's cursor, and the news in a text.

pub mod console;
pub mod editor;
mod output;
pub mod queue;
pub mod text;

pub use output::describe_output;

/// The most lines that are spoken in one go, which takes about a minute. You can read the others on the page.
const LINES_MAX: usize = 20;

/// Such as "1 line" or "12 more lines".
fn count_lines(count: usize, are_more: bool) -> String {
    let more = if are_more { " more" } else { "" };
    let noun = if count == 1 { "line" } else { "lines" };
    format!("{count}{more} {noun}")
}
