//! Suggested commands for an object: each button inserts one into the console.

use crate::base::layout::{Layout, Pane};
use crate::link::world_link::PanelFacet;
use leptos::prelude::*;
use picture::panel::commands::commands;
use protocol::Part;

#[component]
pub fn Commands(name: Part) -> impl IntoView {
    let world = PanelFacet::from_context();
    let layout: Layout = expect_context();
    let all = if world.has_kubernetes() { commands(&name) } else { Vec::new() };
    let button = move |line: String| {
        // The label is the command without its arguments; the button's accessible name is the whole line.
        let label = line.split(' ').take(2).collect::<Vec<_>>().join(" ");
        let typed = line.clone();
        let put = move |_| {
            layout.reveal(Pane::Console);
            world.draft.set(Some(typed.clone()));
        };
        let title = format!("Put into the console: {line}");
        view! {
            <button type="button" class="button" aria-label=line title=title on:click=put><code>{label}</code></button>
        }
    };
    (!all.is_empty()).then(|| {
        view! {
            <div class="actions" role="group" aria-label="Commands for the console">
                {all.into_iter().map(button).collect_view()}
            </div>
        }
    })
}
