//! Exact values and boundaries of a member: its messages, timeouts, membership rules, disk and store.

mod calls;
mod disk;
mod leases;
mod members;
mod messages;
mod observers;
mod peers;
mod state;
mod store;

use crate::common::{Cluster, cluster_with};
use etcd::rpc::PutRequest;
use etcd::server::{Config, Msg, Server};
use sim::{EventId, Fault, Kind, Micros, NodeId};

/// The ids of etcd-0, etcd-1 and etcd-2 in a local cluster.
const IDS: [u64; 3] = [0xbf90_71f4_639c_75cc, 0x91bc_3c39_8fb3_c146, 0xfd42_2379_fda5_0e48];

/// A running cluster whose members all have the same change in their configuration.
fn configured(members: u32, change: impl Fn(Config) -> Config) -> Cluster {
    cluster_with(Config::local_cluster(members, 1).into_iter().map(change).collect(), 1)
}

fn put(key: &str, value: &str) -> PutRequest {
    PutRequest { key: key.into(), value: value.into(), ..Default::default() }
}

fn pause(node: u32) -> Fault {
    Fault::Pause { node: NodeId(node) }
}

fn slow_disk(node: u32, sync: Micros) -> Fault {
    Fault::SlowDisk { node: NodeId(node), sync: Some(sync) }
}

impl Cluster {
    fn server_mut(&mut self, node: u32) -> &mut Server {
        self.sim.actor_mut(NodeId(node)).expect("the node exists")
    }

    fn reconfigure(&mut self, node: u32, change: impl FnOnce(Config) -> Config) {
        let config = change(self.server(node).config().clone());
        self.server_mut(node).set_config(config);
    }

    /// The lines of a member's log that contain these words, each with its fields.
    fn said(&self, node: u32, words: &str) -> Vec<String> {
        let lines = self.server(node).view().log.into_iter().filter(|line| line.text.contains(words));
        lines.map(|line| line.text + &line.fields).collect()
    }

    /// The current position in the trace. The trace keeps all later events.
    fn mark(&mut self) -> EventId {
        self.sim.set_trace_capacity(100_000);
        self.sim.trace().last()
    }

    /// The notes of a member since a mark.
    fn notes(&self, mark: EventId, node: u32) -> Vec<String> {
        let records = self.sim.records_since(mark).filter(|record| record.node == NodeId(node));
        records
            .filter_map(|record| if let Kind::Note(note) = &record.kind { Some(note.to_string()) } else { None })
            .collect()
    }

    /// The messages from one member to another since a mark.
    fn sent(&self, mark: EventId, from: u32, to: u32) -> Vec<Msg> {
        let records = self.sim.records_since(mark).filter(|record| record.node == NodeId(from));
        records
            .filter_map(|record| match &record.kind {
                Kind::Sent { to: receiver, msg, .. } if *receiver == NodeId(to) => Some(Msg::clone(msg)),
                _ => None,
            })
            .collect()
    }
}
