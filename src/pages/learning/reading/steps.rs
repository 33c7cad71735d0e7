//! Gives each step of a note its status and its buttons.

use super::predict::Predict;
use super::status::{Sentence, StatusLine, mark_state};
use super::subject::StepSubject;
use crate::base::island::{Mount, Place};
use crate::base::{dom, layout::Layout};
use crate::link::reading::use_steps;
use crate::views::hooks::{in_next_frame, keep_focus};
use leptos::{html::Div, prelude::*, tachys::html::node_ref::NodeRefContainer};
use lesson::data::{Question, StepData};
use page::cluster::NoteCluster;
use page::reading::{Progress, Request, StepState, Text};

/// The element of a step that the build has left empty for its status and its buttons.
const CONTROLS: &str = ".step-controls";

/// All steps of a note, each with its place in the text.
#[component]
pub fn NoteSteps(note: NoteCluster, steps: Vec<(Place, StepData)>) -> impl IntoView {
    let tasks = steps.iter().map(|(_, step)| step.task.drawn(0)).collect();
    let reading = use_steps(Text::Note(note), tasks, None);
    let status = reading.status();
    let on_request = Callback::new(move |request| reading.ask(request));

    let places: Vec<Place> = steps.iter().map(|(place, _)| *place).collect();
    let on_show_current = Callback::new(move |()| {
        let Some(place) = places.get(status.read_untracked().current) else { return };
        dom::query(&place.element(), CONTROLS).iter().for_each(dom::focus_element);
        dom::keep_in_sight(&place.element());
    });

    let count = steps.len();
    let step = |(index, (place, step)): (usize, (Place, StepData))| {
        let state = Memo::new(move |_| status.read().states[index].clone());
        view! { <Step place index count state prediction=step.prediction on_request on_show_current /> }
    };
    view! {
        <StepSubject steps=steps.clone() status />
        {steps.into_iter().enumerate().map(step).collect::<Vec<_>>()}
    }
}

#[component]
fn Step(
    place: Place,
    /// Its position among the `count` steps of the note.
    index: usize,
    count: usize,
    state: Memo<StepState>,
    prediction: Option<Question>,
    on_request: Callback<Request>,
    /// Leads the reader to the step that is to be done.
    on_show_current: Callback<()>,
) -> impl IntoView {
    let layout: Layout = expect_context();
    let controls = place.find(CONTROLS)?;
    dom::set(&controls.element(), "tabindex", "-1");

    mark_state(place, move || state_name(&state.read()));
    Effect::new(move || {
        if state.read().is_open() {
            dom::set(&place.element(), "aria-current", "step");
        } else {
            let _ = place.element().remove_attribute("aria-current");
        }
    });

    let sentence = Memo::new(move |_| sentence(&state.read(), index, count));
    let offers = Memo::new(move |_| offers(&state.read(), index));
    let has_happened = Memo::new(move |_| *state.read() == StepState::Done);

    let host = NodeRef::<Div>::new();
    host.load(&controls.element());
    keep_focus(host, move || offers.track());

    // The result may take some of the space, so the step is brought into view again after each press.
    let pressed = Trigger::new();
    let show_again = move |_: &(), _: Option<&()>, _| in_next_frame(move || dom::keep_in_sight(&controls.element()));
    Effect::watch(move || pressed.track(), show_again, false);

    let gate = StoredValue::new(None::<Callback<(), bool>>);
    let press = move |offer: Offer| {
        let Some(request) = offer.request(index) else { return on_show_current.run(()) };
        if offer == Offer::Solve && gate.get_value().is_some_and(|may_run| !may_run.run(())) {
            return;
        }

        // Another button takes its place, which a second Enter must not press.
        dom::focus_element(&controls.element());
        on_request.run(request);
        layout.reveal_result();
        pressed.notify();
    };

    Some(view! {
        {prediction.map(|question| view! { <Predict place question has_happened gate /> })}
        <Mount at=controls>
            <StatusLine sentence />
            <For each=move || offers.get() key=|offer| *offer let:offer>
                <button type="button" class=offer.class() on:click=move |_| press(offer)>{offer.label()}</button>
            </For>
        </Mount>
    })
}

