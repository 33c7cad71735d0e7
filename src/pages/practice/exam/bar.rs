//! The bar above every page while the cluster of a task is open. During the exam, it replaces the site's header.

use super::link::DeskLink;
use crate::base::button::{Button, refused_if};
use crate::base::shown::ShownEvent;
use crate::base::{
    dialog::{SiteDialog, use_dialogs},
    flow::FlowLink,
    layout::{Arrangement, Layout, LayoutEvent, Pane, Purpose},
    lazy::{LazyView, wasm_split},
    route::Route,
};
use crate::link::store::kinds::exams::Sheet;
use crate::views::task_bar::TaskPlace;
use leptos::prelude::*;
use page::exam::{Assignment, Desk, Event, Scorer, TIMED_RESTORE_TITLE};
use page::time::countdown;

/// The seconds from which the clock warns.
const SHORT: u64 = 300;

#[wasm_split(views, fallible)]
pub(crate) fn lazy_bar() -> LazyView {
    Ok(ViewFn::from(Bar))
}

#[component]
fn Bar() -> impl IntoView {
    let link = DeskLink::from_context();
    let layout: Layout = expect_context();
    let is_sitting = link.select(Desk::is_sitting);
    let is_scoring = link.select(|desk| matches!(desk.scorer(), Scorer::Claiming | Scorer::ThisTab));

    // These pages are about your own cluster, which cannot open while the exam needs the tab.
    Effect::new(move |_| {
        let needs_own_cluster = matches!(
            link.router.route.get(),
            Route::Front | Route::Etcd | Route::Playground | Route::YourNotes | Route::HostedNote(_) | Route::Cluster
        );
        if needs_own_cluster && (is_sitting.get() || is_scoring.get()) {
            link.router.go(&Route::Exam);
        }
    });

    view! {
        <Show when=move || is_sitting.get()><Running /></Show>
        <Show when=move || is_scoring.get() && link.router.route.get() == Route::Exam><WhileScored /></Show>
        <Show when=move || !is_sitting.get() && !is_scoring.get() && !layout.is(Arrangement::Page)><AfterExam /></Show>
    }
}

/// Replaces the header, some of whose links would only lead back to this page.
#[component]
fn WhileScored() -> impl IntoView {
    let link = DeskLink::from_context();
    crate::base::layout::mark_page("awaits-score");

    view! {
        <section class="exam-top" aria-label="While you wait">
            <div class="actions"><a class="button small" href=link.router.href(&Route::Notes)>"Notes"</a></div>
        </section>
    }
}

/// Says that the open cluster belongs to an exam that is over, or to a retry.
#[component]
fn AfterExam() -> impl IntoView {
    let link = DeskLink::from_context();
    let around_link = link.select(|desk| match desk.open_session().and_then(Assignment::from_retry_session) {
        Some(_) => ("You are retrying a task of ", ", without a clock or a score."),
        None => ("This is the cluster of a task in ", ". Changes no longer affect its score."),
    });
    let name = link.select(|desk| {
        let exam = desk.exams().iter().find(|exam| desk.open_session().is_some_and(|it| exam.task_of(it).is_some()));
        let is_single = exam.or(desk.exams().last()).is_some_and(|exam| exam.is_timed_restore());
        if is_single { "your timed restore" } else { "your mock exam" }
    });
    view! {
        <section class="banner away" aria-label="The exam task you are at">
            <p>
                {move || around_link.get().0}
                <a href=link.router.href(&Route::Exam)>{name}</a>
                {move || around_link.get().1}
            </p>
            <div class="actions">
                <button type="button" class="button small" on:click=move |_| link.send(Event::Leave)>
                    "Leave the task"
                </button>
            </div>
        </section>
    }
}

/// Keeps the diagram and the other views of the cluster closed. `style/exam.css` hides the ways to them.
pub fn keep_to_the_console() {
    crate::base::layout::mark_page("in-exam");
    let layout: Layout = expect_context();
    Effect::new(move |_| {
        if layout.purpose.get() != Purpose::Practice {
            layout.send(LayoutEvent::Purpose(Purpose::Practice));
        }
        if layout.tab.get() == Pane::Cluster {
            layout.send(LayoutEvent::Tab(Pane::Console));
        }
        if layout.shown.part.with(Option::is_some) {
            layout.shown.send(ShownEvent::Deselected);
        }
    });
}

