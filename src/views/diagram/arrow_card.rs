//! What an arrow of the diagram means, and what it has last carried.

use super::callout::{self, Anchor};
use super::{arrows::EXPLAINED, tools};
use crate::base::{
    component::{Family, is_meant, short_title},
    dom,
    lazy::LazyView,
    paint::{self, Node, button, el},
};
use crate::link::world_link::DiagramFacet;
use calendar::micros::SECOND;
use leptos::prelude::*;
use protocol::{FLOW_SECONDS, Flow, Part, WireFate, WireMessage};
use wasm_bindgen::JsCast;
use wasm_split_helpers::wasm_split;
use web_sys::{Element, KeyboardEvent};

/// The attribute of the arrow that is explained.
const MARK: &str = "data-explained";
/// The most messages that are listed.
const MESSAGES_MAX: usize = 3;

#[wasm_split(views, fallible)]
pub fn lazy_arrow_card(index: RwSignal<Option<usize>>) -> LazyView {
    Ok(ViewFn::from(move || view! { <ArrowCard index /> }))
}

#[component]
fn ArrowCard(index: RwSignal<Option<usize>>) -> impl IntoView {
    let world = DiagramFacet::from_context();
    callout::show(move || {
        let arrow = mark(index.get())?;
        let end = |name| arrow.get_attribute(name).map(|part| Part::from(part.as_str()));
        let card = match end("data-from").zip(end("data-to")) {
            Some((from, to)) => {
                let now = world.clock.get_untracked().now;
                world.history.carried.with_untracked(|carried| of_arrow(&from, &to, carried, now))
            }
            None => world.flows.with_untracked(|flows| of_visitors(flows.last())),
        };
        Some((Anchor::Selector(format!("[{MARK}]")), card))
    });
    dom::on_next_frame(|_| dom::focus_first(".bubble.is-arrow"));

    let act = move |event: web_sys::Event| {
        let is_escape = event.dyn_ref::<KeyboardEvent>().is_some_and(|event| event.key() == "Escape");
        let pressed = paint::pressed(event.target()).filter(|_| event.type_() == "click");
        if is_escape && paint::focused().is_some_and(|does| does.starts_with("arrow-"))
            || pressed.as_deref() == Some("arrow-close")
        {
            index.set(None);
            dom::focus(tools::ARROWS);
        } else if pressed.as_deref() == Some("arrow-next") {
            index.update(|index| *index = index.and_then(|index| (index + 1).checked_rem(arrows().len())));
        }
    };
    let listeners = ["click", "keydown"].map(|name| window_event_listener_untyped(name, act));
    on_cleanup(move || {
        listeners.into_iter().for_each(|listener| listener.remove());
        mark(None);
    });
}

fn arrows() -> Vec<Element> {
    let diagram = dom::document().and_then(|page| page.query_selector(".diagram").ok()?);
    diagram.map_or_else(Vec::new, |diagram| dom::all(&diagram, EXPLAINED))
}

/// Highlights an arrow, and returns it.
fn mark(index: Option<usize>) -> Option<Element> {
    let arrows = arrows();
    for (position, arrow) in arrows.iter().enumerate() {
        let _ = arrow.toggle_attribute_with_force(MARK, Some(position) == index);
    }
    arrows.get(index?).cloned()
}

fn card(family: Family, title: &str, meaning: &str, traffic: Node) -> Node {
    let next = button("icon-button", "arrow-next", "›").with("aria-label", "Next arrow").with("title", "Next arrow");
    let close = button("icon-button", "arrow-close", "×").with("aria-label", "Close");
    let words =
        el("div", "").with("aria-live", "polite").kid(el("strong", "").text(title)).kid(el("p", "").text(meaning));

    el("section", &format!("bubble is-arrow {}", family.class()))
        .with("aria-label", "Arrow")
        .with("tabindex", "-1")
        .does("arrow-card")
        .kids(vec![words, traffic, el("div", "bubble-buttons").kid(next).kid(close)])
}

fn of_arrow(from: &Part, to: &Part, carried: &[WireMessage], now: u64) -> Node {
    let goes = |message: &WireMessage, from, to| is_meant(from, &message.from) && is_meant(to, &message.to);
    let latest = carried.iter().rev().filter(|message| goes(message, from, to) || goes(message, to, from));
    let rows = latest.take(MESSAGES_MAX).map(|message| {
        let words = if message.gist.words.is_empty() || message.to.member().is_some() {
            &message.label
        } else {
            &message.gist.words
        };
        let fate = match message.fate {
            WireFate::Carried => "",
            WireFate::Lost => "lost, ",
            WireFate::Refused => "refused, ",
        };
        el("li", "")
            .kid(el("span", "").text(if goes(message, from, to) { "sent" } else { "got" }))
            .kid(el("code", "").text(words))
            .kid(el("span", "").text(&format!("{fate}{} s ago", now.saturating_sub(message.sent_at) / SECOND)))
    });
    let rows: Vec<Node> = rows.collect();

    let traffic = if !rows.is_empty() {
        el("ul", "bubble-traffic").with("aria-label", "Latest messages").kids(rows)
    } else if [from, to].map(Family::of).contains(&Family::Runtime) {
        el("p", "bubble-traffic")
            .text("Kubarium does not record these calls. Look inside the runtime for their results.")
    } else {
        el("p", "bubble-traffic").text("No recent message. The next one appears here.")
    };
    card(Family::of(from), &format!("{} → {}", short_title(from), short_title(to)), meaning(from, to), traffic)
}

fn meaning(from: &Part, to: &Part) -> &'static str {
    match (Family::of(from), Family::of(to)) {
        (Family::Learner, Family::Etcd) => {
            "etcdctl reads and writes keys over gRPC. A follower passes writes on to the leader."
        }
        (Family::Learner, _) => {
            "kubectl turns your command into HTTPS requests for the API server. It calls no other component."
        }
        (Family::ApiServer, _) => {
            "The API server stores each object under a key, and watches etcd for changes. No other component calls etcd."
        }
        (Family::Etcd, _) => "The leader sends its log to each follower. A write counts once a majority has stored it.",
        (Family::Scheduler, _) => {
            "The scheduler watches for pods without a node, and writes its choice back. It never calls a kubelet."
        }
        (Family::ControllerManager, _) => {
            "The controllers watch objects, and create or delete others until the current state matches the desired state."
        }
        (Family::Kubelet, Family::Runtime) => {
            "Over a local socket (CRI), the kubelet asks the runtime to pull images, and to start and stop containers."
        }
        (Family::Kubelet, _) => {
            "The kubelet watches for pods that are bound to its node, reports their status, and renews a Lease as its heartbeat."
        }
        (Family::KubeProxy, _) => {
            "kube-proxy watches Services and EndpointSlices, and turns them into rules in the kernel of its node."
        }
        (Family::Balancer, _) => {
            "The load balancer gives all API servers one address, and passes each connection to one of them."
        }
        (Family::Runtime | Family::Node, _) => {
            "The runtime gives each pod a sandbox with its own network, and starts the pod's containers in it."
        }
    }
}

fn of_visitors(flow: Option<&Flow>) -> Node {
    let meaning = "Simulated clients call the address of the Service. The rules from kube-proxy send each request to one of its ready pods.";
    let traffic = flow.map_or("No requests are being sent.".into(), |flow| {
        format!("In the last {FLOW_SECONDS} seconds: {} answered, {} failed.", flow.answered, flow.failed)
    });
    card(Family::KubeProxy, "Visitors → Service", meaning, el("p", "bubble-traffic").text(&traffic))
}
