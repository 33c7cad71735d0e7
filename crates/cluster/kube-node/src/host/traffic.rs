//! Routes packets.

use super::daemons::{KUBELET_PORT, METRICS_PATH};
use super::outside::send_outside;
use super::policy::Connection;
use super::{FLOWS, Host};
use container_api::{Answer, BuiltIn, Channel, Packet, PacketAnswer, PacketRequest, Task};
use kube_runtime::Msg;
use kube_runtime::client::Out;
use kube_runtime::host::HostMsg;
use kube_runtime::journal::Fate;
use kube_runtime::netfilter::{Header, RuleContext, Verdict};
use machine_api::firewall::Target;
use net::{HttpRequest, HttpResponse, Message, Request, Response};
use sim::{Micros, NodeId, Time};
use sorted::SortedMap;
use std::sync::Arc;

/// How long a host searches for an address in its own network before it reports that there is no route.
const NO_ROUTE: Micros = Micros::millis(3_060);
/// How long it remembers forwarded packets.
pub(super) const FLOW_TIMEOUT: Micros = Micros::secs(140);
/// The latency inside a node.
const LOCAL_LATENCY: Micros = Micros(60);
/// The interval after which an unanswered connection attempt is repeated (RFC 6298).
const RETRANSMISSION: Micros = Micros::secs(1);
const SECURE_PORT: u16 = 6443;
const SCRAPE_TIMEOUT: Micros = Micros::secs(10);

/// The recipient of the response to a packet.
#[derive(Clone, Debug)]
pub(super) enum Origin {
    /// A program in a container, with the id of its flow.
    Program { container: String, flow: u64 },
    /// The client of a port forwarding.
    Forward { node: NodeId, id: u64 },
    /// The client of a forwarded connection that stays open.
    Tunnel { node: NodeId, id: u64 },
    /// Another host.
    Relay { host: NodeId, flow: u64 },
    /// A name server on this host, which answers this flow with the response of another one.
    Resolver { flow: u64 },
    /// A metrics server, which has requested the metrics of this node's kubelet.
    Scrape { container: String, node: String },
    /// An HTTP client outside of the cluster.
    Outside { node: NodeId, id: u64, connects: bool },
    /// "Send traffic", whose responses are only recorded.
    Load,
}

/// A packet that waits for its response.
#[derive(Clone, Debug)]
pub(super) struct Flow {
    pub(super) origin: Origin,
    pub(super) began: Time,
    pub(super) deadline: Time,
    /// The API server that has the request.
    server: Option<NodeId>,
}

/// The context for evaluating rules.
struct HostContext<'a, 'b> {
    now: Time,
    recent: &'a mut SortedMap<(String, String), Time>,
    out: &'b mut Out,
}

impl RuleContext for HostContext<'_, '_> {
    fn chance(&mut self) -> u64 {
        self.out.random()
    }

    fn was_recent(&self, list: &str, source: &str, seconds: i64) -> bool {
        let at = self.recent.get(&(list.to_owned(), source.to_owned()));
        at.is_some_and(|at| *at + Micros::secs(seconds.max(0).unsigned_abs()) >= self.now)
    }

    fn add_recent(&mut self, list: &str, source: &str) {
        self.recent.insert((list.to_owned(), source.to_owned()), self.now);
    }
}

impl Host {
    /// Sends a packet, and returns the id of its flow.
    pub(super) fn send_packet(&mut self, origin: Origin, timeout: Micros, mut packet: Packet, out: &mut Out) -> u64 {
        let flow = self.open_flow(origin, timeout);
        packet.flow = flow;
        if let PacketRequest::Rules(table) = &packet.request {
            let rules = self.rules.to_iptables_save(table.as_deref());
            self.send_answer(flow, PacketAnswer::Rules(rules));
        } else {
            self.record_packet(&packet, out.cause().root);
            self.route(packet, out);
        }
        flow
    }

    pub(super) fn open_flow(&mut self, origin: Origin, timeout: Micros) -> u64 {
        let flow = FLOWS + self.next_id();
        self.flows.insert(flow, Flow { origin, began: self.now, deadline: self.now + timeout, server: None });
        flow
    }

