//! After an incident: you name the cause, and then see the explanation, the chain of causes and a short repair.

use super::record::{date, result_text};
use super::{href, link::CaseLink};
use crate::base::{dom, route::Route, router::Router};
use crate::link::{catalog::Catalog, store};
use crate::pages::{learning::count, notes::Body};
use leptos::prelude::*;
use lesson::html::escape;
use lesson::incident::{Fault, Incident, Stock, Ticket};
use page::incident::{Case, Event, Record, Stage};
use protocol::{Cause, Postmortem, SideEffect};

pub fn view(incident: &Incident, stock: &Stock, link: CaseLink, stage: Stage) -> AnyView {
    match stage {
        Stage::Repairing => ().into_any(),
        Stage::Naming => question(incident, link),
        Stage::GivenUp => report(incident, stock, link, "The solution", String::new()),
        Stage::Named { wrong, .. } if wrong.is_empty() => report(incident, stock, link, "Resolved", String::new()),
        Stage::Named { right, wrong } => {
            let mut text = format!("You named {right} of {} correctly.", incident.faults.len());
            text.extend(wrong.iter().map(|title| format!(" Not a cause: “{title}”.")));
            report(incident, stock, link, "Repaired, but the cause was different", text)
        }
    }
}

fn question(incident: &Incident, link: CaseLink) -> AnyView {
    let count = incident.faults.len();
    let choice = |(choice, (title, _)): (usize, &(String, bool))| {
        let choose = move |event| link.send(Event::Select { choice, is_selected: event_target_checked(&event) });
        let kind = if count == 1 { "radio" } else { "checkbox" };
        view! { <label><input type=kind name="cause" on:change=choose /><span>{title.clone()}</span></label> }
    };
    let ask = if count == 1 { "What was the cause?".to_owned() } else { format!("What were the {count} causes?") };
    let has_wrong_count = link.select(Case::has_wrong_count);
    let name = move |_| link.send(Event::NameCauses);
    view! {
        <fieldset class="incident-question">
            <legend>{ask}</legend>
            {incident.choices.iter().enumerate().map(choice).collect_view()}
            <div class="actions"><button type="button" class="button primary" on:click=name>"Name the cause"</button></div>
            <p role="status">{move || if has_wrong_count.get() { format!("Select exactly {count}.") } else { String::new() }}</p>
        </fieldset>
    }
    .into_any()
}

fn report(incident: &Incident, stock: &Stock, link: CaseLink, title: &'static str, words: String) -> AnyView {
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
    let (record, ticket) = (Record::read(store::get()), &incident.ticket);
    let next = record.next(stock, ticket.level(), ticket.area, dom::random_seed());
    let yours = match link.typed_commands().as_str() {
        "" => "<p class=\"quiet\">You have not typed any.</p>".to_owned(),
        typed => format!("<pre tabindex=\"0\"><code>{}</code></pre>", escape(typed)),
    };
    let repair: Vec<String> = incident.deepest_first().map(|fault| incident.fill(&fault.solution)).collect();
    let repair = format!("<figure class=\"typed\"><pre><code>{}</code></pre></figure>", escape(&repair.join("\n")));
    view! {
        <section class="incident-debrief" aria-labelledby="debrief">
            <h2 id="debrief" tabindex="-1">{title}</h2>
            {(!words.is_empty()).then(|| view! { <p>{words}</p> })}
            {result(&record, ticket, router)}
            <h3>"What was wrong"</h3>
            {incident.faults.iter().map(fault).collect_view()}
            {(!harmless.is_empty()).then(|| view! { <h3>"What did not matter"</h3><div class="prose" inner_html=harmless></div> })}
            {move || link.postmortem.get().map(postmortem)}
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
    let (result, link, day) =
        (result_text(record.repair(ticket)?), router.with_fragment("", &ticket.to_string()), ticket.seed);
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
        view! { <h4>{why.question}</h4><ol>{why.steps.into_iter().map(|step| item(step.text, step.command)).collect_view()}</ol> }
    };
    let effect = |SideEffect { finding, is_reckless }| {
        item(finding.text + if is_reckless { " That is reckless." } else { "" }, finding.command)
    };
    let effects = match side_effects.is_empty() {
        true => view! { <p class="quiet">"Kubarium has found nothing."</p> }.into_any(),
        false => view! { <ul>{side_effects.into_iter().map(effect).collect_view()}</ul> }.into_any(),
    };
    view! {
        <h3>"The chain of causes"</h3>
        {causes.into_iter().map(chain).collect_view()}
        <h3>"What you opened or removed"</h3>
        {effects}
    }
    .into_any()
}
