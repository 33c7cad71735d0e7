//! The page while an exam is being scored.

use super::link::DeskLink;
use crate::base::flow::FlowLink;
use crate::pages::questions::{PictureQuestion, TrialAnswer};
use leptos::{context::Provider, prelude::*};
use page::exam::{Desk, Event, HandedIn, Scorer};

#[component]
pub fn Scoring() -> impl IntoView {
    let link = DeskLink::from_context();
    let scorer = link.select(Desk::scorer);
    let progress = link.select(|desk| desk.unscored().map_or((0, 1), |(exam, at)| (at, exam.sheets.len())));
    let is_single = link.peek(Desk::is_timed_restore);
    let title = match link.series().is_trial() {
        true => "Your trial is being checked",
        false if is_single => "Your restore is being checked",
        false => "Your exam is being scored",
    };
    let clusters = if is_single { "The cluster" } else { "Each cluster" };
    let score_here = move |_| link.send(Event::ScoreHere);

    let handed_in = link.select(Desk::handed_in);
    let can_skip = move || scorer.get() == Scorer::Interrupted || handed_in.read().is_some();
    let judge = move |HandedIn { at, question, seed, draft }: HandedIn| {
        let on_answer = Callback::new(move |mistakes: Vec<String>| link.send(Event::Answered { at, mistakes }));
        view! {
            <Provider value=TrialAnswer::HandedIn(draft)>
                <PictureQuestion name=question seed on_answer is_trial=true />
            </Provider>
        }
    };

    view! {
        <h1 class="exam-scoring">{title}</h1>
        <p class="summary">{clusters}" runs on for a minute of its time, and is then checked as you left it."</p>
        <div class="exam-meter" hidden=is_single aria-hidden="true">
            <span style:width=move || progress.with(|(at, count)| format!("{}%", at * 100 / count))></span>
        </div>
        <p role="status" hidden=is_single>{move || progress.with(|(at, count)| format!("Task {} of {count}", at + 1))}</p>
        <div class="actions" hidden=move || !matches!(scorer.get(), Scorer::Nobody | Scorer::Interrupted)>
            <button type="button" class="button primary" on:click=score_here>"Continue scoring"</button>
        </div>
        {move || handed_in.get().map(judge)}
        <div class="actions" hidden=move || !can_skip()>
            <button type="button" class="button" on:click=move |_| link.send(Event::SkipTask)>
                "Count this task as missed"
            </button>
        </div>
        <p hidden=move || scorer.get() != Scorer::OtherTab>
            "Another tab is scoring it. "
            <button type="button" class="button" on:click=score_here>"Score it here"</button>
        </p>
    }
}
