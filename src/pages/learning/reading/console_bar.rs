//! Repeats the reader's step above the console, on a screen that cannot show the note beside it.

use super::offer::Situation;
use super::status::{Sentence, StatusLine};
use super::steps::CONTROLS;
use crate::base::dom;
use crate::base::island::{Mount, Place};
use crate::base::layout::{Layout, Pane, Stage};
use crate::views::{console::PROMPT, hooks::in_next_frame};
use leptos::{ev, prelude::*};
use page::reading::{StepState, StepsStatus};
use web_sys::Element;

/// The parts of a step that say what to do: its text if it asks for the command, and otherwise the command.
const TEXT: &str = ":scope > :is(p, ul, ol):not(.step-title, .step-controls ~ *)";
const COMMANDS: &str = ":scope > .commands:not(.step-controls ~ *) > pre, :scope > .pressed";

/// A step with its place in the text.
pub type PlacedStep = (Place, Memo<Situation>);

#[component]
pub fn ConsoleBar(steps: Vec<PlacedStep>, status: ReadSignal<StepsStatus>) -> impl IntoView {
    let layout: Layout = expect_context();
    let stage: Stage = expect_context();
    let steps = StoredValue::new(steps);
    let is_needed = Memo::new(move |_| stage.is_built() && layout.has_tabs() && layout.shows(Pane::Console));

    move || {
        let pane = document().get_element_by_id(Pane::Console.id()).filter(|_| is_needed.get())?;
        let at = Place::new(dom::query(&pane, ".console > .pane-bar")?);
        Some(view! { <Mount at after=true><Bar steps status /></Mount> })
    }
}

#[component]
fn Bar(steps: StoredValue<Vec<PlacedStep>>, status: ReadSignal<StepsStatus>) -> impl IntoView {
    let layout: Layout = expect_context();
    let count = steps.read_value().len();

    let arrived_at = use_arrival(status);
    let shown = Memo::new(move |_| status.read().step_in_console(arrived_at.get()));
    let step = Memo::new(move |_| steps.read_value()[shown.get()]);
    let situation = Memo::new(move |_| step.get().1.get());
    let is_done = Memo::new(move |_| situation.read().state == StepState::Done);
    let is_asked = Memo::new(move |_| situation.read().is_asked);
    let sentence = Memo::new(move |_| match &*situation.read() {
        situation if situation.is_predicting() => Sentence::with_lead("Predict first.", "The step has a question."),
        situation => situation.sentence(),
    });

    // By the next frame, the step has the values of its draw.
    let title = RwSignal::new(String::new());
    let task = RwSignal::new(String::new());
    let draw = Memo::new(move |_| status.read().draw);
    Effect::new(move || {
        draw.track();
        let element = step.get().0.element();
        let selector = if is_asked.get() { TEXT } else { COMMANDS };
        in_next_frame(move || {
            title.set(dom::query(&element, ".step-title").map(|title| title.inner_html()).unwrap_or_default());
            task.set(dom::all(&element, selector).iter().map(Element::outer_html).collect());
        });
    });

    let show_in_note = move |_| {
        let (place, _) = step.get_untracked();
        let start = place.find(if is_done.get_untracked() { ".step-outcome, .step-controls" } else { ".step-title" });
        let start = start.map(Place::element);
        let controls = place.find(CONTROLS).map(Place::element);

        // This bar is gone by the next frame.
        layout.reveal(Pane::Notes);
        request_animation_frame(move || {
            controls.iter().for_each(dom::focus_element);
            start.iter().for_each(Element::scroll_into_view);
        });
    };

    view! {
        <section class="console-step" class:done=is_done aria-label="Your step">
            <p class="console-step-title">
                <span class="console-step-number">{move || format!("{}/{count}", shown.get() + 1)}</span>
                <span inner_html=title></span>
            </p>
            <button type="button" class="button small" class:primary=is_done on:click=show_in_note>
                {move || if is_done.get() { "Read on" } else { "Show step" }}
            </button>
            <div class="console-step-task" tabindex="0" hidden=is_done inner_html=task></div>
            <StatusLine sentence />
        </section>
    }
}

/// The index of the step that was current when the reader came from the note to the console.
fn use_arrival(status: ReadSignal<StepsStatus>) -> RwSignal<usize> {
    let layout: Layout = expect_context();
    let arrived_at = RwSignal::new(status.read_untracked().current);
    let arrive = move || arrived_at.set(status.read_untracked().current);

    Effect::watch(move || layout.tab.track(), move |(), _, _| arrive(), false);

    // Below the note, the console covers it while the keyboard is open.
    dom::listen(document(), ev::focusin, move |event| {
        if event_target::<Element>(&event).id() == PROMPT && layout.tab.get_untracked() == Pane::Notes {
            arrive();
        }
    });
    arrived_at
}
