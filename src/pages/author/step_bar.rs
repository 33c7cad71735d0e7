//! The bar below a step of a lab: its state, and the buttons that lead on.

use crate::base::dom;
use crate::link::world_link::{AuthorFacet, Phase};
use leptos::{html, prelude::*};
use page::reading::{Cause, Progress, Request, StepState, StepsStatus};
use tutorial::compare::plain;

/// The label of a button in the bar, and what it asks for.
type Offer = (&'static str, Request);

/// The state of the visible step and its buttons, which stay in view.
#[component]
pub fn StepBar(
    status: ReadSignal<StepsStatus>,
    /// Whether the step has a check.
    has_check: Signal<bool>,
    /// Whether its setup is running.
    is_preparing: Signal<bool>,
    on_request: Callback<Request>,
) -> impl IntoView {
    let world = AuthorFacet::from_context();
    let obstacle = Memo::new(move |_| match world.phase.get() {
        Phase::Ready => is_preparing.get().then_some("Preparing this step…"),
        Phase::Failed { .. } => Some("The cluster is not running."),
        _ => Some("Starting the cluster…"),
    });
    let sentence = move || obstacle.get().map_or_else(|| describe(&status.read(), has_check.get()), str::to_owned);
    let is_wrong = move || status.with(has_failed);

    let paragraph = NodeRef::<html::P>::new();
    let on_press = Callback::new(move |request| {
        // The button is about to disappear.
        if let Some(paragraph) =
            paragraph.get_untracked().filter(|_| matches!(request, Request::Solve | Request::Repair))
        {
            dom::focus_element(&paragraph);
        }
        on_request.run(request);
    });
    let is_blocked = Signal::derive(move || obstacle.get().is_some());
    let offer = move |choose: fn(&StepsStatus) -> Option<Offer>| Memo::new(move |_| status.with(choose));

    view! {
        <div class="step-bar" role="group" aria-label="Steps">
            <p id="step-status" role="status" tabindex="0" class:wrong=is_wrong node_ref=paragraph>{sentence}</p>
            <div class="actions">
                <OfferButton offer=offer(back_offer) is_blocked on_press />
                <OfferButton offer=offer(skip_offer) is_blocked on_press />
                <OfferButton offer=offer(help_offer) is_blocked on_press />
                <OfferButton offer=offer(|status| Some(main_offer(status))) is_blocked on_press is_primary=true />
            </div>
        </div>
    }
}

/// A place in the bar. Its button stays the same element, and so keeps the focus, while its offer changes.
#[component]
fn OfferButton(
    offer: Memo<Option<Offer>>,
    /// Whether presses have no effect.
    is_blocked: Signal<bool>,
    on_press: Callback<Request>,
    #[prop(optional)] is_primary: bool,
) -> impl IntoView {
    let press = move |_| {
        if let Some((_, request)) = offer.get_untracked().filter(|_| !is_blocked.get_untracked()) {
            on_press.run(request);
        }
    };

    view! {
        <button
            type="button"
            class="button"
            class:primary=is_primary
            hidden=move || offer.get().is_none()
            aria-disabled=move || is_blocked.get().to_string()
            on:click=press
        >
            {move || offer.get().map(|(label, _)| label)}
        </button>
    }
}

fn state(status: &StepsStatus) -> &StepState {
    &status.states[status.current]
}

fn is_last(status: &StepsStatus) -> bool {
    status.current + 1 == status.states.len()
}

fn has_failed(status: &StepsStatus) -> bool {
    status.is_rejected || matches!(state(status), StepState::Troubled(_))
}

fn describe(status: &StepsStatus, has_check: bool) -> String {
    match state(status) {
        StepState::Current(Progress::Open(missing)) if status.is_rejected => format!("Not yet. {}", plain(missing)),
        StepState::Current(Progress::Open(_)) => "Your turn.".to_owned(),
        StepState::Current(Progress::Wrong(reply)) => plain(reply),
        StepState::Current(Progress::Running) => "Running…".to_owned(),
        StepState::Current(Progress::Waiting(missing)) if missing.is_empty() => "Checking…".to_owned(),
        StepState::Current(Progress::Waiting(missing)) => format!("Waiting. {}", plain(missing)),
        // Nobody has promised that the blocks of a foreign step are its whole solution.
        StepState::Troubled(trouble) if trouble.cause == Cause::OtherState => {
            format!("The commands of this step were not enough. Its text may ask for more. {}", plain(&trouble.symptom))
        }
        StepState::Troubled(trouble) => format!("{} {}", trouble.explanation(), plain(&trouble.symptom)),
        _ if is_last(status) && status.is_solved => "You have finished this lab.".to_owned(),
        _ if is_last(status) => "This is the end, but an earlier check has not passed.".to_owned(),
        _ if has_check => "This step is solved.".to_owned(),
        _ => String::new(),
    }
}

fn back_offer(status: &StepsStatus) -> Option<Offer> {
    Some(("Back", Request::TurnTo(status.current.checked_sub(1)?)))
}

/// A foreign check can ask for something that is not simulated.
fn skip_offer(status: &StepsStatus) -> Option<Offer> {
    (has_failed(status) && !is_last(status)).then_some(("Skip", Request::TurnTo(status.current + 1)))
}

fn help_offer(status: &StepsStatus) -> Option<Offer> {
    match state(status) {
        StepState::Troubled(trouble) => Some((trouble.offer(), Request::Repair)),
        _ => status.can_solve.then_some(("Do it for me", Request::Solve)),
    }
}

fn main_offer(status: &StepsStatus) -> Offer {
    match state(status) {
        StepState::Current(Progress::Running) => ("Cancel", Request::Cancel),
        StepState::Done if is_last(status) => ("Start again", Request::GoTo(0)),
        StepState::Done => ("Next", Request::TurnTo(status.current + 1)),
        _ => ("Check", Request::Check),
    }
}
