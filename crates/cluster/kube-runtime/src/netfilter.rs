//! Netfilter rules in the format of `iptables-save`, and their effect on packets.

use cidr::is_in;
use machine_api::node;
use sorted::SortedMap;
use std::net::SocketAddrV4;

/// The action for a matching packet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Target {
    /// Continues in this chain, and returns if no rule there decides.
    Jump(String),
    /// Changes the destination to this address and port.
    Dnat(String, u16),
    /// Rejects the packet with an error.
    Reject,
    /// Drops the packet.
    Drop,
    /// Marks the packet (0x4000), so that the node's address replaces the sender's.
    Mark,
    Accept,
    Return,
    Masquerade,
}

/// A list of recent senders (`-m recent`).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Recent {
    pub name: String,
    /// Matches senders that were added in the last `seconds`. Without this, the rule adds the sender.
    pub seconds: Option<i64>,
}

/// A rule: conditions and an action.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Rule {
    /// A source range such as `10.244.0.0/16`, and whether it is negated.
    pub source: Option<(String, bool)>,
    /// `10.96.0.1/32`
    pub to: Option<String>,
    pub protocol: Option<&'static str>,
    pub port: Option<u16>,
    pub comment: String,
    /// Whether the destination must be an address of the node, and whether the source must be one.
    pub to_local: bool,
    pub from_local: bool,
    /// Matches one of this number of packets at random.
    pub one_in: Option<usize>,
    pub recent: Option<Recent>,
    /// A condition that is the same for every packet in this simulation: its text, and whether it matches.
    pub other: Option<(&'static str, bool)>,
    pub target: Option<Target>,
}

/// The chains of a table by name, in output order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Table {
    pub chains: SortedMap<String, Vec<Rule>>,
}

/// The rules that kube-proxy installs on a node.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Ruleset {
    pub nat: Table,
    pub filter: Table,
    /// The mode of the kube-proxy that has written them.
    pub mode: String,
    /// Its servers for the health checks of load balancers.
    pub health_checks: Vec<HealthCheck>,
}

/// The rule for a port of a Service at its cluster IP.
pub struct ServiceEntry<'a> {
    pub namespace: &'a str,
    pub name: &'a str,
    pub socket: SocketAddrV4,
    pub protocol: &'static str,
    rule: &'a Rule,
    nat: &'a Table,
}

impl Ruleset {
    /// The ports of Services that have a rule, including those whose connections are rejected.
    pub fn services(&self) -> impl Iterator<Item = ServiceEntry<'_>> {
        let translating = self.nat.chains.get("KUBE-SERVICES").into_iter().flatten();
        let translating = translating.filter(|rule| rule.comment.ends_with(" cluster IP"));
        let refusing = self.filter.chains.get("KUBE-SERVICES").into_iter().flatten();

        translating.chain(refusing).filter_map(|rule| {
            // The kernel only knows a Service from the comment: `default/web:http cluster IP`.
            let (namespace, name) = rule.comment.split([':', ' ']).next()?.split_once('/')?;
            let socket = SocketAddrV4::new(rule.to.as_ref()?.strip_suffix("/32")?.parse().ok()?, rule.port?);
            Some(ServiceEntry { namespace, name, socket, protocol: rule.protocol?, rule, nat: &self.nat })
        })
    }
}

impl ServiceEntry<'_> {
    /// The destinations among which a new connection is sent at random.
    pub fn backends(&self) -> Vec<SocketAddrV4> {
        let backend = |rule: &Rule| match &rule.target {
            Some(Target::Dnat(address, port)) => Some(SocketAddrV4::new(address.parse().ok()?, *port)),
            _ => None,
        };
        let random_choices = self.behind(self.rule).iter().filter(|choice| choice.recent.is_none());
        random_choices.flat_map(|choice| self.behind(choice)).filter_map(backend).collect()
    }

    /// Whether a client keeps its backend.
    pub fn is_sticky(&self) -> bool {
        self.behind(self.rule).iter().any(|choice| choice.recent.is_some())
    }

    /// The rules of the chain to which a rule jumps.
    fn behind(&self, rule: &Rule) -> &[Rule] {
        let Some(Target::Jump(chain)) = &rule.target else { return &[] };
        self.nat.chains.get(chain).map_or(&[], Vec::as_slice)
    }
}

/// The `healthCheckNodePort` of a Service.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HealthCheck {
    pub port: u16,
    pub namespace: String,
    pub name: String,
    /// The number of its ready endpoints on this node.
    pub endpoints: usize,
}

/// The parts of a packet that rules examine.
#[derive(Clone, Debug)]
pub struct Header<'a> {
    pub source: &'a str,
    pub to: &'a str,
    pub port: u16,
    pub udp: bool,
    /// Whether the source and the destination are addresses of the node.
    pub from_local: bool,
    pub to_local: bool,
}

