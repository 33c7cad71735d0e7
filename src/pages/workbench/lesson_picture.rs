//! The way from the picture of a lesson to the whole cluster, and back.

use crate::base::layout::Layout;
use crate::link::world_link::{Narrator, WorkbenchFacet};
use leptos::prelude::*;
use lesson::spotlight::View;

#[component]
pub fn PictureSwitch() -> impl IntoView {
    let spotlight = WorkbenchFacet::from_context().spotlight;
    let layout: Layout = expect_context();

    Effect::new(move || {
        layout.view.track();
        layout.inside.track();
        spotlight.is_covered.set(spotlight.chosen.read().view.as_ref().is_some_and(|view| !layout.is_showing(view)));
    });

    // A story and an inside have their own ways back.
    let is_offered = move || {
        spotlight.view_of_lesson().is_some()
            && spotlight.narrator.get() < Some(Narrator::Drawing)
            && layout.inside.read().is_none()
    };
    let is_away = move || spotlight.cast.read().is_none();
    let switch = move |_| match spotlight.view_of_lesson().filter(|_| is_away()) {
        Some(view) => {
            spotlight.set(Narrator::Tip, None);
            spotlight.shows_all.set(false);
            layout.show(&view);
        }
        None => {
            spotlight.shows_all.set(true);
            layout.show(&View::Diagram);
        }
    };

    view! {
        <Show when=is_offered>
            <div class="picture-switch" class:away=is_away>
                <button type="button" class="button small" class:plain=move || !is_away() on:click=switch>
                    {move || if is_away() { "Back to the subject" } else { "Whole cluster" }}
                </button>
            </div>
        </Show>
    }
}
