//! The story of a command, step by step, with captions below the inside of the component that acts, or below the diagram.

use crate::base::{
    component::{Family, short_title},
    dom, inside,
    layout::{ClusterView, Layout, Pane, mark_page},
    lazy::{LazyView, wasm_split},
};
use crate::link::world_link::{Known, Scene, Shot, StoryFacet};
use crate::views::hooks::{after, closest};
use leptos::{ev, prelude::*};
use leptos_use_event_listener::use_event_listener;
use page::follow::{self, Hop};
use protocol::{Story, decisions::Target};
use web_sys::KeyboardEvent;

/// The id of the timeline's track, which gets the focus after a story.
pub const TRACK: &str = "timeline-track";

/// The state of the cluster before the first step, and after each.
fn scenes(story: &Story, now: &Known) -> Vec<Scene> {
    // Workloads keep their current colors, and stories do not include the state of component processes.
    let (workloads, components) = (now.workloads.clone(), now.components.clone());
    let mut known = Known { workloads, components, ..Known::default() };
    known.take(story.before.clone());
    let members = story.steps.first().map(|step| step.members.clone()).unwrap_or_default();
    let mut scenes = vec![Scene { members, known: known.clone() }];
    for step in &story.steps {
        known.take(step.news.clone());
        scenes.push(Scene { members: step.members.clone(), known: known.clone() });
    }
    scenes
}

/// Opens the inside of each step's component, and returns the button that switches between that and the diagram.
fn open_insides(world: StoryFacet, layout: Layout, hops: &[Option<Hop>]) -> impl IntoView + use<> {
    let target = |hop: &Hop| Some(Target { focus: Some(hop.focus.clone()), ..inside::target_of(&hop.actor)? });
    let targets: Vec<_> = hops.iter().map(|hop| target(hop.as_ref()?)).collect();
    let targets = StoredValue::new(targets);
    let current = move || targets.with_value(|targets| targets.get(world.playback.at.get()).cloned().flatten());

    // A link leads to a presentation of the diagram.
    let wants_inside = RwSignal::new(!world.playback.is_presented.get_untracked());
    Effect::new(move |_| layout.inside.set(current().filter(|_| wants_inside.get())));
    on_cleanup(move || {
        if world.playback.story.with_untracked(Option::is_none) {
            layout.inside.set(None);
        }
    });

    let switch = move |_| wants_inside.set(layout.inside.with_untracked(Option::is_none));
    view! {
        <button type="button" class="button" disabled=move || current().is_none() on:click=switch>
            {move || if layout.inside.with(Option::is_some) { "Show the diagram" } else { "Look inside" }}
        </button>
    }
}

#[wasm_split(views, fallible)]
pub(crate) fn lazy_replay(story: Story) -> LazyView {
    Ok(ViewFn::from(move || view! { <Replay story=story.clone() /> }))
}

