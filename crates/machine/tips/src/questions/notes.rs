//! Searches the glossary, and the words that set each note apart from the others.

use lesson::search::keywords;

const GLOSSARY: &str = include_str!("../../../../../content/glossary.md");
/// A line for each note, with tabs between its slug, its title, its summary, and groups of words. A group begins with the
/// weight of its words. A test of the program writes this file, because the notes themselves are far too large.
const INDEX: &str = include_str!("index.txt");
/// The least weight of a question's words in a note that fits it.
const WEIGHT_MIN: u32 = 8;
/// An unknown word with fewer letters is more likely an everyday word than a typing error.
const MISSPELLED_MIN: usize = 8;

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

/// The weight of a word among the groups of a note.
fn weight(groups: &str, word: &str) -> Option<u32> {
    let group = groups.split('\t').find(|group| group.split(' ').skip(1).any(|known| known == word))?;
    group.split(' ').next()?.parse().ok()
}

/// The words to search for: those of a question without their typing errors, and the terms that they are synonyms of.
fn search_words(question: &str, vocabulary: &[&str]) -> Vec<String> {
    let mut words: Vec<String> = keywords(question).collect();
    // The notes write "config map" as one word.
    if let Some(at) = words.windows(2).position(|pair| vocabulary.contains(&pair.concat().as_str())) {
        let second = words.remove(at + 1);
        words[at].push_str(&second);
    }

    let is_asked = |name: &String| keywords(name).next().is_some() && keywords(name).all(|word| words.contains(&word));
    let meant: Vec<lesson::Term> = terms().into_iter().filter(|term| term.synonyms.iter().any(is_asked)).collect();
    words.extend(meant.iter().flat_map(|term| keywords(&term.name)));

    for word in words.iter_mut().filter(|word| word.len() >= MISSPELLED_MIN && !vocabulary.contains(&word.as_str())) {
        if let Some(meant) = crate::finding::closest(word, vocabulary) {
            *word = meant.to_owned();
        }
    }
    words.sort();
    words.dedup();
    words
}

/// The note that fits a question best; `None` if its words matter in no note.
pub fn best(question: &str) -> Option<Note> {
    let notes: Vec<[&str; 4]> =
        INDEX.lines().filter_map(|line| line.splitn(4, '\t').collect::<Vec<_>>().try_into().ok()).collect();
    let vocabulary: Vec<&str> = notes.iter().flat_map(|[.., groups]| groups.split(['\t', ' '])).collect();
    let words = search_words(question, &vocabulary);

    // A word such as "pod" sets no note apart, but one note has it as its whole title.
    let is_title = |title: &str| !words.is_empty() && keywords(title).eq(keywords(question));
    let score = |[_, title, _, groups]: &[&str; 4]| {
        if is_title(title) { u32::MAX } else { words.iter().filter_map(|word| weight(groups, word)).sum() }
    };
    // Among equals, the earlier note is the more basic one.
    let [slug, title, summary, _] =
        *notes.iter().rev().max_by_key(|note| score(note)).filter(|it| score(it) >= WEIGHT_MIN)?;
    Some(Note { slug: slug.to_owned(), title: title.to_owned(), summary: summary.to_owned() })
}
