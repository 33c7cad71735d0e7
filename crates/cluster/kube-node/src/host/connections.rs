//! The kernel's table of recent connections (`nf_conntrack`). It is only a record: it never decides about a packet.

use container_api::Packet;
use kube_runtime::netfilter::{Verdict, number};
use machine_api::node::Connection;
use sim::Time;
use std::collections::VecDeque;
use std::net::Ipv4Addr;

/// The maximum number of entries. A real table has at least 131,072.
const MOST: usize = 256;
/// How long the kernel remembers a closed connection and a datagram, in seconds
/// (`nf_conntrack_tcp_timeout_time_wait`, `nf_conntrack_udp_timeout`).
const TIME_WAIT: u64 = 120;
const DATAGRAM: u64 = 30;

#[derive(Clone, Copy, Debug)]
struct Entry {
    at: Time,
    is_udp: bool,
    is_masqueraded: bool,
    /// The client, the server that it has asked for, and the one that got the packet.
    ends: [(u32, u16); 3],
}

/// The latest connections, the oldest first.
#[derive(Clone, Debug, Default)]
pub(super) struct Connections(VecDeque<Entry>);

impl Connections {
    /// Records a packet with what the rules have decided about it.
    pub(super) fn add(&mut self, at: Time, packet: &Packet, verdict: &Verdict) {
        if verdict.is_rejected || verdict.is_dropped {
            return;
        }
        let end = |address: &str, port: u16| (number(address).unwrap_or(0), port);
        let asked = end(&packet.to, packet.port);
        let reached = verdict.to.as_ref().map_or(asked, |(address, port)| end(address, *port));
        let client = end(&packet.source, 32_768 + (packet.flow % 14_116) as u16 * 2);
        if self.0.len() == MOST {
            self.0.pop_front();
        }
        let (is_udp, is_masqueraded) = (packet.udp, verdict.is_masqueraded);
        self.0.push_back(Entry { at, is_udp, is_masqueraded, ends: [client, asked, reached] });
    }

    /// The entries that have not expired, on the node with this address.
    pub(super) fn list(&self, now: Time, node: &str) -> Vec<Connection> {
        let connection = |entry: &Entry| {
            let lifetime = if entry.is_udp { DATAGRAM } else { TIME_WAIT };
            let left = lifetime.checked_sub(now.0.saturating_sub(entry.at.0).div_ceil(1_000_000))?;
            let [client, asked, reached] =
                entry.ends.map(|(address, port)| (Ipv4Addr::from(address).to_string(), port));
            let seen = if entry.is_masqueraded { (node.to_owned(), client.1) } else { client.clone() };
            let (original, translated) = ([client, asked], [seen, reached]);
            Some(Connection { is_udp: entry.is_udp, is_established: false, left, original, translated })
        };
        self.0.iter().filter_map(connection).collect()
    }
}
