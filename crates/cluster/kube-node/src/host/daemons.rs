//! Packets for the ports of the kubelet and of kube-proxy, and for the name servers in containers.

use super::decisions::{QUERIES_MAX, describe_query};
use super::dns::Reply;
use super::traffic::Origin;
use super::{Host, Running};
use crate::proxy::metrics;
use container_api::{Answer, Packet, PacketAnswer, PacketRequest, Query, short};
use kube_runtime::client::Out;
use kube_runtime::decisions::remember;
use kube_runtime::host::HostMsg;
use kube_runtime::netfilter::HealthCheck;
use net::HttpResponse;
use sim::Micros;

pub(super) const KUBELET_PORT: u16 = 10_250;
const KUBELET_HEALTH_PORT: u16 = 10_248;
/// The path of the kubelet's metrics for metrics-server.
pub(super) const METRICS_PATH: &str = "/metrics/resource";
/// How long a name server waits for another one (`plugin/forward`, `readTimeout`).
const FORWARD_TIMEOUT: Micros = Micros::secs(2);
/// The most queries that the name servers of a node forward at the same time. This ends a loop between them.
const FORWARDS: usize = 32;

impl Host {
    /// Whether a packet for this node is for a port on its loopback interface, but has not come that way. The node's
    /// shell sends such packets to the node's address, and only for `localhost`.
    pub(super) fn misses_loopback(&self, packet: &Packet) -> bool {
        let is_of_shell =
            self.flows.get(&packet.flow).is_some_and(|flow| matches!(flow.origin, Origin::Outside { .. }));
        let is_local = packet.to.starts_with("127.") || is_of_shell && packet.source == self.config.ip;
        machine_api::node::LOOPBACK_PORTS.contains(&packet.port) && !is_local
    }

    /// Delivers a packet for the node's own address to the kubelet or kube-proxy. Returns whether one has the port.
    pub(super) fn deliver_to_daemon(&mut self, packet: &Packet, out: &mut Out) -> bool {
        let Packet { flow, port, request, .. } = packet;
        let http = if let PacketRequest::Http(request) = request { Some(request) } else { None };
        if matches!(*port, KUBELET_PORT | KUBELET_HEALTH_PORT) || self.read_only_port == Some(*port) {
            // Only the metrics servers that the hosts implement send no headers.
            let is_scrape = http.is_some_and(|request| request.target == METRICS_PATH && request.headers.is_empty());
            let msg = if is_scrape { HostMsg::Scrape { flow: *flow } } else { HostMsg::Visit(packet.clone()) };
            self.notify_kubelet(msg, out);
            return true;
        }
        let response = match self.rules.health_checks.iter().find(|check| check.port == *port) {
            Some(check) => health(check),
            None if *port == metrics::PORT && http.is_some_and(|request| request.target == "/proxyMode") => {
                HttpResponse::new(200, "text/plain; charset=utf-8", &self.rules.mode)
            }
            None if *port == metrics::PORT && http.is_some_and(|request| metrics::asks_for_metrics(request)) => {
                metrics::response(&self.rules)
            }
            None => return false,
        };
        let is_proxy = |one: &Running| one.is_running(self.now) && short(&one.spec.spec.image) == "kube-proxy";
        let answer = match http {
            _ if !self.containers.values().any(is_proxy) => PacketAnswer::Refused,
            Some(_) => PacketAnswer::Http(response.into()),
            None => PacketAnswer::Connected,
        };
        self.send_answer(*flow, answer);
        true
    }

    /// The response of a container's name server; `None` if it asks another one first.
    pub(super) fn resolve(&mut self, id: &str, packet: &Packet, query: &Query, out: &mut Out) -> Option<PacketAnswer> {
        let container = self.containers.get(id)?;
        let dns = container.dns.as_ref()?;
        if !dns.serves(packet.port) {
            return Some(PacketAnswer::Refused);
        }
        let reply = dns.answer(query, packet.port);
        if let Some(record) = describe_query(self.now, &packet.source, query, &reply) {
            remember(&mut self.queries, QUERIES_MAX, record);
        }
        let is_known = !matches!(reply, Reply::Now(Answer::NoSuchName));
        let line = dns.logs(query, packet.port).then(|| dns.log(query, &packet.source, out.random(), is_known));
        self.print(id, line, out);
        let ((to, port), query) = match reply {
            Reply::Now(answer) => return Some(PacketAnswer::Names(answer)),
            Reply::Forward(to, query) => (to, query),
        };
        if self.flows.values().filter(|flow| matches!(flow.origin, Origin::Resolver { .. })).count() >= FORWARDS {
            return Some(PacketAnswer::Names(Answer::ServerFailure));
        }
        let (source, request) = (container.spec.spec.ip.clone(), PacketRequest::Query(query));
        let forwarded = Packet { flow: 0, source, to, port, udp: true, request, repeats: 0 };
        self.send_packet(Origin::Resolver { flow: packet.flow }, FORWARD_TIMEOUT, forwarded, out);
        None
    }
}

/// The response to the health check of a load balancer (`pkg/proxy/healthcheck/service_health.go`).
fn health(HealthCheck { namespace, name, endpoints, .. }: &HealthCheck) -> HttpResponse {
    let service = format!("{{\n\t\t\"namespace\": {namespace:?},\n\t\t\"name\": {name:?}\n\t}}");
    let body = format!(
        "{{\n\t\"service\": {service},\n\t\"localEndpoints\": {endpoints},\n\t\"serviceProxyHealthy\": true\n}}"
    );
    HttpResponse::json(if *endpoints > 0 { 200 } else { 503 }, body).with("X-Load-Balancing-Endpoint-Weight", endpoints)
}
