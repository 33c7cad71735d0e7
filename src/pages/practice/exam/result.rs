//! The result of an exam: the score by domain, each task with its goals and its solution, and earlier results.

use super::link::DeskLink;
use super::{PASS, retry, start::Start};
use crate::base::{
    dom,
    layout::{Layout, Pane},
    route::Route,
};
use crate::link::catalog::Catalog;
use crate::link::store::kinds::exams::{Exam, score};
use crate::pages::notes::Body;
use leptos::prelude::*;
use lesson::exam::{DOMAINS, Pool, Task};
use lesson::html::escape;
use page::exam::{Advice, Assignment, Event, Practice};
use std::sync::Arc;

/// The most subjects that are recommended.
const ADVICE_MAX: usize = 5;

#[component]
pub fn Results(pool: Arc<Pool>) -> impl IntoView {
    let link = DeskLink::get();
    let exams = link.peek(|desk| desk.exams().to_vec());
    let shown = RwSignal::new(exams.len().saturating_sub(1));
    let row = |(at, exam): (usize, &Exam)| {
        let day = js_sys::Date::new(&(exam.began_at as f64).into());
        let day = format!("{}-{:02}-{:02}", day.get_full_year(), day.get_month() + 1, day.get_date());
        let words = format!("{}, {} tasks, {day}", exam.name, exam.sheets.len());
        let show = move |_| shown.set(at);
        let name = view! {
            <button type="button" class="button small" aria-pressed=move || (shown.get() == at).to_string() on:click=show>
                {words}
            </button>
        };
        bar(name.into_any(), score(exam.sheets.iter()))
    };
    let rows = exams.iter().enumerate().rev().map(row).collect_view();
    let earlier = (exams.len() > 1).then(|| view! { <h2>"All your results"</h2> <ul class="exam-bars">{rows}</ul> });
    view! {
        {move || exams.get(shown.get()).map(|exam| untrack(|| outcome(link, link.pool_of_exam(exam.began_at).as_ref().unwrap_or(&pool), exam)))}
        {earlier}
        <h2>"Another exam"</h2>
        <Start />
    }
}

/// A row with a name, a bar and a score.
fn bar(name: AnyView, score: u32) -> AnyView {
    view! {
        <li>
            <span>{name}</span>
            <div class="exam-meter marked" class:low={score < PASS} aria-hidden="true"><span style:width=format!("{score}%")></span></div>
            <strong>{format!("{score} %")}</strong>
        </li>
    }
    .into_any()
}

fn outcome(link: DeskLink, pool: &Pool, exam: &Exam) -> AnyView {
    let total = score(exam.sheets.iter());
    let verdict = if total >= PASS { "You passed." } else { "You did not pass this time." };
    let solved = exam.sheets.iter().filter(|sheet| sheet.is_solved()).count();
    let (count, time) = (exam.sheets.len(), duration(exam.seconds_spent()));
    let domains = DOMAINS.iter().filter_map(|domain| {
        let sheets = || exam.sheets.iter().filter(|sheet| sheet.domain == domain.id);
        sheets().next().map(|_| bar(domain.name.into_any(), score(sheets())))
    });
    dom::on_next_frame(|_| dom::focus("exam-title"));
    view! {
        <h1 id="exam-title" tabindex="-1">{format!("Mock {} exam: {total} %", exam.name)}</h1>
        <p class="summary">{format!("{verdict} The real exam requires {PASS} %. You solved {solved} of {count} tasks completely, in {time}.")}</p>
        <h2>"Domains"</h2>
        <ul class="exam-bars">{domains.collect_view()}</ul>
        {advice(link, pool, exam)}
        <h2>"Tasks"</h2>
        <p class="quiet">"Open the cluster of a task to see your commands again, now with tips on their mistakes."</p>
        <ol class="exam-sheets">{(0..count).filter_map(|at| sheet(link, pool, exam, at)).collect_view()}</ol>
    }
    .into_any()
}

/// Each goal, with the reason if it was missed.
fn goals(task: &Task, seed: u64, misses: &[Option<String>]) -> impl IntoView + use<> {
    let values = task.values(seed);
    task.goals.iter().enumerate().map(|(at, goal)| {
        let is_reached = misses.get(at) == Some(&None);
        let (mark, name) = if is_reached { ("✓", "Reached") } else { ("✗", "Missed") };
        let reason = misses.get(at).cloned().flatten().map(|reason| view! { <span class="exam-reason">{reason}</span> });
        view! { <li class:missed=!is_reached><span role="img" aria-label=name>{mark}</span> <p>{values.fill(goal)} {reason}</p></li> }
    }).collect_view()
}

