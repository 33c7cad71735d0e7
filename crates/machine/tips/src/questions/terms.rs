//! Answers a question that only asks what one or two terms mean.

use crate::finding::is_among;
use lesson::Term;

// No note may be included here: editing one would then change a wasm module.
const GLOSSARY: &str = include_str!("../../../../../content/glossary.md");
const COMPONENTS: &str = include_str!("../../../../../content/components.md");

/// The words around a term in such a question.
const FRAME: &str = "a about an are between define difference differences do does exactly explain for is me mean \
    meaning means of please purpose tell the used what whats";
/// The words between two terms.
const JOINTS: &str = "and or versus vs";
const TERMS_MAX: usize = 2;

/// The definitions that these lowercase words ask for; `None` if they ask for anything more.
pub fn definitions(words: &[&str]) -> Option<String> {
    let words = match words {
        [question @ .., "in", "etcd" | "kubernetes" | "k8s"] => question,
        // `is a pod` begins another kind of question.
        ["is" | "are" | "do" | "does", ..] => return None,
        _ => words,
    };
    let mut terms: Vec<Term> = lesson::parse_glossary(GLOSSARY).ok()?.terms.into_values().collect();
    terms.extend(COMPONENTS.split("\n## ").filter_map(component));

    let mut found = Vec::new();
    for part in words.split(|word| is_among(word, JOINTS)) {
        let first = part.iter().position(|word| !is_among(word, FRAME))?;
        let last = part.iter().rposition(|word| !is_among(word, FRAME))?;
        let typed = part[first..=last].concat();
        found.push(definition(terms.iter().find(|term| is_called(term, &typed))?));
    }
    (found.len() <= TERMS_MAX).then(|| found.join(" "))
}

/// A program of Kubernetes, which the glossary leaves to the diagram. `lesson::parse_components` would bring a parser
/// of Markdown into this module.
fn component(section: &str) -> Option<Term> {
    let mut blocks = section.split("\n\n");
    let id = blocks.next().filter(|id| id.starts_with("kube") || id.ends_with("runtime"))?;

    let mut sentence = String::new();
    for part in blocks.nth(1)?.trim().split('[') {
        match part.split_once("](") {
            Some((label, rest)) => sentence.extend([label, rest.split_once(')')?.1]),
            None => sentence.push_str(part),
        }
    }
    Some(Term { name: id.to_owned(), sentence, synonyms: vec![id.trim_start_matches("kube-").to_owned()] })
}

fn is_called(term: &Term, typed: &str) -> bool {
    term.synonyms.iter().chain([&term.name]).any(|name| {
        let name = name.to_lowercase().replace([' ', '-'], "");
        typed.strip_prefix(&name).is_some_and(|ending| ending.is_empty() || name.len() > 2 && is_among(ending, "s es"))
    })
}

fn definition(term: &Term) -> String {
    let subject = term.sentence.split(' ').nth(1).unwrap_or_default();
    let names_itself = subject.eq_ignore_ascii_case(&term.name.replace(' ', ""));
    if names_itself { term.sentence.clone() } else { format!("`{}`: {}", term.name, term.sentence) }
}
