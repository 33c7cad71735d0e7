//! `/exam`: the rules before the first exam, the open task during an exam, and the result after it.

use super::link::DeskLink;
use super::{PASS, result::Results, retry, scoring::Scoring, start::Start, trouble_text};
use crate::base::{
    dom,
    layout::{Layout, Purpose},
    lazy::LazyView,
};
use crate::link::catalog::Loaded;
use crate::views::console::type_on_after_click;
use leptos::prelude::*;
use lesson::exam::{Pool, Task};
use page::exam::{Desk, Event, Stage};
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use wasm_split_helpers::wasm_split;
use web_sys::{Element, MouseEvent};

pub const GONE: &str = "This version of the site no longer has this task.";

#[wasm_split(views, fallible)]
pub fn lazy_page() -> LazyView {
    Ok(ViewFn::from(Page))
}

#[component]
fn Page() -> impl IntoView {
    let link = DeskLink::get();
    let layout: Layout = expect_context();
    let stage = link.select(Desk::stage);
    let has_task = link.select(|desk| desk.open_session().is_some());

    Effect::new(move |_| {
        let is_running = matches!(stage.get(), Stage::Task { .. } | Stage::Retry(_));
        layout.set_working(is_running || stage.get() == Stage::Results && has_task.get());
        layout.notes_fill.set(false);
        layout.purpose.set(if is_running { Purpose::Practice } else { Purpose::Read });
    });
    Effect::new(move |_| {
        stage.with(|_| ());
        // Signals that other views read must not change while a view is being drawn.
        dom::after(0, move || link.send(Event::Shown));
    });

    let pool = link.select(|desk| match (desk.pool(), desk.trouble()) {
        (Some(pool), _) => Loaded::Here(pool.clone()),
        (None, Some(trouble)) => Loaded::Failed(trouble_text(trouble)),
        (None, None) => Loaded::Loading,
    });
    // Drawing the rules again would discard the choices and the error of `Start`.
    let pool = move || if stage.get() == Stage::Rules { Loaded::Loading } else { pool.get() };
    let shown = move || match (stage.get(), pool()) {
        (Stage::Rules, _) => rules(),
        (_, Loaded::Loading) => view! { <p role="status">"The tasks are loading."</p> }.into_any(),
        (_, Loaded::Failed(reason)) => view! {
            <p role="alert">{reason}</p>
            <p><button type="button" class="button" on:click=move |_| link.send(Event::Shown)>"Try again"</button></p>
        }
        .into_any(),
        (Stage::Task { began_at, at }, Loaded::Here(pool)) => {
            untrack(|| task(link, &link.pool_of_exam(began_at).unwrap_or(pool), began_at, at))
        }
        (Stage::Retry(assignment), Loaded::Here(pool)) => untrack(|| retry::view(link, &pool, assignment)),
        (Stage::Scoring, Loaded::Here(_)) => view! { <Scoring /> }.into_any(),
        (Stage::Results, Loaded::Here(pool)) => view! { <Results pool=pool /> }.into_any(),
    };
    view! { <div class="note exam-page" class:without-task=move || !has_task.get()>{shown}</div> }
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
            <li><strong>"No help"</strong>"You have the console and the notes, but no diagram, no hints, no tips and no undo."</li>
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
        <div class="prose exam-task" inner_html=text on:click=move |event: MouseEvent| copy(&event, said)></div>
        <p class="quiet exam-said" role="status">{move || said.get()}</p>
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

fn task(link: DeskLink, pool: &Pool, began_at: u64, at: usize) -> AnyView {
    let Some(exam) = link.peek(|desk| desk.running().cloned()) else { return ().into_any() };
    let Some(sheet) = exam.sheets.get(at) else { return ().into_any() };
    let count = exam.sheets.len();
    let share = exam.share(sheet);
    let text =
        pool.task(&sheet.task).map_or_else(|| view! { <p>{GONE}</p> }.into_any(), |task| wording(task, sheet.seed));
    dom::after(0, take_focus);

    let session = exam.session(at);
    let is_open = link.select(move |desk| desk.open_session() == Some(&session));
    let is_flagged = link.select(|desk| desk.running().is_some_and(|exam| exam.sheets[exam.at].is_flagged));
    let is_waiting = link.select(|desk| desk.running().is_some_and(|exam| exam.is_waiting()));

    let turn = move |words: &'static str, to: Option<usize>| {
        let turn = move |to| move |_: MouseEvent| link.send(Event::TurnTo(to));
        to.map(|to| view! { <button type="button" class="button" on:click=turn(to)>{words}</button> })
    };
    view! {
        <header class="exam-task-head">
            <h1 id="exam-title" tabindex="-1">{format!("Task {} of {count}", at + 1)}</h1>
            <span class="quiet">{format!("Weight: {share} %")}</span>
            <button type="button" class="button small exam-flag" aria-pressed=move || is_flagged.get().to_string() on:click=move |_| link.send(Event::ToggleFlag)>
                "Flag"
            </button>
        </header>
        {text}
        <div class="actions">
            {turn("Previous task", at.checked_sub(1))}
            {turn("Next task", Some(at + 1).filter(|next| *next < count))}
            <button type="button" class="button primary" hidden=move || is_open.get() on:click=move |_| link.send(Event::OpenTask { began_at, at })>
                "Open the task's cluster"
            </button>
        </div>
        {help()}
        <p class="quiet" hidden=move || !is_waiting.get()>"The clock starts when the console is ready."</p>
    }
    .into_any()
}
