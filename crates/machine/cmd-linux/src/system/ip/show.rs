//! Formats interfaces for `ip` (`ip/ipaddress.c`).

use std::fmt::Write;

use super::links::{Link, Network};
use shell::options::Options;

const FOREVER: &str = "valid_lft forever preferred_lft forever";

/// The output options.
pub struct Shown {
    one_line: bool,
    brief: bool,
    only_four: bool,
}

/// An interface that is reachable from another one.
pub struct Neighbour {
    pub address: String,
    pub mac: String,
    pub device: String,
}

impl Network {
    /// The flags and the state of an interface.
    pub fn state(&self, link: &Link) -> (String, &'static str) {
        if link.kind == "own" || link.is_loopback() {
            return match (link.is_loopback(), link.is_up) {
                (true, true) => ("LOOPBACK,UP,LOWER_UP".into(), "UNKNOWN"),
                (true, false) => ("LOOPBACK".into(), "DOWN"),
                _ => ("BROADCAST,MULTICAST,UP,LOWER_UP".into(), "UP"),
            };
        }
        let has_carrier = match link.kind.as_str() {
            "bridge" => self
                .links
                .iter()
                .any(|port| port.space == link.space && port.master == link.name && self.state(port).1 == "UP"),
            "veth" => self.links.iter().any(|other| other.index == link.peer && other.is_up),
            _ => true,
        };
        match (link.is_up, has_carrier) {
            (false, _) => ("BROADCAST,MULTICAST".into(), "DOWN"),
            (true, true) if link.kind == "dummy" => ("BROADCAST,NOARP,UP,LOWER_UP".into(), "UNKNOWN"),
            (true, true) => ("BROADCAST,MULTICAST,UP,LOWER_UP".into(), "UP"),
            (true, false) if link.kind == "bridge" => ("NO-CARRIER,BROADCAST,MULTICAST,UP".into(), "DOWN"),
            (true, false) => ("NO-CARRIER,BROADCAST,MULTICAST,UP".into(), "LOWERLAYERDOWN"),
        }
    }

    /// The interfaces that are directly reachable from a namespace.
    pub fn neighbours(&self, space: &str) -> Vec<Neighbour> {
        let machines = self.machines.iter().filter(|_| space.is_empty());
        let machines = machines.map(|(mac, address)| Neighbour {
            address: address.clone(),
            mac: mac.clone(),
            device: "eth0".to_owned(),
        });
        let made = self.links_of(space).filter(|link| link.is_up && link.kind != "own" && !link.addresses.is_empty());
        let there = made.flat_map(|link| {
            self.segment(link).into_iter().flat_map(move |other| {
                let addresses = other.addresses.iter().filter_map(|text| text.split('/').next());
                addresses.map(move |address| Neighbour {
                    address: address.to_owned(),
                    mac: other.mac.clone(),
                    device: link.name.clone(),
                })
            })
        });
        machines.chain(there).collect()
    }
}

impl Shown {
    pub fn new(options: &Options) -> Self {
        // Combined options such as `-br` have been split into letters.
        Self {
            one_line: options.has("-o --oneline"),
            brief: options.has("--brief"),
            only_four: options.has("-4") || options.value("-f -family") == Some("inet"),
        }
    }

    /// Prints an interface.
    pub fn link(&self, out: &mut String, network: &Network, link: &Link, mtu: &str, with_address: bool) {
        let Link { index, name, mac, master, addresses, .. } = link;
        let is_loopback = link.is_loopback();
        let (flags, state) = network.state(link);
        // The name of the other end of a veth pair is only known in the same namespace.
        let peer = network.links.iter().find(|other| link.peer != 0 && other.index == link.peer);
        let end = peer.map_or(String::new(), |peer| match peer.space == link.space {
            true => format!("@{}", peer.name),
            false => format!("@if{}", peer.index),
        });
        let scope = if is_loopback { "host" } else { "global" };
        if self.brief {
            let shown: String = match with_address {
                true => {
                    addresses.iter().filter_map(|text| text.split(' ').next()).map(|text| format!("{text} ")).collect()
                }
                false => format!("{mac} <{flags}> "),
            };
            let _ = writeln!(out, "{:<16} {state:<14} {shown}", format!("{name}{end}"));
            return;
        }
        if self.one_line && with_address {
            for address in addresses {
                let _ = writeln!(out, "{index}: {name}    inet {address} scope {scope} {name}\\       {FOREVER}");
            }
            return;
        }
        let (usual, kind) = if is_loopback { ("65536", "loopback") } else { ("1500", "ether") };
        let mtu = if mtu.is_empty() { usual } else { mtu };
        let all = if is_loopback { "00:00:00:00:00:00" } else { "ff:ff:ff:ff:ff:ff" };
        let queue = if link.is_up { "noqueue" } else { "noop" };
        let port = if master.is_empty() { String::new() } else { format!("master {master} ") };
        let mode = if with_address { "" } else { "mode DEFAULT " };
        let head = format!(
            "{index}: {name}{end}: <{flags}> mtu {mtu} qdisc {queue} {port}state {state} {mode}group default qlen 1000"
        );
        let there = peer.filter(|peer| peer.space != link.space);
        let there = there.map_or(String::new(), |peer| match peer.space.as_str() {
            "" => " link-netnsid 0".to_owned(),
            space => format!(" link-netns {space}"),
        });
        let hardware = format!("    link/{kind} {mac} brd {all}{there}");
        let _ = match (self.one_line, self.only_four && with_address) {
            (true, _) => writeln!(out, "{head}\\ {hardware}"),
            (_, true) => writeln!(out, "{head}"),
            _ => writeln!(out, "{head}\n{hardware}"),
        };
        for address in addresses
            .iter()
            .filter(|text| with_address && cidr::parse_v4_or_host(text.split(' ').next().unwrap_or("")).is_some())
        {
            let _ = writeln!(out, "    inet {address} scope {scope} {name}\n       {FOREVER}");
        }
    }
}