    /// Handles a packet from another host.
    pub(super) fn handle_packet(&mut self, from: NodeId, packet: Packet, out: &mut Out) {
        let origin = Origin::Relay { host: from, flow: packet.flow };
        self.send_packet(origin, FLOW_TIMEOUT, packet, out);
    }

    /// Applies the rules to a packet, and forwards it to its destination.
    fn route(&mut self, mut packet: Packet, out: &mut Out) {
        // The plugin `portmap` also translates packets from the node to its loopback interface.
        if packet.source == self.config.ip
            && packet.to.starts_with("127.")
            && self.find_host_port(packet.port).is_some()
        {
            packet.to.clone_from(&self.config.ip);
        }
        // Rules apply to packets from a node to its own address, but not to those that stay in a pod.
        let stays = packet.to.starts_with("127.") || packet.to == packet.source && packet.to != self.config.ip;
        if stays {
            let to = packet.source.clone();
            return self.deliver(&to, packet, out);
        }
        let verdict = self.apply_rules(&packet, out);
        self.connections.add(self.now, &packet, &verdict);
        if verdict.is_rejected || verdict.is_dropped {
            self.record_fate(&packet, Fate::NoEndpoint);
        }
        if verdict.is_rejected {
            return self.send_answer(packet.flow, PacketAnswer::Refused);
        }
        if verdict.is_dropped {
            return;
        }
        if let Some((to, port)) = verdict.to {
            (packet.to, packet.port) = (to, port);
        }
        if !self.is_allowed(&packet) {
            self.record_denial(&packet);
            // A policy drops packets, and the senders repeat them. By then, the plugin may know a new pod.
            let is_first = self.flows.get(&packet.flow).is_some_and(|flow| flow.began == self.now);
            if is_first {
                self.repeated.insert((self.now + RETRANSMISSION, packet.flow), packet);
            }
            return;
        }
        if verdict.is_masqueraded {
            packet.source.clone_from(&self.config.ip);
        }
        let mut servers = self.config.servers.iter().filter(|_| packet.port == SECURE_PORT);
        if let Some(server) = servers.find(|(address, _)| *address == packet.to).map(|(_, server)| *server) {
            if let Some(flow) = self.flows.get_mut(&packet.flow) {
                flow.server = Some(server);
            }
            self.record_fate(&packet, Fate::ApiServer);
            return Self::send_to_api_server(server, packet, out);
        }
        let is_here = packet.to == self.config.ip || self.is_for_pods(&packet.to);
        if is_here {
            let to = packet.to.clone();
            return self.deliver(&to, packet, out);
        }
        let host = self.host_of(&packet.to);
        self.record_fate(&packet, host.map_or(Fate::Astray, Fate::Relayed));
        if let Some(host) = host {
            out.send(host, Msg::from(HostMsg::Packet(packet)));
        }
        // All other packets leave the cluster without a response.
    }

    /// Whether the NetworkPolicies on this node allow a packet. Packets from the node itself to its pods are always
    /// allowed.
    fn is_allowed(&self, packet: &Packet) -> bool {
        let Some(plugin) = &self.plugin else { return true };
        let Packet { source, to, port, udp, .. } = packet;
        let connection = Connection { source, to, port: *port, udp: *udp };
        let is_pod = |address: &str| self.is_for_pods(address);
        (!is_pod(source) || plugin.allows(&connection, "Egress"))
            && (!is_pod(to) || *source == self.config.ip || plugin.allows(&connection, "Ingress"))
    }

    /// The pod with a `hostPort` (the CNI plugin `portmap`).
    pub(super) fn find_host_port(&self, port: u16) -> Option<(String, u16)> {
        let running = self.containers.values().filter(|container| container.is_running(self.now));
        let mut all =
            running.flat_map(|container| container.spec.host_ports.iter().map(move |ports| (container, ports)));
        let (container, (_, own)) = all.find(|(_, (host, _))| *host == port)?;
        Some((container.spec.spec.ip.clone(), *own))
    }

