//! The files of a page on this machine.

use std::io::Read;
use std::ops::Range;
use std::path::Path;
use tutorial::{FILE_MAX, Folder};

/// The folder of a page.
pub struct Disk<'a>(pub &'a Path);

impl Folder for Disk<'_> {
    fn read(&mut self, path: &str) -> Result<Vec<u8>, String> {
        let real = |path: &str| self.0.join(path).canonicalize().map_err(|error| error.to_string());
        let file = real(path)?;
        if file.starts_with(real(".")?) {
            bytes(&file)
        } else {
            Err("it is a link that leads out of the lab's folder".into())
        }
    }

    fn assets(&mut self) -> Option<Vec<String>> {
        let (mut found, mut waiting) = (Vec::new(), vec!["assets".to_owned()]);
        while let Some(path) = waiting.pop() {
            match self.0.join(&path).symlink_metadata() {
                Ok(about) if about.is_dir() => {
                    let entries = self.0.join(&path).read_dir().into_iter().flatten().flatten();
                    waiting.extend(entries.map(|entry| format!("{path}/{}", entry.file_name().display())));
                }
                Ok(_) => found.push(path),
                Err(_) => {}
            }
        }
        found.sort();
        Some(found)
    }
}

/// Reads a regular file, but not much more of it than a lab may have.
fn bytes(path: &Path) -> Result<Vec<u8>, String> {
    if !path.metadata().map_err(|error| error.to_string())?.is_file() {
        return Err("it is not a regular file".into());
    }
    let mut bytes = Vec::new();
    let read = std::fs::File::open(path).and_then(|file| file.take(FILE_MAX as u64 + 1).read_to_end(&mut bytes));
    read.map(|_| bytes).map_err(|error| error.to_string())
}

/// Reads a text file, as the site reads your notes.
///
/// # Errors
/// The cause, as the end of a sentence.
pub fn text(path: &Path) -> Result<String, String> {
    let bytes = bytes(path)?;
    if bytes.len() > FILE_MAX && str::from_utf8(&bytes).is_err() {
        // Decoded, its beginning could pass for a whole file.
        return Err(format!("it is larger than {} KiB", FILE_MAX >> 10));
    }
    Ok(tutorial::notes::intake::decode(&bytes))
}

/// Replaces the text of a file, unless that would change its encoding and lose letters.
///
/// # Errors
/// The cause, as the end of a sentence.
pub fn rewrite(path: &Path, text: &str) -> Result<(), String> {
    String::from_utf8(bytes(path)?).map_err(|_| "it was not updated; save it as UTF-8 first")?;
    std::fs::write(path, text).map_err(|error| error.to_string())
}

/// A page with other output in these lines, which are in ascending order. It keeps its indentation and its line endings.
pub fn updated(page: &str, updates: &[(Range<usize>, String)]) -> String {
    let mut lines = lines_with_ends(page);
    let ending = ["\r\n", "\n", "\r"].into_iter().find(|ending| page.contains(ending)).unwrap_or("\n");
    for (range, output) in updates.iter().rev() {
        let [start, end] = [range.start, range.end].map(|number| (number - 1).min(lines.len()));
        let before_fence =
            lines[..start].iter().rev().find_map(|line| line.split_once("```").or(line.split_once("~~~")));
        let indent = before_fence.map_or("", |(indent, _)| indent).replace(|c| c != '>' && c != '\t', " ");
        // A fence in the output would end the block.
        let line = |line: &str| {
            format!("{indent}{}", line.replace("```", "…").replace("~~~", "…")).trim_end().to_owned() + ending
        };
        lines.splice(start..end, output.trim_end().lines().map(line));
    }
    lines.concat()
}

/// Splits a page where [`lesson::unix_text`] sees the end of a line.
fn lines_with_ends(page: &str) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for piece in page.split_inclusive(['\r', '\n']) {
        match lines.last_mut() {
            Some(line) if piece == "\n" && line.ends_with('\r') => line.push('\n'),
            _ => lines.push(piece.to_owned()),
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::updated;

    #[test]
    fn an_update_keeps_any_line_ends() {
        for ending in ["\n", "\r\n", "\r"] {
            let page = "Text\n\n```console\n$ ls\nold\n```\n".replace('\n', ending);
            assert_eq!(updated(&page, &[(5..6, "new\n".to_owned())]), page.replace("old", "new"));
        }
    }
}
