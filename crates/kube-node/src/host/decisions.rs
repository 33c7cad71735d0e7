//! Reports the rules that kube-proxy has left in the kernel, and the queries that CoreDNS has answered on this node.

use super::Host;
use super::dns::Reply;
use container_api::{Answer, Query, QueryKind};
use kube_runtime::journal::Passage;
use kube_runtime::netfilter::{Rule, Target};
use protocol::decisions::{Backend, DnsAnswer, DnsQuery, NameService, ObjectName, ServicePort, ServiceRules};
use sim::Time;
use std::net::SocketAddrV4;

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

    pub(super) fn report_rules(&self) -> ServiceRules {
        let translating = self.rules.nat.chains.get("KUBE-SERVICES").into_iter().flatten();
        let translating = translating.filter(|rule| rule.comment.ends_with(" cluster IP"));
        let refusing = self.rules.filter.chains.get("KUBE-SERVICES").into_iter().flatten();

        ServiceRules { ports: translating.chain(refusing).filter_map(|rule| self.service_port(rule)).collect() }
    }

    /// The rules of the chain to which a rule jumps.
    fn rules_behind(&self, rule: &Rule) -> &[Rule] {
        let Some(Target::Jump(chain)) = &rule.target else { return &[] };
        self.rules.nat.chains.get(chain).map_or(&[], Vec::as_slice)
    }

    fn service_port(&self, rule: &Rule) -> Option<ServicePort> {
        // The kernel only knows a Service from the comment: `default/web:http cluster IP`.
        let (namespace, name) = rule.comment.split([':', ' ']).next()?.split_once('/')?;
        let address = rule.to.as_ref()?.strip_suffix("/32")?;
        let socket = SocketAddrV4::new(address.parse().ok()?, rule.port?);
        let passages: Vec<&Passage> = self.journal.passages.iter().filter(|passage| passage.asked == socket).collect();

        let backend = |rule: &Rule| {
            let Some(Target::Dnat(address, port)) = &rule.target else { return None };
            let destination = SocketAddrV4::new(address.parse().ok()?, *port);
            let received = passages.iter().filter(|passage| passage.to == destination);
            Some(Backend { address: address.clone(), port: *port, pod: None, connections: received.count() })
        };
        let last_use = passages.iter().rfind(|passage| passage.command != 0);
        let choices = self.rules_behind(rule);
        let random_choices = choices.iter().filter(|choice| choice.recent.is_none());

        Some(ServicePort {
            service: ObjectName::new(namespace, name),
            address: address.to_owned(),
            port: socket.port(),
            protocol: rule.protocol?.to_owned(),
            is_sticky: choices.iter().any(|choice| choice.recent.is_some()),
            backends: random_choices.flat_map(|choice| self.rules_behind(choice)).filter_map(backend).collect(),
            omitted: Vec::new(),
            used_at: last_use.map(|passage| passage.at.as_micros()),
            picked: last_use.filter(|passage| passage.to != socket).map(|passage| passage.to.ip().to_string()),
        })
    }
}