    /// Evaluates the rules: first those that change the address; if they do not match, the filters.
    fn apply_rules(&mut self, packet: &Packet, out: &mut Out) -> Verdict {
        let header = Header {
            source: &packet.source,
            to: &packet.to,
            port: packet.port,
            udp: packet.udp,
            from_local: packet.source == self.config.ip,
            to_local: packet.to == self.config.ip,
        };
        if packet.to == self.config.ip
            && let Some(to) = self.find_host_port(packet.port)
        {
            return Verdict { to: Some(to), ..Verdict::default() };
        }
        let rules = Arc::clone(&self.rules);
        let mut context = HostContext { now: self.now, recent: &mut self.recent, out };
        let mut verdict = rules.nat.evaluate("KUBE-SERVICES", &header, &mut context);
        if verdict.to.is_none() {
            for chain in ["KUBE-SERVICES", "KUBE-EXTERNAL-SERVICES"] {
                let filtered = rules.filter.evaluate(chain, &header, &mut context);
                verdict.is_rejected |= filtered.is_rejected;
                verdict.is_dropped |= filtered.is_dropped;
            }
        }
        verdict
    }

    /// Delivers a packet to the owner of an address on this node.
    fn deliver(&mut self, address: &str, packet: Packet, out: &mut Out) {
        let flow = packet.flow;
        let on_node = address == self.config.ip;
        match self.firewall.decide(&packet.source, packet.port, packet.udp) {
            Target::Drop if on_node => return self.record_fate(&packet, Fate::Firewall),
            Target::Reject if on_node => {
                self.record_fate(&packet, Fate::Firewall);
                return self.send_answer(flow, PacketAnswer::Refused);
            }
            _ => {}
        }
        if on_node && self.misses_loopback(&packet) {
            self.record_fate(&packet, Fate::Closed);
            return self.send_answer(flow, PacketAnswer::Refused);
        }
        if on_node && self.deliver_to_daemon(&packet, out) {
            return self.record_fate(&packet, Fate::Daemon);
        }
        let is_at = |container: &super::Running| {
            if on_node { container.spec.spec.on_host_network } else { container.spec.spec.ip == address }
        };
        if !on_node && !self.containers.values().any(is_at) {
            self.delayed.insert((self.now + NO_ROUTE, flow), PacketAnswer::Unreachable);
            return self.record_fate(&packet, Fate::NoPod);
        }
        let now = self.now;
        let listens = |container: &&super::Running| {
            let is_reached = packet.to.starts_with("127.") || !container.local.contains(&packet.port);
            is_at(container) && container.is_running(now) && container.listens_on(packet.port) && is_reached
        };
        let Some(server) = self.containers.values().find(listens).map(|container| Arc::clone(&container.spec)) else {
            self.record_fate(&packet, Fate::Closed);
            return self.send_answer(flow, PacketAnswer::Refused);
        };
        self.record_fate(&packet, Fate::Delivered(Arc::clone(&server)));
        if let Some(answer) = self.serve(&server.id, &packet, out) {
            self.send_answer(flow, answer);
        }
    }

    /// Responds to a packet from this node after a short latency.
    pub(super) fn send_answer(&mut self, flow: u64, answer: PacketAnswer) {
        self.send_answer_after(Micros::ZERO, flow, answer);
    }

    /// Responds to a packet after a longer processing time.
    pub(super) fn send_answer_after(&mut self, time: Micros, flow: u64, answer: PacketAnswer) {
        self.delayed.insert((self.now + time + LOCAL_LATENCY, flow), answer);
    }

