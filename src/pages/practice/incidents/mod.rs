//! `/incidents`: you get a symptom and a cluster, repair it, and name the cause.
//!
//! The part of the address after `#` is the incident's [`Ticket`]. All of this is in the part `views`.

mod case;
mod debrief;
mod offer;
mod watch;

use crate::base::{
    fetch,
    layout::Layout,
    reactive::{Effect, RwSignal, live_view, on},
    router::Router,
};
use crate::link::{
    catalog::Loaded,
    store::{self, Kind},
};
use leptos::prelude::*;
use lesson::incident::{Stock, Ticket};
use std::sync::Arc;

/// The name of each level, and its number of faults.
const LEVELS: [(&str, &str); 3] = [("Easy", "One fault"), ("Medium", "Two faults"), ("Hard", "Three faults")];

fn resolved() -> Vec<Ticket> {
    store::read(Kind::Incidents).lines().filter_map(Ticket::parse).collect()
}

fn note_resolved(ticket: Ticket) {
    if !resolved().contains(&ticket) {
        store::change(Kind::Incidents, |earlier| format!("{earlier}{ticket}\n"));
    }
}

/// A new incident. Its seed is short enough to say aloud.
fn random_ticket(level: usize) -> Ticket {
    Ticket::new(level, (crate::base::dom::random_seed() % 1_000_000) as u32)
}

/// The incident of the day, in the learner's time zone.
fn today() -> Ticket {
    let date = js_sys::Date::new_0();
    Ticket::of_day(date.get_full_year(), date.get_month() + 1, date.get_date())
}

/// The incident in the part of an address after `#`.
fn named(fragment: &str) -> Option<Ticket> {
    if fragment == "today" { Some(today()) } else { Ticket::parse(fragment) }
}

/// The address of an incident.
fn href(router: Router, ticket: Ticket) -> String {
    format!("{}#{ticket}", router.href(&crate::base::route::Route::Incidents))
}

#[component]
pub fn Page() -> impl IntoView {
    let router: Router = expect_context();
    let ticket = RwSignal::new(named(&router.fragment.get_untracked()));
    let layout: Layout = expect_context();
    Effect::new(move |_| layout.set_working(ticket.with(Option::is_some)));
    Effect::new(move |_| {
        let fragment = router.fragment.get();
        let named = named(&fragment);
        // The skip links have fragments of their own, and stay in the incident.
        if (named.is_some() || fragment.is_empty()) && named != ticket.get_untracked() {
            ticket.set(named);
            crate::base::dom::on_next_frame(|_| crate::base::dom::focus("incident-title"));
        }
    });
    let stock = RwSignal::new(Loaded::Loading);
    let load = move || {
        wasm_bindgen_futures::spawn_local(async move {
            let text = fetch::text(&router.asset("content/incidents.txt")).await;
            let read = text.and_then(|text| Stock::from_text(&text).ok_or_else(|| "the file is damaged".to_owned()));
            stock.set(read.map_or_else(Loaded::Failed, |read| Loaded::Here(Arc::new(read))));
        });
    };
    load();
    let shown = move || {
        let Some(ticket) = ticket.get() else { return untrack(offer::view) };
        match stock.get() {
            Loaded::Loading => view! { <p role="status">"The incident is loading."</p> }.into_any(),
            Loaded::Failed(reason) => view! {
                <h1>"Incidents"</h1>
                <p role="alert">{format!("The incident could not be loaded: {reason}.")}</p>
                <p><button type="button" class="button" on:click=on(move |_| load())>"Try again"</button></p>
            }
            .into_any(),
            Loaded::Here(stock) => untrack(|| stock.draw(ticket).map_or_else(offer::view, case::view)),
        }
    };
    view! { <div class="note lab-page incidents">{live_view(shown)}</div> }
}
