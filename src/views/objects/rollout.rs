//! Draws the course of a rollout: a column for each step, with a square for each pod.

use super::card::stretched;
use crate::base::paint::{Node, el};
use protocol::objects::RolloutStep;

/// The fewest columns, so that the first steps keep their places while more are added.
const COLUMNS_MIN: usize = 14;
/// The kinds of pods from the bottom of a column to its top, each with its class and its words.
const LAYERS: [(&str, &str); 3] = [("is-old", "old"), ("is-good", "new"), ("is-busy", "not ready")];

/// `None` without a rollout.
pub(super) fn draw(steps: &[RolloutStep]) -> Option<Node> {
    let counts = |step: &RolloutStep| [step.old, step.ready, step.starting];
    let totals = || steps.iter().map(|step| counts(step).iter().sum::<u32>());
    let (least, most) = (totals().min()?, totals().max()?);
    let mut paths = [const { String::new() }; 3];
    for (column, step) in steps.iter().enumerate() {
        let layers = counts(step).into_iter().enumerate().flat_map(|(layer, count)| (0..count).map(move |_| layer));
        for (row, layer) in (0..most).rev().zip(layers) {
            paths[layer].push_str(&format!("M{} {}h8v8h-8z", 10 * column, 10 * row));
        }
    }
    let squares = LAYERS.iter().zip(&paths).map(|((class, _), path)| el("path", class).with("d", path)).collect();
    let chart = stretched("", 10 * steps.len().max(COLUMNS_MIN) as u64, 0, 10 * u64::from(most)).kids(squares);
    let legend = [("", "Rollout")].into_iter().chain(LAYERS).map(|(class, words)| el("span", class).text(words));
    let about =
        format!("The latest rollout has taken {} steps, with {least} to {most} pods at a time", steps.len() - 1);
    let figure =
        el("div", "object-rollout").key(2).with("role", "img").with("aria-label", &about).with("title", &about);
    Some(figure.kid(el("div", "").kids(legend.collect())).kid(chart))
}
