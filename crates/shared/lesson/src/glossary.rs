//! The glossary: one sentence for each term.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::error::ParseError;
use crate::note::normalize;

/// Terms by id, as used in `term:` links: the name in lower case with hyphens.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Glossary {
    pub terms: BTreeMap<String, Term>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Term {
    /// The name of the term.
    pub name: String,
    /// One sentence of plain text.
    pub sentence: String,
    /// Other names, which only the search uses.
    #[serde(skip)]
    pub synonyms: Vec<String>,
}

/// Parses `term | synonym: One sentence.` lines; empty lines and lines that begin with `#` are ignored.
///
/// # Errors
/// The first invalid line, duplicate term, or sentence without a full stop.
pub fn parse_glossary(text: &str) -> Result<Glossary, ParseError> {
    let text = normalize(text)?;
    let mut terms = BTreeMap::new();
    for (no, line) in (1u32..).zip(text.lines()) {
        let line = line.trim();
        if line.is_empty() || line.starts_with('#') {
            continue;
        }
        let Some((name, sentence)) = line.split_once(": ") else {
            return Err(ParseError::new(no, format!("expected `term: One sentence.`, found `{line}`")));
        };
        let mut names = name.split(" | ").map(str::trim);
        let name = names.next().unwrap_or(name);
        let sentence = sentence.trim();
        if !sentence.ends_with('.') {
            return Err(ParseError::new(no, format!("the sentence about `{name}` must end with a full stop")));
        }
        let id = crate::slugify(name);
        let term = Term {
            name: name.to_string(),
            sentence: sentence.to_string(),
            synonyms: names.map(str::to_owned).collect(),
        };
        if id.is_empty() || terms.insert(id, term).is_some() {
            return Err(ParseError::new(no, format!("the term `{name}` is empty or there twice")));
        }
    }
    Ok(Glossary { terms })
}
