//! A load of puts that goes directly to the members, without shell and programs, to measure the cluster itself.

use crate::WorldSetup;
use crate::cluster::Cluster;
use etcd::{
    Bytes,
    rpc::{PutRequest, Request},
};
use kube_runtime::Msg;
use machine_api::{LEARNER, Listener, Message, Sending};
use sim::{Input, NodeId};

/// Clients that send one put after the other, each after the response to the previous one.
pub struct PutLoad {
    cluster: Cluster,
    target: NodeId,
    value: Bytes,
    sent: u64,
    answered: u64,
    failed: u64,
}

impl PutLoad {
    /// Creates a settled cluster and `clients` clients, connected to the first member.
    pub fn new(members: u8, clients: u32, value_size: usize, seed: u64) -> Self {
        let mut cluster = Cluster::new(seed, &WorldSetup::of_members(members));
        for tenth in 1..=300 {
            cluster.run_until(tenth * 100_000);
            if cluster.is_settled() {
                break;
            }
        }
        // The trace is not needed for measuring the cluster.
        cluster.sim.set_trace_capacity(0);
        let target = match cluster.names().find("127.0.0.1", 2379) {
            Some(Listener::Client(node)) => node,
            _ => NodeId(0),
        };
        let mut load = Self { cluster, target, value: vec![b'x'; value_size].into(), sent: 0, answered: 0, failed: 0 };
        for _ in 0..clients {
            load.put();
        }
        load
    }

    fn put(&mut self) {
        self.sent += 1;
        let key = format!("key-{:08}", self.sent % 100_000);
        let request =
            Request::Put(PutRequest { key: key.as_str().into(), value: self.value.clone(), ..Default::default() });
        let message = Message::Call { id: self.sent, token: None, request: request.into() };
        self.cluster.inject(Sending { to: self.target, message, command: 0 });
    }

    /// Runs until `answers` puts were answered. The clients continue to send meanwhile.
    pub fn run(&mut self, answers: u64) {
        let until = self.answered + answers;
        while self.answered < until && self.cluster.next_event().is_some() {
            self.cluster.step();
            for mail in self.cluster.take_messages() {
                if let Input::Message { msg: Msg::Net(net::Message::Reply { result, .. }), .. } = mail.input {
                    debug_assert_eq!(mail.to, LEARNER);
                    self.answered += 1;
                    self.failed += u64::from(result.is_err());
                    self.put();
                }
            }
        }
    }

    /// The number of puts that failed.
    pub fn failed(&self) -> u64 {
        self.failed
    }
}
