//! The network configuration in this machine's kernel: the interfaces of the node, and what the user has added in the
//! main or other namespaces (`ip-netns(8)`).

use std::net::Ipv4Addr;

use std::rc::Rc;

use cidr::Ipv4Net;
use fnv1a::Fnv32;
use machine_api::by_hand::ADDED_NETWORK;
use machine_api::node::Sandbox;
use shell::Process;

use super::super::hosts::{address_of, listed};
use super::super::text;
use program::{Environment, Services};

/// The folder with a file for each network namespace.
pub const SPACES: &str = "/run/netns";
/// The default gateway of the machines' network.
const GATEWAY: &str = "172.18.0.1";

/// A network interface.
#[derive(Clone, Debug, Default)]
pub struct Link {
    /// The network namespace; empty for the default one.
    pub space: String,
    pub index: u32,
    pub name: String,
    /// `own` for an interface of the node; otherwise the type from `ip link add … type`.
    pub kind: String,
    pub is_up: bool,
    pub mac: String,
    /// The bridge to which it is connected.
    pub master: String,
    /// The index of the other end of a veth pair.
    pub peer: u32,
    /// With the prefix length, and the additional output of `ip address`.
    pub addresses: Vec<String>,
    /// Whether the network plugin has created it for a pod.
    pub is_of_pod: bool,
}

impl Link {
    pub fn is_loopback(&self) -> bool {
        self.name == "lo"
    }

    /// The addresses, each with its prefix length.
    pub fn prefixes(&self) -> impl Iterator<Item = Ipv4Net> {
        self.addresses.iter().filter_map(|text| cidr::parse_v4_or_host(text.split(' ').next()?))
    }
}

/// The MAC address for an IP address.
pub fn mac(address: &str) -> String {
    let parts = address.split('.').map(|part| format!(":{:02x}", part.parse::<u8>().unwrap_or(0)));
    format!("02:42{}", parts.collect::<String>())
}

/// The pod network of a node, derived from the node's address.
fn pods_of(address: &str) -> Option<String> {
    let mut parts = address.split('.').skip(2).map(|part| part.parse::<u32>().ok());
    let index = (parts.next()?? * 256 + parts.next()??).checked_sub(10)?;
    let network = 244 * 256 + index;
    Some(format!("10.{}.{}", network / 256 % 256, network % 256))
}

/// An address without its last number.
fn parent(address: &str) -> &str {
    address.rsplit_once('.').map_or(address, |(network, _)| network)
}

/// The address of a machine that is not a node. That of a container is found by its host name.
fn own_address(process: &Process) -> String {
    if let Some(address) = process.address() {
        return address;
    }

    let name = text(process, "/etc/hostname").trim().to_owned();
    address_of(process, &name).map_or_else(|| "172.18.0.10".to_owned(), |address| address.to_string())
}

/// The network configuration in the kernel.
pub struct Network {
    /// The node's address.
    pub own: String,
    pub links: Vec<Link>,
    /// The namespace and the route, in the format of `ip route`.
    pub routes: Vec<(String, String)>,
    /// The number of routes that the user has not added.
    given: usize,
    /// The MAC and IP addresses of the other machines.
    pub machines: Vec<(String, String)>,
}

