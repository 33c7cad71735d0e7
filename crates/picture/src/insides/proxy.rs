//! The address of a Service becoming that of a pod.

use super::elements::{arrow, bar, card, div, heading, is_system, not_shown, span};
use super::{Node, Picture, selected};
use protocol::decisions::{Backend, ServicePort, ServiceRules};

const ROWS_MAX: usize = 4;

pub fn draw(rules: &ServiceRules, selection: Option<&str>) -> Picture {
    let pages: Vec<String> = rules.ports.iter().map(id).collect();
    let relevance = |index: &usize| {
        let ServicePort { service, used_at, .. } = &rules.ports[*index];
        (!is_system(service) && service.name != "kubernetes", *used_at)
    };
    let Some(index) = selected(&pages, selection).or((0..pages.len()).max_by_key(relevance)) else {
        return Picture::idle(
            "No rules on this node",
            "Until kube-proxy writes rules, the address of a Service leads nowhere from here.",
        );
    };
    let port = &rules.ports[index];

    let room = ROWS_MAX - usize::from(!port.omitted.is_empty());
    let mut rows: Vec<Node> = port.backends.iter().take(room).map(|backend| backend_row(port, backend)).collect();
    let omitted = port.omitted.iter().take(ROWS_MAX - rows.len());
    rows.extend(omitted.map(|(pod, is_ready)| {
        div(
            "in-branch in-cut",
            vec![card("in-off", pod, if *is_ready { "ready, but no rule here" } else { "not ready, so no rule" })],
        )
    }));
    let hidden = port.backends.len() + port.omitted.len() - rows.len();
    if rows.is_empty() {
        rows.push(div("in-branch in-cut", vec![card("in-off", "No endpoint", "")]));
    }

    let (tone, rule) = match port.backends.len() {
        0 => ("in-bad", "✕ let nothing through".to_owned()),
        1 => ("", "rewrite the address".to_owned()),
        _ if port.is_sticky => ("", "keep a client on one pod".to_owned()),
        choices => ("", format!("pick 1 of {choices} at random")),
    };
    let source = div(
        "in-source",
        vec![card("in-solid", &port.service.name, &pages[index]), arrow(), card(tone, "Kernel rules", &rule)],
    );

    let body = div(
        "in-proxy",
        vec![
            div("in-headings", ["1 Call a Service", "2 Translate", "3 Reach a pod"].map(heading).into()),
            div("in-fork", vec![source, div("in-branches", rows)]),
        ],
    );
    let legend = (!port.backends.is_empty()).then(|| div("in-legend", vec![span("in-swatch", "recent connections")]));

    Picture {
        body: body.kid(div("in-foot", not_shown(hidden, "pod").into_iter().chain(legend).collect())),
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

fn backend_row(port: &ServicePort, backend: &Backend) -> Node {
    let busiest = port.backends.iter().map(|backend| backend.connections).max().unwrap_or(0);
    let share = bar(&[("", backend.connections as i64)], busiest as i64);

    div(
        "in-branch",
        vec![
            card(
                "in-good",
                backend.pod.as_deref().unwrap_or("Endpoint"),
                &format!("{}:{}", backend.address, backend.port),
            ),
            div("in-score", vec![share, span("", &backend.connections.to_string())]),
        ],
    )
}

fn sentence(port: &ServicePort) -> String {
    let ServicePort { address, service, .. } = port;
    match port.backends.len() {
        0 => format!(
            "{} has no ready endpoint for this node, so kube-proxy wrote a rule that blocks connections to {address}.",
            service.name
        ),
        1 => format!(
            "No machine has the address {address}. kube-proxy wrote rules that send each connection to the only endpoint."
        ),
        choices => format!(
            "No machine has the address {address}. kube-proxy wrote rules that send each connection to one of {choices} endpoints."
        ),
    }
}
