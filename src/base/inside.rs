//! The address of an inside: `?inside=scheduler`, or `?inside=kubelet/worker1`. After a link, it also has that link's write.

use crate::base::router::{HistoryEntry, Parameter, Router};
use crate::base::shown::{Closeup, ShownEvent, ShownLink};
use leptos::prelude::*;
use protocol::decisions::Target;

fn addressed(router: Router) -> Option<Target> {
    Target::parse(&js_sys::decode_uri_component(&router.parameter(Parameter::Inside)?).ok()?.as_string()?)
}

/// The inside that belongs in the address. Reactive.
pub fn open(shown: &ShownLink) -> Option<Target> {
    shown.inside.track();
    untrack(|| shown.with(|shown| shown.addressed_inside().cloned()))
}

/// Opens the inside that the address names, or closes one that it does not name.
pub fn read_address(router: Router, shown: &ShownLink) {
    match addressed(router) {
        target if target == untrack(|| open(shown)) => {}
        None => shown.send(ShownEvent::CloseupClosed),
        Some(target) => shown.open(Closeup::Inside(target)),
    }
}

/// Keeps the open inside in the address, so that links and the browser's Back work.
pub fn write_address(router: Router, shown: &'static ShownLink) {
    Effect::new(move |_| {
        let (target, before) = (open(shown), addressed(router));
        // A frame must not add to the history of the page around it.
        if target != before && !router.embedded {
            let entry = if before.is_none() { HistoryEntry::New } else { HistoryEntry::Current };
            router.set_parameter(Parameter::Inside, target.map(|target| target.address()).as_deref(), entry);
        }
    });
}
