//! The incidents to choose from.

use super::record::{date, result_text};
use super::{LEVELS, href};
use crate::base::{dom, route::INCIDENT, router::Router};
use crate::link::{store, world_link::PracticeFacet};
use crate::pages::learning::count;
use crate::views::hooks::Overridable;
use leptos::{html::H1, prelude::*};
use lesson::incident::{AREAS, Incident, Stock, Ticket};
use page::incident::Record;
use page::query::Parameter;
use picture::emblem::{Emblem, Suspects};
use std::sync::Arc;

#[component]
pub fn Offer(
    stock: Arc<Stock>,
    /// Whether the address names an incident that does not exist.
    is_unknown: bool,
    title: NodeRef<H1>,
) -> impl IntoView {
    let router: Router = expect_context();
    let world = PracticeFacet::from_context();
    let record = Arc::new(Record::read(store::get()));

    let asked_area = move || {
        router.visits.track();
        AREAS.into_iter().find(|area| router.parameter(Parameter::Area).as_deref() == Some(area))
    };
    let area = Overridable::new(asked_area);

    let taken = move || {
        let ticket = Ticket::parse(world.taken_incident()?.strip_prefix(INCIDENT)?)?;
        let about = format!("The cluster of {ticket} is as you left it.");
        Some(view! { <ul class="tiles"><Card ticket title="Back to your last incident" about /></ul> })
    };
    let today = stock.draw(stock.of_day(date(0)));
    let emblem = today.as_ref().map(|incident| Emblem::Incident(suspects(incident)).markup());
    // A track sends you here for one area, and the incident of the day can be from any.
    let today = today.map(|incident| {
        let about = about_day(&record, &incident.ticket);
        view! {
            <Show when=move || asked_area().is_none()>
                <Today incident=incident.clone() about=about.clone() />
            </Show>
        }
    });

    view! {
        <div class="opening">
            <div>
                <h1 id="incident-title" tabindex="-1" node_ref=title>"Incidents"</h1>
                <p class="summary">
                    "You are on call. You get a symptom and a cluster, and nobody tells you what is wrong."
                </p>
                {is_unknown.then(|| view! {
                    <p role="alert" class="verdict wrong">"This link names no incident. Check it, or choose one below."</p>
                })}
                {taken}
                {today}
            </div>
            <div>
                <div inner_html=emblem></div>
                <p class="incident-about">
                    "Find the cause, repair it without breaking anything else, and name it. You may get four \
                     Deployments, a Helm release behind an Ingress, or three etcd members with their clients. Not \
                     everything that looks wrong matters."
                </p>
            </div>
        </div>
        <h2 class="index-title">"New incident"</h2>
        <Areas stock=stock.clone() met=record.met(&stock) chosen=area />
        <Levels stock record area />
    }
}

#[component]
fn Card(ticket: Ticket, title: &'static str, about: String) -> impl IntoView {
    view! { <li><a href=href(expect_context(), &ticket)>{title}</a><p>{about}</p></li> }
}

/// The incident of the day, with what you are told about it.
#[component]
fn Today(incident: Incident, about: String) -> impl IntoView {
    view! {
        <section class="incident-today card-surface">
            <p class="eyebrow">"Today"</p>
            <h2>{incident.application.title.clone()}</h2>
            <div class="incident-symptoms" inner_html=incident.reports()></div>
            <p class="quiet">{about}</p>
            <a class="button primary" href=href(expect_context(), &incident.ticket)>"Take the incident of the day"</a>
        </section>
    }
}

/// The parts of an incident's system, by the placeholders of its runbook.
fn suspects(incident: &Incident) -> Suspects {
    let [web, api, database, worker] = ["{{web}}", "{{api}}", "{{db}}", "{{worker}}"].map(|name| incident.fill(name));
    match incident.system.shape.as_str() {
        "etcd" => Suspects::Etcd([api, worker, web]),
        "helm" => Suspects::Release([web, database]),
        _ => Suspects::Deployments { chain: [web, api, database], reporter: worker },
    }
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

/// A new incident for each level that the area has enough faults for.
#[component]
fn Levels(stock: Arc<Stock>, record: Arc<Record>, area: Overridable<Option<&'static str>>) -> impl IntoView {
    let card = move |(level, (title, faults)): (usize, (&'static str, &str))| {
        let ticket = record.next(&stock, level, area.get(), dom::random_seed())?;
        let about = match record.resolved.iter().filter(|ticket| ticket.level() == level).count() {
            0 => format!("{faults}."),
            count => format!("{faults}. You have resolved {count}."),
        };
        Some(view! { <Card ticket title about /> })
    };
    let cards = move || LEVELS.into_iter().enumerate().filter_map(&card).collect_view();
    view! { <ul class="tiles incident-levels">{cards}</ul> }
}

/// The choice of an area, with the number of its faults that you have met.
#[component]
fn Areas(
    stock: Arc<Stock>,
    /// The names of the faults that you have met.
    met: Vec<String>,
    /// `None` stands for all areas.
    chosen: Overridable<Option<&'static str>>,
) -> impl IntoView {
    let choice = |area: Option<&'static str>| {
        let all: Vec<_> = stock.faults.iter().filter(|fault| fault.is_in(area)).collect();
        let known = all.iter().filter(|fault| met.contains(&fault.slug)).count();
        let name = match area {
            None => "All".to_owned(),
            Some("etcd") => "etcd".to_owned(),
            Some(area) => area[..1].to_uppercase() + &area[1..].replace('-', " "),
        };

        let is_chosen = move || chosen.get() == area;
        (!all.is_empty()).then(|| {
            view! {
                <label>
                    <input type="radio" name="area" prop:checked=is_chosen on:change=move |_| chosen.set(area) />
                    {name}
                    <span>{format!(" {known} of {}", all.len())}</span>
                </label>
            }
        })
    };
    let choices = std::iter::once(None).chain(AREAS.map(Some)).filter_map(choice).collect_view();

    view! {
        <fieldset class="incident-areas">
            <legend>"Choose an area. The numbers count the faults that you have met; new ones come first."</legend>
            {choices}
        </fieldset>
    }
}
