//! The current state of a part of the diagram, with the log and the flags of a process.

use crate::base::{
    component::title,
    lazy::{LazyView, wasm_split},
};
use crate::link::world_link::PanelFacet;
use crate::views::closeup::CloseupFrame;
use leptos::prelude::*;
use picture::panel::without_facts;
use protocol::{Details, Fact, Part};

#[component]
pub fn Now(name: Part) -> impl IntoView {
    let world = PanelFacet::from_context();
    let part = name.clone();
    let excuse = Memo::new(move |_| without_facts(&part, &world.members.read()));
    let facts = Memo::new(move |_| Some(world.details.get().filter(|details| details.component == name)?.facts));

    view! {
        <Show
            when=move || facts.read().is_some()
            fallback=move || view! { <p class="quiet">{excuse}</p> }
        >
            <dl class="facts">{move || facts.get().into_iter().flatten().map(fact).collect_view()}</dl>
        </Show>
    }
}

#[wasm_split(views, fallible)]
pub(crate) fn lazy_log() -> LazyView {
    Ok(ViewFn::from(Log))
}

/// The log and the flags of the selected process.
#[component]
fn Log() -> impl IntoView {
    let world = PanelFacet::from_context();
    let part = world.shown.part.get_untracked()?;
    // Each is compared on its own, so that a heartbeat does not redraw the log.
    let text = move |lines: fn(&Details) -> &[String]| {
        Memo::new(move |_| world.details.read().as_ref().map(|it| lines(it).join("\n")).filter(|it| !it.is_empty()))
    };
    let (log, flags) = (text(|details| &details.lines), text(|details| &details.flags));

    Some(view! {
        <CloseupFrame title=format!("The log of {}", title(&part))>
            <Show when=move || log.read().is_some() fallback=|| view! { <p class="quiet">"It has written nothing."</p> }>
                <pre class="component-log" translate="no" tabindex="0">{log}</pre>
            </Show>
            <Show when=move || flags.read().is_some()>
                <h3>"Flags"</h3>
                <pre class="component-flags" translate="no">{flags}</pre>
            </Show>
        </CloseupFrame>
    })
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
