//! The causal tree of a command, built from the trace.

use super::wire;
use kube_runtime::Msg;
use net::Message;
use protocol::{CommandState, CommandView, Waterfall, WaterfallSpan};
use sim::{EventId, Kind};
use sorted::{SortedMap, SortedSet};
use world::World;
use world::cluster::{Cluster, LEARNER_NAME};
use world::network::flights;

/// The most spans that are shown.
const SPANS_MAX: usize = 500;

/// The causal tree of a command.
pub fn waterfall(world: &World, command: u64) -> Option<Waterfall> {
    let view = world.commands().into_iter().find(|view| view.id == command)?;
    of(world.cluster(), &view, world.now())
}

/// Whether a message only opens or closes a connection.
fn is_transport(msg: &Msg) -> bool {
    matches!(
        msg,
        Msg::Cancel { .. } | Msg::Net(Message::Dial { .. } | Message::Accepted { .. } | Message::Cancel { .. })
    )
}

/// The tree of a command; `None` if the trace no longer contains it.
fn of(cluster: &Cluster, command: &CommandView, now: u64) -> Option<Waterfall> {
    let mut tree = Tree { spans: Vec::new(), led_to: SortedMap::new() };
    let records = || cluster.sim.trace().since(EventId(0)).filter(|record| record.cause.root == command.id);
    // A connection that fails is all there is to say about its command.
    let failed: SortedSet<EventId> = records()
        .filter_map(|record| match record.kind {
            Kind::Refused { sent, .. } | Kind::Dropped { sent, .. } | Kind::Held { sent, .. } => Some(sent),
            _ => None,
        })
        .collect();

    for record in records() {
        let at = record.at.as_micros();
        let component = cluster.name_of(record.node);
        let parent = tree.led_to.get(&record.cause.event).copied();
        let span = |to, kind, label, end| WaterfallSpan {
            id: record.id.0,
            parent: Some(parent.unwrap_or(0)),
            component: component.into(),
            to,
            kind,
            label,
            start: at,
            end,
        };
        match &record.kind {
            // Logs and files stay on their machine, and would look like calls between its programs.
            Kind::Sent { msg, .. }
                if flights::kind(msg).is_none() || is_transport(msg) && !failed.contains(&record.id) =>
            {
                tree.lead(record.cause.event, record.id);
            }
            Kind::Sent { to, deliver_at, msg } => {
                let to = Some(cluster.name_of(*to).into());
                tree.add(record.id, span(to, flights::kind(msg), wire::label(msg), deliver_at.as_micros()));
            }
            Kind::Delivered { sent, .. } | Kind::Refused { sent, .. } | Kind::Dropped { sent, .. } => {
                tree.close(
                    *sent,
                    record.id,
                    at,
                    match record.kind {
                        Kind::Dropped { .. } => " — lost",
                        Kind::Refused { .. } => " — refused",
                        _ => "",
                    },
                );
            }
            Kind::DiskWrite { bytes, done_at, .. } => {
                tree.add(record.id, span(None, None, format!("writes {bytes} bytes to disk"), done_at.as_micros()));
            }
            Kind::DiskDone { .. } => tree.lead(record.cause.event, record.id),
            Kind::Note(note) => tree.add(record.id, span(None, None, note.to_string(), at)),
            _ => tree.lead(record.cause.event, record.id),
        }
    }
    if tree.spans.is_empty() {
        return None;
    }
    let end = match command.state {
        CommandState::Ended { at, .. } => at,
        CommandState::Running => now,
    };
    let root = WaterfallSpan {
        id: 0,
        parent: None,
        component: LEARNER_NAME.into(),
        to: None,
        kind: None,
        label: command.text.trim_end().into(),
        start: command.started_at,
        end,
    };
    let omitted = tree.spans.len().saturating_sub(SPANS_MAX - 1) as u64;
    tree.spans.truncate(SPANS_MAX - 1);
    tree.spans.insert(0, root);
    Some(Waterfall { command: command.id, text: command.text.trim_end().into(), spans: tree.spans, omitted })
}

/// The tree under construction. A span is identified by the record that began it. `led_to` maps every other record to
/// its span, so that the effects of that record become children of the span.
struct Tree {
    spans: Vec<WaterfallSpan>,
    led_to: SortedMap<EventId, u64>,
}

impl Tree {
    fn add(&mut self, record: EventId, span: WaterfallSpan) {
        self.led_to.insert(record, span.id);
        self.spans.push(span);
    }

    fn lead(&mut self, from: EventId, record: EventId) {
        if let Some(span) = self.led_to.get(&from).copied() {
            self.led_to.insert(record, span);
        }
    }

    /// Closes the span of the message that the record `sent` began.
    fn close(&mut self, sent: EventId, record: EventId, at: u64, fate: &str) {
        self.lead(sent, record);
        // A response usually follows soon, so searching from the back finds the span quickly.
        if let Some(span) = self.spans.iter_mut().rev().find(|span| span.id == sent.0) {
            span.end = at;
            span.label.push_str(fate);
        }
    }
}
