//! Which component's inside is open, and its address: `?inside=scheduler`, or `?inside=kubelet/worker1`.

use crate::base::{
    dom,
    router::{self, Router},
};
use leptos::prelude::*;
pub use picture::component::target_of;
use protocol::decisions::Target;
use wasm_bindgen::JsValue;

pub const PARAMETER: &str = "inside=";

/// A query, with its `?`, that names another inside or none.
fn replace_in_query(query: &str, target: Option<&Target>) -> String {
    let own = target.map(|target| format!("{PARAMETER}{}", target.address()));

    let others = query.split('&').filter(|pair| !pair.is_empty() && !pair.starts_with(PARAMETER));
    let pairs: Vec<&str> = others.chain(own.as_deref()).collect();
    if pairs.is_empty() { String::new() } else { format!("?{}", pairs.join("&")) }
}

/// The open inside, kept in step with the address, so that links and the browser's Back work.
pub fn follow_address(router: Router) -> RwSignal<Option<Target>> {
    let addressed = move || Target::parse(&js_sys::decode_uri_component(&router.asked(PARAMETER)?).ok()?.as_string()?);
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
            write_address(target.as_ref(), addressed().is_none());
        }
    });
    open
}

fn write_address(target: Option<&Target>, is_new_entry: bool) -> Option<()> {
    let window = dom::window()?;
    let location = window.location();
    let address = location.pathname().ok()? + &replace_in_query(&router::query(), target) + &location.hash().ok()?;

    let history = window.history().ok()?;
    match is_new_entry {
        true => history.push_state_with_url(&JsValue::NULL, "", Some(&address)).ok(),
        false => history.replace_state_with_url(&JsValue::NULL, "", Some(&address)).ok(),
    }
}
