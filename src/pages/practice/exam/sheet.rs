//! One task after the exam: its goals, its solution, and the ways to try it again.

use super::{duration, link::DeskLink};
use crate::base::layout::{Layout, Pane};
use crate::base::{dom, flow::FlowLink};
use crate::link::store::kinds::exams::Exam;
use crate::link::world_link::PracticeFacet;
use crate::pages::notes::Body;
use crate::views::etcd_view::BrokenRestore;
use leptos::{either::Either, prelude::*};
use lesson::exam::Task;
use page::exam::{Assignment, Event, Misses, Practice};
use protocol::ToWorld;
use std::sync::Arc;

/// The task at a position of a scored exam. In a mock exam, it is unfolded if a goal was missed.
#[component]
pub fn SheetResult(exam: Arc<Exam>, at: usize) -> impl IntoView {
    let link = DeskLink::from_context();
    let layout: Layout = expect_context();
    let began_at = exam.began_at;
    let sheet = exam.sheets.get(at)?.clone();
    let task = link.pool_of_exam(began_at).task(&sheet.task)?.clone();
    let assignment = Assignment::in_exam(&exam, at)?;

    let (reached, all) = sheet.goals();
    let points = match all {
        0 => "not attempted".to_owned(),
        1 => format!("{reached} of 1 goal"),
        _ => format!("{reached} of {all} goals"),
    };
    let flagged = if sheet.is_flagged { " · flagged" } else { "" };
    let is_trial = exam.series().is_trial();
    let facts = match is_trial || exam.is_timed_restore() {
        true => points,
        false => {
            format!("{points} · weight about {} % · {}{flagged}", exam.share(&sheet), duration(sheet.spent / 1000))
        }
    };

    // The result of a timed restore has its own reason and button above.
    let stands_alone = !exam.is_timed_restore();
    let can_retry =
        stands_alone && link.peek(|desk| desk.pool().is_some_and(|current| current.task(&sheet.task).is_some()));
    let open = move |_| {
        link.send(Event::OpenTask { began_at, at });
        layout.reveal(Pane::Console);
    };

    Some(view! {
        <li>
            <details open={reached < all && !is_trial && stands_alone} class:solved=sheet.is_solved()>
                <summary>
                    <span class="exam-number">{at + 1}</span>
                    <strong>{task.filled_title(sheet.seed)}</strong>
                    <span class="quiet">{facts}</span>
                </summary>
                <div class="prose" inner_html=task.wording(sheet.seed)></div>
                <Goals task=task.clone() seed=sheet.seed misses=sheet.misses.clone().unwrap_or_default() />
                <div class="actions">
                    <button type="button" class="button small" on:click=open>
                        {if all == 0 { "Try this task now" } else { "Open my cluster as I left it" }}
                    </button>
                    {can_retry.then(|| view! { <RetryButton assignment=assignment.clone() /> })}
                </div>
                <CheckAgain task=task.clone() assignment />
                <Solution task seed=sheet.seed />
            </details>
        </li>
    })
}

/// Each goal, with the reason if it was missed.
#[component]
pub fn Goals(task: Task, seed: u64, misses: Misses) -> impl IntoView {
    let values = task.values(seed);
    let item = |(at, goal): (usize, &String)| {
        let is_reached = misses.get(at) == Some(&None);
        let (mark, label) = if is_reached { ("✓", "Reached") } else { ("✗", "Missed") };
        let reason = misses.get(at).cloned().flatten();
        view! {
            <li class:missed=!is_reached>
                <span role="img" aria-label=label>{mark}</span>
                <p>{values.fill(goal)}{reason.map(|reason| view! { <span class="exam-reason">{reason}</span> })}</p>
            </li>
        }
    };
    let items = task.goals.iter().enumerate().map(item).collect_view();
    view! { <ul class="exam-goals">{items}</ul> }
}

/// The goals after a check of the open cluster. If one is missed, a restore shows where it is broken.
#[component]
pub fn CheckedGoals(task: Task, seed: u64, misses: Misses) -> impl IntoView {
    let has_missed = misses.iter().any(Option::is_some);
    if has_missed {
        PracticeFacet::from_context().send(&ToWorld::Debrief(String::new()));
    }
    view! { {has_missed.then(BrokenRestore)}<Goals task seed misses /> }
}

/// Checks a task again, for practice. It is hidden unless the task's cluster is open.
#[component]
fn CheckAgain(task: Task, assignment: Assignment) -> impl IntoView {
    let link = DeskLink::from_context();
    let Assignment { session, seed, .. } = assignment.clone();
    let practice = link.select(move |desk| (desk.open_session() == Some(&session)).then(|| desk.practice(&session)));

    let check = move |_| link.send(Event::Practice(assignment.clone()));
    let outcome = move || match practice.get()? {
        Practice::Unchecked => None,
        Practice::Checking => {
            Some(Either::Left(view! { <p class="quiet">"The cluster runs on for a minute of its time."</p> }))
        }
        Practice::Checked(misses) => Some(Either::Right(view! { <CheckedGoals task=task.clone() seed misses /> })),
    };
    view! {
        <div class="exam-again" hidden=move || practice.read().is_none()>
            <button type="button" class="button small" on:click=check>"Check it as it is now"</button>
            <div role="status">{outcome}</div>
        </div>
    }
}

/// The folded solution of a task, with its explanation.
#[component]
pub fn Solution(task: Task, seed: u64) -> impl IntoView {
    view! {
        <details class="solution">
            <summary>"Solution"</summary>
            <Body html=task.explained_solution(seed) class="lab-part" />
        </details>
    }
}

/// Opens a new cluster for a task, with other values.
#[component]
pub fn RetryButton(assignment: Assignment) -> impl IntoView {
    let link = DeskLink::from_context();
    let retry = move |_| link.send(Event::Retry { assignment: assignment.clone(), random: dom::random_seed() });
    view! { <button type="button" class="button small" on:click=retry>"Retry with new values"</button> }
}
