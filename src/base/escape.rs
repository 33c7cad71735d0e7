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

thread_local! {
    /// What closes each open thing, the latest last.
    static OPEN: RefCell<Vec<Rc<dyn Fn()>>> = RefCell::default();
}

/// Makes `close` the answer to Escape until the current owner ends, except while something later is open.
pub fn close_on_escape(close: impl Fn() + 'static) {
    push(Rc::new(close));
}

fn push(close: Rc<dyn Fn()>) {
    let address = Rc::as_ptr(&close).addr();
    OPEN.with_borrow_mut(|open| open.push(close));
    on_cleanup(move || OPEN.with_borrow_mut(|open| open.retain(|other| Rc::as_ptr(other).addr() != address)));
}

/// Listens for the key until the current owner ends. A presenter's remote, which listens later, only gets it if nothing is open.
pub fn listen() {
    dom::listen(document(), ev::keydown, |event| {
        if event.key() == "Escape"
            && !is_taken(&event)
            && let Some(close) = OPEN.with_borrow(|open| open.last().cloned())
        {
            event.prevent_default();
            untrack(|| close());
        }
    });
}

fn is_taken(event: &KeyboardEvent) -> bool {
    event.default_prevented()
        || event_target::<Element>(event).matches(FIELDS) == Ok(true)
        || matches!(document().query_selector(ABOVE), Ok(Some(_)))
}
