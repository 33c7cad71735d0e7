//! What all closeups share. A closeup has the place of the picture, and one way back.

use crate::base::layout::{Layout, Pane};
use crate::base::shown::{Closeup, ShownEvent};
use crate::base::{dom, escape::close_on_escape_unless};
use crate::link::world_link::PanelFacet;
use crate::views::{hooks::in_next_frame, panel_frame::sight};
use leptos::prelude::*;
use page::words::escape_direction;

/// The button that closes the visible closeup. Escape does the same.
#[component]
pub fn WayBack() -> impl IntoView {
    let world = PanelFacet::from_context();
    let opener = StoredValue::new_local(document().active_element().filter(|it| it.tag_name() == "BUTTON"));

    let close = move || {
        let opener = opener.get_value();
        world.shown.send(ShownEvent::CloseupClosed);
        // The closeup before it takes the focus itself.
        if world.shown.closeup.read_untracked().is_some() {
            return;
        }

        request_animation_frame(move || {
            dom::focus_first("#view-diagram [tabindex='0']");
            let selected = sight::button(world.shown.part.get_untracked().as_ref());
            [selected, opener].iter().flatten().for_each(dom::focus_element);
        });
    };
    // In a presentation, the key ends that first.
    let layout: Layout = expect_context();
    let is_visible = Memo::new(move |_| layout.shows(Pane::Cluster));
    Effect::new(move || {
        if is_visible.get() {
            close_on_escape_unless(world.playback.is_presented.into(), close);
        }
    });

    // On a phone, the panel that opens a closeup can be a screen away. A frame must not scroll the page around it.
    let button = NodeRef::<leptos::html::Button>::new();
    Effect::new(move || {
        world.shown.closeup.track();
        in_next_frame(move || {
            if let Some(button) = button.get_untracked().filter(|_| document().has_focus() == Ok(true)) {
                dom::keep_in_sight(&button);
            }
        });
    });

    view! {
        <button type="button" class="button small way-back" aria-label="Back to the picture" title="Back to the picture (Escape)" node_ref=button on:click=move |_| close()>
            <svg viewBox="0 0 20 20" aria-hidden="true"><path d="M16 10H4M9 5l-5 5 5 5" /></svg>
            "Back"
        </button>
    }
}

/// A closeup that is a long text or table.
#[component]
pub fn CloseupFrame(title: String, children: Children) -> impl IntoView {
    let title = escape_direction(&title).into_owned();
    let body = NodeRef::<leptos::html::Div>::new();
    body.on_load(|body| dom::focus_element(&body));

    view! {
        <section class="closeup" aria-label=title.clone()>
            <div class="closeup-head"><WayBack /><h2>{title.clone()}</h2></div>
            <div class="inside" tabindex="0" role="group" aria-label="Content" node_ref=body>{children()}</div>
        </section>
    }
}

/// Opens a closeup, and is pressed while that is visible.
#[component]
pub fn CloseupButton(
    closeup: Closeup,
    label: &'static str,
    #[prop(default = "button")] class: &'static str,
) -> impl IntoView {
    let shown = PanelFacet::from_context().shown;
    let closeup = StoredValue::new(closeup);
    let is_open = move || match (shown.closeup.get(), closeup.get_value()) {
        // Without a node in its address, an inside chooses one itself.
        (Some(Closeup::Inside(open)), Closeup::Inside(own)) if open.instance.is_none() => {
            open.component == own.component
        }
        (open, own) => open == Some(own),
    };
    let toggle =
        move |_| if is_open() { shown.send(ShownEvent::CloseupClosed) } else { shown.open(closeup.get_value()) };

    view! { <button type="button" class=class aria-pressed=move || is_open().to_string() on:click=toggle>{label}</button> }
}
