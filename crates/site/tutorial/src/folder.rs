//! The files beside a lab, which are foreign: no path leads out of their folder, and their size is limited.

use std::fmt;

/// The most bytes of one file.
pub const FILE_MAX: usize = 4 << 20;
/// The most bytes and the most files that a lab can use. A file counts each time.
const TOTAL_MAX: (usize, usize) = (32 << 20, 1000);

/// Gives access to a folder. Paths are relative, and have no `.` or `..`.
pub trait Folder {
    /// The content of a file.
    ///
    /// # Errors
    /// Why it cannot be read, as the end of a sentence.
    fn read(&mut self, path: &str) -> Result<Vec<u8>, String>;

    /// The paths of all files below `assets`, beginning with that name; `None` if they cannot be listed.
    fn assets(&mut self) -> Option<Vec<String>>;
}

/// Something that an author has to change or to know.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mistake {
    /// Its path in the folder.
    pub file: String,
    pub line: usize,
    pub what: String,
}

impl Mistake {
    pub(crate) fn new(file: &str, line: usize, what: impl Into<String>) -> Self {
        Self { file: file.to_owned(), line, what: what.into() }
    }
}

impl fmt::Display for Mistake {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}:{}: {}", self.file, self.line, self.what)
    }
}

/// A folder, and what has been read from it.
pub(crate) struct Files<'a> {
    pub folder: &'a mut dyn Folder,
    used: (usize, usize),
    /// The mistakes with which the lab still runs.
    pub warnings: Vec<Mistake>,
}

impl<'a> Files<'a> {
    pub fn new(folder: &'a mut dyn Folder) -> Self {
        Self { folder, used: (0, 0), warnings: Vec::new() }
    }

    pub fn bytes(&mut self, path: &str) -> Result<Vec<u8>, String> {
        self.used.1 += 1;
        if self.used.0 > TOTAL_MAX.0 || self.used.1 > TOTAL_MAX.1 {
            return Err(format!("a lab can use {} files and {} MiB", TOTAL_MAX.1, TOTAL_MAX.0 >> 20));
        }
        let bytes = self.folder.read(path).map_err(|why| format!("`{path}` cannot be read: {why}"))?;
        self.used.0 += bytes.len();
        if bytes.len() > FILE_MAX { Err(format!("`{path}` is larger than {} MiB", FILE_MAX >> 20)) } else { Ok(bytes) }
    }

    pub fn text(&mut self, path: &str) -> Result<String, String> {
        let text = String::from_utf8(self.bytes(path)?).map_err(|_| format!("`{path}` is not text in UTF-8"))?;
        normalized(path, &text)
    }
}

/// A text without a byte order mark and with Unix line endings.
pub(crate) fn normalized(path: &str, text: &str) -> Result<String, String> {
    if text.len() > lesson::MAX_FILE_BYTES {
        return Err(format!("`{path}` is larger than {} KiB", lesson::MAX_FILE_BYTES >> 10));
    }
    Ok(lesson::unix_text(text))
}

/// The path in the folder for one that the file `from` names.
///
/// # Errors
/// If it leads out of the folder.
pub fn resolve(from: &str, path: &str) -> Result<String, String> {
    let outside = || format!("`{path}` is outside of the lab's folder");
    if path.starts_with('/') || path.contains(['\\', ':']) {
        return Err(outside());
    }
    let mut parts: Vec<&str> = from.split('/').collect();
    parts.pop();
    for part in path.split('/') {
        match part {
            "" | "." => {}
            ".." => _ = parts.pop().ok_or_else(outside)?,
            name => parts.push(name),
        }
    }
    Ok(parts.join("/"))
}
