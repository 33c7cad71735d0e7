//! The buttons for the faults of a component.

use crate::link::world_link::PanelFacet;
use crate::views::{hooks::keep_focus, rows::Rows};
use leptos::{html, prelude::*};
use picture::panel::faults::{self, Switch, words};
use protocol::Part;

/// Whether a part is a node whose power can be switched.
pub fn has_power_switch(world: PanelFacet, part: &Part) -> bool {
    let (Part::Node(name), Some(nodes)) = (part, world.nodes()) else { return false };
    nodes.index(name).is_some()
}

fn switches(world: PanelFacet, part: &Part) -> Vec<Switch> {
    let known = world.kubernetes.read();
    let members = world.members.read();

    match (members.iter().find(|member| member.part() == *part), known.component(part)) {
        (Some(member), _) => faults::of_member(member, !known.components.is_empty()),
        (None, Some(component)) => faults::of_process(component.power, component.cut_off, true),
        (None, None) if has_power_switch(world, part) => faults::of_node(known.is_off(part)),
        (None, None) => Vec::new(),
    }
}

/// The repairs come first: the rows are at the bottom of the panel, so the last one stays in its place.
#[component]
pub fn Actions(name: Part) -> impl IntoView {
    let world = PanelFacet::from_context();
    let part = StoredValue::new(name);
    let switches = Memo::new(move |_| switches(world, &part.read_value()));
    let repairs = move || switches.read().iter().filter_map(|switch| switch.repair).collect::<Vec<_>>();

    let host = NodeRef::<html::Div>::new();
    keep_focus(host, move || switches.track());

    let impose = move |fault| world.press_fault(&part.get_value(), fault);
    let fault_button = move |switch: Memo<Switch>| {
        let fault = switch.get_untracked().fault;
        let (label, effect) = words(fault);
        let press = move |_| {
            if switch.get_untracked().is_possible {
                impose(fault);
            }
        };
        view! {
            <button
                type="button"
                class="button danger"
                title=effect
                aria-disabled=move || (!switch.get().is_possible).to_string()
                on:click=press
            >
                {label}
            </button>
        }
    };

    view! {
        <div class="panel-faults" role="group" aria-label="What to do to it" tabindex="-1" node_ref=host>
            <Show when=move || !repairs().is_empty()>
                <div class="actions">
                    <h4>"Repair it"</h4>
                    <For each=repairs key=|fault| *fault as u8 let:fault>
                        <button
                            type="button"
                            class="button primary"
                            title=words(fault).1
                            on:click=move |_| impose(fault)
                        >
                            {words(fault).0}
                        </button>
                    </For>
                </div>
            </Show>
            <div class="actions">
                <h4>"Break it"</h4>
                <Rows each=move || switches.get() key=|switch: &Switch| switch.fault as u8 children=fault_button />
            </div>
        </div>
    }
}
