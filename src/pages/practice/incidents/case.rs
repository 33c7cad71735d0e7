//! The page of one incident: the reports, the goal, the task bar and the hints.

use super::{
    LEVELS,
    debrief::{Choices, Debrief},
    href,
    link::CaseLink,
    record::date,
};
use crate::base::{
    flow::FlowLink,
    island::Place,
    layout::{Layout, Pane, Purpose},
    route::Route,
    router::Router,
};
use crate::pages::notes::Body;
use crate::pages::practice::{
    controls::Controls,
    hints::{EarlierHints, LatestHint, TypedWords},
    names::CopyableNames,
    panes::{focus_console, keep_layout},
    ticks::Ticks,
};
use crate::views::task_bar::TaskBar;
use leptos::html::{Div, H1};
use leptos::prelude::*;
use lesson::goals;
use lesson::incident::{Incident, Stock};
use page::exercise::Status;
use page::incident::{Case, Event, Stage};
use page::time::seconds_text;
use std::sync::Arc;

#[component]
pub fn CasePage(incident: Incident, stock: Arc<Stock>, title: NodeRef<H1>) -> impl IntoView {
    let router: Router = expect_context();
    let link = CaseLink::new(incident.clone(), &stock);
    let is_open = link.select(|case| case.status() != Status::Closed);
    let is_repairing = link.select(|case| case.stage() == Stage::Repairing);
    let status = link.select(Case::status);
    // The diagram would show the fault, so each incident begins without it.
    keep_layout(incident.ticket.address(), Purpose::Practice, status);
    focus_console(status);

    let ticket = &incident.ticket;
    let (level, faults) = LEVELS[ticket.level()];
    let level = if ticket.is_of_day(date(0)) { "Incident of the day" } else { level };

    view! {
        <header>
            <p class="eyebrow">
                <a href=router.href(&Route::Incidents)>"Incidents"</a>{format!(" · {level} · {faults}")}
            </p>
            <h1 id="incident-title" tabindex="-1" node_ref=title>{incident.application.title.clone()}</h1>
        </header>
        <div class="prose" inner_html=incident.fill(&incident.application.story)></div>
        <section class="incident-reports" aria-labelledby="reports">
            <h2 id="reports">"What you are told"</h2>
            <OutageClock link />
            <div class="prose" inner_html=incident.reports()></div>
        </section>
        <details class="solution runbook" open>
            <summary>"Runbook"</summary>
            <Body html=incident.fill(&incident.system.runbook) class="prose" />
        </details>
        <CaseBar link goal=incident.fill(&incident.system.goal) />
        <Controls
            status
            leave_label=Some("Leave the incident")
            on_start_over=move || link.send(Event::Start)
            on_leave=move || link.send(Event::Leave)
        />
        <Debrief link stock />
        <Show when=move || is_open.get() && is_repairing.get()><Help link /></Show>
        <p class="quiet incident-link">
            "To share this incident, copy the link " <a href=href(router, ticket)>{ticket.to_string()}</a> "."
        </p>
    }
}

/// The length of the outage, which stops at the check that finds the repair.
#[component]
fn OutageClock(link: CaseLink) -> impl IntoView {
    let outage = link.outage_seconds();
    let is_repaired = link.select(Case::is_repaired);
    view! {
        <p class="incident-clock" class:is-over=is_repaired role="timer" hidden=move || outage.get().is_none()>
            {move || if is_repaired.get() { "Your check closed it after " } else { "Open for " }}
            <strong>{move || outage.get().map(|seconds| seconds_text(u64::from(seconds) * 1_000_000))}</strong>
        </p>
    }
}

#[component]
fn Goal(link: CaseLink, html: String) -> impl IntoView {
    let text = NodeRef::<Div>::new();
    let verdict = link.select(|case| case.verdict().cloned());
    let is_reached = move |item| verdict.read().as_ref().is_some_and(|verdict| goals::is_reached(verdict, item));
    view! {
        <section class="goal" aria-labelledby="goal">
            <h2 id="goal">"Goal"</h2>
            <div class="prose" inner_html=html node_ref=text></div>
            {move || text.get().map(|text| view! { <Ticks goal=Place::new(text.into()) is_reached /> })}
        </section>
    }
}

#[component]
fn CaseBar(link: CaseLink, goal: String) -> impl IntoView {
    let stage = link.select(Case::stage);
    let typed =
        TypedWords::new(link.select(Case::hint_offer), move || link.send(Event::Hint), move || link.send(Event::Check));
    let remarks = move || {
        view! {
            <Show when=move || stage.get() == Stage::Repairing>
                <LatestHint
                    ladders=link.peek(|case| case.incident().hint_ladders())
                    hints=link.select(|case| case.hints().clone())
                    typed
                />
            </Show>
        }
    };

    view! {
        <TaskBar bar=link.select(Case::bar) on_press={move |event: Event| link.send(event)} on_line=typed.on_line remarks>
            <Show when=move || matches!(stage.get(), Stage::Repairing | Stage::GivenUp)>
                <Goal link html=goal.clone() />
                <CopyableNames within=".incidents > .prose, .incident-reports, .runbook, .goal" />
            </Show>
            <Show when=move || stage.get() == Stage::Naming><Choices link /></Show>
        </TaskBar>
    }
}

/// The earlier hints, and the last resorts.
#[component]
fn Help(link: CaseLink) -> impl IntoView {
    let layout: Layout = expect_context();
    view! {
        <section class="hints" aria-labelledby="hints">
            <EarlierHints
                ladders=link.peek(|case| case.incident().hint_ladders())
                hints=link.select(|case| case.hints().clone())
            />
        </section>
        <div class="actions incident-help">
            <button
                type="button"
                class="button"
                hidden=move || layout.shows(Pane::Cluster)
                on:click=move |_| layout.reveal(Pane::Cluster)
            >
                "Show the diagram"
            </button>
            <button type="button" class="button" on:click=move |_| link.send(Event::GiveUp)>"Show the solution"</button>
        </div>
    }
}
