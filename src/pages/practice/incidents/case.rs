//! The page of one incident: the reports, the goal, the controls and the hints.

use super::{LEVELS, debrief, href, record::date, watch::Watch};
use crate::base::{
    dom,
    layout::{Covered, Invitation, Layout, Pane, Purpose},
    reactive::{Effect, Memo, RwSignal, live_flag, live_text, live_view, on},
    route::Route,
    router::Router,
};
use crate::link::{
    store::{Entry, Origin},
    world_link::{Phase, WorldLink, seconds_text},
};
use crate::pages::notes::Body;
use crate::views::console::type_on_after_click;
use leptos::prelude::*;
use lesson::goals;
use lesson::incident::{Incident, Stock};
use protocol::Verdict;
use std::sync::Arc;

pub fn view(incident: Incident, stock: Arc<Stock>) -> AnyView {
    let router: Router = expect_context();
    let watch = Watch::start(expect_context(), &incident);
    arrange(watch);
    let (ticket, title) = (incident.ticket.clone(), incident.application.title.clone());
    let (level, faults) = LEVELS[ticket.level()];
    let level = if ticket.is_of_day(date(0)) { "Incident of the day" } else { level };
    let story = incident.fill(&incident.application.story);
    let mut reports: Vec<String> = Vec::new();
    for report in incident.faults.iter().map(|fault| incident.fill(&fault.symptom)) {
        reports.extend((!reports.contains(&report)).then_some(report));
    }
    let (goal, runbook) = (incident.fill(&incident.system.goal), incident.fill(&incident.system.runbook));
    let incident = StoredValue::new(incident);
    let has_given_up = RwSignal::new(false);
    let is_over = Memo::new(move |_| watch.is_repaired() || has_given_up.get());
    let after = move || {
        let has_given_up = has_given_up.get();
        is_over.get().then(|| untrack(|| debrief::view(incident.get_value(), stock.clone(), watch, has_given_up)))
    };
    view! {
        <header>
            <p class="eyebrow"><a href=router.href(&Route::Incidents)>"Incidents"</a>{format!(" · {level} · {faults}")}</p>
            <h1 id="incident-title" tabindex="-1">{title}</h1>
        </header>
        <div class="prose" inner_html=story></div>
        <section class="incident-reports" aria-labelledby="reports">
            <h2 id="reports">"What you are told"</h2>
            {clock(watch)}
            <div class="prose" inner_html=reports.concat()></div>
        </section>
        <section class="goal" aria-labelledby="goal">
            <h2 id="goal">"Goal"</h2>
            {live_view(move || view! { <div class="prose" inner_html=watch.verdict.with(|verdict| ticked(&goal, verdict.as_ref()))></div> }.into_any())}
        </section>
        {controls(incident, watch, has_given_up)}
        {live_view(after)}
        <details class="solution" open><summary>"Runbook"</summary><Body html=runbook class="prose" /></details>
        {live_view(move || (watch.is_active.get() && !is_over.get()).then(|| untrack(|| hints(incident, watch, has_given_up))))}
        <p class="quiet incident-link">"To share this incident, copy the link " <a href=href(router, &ticket)>{ticket.to_string()}</a> "."</p>
    }
    .into_any()
}

/// The length of the outage, which stops at the check that finds the repair.
fn clock(watch: Watch) -> AnyView {
    let time =
        move || watch.outage.get().map(|seconds| seconds_text(u64::from(seconds) * 1_000_000)).unwrap_or_default();
    view! {
        <p class="incident-clock" class:is-over=live_flag(move || watch.is_repaired()) role="timer" hidden=live_flag(move || watch.outage.get().is_none())>
            {live_text(move || if watch.is_repaired() { "Outage ended after " } else { "Outage " })}
            <strong>{live_text(time)}</strong>
        </p>
    }
    .into_any()
}

/// Hides the diagram while you work, because it would show the fault.
fn arrange(watch: Watch) {
    let Layout { purpose, .. } = expect_context();
    let change = move |from, to| {
        if purpose.get_untracked() == from {
            purpose.set(to);
        }
    };
    Effect::new(move |_| {
        if watch.is_active.get() {
            change(Purpose::Read, Purpose::Practice);
        }
    });
    on_cleanup(move || change(Purpose::Practice, Purpose::Read));
}

/// The list of the goal, with a mark on each item that is reached.
fn ticked(goal: &str, verdict: Option<&Verdict>) -> String {
    let missing = verdict.map(|verdict| goals::read(&verdict.says).1).unwrap_or_default();
    let all = verdict.is_some_and(|verdict| verdict.reached);
    let start = |item: usize| match item {
        0 => "",
        _ if all || !missing.is_empty() && !missing.contains(&item) => {
            "<li><span class=\"tick\" role=\"img\" aria-label=\"Reached\">✓</span>"
        }
        _ => "<li>",
    };
    goal.split("<li>").enumerate().flat_map(|(item, text)| [start(item), text]).collect()
}