impl Network {
    pub async fn of(process: &Process, found: &Rc<Environment>) -> Self {
        let own = found.node.as_ref().map_or_else(|| own_address(process), |node| node.address());
        let hardware = text(process, "/sys/class/net/eth0/address").trim().to_owned();
        let link = |index, name: &str, mac, address: String| Link {
            index,
            name: name.to_owned(),
            kind: "own".to_owned(),
            is_up: true,
            mac,
            addresses: vec![address],
            ..Link::default()
        };
        let hardware = if hardware.is_empty() { mac(&own) } else { hardware };
        // The network of the nodes, or the node's network of pods.
        let (network, length) = if own.starts_with("172.18.") { ("172.18", 16) } else { (parent(&own), 24) };
        let last = if length == 16 { "255.255" } else { "255" };
        let mut links = vec![
            link(1, "lo", "00:00:00:00:00:00".into(), "127.0.0.1/8".into()),
            link(2, "eth0", hardware, format!("{own}/{length} brd {network}.{last}")),
        ];
        if length == 24 {
            let routes = [
                format!("default via {network}.1 dev eth0"),
                format!("{network}.0/24 dev eth0 proto kernel scope link src {own}"),
            ];
            let routes = routes.map(|route| (String::new(), route)).to_vec();
            let gateway = format!("{network}.1");
            let machines = vec![(mac(&gateway), gateway)];
            let mut network = Self { own, links, given: routes.len(), routes, machines };
            network.add(&text(process, ADDED_NETWORK));
            return network;
        }
        let mut routes = vec![format!("default via {GATEWAY} dev eth0")];
        let others = listed(process).into_iter().filter(|(address, _)| address.is_ipv4() && !address.is_loopback());
        let mut others: Vec<String> =
            others.map(|(address, _)| address.to_string()).filter(|address| *address != own).collect();
        others.dedup();
        // The bridge exists once a pod with its own address has run on the node.
        let pods = Services::of(found).sandboxes().await.unwrap_or_default();
        let is_plain = Services::of(found).is_plain();
        let is_plugin_there = !is_plain && process.fs().list("/etc/cni/net.d").is_ok_and(|files| !files.is_empty());
        let address = pods.iter().map(|sandbox| &sandbox.ip).find(|address| !address.is_empty());
        let network = address.and_then(|address| address.rsplit_once('.')).map(|(network, _)| network.to_owned());
        if let Some(network) = network.or_else(|| pods_of(&own).filter(|_| is_plugin_there)) {
            let bridge = format!("{network}.1");
            links.push(link(3, "cni0", mac(&bridge), format!("{bridge}/24 brd {network}.255")));
            routes.push(format!("{network}.0/24 dev cni0 proto kernel scope link src {bridge}"));
            let there = others.iter().filter(|_| !is_plain).filter_map(|address| Some((pods_of(address)?, address)));
            routes.extend(there.map(|(network, address)| format!("{network}.0/24 via {address} dev eth0")));
        }
        routes.push(format!("172.18.0.0/16 dev eth0 proto kernel scope link src {own}"));
        let routes: Vec<(String, String)> = routes.into_iter().map(|route| (String::new(), route)).collect();
        let machines = std::iter::once(GATEWAY.to_owned()).chain(others).map(|one| (mac(&one), one)).collect();
        let mut network = Self { own, links, given: routes.len(), routes, machines };
        network.add(&text(process, ADDED_NETWORK));
        for sandbox in pods.iter().filter(|sandbox| sandbox.is_ready && !sandbox.ip.is_empty()) {
            network.add_pod(sandbox);
        }
        network
    }

    /// Adds the namespace of a pod, and the veth pair that connects it to the bridge.
    fn add_pod(&mut self, sandbox: &Sandbox) {
        if sandbox.ip == self.own {
            return;
        }
        let (space, id) = (sandbox.pod.network_namespace(), sandbox.pod.sandbox_id());
        let first = self.links.len();
        self.push(&space, "lo", "loopback");
        let inner = self.push(&space, "eth0", "veth");
        let outer = self.push("", &format!("veth{id:.8}"), "veth");
        if let [loopback, inside, outside] = &mut self.links[first..] {
            loopback.addresses.push("127.0.0.1/8".into());
            inside.addresses.push(format!("{}/24 brd {}.255", sandbox.ip, parent(&sandbox.ip)));
            (inside.peer, outside.peer, outside.master) = (outer, inner, "cni0".to_owned());
        }
        self.links[first..].iter_mut().for_each(|link| (link.is_up, link.is_of_pod) = (true, true));
    }

    /// The namespaces of the node's pods.
    pub fn pod_spaces(&self) -> impl Iterator<Item = &str> {
        self.links.iter().filter(|link| link.is_of_pod && link.is_loopback()).map(|link| link.space.as_str())
    }

    pub fn has_space(&self, process: &Process, name: &str) -> bool {
        self.pod_spaces().any(|known| known == name) || process.fs().exists(&format!("{SPACES}/{name}"))
    }

    /// Reads the format of [`Self::save`].
    fn add(&mut self, lines: &str) {
        for line in lines.lines() {
            let (kind, rest) = line.split_once(' ').unwrap_or((line, ""));
            let words: Vec<&str> = rest.split(' ').collect();
            match (kind, &words[..]) {
                ("link", [space, index, name, kind, state, mac, master, peer]) => self.links.push(Link {
                    space: (*space).to_owned(),
                    index: index.parse().unwrap_or(0),
                    name: (*name).to_owned(),
                    kind: (*kind).to_owned(),
                    is_up: *state == "up",
                    mac: (*mac).to_owned(),
                    master: (*master).to_owned(),
                    peer: peer.parse().unwrap_or(0),
                    ..Link::default()
                }),
                ("address", [space, name, ..]) => {
                    let address = rest.splitn(3, ' ').nth(2).unwrap_or_default().to_owned();
                    let found = self.links.iter_mut().find(|link| link.space == *space && link.name == *name);
                    found.into_iter().for_each(|link| link.addresses.push(address.clone()));
                }
                ("route", [space, ..]) => {
                    let route = rest.split_once(' ').map_or("", |(_, route)| route);
                    self.routes.push(((*space).to_owned(), route.to_owned()));
                }
                _ => {}
            }
        }
    }

