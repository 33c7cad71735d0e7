//! The connections between etcd members: who answers at a peer URL, the firewall, and the TLS handshake (etcd:
//! `client/pkg/transport`, `server/etcdserver/api/rafthttp`). Both members dial, and one connection is enough for both
//! directions.

use super::{Cluster, Member};
use crate::World;
use certificate::tls::{ClientTls, handshake_at, server_error};
use etcd_api::flags::urls;
use etcd_api::{Config, PeerFailure};
use kube_runtime::Clock;
use machine_api::firewall::{self, Firewall, Target};
use protocol::Nodes;
use sim::NodeId;
use sorted::SortedMap;
use why::Refusal;

/// The member that answers at each peer URL.
type Addresses = SortedMap<String, NodeId>;

/// Why a member cannot open a connection to another one.
enum DialError {
    /// No packet arrives, or nothing listens.
    Network(String),
    /// The error for the client, and that in the server's log.
    Handshake(String, String),
}

impl Cluster {
    /// Tells every member which machine answers at each peer URL, and which connections fail.
    pub(crate) fn share_addresses(&mut self) {
        let mut listening = Addresses::new();
        for member in self.by_precedence() {
            listening.extend(member.peer_urls().into_iter().map(|url| (url, member.node)));
        }

        let members: Vec<(&Member, Config)> = self
            .all_members()
            .filter_map(|member| {
                let config = self.server(member.node)?.config().clone();
                Some((member, Config { addresses: dialable(member, &listening), ..config }))
            })
            .collect();
        let connected: Vec<_> = members.iter().map(|own| (own.0.node, self.connect(own, &members))).collect();

        for (node, config) in connected {
            self.server_mut(node).into_iter().for_each(|server| server.set_config(config.clone()));
        }
    }

    /// A member's configuration with the peers that only connect to it, and with the failures.
    fn connect(&self, (own, config): &(&Member, Config), all: &[(&Member, Config)]) -> Config {
        let mut connected = Config { peer_failures: Vec::new(), ..config.clone() };

        for (peer, peer_config) in all.iter().filter(|(peer, _)| peer.node != own.node) {
            let calls = |from: &Config, to: &Config, node| {
                to.advertise_peer_urls.iter().any(|url| from.node_at(url) == Some(node))
            };
            let is_unknown = |url: &&String| config.node_at(url).is_none();

            let outgoing = match peer_config.advertise_peer_urls.first().filter(is_unknown) {
                Some(url) if !peer.peers.is_empty() && calls(peer_config, config, own.node) => {
                    connected.addresses.extend(config.resolve(url).map(|url| (url, peer.node)));
                    Some(refused(url))
                }
                _ => self.dial_error(own, peer),
            };
            let incoming = self.dial_error(peer, own);
            connected.peer_failures.extend(self.failure(config, peer, outgoing, incoming));
        }
        connected
    }

    fn failure(
        &self,
        config: &Config,
        peer: &Member,
        outgoing: Option<DialError>,
        incoming: Option<DialError>,
    ) -> Option<PeerFailure> {
        outgoing.as_ref().or(incoming.as_ref())?;
        let is_handshake = |error: &Option<DialError>| matches!(error, Some(DialError::Handshake(..)));

        Some(PeerFailure {
            node: peer.node,
            since: config.peer_failure(peer.node).map_or(self.sim.now(), |known| known.since),
            is_mutual: outgoing.is_some() && incoming.is_some(),
            breaks_connections: !is_handshake(&outgoing) && !is_handshake(&incoming),
            dial_error: outgoing.map(|(DialError::Network(error) | DialError::Handshake(error, _))| error),
            rejection: match incoming {
                Some(DialError::Handshake(_, error)) => self.peer_host(peer).map(|host| (host, error)),
                _ => None,
            },
        })
    }

    /// The members that this one cannot reach in either direction.
    pub(crate) fn refused_peers(&self, node: NodeId) -> Vec<Refusal> {
        let failures = self.server(node).into_iter().flat_map(|server| &server.config().peer_failures);
        let refusal = |failure: &PeerFailure| {
            let peer = self.name_of(failure.node).to_owned();
            Some(Refusal { peer, error: failure.dial_error.clone()?, is_handshake: !failure.breaks_connections })
        };
        failures.filter(|failure| failure.is_mutual).filter_map(refusal).collect()
    }