/// The class and the text of the line with the state of the cluster.
fn status(watch: Watch) -> (&'static str, String) {
    let plain = |text: &str| ("lab-controls-state", text.to_owned());
    match (watch.world.phase.get(), watch.verdict.get()) {
        _ if !watch.is_active.get() => plain("The incident has its own cluster. Yours comes back when you leave."),
        (Phase::Failed { .. }, _) => plain("The cluster is not running."),
        _ if watch.is_checking() => plain("Checking…"),
        (_, None) => plain("The incident's cluster is being prepared…"),
        (_, Some(verdict)) if verdict.reached => ("verdict right", verdict.says),
        (_, Some(verdict)) => ("verdict wrong", goals::read(&verdict.says).0.to_owned()),
    }
}

fn controls(incident: StoredValue<Incident>, watch: Watch, has_given_up: RwSignal<bool>) -> AnyView {
    let Watch { world, is_active, is_ready, .. } = watch;
    // Disabling a button would lose the focus.
    let is_busy =
        move || is_active.get() && matches!(world.phase.get(), Phase::Waiting | Phase::Loading | Phase::Replaying(_));
    let start = move || {
        if untrack(is_busy) {
            return;
        }
        let (ticket, lab) = incident.with_value(|incident| (incident.ticket.clone(), incident.world()));
        has_given_up.set(false);
        world.start_lab(lab, Entry::new(ticket.address(), format!("Incident {ticket}"), Origin::Lab));
        type_on_after_click();
    };
    let layout: Layout = expect_context();
    Effect::new(move |_| {
        let text =
            "You are on call. This incident has its own cluster, and yours comes back when you leave.".to_owned();
        let accept = Arc::new(start);
        layout.invite((!is_active.get()).then_some(Invitation { text, covers: Covered::ViewsAndConsole, accept }));
    });
    let button = move |label: &'static str, class: &'static str, act: fn(Watch)| {
        let act = move |_| {
            if is_ready.get_untracked() {
                act(watch);
            }
        };
        view! {
            <button type="button" class=class hidden=live_flag(move || !is_active.get()) aria-disabled=live_text(move || (!is_ready.get()).to_string()) on:click=on(act)>
                {label}
            </button>
        }
    };
    view! {
        <section class="lab-controls" class:is-waiting=live_flag(move || !is_active.get()) aria-label="Your work">
            <p role="status" class=live_text(move || status(watch).0)>{live_text(move || status(watch).1)}</p>
            <div class="actions">
                {button("Check", "button primary", Watch::check)}
                <button
                    type="button"
                    class=live_text(move || if is_active.get() { "button" } else { "button primary" })
                    aria-disabled=live_text(move || is_busy().to_string())
                    on:click=on(move |_| start())
                >
                    {live_text(move || if is_active.get() { "Start over" } else { "Take the incident" })}
                </button>
                {button("Leave the incident", "button", |watch| watch.world.leave_lab())}
            </div>
        </section>
    }
    .into_any()
}

/// The hints and questions begin with the deepest fault, which may hide the others.
fn hints(incident: StoredValue<Incident>, watch: Watch, has_given_up: RwSignal<bool>) -> AnyView {
    let (layout, world): (Layout, WorldLink) = (expect_context(), watch.world);
    let incident = incident.get_value();
    let faults = || incident.faults.iter().rev();
    let items = incident.fill(&faults().map(|fault| fault.hints.as_str()).collect::<String>());
    let html = format!(
        "<section class=\"hints\" aria-labelledby=\"hints\"><h2 id=\"hints\">Hints</h2><ol class=\"prose\">{items}</ol></section>"
    );
    let mut questions = faults().map(|fault| incident.question(fault)).collect::<Vec<_>>().into_iter().cycle();
    let ask = move |_| {
        layout.reveal_result();
        world.run(questions.next().unwrap_or_default());
    };
    let give_up = move |_| {
        watch.ask_for_postmortem();
        has_given_up.set(true);
        dom::on_next_frame(|_| dom::focus("debrief"));
    };
    view! {
        <Body html=html class="lab-part" />
        <div class="actions incident-help">
            <button type="button" class="button" on:click=on(move |_| layout.reveal(Pane::Cluster))>"Show the diagram"</button>
            <button type="button" class="button" on:click=on(ask)>"Ask Why?"</button>
            <button type="button" class="button" on:click=on(give_up)>"Show the solution"</button>
        </div>
    }
    .into_any()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_items_that_a_check_has_passed_get_a_mark() {
        let marks = |says: &str| {
            let html = ticked("<ul><li>a</li><li>b</li></ul>", Some(&Verdict { reached: false, says: says.into() }));
            ["✓</span>a", "✓</span>b"].map(|mark| html.contains(mark))
        };
        assert_eq!(marks("No page.\nGoals not reached: 1"), [false, true]);
        assert_eq!(marks("The check did not finish."), [false, false]);
    }
}
