//! The node controller: for each node, the time until it counts as lost without a heartbeat.

use super::super::Picture;
use super::super::elements::{bar, div, duration, not_shown, of_object, span};
use super::super::frame::{Frame, Output, Sight, exchange};
use super::super::stages::Stage;
use super::{NODES, Node};
use crate::element::el;
use calendar::micros::SECOND;
use protocol::decisions::{ControlLoops, Heartbeat, ObjectName, Report, Topic};

const ROWS_MAX: usize = 4;
/// A kubelet renews its Lease every 10 seconds, and the controller looks every 5.
const SILENCE_MAX: u64 = 18 * SECOND;

fn is_late(heartbeat: &Heartbeat, now: u64) -> bool {
    !heartbeat.is_lost && heartbeat.seen_at + SILENCE_MAX < now
}

/// Whether a node has missed a heartbeat, and is not given up yet.
pub fn is_running_out(manager: &ControlLoops, now: u64) -> bool {
    manager.heartbeats.iter().any(|heartbeat| is_late(heartbeat, now))
}

pub fn draw(manager: &ControlLoops, report: &Report) -> Picture {
    let ControlLoops { heartbeats, grace_period, .. } = manager;
    let late = heartbeats.iter().find(|heartbeat| is_late(heartbeat, report.now));
    let lost = heartbeats.iter().find(|heartbeat| heartbeat.is_lost);

    let mut shown: Vec<&Heartbeat> = heartbeats.iter().collect();
    shown.sort_by_key(|heartbeat| !heartbeat.is_lost && !is_late(heartbeat, report.now));
    shown.truncate(ROWS_MAX);
    shown.sort_by_key(|heartbeat| &heartbeat.node);
    let omitted = not_shown(heartbeats.len() - shown.len(), "node");
    let rows = shown.into_iter().map(|heartbeat| row(heartbeat, *grace_period, report.now));
    let title = span("in-note", "Time until a silent node counts as lost");
    let drawing = div("in-countdowns", [title].into_iter().chain(rows).chain(omitted).collect());

    let grace = duration(*grace_period);
    let sentence = match (late, lost) {
        (Some(Heartbeat { node, .. }), _) => format!(
            "{node} has missed a heartbeat. If its countdown runs out, the Node controller marks it as NotReady."
        ),
        (None, Some(Heartbeat { node, .. })) => format!(
            "{node} sent no heartbeat for {grace}, so the Node controller set its condition Ready to Unknown, which kubectl prints as NotReady."
        ),
        (None, None) => format!(
            "Each kubelet renews its node's Lease as a heartbeat, and the Node controller then begins to count {grace} again."
        ),
    };

    let exchange = exchange(report, &Topic::Loop(NODES.into()));
    let mut frame = Frame::new("nodes, their Leases and pods", exchange, Stage::new(0, &[]));
    frame.sight = Sight::timer("makes it check the Lease of each node");
    if lost.is_none() {
        frame.output = Output::Nothing;
    }
    Picture {
        body: frame.around(drawing, report.naming),
        sentence,
        is_trouble: late.or(lost).is_some(),
        ..Picture::default()
    }
}

fn row(heartbeat: &Heartbeat, grace_period: u64, now: u64) -> Node {
    let left = if heartbeat.is_lost { 0 } else { (heartbeat.seen_at + grace_period).saturating_sub(now) };
    let (class, words) = match heartbeat.is_lost {
        true => ("in-bad", "✕ NotReady".to_owned()),
        false => (if is_late(heartbeat, now) { "is-late" } else { "" }, duration(left)),
    };

    let node = div("in-card", vec![el("strong", "").text(&heartbeat.node)]);
    let time = div("in-load", vec![bar(&[("", (left / SECOND) as i64)], (grace_period / SECOND) as i64)]);
    let node = of_object(node, "Node", &ObjectName::new("", &heartbeat.node));
    div(&format!("in-countdown {class}"), vec![node, time, el("b", "").text(&words)])
}
