//! The content folder given on the command line.

use lesson::folder::{Content, read};
use std::path::Path;

/// Reads the folder.
///
/// # Errors
/// All mistakes, one per line, with their files.
pub fn of(folder: &Path) -> Result<Content, String> {
    read(folder).map_err(|problems| {
        let lines: Vec<String> = problems.iter().map(|problem| format!("{}/{problem}", folder.display())).collect();
        lines.join("\n")
    })
}
