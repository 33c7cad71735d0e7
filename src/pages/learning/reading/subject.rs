//! Gives the picture the subject of the step that the reader is at.

use crate::base::island::Place;
use crate::base::shown::ShownEvent;
use crate::link::world_link::{Narrator, NoteFacet};
use leptos::prelude::*;
use lesson::data::StepData;
use lesson::spotlight::{Spotlight, View};
use page::reading::{StepState, StepsStatus};
use picture::subject::describe;

/// Follows the steps of a note, and tells a screen reader what the picture shows.
#[component]
pub fn StepSubject(steps: Vec<(Place, StepData)>, status: ReadSignal<StepsStatus>) -> impl IntoView {
    let world = NoteFacet::from_context();

    let steps = StoredValue::new(steps);
    let shown = Memo::new(move |_| status.with(|status| status.step_with_card().or(status.current.checked_sub(1))));
    let is_ready = Memo::new(move |_| status.read().is_ready);
    let cue = Memo::new(move |_| status.read().cue);
    let subject = Memo::new(move |previous: Option<&Option<Spotlight>>| {
        // The picture does not visit each step that the page does on the way to a later one.
        if status.read().states.iter().any(|state| matches!(state, StepState::Approaching(_))) {
            return previous.cloned().flatten();
        }

        let (status, steps, index) = (status.read(), steps.read_value(), shown.get()?);
        let (_, step) = steps.get(index)?;
        let mut subject = step.spotlights.iter().cycle().nth(status.draw)?.clone();

        // A highlight would be a clue for the prediction. A drawing needs its targets to draw anything.
        let is_obeyed = status.done.get(index) == Some(&true) || status.cue.is_some_and(|cue| cue.step == index);
        if step.prediction.is_some() && !is_obeyed && !matches!(subject.view, Some(View::Mechanism(_) | View::Files)) {
            subject.targets.clear();
        }
        Some(subject)
    });

    Effect::new(move || world.shown.narrate(Narrator::Step, subject.get()));
    // What the reader has opened gives way to the result of a step, and to the next step.
    Effect::new(move |previous: Option<(_, Option<usize>)>| {
        let (last_cue, last_step) = previous.unwrap_or_default();
        let (cue, step) = (cue.get(), shown.get().filter(|_| is_ready.get()));

        let has_gone_on = last_step.is_some_and(|last| step == Some(last + 1));
        if has_gone_on || cue.is_some() && cue != last_cue {
            world.shown.send(ShownEvent::Resumed);
        }
        (cue, step)
    });
    on_cleanup(move || world.shown.narrate(Narrator::Step, None));

    let sentence = move || {
        let subject =
            subject.get().filter(|subject| subject.view != Some(View::None) && !subject.drawn().is_empty())?;
        Some(format!("The picture shows {}.", describe(subject.drawn())))
    };
    view! { <p class="visually-hidden" aria-live="polite">{sentence}</p> }
}
