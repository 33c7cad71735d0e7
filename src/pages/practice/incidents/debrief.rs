//! After an incident: you name the cause, and then see the explanation, the chain of causes and a short repair.

use super::record::share_line;
use super::{href, link::CaseLink};
use crate::base::{clipboard, dom, flow::FlowLink, router::Router};
use crate::link::store;
use crate::pages::practice::{findings::FindingItem, titles::LinkToNote};
use crate::pages::{learning::NextUp, notes::Body};
use crate::views::hooks::after;
use leptos::either::Either;
use leptos::{prelude::*, task::spawn_local};
use lesson::incident::{Fault, Incident, Stock};
use lesson::{Move, html};
use page::incident::{Case, Event, Record, Stage};
use protocol::{Cause, Postmortem, SideEffect};
use std::sync::Arc;

/// How long the button shows whether it has copied, in milliseconds.
const COPY_RESULT_SHOWN: u64 = 2_000;

/// Empty until the learner has named the causes, or gives up.
#[component]
pub fn Debrief(link: CaseLink, stock: Arc<Stock>) -> impl IntoView {
    let stage = link.select(Case::stage);
    let fault_count = link.peek(|case| case.incident().faults.len());

    move || {
        let (title, remark) = match stage.get() {
            Stage::Repairing | Stage::Naming => return None,
            Stage::GivenUp => ("The solution", None),
            Stage::Named { wrong, .. } if wrong.is_empty() => ("Resolved", None),
            Stage::Named { right, wrong } => {
                let mut text = format!("You named {right} of {fault_count} correctly.");
                text.extend(wrong.iter().map(|title| format!(" Not a cause: “{title}”.")));
                ("Repaired, but the cause was different", Some(text))
            }
        };
        Some(view! { <Report link stock=stock.clone() title remark /> })
    }
}

/// The possible causes, in the task bar.
#[component]
pub fn Choices(link: CaseLink) -> impl IntoView {
    let Incident { faults, choices, .. } = link.incident();
    let kind = if faults.len() == 1 { "radio" } else { "checkbox" };

    let choice = |(choice, (title, _)): (usize, (String, bool))| {
        let choose = move |event| link.send(Event::Select { choice, is_selected: event_target_checked(&event) });
        view! { <label><input type=kind name="cause" on:change=choose /><span>{title}</span></label> }
    };
    view! {
        <div class="incident-choices" role="group" aria-label="Possible causes">
            {choices.into_iter().enumerate().map(choice).collect_view()}
        </div>
    }
}

#[component]
fn Report(link: CaseLink, stock: Arc<Stock>, title: &'static str, remark: Option<String>) -> impl IntoView {
    let router: Router = expect_context();
    let incident = link.incident();
    let ticket = &incident.ticket;
    let record = Record::read(store::get());
    let shared = share_line(&record, ticket, &router.with_fragment("", &ticket.to_string()));
    let next = record.next(&stock, ticket.level(), ticket.area, dom::random_seed());

    let fault = |fault: &Fault| {
        view! {
            <h4>{incident.fill(&fault.title)}</h4>
            <div class="prose" inner_html=incident.fill(&fault.explanation)></div>
            <p class="quiet">"Read more: " <LinkToNote slug=fault.note.clone() /></p>
        }
    };
    let faults = incident.faults.iter().map(fault).collect_view();
    let harmless: String = incident.distractions.iter().map(|one| incident.fill(&one.explanation)).collect();
    let repair: Vec<String> = incident.deepest_first().map(|fault| incident.fill(&fault.solution)).collect();

    view! {
        <section class="incident-debrief" aria-labelledby="debrief">
            <h2 id="debrief" tabindex="-1" node_ref=link.report_title>{title}</h2>
            {remark.map(|remark| view! { <p>{remark}</p> })}
            {shared.map(|line| view! { <SharedResult line /> })}
            <h3>"What was wrong"</h3>
            {faults}
            {(!harmless.is_empty()).then(|| view! {
                <h3>"What did not matter"</h3>
                <div class="prose" inner_html=harmless></div>
            })}
            {move || link.postmortem.get().map(|postmortem| view! { <Causes postmortem /> })}
            <div class="incident-paths">
                <div><h3>"Your commands"</h3><TypedCommands typed=link.typed_commands() /></div>
                <div class="solution">
                    <h3>"A short repair"</h3>
                    <Body html=html::solution(&[Move::Commands(repair.join("\n"))]) class="lab-part" />
                </div>
            </div>
            <NextUp />
            <div class="actions">
                {next.map(|next| view! { <a class="button primary" href=href(router, &next)>"Next incident"</a> })}
            </div>
        </section>
    }
}

#[component]
fn TypedCommands(typed: String) -> impl IntoView {
    if typed.is_empty() {
        Either::Left(view! { <p class="quiet">"You have not typed any."</p> })
    } else {
        Either::Right(view! { <pre tabindex="0"><code>{typed}</code></pre> })
    }
}

/// The line to share, with a button that copies it.
#[component]
fn SharedResult(line: String) -> impl IntoView {
    let result = RwSignal::new(None);
    Effect::new(move || {
        if result.read().is_some() {
            after(COPY_RESULT_SHOWN, move || result.set(None));
        }
    });

    let copied = line.clone();
    let copy = move |_| {
        let copying = clipboard::copy(&copied);
        spawn_local(async move { _ = result.try_set(Some(if copying.await { "Copied" } else { "Not allowed" })) });
    };
    view! {
        <div class="incident-result">
            <code translate="no">{line}</code>
            <button type="button" class="button copy-button" aria-live="polite" on:click=copy>
                {move || result.get().unwrap_or("Copy")}
            </button>
        </div>
    }
}

/// What the world has found out about the faults, and about the side effects of the repair.
#[component]
fn Causes(postmortem: Postmortem) -> impl IntoView {
    let chain = |Cause { why, .. }| {
        let steps = why.steps.into_iter().map(|step| view! { <FindingItem text=step.text command=step.command /> });
        view! { <h4>{why.question}</h4><ol>{steps.collect_view()}</ol> }
    };
    let side_effect = |SideEffect { finding, is_reckless }| {
        let text = finding.text + if is_reckless { " That is reckless." } else { "" };
        view! { <FindingItem text command=finding.command /> }
    };
    let side_effects = if postmortem.side_effects.is_empty() {
        Either::Left(view! { <p class="quiet">"Kubarium has found nothing."</p> })
    } else {
        Either::Right(view! { <ul>{postmortem.side_effects.into_iter().map(side_effect).collect_view()}</ul> })
    };

    view! {
        <h3>"The chain of causes"</h3>
        {postmortem.causes.into_iter().map(chain).collect_view()}
        <h3>"What you opened or removed"</h3>
        {side_effects}
    }
}
