//! The exam on the list of labs: the way back to it, or its result.

use crate::base::{route::Route, router::Router};
use crate::link::store;
use crate::link::store::kinds::lab_exam::{Exam, Task};
use crate::pages::practice::exam::{PASS, now};
use crate::pages::practice::titles::LinkToLab;
use leptos::{either::Either, prelude::*};
use page::exam::of_labs::Summary;

/// An exam of labs that an earlier release has begun, if there is one.
#[component]
pub fn EarlierExam() -> impl IntoView {
    let stored = RwSignal::new(Exam::restore(store::get()));
    let on_forget = Callback::new(move |()| {
        Exam::forget(store::get());
        stored.set(None);
    });

    move || {
        let exam = stored.get()?;
        let content = match Summary::new(&exam, now()) {
            Summary::Running { next_lab, minutes_left } => {
                Either::Left(view! { <Running exam next_lab minutes_left /> })
            }
            Summary::Ended { percent, is_passed } => {
                Either::Right(view! { <Outcome exam percent is_passed on_forget /> })
            }
        };
        Some(view! { <section class="exam" aria-label="Mock exam">{content}</section> })
    }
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
fn Outcome(exam: Exam, percent: u32, is_passed: bool, on_forget: Callback<()>) -> impl IntoView {
    let words = if is_passed { "You passed." } else { "You did not pass this time." };
    let task = |task: &Task| {
        let points = match task.points() {
            (_, 0) => ": not started".to_owned(),
            (reached, all) => format!(": {reached} of {all} goals"),
        };
        view! { <li><LinkToLab slug=task.lab.clone() />{points}</li> }
    };
    let tasks = exam.tasks.iter().map(task).collect_view();

    view! {
        <h2>{format!("Mock {} exam: {percent} %", exam.name)}</h2>
        <p>{format!("{words} The real exam requires {PASS} %. Each lab now shows its hints and its solution.")}</p>
        <ol>{tasks}</ol>
        <div class="actions">
            <button type="button" class="button" on:click=move |_| on_forget.run(())>"New exam"</button>
        </div>
    }
}