/// Checks the open cluster of a task again, for practice.
pub fn check_again(link: DeskLink, task: Task, assignment: Assignment) -> AnyView {
    let Assignment { session, seed, .. } = assignment.clone();
    let practice = link.select(move |desk| (desk.open_session() == Some(&session)).then(|| desk.practice(&session)));

    let check = move |_| link.send(Event::Practice(assignment.clone()));
    let said = move || match practice.get()? {
        Practice::Unchecked => None,
        Practice::Checking => {
            Some(view! { <p class="quiet">"The cluster runs on for a minute of its time."</p> }.into_any())
        }
        Practice::Checked(misses) => {
            Some(view! { <ul class="exam-goals">{goals(&task, seed, &misses)}</ul> }.into_any())
        }
    };
    view! {
        <div class="exam-again" hidden=move || practice.with(Option::is_none)>
            <button type="button" class="button small" on:click=check>"Check it as it is now"</button>
            <div role="status">{said}</div>
        </div>
    }
    .into_any()
}

/// The folded solution of a task, with its explanation.
pub fn solution(task: &Task, seed: u64) -> AnyView {
    let html = format!(
        "<figure class=\"typed\"><pre><code>{}</code></pre></figure><div class=\"prose\">{}</div>",
        escape(&task.typed(&task.solution, seed)),
        task.values(seed).fill(&task.explanation)
    );
    view! { <details class="solution"><summary>"Solution"</summary><Body html class="lab-part" /></details> }.into_any()
}

/// A time in seconds, with its units.
fn duration(seconds: u64) -> String {
    if seconds < 60 { format!("{seconds} s") } else { format!("{} min {} s", seconds / 60, seconds % 60) }
}

fn sheet(link: DeskLink, pool: &Pool, exam: &Exam, at: usize) -> Option<AnyView> {
    let layout: Layout = expect_context();
    let sheet = exam.sheets.get(at)?;
    let task = pool.task(&sheet.task)?;
    let (reached, all) = sheet.goals();
    let points = match all {
        0 => "not attempted".to_owned(),
        1 => format!("{reached} of 1 goal"),
        _ => format!("{reached} of {all} goals"),
    };
    let flagged = if sheet.is_flagged { " · flagged" } else { "" };
    let facts = format!("{points} · weight {} % · {}{flagged}", exam.share(sheet), duration(sheet.spent / 1000));
    let assignment = Assignment::in_exam(exam, at)?;
    let can_retry = link.peek(|desk| desk.pool().is_some_and(|current| current.task(&sheet.task).is_some()));
    let began_at = exam.began_at;
    let open = move |_| {
        link.send(Event::OpenTask { began_at, at });
        layout.reveal(Pane::Console);
    };
    let words = if all == 0 { "Try this task now" } else { "Open my cluster as I left it" };
    let view = view! {
        <li>
            <details open={reached < all} class:solved=sheet.is_solved()>
                <summary>
                    <span class="exam-number">{(at + 1).to_string()}</span>
                    <strong>{task.title.clone()}</strong>
                    <span class="quiet">{facts}</span>
                </summary>
                <div class="prose" inner_html=task.wording(sheet.seed)></div>
                <ul class="exam-goals">{goals(task, sheet.seed, sheet.misses.as_deref().unwrap_or_default())}</ul>
                <div class="actions">
                    <button type="button" class="button small" on:click=open>{words}</button>
                    {can_retry.then(|| retry::button(link, assignment.clone()))}
                </div>
                {check_again(link, task.clone(), assignment)}
                {solution(task, sheet.seed)}
            </details>
        </li>
    };
    Some(view.into_any())
}

/// The notes about the tasks that cost the most points.
fn advice(link: DeskLink, pool: &Pool, exam: &Exam) -> Option<AnyView> {
    let catalog: Catalog = expect_context();
    let lost = page::exam::advice(pool, exam);
    let item = |Advice { note, percent_to_gain }: &Advice<'_>| {
        let (slug, href) = ((*note).to_owned(), link.router.href(&Route::Note((*note).to_owned())));
        let title = move || catalog.title(&slug).unwrap_or_else(|| slug.clone());
        view! { <li><a href=href>{title}</a> {format!(": {percent_to_gain} % to gain")}</li> }
    };
    let items = lost.iter().take(ADVICE_MAX).map(item).collect_view();
    let view = view! {
        <h2>"What to practice next"</h2>
        <div class="prose"><p>"Read these notes, and solve the labs that they link to."</p> <ol>{items}</ol></div>
    };
    (!lost.is_empty()).then(|| view.into_any())
}
