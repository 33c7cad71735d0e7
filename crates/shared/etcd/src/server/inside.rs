//! Gives observers access to a running member's internals: store, leases, timer and watch streams. For display only;
//! other programs use a member's client port.

use sorted::SortedMap;

use sim::{Micros, NodeId, Time};

use super::Server;
use super::members::MemberId;
use crate::auth::Auth;
use crate::lease::Lessor;
use crate::store::{KeyRange, Store};

/// The internals of a running member.
#[derive(Clone, Debug)]
pub struct Inside<'a> {
    /// The state applied by this member, which may lag behind the others.
    pub store: &'a Store,
    /// Its leases; only the leader knows when they expire.
    pub lessor: &'a Lessor,
    /// Its users and roles.
    pub auth: &'a Auth,
    /// The votes for and against it, while it is a candidate.
    pub votes: SortedMap<MemberId, bool>,
    /// When it acts if it hears nothing, by its own clock: a leader sends heartbeats, others campaign.
    pub acts_at: Time,
    /// The length of that timeout.
    pub patience: Micros,
}

/// An open watch.
#[derive(Clone, Debug)]
pub struct WatchStream<'a> {
    /// The address of the client.
    pub client: NodeId,
    /// The id of the call that opened its stream.
    pub call: u64,
    /// The watched range.
    pub range: &'a KeyRange,
    /// The number of events sent.
    pub events: u64,
}

impl Server {
    /// The peer URLs of a member in the list of this one; `None` if it is not running, or knows no such member.
    pub fn listed_peer_urls(&self, member: MemberId) -> Option<&[String]> {
        Some(&self.process.as_ref()?.members.get(member)?.peer_urls)
    }

    /// The internals of the process; `None` if it is not running.
    pub fn inside(&self) -> Option<Inside<'_>> {
        let process = self.process.as_ref()?;
        let status = process.raft.status();
        let tick = process.config.heartbeat;
        let leads = status.basic.soft_state.role == raft::Role::Leader;
        let waits = if leads { 1 } else { u64::from(status.basic.election_timeout) };
        let waited = if leads { 0 } else { u64::from(status.basic.election_elapsed) };
        Some(Inside {
            store: &process.machine.store,
            lessor: &process.machine.lessor,
            auth: &process.machine.auth,
            votes: status.votes,
            acts_at: process.next_tick + tick.times(waits.saturating_sub(waited + 1)),
            patience: tick.times(waits),
        })
    }

    /// The ID of its cluster; `None` until it has joined one.
    pub fn cluster_id(&self) -> Option<u64> {
        let running = self.process.as_ref().map(|process| process.identity.cluster);
        running.or_else(|| self.disk.ids().map(|(_, cluster)| cluster))
    }

    /// The open watches of clients at this member.
    pub fn watches(&self) -> impl Iterator<Item = WatchStream<'_>> {
        let process = self.process.iter();
        process.flat_map(|process| process.streams.watches()).map(|((client, call), range, events)| WatchStream {
            client,
            call,
            range,
            events,
        })
    }
}
