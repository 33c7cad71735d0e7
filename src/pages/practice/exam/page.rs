//! `/exam`: the rules before the first exam, the open task during an exam, and the result after it.

use super::desk::Desk;
use super::{PASS, now, result::Results, retry, scoring::Scoring, start::Start};
use crate::base::{
    dom,
    layout::{Layout, Purpose},
    reactive::{Effect, Memo, RwSignal, live_flag, live_text, live_view, on},
};
use crate::link::catalog::Loaded;
use crate::link::store::kinds::exams::Exam;
use crate::views::console::type_on_after_click;
use leptos::prelude::*;
use lesson::exam::{Pool, Task};
use std::sync::Arc;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{Element, MouseEvent};

pub const GONE: &str = "This version of the site no longer has this task.";

/// What the page shows.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Stage {
    Rules,
    /// The beginning of the exam, and the position of the task.
    Task(u64, usize),
    Scoring,
    Result,
    /// The seed of the task.
    Retry(u64),
}

fn stage(exam: &Exam) -> Stage {
    match (exam.is_over, exam.unscored()) {
        (false, _) => Stage::Task(exam.began_at, exam.at),
        (true, Some(_)) => Stage::Scoring,
        (true, None) => Stage::Result,
    }
}

#[component]
pub fn Page() -> impl IntoView {
    let desk = Desk::get();
    let stage = Memo::new(move |_| {
        let retried = desk.world.lab.with(|lab| Some(retry::of_session(lab.as_ref()?)?.1));
        match (desk.last(stage).unwrap_or(Stage::Rules), retried) {
            (Stage::Rules | Stage::Result, Some(seed)) => Stage::Retry(seed),
            (stage, _) => stage,
        }
    });
    let layout: Layout = expect_context();
    Effect::new(move |_| {
        let has_task = desk.world.lab.with(|lab| lab.as_ref().is_some_and(|lab| lab.starts_with(super::SESSIONS)));
        let is_running = matches!(stage.get(), Stage::Task(..) | Stage::Retry(_));
        layout.set_working(is_running || stage.get() == Stage::Result && has_task && !desk.is_scoring.get());
        layout.notes_fill.set(false);
        layout.purpose.set(if is_running { Purpose::Practice } else { Purpose::Read });
    });
    let load = move || spawn_local(async move { _ = desk.load_pool().await });
    let has_exam = Memo::new(move |_| stage.get() != Stage::Rules);
    Effect::new(move |_| {
        if has_exam.get() {
            load();
        }
    });
    // Drawing the rules again would discard the choices and the error of `Start`.
    let pool = move || if has_exam.get() { desk.pool.get() } else { Loaded::Loading };
    let shown = move || match (stage.get(), pool()) {
        (Stage::Rules, _) => rules(),
        (_, Loaded::Loading) => view! { <p role="status">"The tasks are loading."</p> }.into_any(),
        (_, Loaded::Failed(reason)) => view! {
            <p role="alert">{reason}</p>
            <p><button type="button" class="button" on:click=on(move |_| load())>"Try again"</button></p>
        }
        .into_any(),
        (Stage::Task(_, at), Loaded::Here(pool)) => untrack(|| task(desk, pool, at)),
        (Stage::Retry(_), Loaded::Here(pool)) => untrack(|| retry::view(desk, &pool)),
        (Stage::Scoring, Loaded::Here(_)) => view! { <Scoring /> }.into_any(),
        (Stage::Result, Loaded::Here(pool)) => view! { <Results pool=pool /> }.into_any(),
    };
    view! { <div class="note exam-page" class:without-task=live_flag(move || desk.world.lab.with(Option::is_none))>{live_view(shown)}</div> }
}

fn rules() -> AnyView {
    view! {
        <h1>"Mock exam"</h1>
        <p class="summary">"Find out whether you are ready for the CKA or the CKAD."</p>
        <div class="exam-offer"><Start /></div>
        <h2>"How it works"</h2>
        <ul class="exam-rules">
            <li><strong>"New tasks"</strong>"They are not among the labs, and their names and numbers change every time."</li>
            <li><strong>"A cluster for each task"</strong>"You can flag a task, leave it and come back."</li>
            <li><strong>"The real routine"</strong>"You connect to the host of each task with ssh, as an ordinary user with sudo."</li>
            <li><strong>"No help"</strong>"You have the console and the notes, but no diagram, no hints and no undo."</li>
            <li><strong>{format!("You pass with {PASS} %")}</strong>"Only the final state counts."</li>
            <li><strong>"Another try"</strong>"Afterward, you can retry each task with new values and without a clock."</li>
        </ul>
        <p class="prose">"Not ready yet? Follow the track for the "<a href="tracks/cka">"CKA"</a>" or the "<a href="tracks/ckad">"CKAD"</a>"."</p>
    }
    .into_any()
}

