//! Hides what could answer a prediction, until the reader has made it. `style/steps.css` says what that is.

use super::steps::StepHandle;
use crate::base::{island::Place, layout::mark_page};
use crate::link::reading::NoteDiscretion;
use crate::views::hooks::use_is_in_view;
use leptos::prelude::*;
use lesson::data::StepData;
use page::reading::{Discretion, StepsStatus};

/// Exists while the prediction of the current step is open.
#[component]
pub fn Veil(
    place: Place,
    /// Whether the task bar asks it.
    is_shown: Memo<bool>,
    /// Whether it asks about the present, which the picture shows.
    covers_picture: bool,
) -> impl IntoView {
    mark_page("awaits-prediction");

    let is_in_view = use_is_in_view(place.element());

    move || {
        if is_shown.get() {
            mark_page("asks-prediction");
        }
        if is_shown.get() || is_in_view.get() {
            mark_page("shows-prediction");
        }
        if is_shown.get() && covers_picture {
            mark_page("predicting");
        }
    }
}

/// Tells the console which tips would run ahead of the text.
pub fn keep_tips_back(steps: Vec<StepData>, handles: Vec<StepHandle>, status: ReadSignal<StepsStatus>) {
    let NoteDiscretion(discretion) = expect_context();
    Effect::new(move || {
        let status = status.read();
        let awaits_prediction = handles.get(status.current).is_some_and(|step| step.situation.read().is_predicting());
        discretion.set_value(Discretion::new(&steps, &status, awaits_prediction));
    });
    on_cleanup(move || discretion.set_value(Discretion::default()));
}
