//! The current state of a part of the diagram, with the log and the flags of a process.

use crate::link::world_link::PanelFacet;
use leptos::prelude::*;
use protocol::{Details, Fact, Part};

#[component]
pub fn Now(name: Part) -> impl IntoView {
    let world = PanelFacet::from_context();
    // The parts are compared individually, so that a heartbeat does not redraw the log.
    let part = move |name: Part| move || world.details.get().filter(|details| details.component == name);
    let details = part(name);
    let details = Memo::new(move |_| details());
    let facts = Memo::new(move |_| details.with(|found| found.as_ref().map(|found| found.facts.clone())));
    let flags = Memo::new(move |_| take(&details, |found| found.flags.clone()));
    let lines = Memo::new(move |_| take(&details, |found| found.lines.clone()));
    view! {
        <h4>"Now"</h4>
        {move || match facts.get() {
            None => view! { <p class="quiet">"Waiting for data from the cluster…"</p> }.into_any(),
            Some(facts) => view! { <dl class="facts">{facts.into_iter().map(fact).collect_view()}</dl> }.into_any(),
        }}
        {move || {
            let lines = lines.get();
            (!lines.is_empty())
                .then(|| {
                    view! {
                        <h4>"Its own log"</h4>
                        <pre class="component-log" translate="no" tabindex="0">{lines.join("\n")}</pre>
                    }
                })
        }}
        {move || {
            let flags = flags.get();
            (!flags.is_empty()).then(|| view! { <h4>"Flags"</h4><pre class="component-flags" translate="no">{flags.join("\n")}</pre> })
        }}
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
