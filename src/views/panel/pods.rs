//! The pods on a node, each as a button that opens its panel. If there are many, the diagram only has room for small
//! marks.

use crate::base::paint::{Painter, button, el, pressed};
use crate::link::world_link::PanelFacet;
use leptos::prelude::*;
use protocol::{Part, Program};
use web_sys::MouseEvent;

/// The prefix of a button's action, followed by the name of its pod.
const OPEN: &str = "open ";

/// Empty if the component is not a node, or has no pods.
#[component]
pub fn Pods(name: Part) -> impl IntoView {
    let world = PanelFacet::from_context();
    let host = NodeRef::<leptos::html::Div>::new();
    let painter = Painter::default();
    Effect::new(move |_| {
        let (Some(host), Part::Node(node)) = (host.get(), &name) else { return };
        let rows: Vec<_> = world.kubernetes.with(|known| {
            let here = known.pods.iter().filter(|pod| pod.node == *node);
            let row = |pod: &std::sync::Arc<protocol::PodView>| {
                let part = pod.part();
                el("li", "")
                    .kid(button("button small", &format!("{OPEN}{part}"), &part.to_string()))
                    .kid(el("span", "quiet").text(&format!(" {}", pod.status)))
            };
            here.map(row).collect()
        });
        // On the diagram, nodes in a crowd have no room for these components.
        let runs: Vec<_> = Program::ON_EVERY_NODE
            .iter()
            .map(|program| program.on(node))
            .filter(|part| world.kubernetes.with_untracked(|known| known.component(part).is_some()))
            .map(|part| el("li", "").kid(button("button small", &format!("{OPEN}{part}"), &part.to_string())))
            .collect();
        let mut kids = match rows.is_empty() {
            true => Vec::new(),
            false => vec![el("h4", "").text("Pods"), el("ul", "watch-list").with("aria-label", "Pods").kids(rows)],
        };
        if !runs.is_empty() {
            kids.push(el("h4", "").text("Runs on every node"));
            kids.push(el("ul", "watch-list").with("aria-label", "Components").kids(runs));
        }
        painter.paint(&host, kids);
    });
    let open = move |event: MouseEvent| {
        if let Some(part) = pressed(event.target()).as_deref().and_then(|does| does.strip_prefix(OPEN)) {
            world.selected.set(Some(part.into()));
        }
    };
    view! { <div node_ref=host on:click=open></div> }
}
