//! After an incident: you name the cause, and then see the explanation, the chain of causes and a short repair.

use super::record::{Record, date};
use super::{href, watch::Watch};
use crate::base::{
    dom,
    reactive::{RwSignal, each, live_text, live_view, on},
    route::Route,
    router::Router,
};
use crate::link::{
    catalog::Catalog,
    store::{Origin, kinds::incidents::Outcome},
};
use crate::pages::{learning::count, notes::Body};
use leptos::prelude::*;
use lesson::html::escape;
use lesson::incident::{Fault, Incident, Stock, Ticket};
use protocol::{Cause, Input, Postmortem, SideEffect};
use std::sync::Arc;

pub fn view(incident: Incident, stock: Arc<Stock>, watch: Watch, has_given_up: bool) -> AnyView {
    if has_given_up {
        note(&incident, watch, None);
        return report(&incident, &stock, watch, "The solution", String::new());
    }
    let (chosen, is_named) = (RwSignal::new(Vec::new()), RwSignal::new(false));
    let shown = move || {
        if !is_named.get() {
            return untrack(|| question(&incident, chosen, is_named));
        }
        let choices = incident.choices.iter().enumerate();
        let (right, wrong): (Vec<_>, Vec<_>) =
            choices.filter(|(at, _)| chosen.get_untracked().contains(at)).partition(|(_, (_, is_right))| *is_right);
        let mut words = format!("You named {} of {} correctly.", right.len(), incident.faults.len());
        words.extend(wrong.iter().map(|(_, (title, _))| format!(" Not a cause: “{title}”.")));
        let is_resolved = wrong.is_empty() && right.len() == incident.faults.len();
        note(&incident, watch, Some(right.len()));
        let title = if is_resolved { "Resolved" } else { "Repaired, but the cause was different" };
        untrack(|| report(&incident, &stock, watch, title, if is_resolved { String::new() } else { words }))
    };
    live_view(shown).into_any()
}

/// The commands that you have typed.
fn typed(watch: Watch) -> Vec<String> {
    let typed = watch.world.inputs().into_iter().filter_map(|logged| match logged.input {
        Input::Submit { text, .. } => Some(text).filter(|text| !text.trim().is_empty()),
        _ => None,
    });
    typed.collect()
}

/// Stores the outcome, unless the session is from a link, which may contain the repair.
fn note(incident: &Incident, watch: Watch, named: Option<usize>) {
    if watch.world.entry().origin != Origin::Opened {
        // You can ask for the solution before the clock has started.
        let (ticket, seconds) = (incident.ticket.clone(), watch.outage.get_untracked().unwrap_or(0));
        let faults = incident.faults.iter().map(|fault| fault.slug.clone()).collect();
        Record::note(&Outcome { ticket, seconds, commands: typed(watch).len(), named, faults });
    }
}

fn question(incident: &Incident, chosen: RwSignal<Vec<usize>>, is_named: RwSignal<bool>) -> AnyView {
    let count = incident.faults.len();
    let choice = |(at, (title, _)): (usize, &(String, bool))| {
        let choose = move |event| {
            chosen.update(|chosen| {
                chosen.retain(|other| count > 1 && *other != at);
                chosen.extend(event_target_checked(&event).then_some(at));
            });
        };
        let kind = if count == 1 { "radio" } else { "checkbox" };
        view! { <label><input type=kind name="cause" on:change=on(choose) /><span>{title.clone()}</span></label> }
    };
    let ask = if count == 1 { "What was the cause?".to_owned() } else { format!("What were the {count} causes?") };
    let lacks = RwSignal::new(false);
    let name = move |_| {
        if chosen.with_untracked(Vec::len) != count {
            return lacks.set(true);
        }
        is_named.set(true);
        dom::on_next_frame(|_| dom::focus("debrief"));
    };
    view! {
        <fieldset class="incident-question">
            <legend>{ask}</legend>
            {each(incident.choices.iter().enumerate().map(choice))}
            <div class="actions"><button type="button" class="button primary" on:click=on(name)>"Name the cause"</button></div>
            <p role="status">{live_text(move || if lacks.get() { format!("Select exactly {count}.") } else { String::new() })}</p>
        </fieldset>
    }
    .into_any()
}

