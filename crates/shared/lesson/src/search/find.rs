//! Finds the pages that match a query, best first, each with a sentence that shows the match.

use std::ops::Range;

use super::query::{Term, Vocabulary, WordId};
use super::rank::{Collection, Fields};
use super::words::{is_stop_word, keywords, spelled, stem};
use super::{Passage, read};

/// The most characters of a sentence that are shown.
const SENTENCE_MAX: usize = 180;
/// A question or a pasted message asks for an explanation, so for a sentence, the score of a note counts this many times.
const NOTE_BOOST: f32 = 1.5;

/// All passages, prepared for search.
pub struct Library {
    passages: Vec<(Passage, Fields<Vec<WordId>>)>,
    /// The passages of each page.
    pages: Vec<Range<usize>>,
    vocabulary: Vocabulary,
    passage_collection: Collection,
    page_collection: Collection,
}

/// A page, or a term of the glossary.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hit {
    /// The best passage; its text is the matching sentence, or the beginning.
    pub passage: Passage,
    /// That sentence in parts, each with whether it is a word of the query.
    pub sentence: Vec<(String, bool)>,
}

/// How a query names a page. A page that it names comes before all others, whatever their scores.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Naming {
    TitleOfNote,
    SubjectOfNote,
    OtherTitle,
    Unnamed,
}

/// A page that matches a query.
struct Ranked {
    naming: Naming,
    score: f32,
    /// The passage to which it leads.
    passage: usize,
}

impl Library {
    /// Parses the output of [`super::write`].
    pub fn read(text: &str) -> Library {
        let passages = read(text);
        let split = |passage: &Passage| {
            [&passage.title, &passage.heading, &passage.text].map(|field| keywords(field).collect::<Vec<String>>())
        };
        let stems: Vec<Fields<Vec<String>>> = passages.iter().map(split).collect();

        let glossary = passages.iter().filter(|passage| passage.page.is_none());
        let synonyms = glossary.map(|term| term.synonyms.iter().chain([&term.title]).cloned().collect()).collect();
        let vocabulary = Vocabulary::new(stems.iter().flatten().flatten().cloned().collect(), synonyms);

        let mut pages: Vec<Range<usize>> = Vec::new();
        for page in passages.chunk_by(|one, next| one.page == next.page && one.title == next.title) {
            let start = pages.last().map_or(0, |last| last.end);
            pages.push(start..start + page.len());
        }

        let lengths: Vec<_> = stems.iter().map(|fields| fields.each_ref().map(|field| field.len() as f32)).collect();
        let ids = |field: Vec<String>| field.iter().filter_map(|stem| vocabulary.id(stem)).collect();
        Library {
            passages: passages.into_iter().zip(stems.into_iter().map(|fields| fields.map(ids))).collect(),
            passage_collection: Collection::new(&lengths),
            page_collection: Collection::new(&sum_by_page(&pages, &lengths)),
            pages,
            vocabulary,
        }
    }

    /// Returns the best pages and terms, at most `limit`, each once with its best passage. Without a search word, these
    /// are the first pages in reading order.
    pub fn find(&self, query: &str, limit: usize) -> Vec<Hit> {
        let terms = self.vocabulary.terms(query);

        let best_passages = if terms.is_empty() {
            self.pages.iter().map(|page| page.start).filter(|first| self.passages[*first].0.page.is_some()).collect()
        } else {
            self.rank(query, &terms, limit)
        };
        best_passages.into_iter().take(limit).map(|best| self.hit(best, &terms)).collect()
    }

    /// The best passage of each matching page. A page scores as a whole, plus what that passage scores.
    fn rank(&self, query: &str, terms: &[Term], limit: usize) -> Vec<usize> {
        let mut passage_scores = vec![0.0; self.passages.len()];
        let mut page_scores = vec![0.0; self.pages.len()];
        for term in terms {
            let count = |fields: &Fields<Vec<WordId>>| fields.each_ref().map(|field| term.frequency(field));
            let frequencies: Vec<_> = self.passages.iter().map(|(_, fields)| count(fields)).collect();

            self.passage_collection.add_scores(&frequencies, term.weight, &mut passage_scores);
            self.page_collection.add_scores(&sum_by_page(&self.pages, &frequencies), term.weight, &mut page_scores);
        }

        let is_sentence = spelled(query).any(|word| is_stop_word(&word));
        let name = as_name(query);

        let mut ranked = Vec::new();
        for (page, page_score) in self.pages.iter().zip(page_scores) {
            let top = &self.passages[page.start].0;
            let naming = naming(top, &name);
            if page_score <= 0.0 && naming == Naming::Unnamed {
                continue;
            }

            let better =
                |best: usize, next: usize| if passage_scores[next] > passage_scores[best] { next } else { best };
            let best = page.clone().fold(page.start, better);

            let is_note = is_below(top, "notes/");
            let boost = if is_sentence && is_note { NOTE_BOOST } else { 1.0 };
            let score = boost * (page_score + passage_scores[best]);

            // A lesson on the very subject is read from its beginning.
            let is_in_title = keywords(query).all(|word| keywords(&top.title).any(|own| own == word));
            let is_subject = is_note && (naming != Naming::Unnamed || is_in_title);
            ranked.push(Ranked { naming, score, passage: if is_subject { page.start } else { best } });
        }

        // The sort is stable: pages with the same score keep their reading order.
        ranked.sort_by(|one, other| one.naming.cmp(&other.naming).then(other.score.total_cmp(&one.score)));

        // A lab takes its subject for granted, so it follows the pages that explain it.
        let (mut found, mut labs) = (Vec::new(), Vec::new());
        for Ranked { naming, passage, .. } in ranked.into_iter().take(limit) {
            if naming == Naming::Unnamed && is_below(&self.passages[passage].0, "labs/") {
                labs.push(passage);
            } else {
                found.push(passage);
            }
        }
        found.append(&mut labs);
        found
    }

