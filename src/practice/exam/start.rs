//! Starts an exam, on the list of labs and on the page of the exam.

use super::desk::Desk;
use super::record::{Exam, Sheet, score};
use super::{now, of_labs};
use crate::reactive::{Memo, RwSignal, each, live_text, live_view, on};
use crate::{route::Route, world_link::random_seed};
use leptos::prelude::*;
use lesson::exam::{Drawn, Pool, draw};
use std::sync::Arc;

/// The length of the real exams, and the lengths to choose from, in minutes.
const REAL_LENGTH: u32 = 120;
const LENGTHS: [u32; 3] = [30, 60, REAL_LENGTH];
/// The real exams have 15 to 20 tasks.
const TASKS_IN_AN_HOUR: u32 = 8;
const CANNOT_STORE: &str = "This browser cannot store an exam. Allow this site to store data, and try again.";

/// The mock exam on the list of labs.
#[component]
pub fn Offer() -> impl IntoView {
    let desk = Desk::get();
    let has_old = RwSignal::new(of_labs::exists());
    let href = StoredValue::new(desk.router.href(&Route::Exam));
    let state = Memo::new(move |_| {
        desk.last(|exam| (exam.is_over, exam.unscored().is_none().then(|| score(exam.sheets.iter()))))
    });
    let left = move || desk.last(|exam| exam.ends_at.saturating_sub(desk.now.get()).div_ceil(60_000)).unwrap_or(0);
    let link = move |words: &'static str| {
        view! { <div class="actions"><a class="button primary" href=href.get_value()>{words}</a></div> }
    };
    let shown = move || {
        match state.get() {
        Some((false, _)) => view! {
            <p>{live_text(move || format!("Your exam is running. Minutes left: {}.", left()))}</p>
            {link("Continue")}
        }
        .into_any(),
        Some((true, None)) => view! { <p>"Your exam has ended."</p> {link("See your result")} }.into_any(),
        last => view! {
            <p>"Solve tasks that you have not practiced, against the clock and without hints. At the end you see your score."</p>
            <Start />
            {last.and_then(|(_, score)| score).map(|score| view! { <p><a href=href.get_value()>{format!("Your last result: {score} %")}</a></p> })}
        }
        .into_any(),
    }
    };
    let whole = move || {
        if has_old.get() {
            return view! { <of_labs::Offer is_kept=has_old /> }.into_any();
        }
        view! { <h2 id="mock-exam">"Mock exam"</h2> {shown()} }.into_any()
    };
    view! { <section class="exam" aria-labelledby="mock-exam">{live_view(whole)}</section> }
}

fn new_exam(pool: &Pool, earlier: &[Exam], name: String, minutes: u32) -> Exam {
    let sheets = earlier.iter().flat_map(|exam| &exam.sheets);
    let seen: Vec<(&str, u64)> = sheets.map(|sheet| (sheet.task.as_str(), sheet.seed)).collect();
    let sheet = |Drawn { task, domain, seed }| Sheet {
        task: task.slug.clone(),
        seed,
        domain: domain.id.to_owned(),
        weight: task.weight,
        ..Sheet::default()
    };
    let drawn = draw(pool, &name, (minutes * TASKS_IN_AN_HOUR / 60) as usize, random_seed(), &seen);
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
    let trouble = RwSignal::new(String::new());
    let start = move |_| {
        let (name, minutes) = (name.get_untracked(), minutes.get_untracked());
        wasm_bindgen_futures::spawn_local(async move {
            let add = |pool: Arc<Pool>| desk.add(new_exam(&pool, &desk.exams.get_untracked(), name, minutes));
            match desk.load_pool().await.map(add) {
                Ok(true) => desk.router.go(&Route::Exam),
                Ok(false) => trouble.set(CANNOT_STORE.to_owned()),
                Err(reason) => trouble.set(format!("{reason} Try again.")),
            }
        });
    };
    let choose_name = move |event| name.set(event_target_value(&event));
    let choose_minutes = move |event| minutes.set(event_target_value(&event).parse().unwrap_or(REAL_LENGTH));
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
            <button type="button" class="button primary" on:click=on(start)>"Start the exam"</button>
            <span class="quiet">{live_text(move || format!("{} tasks", minutes.get() * TASKS_IN_AN_HOUR / 60))}</span>
        </div>
        <p role="status">{live_text(move || trouble.get())}</p>
    }
}
