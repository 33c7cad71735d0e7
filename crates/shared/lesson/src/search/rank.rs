//! Scores documents with BM25F: a rare term counts more than a common one, a match in a short field more than one in a
//! long field, and repeated matches less and less.

/// A value for each of a document's fields: its title, its headings and its text.
pub type Fields<T> = [T; 3];

/// How much a match counts in each field.
const FIELD_WEIGHTS: Fields<f32> = [6.0, 2.0, 1.0];
/// BM25's `k1`: the weighted frequency at which a term reaches half of its highest score.
const SATURATION: f32 = 2.0;
/// BM25's `b`: how much the length of a field counts, from 0 to 1.
const LENGTH_WEIGHT: f32 = 0.6;

/// Documents that are ranked against each other.
pub struct Collection {
    /// For each document, what one match counts in each field.
    match_weights: Vec<Fields<f32>>,
}

impl Collection {
    /// Takes the number of words in each field of each document.
    pub fn new(lengths: &[Fields<f32>]) -> Self {
        let averages: Fields<f32> = std::array::from_fn(|field| {
            let filled = || lengths.iter().map(|length| length[field]).filter(|length| *length > 0.0);
            filled().sum::<f32>().max(1.0) / filled().count().max(1) as f32
        });

        let weights = |length: &Fields<f32>| {
            std::array::from_fn(|field| {
                FIELD_WEIGHTS[field] / (1.0 - LENGTH_WEIGHT + LENGTH_WEIGHT * length[field] / averages[field])
            })
        };
        Self { match_weights: lengths.iter().map(weights).collect() }
    }

    /// Adds the score of one term to that of each document, given how often the term occurs in each.
    pub fn add_scores(&self, frequencies: &[Fields<f32>], term_weight: f32, scores: &mut [f32]) {
        let matching = frequencies.iter().filter(|fields| **fields != [0.0; 3]).count() as f32;
        let rarity = (1.0 + (frequencies.len() as f32 - matching + 0.5) / (matching + 0.5)).ln();

        for ((fields, weights), score) in frequencies.iter().zip(&self.match_weights).zip(scores) {
            let frequency: f32 = fields.iter().zip(weights).map(|(count, weight)| count * weight).sum();
            *score += term_weight * rarity * frequency / (SATURATION + frequency);
        }
    }
}
