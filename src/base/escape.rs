//! Escape closes what you have opened last, wherever the focus is.

use crate::base::dom;
use leptos::{ev, prelude::*};
use std::cell::RefCell;
use std::rc::Rc;
use web_sys::{Element, KeyboardEvent};

/// These have their own use for the key.
const FIELDS: &str = "textarea, [contenteditable]";
/// The browser closes these, which lie above everything else.
const ABOVE: &str = "dialog[open], :popover-open";

/// Something that is open.
struct Layer {
    close: Box<dyn Fn()>,
    is_spared: Signal<bool>,
}

thread_local! {
    /// The latest is last.
    static OPEN: RefCell<Vec<Rc<Layer>>> = RefCell::default();
}

/// Makes `close` the answer to Escape until the current owner ends, except while something later is open.
pub fn close_on_escape(close: impl Fn() + 'static) {
    close_on_escape_unless(false.into(), close);
}

/// The same, but the key passes it over while `is_spared` holds. It keeps its place in the order.
pub fn close_on_escape_unless(is_spared: Signal<bool>, close: impl Fn() + 'static) {
    push(Rc::new(Layer { close: Box::new(close), is_spared }));
}

fn push(layer: Rc<Layer>) {
    let address = Rc::as_ptr(&layer).addr();
    OPEN.with_borrow_mut(|open| open.push(layer));
    on_cleanup(move || OPEN.with_borrow_mut(|open| open.retain(|other| Rc::as_ptr(other).addr() != address)));
}

/// Listens for the key until the current owner ends. A presenter's remote, which listens later, only gets it if nothing is open.
pub fn listen() {
    dom::listen(document(), ev::keydown, |event| {
        if event.key() == "Escape"
            && !is_taken(&event)
            && let Some(layer) = OPEN.with_borrow(|open| open.iter().rfind(|it| !it.is_spared.get_untracked()).cloned())
        {
            event.prevent_default();
            untrack(&layer.close);
        }
    });
}

fn is_taken(event: &KeyboardEvent) -> bool {
    event.default_prevented()
        || event_target::<Element>(event).matches(FIELDS) == Ok(true)
        || matches!(document().query_selector(ABOVE), Ok(Some(_)))
}
