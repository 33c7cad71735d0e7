//! `/incidents`: you get a symptom and a cluster, repair it, and name the cause.
//!
//! The part of the address after `#` is the incident's [`Ticket`]. All of this is in the part `views`.

mod case;
mod debrief;
mod link;
mod offer;
mod record;

use crate::base::{
    dom, fetch,
    layout::{Layout, LayoutEvent},
    lazy::{LazyView, wasm_split},
    route::Route,
    router::Router,
};
use crate::link::world_link::PracticeFacet;
use crate::views::hooks::in_next_frame;
use case::CasePage;
use leptos::either::{Either, EitherOf3};
use leptos::{html::H1, prelude::*};
use lesson::incident::{Stock, Ticket};
use offer::Offer;
use std::sync::Arc;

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
    format!("{}#{ticket}", router.href(&Route::Incidents))
}

async fn load(router: Router) -> Result<Arc<Stock>, String> {
    let text = fetch::text(&router.asset("content/incidents.txt")).await?;
    Stock::from_text(&text).map(Arc::new).ok_or_else(|| "the file is damaged".to_owned())
}

#[wasm_split(views, fallible)]
pub(crate) fn lazy_page() -> LazyView {
    Ok(ViewFn::from(Page))
}

#[component]
fn Page() -> impl IntoView {
    let router: Router = expect_context();
    let layout: Layout = expect_context();
    // The skip links have fragments of their own, and stay in the incident.
    let name = Memo::new(move |last: Option<&Option<String>>| {
        let fragment = router.fragment.read();
        named(&fragment).or_else(|| last.filter(|_| !fragment.is_empty())?.clone())
    });
    Effect::new(move || layout.send(LayoutEvent::Working(name.read().is_some())));

    let stock = LocalResource::new(move || load(router));
    let retry = move || {
        stock.set(None);
        stock.refetch();
    };

    // A `Suspense` would take the incident out of the page, and its focus away, whenever a part of it loads.
    let content = move || match stock.get() {
        None => EitherOf3::A(view! { <h1>"Incidents"</h1><p role="status">"The incidents are loading."</p> }),
        Some(Ok(stock)) => EitherOf3::B(view! { <CaseOrOffer stock name /> }),
        Some(Err(reason)) => EitherOf3::C(view! { <NotLoaded reason on_retry=retry /> }),
    };
    view! { <div class="note lab-page incidents">{content}</div> }
}

#[component]
fn NotLoaded(reason: String, #[prop(into)] on_retry: Callback<()>) -> impl IntoView {
    view! {
        <h1>"Incidents"</h1>
        <p role="alert">{format!("The incidents could not be loaded: {reason}.")}</p>
        <p><button type="button" class="button" on:click=move |_| on_retry.run(())>"Try again"</button></p>
    }
}

/// The incident in the address, or else those to choose from. When the address changes, the title takes the focus.
#[component]
fn CaseOrOffer(stock: Arc<Stock>, name: Memo<Option<String>>) -> impl IntoView {
    let world = PracticeFacet::from_context();
    let stock = StoredValue::new(stock);
    // Midnight must not replace the open incident, so the date is read only when the name changes.
    let ticket = Memo::new(move |_| {
        Some(Ticket::parse(&name.get()?).unwrap_or_else(|| stock.read_value().of_day(record::date(0))))
    });
    let incident = Memo::new(move |_| {
        world.lab.track();
        world.phase.track();
        page::kept::incident::draw(&stock.read_value(), ticket.get()?, world.session().lab.as_ref())
    });

    let title = NodeRef::<H1>::new();
    let focus_title = move || title.get_untracked().iter().for_each(|title| dom::focus_element(title));
    Effect::watch(move || name.get(), move |_, _, _| in_next_frame(focus_title), false);

    move || match incident.get() {
        Some(incident) => Either::Left(view! { <CasePage incident stock=stock.get_value() title /> }),
        None => Either::Right(view! { <Offer stock=stock.get_value() is_unknown=name.read().is_some() title /> }),
    }
}
