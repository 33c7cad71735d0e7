//! The course of a rollout: a column for each step, with a square for each pod.

use leptos::prelude::*;
use protocol::objects::RolloutStep;

/// The fewest columns, so that the first steps keep their places while more are added.
const COLUMNS_MIN: usize = 14;
/// The kinds of pods from the bottom of a column to its top, each with its class and its words.
const LAYERS: [(&str, &str); 3] = [("is-old", "old"), ("is-good", "new"), ("is-busy", "not ready")];

/// Empty without a rollout.
#[component]
pub(super) fn Rollout(steps: Memo<Vec<RolloutStep>>) -> impl IntoView {
    move || chart(&steps.read())
}

fn chart(steps: &[RolloutStep]) -> Option<impl IntoView + use<>> {
    let counts = |step: &RolloutStep| [step.old, step.ready, step.starting];
    let totals = || steps.iter().map(|step| counts(step).iter().sum::<u32>());
    let least = totals().min()?;
    let most = totals().max()?;

    let mut paths = [const { String::new() }; 3];
    for (column, step) in steps.iter().enumerate() {
        let layers = counts(step).into_iter().enumerate().flat_map(|(layer, count)| (0..count).map(move |_| layer));
        for (row, layer) in (0..most).rev().zip(layers) {
            paths[layer].push_str(&format!("M{} {}h8v8h-8z", 10 * column, 10 * row));
        }
    }

    let area = format!("0 0 {} {}", 10 * steps.len().max(COLUMNS_MIN), 10 * u64::from(most));
    let squares = LAYERS.into_iter().zip(paths).map(|((class, _), path)| view! { <path class=class d=path /> });
    let legend = LAYERS.map(|(class, words)| view! { <span class=class>{words}</span> });
    let about =
        format!("The latest rollout has taken {} steps, with {least} to {most} pods at a time", steps.len() - 1);

    Some(view! {
        <div class="object-rollout" role="img" aria-label=about.clone() title=about.clone()>
            <div><span>"Rollout"</span>{legend}</div>
            <svg viewBox=area preserveAspectRatio="none" aria-hidden="true">{squares.collect_view()}</svg>
        </div>
    })
}
