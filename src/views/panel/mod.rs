//! The panel of a component or an object, for all views: its description, its current state, and actions.

mod actions;
mod commands;
mod now;
mod object;
mod partners;
mod pods;
mod sight;
mod watches;

use crate::base::escape::close_on_escape;
use crate::base::{
    component::{Family, title},
    dom,
    layout::{Layout, Pane},
    lazy::{Lazy, LazyView, wasm_split},
};
use crate::link::world_link::{PanelFacet, Scene};
use crate::views::{about::About, hooks::after, mechanism::Offers};
use actions::Actions;
use commands::Commands;
use leptos::{either::EitherOf3, html, prelude::*};
use now::Now;
use object::{Causes, Details, Sections};
use partners::Partners;
use picture::panel::{away, commands::Section, is_group};
use pods::Pods;
use protocol::Part;
use watches::Watches;

/// The id of the scrolling part of the panel.
const BODY: &str = "panel-body";

/// The panel of the selected part, while the layout has it in this pane, or in none.
#[component]
pub fn Panel(#[prop(optional)] beside: Option<Pane>) -> impl IntoView {
    let world = PanelFacet::from_context();
    let layout: Layout = expect_context();
    let is_here = Memo::new(move |_| layout.place_of_panel() == beside);
    move || {
        world
            .selected
            .get()
            .filter(|_| is_here.get())
            .map(|name| view! { <Lazy view=move || lazy_open(name.clone()) /> })
    }
}

#[wasm_split(views, fallible)]
pub(crate) fn lazy_open(name: Part) -> LazyView {
    Ok(ViewFn::from(move || view! { <Open name=name.clone() /> }))
}

/// The open panel of a part.
#[component]
fn Open(name: Part) -> impl IntoView {
    let world = PanelFacet::from_context();
    let layout: Layout = expect_context();

    let part = StoredValue::new(name.clone());
    let is_member = move || world.members.read().iter().any(|member| member.part() == *part.read_value());
    let is_known = Memo::new(move |_| is_member() || world.kubernetes.read().knows(&part.read_value()));
    let has_faults = Memo::new(move |_| {
        let part = part.read_value();
        is_member() || world.kubernetes.read().component(&part).is_some() || actions::has_power_switch(world, &part)
    });

    let subject = name.subject().filter(|_| untrack(|| world.has_kubernetes()));
    let section = RwSignal::new(if world.inside.asks_why.get_untracked() { Section::Why } else { Section::Status });
    world.inside.asks_why.set(false);

    let inside = move || crate::base::inside::target_of(&part.read_value());
    let has_inside = move || inside().is_some() && (is_known.get() || is_group(&part.read_value(), &scene(world)));
    let enter = move |_| layout.inside.set(inside());
    let sections = subject.is_some().then(|| view! { <Sections chosen=section /> });
    let is_object = subject.is_some();
    let content = move || match (subject.clone(), section.get()) {
        (Some(subject), Section::Why) => EitherOf3::A(view! { <Causes subject /> }),
        (Some(subject), section) if section != Section::Status || matches!(*part.read_value(), Part::Object(_)) => {
            let about =
                (section == Section::Status).then(|| view! { <About part=part.get_value() has_kubernetes=true /> });
            EitherOf3::B(view! { <Details subject section /> {about} })
        }
        _ => EitherOf3::C(view! { <Status name=part.get_value() is_known is_object /> }),
    };

    let body = NodeRef::<html::Div>::new();
    after(0, move || {
        sight::keep(&part.read_value());
        // The panel can be far from the diagram in the order of the Tab key. A partner's button is gone by now.
        let by_key = document().query_selector(":is(.diagram, .ring, .object-view) :focus-visible");
        if let Some(body) = body.get_untracked().filter(|_| matches!(by_key, Ok(Some(_))) || dom::nobody_has_focus()) {
            dom::focus_element(&body);
        }
    });

    let close = move || {
        sight::opener(&part.get_value()).iter().for_each(dom::focus_element);
        world.selected.set(None);
    };
    close_on_escape(close);

    view! {
        <section
            class=format!("panel {}", Family::of(&name).class())
            role="region"
            aria-label=format!("{} details", title(&name))
        >
            <div class="panel-head">
                <h3>{title(&name)}</h3>
                <Show when=has_inside>
                    <button type="button" class="button small look-inside" on:click=enter>"Look inside"</button>
                </Show>
                <button type="button" class="icon-button" aria-label="Close the details" on:click=move |_| close()>
                    <svg viewBox="0 0 20 20" width="16" height="16" aria-hidden="true">
                        <path d="M4 4l12 12M16 4L4 16" fill="none" stroke="currentColor" stroke-width="1.8" />
                    </svg>
                </button>
            </div>
            {sections}
            <div class="panel-body" id=BODY tabindex="0" role="group" aria-label="What it is and does" node_ref=body>
                {content}
                {is_object.then(|| view! { <Offers part=part.get_value() /> })}
            </div>
            <Show when=move || has_faults.get()>
                <Actions name=part.get_value() />
            </Show>
        </section>
    }
}

/// What a part of the diagram is and does. An object begins with its state, and so does a component whose log you
/// have asked for.
#[component]
fn Status(name: Part, is_known: Memo<bool>, is_object: bool) -> impl IntoView {
    let world = PanelFacet::from_context();
    let is_state_first = is_object || world.inside.asks_log.get_untracked();
    world.inside.asks_log.set(false);

    let pods = if let Part::Node(node) = &name { Some(view! { <Pods node=node.clone() /> }) } else { None };
    let part = StoredValue::new(name);
    let has_kubernetes = untrack(|| world.has_kubernetes());
    let about = move || view! { <About part=part.get_value() has_kubernetes /> };
    let partners = move || view! { <Partners name=part.get_value() /> };

    view! {
        {(!is_state_first).then(|| (about(), partners()))}
        <Show when=move || is_known.get() fallback=move || view! { <Away name=part.get_value() /> }>
            <Now name=part.get_value() />
        </Show>
        <Commands name=part.get_value() />
        {is_state_first.then(|| (about(), partners()))}
        <Watches name=part.get_value() />
        {pods}
    }
}

fn scene(world: PanelFacet) -> Scene {
    Scene { members: world.members.get(), known: world.kubernetes.get() }
}

/// Why there is no data about a component, and the way to a cluster that has it.
#[component]
fn Away(name: Part) -> impl IntoView {
    let world = PanelFacet::from_context();
    let part = name.clone();
    let reason = move || away(&part, world.setup(), &scene(world));

    view! {
        <p class="quiet">{reason}</p>
        {offers_kubernetes(&name, world).then(|| begin_kubernetes(name.clone(), world))}
    }
}

/// Whether a component that is only drawn in this world is simulated in another one.
fn offers_kubernetes(name: &Part, world: PanelFacet) -> bool {
    let of_kubernetes =
        !matches!(Family::of(name), Family::Etcd | Family::Learner) && !matches!(name, Part::Pod { .. });
    of_kubernetes && !world.has_kubernetes() && world.lab.with(Option::is_none)
}

/// The button that starts that world and opens the same panel in it.
fn begin_kubernetes(name: Part, world: PanelFacet) -> impl IntoView {
    let begin = move |_| {
        world.start_fresh(crate::link::session::TOUR);
        world.selected.set(Some(name.clone()));
    };
    view! {
        <p><button type="button" class="button primary" on:click=begin>"Begin a Kubernetes cluster"</button></p>
        <p class="quiet">"If you start one, you can bring your current cluster back later."</p>
    }
}
