//! What has become of the latest packets on a node, for the views and the stories of traffic. It is only a record: it never
//! decides about a packet, and it is not part of the trace.

use crate::host::Container;
use sim::{NodeId, Time};
use std::collections::VecDeque;
use std::net::SocketAddrV4;
use std::sync::Arc;

/// The most passages that a node remembers: a minute of [`LOADS_MAX`] loads at the usual rate.
const PASSAGES_MAX: usize = 1_024;
/// The most loads of a node. Another one ends the oldest.
pub const LOADS_MAX: usize = 4;

/// The record of a node.
#[derive(Clone, Debug, Default)]
pub struct Journal {
    /// Oldest first, which is the order of their flows.
    pub passages: VecDeque<Passage>,
}

/// A packet on one node.
#[derive(Clone, Debug)]
pub struct Passage {
    pub flow: u64,
    pub at: Time,
    /// The command that has caused it; 0 for none.
    pub command: u64,
    pub sender: Sender,
    pub question: Question,
    /// Its destination before and after the rules of kube-proxy.
    pub asked: SocketAddrV4,
    pub to: SocketAddrV4,
    pub fate: Fate,
    /// When and how the wait for its response has ended.
    pub end: Option<(Time, End)>,
}

/// Where a node has a packet from.
#[derive(Clone, Debug)]
pub enum Sender {
    /// A program on the node itself.
    Node,
    Pod(Arc<Container>),
    /// Another node, with its flow there.
    Relay(NodeId, u64),
}

/// What a packet asks for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Question {
    /// An HTTP request, with its `Host` header and its target.
    Http {
        host: String,
        target: String,
    },
    /// A DNS query for this name.
    Name(String),
    Other,
}

/// What a node has done with a packet.
#[derive(Clone, Debug)]
pub enum Fate {
    /// No node has its address.
    Astray,
    Relayed(NodeId),
    /// A rule of kube-proxy has rejected or dropped it.
    NoEndpoint,
    /// NetworkPolicies have dropped it: those that select its sender, or its receiver.
    Denied {
        is_egress: bool,
        namespace: String,
        policies: Vec<String>,
    },
    /// The node's firewall has rejected or dropped it.
    Firewall,
    /// No pod has its address.
    NoPod,
    /// No process listens on its port.
    Closed,
    Delivered(Arc<Container>),
    /// The kubelet or kube-proxy has it.
    Daemon,
    ApiServer,
}

/// The end of the wait for a response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    Http(u16),
    /// A response in another protocol, or an accepted connection.
    Answered,
    /// The name server has no address for the name.
    NoAddress,
    /// The client and the server have no version of TLS in common.
    NoHandshake,
    Refused,
    Timeout,
}

/// Requests that a node keeps sending to a Service, like `curl` in a loop.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Load {
    pub namespace: String,
    pub service: String,
    /// The Service's address; `None` ends the load.
    pub to: Option<SocketAddrV4>,
    /// Requests a second.
    pub rate: u64,
}

impl Journal {
    /// The time before which it may have forgotten passages.
    pub fn forgotten_before(&self) -> Option<Time> {
        self.passages.front().filter(|_| self.passages.len() == PASSAGES_MAX).map(|oldest| oldest.at)
    }

    /// Adds the passage of a new flow.
    pub fn add(&mut self, passage: Passage) {
        if self.passages.len() == PASSAGES_MAX {
            self.passages.pop_front();
        }
        self.passages.push_back(passage);
    }

    /// Changes the passage of a flow, if there is one.
    pub fn update(&mut self, flow: u64, change: impl FnOnce(&mut Passage)) {
        if let Ok(at) = self.passages.binary_search_by_key(&flow, |passage| passage.flow) {
            change(&mut self.passages[at]);
        }
    }
}
