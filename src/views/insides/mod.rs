//! The inside of a component: a picture of its latest decision, and commands to try. It has the place of the diagram, or
//! is a figure in a note. `picture::insides` decides what it shows and says.

mod actions;
mod slide;
mod state;

use crate::base::lazy::{LazyView, wasm_split};
use crate::base::{
    dom,
    island::{Mount, Text},
    layout::{ClusterView, Layout, Pane, mark_page},
};
use crate::link::world_link::InsidesFacet;
use crate::views::hooks::keep_focus;
use actions::Actions;
use leptos::{html, prelude::*};
use lesson::data::Island;
use picture::insides::{profile::profile, slide::part_of, suggestions::Situation};
use protocol::decisions::{COMPONENTS, Component, Target};
use slide::Slide;
use state::Inside;
use web_sys::KeyboardEvent;

#[wasm_split(insides, fallible)]
pub(crate) fn lazy_insides() -> LazyView {
    Ok(ViewFn::from(Insides))
}

/// The inside that has the place of the diagram.
#[component]
fn Insides() -> impl IntoView {
    let world = InsidesFacet::from_context();
    let layout: Layout = expect_context();
    mark_page("shows-inside");

    let inside = Inside::new(layout.inside, Pane::Cluster);
    // While the inside closes, it has no target.
    let component = Memo::new(move |last: Option<&Component>| {
        inside.target.read().as_ref().map(|target| target.component).or(last.copied()).unwrap_or(Component::Etcd)
    });
    let is_latest = Memo::new(move |_| inside.target.read().as_ref().is_some_and(|target| target.focus.is_none()));
    let situation = Memo::new(move |_| {
        // A new world begins with a new phase.
        world.phase.track();
        let is_exercise = world.lab.read().is_some();
        Situation::new(&world.kubernetes.read(), world.nodes(), world.prepared_for().is_some(), is_exercise)
    });

    let host = NodeRef::<html::Div>::new();
    take_focus(host);
    keep_focus(host, move || {
        inside.report.track();
        inside.target.track();
        situation.track();
    });

    let close = move || {
        let part = inside.report.with_untracked(|report| part_of(report.as_ref()?));
        inside.target.set(None);
        request_animation_frame(move || {
            dom::focus_first(".diagram [tabindex='0']");
            if let Some(part) = part {
                dom::focus_first(&format!(".diagram [data-component=\"{part}\"]"));
            }
        });
    };
    let close_by_key = move |event: KeyboardEvent| {
        if event.key() == "Escape" {
            event.prevent_default();
            close();
        }
    };
    let has_sections = move || is_latest.get() && component.get() == Component::Etcd && inside.report.read().is_some();

    view! {
        <div
            class="insides"
            role="region"
            aria-label="Inside the component"
            tabindex="-1"
            node_ref=host
            on:keydown=close_by_key
        >
            <nav class="in-map" aria-label="Components">
                <button type="button" class="in-back" aria-label="Back to the diagram" on:click=move |_| close()>
                    "← Diagram"
                </button>
                <Stops current=component situation />
            </nav>
            <Slide inside component>
                <Show when=has_sections>
                    <EtcdSections />
                </Show>
            </Slide>
            <Show when=move || is_latest.get()>
                <Actions inside situation />
            </Show>
        </div>
    }
}

/// The button that has opened the inside is hidden by now. A frame must not take the focus from the page around it.
fn take_focus(host: NodeRef<html::Div>) {
    Effect::new(move || {
        let page_has_focus = document().has_focus() == Ok(true);
        let is_on_stage = matches!(document().query_selector(".stage :focus"), Ok(Some(_)));

        if let Some(host) = host.get().filter(|_| page_has_focus && (is_on_stage || dom::nobody_has_focus())) {
            dom::focus_element(&host);
        }
    });
}

/// A button for each component of the cluster.
#[component]
fn Stops(current: Memo<Component>, situation: Memo<Situation>) -> impl IntoView {
    let layout: Layout = expect_context();
    let present = move || {
        let has_kubernetes = situation.read().has_kubernetes;
        COMPONENTS.into_iter().filter(move |(component, _)| has_kubernetes || *component == Component::Etcd)
    };

    view! {
        <For each=present key=|(_, address)| *address let((component, _))>
            <button
                type="button"
                class=profile(component).family.class()
                aria-current=move || (current.get() == component).to_string()
                on:click=move |_| layout.inside.set(Some(Target::new(component)))
            >
                {profile(component).short_name}
            </button>
        </For>
    }
}

/// The ways to the other sections of the view of etcd.
#[component]
fn EtcdSections() -> impl IntoView {
    let layout: Layout = expect_context();
    let open = move |view| {
        layout.inside.set(None);
        layout.view.set(view);
        request_animation_frame(|| dom::focus("view-etcd"));
    };

    view! {
        <div class="in-sections">
            <button type="button" on:click=move |_| open(ClusterView::Raft)>"Members and Raft"</button>
            <button type="button" on:click=move |_| open(ClusterView::Keys)>"All keys"</button>
        </div>
    }
}

#[wasm_split(insides, fallible)]
pub(crate) fn lazy_inside_figures(text: Text) -> LazyView {
    Ok(ViewFn::from(move || view! { <InsideFigures text /> }))
}

/// Fills the figures of insides in a text.
#[component]
fn InsideFigures(text: Text) -> impl IntoView {
    let figures = text.islands(|island| if let Island::Inside(target) = island { Some(target.clone()) } else { None });
    figures.into_iter().map(|(at, target)| view! { <Mount at><InsideFigure target /></Mount> }).collect_view()
}

/// An inside as a figure in a note.
#[component]
fn InsideFigure(target: Target) -> impl IntoView {
    let component = target.component;
    let inside = Inside::new(RwSignal::new(Some(target)), Pane::Notes);

    view! { <div class="in-figure"><Slide inside component is_figure=true /></div> }
}
