//! Network traffic as the diagram draws it.

use etcd::server::Msg as EtcdMsg;
use kube_runtime::{Msg, Note};
use protocol::{Part, Program, WireFate, WireMessage};
use sim::{EventId, Kind, Record};
use sorted::SortedMap;
use world::cluster::Cluster;
use world::cluster::cash_register::is_of_sale;
use world::cluster::contained::is_contained;
use world::network::flights::kind;

/// The most characters of a request line in a label.
const LABEL_MAX: usize = 120;

/// The number of the latest record of the trace.
pub fn last(cluster: &Cluster) -> u64 {
    cluster.sim.trace().last().0
}

/// Whether a relevant message has arrived since the record `after`.
pub fn arrived_since(cluster: &Cluster, after: u64) -> bool {
    let trace = cluster.sim.trace();
    trace.since(EventId(after)).any(|record| match &record.kind {
        Kind::Delivered { sent, .. } => {
            trace.get(*sent).is_some_and(|sent| matches!(&sent.kind, Kind::Sent { msg, .. } if kind(msg).is_some()))
        }
        Kind::Dropped { .. } | Kind::Refused { .. } => true,
        _ => false,
    })
}

/// Whether [`since`] has a message that was sent after the record `after`.
pub fn sent_since(cluster: &Cluster, mut after: u64) -> bool {
    let (_, count) = since(cluster, &mut after, 0);
    count > 0
}

/// The latest `limit` messages sent after the record `cursor`, and the number of further ones. Advances the cursor.
pub fn since(cluster: &Cluster, cursor: &mut u64, limit: usize) -> (Vec<WireMessage>, u64) {
    let trace = cluster.sim.trace();
    let mut sent = Vec::new();
    let mut fates = SortedMap::new();
    for record in trace.since(EventId(*cursor)) {
        match &record.kind {
            _ if is_of_sale(record) => {}
            // The diagram has no place for a member in a container.
            Kind::Sent { to, .. } if is_contained(record.node) || is_contained(*to) => {}
            Kind::Sent { msg, .. } if kind(msg).is_some() => sent.push(record),
            Kind::Dropped { sent, why, .. } => {
                let fate = if *why == sim::Why::Refused { WireFate::Refused } else { WireFate::Lost };
                fates.insert(*sent, fate);
            }
            Kind::Refused { sent, .. } => {
                fates.insert(*sent, WireFate::Refused);
            }
            _ => {}
        }
    }
    *cursor = trace.last().0;
    let skipped = sent.len().saturating_sub(limit);
    let messages = sent.into_iter().skip(skipped).filter_map(|record| {
        let fate = fates.get(&record.id).copied().unwrap_or(WireFate::Carried);
        Some(WireMessage { fate, ..message(cluster, record)? })
    });
    (messages.collect(), skipped as u64)
}

/// The message whose sending a record describes; `None` if it is not drawn.
pub(crate) fn message(cluster: &Cluster, record: &Record<Msg, Note>) -> Option<WireMessage> {
    let Kind::Sent { to, deliver_at, msg } = &record.kind else { return None };
    Some(WireMessage {
        id: record.id.0,
        from: drawn_at(cluster.name_of(record.node)),
        to: drawn_at(cluster.name_of(*to)),
        kind: kind(msg)?,
        label: label(msg),
        sent_at: record.at.as_micros(),
        arrives_at: deliver_at.as_micros(),
        fate: WireFate::Carried,
        root: record.cause.root,
        gist: super::gist::of(msg),
    })
}

/// The component on the diagram where a message begins or ends: traffic of a node's machine comes from its containers.
fn drawn_at(name: &str) -> Part {
    name.strip_prefix(kube_cluster::MACHINE).map_or_else(|| name.into(), |node| Program::Runtime.on(node))
}

/// A short description of a message.
pub(crate) fn label(msg: &Msg) -> String {
    match msg {
        Msg::Etcd(msg @ EtcdMsg::Peer(_)) => format!("{} ({msg})", msg.kind()),
        Msg::Net(net::Message::Call { request: net::Request::Http(http), .. }) => {
            let line = format!("{} {}", http.method, http.target.split('?').next().unwrap_or_default());
            line.chars().take(LABEL_MAX).collect()
        }
        other => other.to_string(),
    }
}
