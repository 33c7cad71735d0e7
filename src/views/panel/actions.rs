//! The buttons for the faults of a component.

use crate::base::button::{Button, refused_if};
use crate::base::component::target_of;
use crate::base::shown::Closeup;
use crate::link::{reading::LabNeedsButtons, world_link::PanelFacet};
use crate::views::{closeup::CloseupButton, rows::Rows};
use leptos::prelude::*;
use page::fault_line::is_pressed;
use picture::panel::faults::{self, Switch, label, words};
use protocol::{Fault, Part};

/// Whether a part is a node whose power can be switched.
fn has_power_switch(world: PanelFacet, part: &Part) -> bool {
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

/// The faults of a part; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Faults {
    /// Its node while that has no power, because nothing else can start it.
    part: Memo<Part>,
    switches: Memo<Vec<Switch>>,
}

impl Faults {
    pub fn of(part: Part) -> Self {
        let world = PanelFacet::from_context();
        let part = Memo::new(move |_| match part.node() {
            Some(node) if part.subject().is_none() && world.kubernetes.read().is_off(&part) => Part::Node(node.into()),
            _ => part.clone(),
        });

        let LabNeedsButtons(needs_buttons) = expect_context();
        let switches = Memo::new(move |_| {
            let mut all = switches(world, &part.get());
            // A button must not solve an exercise, so it only repairs what a button has broken.
            if world.lab.read().is_some() && !needs_buttons.get() {
                let (session, name) = (world.session(), part.read().to_string());
                for switch in &mut all {
                    switch.repair.take_if(|repair| !is_pressed(&session, &name, *repair));
                }
            }
            all
        });
        Self { part, switches }
    }

    fn those(self, is_wanted: fn(&Switch) -> bool) -> Vec<Switch> {
        self.switches.get().into_iter().filter(is_wanted).collect()
    }
}

/// The common faults, each of which turns into its repair; the repairs of the rare ones; and the way to those.
#[component]
pub fn MainFaults(faults: Faults, shows_more: RwSignal<bool>) -> impl IntoView {
    let buttons = move |is_wanted: fn(&Switch) -> bool| {
        view! {
            <Rows each=move || faults.those(is_wanted) key=|switch: &Switch| switch.fault as u8 let:switch>
                <FaultButton faults switch=switch.into() />
            </Rows>
        }
    };

    view! {
        {buttons(|switch| switch.is_common)}
        <Show when=move || !faults.those(|switch| !switch.is_common).is_empty()>
            <button
                type="button"
                class="button panel-more"
                aria-expanded=move || shows_more.get().to_string()
                on:click=move |_| shows_more.update(|shows| *shows = !*shows)
            >
                "More"
            </button>
        </Show>
        {buttons(|switch| !switch.is_common && switch.repair.is_some())}
    }
}

/// The log, and the other faults with what they do.
#[component]
pub fn RareFaults(faults: Faults) -> impl IntoView {
    view! {
        <ul class="rare-faults">
            <li><CloseupButton closeup=Closeup::Log label="Log and flags" /> "Read what the process has written"</li>
            <Rows each=move || faults.those(|switch| !switch.is_common) key=|switch: &Switch| switch.fault as u8 let:switch>
                <li>
                    <FaultButton faults switch=Signal::derive(move || Switch { repair: None, ..switch.get() }) />
                    {words(switch.get_untracked().fault).1}
                </li>
            </Rows>
        </ul>
    }
}

#[component]
fn FaultButton(faults: Faults, switch: Signal<Switch>) -> impl IntoView {
    let world = PanelFacet::from_context();
    let fault = move || switch.with(|switch| switch.repair.unwrap_or(switch.fault));
    let is_possible = move || switch.with(|switch| switch.is_possible || switch.repair.is_some());

    view! {
        <Button
            title=Signal::derive(move || words(fault()).1.to_owned())
            refused=refused_if(move || !is_possible(), "Another fault is in the way. Repair that first.")
            on_press=move |_| impose(world, &faults.part.get_untracked(), fault())
            class:danger=move || switch.get().repair.is_none()
        >
            {move || label(fault(), &faults.part.read())}
        </Button>
    }
}

fn impose(world: PanelFacet, part: &Part, fault: Fault) {
    // Left to itself, its inside would turn to a process that still runs.
    if let Some((open, own)) = world.shown.inside.get_untracked().zip(target_of(part))
        && open.component == own.component
    {
        world.shown.open(Closeup::Inside(own));
    }
    world.press_fault(part, fault);
}
