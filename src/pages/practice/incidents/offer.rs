//! The incidents to choose from.

use super::record::{date, result_text};
use super::{LEVELS, href};
use crate::base::{dom, route::INCIDENT, router::Router};
use crate::link::{store, world_link::PracticeFacet};
use crate::pages::learning::count;
use leptos::prelude::*;
use lesson::incident::{AREAS, Stock, Ticket};
use page::incident::Record;
use std::sync::Arc;

/// `is_unknown` says that the address names an incident that does not exist.
pub fn view(stock: Arc<Stock>, is_unknown: bool) -> AnyView {
    let router: Router = expect_context();
    let world = PracticeFacet::from_context();
    let record = Record::read(store::get());
    let card = move |ticket: &Ticket, title: &str, about: String| {
        view! { <li><a href=href(router, ticket)>{title.to_owned()}</a><p>{about}</p></li> }.into_any()
    };
    let open = move || {
        let ticket = Ticket::parse(world.taken_incident()?.strip_prefix(INCIDENT)?)?;
        Some(card(&ticket, "Continue your incident", format!("The cluster of {ticket} is as you left it.")))
    };
    let asked = move || AREAS.into_iter().find(|area| router.asked("area=").as_deref() == Some(area));
    let (area, today) = (RwSignal::new(asked()), stock.of_day(date(0)));
    Effect::new(move |_| {
        router.visits.track();
        area.set(asked());
    });
    let (about_today, areas) = (about_day(&record, &today), areas(&stock, &record, area));
    // A track sends you here for one area, and the incident of the day can be from any.
    let daily = move || {
        router.visits.track();
        asked().is_none().then(|| card(&today, "Incident of the day", about_today.clone()))
    };
    let levels = move || {
        let level = |(at, (name, faults)): (usize, (&str, &str))| {
            let about = match record.resolved.iter().filter(|ticket| ticket.level() == at).count() {
                0 => format!("{faults}."),
                count => format!("{faults}. You have resolved {count}."),
            };
            Some(card(&record.next(&stock, at, area.get(), dom::random_seed())?, name, about))
        };
        LEVELS.into_iter().enumerate().filter_map(level).collect_view().into_any()
    };
    view! {
        <h1 id="incident-title" tabindex="-1">"Incidents"</h1>
        <p class="summary">"You are on call. You get a symptom and a cluster, and nobody tells you what is wrong."</p>
        {is_unknown.then(|| view! { <p role="alert" class="verdict wrong">"This link names no incident. Check it, or choose one below."</p> })}
        <div class="prose">
            <p>
                "Find the cause, repair it without breaking anything else, and name it. You may get four Deployments, a Helm "
                "release behind an Ingress, or three etcd members with their clients. Not everything that looks wrong matters."
            </p>
        </div>
        <ul class="tiles leading">{open}{daily}</ul>
        <h2 class="index-title">"New incident"</h2>
        {areas}
        <ul class="tiles incident-levels">{levels}</ul>
    }
    .into_any()
}

fn about_day(record: &Record, today: &Ticket) -> String {
    let state = if record.has_resolved(today.seed) {
        "You have resolved it."
    } else {
        "Everyone gets the same two faults today."
    };
    let state = record.repair(today).map_or_else(|| state.to_owned(), result_text);
    match record.streak(date) {
        0 => state,
        days => format!("{state} Your streak: {}.", count(days, "day")),
    }
}

/// The choice of an area, with the number of its faults that you have met.
fn areas(stock: &Stock, record: &Record, chosen: RwSignal<Option<&'static str>>) -> AnyView {
    let met = record.met(stock);
    let choice = |area: Option<&'static str>| {
        let all: Vec<_> = stock.faults.iter().filter(|fault| fault.is_in(area)).collect();
        let known = all.iter().filter(|fault| met.contains(&fault.slug)).count();
        let name = match area {
            None => "All".to_owned(),
            Some("etcd") => "etcd".to_owned(),
            Some(area) => area[..1].to_uppercase() + &area[1..].replace('-', " "),
        };
        (!all.is_empty()).then(|| view! {
            <label>
                <input type="radio" name="area" prop:checked=move || chosen.get() == area on:change=move |_| chosen.set(area) />
                {name}
                <span>{format!(" {known} of {}", all.len())}</span>
            </label>
        })
    };
    view! {
        <fieldset class="incident-areas">
            <legend>"Choose an area. The numbers count the faults that you have met; new ones come first."</legend>
            {std::iter::once(None).chain(AREAS.map(Some)).filter_map(choice).collect_view()}
        </fieldset>
    }
    .into_any()
}
