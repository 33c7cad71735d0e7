//! The buttons in an element with `data-one-stop` are one stop for the Tab key, and the arrow keys move between them.
//!
//! Nothing happens before a key is pressed, so this also serves the build's markup and painted pictures.
//!
//! Screen readers only pass the arrow keys on in an element with `role="toolbar"`. Tables do without it, because a
//! reader's own keys are better there.

use crate::base::dom;
use leptos::{ev, prelude::*};
use web_sys::{Element, KeyboardEvent};

const GROUP: &str = "[data-one-stop]";
const BUTTONS: &str = "button:enabled, [role=button][tabindex]";
const CHOSEN: &str = "[aria-pressed=true], [aria-current=true]";
/// These have their own rules for the arrow keys.
const MAPS: &str = ".diagram, .object-sheet";
const HINT: &str = "The arrow keys move within this group.";

/// Listens for the keys, and names them while you are in a group.
#[component]
pub fn OneStop() -> impl IntoView {
    dom::listen(document(), ev::keydown, |event| match event.key().as_str() {
        _ if event.default_prevented() || event.alt_key() || event.ctrl_key() || event.meta_key() => {}
        "Tab" => {
            document().body().iter().flat_map(|body| dom::all(body, GROUP)).for_each(|group| leave_one_stop(&group))
        }
        _ => _ = move_focus(&event),
    });

    let is_in_group = RwSignal::new(false);
    let selector = format!(":is({GROUP}, {MAPS}) :is({BUTTONS}):focus-visible");
    dom::listen(document(), ev::keyup, move |_| {
        is_in_group.set(matches!(document().query_selector(&selector), Ok(Some(_))));
    });
    dom::listen(document(), ev::pointerdown, move |_| is_in_group.set(false));

    view! { <p class="key-hint" aria-hidden="true" hidden=move || !is_in_group.get()>{HINT}</p> }
}

fn buttons(group: &Element) -> Vec<Element> {
    let mut buttons = dom::all(group, BUTTONS);
    buttons.retain(|button| {
        // A drawn line has only one of the two.
        let area = button.get_bounding_client_rect();
        area.width() > 0.0 || area.height() > 0.0
    });
    buttons
}

/// Gives the stop to the button that has the focus, or else to the chosen one, or the first.
fn leave_one_stop(group: &Element) {
    let buttons = buttons(group);
    let chosen = || buttons.iter().find(|button| button.matches(CHOSEN) == Ok(true));
    let stop = buttons.iter().find(|button| dom::has_focus(button)).or_else(chosen).or(buttons.first());

    for button in &buttons {
        dom::set_if_changed(button, "tabindex", if Some(button) == stop { "0" } else { "-1" });
    }
    dom::set_if_changed(group, "aria-description", HINT);
}

/// A choice can start another cluster, so the arrow keys only move, and Enter or Space chooses.
fn move_focus(event: &KeyboardEvent) -> Option<()> {
    let focused = document().active_element()?;
    let buttons = buttons(&focused.closest(GROUP).ok()??);
    let at = buttons.iter().position(|button| *button == focused)?;

    let next = match event.key().as_str() {
        "ArrowRight" | "ArrowDown" => buttons.get(at + 1).or(buttons.first()),
        "ArrowLeft" | "ArrowUp" => buttons[..at].last().or(buttons.last()),
        "Home" => buttons.first(),
        "End" => buttons.last(),
        _ => None,
    };
    dom::focus_element(next?);
    event.prevent_default();
    Some(())
}
