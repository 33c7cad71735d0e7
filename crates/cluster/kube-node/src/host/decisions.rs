//! Reports the rules that kube-proxy has left in the kernel, and the queries that CoreDNS has answered on this node.

use super::Host;
use super::dns::Reply;
use container_api::{Answer, Query, QueryKind};
use kube_runtime::journal::Passage;
use kube_runtime::netfilter::{Ruleset, ServiceEntry};
use protocol::decisions::{Backend, DnsAnswer, DnsQuery, NameService, ObjectName, ServicePort, ServiceRules};
use sim::Time;
use sorted::{SortedMap, SortedSet};
use std::net::SocketAddrV4;
use std::sync::Arc;

/// The most queries that a node remembers.
pub(super) const QUERIES_MAX: usize = 64;

/// The record of a query; `None` for the one for IPv6 that accompanies most lookups.
pub(super) fn describe_query(now: Time, source: &str, query: &Query, reply: &Reply) -> Option<DnsQuery> {
    if query.kind == QueryKind::Aaaa {
        return None;
    }

    let answer = match reply {
        Reply::Now(Answer::Addresses(addresses)) => DnsAnswer::Records(addresses.clone()),
        Reply::Now(Answer::Alias(name, _) | Answer::Name(name)) => DnsAnswer::Records(vec![name.clone()]),
        Reply::Now(Answer::Services(servers)) => {
            DnsAnswer::Records(servers.iter().map(|it| it.target.clone()).collect())
        }
        Reply::Now(Answer::NoSuchName) => DnsAnswer::NoSuchName,
        Reply::Now(Answer::NoData) => DnsAnswer::NoData,
        Reply::Now(Answer::ServerFailure) => DnsAnswer::Failure,
        Reply::Forward((address, _), _) => DnsAnswer::Forwarded(address.clone()),
    };
    Some(DnsQuery {
        at: now.as_micros(),
        source: source.to_owned(),
        pod: None,
        name: query.name.clone(),
        kind: query.kind.name().to_owned(),
        answer,
    })
}

impl Host {
    pub(super) fn report_names(&self, now: Time) -> NameService {
        let mut report = NameService { servers: Vec::new(), records: Vec::new(), queries: self.queries.clone().into() };
        for container in self.containers.values().filter(|container| container.is_running(now)) {
            if let Some(dns) = &container.dns {
                report.servers.push(ObjectName::new(&container.spec.namespace, &container.spec.pod));
                report.records = dns.cluster_ips();
            }
        }
        report
    }

    /// The present rules, with the connections up to a time.
    pub(super) fn report_rules(&self, until: Time) -> ServiceRules {
        let describe = |entry: ServiceEntry| {
            let counted_after = self.counted_after.get(&entry.socket).copied();
            let own =
                self.journal.passages.iter().filter(|passage| passage.asked == entry.socket && passage.at <= until);
            let passages: Vec<&Passage> = own.collect();
            let last_use = passages.iter().rfind(|passage| passage.command != 0);

            let backend = |to: &SocketAddrV4| {
                let received =
                    passages.iter().filter(|passage| passage.to == *to && Some(passage.flow) > counted_after);
                Backend {
                    address: to.ip().to_string(),
                    port: to.port(),
                    pod: None,
                    node: None,
                    is_stale: false,
                    connections: received.count(),
                }
            };
            ServicePort {
                service: ObjectName::new(entry.namespace, entry.name),
                address: entry.socket.ip().to_string(),
                port: entry.socket.port(),
                protocol: entry.protocol.to_owned(),
                is_sticky: entry.is_sticky(),
                backends: entry.backends().iter().map(backend).collect(),
                omitted: Vec::new(),
                used_at: last_use.map(|passage| passage.at.as_micros()),
                picked: last_use.filter(|used| used.to != used.asked).map(|used| used.to.ip().to_string()),
            }
        };
        ServiceRules { ports: self.rules.services().map(describe).collect() }
    }

    /// Installs new rules. Where the backends change, the connections so far say nothing about the new choice.
    pub(super) fn replace_rules(&mut self, rules: Arc<Ruleset>) {
        let old = std::mem::replace(&mut self.rules, rules);
        let Some(last) = self.journal.passages.back().map(|passage| passage.flow) else { return };

        let used: SortedSet<SocketAddrV4> = self.journal.passages.iter().map(|passage| passage.asked).collect();
        let backends = |rules: &Ruleset| -> SortedMap<SocketAddrV4, Vec<SocketAddrV4>> {
            let entries = rules.services().filter(|entry| used.contains(&entry.socket));
            entries.map(|entry| (entry.socket, entry.backends())).collect()
        };
        let before = backends(&old);

        self.counted_after.retain(|socket, _| used.contains(socket));
        for (socket, now) in backends(&self.rules) {
            if before.get(&socket) != Some(&now) {
                self.counted_after.insert(socket, last);
            }
        }
    }
}
