//! The state shared by all clients of a storm: the world, the history, and what they have learned from each other.

use etcd::rpc::Request;
use etcd::server::{Msg, Server};
use sim::{Cause, Micros, NodeId, Random, Sim, Time};

use crate::history::{Call, History, Moment, Outcome};
use crate::model::{Lease, Op, Revision};

/// The address of a client outside of the simulation.
pub(crate) fn address(client: u32) -> NodeId {
    NodeId(1_000 + client)
}

pub(crate) struct Scene {
    pub(crate) sim: Sim<Server>,
    pub(crate) history: History,
    /// The number of machines that were ever started.
    pub(crate) machines: u32,
    /// Leases that were recently granted to any client.
    pub(crate) leases: Vec<Lease>,
    /// The highest revision that any client has seen.
    pub(crate) revision: Revision,
    /// When a member last considered itself the leader although it had a successor.
    pub(crate) rivals_at: Option<Time>,
    /// Whether the faults have ended.
    pub(crate) calm: bool,
    last_message: u64,
    last_value: u32,
}

impl Scene {
    pub(crate) fn new(sim: Sim<Server>, machines: u32) -> Scene {
        Scene {
            sim,
            history: History::default(),
            machines,
            leases: Vec::new(),
            revision: 1,
            rivals_at: None,
            calm: false,
            last_message: 0,
            last_value: 0,
        }
    }

    pub(crate) fn now(&self) -> Time {
        self.sim.now()
    }

    pub(crate) fn moment(&mut self) -> Moment {
        self.history.moment(self.sim.now())
    }

    /// Selects a random machine, dead or alive.
    pub(crate) fn any_machine(&self, random: &mut Random) -> NodeId {
        NodeId(random.below(u64::from(self.machines)) as u32)
    }

    /// Returns a value that was never written.
    pub(crate) fn fresh_value(&mut self) -> u32 {
        self.last_value += 1;
        self.last_value
    }

    /// Returns an unused id for a message or stream.
    pub(crate) fn fresh_message(&mut self) -> u64 {
        self.last_message += 1;
        self.last_message
    }

    pub(crate) fn send(&mut self, client: u32, to: NodeId, msg: Msg) {
        self.sim.inject(address(client), to, msg, Cause::default());
    }

    /// Sends a request and returns the id that its response will have.
    pub(crate) fn ask(&mut self, client: u32, to: NodeId, request: Request) -> u64 {
        let id = self.fresh_message();
        self.send(client, to, Msg::Net(net::Message::Call { id, token: None, request: request.into() }));
        id
    }

    /// Records the beginning of a call in the history.
    pub(crate) fn begin(&mut self, client: u32, member: NodeId, op: Op) -> usize {
        let called = self.moment();
        let outcome = crate::wire::unanswered(&op);
        self.history.calls.push(Call { client, member: member.0, called, back: None, op, outcome });
        self.history.calls.len() - 1
    }

    /// Records the outcome of a call in the history.
    pub(crate) fn end(&mut self, call: usize, outcome: Outcome) {
        let back = self.moment();
        if let Outcome::Answered { revision: Some(revision), .. } = &outcome {
            self.revision = self.revision.max(*revision);
        }
        let call = &mut self.history.calls[call];
        call.back = Some(back);
        call.outcome = outcome;
    }

    /// Whether no former leader has still considered itself the leader since `then`.
    pub(crate) fn had_one_leader_since(&self, then: Time) -> bool {
        self.rivals_at.is_none_or(|rivals| rivals < then)
    }
}

/// Returns a random duration.
pub(crate) fn some_millis(random: &mut Random, most: u64) -> Micros {
    Micros(random.below(most * 1_000) + 1_000)
}