fn report(incident: &Incident, stock: &Stock, watch: Watch, title: &'static str, words: String) -> AnyView {
    let (router, catalog): (Router, Catalog) = (expect_context(), expect_context());
    let fault = |fault: &Fault| {
        let note = catalog.title(&fault.note).unwrap_or_else(|| fault.note.clone());
        view! {
            <h4>{incident.fill(&fault.title)}</h4>
            <div class="prose" inner_html=incident.fill(&fault.explanation)></div>
            <p class="quiet">"Read more: " <a href=router.href(&Route::Note(fault.note.clone()))>{note}</a></p>
        }
    };
    let harmless: String = incident.distractions.iter().map(|one| incident.fill(&one.explanation)).collect();
    let (record, ticket) = (Record::read(), &incident.ticket);
    let next = record.next(stock, ticket.level(), ticket.area);
    let yours = match typed(watch).as_slice() {
        [] => "<p class=\"quiet\">You have not typed any.</p>".to_owned(),
        typed => format!("<pre tabindex=\"0\"><code>{}</code></pre>", escape(&typed.join("\n"))),
    };
    let repair: Vec<String> = incident.faults.iter().rev().map(|fault| incident.fill(&fault.solution)).collect();
    let repair = format!("<figure class=\"typed\"><pre><code>{}</code></pre></figure>", escape(&repair.join("\n")));
    view! {
        <section class="incident-debrief" aria-labelledby="debrief">
            <h2 id="debrief" tabindex="-1">{title}</h2>
            {(!words.is_empty()).then(|| view! { <p>{words}</p> })}
            {result(&record, ticket, router)}
            <h3>"What was wrong"</h3>
            {each(incident.faults.iter().map(fault))}
            {(!harmless.is_empty()).then(|| view! { <h3>"What did not matter"</h3><div class="prose" inner_html=harmless></div> })}
            {live_view(move || watch.postmortem.get().map(postmortem))}
            <div class="incident-paths">
                <div><h3>"Your commands"</h3><div inner_html=yours></div></div>
                <div class="solution"><h3>"A short repair"</h3><Body html=repair class="lab-part" /></div>
            </div>
            <div class="actions">
                {next.map(|next| view! { <a class="button primary" href=href(router, &next)>"Next incident"</a> })}
            </div>
        </section>
    }
    .into_any()
}

/// The line to share, with a button that copies it.
fn result(record: &Record, ticket: &Ticket, router: Router) -> Option<AnyView> {
    let (result, link, day) = (record.result(ticket)?, router.with_fragment("", &ticket.to_string()), ticket.seed);
    // You may have begun before midnight.
    let line = if ticket.is_of_day(date(0)) || ticket.is_of_day(date(1)) {
        let (year, month, streak) = (day / 10_000, day / 100 % 100, count(record.streak(date), "day"));
        format!("Kubarium incident of {year}-{month:02}-{:02}: {result} Streak: {streak}. {link}", day % 100)
    } else {
        format!("Kubarium incident: {result} {link}")
    };
    let html = format!(
        "<code>{}</code><button type=\"button\" class=\"button copy-button\" aria-live=\"polite\">Copy</button>",
        escape(&line)
    );
    Some(view! { <Body html=html class="incident-result" /> }.into_any())
}

fn postmortem(Postmortem { causes, side_effects, .. }: Postmortem) -> AnyView {
    let item = |text: String, command: Option<String>| {
        view! { <li>{text}{command.map(|command| view! { <code>{command}</code> })}</li> }
    };
    let chain = |Cause { why, .. }| {
        view! { <h4>{why.question}</h4><ol>{each(why.steps.into_iter().map(|step| item(step.text, step.command)))}</ol> }
    };
    let effect = |SideEffect { finding, is_reckless }| {
        item(finding.text + if is_reckless { " That is reckless." } else { "" }, finding.command)
    };
    let effects = match side_effects.is_empty() {
        true => view! { <p class="quiet">"Kubarium has found nothing."</p> }.into_any(),
        false => view! { <ul>{each(side_effects.into_iter().map(effect))}</ul> }.into_any(),
    };
    view! {
        <h3>"The chain of causes"</h3>
        {each(causes.into_iter().map(chain))}
        <h3>"What you opened or removed"</h3>
        {effects}
    }
    .into_any()
}
