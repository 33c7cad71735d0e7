//! The watch streams from and to a component.

use crate::base::component::title;
use crate::link::world_link::PanelFacet;
use leptos::prelude::*;
use protocol::{Part, WatchView};

/// Empty if there are none.
#[component]
pub fn Watches(name: Part) -> impl IntoView {
    let world = PanelFacet::from_context();
    let watches = Memo::new(move |_| {
        let is_own = |watch: &&WatchView| name.member() == Some(&watch.member) || watch.client == name;
        world.inside.watches.read().iter().filter(is_own).cloned().collect::<Vec<_>>()
    });

    let line = |watch: WatchView| {
        let events = format!(" · {} {} so far", watch.events, if watch.events == 1 { "event" } else { "events" });
        view! {
            <li>
                <span class="of c-learner">{title(&watch.client)}</span>
                " watches "
                <code>{watch.keys}</code>
                " at "
                <span class="of c-etcd">{watch.member}</span>
                <span class="quiet">{events}</span>
            </li>
        }
    };

    view! {
        <div>
            <Show when=move || !watches.read().is_empty()>
                <h3>"Watch streams"</h3>
                <ul class="watch-list" aria-label="Watch streams">
                    {move || watches.get().into_iter().map(line).collect_view()}
                </ul>
            </Show>
        </div>
    }
}
