//! A trial while you work on it.

use super::{DeskLink, Eyebrow};
use crate::base::{flow::FlowLink, layout::mark_page};
use crate::link::store::kinds::exams::{Exam, Sheet};
use crate::pages::practice::exam::{
    bar::{TaskLinks, keep_to_the_console},
    task::{Gone, Help, Title, Wording},
};
use crate::pages::questions::PictureQuestion;
use leptos::{either::Either, prelude::*};
use lesson::trial::question_of;
use page::exam::Event;

/// What stays above every task. While it is there, the page has no help.
#[component]
pub fn Sitting() -> impl IntoView {
    keep_to_the_console();
    mark_page("in-trial");
    view! { <div class="exam-top trial-top"><Eyebrow /><TaskLinks /></div> }
}

/// The task at a position of the running trial, which began at this time.
#[component]
pub fn OpenTask(began_at: u64, at: usize) -> impl IntoView {
    let link = DeskLink::from_context();
    let trial = link.peek(|desk| desk.running().cloned())?;
    let sheet = trial.sheets.get(at)?.clone();
    let count = trial.sheets.len();
    // A question has a title of its own.
    let skill = question_of(&sheet.task).is_none().then(|| sheet.domain.clone());

    let work = match question_of(&sheet.task).map(str::to_owned) {
        Some(name) => Either::Left(view! { <Question name sheet at /> }),
        None => Either::Right(view! { <ConsoleTask began_at sheet at session=trial.session(at) /> }),
    };
    Some(view! {
        <header class="exam-task-head">
            <Title text=format!("Task {} of {count}", at + 1) scrolls_into_view=true />
            {skill.map(|skill| view! { <span class="quiet">{skill}</span> })}
        </header>
        {work}
        <Turning at count />
    })
}

#[component]
fn Question(name: String, sheet: Sheet, at: usize) -> impl IntoView {
    let link = DeskLink::from_context();
    if sheet.misses.is_some() {
        let verdict = if sheet.is_solved() { "your answer was right" } else { "your answer was wrong" };
        return Either::Left(
            view! { <p class="summary">{format!("You have answered this question, and {verdict}.")}</p> },
        );
    }

    let on_answer = Callback::new(move |mistakes| link.send(Event::Answered { at, mistakes }));
    Either::Right(view! { <PictureQuestion name seed=sheet.seed on_answer is_trial=true /> })
}

#[component]
fn ConsoleTask(began_at: u64, sheet: Sheet, at: usize, session: String) -> impl IntoView {
    let link = DeskLink::from_context();
    let Some(task) = link.pool_of_exam(began_at).task(&sheet.task).cloned() else {
        return Either::Left(view! { <Gone /> });
    };
    let has_host = task.host.is_some();
    let is_open = link.select(move |desk| desk.open_session() == Some(&session));
    let open = move |_| link.send(Event::OpenTask { began_at, at });

    Either::Right(view! {
        <Wording task seed=sheet.seed />
        <p class="quiet">
            "Work in the console, and then go on. There is nothing to hand in: each task keeps its own cluster, which is "
            "checked when you finish the trial. A repair can take a minute to show, and a cluster stands still while you "
            "work on another task."
        </p>
        <div class="actions" hidden=is_open>
            <button type="button" class="button" on:click=open>"Open the task's cluster"</button>
        </div>
        {has_host.then(Help)}
    })
}

/// What you should know before you finish.
fn warning(trial: &Exam) -> String {
    let left_out = (1..).zip(&trial.sheets).filter(|(_, sheet)| !sheet.is_begun);
    let numbers: Vec<String> = left_out.map(|(number, _): (usize, _)| number.to_string()).collect();

    match &numbers[..] {
        [] => "After this, you cannot change your work.".to_owned(),
        [only] => format!("You have left out task {only}."),
        [others @ .., last] => format!("You have left out tasks {} and {last}.", others.join(", ")),
    }
}

/// The ways to the other tasks, and the button that finishes the trial if you press it twice.
#[component]
fn Turning(at: usize, count: usize) -> impl IntoView {
    let link = DeskLink::from_context();
    let is_last = at + 1 == count;
    // The question has the brightest button until it is answered.
    let may_go_on = link.select(move |desk| {
        let sheet = desk.running().and_then(|trial| trial.sheets.get(at));
        sheet.is_some_and(|sheet| question_of(&sheet.task).is_none() || sheet.misses.is_some())
    });
    let warning = link.select(|desk| desk.running().map(warning));

    let is_asking = RwSignal::new(false);
    let finish = move |_| if is_asking.get() { link.send(Event::End) } else { is_asking.set(true) };
    let turn_to = move |to: usize| move |_| link.send(Event::TurnTo(to));

    view! {
        <div class="actions trial-turning">
            {(at > 0).then(|| view! {
                <button type="button" class="button" hidden=is_asking on:click=turn_to(at - 1)>"Previous task"</button>
            })}
            {(!is_last).then(|| view! {
                <button type="button" class="button" class:primary=may_go_on hidden=is_asking on:click=turn_to(at + 1)>
                    "Next task"
                </button>
            })}
            <span role="status">{move || warning.get().filter(|_| is_asking.get())}</span>
            <button
                type="button"
                class="button trial-finish"
                class:primary=move || is_asking.get() || is_last && may_go_on.get()
                on:click=finish
            >
                {move || if is_asking.get() { "Yes, finish the trial" } else { "Finish the trial" }}
            </button>
            <button type="button" class="button" hidden=move || !is_asking.get() on:click=move |_| is_asking.set(false)>
                "Keep working"
            </button>
        </div>
    }
}
