//! A task while you work on it.

use super::link::DeskLink;
use crate::base::layout::{Layout, Pane};
use crate::base::{dom, flow::FlowLink};
use crate::pages::practice::names::{INVITATION, copy_name};
use crate::views::console::type_on_after_click;
use crate::views::hooks::after;
use crate::views::task_bar::{Placement, TaskBar};
use leptos::{either::Either, html::H1, prelude::*};
use lesson::exam::Task;
use page::exam::{Desk, Event, TIMED_RESTORE_TITLE};
use page::task_bar::Bar;
use web_sys::MouseEvent;

/// The card of a task in an exam, a trial or a retry.
#[component]
pub fn DeskBar(#[prop(optional)] placement: Placement, #[prop(optional)] children: Option<Children>) -> impl IntoView {
    let link = DeskLink::from_context();
    let layout: Layout = expect_context();
    let bar = link.select(Desk::bar);
    let shown = Signal::derive(move || bar.get().unwrap_or_else(|| Bar::open("", "")));

    let on_press = Callback::new(move |event: Event| {
        // On a phone, the console may hide what you have to read next.
        if matches!(event, Event::TurnTo(_) | Event::End | Event::Leave) {
            layout.reveal(Pane::Notes);
        }
        link.send(event);
    });
    let is_finishing = link.select(Desk::is_finishing);

    view! {
        <TaskBar bar=shown on_press placement>
            <div hidden=is_finishing>{children.map(|children| children())}</div>
        </TaskBar>
    }
}

/// The task at a position of the running exam, which began at this time.
#[component]
pub fn OpenTask(began_at: u64, at: usize) -> impl IntoView {
    let link = DeskLink::from_context();
    let exam = link.peek(|desk| desk.running().cloned())?;
    let sheet = exam.sheets.get(at)?;
    let count = exam.sheets.len();
    let weight = format!("Weight: about {} %", exam.share(sheet));
    let wording = match link.pool_of_exam(began_at).task(&sheet.task).cloned() {
        Some(task) => Either::Left(view! { <Wording task seed=sheet.seed /> }),
        None => Either::Right(view! { <Gone /> }),
    };

    let is_flagged = link.select(|desk| desk.running().is_some_and(|exam| exam.sheets[exam.at].is_flagged));

    let head = if exam.is_timed_restore() {
        Either::Left(view! { <Title text=TIMED_RESTORE_TITLE.to_owned() /> })
    } else {
        Either::Right(view! {
            <Title text=format!("Task {} of {count}", at + 1) />
            <span class="quiet">{weight}</span>
            <button
                type="button"
                class="button small exam-flag"
                aria-pressed=move || is_flagged.get().to_string()
                on:click=move |_| link.send(Event::ToggleFlag)
            >
                "Flag"
            </button>
        })
    };

    Some(view! {
        <header class="exam-task-head">{head}</header>
        <DeskBar>{wording}</DeskBar>
        <OpenCluster began_at at session=exam.session(at) />
        <Help />
    })
}

/// Leads back to the cluster of a task after you have opened another one.
#[component]
pub fn OpenCluster(began_at: u64, at: usize, session: String) -> impl IntoView {
    let link = DeskLink::from_context();
    let is_open = link.select(move |desk| desk.open_session() == Some(&session));
    let open = move |_| link.send(Event::OpenTask { began_at, at });

    view! {
        <div class="actions" hidden=is_open>
            <button type="button" class="button" on:click=open>"Open the task's cluster"</button>
        </div>
    }
}

/// The title of a task that has just been opened. The focus moves to the console after a click, and otherwise here.
#[component]
pub fn Title(text: String) -> impl IntoView {
    let title = NodeRef::<H1>::new();
    after(0, move || {
        let Some(title) = title.get_untracked() else { return };
        dom::keep_in_sight(&title);

        type_on_after_click();
        if dom::nobody_has_focus() {
            dom::focus_element(&title);
        }
    });
    view! { <h1 id="exam-title" tabindex="-1" node_ref=title>{text}</h1> }
}

/// The text of a task, in which a click copies a name.
#[component]
pub fn Wording(task: Task, seed: u64) -> impl IntoView {
    let status = RwSignal::new(INVITATION.to_owned());
    let copy = move |event: MouseEvent| copy_name(&event, status);

    view! {
        <div class="prose exam-task" inner_html=task.wording_with_buttons(seed) on:click=copy></div>
        <p class="quiet exam-said" role="status" aria-live="off">{status}</p>
    }
}

/// Stands in for a task that a later release has removed.
#[component]
pub fn Gone() -> impl IntoView {
    view! { <p>"This version of the site no longer has this task."</p> }
}

/// What applies to every task.
#[component]
pub fn Help() -> impl IntoView {
    view! {
        <p class="quiet exam-help">
            "On the host, " <code>"k"</code> " stands for " <code>"kubectl"</code> ", Tab completes, and "
            <code>"sudo -i"</code> " makes you root. Return with " <code>"exit"</code> "."
        </p>
    }
}
