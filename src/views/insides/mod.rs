//! The inside of a component: its introduction, one of its decisions stage by stage, and commands to try. It has the
//! place of the diagram, or is a figure in a note.
//!
//! `picture::insides` decides what it shows and says.

mod actions;
mod motion;
mod slide;
mod state;

use crate::base::escape::close_on_escape;
use crate::base::lazy::{LazyView, wasm_split};
use crate::base::{
    dom,
    island::{Mount, Text},
    layout::{ClusterView, Layout, Pane, mark_page},
};
use crate::link::world_link::InsidesFacet;
use crate::views::etcd_view::{LiveStore, RestoreFigure, has_store};
use crate::views::{about::About, hooks::keep_focus, map::SmallMap};
use actions::{Faults, Outage, Suggestions};
use leptos::{html, prelude::*};
use lesson::data::Island;
use picture::insides::{profile::profile, slide::part_of, suggestions::Situation};
use protocol::decisions::{Component, Target};
use slide::{Setting, Slide};
use state::Inside;

/// The id of the store in the inside of etcd.
const STORE: &str = "inside-store";

#[wasm_split(insides, fallible)]
pub(crate) fn lazy_insides() -> LazyView {
    Ok(ViewFn::from(Insides))
}

#[wasm_split(insides, fallible)]
pub(crate) fn lazy_lesson_inside(target: Target) -> LazyView {
    Ok(ViewFn::from(move || view! { <LessonInside target=target.clone() /> }))
}

/// An inside as the picture of a lesson: only its latest decision, with a sentence.
#[component]
fn LessonInside(target: Target) -> impl IntoView {
    let component = target.component;
    let inside = Inside::new(RwSignal::new(Some(target)), Pane::Cluster);
    inside.allows_example.set(false);

    view! {
        <section class="lesson-inside" aria-label="Inside the component">
            <Slide inside component setting=Setting::Figure />
        </section>
    }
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
    // With a focus, it is a step of a story, which has its own player and map.
    let is_latest = Memo::new(move |_| inside.target.read().as_ref().is_some_and(|target| target.focus.is_none()));
    let is_introduced = move || is_latest.get() && !layout.explains_parts();
    let setting = Signal::derive(move || if is_latest.get() { Setting::Alone } else { Setting::InStory });
    Effect::new(move || {
        if is_introduced() && layout.pressed.read().is_none() {
            mark_page("introduces");
        }
    });
    let situation = Memo::new(move |_| {
        // A new world begins with a new phase.
        world.phase.track();
        let is_exercise = world.lab.read().is_some() || layout.has_task.get();
        Situation::new(&world.kubernetes.read(), world.nodes(), world.prepared_for().is_some(), is_exercise)
    });

    let host = NodeRef::<html::Div>::new();
    take_focus(host);
    Effect::new(move || {
        let Some(host) = host.get() else { return };
        if let Some(origin) = layout.inside_origin.write_value().take() {
            // By then, the page has made room for the inside.
            request_animation_frame(move || motion::grow(&host, origin));
        }
    });
    // On a phone, the map that leads to another component is at the bottom.
    Effect::new(move || {
        component.with(|_| ());
        if let Some(host) = host.get() {
            host.set_scroll_top(0);
        }
    });
    keep_focus(host, move || {
        inside.report.track();
        inside.target.track();
        inside.controller.get();
        situation.track();
    });

    let close = move || {
        let part = inside.shown.with_untracked(|report| part_of(report.as_ref()?));
        inside.target.set(None);
        request_animation_frame(move || {
            dom::focus_first("#view-diagram [tabindex='0']");
            if let Some(part) = part {
                dom::focus_first(&format!("#view-diagram [data-component=\"{part}\"]"));
            }
            dom::focus_first("[data-current] .look-inside");
        });
    };
    Effect::new(move || {
        // The inside of a followed command closes with its player.
        if is_latest.get() && !world.playback.is_presented.get() {
            close_on_escape(close);
        }
    });
    let back = move || {
        view! {
            <button
                type="button"
                class="button small plain in-back"
                aria-label="Back to the diagram"
                title="Back to the diagram (Escape)"
                on:click=move |_| close()
            >
                <svg viewBox="0 0 20 20" aria-hidden="true"><path d="M16 10H4M9 5l-5 5 5 5" /></svg>
                "Diagram"
            </button>
        }
    };

    view! {
        <div
            class="insides"
            role="region"
            aria-label="Inside the component"
            tabindex="-1"
            node_ref=host
        >
            <Show when=move || inside.target.read().as_ref().is_some_and(has_store)><RestoreFigure /></Show>
            <div class=move || format!("in-page {}", profile(component.get()).family.class())>
                <Show when=is_introduced>
                    <Introduction inside component situation>{back()}</Introduction>
                </Show>
                <div class="in-main">
                    <Slide inside component setting>
                        <Show when=move || !is_introduced()>{back()}</Show>
                    </Slide>
                    <Show when=move || is_latest.get()>
                        <Suggestions inside situation>
                            <Show when=move || !is_introduced()>
                                <div class="in-tools"><Faults inside situation /><EtcdSections inside /></div>
                            </Show>
                        </Suggestions>
                    </Show>
                </div>
            </div>
            <Show when=move || inside.target.read().as_ref().is_some_and(has_store)>
                <section class="in-store" id=STORE aria-label="Keys" tabindex="-1">
                    <LiveStore shown=Signal::derive(move || layout.shows(Pane::Cluster)) />
                </section>
            </Show>
        </div>
    }
}

