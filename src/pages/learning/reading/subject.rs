//! Gives the picture the subject of the step that the reader is at.

use crate::base::{
    island::Place,
    layout::{Layout, mark_page},
};
use crate::link::world_link::{Narrator, NoteFacet};
use crate::views::hooks::after;
use leptos::prelude::*;
use leptos_use_intersection_observer::use_intersection_observer;
use lesson::data::StepData;
use lesson::spotlight::Spotlight;
use page::reading::{StepState, StepsStatus};
use picture::subject::describe;

/// How long the picture stays with a finished step at least, in milliseconds.
const LINGER: u64 = 6_000;

/// Follows the steps of a note, and tells a screen reader what the picture shows.
#[component]
pub fn StepSubject(steps: Vec<(Place, StepData)>, status: ReadSignal<StepsStatus>) -> impl IntoView {
    let world = NoteFacet::from_context();
    let layout: Layout = expect_context();
    mark_page("with-steps");

    let steps = StoredValue::new(steps);
    let turned_to = use_turn(steps, status);
    let cue = Memo::new(move |_| status.read().cue);
    let subject = Memo::new(move |previous: Option<&Option<Spotlight>>| {
        // The picture does not visit each step that the page does on the way to a later one.
        if status.read().states.iter().any(|state| matches!(state, StepState::Approaching(_))) {
            return previous.cloned().flatten();
        }

        let index = status.read().shown_step(turned_to.get())?;
        let draw = status.read().draw;
        steps.read_value().get(index).and_then(|(_, step)| step.spotlights.iter().cycle().nth(draw).cloned())
    });

    Effect::new(move |previous: Option<(_, Option<_>)>| {
        let (last_cue, last_view) = previous.unwrap_or_default();
        let view = subject.read().as_ref().and_then(|subject| subject.view.clone());
        world.spotlight.set(Narrator::Step, subject.get());

        // What the reader has opened only gives way to the result of a step.
        let is_obeyed = cue.get().is_some() && cue.get() != last_cue;
        let left_open = last_view.or_else(|| world.spotlight.view_of_text());
        if is_obeyed {
            world.end_story();
            layout.pressed.set(None);
            world.selected.set(None);
            world.spotlight.shows_all.set(false);
        }
        let is_untouched = left_open.is_some_and(|view| layout.is_showing(&view))
            && world.selected.read_untracked().is_none()
            && world.spotlight.narrator.get_untracked() != Some(Narrator::Player);
        if let Some(view) = view.as_ref().filter(|_| is_obeyed || is_untouched) {
            layout.show(view);
        }
        (cue.get(), view)
    });
    on_cleanup(move || world.spotlight.set(Narrator::Step, None));

    let sentence = move || subject.get().map(|subject| format!("The picture shows {}.", describe(&subject.targets)));
    view! { <p class="visually-hidden" aria-live="polite">{sentence}</p> }
}

/// The step that the reader has turned to: it is current and on the screen, and the result of the one before has had
/// its time. A step with a prediction waits until it is obeyed, so that its subject is no clue.
fn use_turn(steps: StoredValue<Vec<(Place, StepData)>>, status: ReadSignal<StepsStatus>) -> RwSignal<Option<usize>> {
    let current = Memo::new(move |_| status.read().current);
    let turned_to = RwSignal::new(None);
    let is_in_view = RwSignal::new(false);
    let has_lingered = RwSignal::new(false);

    Effect::new(move || {
        let index = current.get();
        is_in_view.set(false);
        has_lingered.set(false);
        let Some((place, _)) = steps.read_value().get(index).filter(|(_, step)| step.prediction.is_none()).cloned()
        else {
            return;
        };

        let has_result = status.read_untracked().cue.is_some();
        after(if has_result { LINGER } else { 0 }, move || has_lingered.set(true));
        use_intersection_observer(place.element(), move |entries, _| {
            is_in_view.set(entries.last().is_some_and(|entry| entry.is_intersecting()));
        });
    });
    Effect::new(move || {
        if is_in_view.get() && has_lingered.get() {
            turned_to.set(Some(current.get_untracked()));
        }
    });
    turned_to
}
