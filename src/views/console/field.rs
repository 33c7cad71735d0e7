//! Converts between a text field of the browser and the types of `page::console`.

use leptos::prelude::window;
use page::console::{keyboard::KeyEvent, line::Line};
use web_sys::{HtmlTextAreaElement, KeyboardEvent};

/// Safari ends a composition before it reports the key that did so, with this code.
const INPUT_METHOD_CODE: u32 = 229;

pub fn key_event(event: &KeyboardEvent) -> KeyEvent {
    let platform = window().navigator().platform().ok();
    KeyEvent {
        key: event.key(),
        code: event.code(),
        ctrl: event.ctrl_key(),
        alt: event.alt_key(),
        shift: event.shift_key(),
        command: event.meta_key(),
        alt_graph: event.get_modifier_state("AltGraph"),
        is_composing: event.is_composing() || event.key_code() == INPUT_METHOD_CODE,
        is_apple: platform.is_some_and(|name| name.starts_with("Mac") || name.starts_with("iP")),
    }
}

pub fn read(field: &HtmlTextAreaElement) -> Line {
    Line::from_browser(field.value(), field.selection_start().ok().flatten().unwrap_or(u32::MAX))
}

pub fn write(field: &HtmlTextAreaElement, line: &Line) {
    field.set_value(&line.text);
    // If the browser does not move the cursor, it stays at the end.
    let _ = field.set_selection_range(line.browser_cursor(), line.browser_cursor());
}

/// The selected text, if there is any.
pub fn selected(field: &HtmlTextAreaElement) -> Option<String> {
    let end = Line::from_browser(field.value(), field.selection_end().ok()??);
    end.text.get(read(field).cursor..end.cursor).filter(|text| !text.is_empty()).map(str::to_owned)
}
