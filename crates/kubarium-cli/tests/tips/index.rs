//! Writes the index in which a question in words finds its note: the words of each note with the highest scores in BM25.

use lesson::folder::Content;
use lesson::search::{Passage, keywords};
use std::collections::BTreeMap;

/// The most words of a note. More find the right note more often, but make the download larger.
const WORDS_MAX: usize = 150;
/// How often a word counts in the title, in the summary, and in a heading.
const REPEATS: [f64; 3] = [8.0, 4.0, 2.0];
/// BM25's `k1`: the count at which a word reaches half of its highest score. Notes are long, so it is high.
const SATURATION: f64 = 5.0;
/// BM25's `b`: how much the length of a note counts, from 0 to 1.
const LENGTH_WEIGHT: f64 = 0.75;
/// A score of 1 becomes this weight.
const SCALE: f64 = 10.0;

type Counts = BTreeMap<String, f64>;

fn count_words(note: &lesson::Note, passages: &[Passage]) -> Counts {
    let [in_title, in_summary, in_heading] = REPEATS;
    let page = Some(format!("notes/{}", note.slug));
    let own = passages.iter().filter(|passage| passage.page == page);
    let texts = own.flat_map(|passage| [(&passage.heading, in_heading), (&passage.text, 1.0)]);

    let mut counts = Counts::new();
    for (text, repeats) in texts.chain([(&note.title, in_title), (&note.summary, in_summary)]) {
        for word in keywords(text).filter(|word| word.starts_with(char::is_alphabetic)) {
            *counts.entry(word).or_default() += repeats;
        }
    }
    counts
}

/// The best words of a note, in groups of the same weight.
fn groups(own: &Counts, all: &[Counts]) -> Vec<String> {
    let notes = all.len() as f64;
    let length = own.values().sum::<f64>() * notes / all.iter().flat_map(Counts::values).sum::<f64>();
    let score = |word: &String, count: f64| {
        let matching = all.iter().filter(|counts| counts.contains_key(word)).count() as f64;
        let rarity = (1.5 + (notes - matching + 0.5) / (matching + 0.5)).ln();
        rarity * count / (count + SATURATION * (1.0 - LENGTH_WEIGHT + LENGTH_WEIGHT * length))
    };

    let mut scored: Vec<(f64, &str)> = own.iter().map(|(word, count)| (score(word, *count), word.as_str())).collect();
    scored.sort_by(|one, other| other.0.total_cmp(&one.0));

    let mut by_weight: BTreeMap<u32, Vec<&str>> = BTreeMap::new();
    for (score, word) in scored.into_iter().take(WORDS_MAX) {
        by_weight.entry((score * SCALE).round() as u32).or_default().push(word);
    }
    by_weight.into_iter().rev().map(|(weight, words)| format!("{weight} {}", words.join(" "))).collect()
}

pub fn write(content: &Content) -> String {
    let passages = content.passages();
    let all: Vec<Counts> = content.notes.iter().map(|(_, note)| count_words(note, &passages)).collect();

    let line = |((_, note), own): (&(String, lesson::Note), &Counts)| {
        format!("{}\t{}\t{}\t{}\n", note.slug, note.title, note.summary, groups(own, &all).join("\t"))
    };
    content.notes.iter().zip(&all).map(line).collect()
}
