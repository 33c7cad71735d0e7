//! Scores an exam that has ended: opens the cluster of each task, lets it settle, and runs the task's check.
//!
//! One tab does so, with the sessions as they are stored. Each score is stored at once, so a page that was closed
//! continues with the next task.

use super::desk::Desk;
use crate::base::{
    dom,
    reactive::{live_flag, live_text, live_view, on},
};
use crate::link::store::kinds::exams::Exam;
use crate::link::store::locks::{self, Claim};
use crate::link::world_link::Phase;
use gloo_timers::future::TimeoutFuture;
use leptos::prelude::*;
use lesson::exam::{Pool, SETTLE, Task};
use protocol::ClockControl;
use std::rc::Rc;

/// The speeds of the clock in thousandths: real time, and while a cluster settles.
const REAL_TIME: u32 = 1_000;
const FAST: u32 = 100_000;
/// How often a tab that waits looks whether it has to score, in milliseconds.
const RETRY: i32 = 1_000;

/// Waits for a value; `None` if the task's cluster has stopped or another one was opened.
async fn until<T>(desk: Desk, session: &str, find: &dyn Fn() -> Option<T>) -> Option<T> {
    loop {
        let has_failed = matches!(desk.world.phase.get_untracked(), Phase::Failed { .. });
        if has_failed || !untrack(|| desk.is_open(session)) {
            return None;
        }
        if let Some(found) = find() {
            return Some(found);
        }
        TimeoutFuture::new(50).await;
    }
}

/// See [`crate::link::store::kinds::exams::Sheet::misses`]. `None` if the scoring was interrupted.
async fn misses(desk: Desk, pool: &Pool, exam: &Exam, at: usize) -> Option<Vec<Option<String>>> {
    let (world, sheet, session) = (desk.world, exam.sheets.get(at)?, &exam.session(at));
    let Some(task) = pool.task(&sheet.task).filter(|_| sheet.was_opened) else { return Some(Vec::new()) };
    desk.open(pool, exam, at);
    world.taken_over().await;
    until(desk, session, &|| (world.phase.get_untracked() == Phase::Ready).then_some(())).await?;
    if !world.is_touched() {
        return Some(Vec::new());
    }
    judge(desk, pool, task, sheet.seed, session).await
}

/// Lets the open cluster of a task settle, and returns the reason for each missed goal. `None` if it was interrupted.
pub async fn judge(desk: Desk, pool: &Pool, task: &Task, seed: u64, session: &str) -> Option<Vec<Option<String>>> {
    let world = desk.world;
    until(desk, session, &|| (world.phase.get_untracked() == Phase::Ready).then_some(())).await?;
    let settled_at = world.session().now + SETTLE;
    world.clock(ClockControl::Play);
    world.clock(ClockControl::Speed(FAST));
    let settled = until(desk, session, &|| (world.clock.get_untracked().now >= settled_at).then_some(())).await;
    world.clock(ClockControl::Speed(REAL_TIME));
    settled?;
    world.last_verdict.set(None);
    world.check(pool.check(task, seed), false);
    let says = || world.last_verdict.get_untracked().map(|verdict| verdict.says);
    Some(task.misses(&until(desk, session, &says).await?))
}

fn record(desk: Desk, at: usize, misses: Vec<Option<String>>) {
    desk.change(|exam| {
        if let Some(sheet) = exam.sheets.get_mut(at).filter(|_| exam.is_over) {
            sheet.misses.get_or_insert(misses);
        }
    });
}

/// Scores the tasks that have no score yet, and returns to the learner's own cluster.
fn score(desk: Desk, claim: Claim) {
    let Some(pool) = untrack(|| desk.tasks()).filter(|_| !desk.is_scoring.get_untracked()) else { return };
    // Looking for the lock again must not keep a click from taking it.
    let is_retry = desk.is_waiting.get_untracked() && claim == Claim::IfFree;
    desk.is_scoring.set(!is_retry);
    wasm_bindgen_futures::spawn_local(async move {
        // Time soon stops in a hidden page.
        let is_hidden = dom::document().is_some_and(|page| page.hidden());
        let lock = if is_hidden { None } else { locks::lock("scoring", claim, Rc::new(|| {})).await };
        if let Some(lock) = lock {
            desk.is_waiting.set(false);
            desk.is_scoring.set(true);
            score_tasks(desk, &pool, &lock).await;
            desk.is_waiting.set(lock.is_wanted());
            desk.is_scoring.set(false);
        } else if !is_retry {
            desk.is_waiting.set(true);
            desk.is_scoring.set(false);
        }
        dom::after(RETRY, move || {
            if desk.is_waiting.get_untracked() && next(desk).is_some() {
                score(desk, Claim::IfFree);
            }
        });
    });
}

/// The task to score next.
fn next(desk: Desk) -> Option<(Exam, usize)> {
    desk.read_again();
    untrack(|| desk.last(|exam| Some((exam.clone(), exam.unscored().filter(|_| exam.is_over)?)))).flatten()
}

async fn score_tasks(desk: Desk, pool: &Pool, lock: &locks::Lock) {
    if matches!(desk.world.phase.get_untracked(), Phase::Failed { .. }) {
        desk.world.load();
    }
    while let Some((exam, at)) = next(desk) {
        let Some(misses) = misses(desk, pool, &exam, at).await.filter(|_| !lock.is_wanted()) else { return };
        record(desk, at, misses);
    }
    if desk.world.lab.get_untracked().is_some_and(|lab| lab.starts_with(super::SESSIONS)) {
        desk.world.leave_lab();
    }
}

#[component]
pub fn Scoring() -> impl IntoView {
    let desk = Desk::get();
    dom::after(0, move || score(desk, Claim::IfFree));
    let place = move || desk.last(|exam| (exam.unscored().unwrap_or(0), exam.sheets.len())).unwrap_or_default();
    let skip = move |_| {
        record(desk, untrack(place).0, vec![Some("The cluster of this task could not be opened.".to_owned())]);
        score(desk, Claim::TakeOver);
    };
    let stopped = move || {
        (!desk.is_scoring.get() && !desk.is_waiting.get()).then(|| {
            view! {
                <div class="actions">
                    <button type="button" class="button primary" on:click=on(move |_| score(desk, Claim::TakeOver))>"Continue scoring"</button>
                    <button type="button" class="button" on:click=on(skip)>"Count this task as missed"</button>
                </div>
            }
        })
    };
    view! {
        <h1 class="exam-scoring">"Your exam is being scored"</h1>
        <p class="summary">"Each cluster runs on for a minute of its time, and is then checked as you left it."</p>
        <div class="exam-meter" aria-hidden="true">
            <span style:width=live_text(move || format!("{}%", place().0 * 100 / place().1.max(1)))></span>
        </div>
        <p role="status">{live_text(move || format!("Task {} of {}", place().0 + 1, place().1))}</p>
        {live_view(stopped)}
        <p hidden=live_flag(move || !desk.is_waiting.get())>
            "Another tab is scoring it. "
            <button type="button" class="button" on:click=on(move |_| score(desk, Claim::TakeOver))>"Score it here"</button>
        </p>
    }
}
