//! The buttons above the console in the layout for teaching: the stories, the visitors, and Present.

use crate::base::shown::ShownEvent;
use crate::base::{
    layout::{Breakage, Layout},
    lazy::{LazyView, wasm_split},
};
use crate::link::world_link::BreakageFacet;
use crate::views::{player::PresentButton, visitors::VisitorsButton};
use leptos::prelude::*;
use page::breakage::{ETCD_STORIES, FRONT_STORIES};
use protocol::timeline::{NAMESPACE, SERVICE};

#[wasm_split(stories, fallible)]
pub(crate) fn lazy_story_buttons() -> LazyView {
    Ok(ViewFn::from(StoryButtons))
}

#[component]
fn StoryButtons() -> impl IntoView {
    let world = BreakageFacet::from_context();
    let layout: Layout = expect_context();

    // A story would spoil the cluster of an exercise or a note.
    let stories = move || {
        world.phase.track();
        let stories = if world.has_kubernetes() { FRONT_STORIES } else { ETCD_STORIES };
        stories.into_iter().filter(|_| world.prepared_for().is_none()).collect::<Vec<_>>()
    };
    let story_button = move |(name, story): (&'static str, Breakage)| {
        view! {
            <button
                type="button"
                class="button"
                data-break=name
                aria-current=move || (layout.shown.story.get() == Some(story)).to_string()
                on:click=move |_| layout.shown.send(ShownEvent::StoryBegun(story))
            >
                {story.title()}
            </button>
        }
    };

    let is_website = |namespace: &str, name: &str| namespace == NAMESPACE && name == SERVICE;
    let has_website = Memo::new(move |_| {
        world.kubernetes.read().services.iter().any(|service| is_website(&service.namespace, &service.name))
    });

    view! {
        <div class="teach-buttons" role="toolbar" aria-label="Stories" data-one-stop="">
            <For each=stories key=|(name, _)| *name children=story_button />
            <div class="teach-tools">
                <Show when=move || has_website.get()>
                    <VisitorsButton namespace=NAMESPACE.to_owned() service=SERVICE.to_owned() class:small=true class:plain=true />
                </Show>
                <PresentButton />
            </div>
        </div>
    }
}
