//! The switch for the visitors of a Service.

use crate::base::button::Button;
use crate::link::world_link::DiagramFacet;
use leptos::prelude::*;
use protocol::objects::{TRAFFIC_RATE, traffic_minutes};
use protocol::{Input, ToWorld};

#[component]
pub fn VisitorsButton(namespace: String, service: String) -> impl IntoView {
    let world = DiagramFacet::from_context();
    let target = StoredValue::new((namespace, service));
    let has_visitors = Memo::new(move |_| {
        let (namespace, service) = &*target.read_value();
        world.flows.read().iter().any(|flow| flow.has_load && flow.namespace == *namespace && flow.service == *service)
    });

    let switch = move |_| {
        let (namespace, service) = target.get_value();
        world.send(&ToWorld::Input(Input::Traffic { namespace, service, is_on: !has_visitors.get_untracked() }));
    };
    let about = format!("{TRAFFIC_RATE} requests a second, for up to {} minutes", traffic_minutes(TRAFFIC_RATE));

    view! {
        <Button title=about on_press=switch>
            {move || if has_visitors.get() { "Stop the visitors" } else { "Send visitors" }}
        </Button>
    }
}
