//! One task again, with new values and without a clock. Its session has the task and the seed in its name, so nothing
//! else is stored.

use super::desk::Desk;
use super::{page, result};
use crate::base::{dom, reactive::on};
use crate::link::store::{Entry, Origin};
use leptos::prelude::*;
use lesson::exam::{Pool, Task};
use std::sync::Arc;

/// The beginning of the names of these sessions.
const SESSIONS: &str = "exam/retry/";

/// The task and the seed of such a session.
pub fn of_session(name: &str) -> Option<(&str, u64)> {
    let (task, seed) = name.strip_prefix(SESSIONS)?.split_once('/')?;
    Some((task, seed.parse().ok()?))
}

/// The button that opens a new cluster for a task, with other values than those of the seed `before`.
pub fn button(desk: Desk, pool: &Arc<Pool>, task: &Task, before: u64) -> AnyView {
    let (pool, task) = (pool.clone(), task.clone());
    let begin = move |_| {
        let seed = task.fresh_seed(dom::random_seed(), Some(before));
        let name = format!("{SESSIONS}{}/{seed}", task.slug);
        desk.world.start_lab(pool.world(&task, seed, name.clone()), Entry::new(name, task.title.clone(), Origin::Exam));
    };
    view! { <button type="button" class="button small" on:click=on(begin)>"Retry with new values"</button> }.into_any()
}

/// The task of the open session.
pub fn view(desk: Desk, pool: &Arc<Pool>) -> AnyView {
    let session = desk.world.lab.get_untracked().unwrap_or_default();
    let Some((task, seed)) = of_session(&session).and_then(|(task, seed)| Some((pool.task(task)?, seed))) else {
        return view! { <p>{page::GONE}</p> }.into_any();
    };
    dom::after(0, || {
        if let Some(title) = dom::document().and_then(|page| page.get_element_by_id("exam-title")) {
            dom::keep_in_sight(&title);
        }
        page::take_focus();
    });
    view! {
        <header class="exam-task-head">
            <h1 id="exam-title" tabindex="-1">{task.title.clone()}</h1>
        </header>
        {page::wording(task, seed)}
        {result::check_again(desk, pool, task, seed, session)}
        {result::solution(task, seed)}
        <div class="actions">{button(desk, pool, task, seed)}</div>
        {page::help()}
    }
    .into_any()
}
