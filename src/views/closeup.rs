//! What all closeups share. A closeup has the place of the picture, and one way back.

use crate::base::layout::{Layout, Pane};
use crate::base::shown::{Closeup, Selection, ShownEvent};
use crate::base::{dom, escape::close_on_escape_unless};
use crate::link::world_link::{InsidesFacet, PanelFacet};
use crate::views::{hooks::in_next_frame, panel_frame::sight};
use leptos::prelude::*;
use page::words::escape_direction;
use picture::insides::Reading;
use picture::way_back::destination;

/// The button that closes the visible closeup, and is named after where that leads. Escape does the same.
#[component]
pub fn WayBack(
    /// The part that the closeup shows, whose button gets the focus afterward. Without it, that is the selected one.
    #[prop(optional, into)]
    part: MaybeProp<protocol::Part>,
) -> impl IntoView {
    let world = PanelFacet::from_context();
    let opener = StoredValue::new_local(document().active_element().filter(|it| it.tag_name() == "BUTTON"));

    let close = move || {
        let (opener, part) = (opener.get_value(), part.get_untracked());
        world.shown.send(ShownEvent::CloseupClosed);
        // The closeup before it takes the focus itself.
        if world.shown.closeup.read_untracked().is_some() {
            return;
        }

        request_animation_frame(move || {
            dom::focus_first("#view-diagram [tabindex='0']");
            let selected = sight::button(world.shown.part.get_untracked().or(part).as_ref());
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

    let name = Memo::new(move |_| world.shown.with(destination));

    view! {
        <button
            type="button"
            class="button small way-back"
            aria-label=move || format!("Back to {}", name.get())
            title=move || format!("Back to {} (Escape)", name.get())
            node_ref=button
            on:click=move |_| close()
        >
            <svg viewBox="0 0 20 20" aria-hidden="true"><path d="M16 10H4M9 5l-5 5 5 5" /></svg>
            {name}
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

/// Reads a key with `etcdctl`, and shows an object as YAML. A presentation has no console, so it only shows the value.
pub fn read_key(world: InsidesFacet, layout: Layout, Reading { command, version, is_object }: Reading) {
    let is_presented = world.playback.is_presented.get_untracked();
    if !is_presented {
        world.run(command);
    }

    if is_object {
        world.shown.open(Closeup::Decoded(version));
    } else if is_presented {
        world.shown.send(ShownEvent::Selected(Selection::Key(version.key.into_bytes())));
    } else {
        layout.reveal(Pane::Console);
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
