//! The exam on the list of labs: the way back to it, or its result.

use super::{Exam, Task};
use crate::base::{
    reactive::{RwSignal, each, live_text, on},
    route::Route,
    router::Router,
};
use crate::link::catalog::Catalog;
use crate::link::store;
use crate::pages::practice::exam::{PASS, now};
use leptos::prelude::*;

/// `is_kept` becomes false when the learner gives up the result.
#[component]
pub fn Offer(is_kept: RwSignal<bool>) -> impl IntoView {
    Exam::restore(store::get()).map(|exam| match exam.left(now()) {
        Some(_) => view! { <Running exam=exam /> }.into_any(),
        None => view! { <Outcome ended=exam is_kept=is_kept /> }.into_any(),
    })
}

#[component]
fn Running(exam: Exam) -> impl IntoView {
    let router: Router = expect_context();
    let next = exam.tasks.iter().find(|task| task.goals == 0 || task.reached < task.goals).or(exam.tasks.first());
    let href = router.href(&next.map_or(Route::Labs, |task| Route::Lab(task.lab.clone())));
    let left = exam.left(now()).unwrap_or(0).div_ceil(60);
    view! {
        <h2>{format!("Mock {} exam", exam.name)}</h2>
        <p>{format!("Your exam is running. Minutes left: {left}.")}</p>
        <div class="actions"><a class="button primary" href=href>"Continue"</a></div>
    }
}

#[component]
fn Outcome(ended: Exam, is_kept: RwSignal<bool>) -> impl IntoView {
    let router: Router = expect_context();
    let catalog: Catalog = expect_context();
    let score = ended.score();
    let words = if score >= PASS { "You passed." } else { "You did not pass this time." };
    let task = |task: &Task| {
        let (lab, (reached, all)) = (task.lab.clone(), task.points());
        let href = router.href(&Route::Lab(lab.clone()));
        let title = live_text(move || catalog.lab_title(&lab).unwrap_or_else(|| lab.clone()));
        let points = if all == 0 { "not started".to_owned() } else { format!("{reached} of {all} goals") };
        view! { <li><a href=href>{title}</a> {format!(": {points}")}</li> }
    };
    let tasks = each(ended.tasks.iter().map(task));
    let again = move |_| {
        Exam::forget(store::get());
        is_kept.set(false);
    };
    view! {
        <h2>{format!("Mock {} exam: {score} %", ended.name)}</h2>
        <p>{format!("{words} The real exam requires {PASS} %. Each lab now shows its hints and its solution.")}</p>
        <ol>{tasks}</ol>
        <div class="actions">
            <button type="button" class="button" on:click=on(again)>"New exam"</button>
        </div>
    }
}