/// Where the component is in the cluster, what it is, and the ways to its note, its log and its faults.
#[component]
fn Introduction(
    inside: Inside,
    component: Memo<Component>,
    situation: Memo<Situation>,
    /// The way back.
    children: Children,
) -> impl IntoView {
    let has_kubernetes = Memo::new(move |_| situation.read().has_kubernetes);
    let part = Signal::derive(move || picture::map::part_of(component.get()));
    let open = move |target: Target| {
        inside.allows_example.set(true);
        inside.target.set(Some(target));
    };

    view! {
        <div class="in-intro">
            <div class="in-intro-head">
                <h2>{move || profile(component.get()).title}</h2>
                {children()}
            </div>
            <Show when=move || has_kubernetes.get()>
                <SmallMap acting=Signal::derive(move || Some(part.get())) on_open=open />
            </Show>
            <div class="in-words">
                <div class="in-about" aria-live="polite"><About part has_kubernetes controller=Signal::derive(move || inside.controller.get()) /></div>
                // A fault hits the whole process, not the controller that is introduced.
                <Show
                    when=move || inside.controller.get().is_some()
                    fallback=move || view! { <Faults inside situation /><Outage inside situation /> }
                >
                    <button type="button" class="button small" on:click=move |_| inside.controller.set(None)>
                        "All controllers"
                    </button>
                </Show>
                <EtcdSections inside />
            </div>
        </div>
    }
}

/// Takes the focus from the button that has opened the inside. A frame must not take it from the page around it.
fn take_focus(host: NodeRef<html::Div>) {
    Effect::new(move || {
        let page_has_focus = document().has_focus() == Ok(true);
        let is_on_opener = matches!(document().query_selector(".stage :focus, .look-inside:focus"), Ok(Some(_)));

        if let Some(host) = host.get().filter(|_| page_has_focus && (is_on_opener || dom::nobody_has_focus())) {
            dom::focus_element(&host);
        }
    });
}

/// The ways to the other sections of the view of etcd.
#[component]
fn EtcdSections(inside: Inside) -> impl IntoView {
    let layout: Layout = expect_context();
    let show_keys = |_| {
        dom::focus(STORE);
        document().get_element_by_id(STORE).iter().for_each(dom::keep_in_sight);
    };
    let show_members = move |_| {
        layout.inside.set(None);
        layout.view.set(ClusterView::Raft);
        request_animation_frame(|| dom::focus("view-etcd"));
    };

    view! {
        <Show when=move || inside.report.read().as_ref().is_some_and(|it| it.target.component == Component::Etcd)>
            <button type="button" class="button small" on:click=show_keys>"All keys"</button>
            <button type="button" class="button small" on:click=show_members>"Members and Raft"</button>
        </Show>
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
    // A note that names a node writes about what runs there.
    let allows_example = target.instance.is_none();
    let inside = Inside::new(RwSignal::new(Some(target)), Pane::Notes);
    inside.allows_example.set(allows_example);

    view! { <div class="in-figure"><Slide inside component setting=Setting::Figure /></div> }
}
