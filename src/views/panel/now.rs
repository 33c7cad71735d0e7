//! The current state of a component: facts, the Raft log, the peers as the leader sees them, and its own log.

use crate::base::{
    component::Family,
    reactive::{Memo, each, live_view},
};
use crate::link::world_link::PanelFacet;
use leptos::prelude::*;
use protocol::{Details, Fact, LogEntry, Part, PeerView};

#[component]
pub fn Now(name: Part) -> impl IntoView {
    let world = PanelFacet::from_context();
    // The parts are compared individually, so that a heartbeat does not redraw the log.
    let part = move |name: Part| move || world.details.get().filter(|details| details.component == name);
    let details = part(name);
    let details = Memo::new(move |_| details());
    let facts = Memo::new(move |_| details.with(|found| found.as_ref().map(|found| found.facts.clone())));
    let log = Memo::new(move |_| take(&details, |found| found.log.clone()));
    let peers = Memo::new(move |_| take(&details, |found| found.peers.clone()));
    let lines = Memo::new(move |_| take(&details, |found| found.lines.clone()));
    view! {
        <h4>"Now"</h4>
        {live_view(move || match facts.get() {
            None => view! { <p class="quiet">"Waiting for data from the cluster…"</p> }.into_any(),
            Some(facts) => view! { <dl class="facts">{each(facts.into_iter().map(fact))}</dl> }.into_any(),
        })}
        {live_view(move || {
            let peers = peers.get();
            (!peers.is_empty())
                .then(|| {
                    view! {
                        <h4>"Peers, as the leader sees them"</h4>
                        <table>
                            <thead>
                                <tr>
                                    <th scope="col">"Member"</th>
                                    <th scope="col">"State"</th>
                                    <th scope="col" class="right">"Matched"</th>
                                    <th scope="col" class="right">"Next"</th>
                                </tr>
                            </thead>
                            <tbody>{each(peers.into_iter().map(peer))}</tbody>
                        </table>
                    }
                })
        })}
        {live_view(move || {
            let log = log.get();
            (!log.is_empty())
                .then(|| {
                    view! {
                        <h4>"Raft log"</h4>
                        <table class="raft-log">
                            <thead>
                                <tr>
                                    <th scope="col" class="right">"Index"</th>
                                    <th scope="col" class="right">"Term"</th>
                                    <th scope="col">"Entry"</th>
                                    <th scope="col">"Committed"</th>
                                </tr>
                            </thead>
                            <tbody>{each(log.into_iter().rev().map(entry))}</tbody>
                        </table>
                    }
                })
        })}
        {live_view(move || {
            let lines = lines.get();
            (!lines.is_empty())
                .then(|| {
                    view! {
                        <h4>"Its own log"</h4>
                        <pre class="component-log" tabindex="0">{lines.join("\n")}</pre>
                    }
                })
        })}
    }
}

fn take<T>(details: &Memo<Option<Details>>, part: impl FnOnce(&Details) -> Vec<T>) -> Vec<T> {
    details.with(|found| found.as_ref().map(part).unwrap_or_default())
}

fn fact(fact: Fact) -> impl IntoView {
    // Sentences use the whole line.
    let class = match (fact.name.starts_with("Why"), fact.value.len() > 44) {
        (true, _) => "long why",
        (_, true) => "long",
        _ => "",
    };
    view! {
        <div class=class>
            <dt>{fact.name}</dt>
            <dd>{fact.value}</dd>
        </div>
    }
}

fn peer(peer: PeerView) -> impl IntoView {
    let state = if peer.active { peer.state } else { format!("{}, silent", peer.state) };
    let class = format!("of {}", Family::Etcd.class());
    view! {
        <tr>
            <th scope="row" class=class>{peer.name}</th>
            <td>{state}</td>
            <td class="right">{peer.matched.to_string()}</td>
            <td class="right">{peer.next.to_string()}</td>
        </tr>
    }
}

fn entry(entry: LogEntry) -> impl IntoView {
    view! {
        <tr class=if entry.committed { "" } else { "pending" }>
            <td class="right">{entry.index.to_string()}</td>
            <td class="right">{entry.term.to_string()}</td>
            <td class="entry">{entry.text}</td>
            <td>{if entry.committed { "yes" } else { "not yet" }}</td>
        </tr>
    }
}
