//! `/exam#timed-restore`: an exam of one task, the restore of etcd.

use super::{link::DeskLink, sheet::SheetResult, trouble_text};
use crate::base::{dom, flow::FlowLink};
use crate::link::store::kinds::exams::{Exam, Sheet};
use crate::pages::learning::NextUp;
use crate::views::{etcd_view::RestoreChainFigure, hooks::in_next_frame};
use leptos::{html::H1, prelude::*};
use page::exam::{Choice, Event, TIMED_RESTORE_TITLE, best_restore};
use page::time::countdown;
use page::track::etcd_way::timed_restore_address;
use std::sync::Arc;

/// What it asks, and the button that starts the clock.
#[component]
pub fn TimedRestore() -> impl IntoView {
    let best = DeskLink::from_context().select(|desk| best_restore(desk.exams()));
    let minutes = Choice::timed_restore().minutes;

    view! {
        <h1>{TIMED_RESTORE_TITLE}</h1>
        <p class="summary">
            {format!("Restore a cluster from a snapshot of etcd in {minutes} minutes, without hints or tips. ")}
            "The names and paths are new each time."
            {move || best.get().map(|seconds| format!(" Your best time is {}.", countdown(seconds)))}
        </p>
        <StartButton label="Start the restore" is_primary=true />
        <Preparation />
    }
}

/// How an attempt has ended. Its title takes the focus.
#[component]
pub fn RestoreResult(exam: Arc<Exam>) -> impl IntoView {
    let title = NodeRef::<H1>::new();
    in_next_frame(move || title.get_untracked().iter().for_each(|title| dom::focus_element(title)));

    let is_solved = exam.sheets.iter().all(Sheet::is_solved);
    let seconds = exam.seconds_spent();
    let heading = if is_solved { format!("Restored in {}", countdown(seconds)) } else { "Not restored yet".to_owned() };
    let summary = match DeskLink::from_context().peek(|desk| best_restore(desk.exams())) {
        Some(best) if is_solved && best < seconds => format!("Your best time is {}.", countdown(best)),
        _ if is_solved => "That is your best time.".to_owned(),
        _ => first_miss(&exam).unwrap_or("You did not type a command.").to_owned(),
    };
    let chain = DeskLink::from_context().broken_restore(&exam.session(0)).filter(|_| !is_solved);

    view! {
        <p class="eyebrow">{TIMED_RESTORE_TITLE}</p>
        <h1 id="exam-title" tabindex="-1" node_ref=title>{heading}</h1>
        <p class="summary">{summary}</p>
        {chain.map(|chain| view! { <RestoreChainFigure chain /> })}
        {is_solved.then(|| view! { <div class="exam-next"><NextUp address=timed_restore_address() /></div> })}
        <StartButton label="Restore it again" is_primary=!is_solved />
        <ol class="exam-sheets"><SheetResult exam at=0 /></ol>
        {(!is_solved).then(Preparation)}
    }
}

/// Why the first goal that was missed has failed. That is the broken link of the restore, if it has one.
fn first_miss(exam: &Exam) -> Option<&str> {
    exam.sheets.first()?.misses.as_ref()?.iter().find_map(Option::as_deref)
}

#[component]
fn StartButton(label: &'static str, is_primary: bool) -> impl IntoView {
    let link = DeskLink::from_context();
    let trouble = link.select(|desk| desk.trouble().map(trouble_text).unwrap_or_default());
    let start = move |_| link.send(Event::Start { choice: Choice::timed_restore(), random: dom::random_seed() });

    view! {
        <div class="actions exam-start">
            <button type="button" class="button" class:primary=is_primary on:click=start>{label}</button>
        </div>
        <p role="status">{trouble}</p>
    }
}

#[component]
fn Preparation() -> impl IntoView {
    view! {
        <p class="prose">
            "Not ready yet? Read "<a href="notes/restore-a-control-plane">"Restore a control plane"</a>", or solve "
            <a href="labs/restore-cluster">"the lab"</a>", which has hints and no clock."
        </p>
    }
}