    fn hit(&self, at: usize, terms: &[Term]) -> Hit {
        let passage = &self.passages[at].0;
        let is_meant = |word: &str| {
            let found = keywords(word).next().and_then(|word| self.vocabulary.id(&word));
            found.is_some_and(|id| terms.iter().any(|term| term.contains(id)))
        };
        let sentences = passage.text.lines().flat_map(|line| line.split_inclusive(". ")).map(str::trim);
        let worth = |sentence: &str| parts(sentence).filter(|part| is_meant(part)).count();
        let first = passage.text.lines().next().unwrap_or_default();
        let (_, best) = sentences.fold((0, first), |best, sentence| match worth(sentence) {
            worth if worth > best.0 => (worth, sentence),
            _ => best,
        });
        let mut sentence: Vec<(String, bool)> = Vec::new();
        let mut letters = 0;
        for part in parts(best) {
            letters += part.chars().count();
            if letters > SENTENCE_MAX {
                sentence.push(("…".to_owned(), false));
                break;
            }
            let is_meant = is_meant(part);
            match sentence.last_mut().filter(|last| last.1 == is_meant) {
                Some(last) => last.0.push_str(part),
                None => sentence.push((part.to_owned(), is_meant)),
            }
        }
        Hit { passage: Passage { text: best.to_owned(), ..passage.clone() }, sentence }
    }
}

fn is_below(passage: &Passage, folder: &str) -> bool {
    passage.page.as_ref().is_some_and(|path| path.starts_with(folder))
}

/// A text as one word, so that `API server` is the same name as `apiserver`.
fn as_name(text: &str) -> String {
    stem(spelled(text).collect())
}

/// Takes the first passage of a page, and the query [as a name](as_name).
fn naming(top: &Passage, name: &str) -> Naming {
    let is_note = is_below(top, "notes/");
    let is_title = top.page.is_some() && as_name(&top.title) == name;

    if is_note && is_title {
        Naming::TitleOfNote
    } else if is_note && top.synonyms.iter().any(|subject| as_name(subject) == name) {
        Naming::SubjectOfNote
    } else if is_title {
        Naming::OtherTitle
    } else {
        Naming::Unnamed
    }
}

/// Adds up the counts of each page's passages. All of them repeat the title, which counts once.
fn sum_by_page(pages: &[Range<usize>], counts: &[Fields<f32>]) -> Vec<Fields<f32>> {
    let add = |sum: Fields<f32>, [title, heading, text]: &Fields<f32>| [*title, sum[1] + heading, sum[2] + text];
    pages.iter().map(|page| counts[page.clone()].iter().fold([0.0; 3], add)).collect()
}

/// Splits a text into words and the separators between them.
fn parts(text: &str) -> impl Iterator<Item = &str> {
    let mut left = text;
    std::iter::from_fn(move || {
        let is_word = left.chars().next()?.is_alphanumeric();
        let end = left.find(|letter: char| letter.is_alphanumeric() != is_word).unwrap_or(left.len());
        let (part, rest) = left.split_at(end);
        left = rest;
        Some(part)
    })
}

#[cfg(test)]
mod tests {
    use super::super::write;
    use super::*;

    fn library() -> Library {
        let passage = |page: Option<&str>, title: &str, heading: &str, text: &str| Passage {
            page: page.map(str::to_owned),
            title: title.into(),
            anchor: heading.to_lowercase(),
            heading: heading.into(),
            text: text.into(),
            synonyms: Vec::new(),
        };
        Library::read(&write(&[
            passage(Some("notes/raft"), "Quorum and Raft", "", "How members agree."),
            passage(Some("notes/raft"), "Quorum and Raft", "Elections", "A follower waits. Then it asks for votes."),
            passage(Some("notes/backup"), "Backup and restore", "", "A snapshot helps when a quorum is lost."),
            passage(Some("notes/settings"), "Settings", "", "A ConfigMap holds settings."),
            Passage { synonyms: vec!["majority".into()], ..passage(None, "quorum", "", "More than half.") },
        ]))
    }

    fn check(query: &str, expected: &[&str]) {
        let name = |hit: Hit| hit.passage.page.unwrap_or(hit.passage.title);
        let found: Vec<String> = library().find(query, 3).into_iter().map(name).collect();
        assert_eq!(found, expected, "{query:?}");
    }

    #[test]
    fn the_best_page_comes_first() {
        check("quorum", &["quorum", "notes/raft", "notes/backup"]);
        check("Quorum LOST", &["notes/backup", "quorum", "notes/raft"]);
        check("How do I take a snapshot?", &["notes/backup"]);
        check("vote", &["notes/raft"]);
        check("scheduler", &[]);
        check("?!", &["notes/raft", "notes/backup", "notes/settings"]);
    }

    #[test]
    fn other_names_and_slips_find_the_same() {
        check("majority", &["quorum", "notes/raft", "notes/backup"]);
        check("config map", &["notes/settings"]);
        check("snapshto", &["notes/backup"]);
    }

    #[test]
    fn a_hit_shows_the_sentence_that_fits_and_where_it_stands() {
        let hits = library().find("voting", 1);
        let part = |text: &str, is_found| (text.to_owned(), is_found);
        assert_eq!(hits[0].passage.heading, "Elections");
        assert_eq!(hits[0].sentence, [part("Then it asks for ", false), part("votes", true), part(".", false)]);
    }
}
