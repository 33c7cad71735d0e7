//! Gives each step of a note its status, its buttons and its values.

use super::console_bar::ConsoleBar;
use super::offer::{Offer, Situation};
use super::place::ReadersPlace;
use super::predict::Predict;
use super::status::{StatusLine, mark_state};
use super::subject::StepSubject;
use super::veil::{Veil, keep_tips_back};
use crate::base::island::{Mount, Place};
use crate::base::{dom, layout::Layout};
use crate::link::reading::{FlowHandle, use_steps};
use crate::views::hooks::{in_next_frame, keep_focus};
use leptos::{ev, html::Div, prelude::*, tachys::html::node_ref::NodeRefContainer};
use lesson::data::StepData;
use lesson::step::Task;
use page::cluster::NoteCluster;
use page::reading::{Request, StepState, Steps, Text, is_look};

/// The element of a step that the build has left empty for its status and its buttons.
pub(super) const CONTROLS: &str = ".step-controls";

/// All steps of a note, each with its place in the text, which is in `root`.
#[component]
pub fn NoteSteps(root: Place, note: NoteCluster, steps: Vec<(Place, StepData)>) -> impl IntoView {
    let tasks = steps.iter().map(|(_, step)| step.task.clone()).collect();
    let reading = use_steps(Text::Note(note), tasks, None);
    let status = reading.status();

    let places: Vec<Place> = steps.iter().map(|(place, _)| *place).collect();
    let readers_place = view! { <ReadersPlace root steps=places.clone() reading /> };
    let on_show_current = Callback::new(move |()| {
        let Some(place) = places.get(status.read_untracked().current) else { return };
        dom::query(&place.element(), CONTROLS).iter().for_each(dom::focus_element);
        dom::keep_in_sight(&place.element());
    });

    let signals: Vec<_> =
        steps.iter().enumerate().map(|(index, (_, step))| Signals::new(index, step, reading)).collect();
    let placed: Vec<_> = steps.iter().zip(&signals).map(|((place, _), signals)| (*place, signals.situation)).collect();
    keep_tips_back(steps.iter().map(|(_, step)| step.clone()).collect(), placed.clone(), status);

    let step = |(index, (place, step)): (usize, _)| {
        view! { <Step place index step signals=signals[index] reading on_show_current /> }
    };
    view! {
        {readers_place}
        <StepSubject steps=steps.clone() status />
        {steps.into_iter().enumerate().map(step).collect::<Vec<_>>()}
        <ConsoleBar steps=placed status />
    }
}

#[component]
fn Step(
    place: Place,
    /// Its position among the steps of the note.
    index: usize,
    step: StepData,
    signals: Signals,
    reading: FlowHandle<Steps>,
    /// Leads the reader to the step that is to be done.
    on_show_current: Callback<()>,
) -> impl IntoView {
    let layout: Layout = expect_context();
    let controls = place.find(CONTROLS)?;
    dom::set(&controls.element(), "tabindex", "-1");

    let Signals { chosen, is_confirming, situation } = signals;
    let sentence = Memo::new(move |_| situation.read().sentence());
    let offers = Memo::new(move |_| situation.read().offers());
    let has_happened = Memo::new(move |_| situation.read().state == StepState::Done);

    let question = place.find(".predict");
    let covers_picture = is_look(&step.task);
    let needs_veil = Memo::new(move |_| situation.read().is_predicting());

    mark_situation(place, situation);
    follow_help(place, index, reading);
    show_values(place, step.task, reading);

    let host = NodeRef::<Div>::new();
    host.load(&controls.element());
    keep_focus(host, move || offers.track());

    // The result may take some of the space, so the step is brought into view again after each press.
    let pressed = Trigger::new();
    let show_again = move |_: &(), _: Option<&()>, _| in_next_frame(move || dom::keep_in_sight(&controls.element()));
    Effect::watch(move || pressed.track(), show_again, false);

    let gate = StoredValue::new(None::<Callback<(), bool>>);
    let press = move |offer: Offer| {
        match offer {
            Offer::ShowCurrent => return on_show_current.run(()),
            Offer::Solve | Offer::GiveUp if gate.get_value().is_some_and(|may_run| !may_run.run(())) => return,
            _ => is_confirming.set(matches!(offer, Offer::StartAgain | Offer::GoBack)),
        }

        // Another button takes its place, which a second Enter must not press.
        dom::focus_element(&controls.element());
        if let Some(request) = offer.request(index) {
            reading.ask(request);
            layout.reveal_result();
        }
        pressed.notify();
    };
    let on_judged = move |is_right| reading.ask(Request::Predicted { step: index, is_right });

    Some(view! {
        {step.prediction.map(|question| view! { <Predict place question has_happened gate chosen on_judged /> })}
        {move || question.filter(|_| needs_veil.get()).map(|question| view! { <Veil question covers_picture /> })}
        <Mount at=controls>
            <StatusLine sentence />
            <For each=move || offers.get() key=|offer| *offer let:offer>
                <button type="button" class=offer.class() on:click=move |_| press(offer)>{offer.label()}</button>
            </For>
        </Mount>
    })
}

