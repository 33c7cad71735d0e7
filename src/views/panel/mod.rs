//! The panel of a component or an object, for all views: its description, its current state, and actions.

mod actions;
mod commands;
mod now;
mod object;
mod partners;
mod pods;
mod sight;
mod watches;

use crate::base::{
    component::{Family, content_ids, named, title},
    dom,
    layout::{Layout, Pane},
    lazy::{Lazy, LazyView},
};
use crate::link::{
    catalog::{Catalog, Loaded},
    world_link::{PanelFacet, Scene},
};
use crate::views::diagram::State;
use actions::Actions;
use commands::Commands;
use leptos::prelude::*;
use now::Now;
use object::{Details, Section, Sections};
use partners::Partners;
use pods::Pods;
use protocol::{Part, Setup};
use wasm_split_helpers::wasm_split;
use watches::Watches;
use web_sys::KeyboardEvent;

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
pub fn lazy_open(name: Part) -> LazyView {
    Ok(ViewFn::from(move || view! { <Open name=name.clone() /> }))
}

#[component]
fn Open(name: Part) -> impl IntoView {
    let world = PanelFacet::from_context();
    let catalog: Catalog = expect_context();
    catalog.fetch_components();
    let shown = title(&name);
    let close = {
        let name = name.clone();
        move || {
            sight::opener(&name).iter().for_each(dom::focus_element);
            world.selected.set(None);
        }
    };
    let close_by_key = {
        let close = close.clone();
        move |event: KeyboardEvent| {
            if event.key() == "Escape" {
                event.prevent_default();
                close();
            }
        }
    };
    // Whether there are actions or data for it.
    let live = {
        let name = name.clone();
        Memo::new(move |_| {
            let is_member = world.members.with(|members| members.iter().any(|member| member.part() == name));
            let [acts, tells] = world.kubernetes.with(|known| [known.component(&name).is_some(), known.knows(&name)]);
            (is_member || acts || actions::has_power_switch(world, &name), is_member || tells)
        })
    };
    let subject = name.subject().filter(|_| untrack(|| world.has_kubernetes()));
    let section = RwSignal::new(if world.inside.asks_why.get_untracked() { Section::Why } else { Section::Status });
    world.inside.asks_why.set(false);
    let (acting, opened, is_object) = (name.clone(), name.clone(), subject.is_some());
    let layout: Layout = expect_context();
    let way_in = crate::base::inside::target_of(&name).filter(|_| live.get_untracked().1).map(|target| {
        let enter = move |_| layout.inside.set(Some(target.clone()));
        view! { <button type="button" class="button small look-inside" on:click=enter>"Look inside"</button> }
    });
    let class = format!("panel {}", Family::of(&name).class());
    let label = format!("{shown} details");
    dom::after(0, move || {
        sight::keep(&opened);
        // The panel can be far from the diagram in the order of the Tab key. A partner's button is gone by now.
        let by_key = dom::document()
            .and_then(|page| page.query_selector(":is(.diagram, .ring, .object-view) :focus-visible").ok()?);
        if by_key.is_some() || dom::nobody_has_focus() {
            dom::focus(BODY);
        }
    });
    view! {
        <section
            class=class
            role="region"
            aria-label=label
            on:keydown=close_by_key
        >
            <div class="panel-head">
                <h3>{shown}</h3>
                {way_in}
                <button type="button" class="icon-button" aria-label="Close the details" on:click=move |_| close()>
                    <svg viewBox="0 0 20 20" width="16" height="16" aria-hidden="true">
                        <path d="M4 4l12 12M16 4L4 16" fill="none" stroke="currentColor" stroke-width="1.8" />
                    </svg>
                </button>
            </div>
            {is_object.then(|| view! { <Sections chosen=section /> })}
            <div class="panel-body" id=BODY tabindex="0" role="group" aria-label="What it is and does">
                {move || match subject.clone() {
                    Some(subject) if section.get() != Section::Status || matches!(name, Part::Object(_)) => {
                        view! { <Details subject=subject section=section.get() /> }.into_any()
                    }
                    _ => view! { <Status name=name.clone() is_known=Signal::derive(move || live.get().1) /> }.into_any(),
                }}
            </div>
            {move || live.get().0.then(|| view! { <Actions name=acting.clone() /> })}
        </section>
    }
}

