//! The incidents to choose from.

use super::{LEVELS, href, random_ticket, resolved};
use crate::base::{
    reactive::{each, live_view},
    route::INCIDENT,
    router::Router,
};
use crate::link::world_link::WorldLink;
use leptos::prelude::*;
use lesson::incident::Ticket;

pub fn view() -> AnyView {
    let (router, world): (Router, WorldLink) = (expect_context(), expect_context());
    let (today, resolved) = (super::today(), resolved());
    let card = move |ticket: Ticket, title: &str, about: String| {
        view! { <li><a href=href(router, ticket)>{title.to_owned()}</a><p>{about}</p></li> }
    };
    let open = move || {
        let ticket = Ticket::parse(world.lab.get()?.strip_prefix(INCIDENT)?)?;
        Some(card(ticket, "Continue your incident", format!("The cluster of {ticket} is as you left it.")))
    };
    let level = |(at, (name, faults)): (usize, (&str, &str))| {
        let about = match resolved.iter().filter(|ticket| ticket.level() == at).count() {
            0 => format!("{faults}."),
            count => format!("{faults}. You have resolved {count}."),
        };
        card(random_ticket(at), name, about)
    };
    let state =
        if resolved.contains(&today) { "You have resolved it." } else { "Everyone gets the same two faults today." };
    view! {
        <h1 id="incident-title" tabindex="-1">"Incidents"</h1>
        <p class="summary">"You are on call. You get a symptom and a cluster, and nobody tells you what is wrong."</p>
        <div class="prose">
            <p>
                "Find the cause, repair it, and name it. A fault can be anywhere from a probe to etcd, and not everything "
                "that looks wrong matters. Afterward, you see the chain of causes, and your commands beside a short repair."
            </p>
        </div>
        <ul class="tiles leading">{live_view(open)}{card(today, "Incident of the day", state.to_owned())}</ul>
        <h2 class="index-title">"New incident"</h2>
        <ul class="tiles">{each(LEVELS.into_iter().enumerate().map(level))}</ul>
    }
    .into_any()
}
