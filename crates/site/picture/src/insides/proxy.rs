//! kube-proxy above the kernel, whose rules turn the address of a Service into that of a pod.

use super::elements::{bar, card, count, div, is_system, not_shown, of_object, span};
use super::frame::{Frame, Output, exchange, tile};
use super::stages::{Stage, Wire, fork, traveler};
use super::{Node, Picture, selected};
use crate::element::el;
use protocol::decisions::{Backend, ObjectName, Report, ServicePort, ServiceRules, Source, Topic};
use protocol::naming::Naming;
use protocol::writes::{Headline, WriteRow};
use protocol::{Power, Program};
use std::cmp::Reverse;

/// The stages after the first, in which kube-proxy sees a change.
const CHANGE: usize = 1;
const CALL: usize = 2;

const ROWS_MAX: usize = 5;

/// What the write that kube-proxy has last seen says about an endpoint.
struct News<'a> {
    address: &'a str,
    is_ready: bool,
}

impl<'a> News<'a> {
    fn of(row: &'a WriteRow) -> Option<Self> {
        let Headline::Field(line) = &row.difference.headline else { return None };
        Some(Self { address: line.name.strip_suffix(" ready")?, is_ready: line.after.as_deref() == Some("true") })
    }
}

pub fn draw(rules: &ServiceRules, report: &Report, selection: Option<&str>, stage: usize) -> Picture {
    let pages: Vec<String> = rules.ports.iter().map(id).collect();
    let most_relevant = (0..pages.len()).max_by_key(|index| relevance(&rules.ports[*index]));
    let Some(index) = selected(&pages, selection).or(most_relevant) else {
        return Picture::idle(
            report,
            "No rules on this node",
            "Until kube-proxy writes rules, the address of a Service leads nowhere from here.",
        );
    };
    let port = &rules.ports[index];

    let exchange = exchange(report, &Topic::Service(port.service.clone()));
    let is_behind = report.backlog.as_ref().is_some_and(|backlog| {
        (&backlog.subject.namespace, &backlog.subject.name) == (&port.service.namespace, &port.service.name)
    });
    let news = match exchange.map(|exchange| &exchange.source) {
        Some(Source::Write(row)) if !is_behind => News::of(row),
        _ => None,
    };
    let added = news.as_ref().filter(|news| news.is_ready);
    let added = added.and_then(|news| port.backends.iter().find(|backend| backend.address == news.address));

    let lead_in = lead_in(port, added, report.naming);
    let stage = Stage::new(stage, &lead_in);
    let (rows, hidden) = rows(port, added, stage, report.naming);
    let legend = port.backends.iter().any(|backend| backend.connections > 0).then(|| {
        let words = span("in-swatch", "recent connections, since the rules changed");
        div(&format!("in-legend {}", stage.class(stage.last())), vec![words])
    });
    let head = div("in-foot", not_shown(hidden, "pod").into_iter().chain(legend).collect());
    let drawing = vec![program(report), head, fork(kernel(port, report, news.as_ref(), stage), rows)];

    let frame = Frame { output: Output::Never, ..Frame::new("all Services and EndpointSlices", exchange, stage) };
    let frame = if is_behind { frame.with_backlog(report) } else { frame };
    Picture {
        body: frame.around(div("in-proxy", drawing), report.naming),
        lead_in,
        sentence: sentence(port, report.naming),
        is_trouble: port.backends.is_empty(),
        undone: is_behind.then(|| "The kernel still forwards connections, but by rules that are out of date.".into()),
        decided_at: None,
        shown: Some(pages[index].clone()),
        pages,
    }
}

fn outage(report: &Report) -> Option<&'static str> {
    match report.process.as_ref()?.power {
        Power::Stopped => Some("stopped"),
        Power::Paused => Some("paused"),
        Power::Running => None,
    }
}

fn program(report: &Report) -> Node {
    let outage = outage(report);
    let class = if outage.is_some() { "is-down" } else { "is-subject in-own" };
    let state = span("in-note", outage.unwrap_or("carries no traffic"));
    tile(&Program::KubeProxy.all(), class, Program::KubeProxy.name()).kid(state)
}

/// The connections on their way to the rules, and kube-proxy's arrow to those.
fn kernel(port: &ServicePort, report: &Report, news: Option<&News>, stage: Stage) -> Vec<Node> {
    let node = report.process.as_ref().map_or("this node", |process| &process.instance);
    let (class, deed) = match news {
        _ if outage(report).is_some() => ("is-cut", "no more changes"),
        _ if !stage.has_reached(CHANGE) => ("", ""),
        Some(News { is_ready: true, .. }) => ("is-lit", "adds a rule"),
        Some(News { is_ready: false, .. }) => ("is-lit", "removes a rule"),
        None => ("is-lit", "writes the rules"),
    };
    let (tone, rule) = match port.backends.len() {
        0 => ("in-bad", "✕ let nothing through".to_owned()),
        1 => ("", "rewrite the address".to_owned()),
        _ if port.is_sticky => ("", "keep a client on one pod".to_owned()),
        choices => ("", format!("pick 1 of {choices} at random")),
    };
    let rules = card(&format!("in-rules {tone}"), &report.naming.object(&port.service), &id(port)).kid(span("", &rule));

    // The dots move on with each connection.
    let total: usize = port.backends.iter().map(|backend| backend.connections).sum();
    let flow = if total == 0 { String::new() } else { format!("is-flowing is-phase-{}", total % 3) };
    let label = if stage.is_at(CALL) { traveler("connection") } else { span("", "connections") };

    vec![
        span("in-note in-kernel", &format!("kernel of {node}")),
        div(&format!("in-line in-changes {class}"), vec![span("", deed)]),
        div(&format!("in-line in-connections {flow}"), vec![label]),
        of_object(rules, "Service", &port.service),
    ]
}

