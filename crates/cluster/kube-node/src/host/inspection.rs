//! Says what the node would do with a connection or a query, without sending a packet or drawing a random number.

use super::dns::Reply;
use super::{Host, Running, policy};
use container_api::{Answer, Query, QueryKind};
use kube_runtime::netfilter::{Header, RuleContext};
use machine_api::firewall::Target;
use machine_api::why::{Connection, Lookup, Route};
use sim::Time;

/// Always selects the same endpoint, and remembers no client.
struct NoChance;

impl RuleContext for NoChance {
    fn chance(&mut self) -> u64 {
        0
    }

    fn was_recent(&self, _list: &str, _source: &str, _seconds: i64) -> bool {
        false
    }

    fn add_recent(&mut self, _list: &str, _source: &str) {}
}

impl Host {
    pub(super) fn inspect_route(&self, connection: &Connection, now: Time) -> Route {
        let (source, to, port, udp) = (&*connection.source, &*connection.to, connection.port, connection.is_udp);
        let (from_local, to_local) = (source == self.config.ip, to == self.config.ip);
        let header = Header { source, to, port, udp, from_local, to_local };
        let denies = |direction| {
            let connection = policy::Connection { source, to, port, udp };
            self.plugin.as_ref().is_some_and(|plugin| !plugin.allows(&connection, direction))
        };
        let is_there = |container: &&Running| {
            let spec = &container.spec.spec;
            container.is_running(now) && if to_local { spec.on_host_network } else { spec.ip == to }
        };
        let there = || self.containers.values().filter(is_there);
        let mut ports: Vec<u16> = there().flat_map(|one| one.spec.ports.iter().chain(&one.listens)).copied().collect();
        ports.retain(|port| there().any(|one| one.listens_on(*port)));
        ports.sort_unstable();
        ports.dedup();
        Route {
            translated: self.rules.nat.evaluate("KUBE-SERVICES", &header, &mut NoChance).to,
            blocks_egress: self.is_for_pods(source) && denies("Egress"),
            blocks_ingress: self.is_for_pods(to) && !from_local && denies("Ingress"),
            is_filtered: to_local && self.firewall.decide(source, port, udp) != Target::Accept,
            listens: there().any(|one| one.listens_on(port) && !one.local.contains(&port)),
            is_host_port: to_local && self.find_host_port(port).is_some(),
            ports,
            local_ports: there().flat_map(|one| &one.local).copied().collect(),
        }
    }

    /// The servers that the containers depend on, each with the uid of its pod. Of several attempts, the last counts.
    pub(super) fn peers(&self) -> Vec<(String, net::Peer)> {
        let is_last = |Running { spec: own, .. }: &&Running| {
            let mut all = self.containers.values().map(|other| &other.spec);
            !all.any(|other| {
                other.spec.started > own.spec.started && (&other.uid, &other.name) == (&own.uid, &own.name)
            })
        };
        let callers = self.containers.values().filter(|one| !one.peers.is_empty()).filter(is_last);
        callers.flat_map(|one| one.peers.iter().map(|peer| (one.spec.uid.clone(), peer.clone()))).collect()
    }

    /// The answer of the name server in the pod with this address; `None` if there is none.
    pub(super) fn inspect_name(&self, server: &str, name: &str) -> Option<Lookup> {
        let dns = self.containers.values().filter(|one| one.spec.spec.ip == server).find_map(|one| one.dns.as_ref())?;
        Some(match dns.answer(&Query { name: name.to_owned(), kind: QueryKind::A }, 53) {
            Reply::Now(Answer::Addresses(addresses) | Answer::Alias(_, addresses)) => Lookup::Addresses(addresses),
            Reply::Now(Answer::ServerFailure) => Lookup::Failure,
            Reply::Now(_) => Lookup::NoSuchName,
            Reply::Forward((address, _), _) => Lookup::Forwarded(address),
        })
    }
}
