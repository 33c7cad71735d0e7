//! The buttons in the corner of the diagram: its arrows, its legend, and saving it as an image.

use super::{Surface, kinds};
use crate::base::shown::{Selection, ShownEvent};
use crate::base::{dom, escape::close_on_escape};
use crate::link::world_link::DiagramFacet;
use crate::views::{hooks::use_width, player::SaveMenu};
use leptos::prelude::*;
use protocol::WireKind;

#[component]
pub fn Tools(picture: NodeRef<leptos::svg::Svg>, has_arrows: RwSignal<bool>) -> impl IntoView {
    let shown = DiagramFacet::from_context().shown;
    let surface: Surface = expect_context();
    let explain = move |_| {
        if let Some((first, _)) = surface.arrows().into_iter().next() {
            shown.send(ShownEvent::Clicked(Selection::Arrow(first)));
        }
    };

    view! {
        <div class="diagram-tools">
            <button
                type="button"
                aria-label="Explain the arrows"
                title="Explain the arrows"
                hidden=move || !has_arrows.get()
                on:click=explain
            >
                {icon("M3 6.5h13M13 3.5l3 3-3 3M17 13.5H4M7 10.5l-3 3 3 3")}
            </button>
            <LegendButton />
            <SaveMenu picture=move || picture.get_untracked().map(Into::into) />
        </div>
    }
}

#[component]
pub fn LegendButton() -> impl IntoView {
    let is_open = RwSignal::new(false);

    view! {
        <button
            type="button"
            aria-label="Legend"
            title="Legend"
            aria-expanded=move || is_open.get().to_string()
            on:click=move |_| is_open.update(|is_open| *is_open = !*is_open)
        >
            {icon("M2 10a8 8 0 1 0 16 0a8 8 0 1 0-16 0M10 9v5M10 6v.2")}
        </button>
        <Show when=move || is_open.get()>
            <Legend is_open />
        </Show>
    }
}

fn icon(shape: &'static str) -> impl IntoView {
    view! { <svg viewBox="0 0 20 20" width="16" height="16" aria-hidden="true"><path d=shape /></svg> }
}

/// The shapes that can appear in this cluster, with their meanings. It closes when its picture is hidden.
#[component]
fn Legend(is_open: RwSignal<bool>) -> impl IntoView {
    let world = DiagramFacet::from_context();
    // A single member sends no messages of Raft.
    let has_raft = Memo::new(move |_| world.members.with(|members| members.len() > 1));
    let line = |mark: kinds::Mark| {
        view! {
            <li>
                <svg viewBox="-9 -9 18 18" width="16" height="16" aria-hidden="true">
                    <path class=format!("packet {}", mark.class) d=mark.shape />
                </svg>
                {mark.label}
            </li>
        }
    };
    let lines = move || {
        let appears =
            |kind: &WireKind| has_raft.get() || matches!(kind, WireKind::Request | WireKind::Reply | WireKind::Event);
        let visits = [true, false].into_iter().filter(|_| world.has_kubernetes()).map(kinds::visit);
        kinds::LEGEND.into_iter().filter(appears).map(kinds::mark).chain(visits).map(line).collect_view()
    };
    let root = NodeRef::<leptos::html::Div>::new();
    root.on_load(|root| dom::keep_in_sight(&root));

    let close = move || is_open.set(false);
    close_on_escape(close);
    let width = use_width(root);
    Effect::new(move |was_shown: Option<bool>| {
        let is_shown = width.get() > 0.0;
        if was_shown == Some(true) && !is_shown {
            close();
        }
        is_shown
    });

    view! {
        <div class="diagram-legend" role="dialog" aria-label="Legend" node_ref=root>
            <p>"Each arrow starts at the caller."</p>
            <ul aria-label="Legend: messages on the wire; a hollow shape is the answer">{lines}</ul>
        </div>
    }
}
