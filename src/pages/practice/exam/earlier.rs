//! The result of an exam of release 0.1 or 0.2, on the list of labs.

use super::PASS;
use crate::link::store;
use crate::link::store::kinds::lab_exam::{Exam, Task};
use crate::pages::practice::titles::LinkToLab;
use leptos::prelude::*;

/// The stored result of an exam of labs, if there is one.
#[component]
pub fn EarlierExam() -> impl IntoView {
    let stored = RwSignal::new(Exam::restore(store::get()));
    let on_delete = Callback::new(move |()| {
        Exam::forget(store::get());
        stored.set(Exam::restore(store::get()));
    });

    move || stored.get().map(|exam| view! { <Outcome exam on_delete /> })
}

#[component]
fn Outcome(exam: Exam, on_delete: Callback<()>) -> impl IntoView {
    let percent = exam.score();
    let words = if percent >= PASS { "You passed." } else { "You did not pass this time." };
    let task = |task: &Task| {
        let points = match task.points() {
            (_, 0) => ": not started".to_owned(),
            (reached, all) => format!(": {reached} of {all} goals"),
        };
        view! { <li><LinkToLab slug=task.lab.clone() />{points}</li> }
    };
    let tasks = exam.tasks.iter().map(task).collect_view();

    view! {
        <section class="exam" aria-label="Mock exam">
            <h2>{format!("Mock {} exam: {percent} %", exam.name)}</h2>
            <p>{format!("{words} The real exam requires {PASS} %. Your work on its tasks is in Your clusters.")}</p>
            <ol>{tasks}</ol>
            <div class="actions">
                <button type="button" class="button" on:click=move |_| on_delete.run(())>"Delete this result"</button>
            </div>
        </section>
    }
}
