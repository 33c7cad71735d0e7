//! Offers an application to look at, while the cluster beside your notes has none.

use crate::base::button::Button;
use crate::link::world_link::{DiagramFacet, Phase};
use leptos::prelude::*;
use protocol::naming::is_system_namespace;

/// Its name is one that no course uses.
const COMMANDS: &str =
    "kubectl create deployment example --image=nginx --replicas=3 && kubectl expose deployment example --port=80";

#[component]
pub fn ExampleOffer() -> impl IntoView {
    let world = DiagramFacet::from_context();
    let is_empty = Memo::new(move |_| {
        if world.phase.get() != Phase::Ready || !world.has_add_ons() {
            return false;
        }
        world.inside.objects.read().open().is_some_and(|objects| {
            let yours = objects.spaces.iter().filter(|space| !is_system_namespace(&space.name));
            !objects.spaces.is_empty() && yours.flat_map(|space| &space.apps).all(|app| app.workloads.is_empty())
        })
    });

    view! {
        <Show when=move || is_empty.get()>
            <Button classes="button small example-offer" on_press=move |_| world.run(COMMANDS.to_owned())>
                "Add an example application"
            </Button>
        </Show>
    }
}
