//! A lab in steps: one text at a time, above a bar with its state and its buttons.

use super::walk::Walk;
use crate::base::{
    dom,
    layout::{Layout, Pane},
    paint,
    router::{Router, TEXT},
};
use crate::link::{
    embed::{self, Event},
    world_link::Phase,
};
use crate::pages::notes::Body;
use leptos::prelude::*;
use page::reading::{Cause, LabRequest, LabStatus, Progress, StepState};
use std::sync::Arc;
use tutorial::{compare::plain, scenario::Scenario};
use web_sys::MouseEvent;

const TITLE: &str = "step-title";
const STATUS: &str = "step-status";

/// The label of a button in the bar, and what it asks for.
type Offer = (&'static str, LabRequest);

#[component]
pub fn Steps(scenario: Arc<Scenario>) -> impl IntoView {
    let router: Router = expect_context();
    let layout: Layout = expect_context();
    let count = scenario.steps.len();

    let walk = RwSignal::new(Walk::start(scenario));
    let Walk { status, remarks, .. } = walk.get_untracked();
    let scenario = move || walk.get_untracked().scenario;
    let shown = Memo::new(move |_| status.with(|status| status.shown));

    let is_solved = Memo::new(move |_| status.with(|status| !status.done.contains(&false)));
    Effect::new(move |_| {
        if is_solved.get() {
            embed::tell(router, Event::Solved);
        }
    });

    let segment = move |index: usize| {
        let is_done = move || status.with(|status| status.done[index]);
        view! { <span class:done=is_done class:here=move || shown.get() == index></span> }
    };
    let remarks = move || {
        let all = scenario().notices.clone().into_iter().map(|text| (0, text)).chain(remarks.get());
        let visible = all.filter(|(index, _)| *index == shown.get());
        visible.map(|(_, text)| view! { <p class="console-notice">{text}</p> }).collect_view()
    };
    let place = move || match shown.get() {
        0 => format!("1 of {count}"),
        index => format!("{} of {count} · {}", index + 1, scenario().title),
    };
    let press = move |event: MouseEvent| {
        if let Some(action) = paint::pressed(event.target()).and_then(|index| index.parse().ok()) {
            reveal_console(layout);
            walk.get_untracked().run_action(shown.get_untracked(), action, |_| {});
        }
    };

    view! {
        <div class="note step-page" on:click=press>
            <div class="step-track" aria-hidden="true">{(0..count).map(segment).collect_view()}</div>
            <p class="eyebrow">{place}</p>
            <h1 id=TITLE tabindex="-1">{move || scenario().steps[shown.get()].title.clone()}</h1>
            <div class="step-remarks" role="status">{remarks}</div>
            {move || view! { <Body html=scenario().steps[shown.get()].html.clone() class="prose" /> }.into_any()}
        </div>
        {bar(walk, layout)}
    }
}

fn reveal_console(layout: Layout) {
    if !untrack(|| layout.shows(Pane::Console)) {
        layout.reveal_result();
    }
}

/// The state of the step and the buttons that lead on, which stay in view.
fn bar(walk: RwSignal<Walk>, layout: Layout) -> AnyView {
    let Walk { world, status, preparing, scenario, .. } = walk.get_untracked();
    let obstacle = move || match world.phase.get() {
        Phase::Ready => (preparing.get() > 0).then_some("Preparing this step…"),
        Phase::Failed { .. } => Some("The cluster is not running."),
        _ => Some("Starting the cluster…"),
    };
    let text = move || obstacle().map_or_else(|| status.with(|status| describe(status, &scenario)), str::to_owned);

    let button = move |class: &'static str, offer: fn(&LabStatus) -> Option<Offer>| {
        let press = move |_: MouseEvent| {
            if let Some((_, request)) = status.with_untracked(offer).filter(|_| untrack(obstacle).is_none()) {
                send(&walk.get_untracked(), layout, request);
            }
        };
        view! {
            <button type="button" class=class hidden=move || status.with(offer).is_none() aria-disabled=move || obstacle().is_some().to_string() on:click=press>
                {move || status.with(offer).map_or("", |(label, _)| label)}
            </button>
        }
        .into_any()
    };

    view! {
        <div class="step-bar" role="group" aria-label="Steps">
            <p id=STATUS role="status" tabindex="0" class:wrong=move || status.with(has_failed)>{text}</p>
            <div class="actions">
                {button("button", back_offer)}
                {button("button", skip_offer)}
                {button("button", help_offer)}
                {button("button primary", |status| Some(main_offer(status)))}
            </div>
        </div>
    }
    .into_any()
}

