//! Writes the node's [`kube_runtime::journal::Journal`].

use super::Host;
use super::policy::Connection;
use super::traffic::Origin;
use container_api::{Answer, Packet, PacketAnswer, PacketRequest, TLS_ALERT};
use kube_runtime::journal::{End, Fate, Passage, Question, Sender};
use std::net::{Ipv4Addr, SocketAddrV4};
use std::sync::Arc;

/// The most characters of a request's host and target that are recorded.
const TEXT_MAX: usize = 80;

fn destination(packet: &Packet) -> SocketAddrV4 {
    SocketAddrV4::new(packet.to.parse().unwrap_or(Ipv4Addr::UNSPECIFIED), packet.port)
}

impl Host {
    /// Records a packet that has just opened its flow, unless the node's own processes have sent it.
    pub(super) fn record_packet(&mut self, packet: &Packet, command: u64) {
        let sender = match self.flows.get(&packet.flow).map(|flow| &flow.origin) {
            Some(Origin::Program { container, .. }) => match self.containers.get(container) {
                Some(container) => Sender::Pod(Arc::clone(&container.spec)),
                None => return,
            },
            Some(Origin::Outside { .. } | Origin::Load) => Sender::Node,
            Some(Origin::Relay { host, flow }) => Sender::Relay(*host, *flow),
            _ => return,
        };
        let cut = |text: &str| text.chars().take(TEXT_MAX).collect::<String>();
        let question = match &packet.request {
            PacketRequest::Http(request) => {
                Question::Http { host: cut(request.header("host").unwrap_or_default()), target: cut(&request.target) }
            }
            PacketRequest::Query(query) => Question::Name(cut(&query.name)),
            _ => Question::Other,
        };
        let (flow, at, asked) = (packet.flow, self.now, destination(packet));
        let fate = Fate::Astray;
        self.journal.add(Passage { flow, at, command, sender, question, asked, to: asked, fate, end: None });
    }

    /// Records where a packet is going by now, and what happens to it.
    pub(super) fn record_fate(&mut self, packet: &Packet, fate: Fate) {
        self.journal.update(packet.flow, |passage| (passage.to, passage.fate) = (destination(packet), fate));
    }

    /// Records which NetworkPolicies have dropped a packet.
    pub(super) fn record_denial(&mut self, packet: &Packet) {
        let Some(plugin) = &self.plugin else { return };
        let Packet { source, to, port, udp, .. } = packet;
        let connection = Connection { source, to, port: *port, udp: *udp };
        let is_egress = self.is_for_pods(source) && !plugin.allows(&connection, "Egress");
        let (namespace, policies) =
            if is_egress { plugin.isolating(source, "Egress") } else { plugin.isolating(to, "Ingress") };
        self.record_fate(packet, Fate::Denied { is_egress, namespace, policies });
    }

    /// Records the response to a flow, or that none has come.
    pub(super) fn record_end(&mut self, flow: u64, answer: Option<&PacketAnswer>) {
        let end = match answer {
            Some(PacketAnswer::Http(response)) if response.header(TLS_ALERT).is_some() => End::NoHandshake,
            Some(PacketAnswer::Http(response)) => End::Http(response.status),
            Some(PacketAnswer::Refused | PacketAnswer::Unreachable) => End::Refused,
            Some(PacketAnswer::Names(Answer::NoSuchName | Answer::NoData | Answer::ServerFailure)) => End::NoAddress,
            Some(_) => End::Answered,
            None => End::Timeout,
        };
        let now = self.now;
        self.journal.update(flow, |passage| passage.end = Some((now, end)));
    }
}
