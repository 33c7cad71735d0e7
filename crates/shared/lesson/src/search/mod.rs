//! Full-text search over all pages, with one passage per heading. It also finds other spellings of the search words.
//!
//! The build writes the passages as text ([`write`]), and the page fetches them for the first search
//! ([`Library::read`]).

mod find;
#[cfg(not(target_family = "wasm"))]
mod passages;
mod query;
mod rank;
mod words;

pub use find::{Hit, Library};
#[cfg(not(target_family = "wasm"))]
pub(crate) use passages::{of_deck, of_lab, of_note, of_page, of_terms, of_track};
pub use words::is_slip;
pub use words::is_stop_word;

/// The text under one heading of a page.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Passage {
    /// The page's address relative to the site: `notes/quorum-and-raft`; empty for the front page. `None` for a
    /// glossary term.
    pub page: Option<String>,
    /// The title of the page, or the term.
    pub title: String,
    /// The id and text of the heading; both are empty for text before the first heading.
    pub anchor: String,
    pub heading: String,
    /// Prose and code, one block per line.
    pub text: String,
    /// The other names of a glossary term, or in a note's first passage, those of its subject.
    pub synonyms: Vec<String>,
}

/// The separator between the fields in a passage's first line.
const TAB: char = '\t';

/// Formats the passages: for each, a line with its fields, followed by its own lines, which begin with a space.
pub fn write(passages: &[Passage]) -> String {
    let mut out = String::new();
    for passage in passages {
        let page = passage.page.as_deref().map_or("-".to_owned(), |page| format!("/{page}"));
        out.push_str(
            &[&page, &passage.title, &passage.anchor, &passage.heading].map(|f| f.replace(TAB, " ")).join("\t"),
        );
        for synonym in &passage.synonyms {
            out.push(TAB);
            out.push_str(synonym);
        }
        out.push('\n');
        for line in passage.text.lines().map(str::trim).filter(|line| !line.is_empty()) {
            out.push(' ');
            out.push_str(line);
            out.push('\n');
        }
    }
    out
}

/// Parses the output of [`write`]. Skips everything that is invalid.
fn read(text: &str) -> Vec<Passage> {
    let mut out: Vec<Passage> = Vec::new();
    for line in text.lines() {
        if let Some(own) = line.strip_prefix(' ') {
            if let Some(last) = out.last_mut() {
                last.text.push_str(own);
                last.text.push('\n');
            }
            continue;
        }
        let mut fields = line.split(TAB).map(str::to_owned);
        let mut next = || fields.next().unwrap_or_default();
        let page = next().strip_prefix('/').map(str::to_owned);
        out.push(Passage {
            page,
            title: next(),
            anchor: next(),
            heading: next(),
            text: String::new(),
            synonyms: fields.collect(),
        });
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn passages_survive_being_written() {
        let passage = |page: Option<&str>, title: &str, text: &str| Passage {
            page: page.map(str::to_owned),
            title: title.into(),
            anchor: "a".into(),
            heading: "A heading".into(),
            text: text.into(),
            synonyms: vec!["one name".into(), "another".into()],
        };
        let all = [
            passage(Some(""), "The tour", "One.\nTwo.\n"),
            passage(Some("notes/a"), "A note", ""),
            passage(None, "quorum", "More than half.\n"),
        ];
        assert_eq!(read(&write(&all)), all);
    }
}
