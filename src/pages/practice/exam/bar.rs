//! The bar above every page while the cluster of a task is open. During the exam, it replaces the site's header.

use super::clock;
use super::link::DeskLink;
use crate::base::{
    dialog::{SiteDialog, use_dialogs},
    layout::{Layout, Pane, Purpose},
    lazy::LazyView,
    route::Route,
};
use crate::link::world_link::PracticeFacet;
use leptos::prelude::*;
use page::exam::{Assignment, Desk, Event, Scorer};
use wasm_split_helpers::wasm_split;

/// The seconds from which the clock warns.
const SHORT: u64 = 300;

#[wasm_split(views, fallible)]
pub fn lazy_bar() -> LazyView {
    Ok(ViewFn::from(Bar))
}

#[component]
fn Bar() -> impl IntoView {
    let link = DeskLink::get();
    let is_sitting = link.select(Desk::is_sitting);
    let is_scoring = link.select(|desk| matches!(desk.scorer(), Scorer::Claiming | Scorer::ThisTab));
    let is_retry = link.select(|desk| desk.open_session().and_then(Assignment::from_retry_session).is_some());

    let either = move |retried: &'static str, scored| move || if is_retry.get() { retried } else { scored };
    move || match (is_sitting.get(), is_scoring.get()) {
        (true, _) => view! { <Running /> }.into_any(),
        (false, true) => ().into_any(),
        (false, false) => view! {
            <section class="banner away" aria-label="The exam task you are at">
                <p>
                    {either("You are retrying a task of ", "This is the cluster of a task in ")}
                    <a href=link.router.href(&Route::Exam)>"your mock exam"</a>
                    {either(", without a clock or a score.", ". Changes no longer affect its score.")}
                </p>
                <div class="actions">
                    <button type="button" class="button small" on:click=move |_| link.send(Event::Leave)>
                        "Leave the task"
                    </button>
                </div>
            </section>
        }
        .into_any(),
    }
}

/// Keeps the diagram and the other views of the cluster closed. `style/exam.css` hides the ways to them.
fn keep_to_the_console(link: DeskLink) {
    crate::base::layout::mark_page("in-exam");
    let layout: Layout = expect_context();
    let selected = PracticeFacet::from_context().selected;
    Effect::new(move |_| {
        if layout.purpose.get() != Purpose::Practice {
            layout.purpose.set(Purpose::Practice);
        }
        if layout.tab.get() == Pane::Cluster {
            layout.tab.set(Pane::Console);
        }
        if selected.with(Option::is_some) {
            selected.set(None);
        }
        if matches!(link.router.route.get(), Route::Front | Route::Etcd | Route::Playground | Route::Cluster) {
            link.router.go(&Route::Exam);
        }
    });
}

#[component]
fn Running() -> impl IntoView {
    let link = DeskLink::get();
    let dialogs = use_dialogs();
    keep_to_the_console(link);
    // The link to the notes leads back to the one that was open.
    let notes = RwSignal::new(Route::Notes);
    Effect::new(move |_| {
        if let route @ (Route::Notes | Route::Note(_)) = link.router.route.get() {
            notes.set(route);
        }
    });

    let left = link.select(|desk| desk.seconds_left().unwrap_or(0));
    let (name, count) =
        link.peek(|desk| desk.running().map(|exam| (exam.name.clone(), exam.sheets.len()))).unwrap_or_default();
    let asking = RwSignal::new(false);
    let end = move |_| if asking.get_untracked() { link.send(Event::End) } else { asking.set(true) };

    let unfinished = link.select(|desk| {
        let sheets = || desk.running().into_iter().flat_map(|exam| &exam.sheets);
        let flagged = sheets().filter(|sheet| sheet.is_flagged).count();
        let unopened = sheets().filter(|sheet| !sheet.was_opened).count();
        format!("Flagged: {flagged}. Not opened: {unopened}.")
    });
    let warning = move || if asking.get() { unfinished.get() } else { String::new() };

    view! {
        <section class="exam-top" aria-label="Mock exam">
            <p>
                <strong>{name}</strong>
                <span role="timer" aria-label="Time left" class="exam-clock" class:short=move || left.get() <= SHORT>
                    {move || clock(left.get())}
                </span>
            </p>
            <ol aria-label="Tasks">{(0..count).map(|at| task(link, at)).collect_view()}</ol>
            <div class="actions">
                <span role="status" class="quiet">{warning}</span>
                <a class="button small" hidden=move || asking.get() href=move || link.router.href(&notes.get())>"Notes"</a>
                <button type="button" class="button small" hidden=move || asking.get() on:click=move |_| dialogs.open(SiteDialog::Search)>
                    "Search"
                </button>
                <button type="button" class="button small" class:danger=move || asking.get() on:click=end>
                    {move || if asking.get() { "Yes, end the exam" } else { "End the exam" }}
                </button>
                <button type="button" class="button small" hidden=move || !asking.get() on:click=move |_| asking.set(false)>
                    "Go on"
                </button>
            </div>
        </section>
    }
}

/// The link to a task.
fn task(link: DeskLink, at: usize) -> AnyView {
    let state = link.select(move |desk| {
        let exam = desk.running();
        exam.and_then(|exam| exam.sheets.get(at).map(|sheet| (exam.at == at, sheet.is_flagged, sheet.was_opened)))
            .unwrap_or_default()
    });
    view! {
        <li>
            <a
                href=link.router.href(&Route::Exam)
                class:flagged=move || state.get().1
                class:opened=move || state.get().2
                aria-current=move || state.get().0.then_some("page")
                aria-label=move || format!("Task {}{}", at + 1, if state.get().1 { ", flagged" } else { "" })
                on:click=move |_| link.send(Event::TurnTo(at))
            >
                {(at + 1).to_string()}
            </a>
        </li>
    }
    .into_any()
}
