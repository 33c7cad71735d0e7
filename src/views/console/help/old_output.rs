//! Makes old output one tab stop, in which Up and Down reach the buttons and tables.

use super::on_page;
use crate::base::dom;
use crate::views::hooks::closest;
use leptos::{ev, prelude::*};
use web_sys::{Element, KeyboardEvent};

const CONTROLS: &str = "button, a, summary, .ruled";

/// Listens for the keys until the current owner ends. Nothing happens before one is pressed, so output costs no more.
pub fn listen() {
    dom::listen(document(), ev::keydown, |event| match event.key().as_str() {
        "Tab" => on_page(".console-log").iter().for_each(skip_old_controls),
        "ArrowUp" | "ArrowDown" if !event.shift_key() => _ = move_focus(&event),
        _ => {}
    });
}

/// Only the latest command keeps its tab stops.
fn skip_old_controls(log: &Element) {
    let is_typed = |element: &Element| element.has_attribute("data-typed");
    let found = dom::all(log, &format!("[data-typed], {CONTROLS}"));
    let latest = found.iter().rposition(is_typed).unwrap_or(0);

    for control in found[..latest].iter().filter(|element| !is_typed(element)) {
        dom::set_if_changed(control, "tabindex", "-1");
    }
}

/// Beyond the first or last control, the key scrolls as usual.
fn move_focus(event: &KeyboardEvent) -> Option<()> {
    let mut controls = dom::all(&closest(event, ".console-log")?, CONTROLS);
    let target: Element = event_target(event);
    let at = controls.iter().position(|control| *control == target).unwrap_or(controls.len());

    if event.key() == "ArrowUp" {
        controls.truncate(at);
        controls.reverse();
    } else {
        controls.drain(..at);
    }

    // A control in a folded tip does not accept the focus.
    for control in controls.iter().filter(|control| **control != target) {
        dom::focus_element(control);
        if dom::has_focus(control) {
            event.prevent_default();
            break;
        }
    }
    Some(())
}
