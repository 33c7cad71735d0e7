//! The page of one incident: the reports, the goal, the controls and the hints.

use super::{LEVELS, debrief, href, link::CaseLink, record::date};
use crate::base::{
    layout::{Invitation, Layout, Pane, Purpose},
    route::Route,
    router::Router,
};
use crate::link::world_link::seconds_text;
use crate::pages::notes::Body;
use crate::pages::practice::{
    hints::{self, HintsView},
    ticks,
};
use leptos::prelude::*;
use lesson::goals;
use lesson::incident::{Incident, Stock};
use page::exercise::Status;
use page::incident::{Case, Event, Stage};
use std::sync::Arc;

pub fn view(incident: Incident, stock: Arc<Stock>) -> AnyView {
    let router: Router = expect_context();
    let link = CaseLink::new(incident.clone(), &stock);
    let is_open = link.select(|case| case.status() != Status::Closed);
    arrange(is_open);

    let (ticket, title) = (incident.ticket.clone(), incident.application.title.clone());
    let (level, faults) = LEVELS[ticket.level()];
    let level = if ticket.is_of_day(date(0)) { "Incident of the day" } else { level };
    let story = incident.fill(&incident.application.story);
    let mut reports: Vec<String> = Vec::new();
    for report in incident.faults.iter().map(|fault| incident.fill(&fault.symptom)) {
        reports.extend((!reports.contains(&report)).then_some(report));
    }
    let (goal, runbook) = (incident.fill(&incident.system.goal), incident.fill(&incident.system.runbook));

    let marks = link.select(|case| case.verdict().map(|verdict| goals::marks(verdict, ticks::items().len())));
    Effect::new(move |_| ticks::draw(&marks.get().unwrap_or_default()));

    let hint_section = incident.hint_section();
    let stage = link.select(Case::stage);
    let after = move || {
        let stage = stage.get();
        untrack(|| debrief::view(&incident, &stock, link, stage))
    };
    view! {
        <header>
            <p class="eyebrow"><a href=router.href(&Route::Incidents)>"Incidents"</a>{format!(" · {level} · {faults}")}</p>
            <h1 id="incident-title" tabindex="-1">{title}</h1>
        </header>
        <div class="prose" inner_html=story></div>
        <section class="incident-reports" aria-labelledby="reports">
            <h2 id="reports">"What you are told"</h2>
            {clock(link)}
            <div class="prose" inner_html=reports.concat()></div>
        </section>
        <section class="goal" aria-labelledby="goal">
            <h2 id="goal">"Goal"</h2>
            <div class="prose" inner_html=goal></div>
        </section>
        {controls(link)}
        {after}
        <details class="solution" open><summary>"Runbook"</summary><Body html=runbook class="prose" /></details>
        {move || (is_open.get() && stage.get() == Stage::Repairing).then(|| untrack(|| help(hint_section.clone(), link)))}
        <p class="quiet incident-link">"To share this incident, copy the link " <a href=href(router, &ticket)>{ticket.to_string()}</a> "."</p>
    }
    .into_any()
}

/// The length of the outage, which stops at the check that finds the repair.
fn clock(link: CaseLink) -> AnyView {
    let outage = link.outage_seconds();
    let is_repaired = link.select(Case::is_repaired);
    let time = move || outage.get().map(|seconds| seconds_text(u64::from(seconds) * 1_000_000)).unwrap_or_default();
    view! {
        <p class="incident-clock" class:is-over=move || is_repaired.get() role="timer" hidden=move || outage.get().is_none()>
            {move || if is_repaired.get() { "Outage ended after " } else { "Outage " }}
            <strong>{time}</strong>
        </p>
    }
    .into_any()
}

/// Hides the diagram while you work, because it would show the fault.
fn arrange(is_open: Memo<bool>) {
    let Layout { purpose, .. } = expect_context();
    let change = move |from, to| {
        if purpose.get_untracked() == from {
            purpose.set(to);
        }
    };
    Effect::new(move |_| {
        if is_open.get() {
            change(Purpose::Read, Purpose::Practice);
        }
    });
    on_cleanup(move || change(Purpose::Practice, Purpose::Read));
}

/// The class and the text of the line with the state of the cluster.
fn status_line(case: &Case) -> (&'static str, String) {
    let plain = |text: &str| ("lab-controls-state", text.to_owned());
    match (case.status(), case.verdict()) {
        (Status::Closed, _) => plain("The incident has its own cluster. Yours comes back when you leave."),
        (Status::Failed, _) => plain("The cluster is not running."),
        _ if case.is_checking() => plain("Checking…"),
        (_, None) => plain("The incident's cluster is being prepared…"),
        (_, Some(verdict)) if verdict.reached => ("verdict right", verdict.says.clone()),
        (_, Some(verdict)) => ("verdict wrong", goals::read(&verdict.says).0.to_owned()),
    }
}

fn controls(link: CaseLink) -> AnyView {
    let layout: Layout = expect_context();
    let status = link.select(Case::status);
    let line = link.select(status_line);

    let is_closed = move || status.get() == Status::Closed;
    Effect::new(move |_| {
        let text =
            "You are on call. This incident has its own cluster, and yours comes back when you leave.".to_owned();
        let accept = Arc::new(move || link.send(Event::Start));
        layout.invite(is_closed().then_some(Invitation { text, accept }));
    });

    // Disabling a button would lose the focus.
    view! {
        <section class="lab-controls" class:is-waiting=is_closed aria-label="Your work">
            <p role="status" class=move || line.get().0>{move || line.get().1}</p>
            <div class="actions">
                <button
                    type="button"
                    class="button primary"
                    hidden=is_closed
                    aria-disabled=move || (status.get() != Status::Ready).to_string()
                    on:click=move |_| link.send(Event::Check)
                >
                    "Check"
                </button>
                <button
                    type="button"
                    class=move || if is_closed() { "button primary" } else { "button" }
                    aria-disabled=move || (status.get() == Status::Preparing).to_string()
                    on:click=move |_| link.send(Event::Start)
                >
                    {move || if is_closed() { "Take the incident" } else { "Start over" }}
                </button>
                <button type="button" class="button" hidden=is_closed on:click=move |_| link.send(Event::Leave)>
                    "Leave the incident"
                </button>
            </div>
        </section>
    }
    .into_any()
}

fn help(hint_section: String, link: CaseLink) -> AnyView {
    let layout: Layout = expect_context();
    let state = link.select(|case| HintsView {
        shown: case.hints().shown(),
        offer: case.hint_offer(),
        can_ask_why: case.status() == Status::Ready,
    });
    hints::draw(state, move || link.send(Event::Hint), move || link.send(Event::Why));

    view! {
        <Body html=hint_section class="lab-part" />
        <div class="actions incident-help">
            <button type="button" class="button" on:click=move |_| layout.reveal(Pane::Cluster)>"Show the diagram"</button>
            <button type="button" class="button" on:click=move |_| link.send(Event::GiveUp)>"Show the solution"</button>
        </div>
    }
    .into_any()
}
