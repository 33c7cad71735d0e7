//! The way from the picture of a lesson to the whole cluster, and back.

use crate::base::layout::ClusterView;
use crate::base::shown::ShownEvent;
use crate::link::world_link::WorkbenchFacet;
use leptos::prelude::*;
use page::shown::Shown;

#[component]
pub fn PictureSwitch() -> impl IntoView {
    let shown = WorkbenchFacet::from_context().shown;

    // A player and a closeup have their own ways back.
    let is_offered = move || {
        shown.with(|it| it.has_excerpt() && it.story().is_none() && it.followed().is_none() && it.closeup().is_none())
    };
    let is_away = move || shown.cast.read().is_none();
    let switch =
        move |_| shown.send(if is_away() { ShownEvent::Resumed } else { ShownEvent::ViewChosen(ClusterView::Diagram) });

    // Below the whole cluster, the row stays without its button, so that the diagram does not move.
    view! {
        <Show when=move || is_offered() || shown.with(Shown::is_whole)>
            <div class="picture-switch" class:away=is_away>
                <Show when=is_offered>
                    <button type="button" class="button small" class:plain=move || !is_away() on:click=switch>
                        {move || if is_away() { "Back to the subject" } else { "Whole cluster" }}
                    </button>
                </Show>
            </div>
        </Show>
    }
}