/// The state that rules use in addition to the packet.
pub trait RuleContext {
    /// 64 random bits.
    fn chance(&mut self) -> u64;
    /// Whether the sender was added to this list in the last `seconds`.
    fn was_recent(&self, list: &str, source: &str, seconds: i64) -> bool;
    /// Adds a sender to a list.
    fn add_recent(&mut self, list: &str, source: &str);
}

/// The result for a packet.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Verdict {
    /// The new destination.
    pub to: Option<(String, u16)>,
    pub is_masqueraded: bool,
    pub is_rejected: bool,
    pub is_dropped: bool,
}

impl Verdict {
    fn is_final(&self) -> bool {
        self.to.is_some() || self.is_rejected || self.is_dropped
    }
}

/// Chains are nested three levels deep. This limit ends loops.
const DEEPEST: u32 = 16;

impl Table {
    /// Appends a rule to a chain, which is created if it does not exist.
    pub fn add(&mut self, chain: &str, rule: Rule) {
        self.chains.entry(chain.to_owned()).or_default().push(rule);
    }

    /// Creates an empty chain.
    pub fn make(&mut self, chain: &str) {
        self.chains.entry(chain.to_owned()).or_default();
    }

    /// Evaluates a chain for a packet.
    pub fn evaluate(&self, chain: &str, packet: &Header, context: &mut dyn RuleContext) -> Verdict {
        let mut verdict = Verdict::default();
        self.evaluate_chain(chain, packet, context, &mut verdict, 0);
        verdict
    }

    fn evaluate_chain(
        &self,
        chain: &str,
        packet: &Header,
        context: &mut dyn RuleContext,
        verdict: &mut Verdict,
        depth: u32,
    ) {
        for rule in self.chains.get(chain).into_iter().flatten() {
            if !rule.matches(packet, context) {
                continue;
            }
            if let Some(Recent { name, seconds: None }) = &rule.recent {
                context.add_recent(name, packet.source);
            }
            match &rule.target {
                Some(Target::Jump(chain)) if depth < DEEPEST => {
                    self.evaluate_chain(chain, packet, context, verdict, depth + 1);
                    if verdict.is_final() {
                        return;
                    }
                }
                Some(Target::Dnat(to, port)) => verdict.to = Some((to.clone(), *port)),
                Some(Target::Reject) => verdict.is_rejected = true,
                Some(Target::Drop) => verdict.is_dropped = true,
                Some(Target::Mark) => verdict.is_masqueraded = true,
                Some(Target::Accept | Target::Return) => return,
                Some(Target::Masquerade | Target::Jump(_)) | None => {}
            }
            if verdict.is_final() {
                return;
            }
        }
    }

    /// The table as tools see it. `built_in` has the names of the kernel's chains, and their rules, one per line.
    fn listed(&self, name: &str, built_in: &[(&str, &str)]) -> node::Table {
        let built_in = built_in.iter().map(|(name, rules)| node::Chain {
            name: (*name).to_owned(),
            is_built_in: true,
            rules: rules.lines().map(str::to_owned).collect(),
        });
        let own = self.chains.iter().map(|(name, rules)| node::Chain {
            name: name.clone(),
            is_built_in: false,
            rules: rules.iter().map(|rule| rule.to_string().trim_start().to_owned()).collect(),
        });
        node::Table { name: name.to_owned(), chains: built_in.chain(own).collect() }
    }

    /// The number of rules.
    pub fn count(&self) -> usize {
        self.chains.values().map(Vec::len).sum()
    }
}

impl Ruleset {
    /// The number of rules.
    pub fn count(&self) -> usize {
        self.nat.count() + self.filter.count()
    }

    /// The tables with the kernel's built-in chains.
    pub fn tables(&self) -> Vec<node::Table> {
        // Without kube-proxy, the built-in chains are empty.
        let any = self.count() > 0;
        let jump = |rule: &'static str| if any { rule } else { "" };
        let filter = [("INPUT", jump(INPUT)), ("FORWARD", jump(FORWARD)), ("OUTPUT", jump(OUTPUT))];
        let nat =
            [("PREROUTING", jump(PORTALS)), ("INPUT", ""), ("OUTPUT", jump(PORTALS)), ("POSTROUTING", jump(POST))];
        vec![self.filter.listed("filter", &filter), self.nat.listed("nat", &nat)]
    }

    /// The rules in the format of `iptables-save`, of all tables or only one.
    pub fn to_iptables_save(&self, table: Option<&str>) -> String {
        let tables = self.tables();
        tables.iter().filter(|one| table.is_none_or(|name| name == one.name)).map(ToString::to_string).collect()
    }
}

