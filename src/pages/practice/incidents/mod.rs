//! `/incidents`: you get a symptom and a cluster, repair it, and name the cause.
//!
//! The part of the address after `#` is the incident's [`Ticket`]. All of this is in the part `views`.

mod case;
mod debrief;
mod link;
mod offer;
mod record;

use crate::base::{fetch, layout::Layout, lazy::LazyView, router::Router};
use crate::link::{catalog::Loaded, world_link::PracticeFacet};
use leptos::prelude::*;
use lesson::incident::{Stock, Ticket};
use std::sync::Arc;
use wasm_split_helpers::wasm_split;

/// The name of each level, and its number of faults.
const LEVELS: [(&str, &str); 3] = [("Easy", "One fault"), ("Medium", "Two faults"), ("Hard", "Three faults")];

/// The part of the address after `#` for the incident of the day.
const TODAY: &str = "today";

/// The part of an address after `#`, if it names an incident.
fn named(fragment: &str) -> Option<String> {
    (fragment == TODAY || Ticket::parse(fragment).is_some()).then(|| fragment.to_owned())
}

/// The address of an incident.
fn href(router: Router, ticket: &Ticket) -> String {
    format!("{}#{ticket}", router.href(&crate::base::route::Route::Incidents))
}

#[wasm_split(views, fallible)]
pub fn lazy_page() -> LazyView {
    Ok(ViewFn::from(Page))
}

#[component]
fn Page() -> impl IntoView {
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
    let stock = RwSignal::new(Loaded::<Arc<Stock>>::Loading);
    let load = move || {
        wasm_bindgen_futures::spawn_local(async move {
            let text = fetch::text(&router.asset("content/incidents.txt")).await;
            let read = text.and_then(|text| Stock::from_text(&text).ok_or_else(|| "the file is damaged".to_owned()));
            stock.set(read.map_or_else(Loaded::Failed, |read| Loaded::Here(Arc::new(read))));
        });
    };
    load();

    // Midnight must not replace the open incident.
    let today = Memo::new(move |_| ticket.with(|_| record::date(0)));
    let world = PracticeFacet::from_context();
    let incident = Memo::new(move |_| {
        world.lab.track();
        world.phase.track();
        let name = ticket.get()?;
        let Loaded::Here(stock) = stock.get() else { return None };
        let ticket = Ticket::parse(&name).unwrap_or_else(|| stock.of_day(today.get()));
        page::kept::incident::draw(&stock, ticket, world.session().lab.as_ref())
    });

    let shown = move || match stock.get() {
        Loaded::Loading => view! { <h1>"Incidents"</h1><p role="status">"The incidents are loading."</p> }.into_any(),
        Loaded::Failed(reason) => view! {
            <h1>"Incidents"</h1>
            <p role="alert">{format!("The incidents could not be loaded: {reason}.")}</p>
            <p><button type="button" class="button" on:click=move |_| load()>"Try again"</button></p>
        }
        .into_any(),
        Loaded::Here(stock) => match incident.get() {
            Some(incident) => untrack(|| case::view(incident, stock)),
            None => {
                let is_unknown = ticket.with(Option::is_some);
                untrack(|| offer::view(stock, is_unknown))
            }
        },
    };
    view! { <div class="note lab-page incidents">{shown}</div> }
}
