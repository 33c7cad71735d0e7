//! Which component's inside is open, and its address: `?inside=scheduler`, or `?inside=kubelet/worker1`.

use crate::base::router::{HistoryEntry, Parameter, Router};
use leptos::prelude::*;
pub use picture::component::target_of;
use protocol::decisions::Target;

/// The open inside, kept in step with the address, so that links and the browser's Back work.
pub fn follow_address(router: Router) -> RwSignal<Option<Target>> {
    let addressed =
        move || Target::parse(&js_sys::decode_uri_component(&router.parameter(Parameter::Inside)?).ok()?.as_string()?);
    let open = RwSignal::new(addressed());
    // A frame must not add to the history of the page around it.
    if router.embedded {
        return open;
    }

    Effect::new(move |_| {
        router.visits.track();
        router.has_returned.track();
        if open.get_untracked().filter(|target| target.focus.is_none()) != addressed() {
            open.set(addressed());
        }
    });
    Effect::new(move |_| {
        // A focus belongs to the replay of a command, which has an address of its own.
        let target = open.get().filter(|target| target.focus.is_none());
        if target != addressed() {
            let entry = if addressed().is_none() { HistoryEntry::New } else { HistoryEntry::Current };
            router.set_parameter(Parameter::Inside, target.map(|target| target.address()).as_deref(), entry);
        }
    });
    open
}
