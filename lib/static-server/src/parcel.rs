//! The file list that is shipped with a site, so that an incomplete folder is detected before a browser shows half a
//! page.

use std::path::Path;

/// The file in the root of the site that contains the list.
pub const LIST: &str = "_files";

/// Formats a file list: one line for each file, with its size in bytes and its name.
pub fn list<'a>(files: impl IntoIterator<Item = (&'a str, usize)>) -> String {
    files.into_iter().map(|(name, size)| format!("{size} {name}\n")).collect()
}

/// Compares a folder with its list. A folder without one, such as the output of `dist`, is accepted.
///
/// # Errors
/// Names the first file that is missing or has a different size.
pub(crate) fn check(dir: &Path) -> Result<(), String> {
    let Ok(list) = std::fs::read_to_string(dir.join(LIST)) else { return Ok(()) };
    for line in list.lines() {
        let Some((size, name)) = line.split_once(' ') else {
            return Err(format!("{} is damaged", dir.join(LIST).display()));
        };
        let file = dir.join(name);
        let found = std::fs::metadata(&file).map_err(|error| format!("{}: {error}", file.display()))?.len();
        if Ok(found) != size.parse() {
            return Err(format!("{} has {found} bytes instead of {size}", file.display()));
        }
    }
    Ok(())
}