    /// Requests the metrics from all kubelets, for the metrics servers that run on this node.
    pub(super) fn scrape(&mut self, out: &mut Out) {
        let now = self.now;
        let mut due = Vec::new();
        for (id, container) in &mut self.containers {
            let Some((nodes, lines)) = container.metrics.as_mut().map(|metrics| metrics.nodes_to_scrape(now)) else {
                continue;
            };
            due.push((id.clone(), container.spec.spec.ip.clone(), nodes, lines));
        }
        for (container, source, nodes, lines) in due {
            for line in lines {
                self.notify_kubelet(HostMsg::Printed { id: container.clone(), at: now, line }, out);
            }
            for (node, to) in nodes {
                let origin = Origin::Scrape { container: container.clone(), node };
                let request =
                    HttpRequest { method: "GET".into(), target: METRICS_PATH.into(), ..HttpRequest::default() };
                let request = PacketRequest::Http(request.into());
                let packet =
                    Packet { flow: 0, source: source.clone(), to, port: KUBELET_PORT, udp: false, request, repeats: 0 };
                self.send_packet(origin, SCRAPE_TIMEOUT, packet, out);
            }
        }
    }

    /// The immediate response of a container. Other responses come from its programs.
    pub(super) fn serve(&mut self, id: &str, packet: &Packet, out: &mut Out) -> Option<PacketAnswer> {
        let container = self.containers.get(id)?;
        let built_in = container_api::find(&container.spec.spec.image).built_in;
        let text =
            |body: &str| Some(PacketAnswer::Http(HttpResponse::new(200, "text/plain; charset=utf-8", body).into()));
        match &packet.request {
            PacketRequest::Connect => Some(PacketAnswer::Connected),
            PacketRequest::Query(query) => self.resolve(id, packet, query, out),
            PacketRequest::Http(_) if built_in == Some(BuiltIn::Health) => text("ok"),
            PacketRequest::Http(request) if built_in == Some(BuiltIn::Dns) => match request.target.as_str() {
                "/health" | "/ready" => text("OK"),
                _ => Some(PacketAnswer::Connected),
            },
            PacketRequest::Http(request) if container.metrics.is_some() => {
                Some(PacketAnswer::Http(container.metrics.as_ref()?.answer(request).into()))
            }
            request @ (PacketRequest::Http(_) | PacketRequest::Command(_) | PacketRequest::Text(_)) => {
                self.containers.get_mut(id)?.count_repeats(packet.repeats);
                let (source, request) = (packet.source.clone(), request.clone());
                self.task(id, Task::Serve { flow: packet.flow, source, port: packet.port, request }, out);
                None
            }
            PacketRequest::Rules(_) => None,
        }
    }

    /// Handles the response to a packet.
    pub(super) fn handle_answer(&mut self, flow: u64, answer: PacketAnswer, out: &mut Out) {
        // If the sender has timed out, the response is ignored.
        let Some(Flow { origin, .. }) = self.flows.remove(&flow) else { return };
        self.record_end(flow, Some(&answer));
        match origin {
            Origin::Load => {}
            Origin::Program { container, flow } => self.deliver_answer(&container, flow, Some(answer), out),
            Origin::Forward { node, id } => {
                if let PacketAnswer::Http(response) = answer {
                    let text = container_api::wire::response(&response);
                    out.send(node, Msg::from(HostMsg::Output { id, channel: Channel::Out, data: text.into() }));
                }
                out.send(node, Msg::from(HostMsg::Exited { id, result: Ok(0) }));
            }
            Origin::Tunnel { node, id } => {
                let data = container_api::encode(&answer).into();
                out.send(node, Msg::from(HostMsg::Output { id, channel: Channel::Out, data }));
            }
            Origin::Resolver { flow } => {
                let answer = if let PacketAnswer::Names(answer) = answer { answer } else { Answer::ServerFailure };
                self.handle_answer(flow, PacketAnswer::Names(answer), out);
            }
            Origin::Relay { host, flow } => out.send(host, Msg::from(HostMsg::Answer { flow, answer })),
            Origin::Outside { node, id, connects } => {
                let answer = if connects && answer == PacketAnswer::Connected {
                    PacketAnswer::Text(String::new())
                } else {
                    answer
                };
                send_outside(node, id, &answer, out);
            }
            Origin::Scrape { container, node } => {
                let metrics = self.containers.get_mut(&container).and_then(|container| container.metrics.as_mut());
                if let (Some(metrics), PacketAnswer::Http(response)) = (metrics, answer) {
                    metrics.store_sample(&node, &String::from_utf8_lossy(&response.body));
                }
            }
        }
    }

