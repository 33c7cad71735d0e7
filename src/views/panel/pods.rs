//! The pods on a node, each as a button that opens its panel. If there are many, the diagram only has room for small
//! marks.

use crate::link::world_link::PanelFacet;
use crate::views::rows::Rows;
use leptos::prelude::*;
use protocol::{Part, Program};

#[component]
pub fn Pods(node: String) -> impl IntoView {
    let world = PanelFacet::from_context();
    let programs = Program::ON_EVERY_NODE.map(|program| program.on(&node));

    let pods = Memo::new(move |_| {
        world.kubernetes.read().pods.iter().filter(|pod| pod.node == node).cloned().collect::<Vec<_>>()
    });
    // On the diagram, nodes in a crowd have no room for these components.
    let components = Memo::new(move |_| {
        let known = world.kubernetes.read();
        programs.iter().filter(|part| known.component(part).is_some()).cloned().collect::<Vec<_>>()
    });

    view! {
        <div>
            <Show when=move || !pods.read().is_empty()>
                <h3>"Pods"</h3>
                <ul class="watch-list" aria-label="Pods">
                    <Rows each=move || pods.get() key=|pod| pod.part().to_string() let:pod>
                        <li>
                            <PartButton part=pod.get_untracked().part() />
                            <span class="quiet">{move || format!(" {}", pod.read().status)}</span>
                        </li>
                    </Rows>
                </ul>
            </Show>
            <Show when=move || !components.read().is_empty()>
                <h3>"Runs on every node"</h3>
                <ul class="watch-list" aria-label="Components">
                    <For each=move || components.get() key=Part::to_string let:part>
                        <li><PartButton part /></li>
                    </For>
                </ul>
            </Show>
        </div>
    }
}

/// Opens the panel of a part.
#[component]
fn PartButton(part: Part) -> impl IntoView {
    let world = PanelFacet::from_context();
    let name = part.to_string();

    view! {
        <button type="button" class="button small" on:click=move |_| world.shown.select(part.clone())>
            {name}
        </button>
    }
}
