//! Starts an exam.

use super::desk::Desk;
use super::{now, of_labs};
use crate::base::{
    dom::random_seed,
    reactive::{RwSignal, each, live_text, live_view, on},
    route::Route,
};
use crate::link::store::kinds::exams::{Exam, Sheet};
use leptos::prelude::*;
use lesson::exam::{Drawn, Pool, draw};
use std::sync::Arc;

/// The length of the real exams, and the lengths to choose from, in minutes.
const REAL_LENGTH: u32 = 120;
const LENGTHS: [u32; 3] = [30, 60, REAL_LENGTH];
const CANNOT_STORE: &str = "This browser cannot store an exam. Allow this site to store data, and try again.";

/// An exam of labs that an earlier release has begun, if there is one.
#[component]
pub fn EarlierExam() -> impl IntoView {
    let is_kept = RwSignal::new(of_labs::exists());
    live_view(move || {
        is_kept
            .get()
            .then(|| view! { <section class="exam" aria-label="Mock exam"><of_labs::Offer is_kept /></section> })
    })
}

/// The number of tasks. The real exams have 15 to 20.
fn count(minutes: u32, is_hard: bool) -> usize {
    minutes as usize * if is_hard { 6 } else { 8 } / 60
}

fn new_exam(pool: &Pool, earlier: &[Exam], name: String, minutes: u32, is_hard: bool) -> Exam {
    let sheets = earlier.iter().flat_map(|exam| &exam.sheets);
    let seen: Vec<(&str, u64)> = sheets.map(|sheet| (sheet.task.as_str(), sheet.seed)).collect();
    let sheet = |Drawn { task, domain, seed }| Sheet {
        task: task.slug.clone(),
        seed,
        domain: domain.id.to_owned(),
        weight: task.weight,
        ..Sheet::default()
    };
    let drawn = draw(pool, &name, is_hard, count(minutes, is_hard), random_seed(), &seen);
    let name = if is_hard { name + " (hard)" } else { name };
    let (sheets, began_at) = (drawn.into_iter().map(sheet).collect(), now());
    let ends_at = began_at + u64::from(minutes) * 60_000;
    let mut exam = Exam { name, began_at, ends_at, booked_at: began_at, sheets, ..Exam::default() };
    exam.turn_to(0, began_at);
    exam
}

/// The choices and the button.
#[component]
pub fn Start() -> impl IntoView {
    let desk = Desk::get();
    let (name, minutes) = (RwSignal::new("CKA".to_owned()), RwSignal::new(REAL_LENGTH));
    let (trouble, is_hard) = (RwSignal::new(String::new()), RwSignal::new(false));
    let start = move |_| {
        let (name, minutes, is_hard) = (name.get_untracked(), minutes.get_untracked(), is_hard.get_untracked());
        wasm_bindgen_futures::spawn_local(async move {
            let add = |pool: Arc<Pool>| desk.add(new_exam(&pool, &desk.exams.get_untracked(), name, minutes, is_hard));
            match desk.load_pool().await.map(add) {
                Ok(true) => desk.router.go(&Route::Exam),
                Ok(false) => trouble.set(CANNOT_STORE.to_owned()),
                Err(reason) => trouble.set(format!("{reason} Try again.")),
            }
        });
    };
    let choose_name = move |event| name.set(event_target_value(&event));
    let choose_minutes = move |event| minutes.set(event_target_value(&event).parse().unwrap_or(REAL_LENGTH));
    let choose_level = move |event| is_hard.set(event_target_value(&event) == "Hard");
    let tasks = move || {
        let kind = if is_hard.get() { "long tasks, among other teams' objects" } else { "tasks" };
        format!("{} {kind}", count(minutes.get(), is_hard.get()))
    };
    let length = |length: u32| {
        let label = format!("{length} minutes");
        view! { <option value=length.to_string() selected=length == REAL_LENGTH>{label}</option> }
    };
    view! {
        <div class="actions exam-start">
            <select aria-label="Exam to practise" on:change=on(choose_name)>
                <option>"CKA"</option>
                <option>"CKAD"</option>
            </select>
            <select aria-label="Length of the exam" on:change=on(choose_minutes)>
                {each(LENGTHS.map(length))}
            </select>
            <select aria-label="Level of the exam" on:change=on(choose_level)>
                <option>"Normal"</option>
                <option>"Hard"</option>
            </select>
            <button type="button" class="button primary" on:click=on(start)>"Start the exam"</button>
            <span class="quiet">{live_text(tasks)}</span>
        </div>
        <p role="status">{live_text(move || trouble.get())}</p>
    }
}
