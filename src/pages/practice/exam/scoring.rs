//! Scores an exam that has ended: opens the cluster of each task, lets it settle, and runs the task's check.
//!
//! Each score is stored at once, so a page that was closed continues with the next task.

use super::desk::Desk;
use super::record::Exam;
use crate::base::{
    dom,
    reactive::{live_text, live_view, on},
};
use crate::link::world_link::Phase;
use gloo_timers::future::TimeoutFuture;
use leptos::prelude::*;
use lesson::exam::{Pool, SETTLE, Task};
use protocol::ClockControl;

/// The speeds of the clock in thousandths: real time, and while a cluster settles.
const REAL_TIME: u32 = 1_000;
const FAST: u32 = 100_000;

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

/// See [`super::record::Sheet::misses`]. `None` if the scoring was interrupted.
async fn misses(desk: Desk, pool: &Pool, exam: &Exam, at: usize) -> Option<Vec<Option<String>>> {
    let (world, sheet, session) = (desk.world, exam.sheets.get(at)?, &exam.session(at));
    let Some(task) = pool.task(&sheet.task).filter(|_| sheet.was_opened) else { return Some(Vec::new()) };
    desk.open(pool, exam, at);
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
fn score(desk: Desk) {
    let Some(pool) = untrack(|| desk.tasks()).filter(|_| !desk.is_scoring.get_untracked()) else { return };
    desk.is_scoring.set(true);
    if matches!(desk.world.phase.get_untracked(), Phase::Failed { .. }) {
        desk.world.load();
    }
    wasm_bindgen_futures::spawn_local(async move {
        let next = |exam: &Exam| Some((exam.clone(), exam.unscored().filter(|_| exam.is_over)?));
        while let Some((exam, at)) = untrack(|| desk.last(next)).flatten() {
            match misses(desk, &pool, &exam, at).await {
                Some(misses) => record(desk, at, misses),
                None => return desk.is_scoring.set(false),
            }
        }
        if desk.world.lab.get_untracked().is_some_and(|lab| lab.starts_with(super::SESSIONS)) {
            desk.world.leave_lab();
        }
        desk.is_scoring.set(false);
    });
}

#[component]
pub fn Scoring() -> impl IntoView {
    let desk = Desk::get();
    dom::after(0, move || score(desk));
    let place = move || desk.last(|exam| (exam.unscored().unwrap_or(0), exam.sheets.len())).unwrap_or_default();
    let skip = move |_| {
        record(desk, untrack(place).0, vec![Some("The cluster of this task could not be opened.".to_owned())]);
        score(desk);
    };
    let stopped = move || {
        (!desk.is_scoring.get()).then(|| {
            view! {
                <div class="actions">
                    <button type="button" class="button primary" on:click=on(move |_| score(desk))>"Continue scoring"</button>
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
    }
}
