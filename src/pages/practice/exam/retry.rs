//! One task again, with new values and without a clock.

use super::link::DeskLink;
use super::page::{GONE, help, take_focus, wording};
use super::result;
use crate::base::dom;
use leptos::prelude::*;
use lesson::exam::Pool;
use page::exam::{Assignment, Event};

/// The button that opens a new cluster for a task, with other values.
pub fn button(link: DeskLink, assignment: Assignment) -> AnyView {
    let retry = move |_| link.send(Event::Retry { assignment: assignment.clone(), random: dom::random_seed() });
    view! { <button type="button" class="button small" on:click=retry>"Retry with new values"</button> }.into_any()
}

pub fn view(link: DeskLink, pool: &Pool, assignment: Assignment) -> AnyView {
    let Some(task) = pool.task(&assignment.task) else { return view! { <p>{GONE}</p> }.into_any() };
    dom::after(0, || {
        if let Some(title) = dom::document().and_then(|page| page.get_element_by_id("exam-title")) {
            dom::keep_in_sight(&title);
        }
        take_focus();
    });
    view! {
        <header class="exam-task-head">
            <h1 id="exam-title" tabindex="-1">{task.title.clone()}</h1>
        </header>
        {wording(task, assignment.seed)}
        {result::check_again(link, task.clone(), assignment.clone())}
        {result::solution(task, assignment.seed)}
        <div class="actions">{button(link, assignment)}</div>
        {help()}
    }
    .into_any()
}
