//! Shows how far the learner has come: in a round, from day to day, and with a tool.

use super::link::RoundLink;
use crate::base::{dom, flow::FlowLink};
use crate::link::store::{self, kinds::drills::Record};
use leptos::prelude::*;
use lesson::drill::Drills;
use page::drills::{Round, ToolProgress, Turn};
use std::sync::Arc;

/// For each turn, its state for the styles, and whether it is the current one.
fn dots(round: &Round) -> Vec<(&'static str, bool)> {
    let dot = |(position, turn): (usize, &Turn)| {
        let state = match turn.grade {
            Some(_) if turn.is_missed() => "missed",
            Some(_) => "known",
            None if position < round.position() => "shown",
            None => "new",
        };
        (state, position == round.position())
    };
    round.turns().iter().enumerate().map(dot).collect()
}

/// A dot for each turn of the round.
#[component]
pub fn Dots(link: RoundLink) -> impl IntoView {
    let dots = link.select(dots);
    let label = link.select(|round| match round.current() {
        Some(_) => format!("Drill {} of {}", round.position() + 1, round.turns().len()),
        None => "The round is over".to_owned(),
    });

    let dot =
        |(state, is_current): (&'static str, bool)| view! { <i class:is-current=is_current data-state=state></i> };
    view! {
        <p class="drill-dots" role="img" aria-label=label>{move || dots.get().into_iter().map(dot).collect_view()}</p>
    }
}

/// The last seven days, and how many in a row had a drill.
#[component]
pub fn Streak() -> impl IntoView {
    let record = Record::read(store::get());
    let today = dom::today();
    let words = match record.streak(today) {
        0 => return None,
        1 => "Day 1 of your streak".to_owned(),
        days => format!("{days} days in a row"),
    };

    let day = |day| view! { <i data-state=if record.has_day(day) { "known" } else { "new" }></i> };
    let days = (today.saturating_sub(6)..=today).map(day).collect_view();
    Some(view! { <p class="drill-streak">{days}<span>{words}</span></p> })
}

/// How many of a tool's everyday commands the learner knows.
#[component]
pub fn CoreBar(drills: Arc<Drills>, tool: &'static str) -> impl IntoView {
    let entries = drills.entries();
    let progress = ToolProgress::new(tool, &entries, &Record::with_notes(store::get(), &entries), dom::today());
    view! {
        <p class="track-progress">
            <progress max=progress.core value=progress.core_known aria-hidden="true"></progress>
            <span>{format!("{} of {tool}", progress.summary())}</span>
        </p>
    }
}
