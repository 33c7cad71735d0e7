//! Converts between a text field of the browser and the types of `page::console`.

use leptos::{html::Textarea, prelude::*};
use leptos_use_resize_observer::use_resize_observer;
use page::console::{keyboard::KeyEvent, line::Line};
use web_sys::{HtmlElement, HtmlTextAreaElement, KeyboardEvent};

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

/// Makes a field as high as its text, in a browser that lacks `field-sizing`.
pub fn fit(field: &HtmlTextAreaElement) {
    let computed = window().get_computed_style(field).ok().flatten();
    let sizing = computed.and_then(|style| style.get_property_value("field-sizing").ok());
    if sizing.as_deref() == Some("content") {
        return;
    }

    // With its height, the field could only grow. A hidden field has none, and keeps that of one row.
    let style = HtmlElement::style(field);
    _ = style.remove_property("height");
    if field.scroll_height() > field.client_height() {
        _ = style.set_property("height", &format!("{}px", field.scroll_height()));
    }
}

/// Fits a field again whenever it appears, or its text wraps at another width.
pub fn follow_width(field: NodeRef<Textarea>) {
    use_resize_observer(field, move |_, _| {
        // A change of the size within the observer would be reported as an error.
        request_animation_frame(move || {
            if let Some(field) = field.try_get_untracked().flatten() {
                fit(&field);
            }
        });
    });
}
