//! Remembers which revision each message has brought to a component that acts on timers. Such a timer names the record
//! of the message as its cause, but the trace may have dropped that record by the time the timer runs out.

use crate::cluster::Cluster;
use kube_runtime::{Msg, Note};
use sim::{EventId, Kind, NodeId, Record};
use std::collections::VecDeque;

/// The most deliveries that are remembered. A write reaches a few processes, so this is more than the record has writes.
const DELIVERIES_MAX: usize = 8_192;

/// The arrival of an object at a component.
struct Delivery {
    record: EventId,
    revision: i64,
}

/// The latest objects that schedulers and controller managers have received.
#[derive(Default)]
pub(super) struct Received {
    processes: Vec<NodeId>,
    /// Sorted by record.
    deliveries: VecDeque<Delivery>,
}

impl Received {
    /// Remembers what a process receives from now on.
    pub fn add_process(&mut self, process: NodeId) {
        if !self.processes.contains(&process) {
            self.processes.push(process);
        }
    }

    /// Reads the record of a delivery. `sent` is the record of its message.
    pub fn note(&mut self, cluster: &Cluster, delivery: &Record<Msg, Note>, sent: EventId) {
        if !self.processes.contains(&delivery.node) {
            return;
        }
        let Some(Kind::Sent { msg, .. }) = cluster.sim.trace().get(sent).map(|sent| &sent.kind) else { return };
        let (Msg::Event { object, .. } | Msg::Answer { result: Ok(object), .. }) = &**msg else { return };

        // A list or a bookmark has no name, and its revision is that of the whole store.
        if !object.name().is_empty() && !matches!(object.kind(), "Lease" | "Event") {
            let delivery = Delivery { record: delivery.id, revision: object.revision() };
            kube_runtime::decisions::remember(&mut self.deliveries, DELIVERIES_MAX, delivery);
        }
    }

    /// The revision of the object whose delivery has this record.
    pub fn revision(&self, record: EventId) -> Option<i64> {
        let index = self.deliveries.binary_search_by_key(&record, |delivery| delivery.record).ok()?;
        Some(self.deliveries[index].revision)
    }
}