/// A branch for some of the pods, and the number of the others.
fn rows(port: &ServicePort, added: Option<&Backend>, stage: Stage, naming: Naming) -> (Vec<(Wire, Vec<Node>)>, usize) {
    let room = ROWS_MAX - usize::from(!port.omitted.is_empty());
    let is_notable = |backend: &Backend| backend.is_stale || [added, picked(port)].contains(&Some(backend));
    let mut backends: Vec<(usize, &Backend)> = port.backends.iter().enumerate().collect();
    backends.sort_by_key(|(_, backend)| !is_notable(backend));
    backends.truncate(room);
    backends.sort_by_key(|(index, _)| *index);

    let row = |(_, backend): (usize, &Backend)| backend_row(port, backend, added == Some(backend), stage, naming);
    let mut rows: Vec<_> = backends.into_iter().map(row).collect();
    let omitted = port.omitted.iter().take(ROWS_MAX - rows.len());
    rows.extend(omitted.map(|(pod, is_ready)| {
        let reason = if *is_ready { "ready, but no rule here" } else { "not ready, so no rule" };
        (Wire::Cut, vec![of_pod(card("in-off", &naming.name(&port.service.namespace, pod), reason), port, pod)])
    }));

    let hidden = port.backends.len() + port.omitted.len() - rows.len();
    if rows.is_empty() {
        rows.push((Wire::Cut, vec![card("in-off", "No endpoint", "")]));
    }
    (rows, hidden)
}

pub fn id(port: &ServicePort) -> String {
    format!("{}:{}/{}", port.address, port.port, port.protocol)
}

/// Your own Services come first, then those that you have called. The lowest port is usually the main one.
pub fn relevance(port: &ServicePort) -> impl Ord + use<> {
    let is_own = !is_system(&port.service) && port.service.name != "kubernetes";
    (is_own, port.used_at, Reverse(port.port))
}

/// Where your last connection has gone.
fn picked(port: &ServicePort) -> Option<&Backend> {
    port.backends.iter().find(|backend| Some(&backend.address) == port.picked.as_ref())
}

fn of_pod(card: Node, port: &ServicePort, name: &str) -> Node {
    of_object(card, "Pod", &ObjectName::new(&port.service.namespace, name))
}

fn backend_row(
    port: &ServicePort,
    backend: &Backend,
    is_added: bool,
    stage: Stage,
    naming: Naming,
) -> (Wire, Vec<Node>) {
    let (class, wire) = match (backend.is_stale, is_added) {
        (true, _) => ("in-bad", Wire::Possible),
        (false, true) if stage.has_reached(CHANGE) => ("is-now", Wire::Taken),
        (false, true) => ("in-off", Wire::Cut),
        (false, false) => ("", Wire::Possible),
    };
    let place = match &backend.node {
        Some(node) => format!("{}:{} on {node}", backend.address, backend.port),
        None => format!("{}:{}", backend.address, backend.port),
    };
    let pod = match &backend.pod {
        _ if backend.is_stale => card(class, "✕ Stale rule", &place),
        Some(name) => of_pod(card(class, &naming.name(&port.service.namespace, name), &place), port, name),
        None => card(class, "Endpoint", &place),
    };

    let pod = pod.kids_after((wire == Wire::Taken).then(|| span("in-new", "new rule")));

    // A column of zeros would look like an outage.
    let busiest = port.backends.iter().map(|backend| backend.connections).max().unwrap_or(0);
    let share = bar(&[("", backend.connections as i64)], busiest as i64);
    let score =
        if busiest == 0 { Vec::new() } else { vec![share, el("strong", "").text(&backend.connections.to_string())] };
    (wire, vec![pod, div(&format!("in-score {}", stage.class(stage.last())), score)])
}

/// The name of a backend's pod, or else its address.
fn backend_name(port: &ServicePort, backend: &Backend, naming: Naming) -> String {
    backend.pod.as_ref().map_or_else(|| backend.address.clone(), |pod| naming.name(&port.service.namespace, pod))
}

fn lead_in(port: &ServicePort, added: Option<&Backend>, naming: Naming) -> Vec<String> {
    let ServicePort { address, service, .. } = port;
    let name = naming.object(service);
    let (sight, change) = match added {
        Some(backend) => (
            format!("kube-proxy sees that {} is now a ready endpoint of {name}.", backend_name(port, backend, naming)),
            format!(
                "It adds a rule for {} to the kernel of its node, and then has nothing more to do.",
                backend.address
            ),
        ),
        None => (
            format!("kube-proxy sees the Service {name} and its endpoints."),
            format!(
                "It writes rules for {} into the kernel of its node, and then has nothing more to do.",
                count(port.backends.len(), "endpoint")
            ),
        ),
    };
    let call =
        format!("A client calls {name} at {address}. No machine has that address, but the kernel has rules for it.");
    vec![sight, change, call]
}

fn sentence(port: &ServicePort, naming: Naming) -> String {
    let ServicePort { address, service, .. } = port;
    let name = naming.object(service);
    let yours =
        picked(port).map(|it| format!(" Yours went to {}.", backend_name(port, it, naming))).unwrap_or_default();

    match port.backends.len() {
        0 => format!(
            "{name} has no ready endpoint for this node, so kube-proxy wrote a rule that blocks connections to {address}."
        ),
        1 => format!("By kube-proxy's rules, the kernel sends each connection for {name} to the only endpoint.{yours}"),
        choices => format!(
            "By kube-proxy's rules, the kernel sends each connection for {name} to one of {choices} endpoints.{yours}"
        ),
    }
}