/// What a part of the diagram is and does. For an object, its state comes first; for a component, its description.
#[component]
fn Status(name: Part, is_known: Signal<bool>) -> impl IntoView {
    let world = PanelFacet::from_context();
    let (told, is_object) = (name.clone(), matches!(name, Part::Pod { .. } | Part::Service { .. }));
    let is_log_first = world.inside.asks_log.get_untracked();
    world.inside.asks_log.set(false);
    view! {
        <Commands name=name.clone() />
        {(!is_object && !is_log_first).then(|| view! { <About name=name.clone() /><Partners name=name.clone() /> })}
        {move || {
            if is_known.get() {
                view! { <Now name=told.clone() /> }.into_any()
            } else {
                let scene = Scene { members: Vec::new(), known: world.kubernetes.get_untracked() };
                view! {
                    <p class="quiet">{away(&told, world.setup(), State::of(&told, &scene))}</p>
                    {offers_kubernetes(&told, world).then(|| begin_kubernetes(told.clone(), world))}
                }
                .into_any()
            }
        }}
        {(!is_object && is_log_first).then(|| view! { <About name=name.clone() /><Partners name=name.clone() /> })}
        <Watches name=name.clone() />
        <Pods name=name.clone() />
        {is_object.then(|| view! { <About name=name /> })}
    }
}

/// Explains why there is no data about a component.
fn away(name: &Part, setup: Setup, state: State) -> &'static str {
    let is_set_up = matches!(setup, Setup::Kubernetes(_) | Setup::AtWork(_) | Setup::Serving(_));
    match Family::of(name) {
        Family::Etcd => "This cluster does not have this member. The diagram shows the members that it has.",
        Family::Kubelet if setup == Setup::ControlPlane && name.node() == Some(protocol::Nodes::FIRST) => {
            "In this cluster, the kubelet does only one thing: it starts the static pods in \
             /etc/kubernetes/manifests."
        }
        _ if state == State::Missing => "It should run on this node, but it does not. Find out why in the console.",
        Family::Learner => "Its console is beside the diagram.",
        _ if matches!(name, Part::Pod { .. }) => "This pod is gone.",
        _ if matches!(name, Part::Service { .. }) => "This Service does not exist.",
        Family::Node if matches!(setup, Setup::BareNodes(_)) => {
            "This machine becomes a node when its kubelet registers with an API server."
        }
        Family::Node if is_set_up => "The API server does not know this node yet.",
        _ if setup.nodes().is_some() => "It is not running here yet. The notes describe it.",
        _ => "It does not run here, because this cluster has only etcd. Start a Kubernetes cluster to see it at work.",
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

/// The description from the content, with a link to the note.
#[component]
fn About(name: Part) -> impl IntoView {
    let catalog: Catalog = expect_context();
    let html = move || match catalog.components.get() {
        Loaded::Loading => "<div class=\"bone\"></div>".to_owned(),
        Loaded::Failed(_) => "<p class=\"quiet\">The description could not be loaded.</p>".to_owned(),
        Loaded::Here(words) => content_ids(&name)
            .iter()
            .find_map(|id| section(&words, id))
            .unwrap_or("<p class=\"quiet\">The notes do not describe it yet.</p>")
            .to_owned(),
    };
    let prose = NodeRef::<leptos::html::Div>::new();
    Effect::new(move |_| {
        let Some(prose) = prose.get() else { return };
        prose.set_inner_html(&html());
        // A link has the color of the component that it leads to.
        for link in dom::all(&prose, "a[data-component]") {
            let id = link.get_attribute("data-component").unwrap_or_default();
            let _ = link.class_list().add_1(Family::of(&named(&id)).class());
        }
    });
    view! { <div class="prose" node_ref=prose></div> }
}

/// The description of a component in the build's output. Sections are not nested.
fn section<'a>(words: &'a str, id: &str) -> Option<&'a str> {
    let (_, rest) = words.split_once(&format!("<section data-about=\"{id}\">"))?;
    rest.split_once("</section>").map(|(part, _)| part)
}

#[cfg(test)]
mod tests {
    use super::{Part, Setup, State, away, section};

    #[test]
    fn the_reason_for_an_absent_component_fits_the_cluster() {
        let reason = |setup, state| away(&Part::from("kubelet worker1"), setup, state);
        let bare = Setup::BareNodes(protocol::Nodes::FEW);
        assert!(reason(Setup::default(), State::Absent).contains("has only etcd"));
        assert!(reason(bare, State::Absent).contains("not running here yet"));
        assert!(reason(bare, State::Missing).contains("should run on this node"));
    }

    #[test]
    fn the_description_of_a_component_is_found_by_its_id() {
        let words = "<section data-about=\"etcd\"><p>A store.</p></section><section data-about=\"pods\">P</section>";
        assert_eq!(section(words, "etcd"), Some("<p>A store.</p>"));
        assert_eq!(section(words, "pods"), Some("P"));
        assert_eq!(section(words, "etc"), None);
    }
}
