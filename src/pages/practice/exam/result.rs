//! The result of an exam: the score by domain, what to practice next, each task, and earlier results.

use super::{
    PASS, duration,
    link::DeskLink,
    sheet::SheetResult,
    start::{Preparation, Start},
    timed_restore::RestoreResult,
};
use crate::base::{dom, flow::FlowLink};
use crate::link::store::kinds::exams::{Exam, score};
use crate::pages::{learning::NextUp, practice::titles::LinkToNote};
use crate::views::hooks::in_next_frame;
use leptos::{either::Either, html::H1, prelude::*};
use lesson::exam::DOMAINS;
use page::exam::{Advice, Desk, TIMED_RESTORE_TITLE, advice, gaps};
use std::sync::Arc;

/// The most subjects that are recommended.
const ADVICE_MAX: usize = 5;

/// Shows the latest exam, and lets you choose an earlier one.
#[component]
pub fn Results() -> impl IntoView {
    let link = DeskLink::from_context();
    let exams: Vec<Arc<Exam>> = link.peek(|desk| desk.exams().iter().cloned().map(Arc::new).collect());
    let shown = RwSignal::new(exams.len().saturating_sub(1));

    let row = |(at, exam): (usize, &Arc<Exam>)| {
        let label = match exam.is_timed_restore() {
            true => format!("{TIMED_RESTORE_TITLE}, {}", day(exam.began_at)),
            false => format!("{}, {} tasks, {}", exam.name, exam.sheets.len(), day(exam.began_at)),
        };
        let is_shown = move || (shown.get() == at).to_string();
        view! {
            <ScoreBar score=score(exam.sheets.iter())>
                <button type="button" class="button small" aria-pressed=is_shown on:click=move |_| shown.set(at)>
                    {label}
                </button>
            </ScoreBar>
        }
    };
    let rows = (exams.len() > 1).then(|| exams.iter().enumerate().rev().map(row).collect_view());

    let is_single = link.peek(Desk::is_timed_restore);
    let outcome = |exam: Arc<Exam>| match exam.is_timed_restore() {
        true => Either::Left(view! { <RestoreResult exam /> }),
        false => Either::Right(view! { <Outcome exam /> }),
    };

    view! {
        {move || exams.get(shown.get()).cloned().map(outcome)}
        {rows.map(|rows| view! { <h2>"All your results"</h2><ul class="exam-bars">{rows}</ul> })}
        <h2>{if is_single { "A whole mock exam" } else { "Another exam" }}</h2>
        <Start is_primary=!is_single />
        {(!is_single).then(Preparation)}
    }
}

/// The date of a moment in milliseconds since 1970, in the learner's time zone.
pub fn day(moment: u64) -> String {
    let date = js_sys::Date::new(&(moment as f64).into());
    format!("{}-{:02}-{:02}", date.get_full_year(), date.get_month() + 1, date.get_date())
}

/// A row with a name, a bar and a score.
#[component]
fn ScoreBar(
    /// In percent.
    score: u32,
    children: Children,
) -> impl IntoView {
    view! {
        <li>
            <span>{children()}</span>
            <div class="exam-meter marked" class:low={score < PASS} aria-hidden="true">
                <span style:width=format!("{score}%")></span>
            </div>
            <strong>{format!("{score} %")}</strong>
        </li>
    }
}

/// One exam. Its title takes the focus.
#[component]
fn Outcome(exam: Arc<Exam>) -> impl IntoView {
    let title = NodeRef::<H1>::new();
    in_next_frame(move || title.get_untracked().iter().for_each(|title| dom::focus_element(title)));

    let total = score(exam.sheets.iter());
    let count = exam.sheets.len();
    let summary = format!(
        "{} The real exam requires {PASS} %. You solved {} of {count} tasks completely, in {}.",
        if total >= PASS { "You passed." } else { "You did not pass this time." },
        exam.sheets.iter().filter(|sheet| sheet.is_solved()).count(),
        duration(exam.seconds_spent()),
    );

    let domains = DOMAINS.iter().filter_map(|domain| {
        let name = domain.name;
        let sheets = || exam.sheets.iter().filter(|sheet| sheet.domain == domain.id);
        sheets().next().map(|_| view! { <ScoreBar score=score(sheets())>{name}</ScoreBar> })
    });
    let domains = domains.collect_view();
    let sheets = (0..count).map(|at| view! { <SheetResult exam=exam.clone() at /> }).collect_view();
    let gaps = gaps(&DeskLink::from_context().pool_of_exam(exam.began_at), &exam);

    view! {
        <h1 id="exam-title" tabindex="-1" node_ref=title>{format!("Mock {} exam: {total} %", exam.name)}</h1>
        <p class="summary">{summary}</p>
        <div class="exam-next"><NextUp gaps leads_back=true /></div>
        <h2>"Domains"</h2>
        <ul class="exam-bars">{domains}</ul>
        <NextSubjects exam=exam.clone() />
        <h2>"Tasks"</h2>
        <p class="quiet">"Open the cluster of a task to see your commands again, now with tips on their mistakes."</p>
        <ol class="exam-sheets">{sheets}</ol>
    }
}

/// The notes about the tasks that were not solved.
#[component]
fn NextSubjects(exam: Arc<Exam>) -> impl IntoView {
    let pool = DeskLink::from_context().pool_of_exam(exam.began_at);
    let item = |Advice { note, percent_to_gain }: Advice<'_>| {
        view! { <li><LinkToNote slug=note.to_owned() />{format!(": {percent_to_gain} % to gain")}</li> }
    };
    let items = advice(&pool, &exam).into_iter().take(ADVICE_MAX).map(item).collect_view();

    (!items.is_empty()).then(|| {
        view! {
            <h2>"What to practice next"</h2>
            <div class="prose"><p>"Read these notes, and solve the labs that they link to."</p><ol>{items}</ol></div>
        }
    })
}
