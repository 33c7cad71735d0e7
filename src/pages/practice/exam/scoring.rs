//! The page while an exam is being scored.

use super::link::DeskLink;
use crate::base::flow::FlowLink;
use leptos::prelude::*;
use page::exam::{Desk, Event, Scorer};

#[component]
pub fn Scoring() -> impl IntoView {
    let link = DeskLink::from_context();
    let scorer = link.select(Desk::scorer);
    let progress = link.select(|desk| desk.unscored().map_or((0, 1), |(exam, at)| (at, exam.sheets.len())));
    let title = if link.series().is_trial() { "Your trial is being checked" } else { "Your exam is being scored" };
    let score_here = move |_| link.send(Event::ScoreHere);

    view! {
        <h1 class="exam-scoring">{title}</h1>
        <p class="summary">"Each cluster runs on for a minute of its time, and is then checked as you left it."</p>
        <div class="exam-meter" aria-hidden="true">
            <span style:width=move || progress.with(|(at, count)| format!("{}%", at * 100 / count))></span>
        </div>
        <p role="status">{move || progress.with(|(at, count)| format!("Task {} of {count}", at + 1))}</p>
        <div class="actions" hidden=move || !matches!(scorer.get(), Scorer::Nobody | Scorer::Interrupted)>
            <button type="button" class="button primary" on:click=score_here>"Continue scoring"</button>
            <button
                type="button"
                class="button"
                hidden=move || scorer.get() != Scorer::Interrupted
                on:click=move |_| link.send(Event::SkipTask)
            >
                "Count this task as missed"
            </button>
        </div>
        <p hidden=move || scorer.get() != Scorer::OtherTab>
            "Another tab is scoring it. "
            <button type="button" class="button" on:click=score_here>"Score it here"</button>
        </p>
    }
}
