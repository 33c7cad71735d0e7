//! Finds what a page cannot show as its author has meant it.

use super::Library;
use super::references::{Reference, References};
use std::fmt;

/// Something that is wrong in a note. The note is shown all the same.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Warning {
    pub note: String,
    /// From 1.
    pub line: usize,
    pub flaw: Flaw,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Flaw {
    /// With its address.
    DeadLink(String),
    MissingPicture(String),
    /// The first template of a site generator, and the number of further ones in the note.
    Template {
        text: String,
        others: usize,
    },
    Encoding,
}

/// The warnings about a note with this text and these references, in the order of their lines.
pub fn of_note(note: &str, text: &str, references: &References, library: &Library) -> Vec<Warning> {
    let mut warnings = Vec::new();
    let mut warn = |line, flaw| warnings.push(Warning { note: note.to_owned(), line, flaw });

    for link in &references.links {
        let is_file = link.target.spelled(note).is_some_and(|path| library.has_file(&path));
        match &link.target {
            target if target.found(note, library).is_some() => {}
            Reference::Picture(address) => warn(link.line, Flaw::MissingPicture(address.clone())),
            // An address with a scheme or a host leads elsewhere, and a template has its own warning.
            Reference::Link(address) | Reference::Name(address)
                if is_file || address.is_empty() || address.starts_with("//") || address.contains([':', '{']) => {}
            Reference::Link(address) | Reference::Name(address) => warn(link.line, Flaw::DeadLink(address.clone())),
        }
    }
    if let [first, others @ ..] = &references.templates[..] {
        warn(first.line, Flaw::Template { text: first.target.clone(), others: others.len() });
    }
    if let Some(line) = text.lines().position(|line| line.contains(['\u{fffd}', '\0'])) {
        warn(line + 1, Flaw::Encoding);
    }

    warnings.sort_by_key(|warning| warning.line);
    warnings
}

impl fmt::Display for Warning {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}:{}: ", self.note.escape_debug(), self.line)?;
        match &self.flaw {
            Flaw::DeadLink(address) => write!(out, "The link to {address:?} leads nowhere."),
            Flaw::MissingPicture(address) => write!(out, "The picture {address:?} is missing."),
            Flaw::Template { text, others: 0 } => write!(out, "The template {text:?} stays text."),
            Flaw::Template { text, others } => write!(out, "The template {text:?} and {others} more stay text."),
            Flaw::Encoding => write!(out, "This is not text in UTF-8 or UTF-16, so save the file as UTF-8."),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_flaw_has_its_line() {
        let library = Library::new(["c/a.md", "c/b.md", "c/run.sh", "c/a.png"].map(str::to_owned));
        let text = "# A\n[b](b.md#x) [run](run.sh) [top](#a) [mail](mailto:a@a.example) ![a](a.png) `{{ code }}`\n\n\
            [c](c.md) [[d]]\n![e](e.png)\n{{% alert %}} {% raw %}\n\nGr\u{fffd}\u{fffd}e";

        let warnings = of_note("c/a.md", text, &References::of_note("c/a.md", text), &library);
        let expected = [
            "c/a.md:4: The link to \"c.md\" leads nowhere.",
            "c/a.md:4: The link to \"d\" leads nowhere.",
            "c/a.md:5: The picture \"e.png\" is missing.",
            "c/a.md:6: The template \"{{% alert %}}\" and 1 more stay text.",
            "c/a.md:8: This is not text in UTF-8 or UTF-16, so save the file as UTF-8.",
        ];
        assert_eq!(Vec::from_iter(warnings.iter().map(Warning::to_string)), expected);
    }
}
