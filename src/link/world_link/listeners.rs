//! Functions that are called for the world's events, each until its reactive owner is cleaned up.

use leptos::prelude::*;
use std::rc::{Rc, Weak};

type Listener<Event> = dyn Fn(&Event);

/// The listeners for one kind of event; a handle that can be copied.
pub(super) struct Listeners<Event: 'static>(StoredValue<Vec<Weak<Listener<Event>>>, LocalStorage>);

impl<Event> Listeners<Event> {
    pub(super) fn new() -> Self {
        Self(StoredValue::new_local(Vec::new()))
    }

    pub(super) fn add(&self, listener: impl Fn(&Event) + 'static) {
        let listener: Rc<dyn Fn(&Event)> = Rc::new(listener);
        self.0.update_value(|listeners| {
            listeners.retain(|listener| listener.strong_count() > 0);
            listeners.push(Rc::downgrade(&listener));
        });
        // The current owner holds the only strong reference, and drops it when it is cleaned up.
        StoredValue::new_local(listener);
    }

    pub(super) fn call(&self, event: &Event) {
        // A listener may add or end others, so this goes through a copy.
        for listener in self.0.get_value().iter().filter_map(Weak::upgrade) {
            untrack(|| listener(event));
        }
    }
}