/// The rules with which kube-proxy connects its chains to the built-in ones (`iptablesJumpChains` in
/// `pkg/proxy/iptables/proxier.go`).
const PORTALS: &str = "-m comment --comment \"kubernetes service portals\" -j KUBE-SERVICES";
const POST: &str = "-m comment --comment \"kubernetes postrouting rules\" -j KUBE-POSTROUTING";
const INPUT: &str = "-m conntrack --ctstate NEW -m comment --comment \"kubernetes load balancer firewall\" -j KUBE-PROXY-FIREWALL
-m comment --comment \"kubernetes health check service ports\" -j KUBE-NODEPORTS
-m conntrack --ctstate NEW -m comment --comment \"kubernetes externally-visible service portals\" -j KUBE-EXTERNAL-SERVICES
-j KUBE-FIREWALL";
const FORWARD: &str = "-m conntrack --ctstate NEW -m comment --comment \"kubernetes load balancer firewall\" -j KUBE-PROXY-FIREWALL
-m comment --comment \"kubernetes forwarding rules\" -j KUBE-FORWARD
-m conntrack --ctstate NEW -m comment --comment \"kubernetes service portals\" -j KUBE-SERVICES
-m conntrack --ctstate NEW -m comment --comment \"kubernetes externally-visible service portals\" -j KUBE-EXTERNAL-SERVICES";
const OUTPUT: &str =
    "-m conntrack --ctstate NEW -m comment --comment \"kubernetes load balancer firewall\" -j KUBE-PROXY-FIREWALL
-m conntrack --ctstate NEW -m comment --comment \"kubernetes service portals\" -j KUBE-SERVICES
-j KUBE-FIREWALL";

impl Rule {
    fn matches(&self, packet: &Header, context: &mut dyn RuleContext) -> bool {
        let protocol = if packet.udp { "udp" } else { "tcp" };
        self.source.as_ref().is_none_or(|(range, not)| is_in(packet.source, range) != *not)
            && self.to.as_ref().is_none_or(|range| is_in(packet.to, range))
            && self.protocol.is_none_or(|wanted| wanted == protocol)
            && self.port.is_none_or(|port| port == packet.port)
            && (!self.to_local || packet.to_local)
            && (!self.from_local || packet.from_local)
            && self.other.is_none_or(|(_, fits)| fits)
            && self.recent.as_ref().is_none_or(|recent| match recent.seconds {
                Some(seconds) => context.was_recent(&recent.name, packet.source, seconds),
                None => true,
            })
            && self.one_in.is_none_or(|count| context.chance().is_multiple_of(count.max(1) as u64))
    }
}

/// The rule without its chain, in the format of `iptables-save`.
impl std::fmt::Display for Rule {
    fn fmt(&self, f: &mut std::fmt::Formatter) -> std::fmt::Result {
        if let Some((source, not)) = &self.source {
            write!(f, "{} -s {source}", if *not { " !" } else { "" })?;
        }
        if let Some(to) = &self.to {
            write!(f, " -d {to}")?;
        }
        if let Some(protocol) = self.protocol {
            write!(f, " -p {protocol}")?;
        }
        if !self.comment.is_empty() {
            write!(f, " -m comment --comment \"{}\"", self.comment)?;
        }
        if let Some((other, _)) = self.other {
            write!(f, " {other}")?;
        }
        for (set, side) in [(self.from_local, "src"), (self.to_local, "dst")] {
            if set {
                write!(f, " -m addrtype --{side}-type LOCAL")?;
            }
        }
        if let Some(Recent { name, seconds }) = &self.recent {
            match seconds {
                Some(seconds) => write!(f, " -m recent --rcheck --seconds {seconds} --reap")?,
                None => write!(f, " -m recent --set")?,
            }
            write!(f, " --name {name} --mask 255.255.255.255 --rsource")?;
        }
        if let (Some(protocol), Some(port)) = (self.protocol, self.port) {
            write!(f, " -m {protocol} --dport {port}")?;
        }
        if let Some(count) = self.one_in {
            // The kernel stores the probability in parts of 2^31 (`libxt_statistic`), so a third is 0.33333333349.
            let parts = ((1_u64 << 31) as f64 / count as f64).round();
            write!(f, " -m statistic --mode random --probability {:.11}", parts / (1_u64 << 31) as f64)?;
        }
        match &self.target {
            Some(Target::Jump(chain)) => write!(f, " -j {chain}"),
            Some(Target::Dnat(to, port)) => {
                if let Some(protocol) = self.protocol {
                    write!(f, " -m {protocol}")?;
                }
                write!(f, " -j DNAT --to-destination {to}:{port}")
            }
            Some(Target::Reject) => f.write_str(" -j REJECT --reject-with icmp-port-unreachable"),
            Some(Target::Drop) => f.write_str(" -j DROP"),
            Some(Target::Mark) => f.write_str(" -j MARK --set-xmark 0x4000/0x4000"),
            Some(Target::Accept) => f.write_str(" -j ACCEPT"),
            Some(Target::Return) => f.write_str(" -j RETURN"),
            Some(Target::Masquerade) => f.write_str(" -j MASQUERADE --random-fully"),
            None => Ok(()),
        }
    }
}

/// Parses an address to a number.
pub fn number(address: &str) -> Option<u32> {
    address.parse::<std::net::Ipv4Addr>().ok().map(u32::from)
}
