//! The watch streams from and to a component.

use crate::base::{
    component::title,
    paint::{Painter, el},
};
use crate::link::world_link::PanelFacet;
use leptos::prelude::*;
use protocol::{Part, WatchView};

/// Empty if there are none.
#[component]
pub fn Watches(name: Part) -> impl IntoView {
    let world = PanelFacet::from_context();
    let host = NodeRef::<leptos::html::Div>::new();
    let painter = <Painter>::default();
    Effect::new(move |_| {
        let Some(host) = host.get() else { return };
        let mine = |watch: &&WatchView| name.member() == Some(&watch.member) || watch.client == name;
        let line = |watch: &WatchView| {
            let events = format!("{} {}", watch.events, if watch.events == 1 { "event" } else { "events" });
            el("li", "")
                .kid(el("span", "of c-learner").text(&title(&watch.client)))
                .kid(el("span", "").text(" watches "))
                .kid(el("code", "").text(&watch.keys))
                .kid(el("span", "").text(" at "))
                .kid(el("span", "of c-etcd").text(&watch.member))
                .kid(el("span", "quiet").text(&format!(" · {events} so far")))
        };
        let lines: Vec<_> = world.inside.watches.with(|all| all.iter().filter(mine).map(line).collect());
        let kids = match lines.is_empty() {
            true => Vec::new(),
            false => vec![
                el("h4", "").text("Watch streams"),
                el("ul", "watch-list").with("aria-label", "Watch streams").kids(lines),
            ],
        };
        painter.paint(&host, kids);
    });
    view! { <div node_ref=host></div> }
}
