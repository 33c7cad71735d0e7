//! The current state of a part of the diagram, with the log and the flags of a process.

use crate::link::world_link::PanelFacet;
use leptos::prelude::*;
use picture::panel::without_facts;
use protocol::{Fact, Part};

#[component]
pub fn Now(name: Part) -> impl IntoView {
    let world = PanelFacet::from_context();
    let part = name.clone();
    let excuse = Memo::new(move |_| without_facts(&part, &world.members.read()));
    let details = Memo::new(move |_| world.details.get().filter(|details| details.component == name));

    // The parts are compared individually, so that a heartbeat does not redraw the log.
    let facts = Memo::new(move |_| details.read().as_ref().map(|details| details.facts.clone()));
    let flags = Memo::new(move |_| details.read().as_ref().map(|details| details.flags.join("\n")).unwrap_or_default());
    let log = Memo::new(move |_| details.read().as_ref().map(|details| details.lines.join("\n")).unwrap_or_default());

    view! {
        <h4>"Now"</h4>
        <Show
            when=move || facts.read().is_some()
            fallback=move || view! { <p class="quiet">{excuse}</p> }
        >
            <dl class="facts">{move || facts.get().into_iter().flatten().map(fact).collect_view()}</dl>
        </Show>
        <Show when=move || !log.read().is_empty()>
            <h4>"Its own log"</h4>
            <pre class="component-log" translate="no" tabindex="0">{log}</pre>
        </Show>
        <Show when=move || !flags.read().is_empty()>
            <h4>"Flags"</h4>
            <pre class="component-flags" translate="no">{flags}</pre>
        </Show>
    }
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