/// Copies the name that was clicked, and says so.
fn copy(event: &MouseEvent, said: RwSignal<String>) {
    let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
    let Some(text) = target.and_then(|target| target.closest(".copyable").ok()??.text_content()) else { return };
    // A page that is served without HTTPS has no clipboard.
    let clipboard = dom::window().map(|window| window.navigator().clipboard()).filter(|it| !it.is_undefined());
    let copying = clipboard.map(|clipboard| JsFuture::from(clipboard.write_text(&text)));
    spawn_local(async move {
        let is_copied = if let Some(copying) = copying { copying.await.is_ok() } else { false };
        said.set(if is_copied { format!("Copied: {text}") } else { "The browser does not allow copying.".to_owned() });
    });
    type_on_after_click();
}

/// The text of a task, in which a click copies a name.
pub fn wording(task: &Task, seed: u64) -> AnyView {
    let text = task.wording(seed).replace("<code>", "<button type=\"button\" class=\"copyable\" title=\"Copy\"><code>");
    let text = text.replace("</code>", "</code></button>");
    let said = RwSignal::new("Click a name to copy it.".to_owned());
    view! {
        <div class="prose exam-task" inner_html=text on:click=on(move |event: MouseEvent| copy(&event, said))></div>
        <p class="quiet exam-said" role="status">{live_text(move || said.get())}</p>
    }
    .into_any()
}

/// What applies to every task.
pub fn help() -> AnyView {
    view! {
        <p class="quiet exam-help">
            "On the host, " <code>"k"</code> " stands for " <code>"kubectl"</code> ", Tab completes, and " <code>"sudo -i"</code>
            " makes you root. Return with " <code>"exit"</code> "."
        </p>
    }
    .into_any()
}

/// Moves the focus to the console after a click, and otherwise to the title of the task.
pub fn take_focus() {
    type_on_after_click();
    if dom::nobody_has_focus() {
        dom::focus("exam-title");
    }
}

fn task(desk: Desk, pool: Arc<Pool>, at: usize) -> AnyView {
    let Some(exam) = desk.last(Exam::clone).filter(|exam| at < exam.sheets.len()) else { return ().into_any() };
    let (sheet, count, session) = (exam.sheets[at].clone(), exam.sheets.len(), exam.session(at));
    let share = exam.share(&sheet);
    let text =
        pool.task(&sheet.task).map_or_else(|| view! { <p>{GONE}</p> }.into_any(), |task| wording(task, sheet.seed));
    let open = move || desk.open(&pool, &exam, at);
    let first = open.clone();
    // Signals that other views read must not change while a view is being drawn.
    dom::after(0, move || {
        first();
        take_focus();
    });
    let is_flagged = move || desk.last(|exam| exam.sheets.get(at).is_some_and(|sheet| sheet.is_flagged)) == Some(true);
    let flag =
        move |_| desk.change(|exam| exam.sheets.get_mut(at).into_iter().for_each(|sheet| sheet.is_flagged ^= true));
    let turn = move |words: &'static str, to: Option<usize>| {
        let turn = move |to| on(move |_: MouseEvent| desk.change(|exam| exam.turn_to(to, now())));
        to.map(|to| view! { <button type="button" class="button" on:click=turn(to)>{words}</button> })
    };
    view! {
        <header class="exam-task-head">
            <h1 id="exam-title" tabindex="-1">{format!("Task {} of {count}", at + 1)}</h1>
            <span class="quiet">{format!("Weight: {share} %")}</span>
            <button type="button" class="button small exam-flag" aria-pressed=live_text(move || is_flagged().to_string()) on:click=on(flag)>
                "Flag"
            </button>
        </header>
        {text}
        <div class="actions">
            {turn("Previous task", at.checked_sub(1))}
            {turn("Next task", Some(at + 1).filter(|next| *next < count))}
            <button type="button" class="button primary" hidden=live_flag(move || desk.is_open(&session)) on:click=on(move |_| open())>
                "Open the task's cluster"
            </button>
        </div>
        {help()}
    }
    .into_any()
}
