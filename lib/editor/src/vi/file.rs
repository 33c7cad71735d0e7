//! Reads and writes files, and exits the program.

use super::range::Range;
use super::{Done, Stop, Vi};
use crate::{Files, Place, Step, Text};

impl Vi {
    pub(super) fn quit(&mut self, all: bool, code: i32) -> Done {
        let more = self.names.len().saturating_sub(self.current + 1);
        if !all && more > 0 && !self.warned {
            self.warned = true;
            let s = if more == 1 { "" } else { "s" };
            return Err(self.complain(format!("E173: {more} more file{s} to edit")));
        }
        self.step = Step::Quit(code);
        Err(Stop::Fail)
    }

    /// Expands a typed file name: `%` is the current file, and a backslash escapes a blank.
    pub(super) fn file_name(&self, text: &str) -> String {
        text.replace("\\%", "\0").replace('%', &self.name).replace('\0', "%").replace("\\ ", " ")
    }

    pub(super) fn write(&mut self, range: &Range, name: &str, bang: bool, files: &dyn Files) -> Done {
        let (is_append, name) = match name.strip_prefix(">>") {
            Some(name) => (true, name.trim()),
            None => (false, name),
        };
        let is_own = name.is_empty() || self.file_name(name) == self.name;
        let name = if name.is_empty() { self.name.clone() } else { self.file_name(name) };
        if name.is_empty() {
            return Err(self.complain("E32: No file name"));
        }
        if is_own && self.read_only && !bang {
            return Err(self.complain("E45: 'readonly' option is set (add ! to override)"));
        }
        let old = files.read(&name);
        let exists = matches!(old, Ok(Some(_)));
        if exists && !is_own && !bang && !is_append {
            return Err(self.complain("E13: File exists (add ! to override)"));
        }
        let whole = range.0.is_empty();
        let (first, last) = if whole { (0, self.text.last()) } else { range.lines(self.cursor.line) };
        let mut content = match whole {
            true if self.text.is_blank() => String::new(),
            true => self.text.content(),
            false => self.text.between(Place::new(first, 0), Place::new(last, self.text.width(last))) + "\n",
        };
        let (lines, bytes) = (if content.is_empty() { 0 } else { last - first + 1 }, content.len());
        if is_append && let Ok(Some(old)) = old {
            content = String::from_utf8_lossy(&old).into_owned() + &content;
        }
        if let Err(why) = files.write(&name, content.as_bytes()) {
            return Err(self.complain(format!("\"{name}\" E212: Can't open file for writing: {why}")));
        }
        if whole && (is_own || self.name.is_empty()) {
            self.name.clone_from(&name);
            self.text.saved();
        }
        let new = if exists { "" } else { " [New]" };
        self.say(format!("\"{name}\"{new} {lines}L, {bytes}B written"));
        Ok(())
    }

    /// Opens a file.
    pub(super) fn open(&mut self, name: &str, files: &dyn Files) -> Done {
        let read = files.read(name).map_err(|why| self.complain(format!("\"{name}\" {why}")))?;
        name.clone_into(&mut self.name);
        let size = read.as_ref().map(Vec::len);
        let content = read.unwrap_or_default();
        let text = String::from_utf8_lossy(&content);
        // Invalid text could not be written back unchanged.
        let is_text = matches!(text, std::borrow::Cow::Borrowed(_));
        self.text = Text::of(&text);
        self.read_only |= !is_text;
        let lines = if content.is_empty() { 0 } else { self.text.len() };
        self.file_type();
        self.top = 0;
        self.move_to(Place::new(if self.silent { self.text.last() } else { 0 }, 0));
        let about = if is_text { "" } else { " [CONVERSION ERROR]" };
        let about = if self.read_only { "[readonly]" } else { about };
        self.say(match size {
            Some(bytes) => format!("\"{name}\"{about} {lines}L, {bytes}B"),
            None => format!("\"{name}\" [New]"),
        });
        Ok(())
    }

    /// Runs the lines of a script such as `.vimrc`.
    pub(super) fn source(&mut self, script: &str, files: &dyn Files) {
        self.depth += 1;
        for line in script.lines() {
            // An error in one line does not affect the others.
            let _ = self.ex(line, files);
        }
        self.depth -= 1;
        self.halted = false;
    }
}