#[component]
fn Replay(story: Story) -> impl IntoView {
    let world = StoryFacet::from_context();
    let layout: Layout = expect_context();
    // The captions are about the diagram, so another view ends them.
    layout.view.set(ClusterView::Diagram);
    layout.reveal(Pane::Cluster);
    Effect::new(move |_| {
        if layout.view.get() != ClusterView::Diagram {
            world.end_story();
        }
    });
    let at = world.playback.at;
    let last = story.steps.len().saturating_sub(1);
    // A link may name a step that does not exist in this release.
    at.set(at.get_untracked().min(last));
    let scenes = world.kubernetes.with_untracked(|now| scenes(&story, now));
    let label = format!("Replay of {}", story.text);
    let captions: Vec<String> = story.steps.iter().map(|step| step.caption.clone()).collect();
    // In a cluster with only etcd, the story is about the messages between the members.
    let hops = if untrack(|| world.has_kubernetes()) { follow::hops(&story) } else { Vec::new() };
    layout.inside.set(None);
    let switch = (!hops.is_empty()).then(|| open_insides(world, layout, &hops));
    mark_page("follows");
    let trace = move |_| {
        world.end_story();
        layout.reveal(Pane::Console);
        world.follow(story.command, story.text.clone());
    };
    let steps = StoredValue::new(story.steps);
    Effect::new(move |_| {
        let now = at.get();
        steps.with_value(|steps| {
            let Some(step) = steps.get(now) else { return };
            let (before, after) = (scenes[now].clone(), scenes[now + 1].clone());
            world.highlighted.set(step.about.clone());
            world.playback.shot.set(Some(Shot { before, wire: step.wire.clone(), after }));
        });
    });
    let close = move || {
        world.end_story();
        dom::after(0, || dom::focus(TRACK));
    };
    let key = move |event: KeyboardEvent| {
        let is_here = closest(&event, ".replay").is_some();
        // A presentation fills the page, so its keys also work after a click on the diagram.
        if event.default_prevented() || !(is_here || world.playback.is_presented.get_untracked()) {
            return;
        }
        let now = at.get_untracked();
        match event.key().as_str() {
            "ArrowRight" => at.set((now + 1).min(last)),
            "ArrowLeft" => at.set(now.saturating_sub(1)),
            "Home" => at.set(0),
            "End" => at.set(last),
            "f" => present(world),
            "Escape" if world.playback.is_presented.get_untracked() => present(world),
            "Escape" => close(),
            _ => return,
        }
        event.prevent_default();
    };
    let _ = use_event_listener(window(), ev::keydown, key);
    let shown = captions.clone();
    let dots = captions.into_iter().enumerate().map(|(index, caption)| {
        let label = format!("Step {}: {caption}", index + 1);
        let actor = hops.get(index).and_then(|hop| Some(&hop.as_ref()?.actor));
        view! {
            <li class=actor.map(|actor| Family::of(actor).class())>
                <button
                    type="button"
                    aria-label=label
                    data-hop=actor.map(short_title)
                    aria-current=move || (at.get() == index).then_some("step")
                    on:click=move |_| at.set(index)
                >
                    {(index + 1).to_string()}
                </button>
            </li>
        }
    });
    after(0, || dom::focus("replay-caption"));
    view! {
        <section class="replay" aria-label=label>
            <p class="replay-caption" id="replay-caption" tabindex="-1" aria-live="polite">
                <span class="replay-number">{move || (at.get() + 1).to_string()}</span>
                {move || shown.get(at.get()).cloned().unwrap_or_default()}
            </p>
            <div class="replay-steps">
                <button
                    type="button"
                    class="button"
                    aria-label="Previous step"
                    disabled=move || at.get() == 0
                    on:click=move |_| at.update(|at| *at = at.saturating_sub(1))
                >
                    "←"
                </button>
                <ol>{dots.collect_view()}</ol>
                <button
                    type="button"
                    class="button primary"
                    aria-label="Next step"
                    disabled=move || at.get() == last
                    on:click=move |_| at.update(|at| *at = (*at + 1).min(last))
                >
                    "→"
                </button>
            </div>
            <div class="replay-actions">
                {switch}
                <button
                    type="button"
                    class="button replay-trace"
                    title="Every message of this command, with its times"
                    on:click=trace
                >
                    "Trace"
                </button>
                <button
                    type="button"
                    class="button"
                    title="Picture and captions on the full screen (F)"
                    on:click=move |_| present(world)
                >
                    {move || if world.playback.is_presented.get() { "Leave the presentation" } else { "Present" }}
                </button>
                <button type="button" class="button" on:click=move |_| close()>"Back to now"</button>
            </div>
        </section>
    }
}

/// Expands diagram and captions to the whole page, and to the whole screen if the browser allows it; or restores the
/// layout.
fn present(world: StoryFacet) {
    let page = document();
    let is_presented = !world.playback.is_presented.get_untracked();
    world.playback.is_presented.set(is_presented);
    if !is_presented {
        if page.fullscreen_element().is_some() {
            page.exit_fullscreen();
        }
    } else if let Ok(Some(cluster)) = page.query_selector(".cluster") {
        // If the browser refuses, the page stays as large as its window.
        let _ = cluster.request_fullscreen();
    }
}
