//! Hides what could answer a prediction, until the reader has made it. `style/steps.css` says what that is.

use super::console_bar::PlacedStep;
use crate::base::{island::Place, layout::mark_page};
use crate::link::reading::set_discretion;
use leptos::prelude::*;
use leptos_use_intersection_observer::use_intersection_observer;
use lesson::data::StepData;
use page::reading::{Discretion, StepsStatus};

/// Exists while the prediction of the current step is open.
#[component]
pub fn Veil(
    question: Place,
    /// Whether it asks about the present, which the picture shows.
    covers_picture: bool,
) -> impl IntoView {
    mark_page("awaits-prediction");

    let is_in_view = RwSignal::new(false);
    use_intersection_observer(question.element(), move |entries, _| {
        // On a phone, another tab hides the question, and must not show its answer instead.
        if let Some(entry) = entries.last().filter(|entry| entry.target().client_height() > 0) {
            is_in_view.set(entry.is_intersecting());
        }
    });

    move || {
        if is_in_view.get() {
            mark_page("shows-prediction");
        }
        if is_in_view.get() && covers_picture {
            mark_page("predicting");
        }
    }
}

/// Tells the console which tips would run ahead of the text.
pub fn keep_tips_back(steps: Vec<StepData>, placed: Vec<PlacedStep>, status: ReadSignal<StepsStatus>) {
    Effect::new(move || {
        let status = status.read();
        let awaits_prediction = placed.get(status.current).is_some_and(|(_, step)| step.read().is_predicting());
        set_discretion(Discretion::new(&steps, &status, awaits_prediction));
    });
    on_cleanup(|| set_discretion(Discretion::default()));
}
