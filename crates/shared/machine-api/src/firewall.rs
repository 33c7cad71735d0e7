//! The rules that you add to the chain `INPUT` of a node with `iptables`.

use std::net::Ipv4Addr;

use cidr::Ipv4Net;

/// The file in which a node keeps the rules, in the format of `iptables-save`.
pub const PATH: &str = "/run/network/filter";

/// What happens to a packet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Target {
    Accept,
    Drop,
    Reject,
}

/// A rule with the matches that the simulation can decide.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rule {
    source: Ipv4Net,
    is_udp: Option<bool>,
    /// The first and the last port.
    pub ports: (u16, u16),
    pub target: Target,
}

impl Rule {
    /// Parses the words after the chain; `None` if there are other matches or another target.
    pub fn parse(text: &str) -> Option<Self> {
        let mut rule = Self { source: Ipv4Net::default(), is_udp: None, ports: (0, u16::MAX), target: Target::Accept };
        let mut words = text.split(' ');
        while let Some(name) = words.next() {
            match (name, words.next()?) {
                ("-s", network) => rule.source = cidr::parse_v4_or_host(network)?,
                ("-p", protocol @ ("tcp" | "udp")) => rule.is_udp = Some(protocol == "udp"),
                ("-m", "tcp" | "udp") | ("--reject-with", _) | ("-j", "ACCEPT") => {}
                ("--dport", ports) => {
                    let (first, last) = ports.split_once(':').unwrap_or((ports, ports));
                    rule.ports = (first.parse().ok()?, last.parse().ok()?);
                }
                ("-j", "DROP") => rule.target = Target::Drop,
                ("-j", "REJECT") => rule.target = Target::Reject,
                _ => return None,
            }
        }
        Some(rule)
    }
}

/// The rules in their order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Firewall(Vec<Rule>);

impl Firewall {
    /// Parses the content of [`PATH`].
    pub fn parse(text: &str) -> Self {
        Self(text.lines().filter_map(|line| Rule::parse(line.strip_prefix("-A INPUT ")?)).collect())
    }

    /// The target of the first rule that matches a packet from an address to a port of the node.
    pub fn decide(&self, source: &str, port: u16, is_udp: bool) -> Target {
        let matches = |rule: &&Rule| {
            rule.source.contains(&source.parse().unwrap_or(Ipv4Addr::UNSPECIFIED))
                && rule.is_udp.is_none_or(|wanted| wanted == is_udp)
                && (rule.ports.0..=rule.ports.1).contains(&port)
        };
        self.0.iter().find(matches).map_or(Target::Accept, |rule| rule.target)
    }
}
