//! What every panel has: a title, a text that scrolls, buttons that stay in place, and the ways to close it.

mod brief;
pub mod sight;

pub use brief::BriefPanel;

use crate::base::island::{Mount, Place};
use crate::base::shown::ShownEvent;
use crate::base::{component::Family, dom, escape::close_on_escape};
use crate::link::world_link::PanelFacet;
use crate::views::hooks::after;
use leptos::{html, prelude::*};

/// The element in the panel's place for views that live elsewhere.
#[derive(Clone, Copy, Default)]
pub struct PanelSlot(pub NodeRef<html::Div>);

/// Draws its children in the panel's place.
#[component]
pub fn InPanel(children: ChildrenFn) -> impl IntoView {
    let PanelSlot(slot) = expect_context();

    move || {
        let at = Place::new(slot.get()?.into());
        let children = children.clone();
        Some(untrack(move || view! { <Mount at>{children()}</Mount> }))
    }
}

#[component]
pub fn PanelFrame(
    #[prop(into)] title: String,
    /// Takes the place of the title, which remains the name of the panel.
    #[prop(optional, into)]
    heading: Option<ViewFn>,
    /// A few words beside the title, such as "running".
    #[prop(optional, into)]
    state: Signal<String>,
    family: Family,
    #[prop(default = ShownEvent::Deselected)] on_close: ShownEvent,
    #[prop(optional, into)] buttons: ViewFn,
    children: Children,
) -> impl IntoView {
    let shown = PanelFacet::from_context().shown;
    let root = NodeRef::<html::Section>::new();
    let body = NodeRef::<html::Div>::new();

    let opener = StoredValue::new_local(document().active_element());
    after(0, move || {
        let Some((root, body)) = root.get_untracked().zip(body.get_untracked()) else { return };
        // A frame must neither scroll the page around it nor take its focus.
        if document().has_focus() != Ok(true) {
            return;
        }

        // Where both do not fit, the panel wins.
        sight::keep(shown.part.get_untracked().as_ref());
        dom::keep_in_sight(&root);
        // The panel can be far from the picture in the order of the Tab key.
        let by_key = document().query_selector(
            ":is(.stage, .scene-picture, .object-view, .drill-state, .in-figure) :not(.insides):focus-visible",
        );
        if matches!(by_key, Ok(Some(_))) || dom::nobody_has_focus() {
            dom::focus_in_place(&body);
        }
    });

    let on_close = StoredValue::new(on_close);
    let close = move || {
        if root.get_untracked().is_some_and(|root| root.matches(":focus-within") == Ok(true)) {
            [sight::button(shown.part.get_untracked().as_ref()), opener.get_value()]
                .iter()
                .flatten()
                .for_each(dom::focus_in_place);
        }
        shown.send(on_close.get_value());
    };
    close_on_escape(close);

    // What a button changes begins at the top of the text.
    let to_top = move |_| {
        if let Some(body) = body.try_get_untracked().flatten() {
            body.set_scroll_top(0);
            dom::keep_in_sight(&body);
        }
    };

    view! {
        <section class=format!("panel {}", family.class()) aria-label=format!("{title} details") node_ref=root>
            <div class="panel-head">
                <h2>{heading.map_or_else(|| title.clone().into_any(), |heading| heading.run())}</h2>
                <span class="panel-state">{state}</span>
                <button type="button" class="icon-button" aria-label="Close the details" on:click=move |_| close()>
                    <svg viewBox="0 0 20 20" width="16" height="16" aria-hidden="true">
                        <path d="M5 5l10 10M15 5L5 15" fill="none" stroke="currentColor" stroke-width="1.7" />
                    </svg>
                </button>
            </div>
            <div class="panel-body" tabindex="0" role="group" aria-label="What it is and does" node_ref=body>
                {children()}
            </div>
            <div class="panel-buttons" on:click=to_top>{buttons.run()}</div>
        </section>
    }
}