/// A button of a step.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Offer {
    Solve,
    FastForward,
    /// With its label.
    Repair(&'static str),
    OpenCluster,
    StartAgain,
    GoBack,
    Skip,
    Cancel,
    ShowCurrent,
}

impl Offer {
    fn label(self) -> &'static str {
        match self {
            Self::Solve => "Do it for me",
            Self::FastForward => "Fast-forward",
            Self::Repair(label) => label,
            Self::OpenCluster => "Open their cluster",
            Self::StartAgain => "Start again",
            Self::GoBack => "Go back to here",
            Self::Skip => "Skip to here",
            Self::Cancel => "Cancel",
            Self::ShowCurrent => "Show that step",
        }
    }

    fn class(self) -> &'static str {
        match self {
            Self::Solve | Self::Repair(_) | Self::OpenCluster => "button primary",
            Self::FastForward | Self::ShowCurrent => "button",
            Self::StartAgain | Self::GoBack | Self::Skip | Self::Cancel => "button step-jump",
        }
    }

    /// What it asks for at the step with this index; `None` if it only scrolls.
    fn request(self, index: usize) -> Option<Request> {
        match self {
            Self::Solve | Self::FastForward => Some(Request::Solve),
            Self::Repair(_) => Some(Request::Repair),
            Self::OpenCluster => Some(Request::OpenCluster),
            Self::StartAgain | Self::GoBack | Self::Skip => Some(Request::GoTo(index)),
            Self::Cancel => Some(Request::Cancel),
            Self::ShowCurrent => None,
        }
    }
}

fn offers(state: &StepState, index: usize) -> Vec<Offer> {
    match state {
        StepState::Done | StepState::Skipped => vec![if index == 0 { Offer::StartAgain } else { Offer::GoBack }],
        StepState::Current(Progress::Open(_)) => vec![Offer::Solve],
        StepState::Current(Progress::Waiting(missing)) if !missing.is_empty() => vec![Offer::FastForward],
        StepState::Current(_) => Vec::new(),
        StepState::Troubled(trouble) => vec![Offer::Repair(trouble.offer())],
        StepState::OtherCluster => vec![Offer::OpenCluster],
        StepState::Later => vec![Offer::Skip],
        StepState::TooEarly => vec![Offer::ShowCurrent, Offer::Skip],
        StepState::Approaching(_) => vec![Offer::Cancel],
    }
}

fn sentence(state: &StepState, index: usize, count: usize) -> Sentence {
    match state {
        StepState::Done if index + 1 == count => Sentence::plain("Done. That was the last step."),
        StepState::Done => Sentence::plain(format!("Step {} of {count} is done.", index + 1)),
        StepState::Skipped => Sentence::plain("Skipped"),
        StepState::Current(Progress::Open(missing)) => Sentence::plain(missing),
        StepState::Current(Progress::Running) => Sentence::plain("Running…"),
        StepState::Current(Progress::Waiting(missing)) if missing.is_empty() => Sentence::plain("Checking…"),
        StepState::Current(Progress::Waiting(missing)) => Sentence::with_lead("Waiting.", missing),
        StepState::Troubled(trouble) => Sentence::of_trouble(trouble),
        StepState::OtherCluster => Sentence::plain("These steps have a cluster of their own, and another one is open."),
        StepState::Later => Sentence::default(),
        StepState::TooEarly => Sentence::plain("This step builds on an earlier one that is not done yet."),
        StepState::Approaching(left) => Sentence::plain(format!("Doing the earlier steps for you: {left} to go…")),
    }
}

fn state_name(state: &StepState) -> &'static str {
    match state {
        StepState::Done => "done",
        StepState::Skipped => "skipped",
        StepState::Current(_) | StepState::OtherCluster => "current",
        StepState::Troubled(_) => "troubled",
        StepState::Later | StepState::Approaching(_) => "later",
        StepState::TooEarly => "early",
    }
}
