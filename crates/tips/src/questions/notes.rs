//! Searches the glossary, and the titles, summaries and headings of the notes.

use lesson::search::{Library, Passage};

const GLOSSARY: &str = include_str!("../../../../content/glossary.md");
/// A test of the program writes this file. The notes themselves would make the download ten times as large.
const OUTLINES: &str = include_str!("outlines.txt");

/// The most terms in an answer, and the most words in the name of a term.
const TERMS_MAX: usize = 2;
const NAME_WORDS_MAX: usize = 4;

pub struct Note {
    pub slug: String,
    pub title: String,
    pub summary: String,
}

fn terms() -> Vec<lesson::Term> {
    lesson::parse_glossary(GLOSSARY).map_or_else(|_| Vec::new(), |glossary| glossary.terms.into_values().collect())
}

fn definition(term: &lesson::Term) -> String {
    let subject = term.sentence.split(' ').nth(1).unwrap_or_default();
    let names_itself = subject.eq_ignore_ascii_case(&term.name.replace(' ', ""));
    if names_itself { term.sentence.clone() } else { format!("`{}`: {}", term.name, term.sentence) }
}

/// The definitions of the first terms among these lowercase words. A longer name wins over its parts.
pub fn definitions(words: &[&str]) -> Vec<String> {
    let terms = terms();
    let is_called = |term: &&lesson::Term, typed: &str| {
        term.synonyms.iter().chain([&term.name]).any(|name| {
            let name = name.to_lowercase().replace([' ', '-'], "");
            typed
                .strip_prefix(&name)
                .is_some_and(|ending| ending.is_empty() || name.len() > 2 && ["s", "es"].contains(&ending))
        })
    };

    let mut found = Vec::new();
    let mut rest = words;
    while !rest.is_empty() && found.len() < TERMS_MAX {
        let longest = (1..=rest.len().min(NAME_WORDS_MAX)).rev().find_map(|length| {
            let typed = rest[..length].concat();
            Some((length, terms.iter().find(|term| is_called(term, &typed))?))
        });

        found.extend(longest.map(|(_, term)| definition(term)));
        found.dedup();
        rest = &rest[longest.map_or(1, |(length, _)| length)..];
    }
    found
}

/// The note that fits a question best; `None` if no note has any of its words.
pub fn best(question: &str) -> Option<Note> {
    let synonyms =
        terms().into_iter().map(|term| Passage { title: term.name, synonyms: term.synonyms, ..Passage::default() });
    let library = Library::read(&[OUTLINES, &lesson::search::write(&synonyms.collect::<Vec<_>>())].concat());

    // Without a word to search for, the library lists its first pages.
    let is_match = |hit: &lesson::search::Hit| library.find("", 1).first() != Some(hit);
    let hit = library.find(question, usize::MAX).into_iter().find(|hit| hit.passage.page.is_some()).filter(is_match)?;
    let page = hit.passage.page?;

    let mut lines = OUTLINES.lines().skip_while(|line| !line.starts_with(&format!("/{page}\t")));
    Some(Note {
        slug: page.strip_prefix("notes/")?.to_owned(),
        title: hit.passage.title,
        summary: lines.nth(1)?.trim().to_owned(),
    })
}