    /// Handles the passing of time: sends delayed responses, and ends packets that have timed out.
    pub(super) fn handle_deadlines(&mut self, out: &mut Out) {
        while let Some(key) = self.delayed.first_key_value().map(|(key, _)| *key).filter(|(at, _)| *at <= self.now) {
            if let Some(answer) = self.delayed.remove(&key) {
                self.handle_answer(key.1, answer, out);
            }
        }
        while let Some(key) = self.repeated.first_key_value().map(|(key, _)| *key).filter(|(at, _)| *at <= self.now) {
            if let Some(packet) = self.repeated.remove(&key).filter(|_| self.flows.contains_key(&key.1)) {
                self.route(packet, out);
            }
        }
        let now = self.now;
        let over: Vec<u64> =
            self.flows.iter().filter(|(_, flow)| flow.deadline <= now).map(|(number, _)| *number).collect();
        for number in over {
            self.record_end(number, None);
            match self.flows.remove(&number).map(|flow| flow.origin) {
                Some(Origin::Program { container, flow }) => self.deliver_answer(&container, flow, None, out),
                Some(Origin::Resolver { flow }) => {
                    self.handle_answer(flow, PacketAnswer::Names(Answer::ServerFailure), out)
                }
                _ => {}
            }
        }
    }

    // Sends a packet to the API server, which uses its own messages.

    fn send_to_api_server(server: NodeId, packet: Packet, out: &mut Out) {
        let id = packet.flow;
        let msg = match packet.request {
            PacketRequest::Http(request) => {
                let mut request = Arc::unwrap_or_clone(request);
                request.headers.insert(0, (container_api::SOURCE.to_owned(), packet.source));
                Message::Call { id, token: None, request: Request::Http(request) }
            }
            PacketRequest::Connect
            | PacketRequest::Query(_)
            | PacketRequest::Command(_)
            | PacketRequest::Text(_)
            | PacketRequest::Rules(_) => Message::Dial { id },
        };
        out.send(server, Msg::Net(msg));
    }

    pub(super) fn handle_server_message(&mut self, from: NodeId, msg: Message, out: &mut Out) {
        match msg {
            Message::Reply { id, result: Ok(Response::Http(response)) } => {
                self.handle_answer(id, PacketAnswer::Http(response.into()), out);
            }
            // A watch without events so far.
            Message::StreamItem { response: Response::Http(response), .. }
                if response.more && response.body.is_empty() => {}
            Message::StreamEnd { id, .. } => {
                self.handle_answer(id, PacketAnswer::Http(HttpResponse::json(200, "").into()), out)
            }
            Message::StreamItem { id, response: Response::Http(mut response) } if self.flows.contains_key(&id) => {
                // Only the first part of a streamed response is returned.
                response.more = false;
                self.handle_answer(id, PacketAnswer::Http(response.into()), out);
                out.send(from, Msg::Net(Message::Cancel { id }));
            }
            Message::Accepted { id } => self.handle_answer(id, PacketAnswer::Connected, out),
            Message::Call { id, request: Request::Http(request), .. } => {
                self.handle_outside_request(from, id, request, out)
            }
            Message::Call { id, request: Request::Dns { server, query }, .. } => {
                self.send_from_outside(from, id, (&server, net::dns::PORT), PacketRequest::Query(query), out);
            }
            Message::Dial { id } => out.send(from, Msg::Net(Message::Accepted { id })),
            _ => {}
        }
    }

    /// Breaks the connections to an API server that has stopped, so that watches do not wait for their timeout.
    pub(super) fn handle_server_loss(&mut self, server: NodeId, out: &mut Out) {
        let broken = self.flows.iter().filter(|(_, flow)| flow.server == Some(server));
        for flow in broken.map(|(id, _)| *id).collect::<Vec<_>>() {
            self.handle_answer(flow, PacketAnswer::Refused, out);
        }
    }

    pub(super) fn handle_server_refusal(&mut self, msg: &Message, out: &mut Out) {
        if let Message::Call { id, .. } | Message::Dial { id } = msg {
            self.handle_answer(*id, PacketAnswer::Refused, out);
        }
    }
}