    /// Stores everything except for the node's own configuration.
    pub fn save(&self, process: &Process) -> bool {
        let mut lines = String::new();
        for link in self.links.iter().filter(|link| !link.is_of_pod) {
            let Link { space, index, name, kind, mac, master, peer, .. } = link;
            let is_own = kind == "own";
            if !is_own {
                let state = if link.is_up { "up" } else { "down" };
                lines.push_str(&format!("link {space} {index} {name} {kind} {state} {mac} {master} {peer}\n"));
            }
            let added = link.addresses.iter().skip(usize::from(is_own));
            added.for_each(|address| lines.push_str(&format!("address {space} {name} {address}\n")));
        }
        for (space, route) in &self.routes[self.given..] {
            lines.push_str(&format!("route {space} {route}\n"));
        }
        // The kernel stores the configuration, so file permissions do not apply.
        process.fs().as_root().with(|files| files.refresh(ADDED_NETWORK, lines)).is_ok()
    }

    /// The interfaces in a namespace.
    pub fn links_of<'a>(&'a self, space: &'a str) -> impl Iterator<Item = &'a Link> {
        self.links.iter().filter(move |link| link.space == space)
    }

    pub fn link(&mut self, space: &str, name: &str) -> Option<&mut Link> {
        self.links.iter_mut().find(|link| link.space == space && link.name == name)
    }

    /// The routes of a namespace: the configured ones, and one for the network of each added address.
    pub fn routes_of(&self, space: &str) -> Vec<String> {
        let given = self.routes.iter().filter(|(of, _)| of == space).map(|(_, route)| route.clone());
        let mut routes: Vec<String> = given.collect();
        for link in self.links_of(space).filter(|link| link.is_up && !link.is_loopback()) {
            for address in link.addresses.iter().skip(usize::from(link.kind == "own")) {
                let address = address.split(' ').next().unwrap_or_default();
                let Some(range) = cidr::parse_v4_or_host(address).filter(|range| range.prefix_len() < 32) else {
                    continue;
                };
                let (network, own) = (range.trunc(), range.addr().to_string());
                if link.is_of_pod {
                    routes.push(format!("default via {}.1 dev {}", parent(&own), link.name));
                }
                routes.push(format!("{network} dev {} proto kernel scope link src {own}", link.name));
            }
        }
        routes
    }

    /// Removes routes that the user has added.
    pub fn drop_routes(&mut self, is_over: impl Fn(&str, &str) -> bool) {
        let added = self.routes.split_off(self.given.min(self.routes.len()));
        self.routes.extend(added.into_iter().filter(|(space, route)| !is_over(space, route)));
    }

    /// Adds an interface with the next index.
    pub fn push(&mut self, space: &str, name: &str, kind: &str) -> u32 {
        let index = self.links.iter().map(|link| link.index).max().unwrap_or(0).max(3) + 1;
        let index = if name == "lo" { 1 } else { index };
        // The MAC address only has to be unique.
        let digits = Fnv32(index.wrapping_mul(0x9e37_79b9)).bytes(name.as_bytes()).0;
        let [a, b, c, d] = digits.to_be_bytes();
        let mac = match name {
            "lo" => "00:00:00:00:00:00".to_owned(),
            _ => format!("ae:{:02x}:{a:02x}:{b:02x}:{c:02x}:{d:02x}", index % 256),
        };
        self.links.push(Link {
            space: space.to_owned(),
            index,
            name: name.to_owned(),
            kind: kind.to_owned(),
            mac,
            ..Link::default()
        });
        index
    }
}

/// The route for packets to an address: the one with the longest prefix.
pub fn route_to(routes: &[String], address: Ipv4Addr) -> Option<&String> {
    let length = |route: &&String| {
        let to = route.split(' ').next()?;
        let range = if to == "default" { Ipv4Net::default() } else { cidr::parse_v4_or_host(to)? };
        range.contains(&address).then_some(range.prefix_len())
    };
    routes.iter().filter(|route| length(route).is_some()).max_by_key(|route| length(route))
}

/// The value after a keyword in a route: `via`, `dev`, `src`.
pub fn after<'a>(route: &'a str, name: &str) -> Option<&'a str> {
    route.split(' ').skip_while(|word| *word != name).nth(1)
}