fn send(walk: &Walk, layout: Layout, request: LabRequest) {
    walk.request(request);

    match request {
        LabRequest::Show(_) => dom::on_next_frame(|_| {
            dom::focus(TITLE);
            dom::document().and_then(|page| page.get_element_by_id(TEXT)).inspect(|pane| pane.set_scroll_top(0));
        }),
        LabRequest::Solve | LabRequest::Repair => {
            // The button is about to disappear.
            dom::focus(STATUS);
            reveal_console(layout);
        }
        LabRequest::Check | LabRequest::Cancel | LabRequest::StartAgain => {}
    }
}

fn is_last(status: &LabStatus) -> bool {
    status.shown + 1 == status.done.len()
}

fn has_failed(status: &LabStatus) -> bool {
    status.is_rejected || matches!(status.state, StepState::Troubled(_))
}

fn describe(status: &LabStatus, scenario: &Scenario) -> String {
    match &status.state {
        StepState::Current(Progress::Open(missing)) if status.is_rejected => format!("Not yet. {}", plain(missing)),
        StepState::Current(Progress::Open(_)) => "Your turn.".to_owned(),
        StepState::Current(Progress::Running) => "Running…".to_owned(),
        StepState::Current(Progress::Waiting(missing)) if missing.is_empty() => "Checking…".to_owned(),
        StepState::Current(Progress::Waiting(missing)) => format!("Waiting. {}", plain(missing)),
        // Nobody has promised that the blocks of a foreign step are its whole solution.
        StepState::Troubled(trouble) if trouble.cause == Cause::OtherState => {
            format!("The commands of this step were not enough. Its text may ask for more. {}", plain(&trouble.symptom))
        }
        StepState::Troubled(trouble) => format!("{} {}", trouble.explanation(), plain(&trouble.symptom)),
        _ if is_last(status) && status.done.contains(&false) => {
            "This is the end, but an earlier check has not passed.".to_owned()
        }
        _ if is_last(status) => "You have finished this lab.".to_owned(),
        _ if scenario.steps[status.shown].check.is_some() => "This step is solved.".to_owned(),
        _ => String::new(),
    }
}

fn back_offer(status: &LabStatus) -> Option<Offer> {
    Some(("Back", LabRequest::Show(status.shown.checked_sub(1)?)))
}

/// A foreign check can ask for something that is not simulated.
fn skip_offer(status: &LabStatus) -> Option<Offer> {
    (has_failed(status) && !is_last(status)).then_some(("Skip", LabRequest::Show(status.shown + 1)))
}

fn help_offer(status: &LabStatus) -> Option<Offer> {
    match &status.state {
        StepState::Troubled(trouble) => Some((trouble.offer(), LabRequest::Repair)),
        _ => status.can_solve.then_some(("Do it for me", LabRequest::Solve)),
    }
}

fn main_offer(status: &LabStatus) -> Offer {
    match status.state {
        StepState::Current(Progress::Running) => ("Cancel", LabRequest::Cancel),
        StepState::Done if is_last(status) => ("Start again", LabRequest::StartAgain),
        StepState::Done => ("Next", LabRequest::Show(status.shown + 1)),
        _ => ("Check", LabRequest::Check),
    }
}
