//! The exam on the list of labs: the way back to it, or its result.

use super::{Exam, Task};
use crate::base::{route::Route, router::Router};
use crate::link::catalog::Catalog;
use crate::link::store;
use crate::pages::practice::exam::{PASS, now};
use leptos::prelude::*;
use page::exam::of_labs::Summary;

/// `is_kept` becomes false when the learner gives up the result.
#[component]
pub fn Offer(is_kept: RwSignal<bool>) -> impl IntoView {
    Exam::restore(store::get()).map(|exam| match Summary::new(&exam, now()) {
        Summary::Running { next_lab, minutes_left } => view! { <Running exam next_lab minutes_left /> }.into_any(),
        Summary::Ended { percent, is_passed } => view! { <Outcome ended=exam percent is_passed is_kept /> }.into_any(),
    })
}

#[component]
fn Running(exam: Exam, next_lab: String, minutes_left: u64) -> impl IntoView {
    let router: Router = expect_context();
    let href = router.href(&Route::Lab(next_lab));
    view! {
        <h2>{format!("Mock {} exam", exam.name)}</h2>
        <p>{format!("Your exam is running. Minutes left: {minutes_left}.")}</p>
        <div class="actions"><a class="button primary" href=href>"Continue"</a></div>
    }
}

#[component]
fn Outcome(ended: Exam, percent: u32, is_passed: bool, is_kept: RwSignal<bool>) -> impl IntoView {
    let router: Router = expect_context();
    let catalog: Catalog = expect_context();
    let words = if is_passed { "You passed." } else { "You did not pass this time." };
    let task = |task: &Task| {
        let (lab, (reached, all)) = (task.lab.clone(), task.points());
        let href = router.href(&Route::Lab(lab.clone()));
        let title = move || catalog.lab_title(&lab).unwrap_or_else(|| lab.clone());
        let points = if all == 0 { "not started".to_owned() } else { format!("{reached} of {all} goals") };
        view! { <li><a href=href>{title}</a> {format!(": {points}")}</li> }
    };
    let tasks = ended.tasks.iter().map(task).collect_view();
    let again = move |_| {
        Exam::forget(store::get());
        is_kept.set(false);
    };
    view! {
        <h2>{format!("Mock {} exam: {percent} %", ended.name)}</h2>
        <p>{format!("{words} The real exam requires {PASS} %. Each lab now shows its hints and its solution.")}</p>
        <ol>{tasks}</ol>
        <div class="actions">
            <button type="button" class="button" on:click=again>"New exam"</button>
        </div>
    }
}
