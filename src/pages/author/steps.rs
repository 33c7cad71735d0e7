//! A lab in steps: one text at a time, above a bar with its state and its buttons.

use super::step_bar::StepBar;
use super::walk::{Scripts, use_walk};
use crate::base::{
    dom,
    island::{Mount, Place, Text},
    layout::{Layout, Pane},
    router::TEXT,
};
use crate::pages::notes::Body;
use crate::views::hooks::in_next_frame;
use leptos::{ev, html::H1, prelude::*};
use page::reading::{Request, StepsStatus};
use std::sync::Arc;
use tutorial::scenario::{ACTION, Scenario};

/// The page of a lab in steps.
#[component]
pub fn Steps(scenario: Arc<Scenario>) -> impl IntoView {
    let layout: Layout = expect_context();
    let (reading, scripts) = use_walk(scenario.clone());
    let scenario = StoredValue::new(scenario);
    let status = reading.status();
    let current = Memo::new(move |_| status.read().current);

    let title = NodeRef::<H1>::new();
    let show_beginning = move || {
        title.get_untracked().iter().for_each(|title| dom::focus_element(title));
        document().get_element_by_id(TEXT).iter().for_each(|pane| pane.set_scroll_top(0));
    };
    let turned = Trigger::new();
    Effect::watch(move || turned.track(), move |_, _, _| in_next_frame(show_beginning), false);

    let on_request = Callback::new(move |request| {
        reading.ask(request);
        match request {
            Request::TurnTo(_) => turned.notify(),
            Request::Solve | Request::Repair => reveal_console(layout),
            _ => {}
        }
    });

    let position = move || {
        let scenario = scenario.read_value();
        match current.get() {
            0 => format!("1 of {}", scenario.steps.len()),
            index => format!("{} of {} · {}", index + 1, scenario.steps.len(), scenario.title),
        }
    };
    let remark = |text: String| view! { <p class="console-notice">{text}</p> };
    let remarks = move || scripts.remarks(current.get()).into_iter().map(remark).collect_view();
    let text = move || {
        let step = current.get();
        let html = scenario.read_value().steps[step].html.clone();
        let islands = Callback::new(move |text| view! { <Actions text step scripts /> }.into_any());
        view! { <Body html class="prose" islands /> }
    };
    let has_check = Signal::derive(move || scenario.read_value().steps[current.get()].check.is_some());

    view! {
        <div class="note step-page">
            <StepTrack status />
            <p class="eyebrow">{position}</p>
            <h1 id="step-title" tabindex="-1" node_ref=title>
                {move || scenario.read_value().steps[current.get()].title.clone()}
            </h1>
            <div class="step-remarks" role="status">{remarks}</div>
            {text}
        </div>
        <StepBar status has_check is_preparing=Signal::derive(move || scripts.is_preparing()) on_request />
    }
}

/// A segment for each step. The text below it says the same.
#[component]
fn StepTrack(status: ReadSignal<StepsStatus>) -> impl IntoView {
    let segment = move |index: usize| {
        let is_done = move || status.read().done[index];
        view! { <span class:done=is_done class:here=move || status.read().current == index></span> }
    };
    let count = status.read_untracked().done.len();

    view! { <div class="step-track" aria-hidden="true">{(0..count).map(segment).collect_view()}</div> }
}

/// Brings the buttons in the text of a step to life.
#[component]
fn Actions(text: Text, step: usize, scripts: Scripts) -> impl IntoView {
    let action = |button: Place| {
        let action = button.element().get_attribute(ACTION)?.parse().ok()?;
        Some(view! { <ActionButton button step action scripts /> })
    };
    text.root().all(&format!("[{ACTION}]")).into_iter().filter_map(action).collect::<Vec<_>>()
}

/// Runs the block of a button, and says beside the button how far it is.
#[component]
fn ActionButton(button: Place, step: usize, action: usize, scripts: Scripts) -> impl IntoView {
    let layout: Layout = expect_context();
    dom::listen(button.element(), ev::click, move |_| {
        reveal_console(layout);
        scripts.run_action(step, action);
    });

    let status = button.element().next_element_sibling().filter(|next| next.matches("[role=status]") == Ok(true));
    status.map(|status| view! { <Mount at=Place::new(status)>{move || scripts.progress(step, action)}</Mount> })
}

fn reveal_console(layout: Layout) {
    if !untrack(|| layout.shows(Pane::Console)) {
        layout.reveal_result();
    }
}