#[component]
fn Running() -> impl IntoView {
    let link = DeskLink::from_context();
    keep_to_the_console();

    let is_single = link.select(Desk::is_timed_restore);
    let name = link.select(|desk| {
        desk.running().map(|exam| if exam.is_timed_restore() { "Time left" } else { &exam.name }.to_owned())
    });
    let left = link.select(|desk| desk.seconds_left().unwrap_or(0));
    view! {
        <section class="exam-top" aria-label=move || if is_single.get() { TIMED_RESTORE_TITLE } else { "Mock exam" }>
            <p>
                <strong>{name}</strong>
                <span role="timer" aria-label="Time left" class="exam-clock" class:short=move || left.get() <= SHORT>
                    {move || countdown(left.get())}
                </span>
            </p>
            <Show when=move || !is_single.get() fallback=BackToTask><TaskLinks /></Show>
            <Actions />
        </section>
    }
}

/// The way back from a note to the only task.
#[component]
fn BackToTask() -> impl IntoView {
    let router = DeskLink::from_context().router;
    view! {
        <Show when=move || router.route.get() != Route::Exam>
            <a class="button small" href=router.href(&Route::Exam)>"Back to the task"</a>
        </Show>
    }
}

/// The numbers of all tasks.
#[component]
pub fn TaskLinks() -> impl IntoView {
    let count = DeskLink::from_context().select(|desk| sheets(desk).len());
    view! { <ol aria-label="Tasks"><For each=move || 0..count.get() key=|at| *at let(at)><TaskLink at /></For></ol> }
}

/// The link to the task at a position.
#[component]
fn TaskLink(at: usize) -> impl IntoView {
    let link = DeskLink::from_context();
    let is_current = link.select(move |desk| desk.running().is_some_and(|exam| exam.at == at));
    let is_flagged = link.select(move |desk| sheets(desk).get(at).is_some_and(|sheet| sheet.is_flagged));
    let is_begun = link.select(move |desk| sheets(desk).get(at).is_some_and(|sheet| sheet.is_begun));
    let is_trial = link.series().is_trial();
    let remark = move || match (is_flagged.get(), is_trial && is_begun.get()) {
        (true, _) => ", flagged",
        (false, true) => ", worked on",
        (false, false) => "",
    };

    view! {
        <li>
            <a
                href=link.router.href(&link.series().route())
                class:flagged=is_flagged
                class:begun=is_begun
                aria-current=move || is_current.get().then_some("page")
                aria-label=move || format!("Task {}{}", at + 1, remark())
                on:click=move |_| link.send(Event::TurnTo(at))
            >
                {at + 1}
            </a>
        </li>
    }
}

fn sheets(desk: &Desk) -> &[Sheet] {
    desk.running().map_or(&[], |exam| &exam.sheets)
}

/// The ways to the notes, and the button that has the task bar ask whether to end the exam.
#[component]
fn Actions() -> impl IntoView {
    let link = DeskLink::from_context();
    let dialogs = use_dialogs();
    let layout: Layout = expect_context();
    let task: TaskPlace = expect_context();
    // The link to the notes leads back to the one that was open.
    let notes = Memo::new(move |last: Option<&Route>| match link.router.route.get() {
        route @ (Route::Notes | Route::Note(_)) => route,
        _ => last.cloned().unwrap_or(Route::Notes),
    });

    let is_single = link.select(Desk::is_timed_restore);
    let is_finishing = link.select(Desk::is_finishing);
    let is_asking = move || is_finishing.get() && link.router.route.get() == Route::Exam && layout.shows(Pane::Notes);

    let search = move |_| dialogs.open(SiteDialog::Search { query: String::new() });
    let end = move |_| {
        if link.router.route.get_untracked() != Route::Exam {
            link.router.go(&Route::Exam);
        }
        link.send(Event::Finish);
        layout.reveal(Pane::Notes);
        task.focus();
    };

    view! {
        <div class="actions">
            <a class="button small" href=move || link.router.href(&notes.get())>"Notes"</a>
            <button type="button" class="button small" on:click=search>"Search"</button>
            <Button classes="button small" refused=refused_if(is_asking, "Your task already asks whether to end the exam.") on_press=end>
                {move || if is_single.get() { "Stop the clock" } else { "End the exam" }}
            </Button>
        </div>
    }
}
