//! The inside of a component: one of its decisions stage by stage, and commands to try. It has the place of the
//! picture, or is a figure in a note.
//!
//! `picture::insides` decides what it shows and says.

mod actions;
mod motion;
mod slide;
mod state;

use crate::base::lazy::{LazyView, wasm_split};
use crate::base::shown::Closeup;
use crate::base::{
    component::target_of,
    dom,
    island::{Mount, Text},
    layout::{Layout, Pane, mark_page},
};
use crate::link::world_link::InsidesFacet;
use crate::views::closeup::{CloseupButton, WayBack};
use crate::views::etcd_view::{RestoreFigure, has_restore};
use actions::Suggestions;
use leptos::{html, prelude::*};
use lesson::data::Island;
use picture::insides::{profile::profile, suggestions::Situation};
use protocol::decisions::{Component, Target};
use slide::{Setting, Slide};
use state::Inside;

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
    let inside = Inside::of_figure(target, Pane::Cluster).for_lesson(true.into());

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

    let inside = Inside::of_closeup().for_any_step();
    // While the inside closes, it has no target.
    let component = Memo::new(move |last: Option<&Component>| {
        inside.target.read().as_ref().map(|target| target.component).or(last.copied()).unwrap_or(Component::Etcd)
    });
    let is_latest = Memo::new(move |_| inside.target.read().as_ref().is_some_and(|target| target.focus.is_none()));
    let is_linked =
        Memo::new(move |_| world.shown.with(|shown| shown.addressed_inside().is_some_and(|it| it.focus.is_some())));
    // Any other inside with a focus is a step of a story, which has its own player.
    let setting =
        Signal::derive(move || if is_latest.get() || is_linked.get() { Setting::Alone } else { Setting::InStory });
    let situation = Memo::new(move |_| {
        // A new world begins with a new phase.
        world.phase.track();
        let is_exercise = world.lab.read().is_some() || layout.has_task.get();
        Situation::new(&world.kubernetes.read(), world.nodes(), world.prepared_for().is_some(), is_exercise)
    });

    let host = NodeRef::<html::Div>::new();
    take_focus(host);
    select_process(inside);

    let part = Signal::derive(move || Some(inside.shown.get()?.process?.part));
    let actions = move || {
        view! {
            <Show when=move || is_latest.get()>
                <Suggestions inside situation><Tools inside component /></Suggestions>
            </Show>
            <Show when=move || is_linked.get()>
                <div class="in-actions">
                    <button type="button" class="button small" on:click=move |_| inside.show_latest()>
                        "Return to the present"
                    </button>
                </div>
            </Show>
        }
    };

    view! {
        <div
            class="insides"
            role="region"
            aria-label="Inside the component"
            tabindex="-1"
            data-keeps-focus=""
            node_ref=host
        >
            <Show when=move || inside.target.read().as_ref().is_some_and(has_restore)><RestoreFigure /></Show>
            <div class=move || format!("in-page {}", profile(component.get()).family.class())>
                <div class="in-main">
                    <Slide inside component setting actions><WayBack part /></Slide>
                </div>
            </div>
        </div>
    }
}

/// A panel about the component turns to the process that the inside shows.
fn select_process(inside: Inside) {
    let shown = InsidesFacet::from_context().shown;
    let process = Memo::new(move |_| Some(inside.shown.get()?.process?.part));
    let component = |part: &protocol::Part| Some(target_of(part)?.component);

    Effect::new(move || {
        if let Some((process, selected)) = process.get().zip(shown.part.get_untracked())
            && component(&selected) == component(&process)
        {
            shown.select(process);
        }
    });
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

/// The ways to more of the component.
#[component]
fn Tools(inside: Inside, component: Memo<Component>) -> impl IntoView {
    let show_all = move |_| inside.controller.set(None);

    view! {
        <div class="in-tools">
            <Show when=move || inside.controller.get().is_some()>
                <button type="button" class="button small" on:click=show_all>"All controllers"</button>
            </Show>
            <Show when=move || component.get() == Component::Etcd>
                <CloseupButton closeup=Closeup::Keys label="All keys" class="button small" />
                <CloseupButton closeup=Closeup::Raft label="Members and Raft" class="button small" />
            </Show>
        </div>
    }
}

#[wasm_split(insides, fallible)]
pub(crate) fn lazy_latest_decision(target: Target) -> LazyView {
    Ok(ViewFn::from(move || view! { <LatestDecision target=target.clone() /> }))
}

/// What a component has last done, in a sentence for its panel.
#[component]
fn LatestDecision(target: Target) -> impl IntoView {
    let is_any_instance = target.instance.is_none();
    let (open, component) = (InsidesFacet::from_context().shown.inside, target.component);
    let inside = Inside::of_figure(target, Pane::Cluster).for_any_step();
    let words = Memo::new(move |_| {
        // The open inside has the same sentence.
        if open.read().as_ref().is_some_and(|open| open.component == component) {
            return None;
        }
        let report = inside.report.get()?;
        // The panel itself says that a process is down, and what follows from that.
        if report.process.as_ref().is_some_and(|it| it.power != protocol::Power::Running || it.is_cut_off) {
            return None;
        }

        let slide = inside.slide(picture::insides::LAST_STAGE);
        if slide.body == picture::insides::slide::Body::AtRest {
            return None;
        }
        let when = match report.process {
            Some(process) if is_any_instance && report.instances.len() > 1 => {
                Some(format!("For example, on {}", process.instance))
            }
            _ if slide.example.is_some() => Some("For example".to_owned()),
            _ => slide.age,
        };
        let latest_write = inside.shown.read().as_ref().and_then(picture::insides::latest_write);
        Some((when, latest_write.unwrap_or(slide.sentence?.text)))
    });

    move || words.get().map(|(when, text)| view! { <p class="panel-now"><small>{when}</small>" "{text}</p> })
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
    let inside = Inside::of_figure(target, Pane::Notes);
    inside.allows_example.set(allows_example);

    view! { <div class="in-figure"><Slide inside component setting=Setting::Figure /></div> }
}
