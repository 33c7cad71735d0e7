//! The one place of a page for all that comes and goes. `page::shown` says what it has.

use super::arranged::Arranged;
use crate::base::layout::{Layout, Pane, PanelPlace};
use crate::base::lazy::{InBackground, Lazy};
use crate::base::shown::{Panel, Selection};
use crate::link::world_link::WorkbenchFacet;
use crate::views::{
    console::lazy_messages,
    diagram::lazy_arrow_panel,
    etcd_view::{lazy_entry_panel, lazy_key_panel, lazy_store_panel},
    fault_line::lazy_fault_line,
    panel::{lazy_brief_panel, lazy_controller_panel, lazy_part_panel},
    panel_frame::PanelSlot,
};
use leptos::prelude::*;
use page::shown::Shown;
use picture::panel::commands::Section;

/// The value of `data-panel`.
pub fn name(panel: &Panel) -> &'static str {
    match panel {
        Panel::Selection(_) => "selection",
        Panel::Store => "store",
        Panel::Follow => "follow",
        Panel::Story => "story",
    }
}

/// The panel, while the layout has it in this place.
#[component]
pub fn PanelHere(place: PanelPlace) -> impl IntoView {
    let world = WorkbenchFacet::from_context();
    let layout: Layout = expect_context();
    let PanelSlot(slot) = expect_context();
    let panel = world.shown.panel;

    let Arranged(arranged) = expect_context();
    let is_here = move || arranged.get().areas().panel == Some(place);
    let class = match place {
        PanelPlace::Front => "panel-place on-front",
        PanelPlace::BelowText => "panel-place below-text",
        PanelPlace::Reserved => "panel-place reserved",
        PanelPlace::WithConsole => "panel-place with-console",
        PanelPlace::BelowPicture => "panel-place below-picture",
    };
    let is_at_rest =
        move || panel.read().is_none() && layout.shows(Pane::Cluster) && world.shown.with(Shown::borrower).is_none();

    view! {
        <Show when=is_here>
            <div class=class data-open=move || panel.read().is_some()>
                <Show when=is_at_rest>
                    <p class="panel-hint">"Select anything in the picture to see what it is and does."</p>
                    <InBackground view=lazy_fault_line />
                </Show>
                {move || panel.get().and_then(content)}
                <div class="panel-slot" node_ref=slot></div>
            </div>
        </Show>
    }
}

/// `None` for players, scenes and drills, which have a state of their own, and draw into the slot.
fn content(panel: Panel) -> Option<AnyView> {
    let selection = match panel {
        Panel::Selection(selection) => selection,
        Panel::Store => return Some(view! { <Lazy view=lazy_store_panel /> }.into_any()),
        Panel::Follow | Panel::Story => return None,
    };
    let of_part =
        |part: protocol::Part, section| view! { <Lazy view=move || lazy_part_panel(part.clone(), section) /> };

    Some(match selection {
        Selection::Part(part) => of_part(part, Section::Status).into_any(),
        Selection::Causes(part) => of_part(part, Section::Why).into_any(),
        Selection::Controller(name) => view! { <Lazy view=move || lazy_controller_panel(name.clone()) /> }.into_any(),
        Selection::Arrow(arrow) => view! { <Lazy view=move || lazy_arrow_panel(arrow.clone()) /> }.into_any(),
        Selection::Key(key) => view! { <Lazy view=move || lazy_key_panel(key.clone()) /> }.into_any(),
        Selection::Entry(entry) => view! { <Lazy view=move || lazy_entry_panel(entry.clone()) /> }.into_any(),
        Selection::Brief(brief) => view! { <Lazy view=move || lazy_brief_panel(brief.clone()) /> }.into_any(),
        Selection::Messages => view! { <Lazy view=lazy_messages /> }.into_any(),
        Selection::InScene { .. } | Selection::InDrill(_) => return None,
    })
}
