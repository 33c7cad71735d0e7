//! The list of the components that a component talks to.

use crate::base::component::{Family, title};
use crate::link::world_link::PanelFacet;
use leptos::prelude::*;
use picture::panel::partners::{called, callers};
use protocol::{Nodes, Part, Program};

/// Empty for objects. Each partner is a button that opens its panel.
#[component]
pub fn Partners(name: Part, has_kubernetes: bool) -> impl IntoView {
    let world = PanelFacet::from_context();
    // A member does not call the servers of another cluster.
    let members: Vec<String> = world.members.with_untracked(|all| {
        let own = all.iter().find(|of| name.member() == Some(of.name.as_str())).and_then(|of| of.cluster_id);
        all.iter().filter(|of| own.is_none() || of.cluster_id == own).map(|of| of.name.clone()).collect()
    });

    // A link in the notes names a kind of component, without a node.
    let name = match name {
        Part::Process(program @ (Program::Kubelet | Program::KubeProxy), None) => program.on("worker1"),
        _ => name,
    };
    let mut called = called(&name, world.nodes(), &members);
    if world.nodes().is_some_and(Nodes::is_plain) {
        // A partner runs where you have started it, if at all.
        let all = world.kubernetes.with_untracked(|known| known.components.clone());
        called.retain_mut(|(partner, _)| {
            let elsewhere = all
                .iter()
                .find(|of| of.part.program() == partner.program() && partner.program() != Some(Program::Runtime));
            let found = all.iter().find(|of| of.part == *partner).or(elsewhere);
            found.iter().for_each(|of| partner.clone_from(&of.part));
            found.is_some() || partner.member().is_some()
        });
    }
    let callers = callers(&name, has_kubernetes);
    let line = move |(partner, why): (Part, &'static str)| {
        let (class, shown) = (format!("partner of {}", Family::of(&partner).class()), title(&partner));
        let label = format!("Show {shown}");
        let open = move |_| world.shown.select(partner.clone());
        view! {
            <li>
                <span aria-hidden="true">"→ "</span>
                "It calls "
                <button type="button" class=class aria-label=label on:click=open>{shown}</button>
                " to " {why} "."
            </li>
        }
    };
    (!called.is_empty() || callers.is_some()).then(|| {
        view! {
            <h3>"Talks to"</h3>
            <ul class="partners">
                {called.into_iter().map(line).collect_view()}
                {callers.map(|callers| {
                    view! { <li><span aria-hidden="true">"← "</span>"It is called by " {callers} "."</li> }
                })}
            </ul>
        }
    })
}
