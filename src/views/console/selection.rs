//! Selects and copies text as a terminal does.

use super::field;
use leptos::prelude::{document, window};
use page::console::{line::Line, text::name_at};
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlTextAreaElement, MouseEvent};

/// The selected text outside of fields, if there is any.
pub fn in_page() -> Option<String> {
    let selection = window().get_selection().ok()??;
    (!selection.is_collapsed()).then(|| selection.to_string().into())
}

/// Copies the selection. Unlike the Clipboard API, this needs no permission, and is done before the next key pastes.
pub fn copy() -> Option<()> {
    let document = document();
    let exec_command: js_sys::Function =
        js_sys::Reflect::get(&document, &"execCommand".into()).ok()?.dyn_into().ok()?;
    exec_command.call1(&document, &"copy".into()).ok().map(drop)
}

/// Extends the word that a double click has selected, which ends at a hyphen, to the whole name.
pub fn extend_to_name(event: &MouseEvent) -> Option<()> {
    let target = event.target()?.dyn_into::<Element>().ok()?;
    if let Some(prompt) = target.dyn_ref::<HtmlTextAreaElement>() {
        let [start, end] = name_around(&field::read(prompt))?;
        return prompt.set_selection_range(start, end).ok();
    }

    // A program may have printed the name in pieces.
    target.closest(".line, .screen").ok()??.normalize();
    let selection = window().get_selection().ok()??;
    let node = selection.anchor_node()?;
    let [start, end] = name_around(&Line::from_browser(node.node_value()?, selection.anchor_offset()))?;
    selection.set_base_and_extent(&node, start, &node, end).ok()
}

/// Where the name at the cursor begins and ends, in the browser's units.
fn name_around(line: &Line) -> Option<[u32; 2]> {
    let name = name_at(&line.text, line.cursor)?;
    Some([name.start, name.end].map(|cursor| Line { cursor, ..line.clone() }.browser_cursor()))
}