    /// The peer URL that the other members have for a running one, if it neither listens on that port nor advertises it.
    pub fn unused_peer_url(&self, member: &Member) -> Option<&String> {
        let server = self.server(member.node)?;
        let (id, advertised) = (server.member_id()?, &server.config().advertise_peer_urls);
        let port = |url: &String| Some(net::Url::parse(url, "http")?.port);
        let is_used = |url: &String| {
            advertised.iter().any(|own| own == url || port(own) == port(url))
                || member.peers.iter().any(|(_, own)| Some(*own) == port(url))
        };

        let mut unused = None;
        for peer in self.all_members().filter_map(|peer| self.server(peer.node)) {
            // Servers with the default flags all have the same ID.
            let Some(urls) = peer.listed_peer_urls(id).filter(|_| peer.member_id() != Some(id)) else { continue };
            if urls.iter().any(is_used) {
                return None;
            }
            unused = urls.first();
        }
        unused
    }

    fn peer_url(&self, member: &Member) -> Option<&String> {
        self.server(member.node)?.config().advertise_peer_urls.first()
    }

    fn peer_host(&self, member: &Member) -> Option<String> {
        Some(net::Url::parse(self.peer_url(member)?, "http")?.host)
    }

    fn dial_error(&self, from: &Member, to: &Member) -> Option<DialError> {
        match self.filter(self.machine_of(from), to) {
            Target::Accept => self.handshake_error(from, to),
            Target::Reject => Some(refused(self.peer_url(to)?)),
            Target::Drop => {
                Some(DialError::Network(format!("dial tcp {}: i/o timeout", urls::bound(self.peer_url(to)?))))
            }
        }
    }

    /// What the firewall of a member's node does with a packet from another node to the member's peer port.
    fn filter(&self, source: u32, to: &Member) -> Target {
        let rules = self.firewalls.get(&self.machine_of(to)).filter(|_| !to.has_own_network());
        let Some((rules, (host, port))) = rules.zip(to.peers.first()) else { return Target::Accept };

        let source = if host.starts_with("127.") { host.clone() } else { Nodes::address(source) };
        rules.decide(&source, *port, false)
    }

    /// Whether the firewall keeps the console from a member's peer port.
    pub(crate) fn is_peer_port_filtered(&self, member: &Member) -> bool {
        self.filter(0, member) != Target::Accept
    }

    /// A member dials with the certificate and the CAs of its own port.
    fn handshake_error(&self, from: &Member, to: &Member) -> Option<DialError> {
        let server = to.peer_tls.as_ref()?;
        let client = from.peer_tls.as_ref().map_or_else(ClientTls::default, |own| ClientTls {
            roots: own.client_authority.clone().unwrap_or_default(),
            identity: Some(Ok(own.certificate.clone())),
            // The certificate of `--peer-auto-tls` has no issuer.
            skip_verify: own.certificate.issuer.is_empty(),
            ..ClientTls::default()
        });

        let now = Clock { epoch: self.epoch() }.seconds(self.sim.now());
        if let Err(error) = handshake_at(now, Some(&client), Some(server), &self.peer_host(to)?) {
            let logged = server_error(&error).to_owned();
            return Some(DialError::Handshake(error, logged));
        }

        // The server hangs up if a client's certificate is for other machines (`checkCertSAN`).
        let shown = &server.client_authority.as_ref().and(from.peer_tls.as_ref())?.certificate;
        let host = self.peer_host(from)?;
        shown.check_host(&host).err().filter(|_| !shown.hosts.is_empty())?;

        let names = shown.hosts.iter().filter(|name| name.parse::<std::net::IpAddr>().is_err());
        let names: Vec<String> = names.map(|name| format!("{name:?}")).collect();
        let logged = format!("tls: {host:?} does not match any of DNSNames [{}]", names.join(" "));
        Some(DialError::Handshake("EOF".into(), logged))
    }
}

impl World {
    /// Applies the firewall among the files of a node to the members there.
    pub(crate) fn set_firewall(&mut self, node: u32, files: &[(String, Vec<u8>)]) {
        let text = files.iter().find(|(path, _)| path == firewall::PATH).map(|(_, text)| String::from_utf8_lossy(text));
        let rules = text.map(|text| Firewall::parse(&text));
        if self.cluster.firewalls.get(&node) == rules.as_ref() {
            return;
        }

        match rules {
            Some(rules) => self.cluster.firewalls.insert(node, rules),
            None => self.cluster.firewalls.remove(&node),
        };
        self.cluster.share_addresses();
        self.refresh_network();
    }
}

/// The addresses that a member can dial. In a container's network, it has to find them first.
fn dialable(member: &Member, listening: &Addresses) -> Addresses {
    let Some(container) = member.container.as_ref().filter(|container| container.has_own_network) else {
        return listening.clone();
    };
    container.routes.iter().filter_map(|(url, found)| Some((url.clone(), *listening.get(found)?))).collect()
}

fn refused(url: &str) -> DialError {
    DialError::Network(format!("dial tcp {}: connect: connection refused", urls::bound(url)))
}
