//! The address of a Service becoming that of a pod.

use super::elements::{bar, card, count, div, is_system, not_shown, of_object, span};
use super::stages::{Stage, Wire, fork, slot};
use super::{Node, Picture, selected};
use crate::element::el;
use protocol::decisions::{Backend, ObjectName, ServicePort, ServiceRules};
use std::cmp::Reverse;

const CALL: usize = 0;
const TRANSLATE: usize = 1;
const REACH: usize = 2;

const ROWS_MAX: usize = 4;

pub fn draw(rules: &ServiceRules, selection: Option<&str>, stage: usize) -> Picture {
    let pages: Vec<String> = rules.ports.iter().map(id).collect();
    let most_relevant = (0..pages.len()).max_by_key(|index| relevance(&rules.ports[*index]));
    let Some(index) = selected(&pages, selection).or(most_relevant) else {
        return Picture::idle(
            "No rules on this node",
            "Until kube-proxy writes rules, the address of a Service leads nowhere from here.",
        );
    };
    let port = &rules.ports[index];

    let lead_in = lead_in(port);
    let stage = Stage::new(stage, &lead_in);

    let room = ROWS_MAX - usize::from(!port.omitted.is_empty());
    let reached = reached(port);
    let mut backends: Vec<&Backend> = port.backends.iter().take(room).collect();
    if let Some(reached) = reached.filter(|reached| !backends.contains(reached)) {
        backends[room - 1] = reached;
    }

    let mut rows: Vec<_> = backends.into_iter().map(|backend| backend_row(port, backend, stage)).collect();
    let omitted = port.omitted.iter().take(ROWS_MAX - rows.len());
    rows.extend(omitted.map(|(pod, is_ready)| {
        let reason = if *is_ready { "ready, but no rule here" } else { "not ready, so no rule" };
        (Wire::Cut, vec![of_pod(card("in-off", pod, reason), port, pod)])
    }));
    let hidden = port.backends.len() + port.omitted.len() - rows.len();
    if rows.is_empty() {
        rows.push((Wire::Cut, vec![card("in-off", "No endpoint", "")]));
    }

    let (tone, rule) = match port.backends.len() {
        0 => ("in-bad", "✕ let nothing through".to_owned()),
        1 => ("", "rewrite the address".to_owned()),
        _ if port.is_sticky => ("", "keep a client on one pod".to_owned()),
        choices => ("", format!("pick 1 of {choices} at random")),
    };
    // Without a connection on record, the request has no pod to go to.
    let is_at_rules = stage.is_at(TRANSLATE) || stage.is_at(REACH) && reached.is_none();
    let request = format!("to {}", port.address);
    let source = vec![
        of_object(card(stage.class(CALL), &port.service.name, &pages[index]), "Service", &port.service)
            .kid(slot(&request, stage.is_at(CALL))),
        span("in-arrow", ""),
        card(&format!("{tone} {}", stage.class(TRANSLATE)), "Kernel rules", &rule).kid(slot(&request, is_at_rules)),
    ];

    let headings = ["Call a Service", "Translate", "Reach a pod"].into_iter().enumerate();
    let headings = div("in-headings", headings.map(|(index, name)| stage.heading(index, name)).collect());
    let legend = port.backends.iter().any(|backend| backend.connections > 0).then(|| {
        let words = "recent connections, since the endpoints last changed";
        div(&format!("in-legend {}", stage.class(REACH)), vec![span("in-swatch", words)])
    });
    let foot = div("in-foot", not_shown(hidden, "pod").into_iter().chain(legend).collect());

    Picture {
        body: div("in-proxy", vec![headings, fork(source, rows), foot]),
        lead_in,
        sentence: sentence(port),
        is_trouble: port.backends.is_empty(),
        decided_at: None,
        shown: Some(pages[index].clone()),
        pages,
    }
}

pub fn id(port: &ServicePort) -> String {
    format!("{}:{}/{}", port.address, port.port, port.protocol)
}

/// Your own Services come first, then those that you have called. The lowest port is usually the main one.
pub fn relevance(port: &ServicePort) -> impl Ord + use<> {
    let is_own = !is_system(&port.service) && port.service.name != "kubernetes";
    (is_own, port.used_at, Reverse(port.port))
}

/// Where your last connection has gone or, without one, a connection that the node remembers.
fn reached(port: &ServicePort) -> Option<&Backend> {
    let picked = port.backends.iter().find(|backend| Some(&backend.address) == port.picked.as_ref());
    picked.or(port.backends.iter().find(|backend| backend.connections > 0))
}

fn of_pod(card: Node, port: &ServicePort, name: &str) -> Node {
    of_object(card, "Pod", &ObjectName::new(&port.service.namespace, name))
}

fn backend_row(port: &ServicePort, backend: &Backend, stage: Stage) -> (Wire, Vec<Node>) {
    let busiest = port.backends.iter().map(|backend| backend.connections).max().unwrap_or(0);
    let share = bar(&[("", backend.connections as i64)], busiest as i64);
    let is_here = stage.is_at(REACH) && reached(port) == Some(backend);
    let is_open = stage.is_at(TRANSLATE) || stage.is_at(REACH) && reached(port).is_none();

    let name = backend.pod.as_deref().unwrap_or("Endpoint");
    let pod = card(if is_here { "is-now" } else { "" }, name, &format!("{}:{}", backend.address, backend.port))
        .kid(slot(&format!("to {}", backend.address), is_here));
    let pod = if backend.pod.is_some() { of_pod(pod, port, name) } else { pod };
    // A column of zeros would look like an outage.
    let score =
        if busiest == 0 { Vec::new() } else { vec![share, el("strong", "").text(&backend.connections.to_string())] };

    let wire = if is_here || is_open { Wire::Taken } else { Wire::Possible };
    (wire, vec![pod, div(&format!("in-score {}", stage.class(REACH)), score)])
}

fn lead_in(port: &ServicePort) -> Vec<String> {
    let ServicePort { address, service, .. } = port;
    let call = format!("A client calls the Service {} at {address}. No machine has that address.", service.name);
    let rules = format!(
        "The kernel of this node has rules for that address, which kube-proxy wrote in advance. They list {}.",
        count(port.backends.len(), "endpoint")
    );
    if port.backends.is_empty() { vec![call] } else { vec![call, rules] }
}

fn sentence(port: &ServicePort) -> String {
    let ServicePort { address, service, .. } = port;
    let name = &service.name;
    let picked = reached(port).filter(|backend| Some(&backend.address) == port.picked.as_ref());
    let yours =
        picked.map(|it| format!(" Yours went to {}.", it.pod.as_ref().unwrap_or(&it.address))).unwrap_or_default();

    match port.backends.len() {
        0 => format!(
            "{name} has no ready endpoint for this node, so kube-proxy wrote a rule that blocks connections to {address}."
        ),
        1 => format!(
            "The rules from kube-proxy send each connection for {name} ({address}) to the only endpoint.{yours}"
        ),
        choices => format!(
            "The rules from kube-proxy send each connection for {name} ({address}) to one of {choices} endpoints.{yours}"
        ),
    }
}
