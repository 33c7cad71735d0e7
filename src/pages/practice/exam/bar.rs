//! The bar above every page while the cluster of a task is open. During the exam, it replaces the site's header.

use super::desk::Desk;
use super::{clock, now, retry};
use crate::base::{
    layout::{Layout, Pane, Purpose},
    parts::{Dialog, Parts},
    reactive::{Effect, Memo, RwSignal, each, live_flag, live_option, live_text, live_view, on},
    route::Route,
};
use leptos::prelude::*;

/// How often the time of the open task is stored, in milliseconds.
const BOOKING: u64 = 5_000;
/// The seconds from which the clock warns.
const SHORT: u64 = 300;

#[component]
pub fn Bar() -> impl IntoView {
    let desk = Desk::get();
    let is_running = Memo::new(move |_| {
        let session = desk.world.lab.get().unwrap_or_default();
        desk.last(|exam| !exam.is_over && exam.task_of(&session).is_some()) == Some(true)
    });
    let mut was_running = false;
    Effect::new(move |_| {
        let is_over = desk.last(|exam| exam.is_over) == Some(true);
        if std::mem::replace(&mut was_running, !is_over) && is_over {
            desk.router.go(&Route::Exam);
        }
    });
    let is_retry = move || desk.world.lab.with(|lab| lab.as_deref().and_then(retry::of_session).is_some());
    let either = move |retried: &'static str, scored| live_text(move || if is_retry() { retried } else { scored });
    live_view(move || match (is_running.get(), desk.is_scoring.get()) {
        (true, _) => view! { <Running /> }.into_any(),
        (false, true) => ().into_any(),
        (false, false) => view! {
            <section class="banner away" aria-label="The exam task you are at">
                <p>
                    {either("You are retrying a task of ", "This is the cluster of a task in ")}
                    <a href=desk.router.href(&Route::Exam)>"your mock exam"</a>
                    {either(", without a clock or a score.", ". Changes no longer affect its score.")}
                </p>
                <div class="actions">
                    <button type="button" class="button small" on:click=on(move |_| desk.world.leave_lab())>
                        "Leave the task"
                    </button>
                </div>
            </section>
        }
        .into_any(),
    })
}

/// Keeps the diagram and the other views of the cluster closed. `style/exam.css` hides the ways to them.
fn keep_to_the_console(desk: Desk) {
    crate::base::layout::mark_page("in-exam");
    let layout: Layout = expect_context();
    Effect::new(move |_| {
        if layout.purpose.get() != Purpose::Practice {
            layout.purpose.set(Purpose::Practice);
        }
        if layout.tab.get() == Pane::Cluster {
            layout.tab.set(Pane::Console);
        }
        if desk.world.selected.with(Option::is_some) {
            desk.world.selected.set(None);
        }
        if matches!(desk.router.route.get(), Route::Front | Route::Playground | Route::Cluster) {
            desk.router.go(&Route::Exam);
        }
    });
}

#[component]
fn Running() -> impl IntoView {
    let desk = Desk::get();
    let parts: Parts = expect_context();
    keep_to_the_console(desk);
    Effect::new(move |_| {
        let time = desk.now.get();
        // Two tabs that write at the same moment could undo a click.
        if !desk.world.is_elsewhere.get_untracked()
            && untrack(|| desk.last(|exam| time.saturating_sub(exam.booked_at) >= BOOKING)) == Some(true)
        {
            desk.change(|exam| exam.book(time));
        }
    });
    // The link to the notes leads back to the one that was open.
    let notes = RwSignal::new(Route::Notes);
    Effect::new(move |_| {
        if let route @ (Route::Notes | Route::Note(_)) = desk.router.route.get() {
            notes.set(route);
        }
    });
    let left = move || desk.last(|exam| exam.ends_at.saturating_sub(desk.now.get()).div_ceil(1000)).unwrap_or(0);
    let (name, count) = untrack(|| desk.last(|exam| (exam.name.clone(), exam.sheets.len()))).unwrap_or_default();
    let asking = RwSignal::new(false);
    let end = move |_| if asking.get_untracked() { desk.change(|exam| exam.end(now())) } else { asking.set(true) };
    let warning = move || {
        let counts = desk.last(|exam| {
            let flagged = exam.sheets.iter().filter(|sheet| sheet.is_flagged).count();
            (flagged, exam.sheets.iter().filter(|sheet| !sheet.was_opened).count())
        });
        let (flagged, unopened) = counts.unwrap_or_default();
        if asking.get() { format!("Flagged: {flagged}. Not opened: {unopened}.") } else { String::new() }
    };
    view! {
        <section class="exam-top" aria-label="Mock exam">
            <p>
                <strong>{name}</strong>
                <span role="timer" aria-label="Time left" class="exam-clock" class:short=live_flag(move || left() <= SHORT)>
                    {live_text(move || clock(left()))}
                </span>
            </p>
            <ol aria-label="Tasks">{each((0..count).map(|at| task(desk, at)))}</ol>
            <div class="actions">
                <span role="status" class="quiet">{live_text(warning)}</span>
                <a class="button small" hidden=live_flag(move || asking.get()) href=live_text(move || desk.router.href(&notes.get()))>"Notes"</a>
                <button type="button" class="button small" hidden=live_flag(move || asking.get()) on:click=on(move |_| parts.dialog.set(Some(Dialog::Search)))>
                    "Search"
                </button>
                <button type="button" class="button small" class:danger=live_flag(move || asking.get()) on:click=on(end)>
                    {live_text(move || if asking.get() { "Yes, end the exam" } else { "End the exam" })}
                </button>
                <button type="button" class="button small" hidden=live_flag(move || !asking.get()) on:click=on(move |_| asking.set(false))>
                    "Go on"
                </button>
            </div>
        </section>
    }
}

/// The link to a task.
fn task(desk: Desk, at: usize) -> AnyView {
    let state = Memo::new(move |_| {
        let state =
            desk.last(|exam| exam.sheets.get(at).map(|sheet| (exam.at == at, sheet.is_flagged, sheet.was_opened)));
        state.flatten().unwrap_or_default()
    });
    view! {
        <li>
            <a
                href=desk.router.href(&Route::Exam)
                class:flagged=live_flag(move || state.get().1)
                class:opened=live_flag(move || state.get().2)
                aria-current=live_option(move || state.get().0.then_some("page"))
                aria-label=live_text(move || format!("Task {}{}", at + 1, if state.get().1 { ", flagged" } else { "" }))
                on:click=on(move |_| desk.change(|exam| exam.turn_to(at, now())))
            >
                {(at + 1).to_string()}
            </a>
        </li>
    }
    .into_any()
}
