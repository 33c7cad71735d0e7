//! Turns a query into terms: each word with its other spellings and names, and each pair of neighboring words.

use super::words::{also, is_slip, is_stop_word, keywords, spelled, stem};

/// The most words of a query that count, without its stop words. A pasted error message fits.
const WORDS_MAX: usize = 40;
/// What a synonym counts, where the word itself counts 1.
const SYNONYM_WEIGHT: f32 = 0.7;
/// What a longer word that begins with the typed one counts.
const PREFIX_WEIGHT: f32 = 0.3;
/// What two words count in addition where they are neighbors, as they are in the query.
const PAIR_WEIGHT: f32 = 0.4;

/// The position of a stem in the [`Vocabulary`].
pub type WordId = usize;

/// Something to search for, with all ways to write it.
pub struct Term {
    /// Sequences of words, sorted, each with what a match counts.
    spellings: Vec<(Vec<WordId>, f32)>,
    /// What the term counts, where a word of the query counts 1.
    pub weight: f32,
}

impl Term {
    /// The weighted number of matches in a sequence of words.
    pub fn frequency(&self, text: &[WordId]) -> f32 {
        let weight_at = |start: usize| {
            let first = self.spellings.partition_point(|(phrase, _)| phrase[0] < text[start]);
            let candidates = self.spellings[first..].iter().take_while(|(phrase, _)| phrase[0] == text[start]);
            let matches = candidates.filter(|(phrase, _)| text[start..].starts_with(phrase));
            matches.map(|(_, weight)| *weight).fold(0.0, f32::max)
        };
        (0..text.len()).map(weight_at).sum()
    }

    /// Whether a word is part of one of its spellings.
    pub fn contains(&self, word: WordId) -> bool {
        self.spellings.iter().any(|(phrase, _)| phrase.contains(&word))
    }
}

/// The words of all pages.
pub struct Vocabulary {
    /// Sorted, and each once.
    stems: Vec<String>,
    /// For each term of the glossary, its name and its synonyms.
    synonyms: Vec<Vec<String>>,
}

impl Vocabulary {
    /// Takes the stems in any order, and groups of names that mean the same.
    pub fn new(mut stems: Vec<String>, synonyms: Vec<Vec<String>>) -> Self {
        stems.sort_unstable();
        stems.dedup();
        Self { stems, synonyms }
    }

    /// `None` if no page has this stem.
    pub fn id(&self, stem: &str) -> Option<WordId> {
        self.stems.binary_search_by(|other| other.as_str().cmp(stem)).ok()
    }

    /// The terms of a query; none if it has only stop words.
    pub fn terms(&self, query: &str) -> Vec<Term> {
        let typed: Vec<String> = spelled(query).filter(|word| !is_stop_word(word)).take(WORDS_MAX).collect();
        let mut terms = Vec::new();

        for position in 0..typed.len() {
            if !typed[..position].contains(&typed[position]) {
                terms.push(self.word_term(&typed, position));
            }
        }

        let pairs = typed.windows(2).filter_map(|pair| self.phrase(&pair.join(" ")));
        terms.extend(pairs.map(|pair| Term { spellings: vec![(pair, 1.0)], weight: PAIR_WEIGHT }));
        terms
    }

    fn word_term(&self, typed: &[String], position: usize) -> Term {
        let word = &typed[position];
        let mut spellings = Vec::new();

        // Up to three words can be one name: `config map` is ConfigMap.
        for start in position.saturating_sub(2)..=position {
            for end in position + 1..=typed.len().min(start + 3) {
                let name = stem(typed[start..end].concat());
                spellings.extend(self.id(&name).map(|id| (vec![id], 1.0)));
                spellings.extend(self.other_names(&name).map(|phrase| (phrase, SYNONYM_WEIGHT)));
            }
        }

        // The word may not be typed completely yet.
        if word.len() > 2 {
            let weight = if spellings.is_empty() { 1.0 } else { PREFIX_WEIGHT };
            spellings.extend(self.words_where(|other| other.starts_with(word)).map(|id| (vec![id], weight)));
        }
        if spellings.is_empty() {
            let misspelled = stem(word.clone());
            spellings.extend(self.words_where(|other| is_slip(&misspelled, other)).map(|id| (vec![id], 1.0)));
        }

        spellings.sort_unstable_by_key(|(phrase, _)| phrase[0]);
        Term { spellings, weight: 1.0 }
    }

    /// The synonyms of a name, which is given as one stem. Each comes as separate words, and as one.
    fn other_names(&self, name: &str) -> impl Iterator<Item = Vec<WordId>> {
        let as_one = |name: &str| stem(spelled(name).collect());
        let groups = self.synonyms.iter().filter(move |group| group.iter().any(|other| as_one(other) == name));

        let names = groups.flatten().map(String::as_str).chain(also(name).map(|name| -> &str { name }));
        names.flat_map(move |name| [self.phrase(name), self.id(&as_one(name)).map(|id| vec![id])]).flatten()
    }

    /// The words of a text, if it has any and the pages have all of them.
    fn phrase(&self, text: &str) -> Option<Vec<WordId>> {
        let phrase: Vec<WordId> = keywords(text).map(|word| self.id(&word)).collect::<Option<_>>()?;
        (!phrase.is_empty()).then_some(phrase)
    }

    fn words_where(&self, fits: impl Fn(&str) -> bool) -> impl Iterator<Item = WordId> {
        (0..self.stems.len()).filter(move |id| fits(&self.stems[*id]))
    }
}
