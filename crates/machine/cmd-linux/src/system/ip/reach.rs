//! Determines whether a packet from a network namespace reaches an address, and whether the response returns.

use std::net::Ipv4Addr;

use shell::Process;

use super::super::text;
use super::firewall;
use super::links::{Link, Network, after, route_to};

/// The maximum number of hops.
const HOPS: u32 = 8;

/// The destination of a packet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Way {
    /// An address on this machine.
    Here,
    /// The network of the machines.
    Outside,
    /// There is no route.
    NoRoute,
    /// The packet or its response is lost on the way.
    Lost,
}

impl Network {
    /// The destination of a packet from a program in `space`.
    pub fn way(&self, process: &Process, space: &str, to: &str) -> Way {
        let Some(to) = cidr::parse_v4_or_host(to).map(|to| to.addr()) else { return Way::NoRoute };
        let routes = self.routes_of(space);
        if self.holds(space, to) {
            let is_lo_up = self.links_of(space).any(|link| link.is_loopback() && link.is_up);
            return if is_lo_up { Way::Here } else { Way::Lost };
        }
        // A pod reaches what its node reaches.
        if self.pod_spaces().any(|known| known == space) {
            return self.way(process, "", &to.to_string());
        }
        let Some(route) = route_to(&routes, to) else { return Way::NoRoute };
        let device = after(route, "dev").unwrap_or_default();
        let source = self.links_of(space).find(|link| link.name == device).and_then(|link| link.prefixes().next());
        let Some(source) = source.map(|own| own.addr()) else { return Way::Lost };
        match self.carry(process, space, to, HOPS) {
            Some(end) if end.is_empty() && !self.holds("", to) => {
                // Other machines only know the node's own addresses.
                let is_known = self.holds("", source) || firewall::masquerades(process, source);
                if is_known { Way::Outside } else { Way::Lost }
            }
            Some(end) if self.carry(process, &end, source, HOPS).is_some_and(|back| back == space) => Way::Here,
            _ => Way::Lost,
        }
    }

    fn holds(&self, space: &str, address: Ipv4Addr) -> bool {
        let loopback = address.is_loopback() && self.links_of(space).any(Link::is_loopback);
        loopback || self.links_of(space).any(|link| link.prefixes().any(|own| own.addr() == address))
    }

    /// The namespace in which a packet arrives; the main one if it leaves the machine from there.
    fn carry(&self, process: &Process, space: &str, to: Ipv4Addr, hops: u32) -> Option<String> {
        if self.holds(space, to) {
            return Some(space.to_owned());
        }
        let routes = self.routes_of(space);
        let route = route_to(&routes, to)?;
        let device = after(route, "dev")?;
        let from = self.links_of(space).find(|link| link.name == device && link.is_up)?;
        if from.kind == "own" {
            return Some(String::new());
        }
        let next = after(route, "via").and_then(cidr::parse_v4_or_host).map_or(to, |next| next.addr());
        let taker = self.segment(from).into_iter().find(|link| link.prefixes().any(|own| own.addr() == next))?;
        if self.holds(&taker.space, to) {
            return Some(taker.space.clone());
        }
        // Forwarding must be enabled. New namespaces inherit the setting of the main one.
        let forwards = text(process, "/proc/sys/net/ipv4/ip_forward").trim() == "1";
        if hops == 0 || !forwards {
            return None;
        }
        self.carry(process, &taker.space, to, hops - 1)
    }

    /// The interfaces that receive packets sent by this one.
    pub fn segment(&self, from: &Link) -> Vec<&Link> {
        let (mut found, mut open): (Vec<&Link>, Vec<&Link>) = (Vec::new(), vec![from]);
        while let Some(link) = open.pop() {
            let across = self.links.iter().filter(|other| {
                let is_peer = link.peer != 0 && other.index == link.peer && other.peer == link.index;
                let is_bridge = other.space == link.space && !link.master.is_empty() && other.name == link.master;
                let is_port = other.space == link.space && other.master == link.name && link.kind == "bridge";
                (is_peer || is_bridge || is_port) && other.is_up
            });
            for other in across {
                if other.index != from.index && !found.iter().any(|known| known.index == other.index) {
                    found.push(other);
                    open.push(other);
                }
            }
        }
        found
    }
}
