//! `/trials/TRACK`: what the trial asks, its open task, and its result.
//!
//! A trial has no clock, so its desk only lives as long as this page, and you can leave at any time.

mod offer;
mod result;
mod task;

use super::{link::DeskLink, page::Loading, retry::Retry, scoring::Scoring};
use crate::base::{
    flow::FlowLink,
    layout::{Layout, LayoutEvent, Purpose},
    lazy::{LazyView, wasm_split},
    route::Route,
};
use crate::link::store::kinds::exams::Series;
use crate::views::hooks::after;
use leptos::{context::Provider, either::EitherOf7, prelude::*};
use lesson::trial::question_of;
use offer::Offer;
use page::exam::{Desk, Event, Stage};
use result::TrialResult;
use task::{OpenTask, Sitting};

#[wasm_split(views, fallible)]
pub(crate) fn lazy_trial(track: String) -> LazyView {
    Ok(ViewFn::from(move || {
        let link = DeskLink::new(Series::Trial(track.clone()));
        view! { <Provider value=link><Page /></Provider> }
    }))
}

/// Whether the page needs the console beside it.
fn needs_console(desk: &Desk) -> bool {
    match desk.stage() {
        _ if desk.waits_for_exam() => false,
        Stage::Task { at, .. } => desk.running().is_some_and(|trial| question_of(&trial.sheets[at].task).is_none()),
        Stage::Retry(_) => true,
        Stage::Results => desk.open_session().is_some(),
        Stage::Rules | Stage::Scoring => false,
    }
}

#[component]
fn Page() -> impl IntoView {
    let link = DeskLink::from_context();
    let layout: Layout = expect_context();
    let stage = link.select(|desk| (!desk.waits_for_exam()).then(|| desk.stage()));
    let has_console = link.select(needs_console);
    let has_task = link.select(|desk| desk.open_session().is_some());
    let is_running = Memo::new(move |_| matches!(stage.get(), Some(Stage::Task { .. })));

    Effect::new(move || {
        layout.send(LayoutEvent::Working(has_console.get()));
        match stage.get() {
            Some(Stage::Task { .. } | Stage::Retry(_)) => layout.send(LayoutEvent::Purpose(Purpose::Practice)),
            Some(Stage::Rules | Stage::Scoring | Stage::Results) => layout.send(LayoutEvent::Purpose(Purpose::Read)),
            None => {}
        }
    });
    on_cleanup(move || layout.send(LayoutEvent::Purpose(Purpose::Read)));
    // The layout follows first, because opening a task's cluster can take a while.
    Effect::watch(move || stage.get(), move |_, _, _| after(0, move || link.send(Event::Shown)), true);

    let is_loaded = link.select(|desk| desk.trial().is_some());
    let content = move || match stage.get() {
        None => EitherOf7::A(view! { <BehindExam /> }),
        _ if !is_loaded.get() => EitherOf7::B(view! { <Loading /> }),
        Some(Stage::Rules) => EitherOf7::C(view! { <Offer /> }),
        Some(Stage::Task { began_at, at }) => EitherOf7::D(view! { <OpenTask began_at at /> }),
        Some(Stage::Retry(assignment)) => EitherOf7::E(view! { <Retry assignment /> }),
        Some(Stage::Scoring) => EitherOf7::F(view! { <Scoring /> }),
        Some(Stage::Results) => EitherOf7::G(view! { <TrialResult /> }),
    };

    view! {
        <div class="note exam-page trial-page" class:without-task=move || !has_task.get()>
            <Show when=move || is_running.get()><Sitting /></Show>
            {content}
        </div>
    }
}

/// The line above the title, which leads to the track.
#[component]
fn Eyebrow() -> impl IntoView {
    let link = DeskLink::from_context();
    let track = link.select(|desk| desk.trial().map(|trial| (trial.track.clone(), trial.track_title.clone())));
    let to_track = move |(track, title)| view! { <a href=link.router.href(&Route::Track(track))>{title}</a>" · " };
    view! { <p class="eyebrow">{move || track.get().map(to_track)}"Trial"</p> }
}

#[component]
fn BehindExam() -> impl IntoView {
    let router = DeskLink::from_context().router;
    view! {
        <h1>"Finish your mock exam first"</h1>
        <p class="summary">"A trial needs the console, which your exam is using. The trial will wait for you."</p>
        <div class="actions"><a class="button primary" href=router.href(&Route::Exam)>"Go to the exam"</a></div>
    }
}