/// What the reader has entered in a step, and the situation that follows from it.
#[derive(Clone, Copy)]
struct Signals {
    /// The positions of the selected choices of its prediction.
    chosen: RwSignal<Vec<usize>>,
    is_confirming: RwSignal<bool>,
    situation: Memo<Situation>,
}

impl Signals {
    fn new(index: usize, step: &StepData, reading: FlowHandle<Steps>) -> Self {
        let is_asked = step.task.is_asked;
        let has_values = step.task.draws.len() > 1;
        let has_prediction = step.prediction.is_some();

        let chosen = RwSignal::new(Vec::new());
        let is_confirming = RwSignal::new(false);
        let situation = Memo::new(move |_| {
            let status = reading.status().read();
            Situation {
                state: status.states[index].clone(),
                index,
                count: status.states.len(),
                is_asked,
                has_values,
                level: status.levels[index],
                is_place: status.place == Some(index) && status.is_ready,
                may_be_stuck: status.may_be_stuck && status.current == index,
                awaits_prediction: has_prediction && chosen.read().is_empty(),
                is_confirming: is_confirming.get() && index < status.current,
            }
        });
        Self { chosen, is_confirming, situation }
    }
}

fn mark_situation(place: Place, situation: Memo<Situation>) {
    mark_state(place, move || situation.read().state_name());

    Effect::new(move || {
        let situation = situation.read();
        let current = situation.state.is_open().then_some("step");
        let confirming = situation.is_confirming.then_some("");

        let attributes = [("aria-current", current), ("data-level", situation.level_name()), ("data-asks", confirming)];
        for (name, value) in attributes {
            match value {
                Some(value) => dom::set(&place.element(), name, value),
                None => _ = place.element().remove_attribute(name),
            }
        }
    });
}

/// Reports each stage of help that the reader opens, even before this code has loaded, and folds it for a new try.
fn follow_help(place: Place, index: usize, reading: FlowHandle<Steps>) {
    let new_tries = Memo::new(move |_| reading.status().read().new_tries);

    for stage in place.all(".step-help > details") {
        let report = move || {
            if stage.element().has_attribute("open") {
                reading.ask(Request::Help(index));
            }
        };
        dom::listen(stage.element(), ev::toggle, move |_| report());

        Effect::new(move || match new_tries.get() {
            0 => report(),
            _ => _ = stage.element().remove_attribute("open"),
        });
    }
}

/// Writes the values of the present draw into the elements that the build has marked.
fn show_values(place: Place, task: Task, reading: FlowHandle<Steps>) {
    let draw = Memo::new(move |_| reading.status().read().draw);

    Effect::new(move || {
        let Some(values) = task.values(draw.get()) else { return };
        for element in dom::all(&place.element(), "span[data-value]") {
            element.set_text_content(element.get_attribute("data-value").and_then(|name| values.get(&name)));
        }
    });
}
