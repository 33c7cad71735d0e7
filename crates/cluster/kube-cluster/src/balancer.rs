//! A TCP load balancer in front of several API servers, for `--control-plane-endpoint` (`kubernetes/kubeadm`,
//! `docs/ha-considerations.md`). It does not depend on Kubernetes: it accepts connections, assigns each to the next
//! healthy server, and forwards the data. Health checks request `/readyz`. If no server is healthy, it uses all that
//! listen, like load balancers of cloud providers, so that clients receive the servers' own errors.

use kube_runtime::Clock;
use kube_runtime::Log;
use kube_runtime::{Daemon, Summary};
use kube_runtime::{Msg, Note};
use net::{Code, HttpRequest, Message, Request, Response, Status};
use sim::{Actor, Input, Micros, NodeId, Out, Time};
use sorted::SortedMap;

/// The interval between health checks (`inter`), and the number of consecutive results that change the state of a
/// server (`fall`, `rise`).
const INTERVAL: Micros = Micros::secs(2);
const FALL: u8 = 3;
const RISE: u8 = 2;

/// A server behind the load balancer.
#[derive(Clone, Debug)]
pub(crate) struct Server {
    /// Its line in the configuration: the node's name and the address.
    pub name: String,
    pub address: String,
    pub node: NodeId,
}

/// The state of a server.
#[derive(Clone, Debug)]
struct Backend {
    server: Server,
    is_up: bool,
    /// Whether the port is open.
    is_open: bool,
    /// The number of consecutive results that contradict the current state.
    contradictions: u8,
    /// The health check in progress.
    health_check: Option<u64>,
}

/// A request in progress: the client with its request id, and the server.
#[derive(Clone, Debug)]
struct Flow {
    client: NodeId,
    id: u64,
    backend: usize,
    /// Whether the request has its own connection, as from programs that send a single one. A component uses one
    /// connection for all requests.
    alone: bool,
}

/// The process.
#[derive(Clone, Debug)]
pub(crate) struct Balancer {
    backends: Vec<Backend>,
    /// The server for the connection of each component.
    connections: SortedMap<NodeId, usize>,
    /// Requests by the id under which they were forwarded.
    flows: SortedMap<u64, Flow>,
    numbers: SortedMap<(NodeId, u64), u64>,
    last: u64,
    /// The next server in turn.
    next: usize,
    next_check: Time,
    log: Log,
}

/// The effect of a message on its request.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Effect {
    Opens,
    Continues,
    Closes,
}

/// The request id in a client's message, and the effect of the message.
fn client_message(msg: &mut Msg) -> Option<(&mut u64, Effect)> {
    Some(match msg {
        Msg::Call { id, .. } | Msg::Net(Message::Call { id, .. } | Message::Dial { id }) => (id, Effect::Opens),
        Msg::Net(Message::StreamSend { id, .. }) => (id, Effect::Continues),
        Msg::Cancel { id } | Msg::Net(Message::Cancel { id }) => (id, Effect::Closes),
        _ => return None,
    })
}

/// The request id in a server's message, and the effect of the message.
fn server_message(msg: &mut Msg) -> Option<(&mut u64, Effect)> {
    Some(match msg {
        Msg::Event { id, .. } | Msg::Net(Message::StreamItem { id, .. }) => (id, Effect::Continues),
        Msg::Answer { id, .. } | Msg::End { id } => (id, Effect::Closes),
        Msg::Net(Message::Reply { id, .. } | Message::StreamEnd { id, .. } | Message::Accepted { id }) => {
            (id, Effect::Closes)
        }
        _ => return None,
    })
}

impl Balancer {
    pub fn new(servers: Vec<Server>, epoch: u64) -> Self {
        // A server counts as healthy until the first check.
        let backend =
            |server| Backend { server, is_up: true, is_open: true, contradictions: FALL - 1, health_check: None };
        Self {
            backends: servers.into_iter().map(backend).collect(),
            connections: SortedMap::new(),
            flows: SortedMap::new(),
            numbers: SortedMap::new(),
            last: 0,
            next: 0,
            next_check: Time::ZERO,
            log: Log::new(Clock { epoch }),
        }
    }

    /// The next available server.
    fn pick(&mut self) -> Option<usize> {
        let (count, next) = (self.backends.len(), self.next);
        let mut in_turn = (0..count).map(|step| (next + step) % count);
        let mut again = in_turn.clone();
        let up = in_turn.find(|index| self.backends[*index].is_up);
        let found = up.or_else(|| again.find(|index| self.backends[*index].is_open))?;
        self.next = (found + 1) % count;
        Some(found)
    }

    /// Forwards a message from a client.
    fn forward_to_server(&mut self, client: NodeId, mut msg: Msg, out: &mut Out<Msg, Note>) {
        let alone = matches!(msg, Msg::Net(_));
        let Some((id, effect)) = client_message(&mut msg) else { return };
        let client_id = *id;
        if effect != Effect::Opens {
            let Some(number) = self.numbers.get(&(client, client_id)).copied() else { return };
            *id = number;
            if let Some(flow) = self.flows.get(&number) {
                out.send(self.backends[flow.backend].server.node, msg);
            }
            if effect == Effect::Closes {
                self.close(number);
            }
            return;
        }
        let known = self.connections.get(&client).copied().filter(|_| !alone);
        let Some(backend) = known.or_else(|| self.pick()) else {
            return Self::refuse(client, client_id, alone, out);
        };
        if !alone {
            self.connections.insert(client, backend);
        }
        self.last += 1;
        *id = self.last;
        self.flows.insert(self.last, Flow { client, id: client_id, backend, alone });
        self.numbers.insert((client, client_id), self.last);
        out.send(self.backends[backend].server.node, msg);
    }

    /// No server listens: closes the connection immediately.
    fn refuse(client: NodeId, id: u64, alone: bool, out: &mut Out<Msg, Note>) {
        match alone {
            true => {
                let status = Status::new(Code::Unavailable, "EOF");
                out.send(client, Msg::Net(Message::StreamEnd { id, status }));
            }
            false => out.hang_up(client),
        }
    }

    /// Forwards a message from a server.
    fn forward_to_client(&mut self, mut msg: Msg, out: &mut Out<Msg, Note>) {
        let Some((id, effect)) = server_message(&mut msg) else { return };
        let number = *id;
        let Some(flow) = self.flows.get(&number) else { return };
        *id = flow.id;
        out.send(flow.client, msg);
        if effect == Effect::Closes {
            self.close(number);
        }
    }

    fn close(&mut self, number: u64) {
        if let Some(flow) = self.flows.remove(&number) {
            self.numbers.remove(&(flow.client, flow.id));
        }
    }

    /// Closes the clients' connections after those to a server were lost.
    fn close_connections(&mut self, backend: usize, out: &mut Out<Msg, Note>) {
        let numbers: Vec<u64> =
            self.flows.iter().filter(|(_, flow)| flow.backend == backend).map(|(number, _)| *number).collect();
        for number in numbers {
            if let Some(flow) = self.flows.get(&number).filter(|flow| flow.alone) {
                Self::refuse(flow.client, flow.id, true, out);
            }
            // The request of a server that was only slow can be canceled.
            out.send(self.backends[backend].server.node, Msg::Cancel { id: number });
            self.close(number);
        }
        let clients: Vec<NodeId> =
            self.connections.iter().filter(|(_, of)| **of == backend).map(|(client, _)| *client).collect();
        for client in clients {
            self.connections.remove(&client);
            out.hang_up(client);
        }
    }

    /// Removes a client with all its requests.
    fn remove_client(&mut self, client: NodeId, out: &mut Out<Msg, Note>) {
        self.connections.remove(&client);
        let numbers: Vec<u64> =
            self.numbers.range((client, 0)..=(client, u64::MAX)).map(|(_, number)| *number).collect();
        for number in numbers {
            if let Some(flow) = self.flows.get(&number) {
                out.send(self.backends[flow.backend].server.node, Msg::Cancel { id: number });
            }
            self.close(number);
        }
    }

    /// Starts the health checks. A server that has not responded to the previous one is unhealthy.
    fn start_health_checks(&mut self, now: Time, out: &mut Out<Msg, Note>) {
        self.next_check = now + INTERVAL;
        for index in 0..self.backends.len() {
            if self.backends[index].health_check.is_some() {
                self.handle_health_check(now, index, false, "timeout", out);
            }
            self.last += 1;
            self.backends[index].health_check = Some(self.last);
            let request = HttpRequest {
                method: "GET".into(),
                target: "/readyz".into(),
                headers: Vec::new(),
                body: net::Bytes::default(),
                ..HttpRequest::default()
            };
            let message = Message::Call { id: self.last, token: None, request: Request::Http(request) };
            out.send(self.backends[index].server.node, Msg::Net(message));
        }
    }

    /// Handles the result of a health check.
    fn handle_health_check(&mut self, now: Time, index: usize, is_healthy: bool, why: &str, out: &mut Out<Msg, Note>) {
        let backend = &mut self.backends[index];
        backend.health_check = None;
        if backend.is_up == is_healthy {
            backend.contradictions = 0;
            return;
        }
        backend.contradictions += 1;
        if backend.contradictions < if is_healthy { RISE } else { FALL } {
            return;
        }
        (backend.is_up, backend.contradictions) = (is_healthy, 0);
        let name = backend.server.name.clone();
        let up = self.backends.iter().filter(|backend| backend.is_up).count();
        if is_healthy {
            let text =
                format!("server {name} is UP: /readyz answers 200; {up} of {} servers are up", self.backends.len());
            return self.log.info(now, "health", &text);
        }
        let text = format!("server {name} is DOWN: {why}; {up} of {} servers are up", self.backends.len());
        self.log.warn(now, "health", &text);
        if up == 0 {
            self.log.error(now, "health", "no server is up: connections go to all that listen");
        }
        self.close_connections(index, out);
    }

    /// The server for the health check with this id.
    fn checked_backend(&self, number: u64) -> Option<usize> {
        self.backends.iter().position(|backend| backend.health_check == Some(number))
    }

    fn backend(&self, node: NodeId) -> Option<usize> {
        self.backends.iter().position(|backend| backend.server.node == node)
    }
}

impl Actor for Balancer {
    type Msg = Msg;
    type Note = Note;

    fn handle(&mut self, now: Time, input: Input<Msg>, out: &mut Out<Msg, Note>) {
        match input {
            Input::Start => {
                self.log.info(now, "proxy", "takes connections on port 6443");
                self.start_health_checks(now, out);
            }
            Input::Stop => out.exit(0),
            Input::Wakeup if self.next_check <= now => self.start_health_checks(now, out),
            Input::Message { msg: Msg::Net(Message::Reply { id, ref result }), .. }
                if self.checked_backend(id).is_some() =>
            {
                let Some(index) = self.checked_backend(id) else { return };
                let code = match result {
                    Ok(Response::Http(answer)) => answer.status,
                    _ => 0,
                };
                self.backends[index].is_open = true;
                self.handle_health_check(now, index, code == 200, &format!("/readyz answers {code}"), out);
            }
            Input::Message { from, msg } => match self.backend(from) {
                Some(_) => self.forward_to_client(msg, out),
                None => self.forward_to_server(from, msg, out),
            },
            Input::Refused { peer, mut msg } => {
                let number = client_message(&mut msg).map(|(id, _)| *id);
                let Some(index) = self.backend(peer) else { return };
                self.backends[index].is_open = false;
                match number.and_then(|number| self.checked_backend(number)) {
                    Some(index) => self.handle_health_check(now, index, false, "connection refused", out),
                    None => self.close_connections(index, out),
                }
            }
            Input::Disconnected { peer } => match self.backend(peer) {
                Some(index) => self.close_connections(index, out),
                None => self.remove_client(peer, out),
            },
            _ => {}
        }
    }

    fn next_wakeup(&self) -> Option<Time> {
        Some(self.next_check)
    }

    fn crash(&mut self, _lose_unsynced: bool) {
        let servers = self.backends.iter().map(|backend| backend.server.clone()).collect();
        let log = std::mem::replace(&mut self.log, Log::new(Clock { epoch: 0 }));
        // Ids are not reused, so late responses are ignored.
        let last = self.last;
        *self = Self { log, last, ..Self::new(servers, 0) };
    }

    fn wipe(&mut self) {}
}

impl Daemon for Balancer {
    fn summary(&self) -> Summary {
        let backends = self.backends.iter().enumerate();
        backends.fold(Summary::of(&self.log), |summary, (index, backend)| {
            let clients = self.connections.values().filter(|of| **of == index).count();
            let alone = self.flows.values().filter(|flow| flow.alone && flow.backend == index).count();
            let word = if backend.is_up { "UP" } else { "DOWN" };
            let Server { name, address, .. } = &backend.server;
            summary.with(name, format!("{word}, {address}:6443, {} connections", clients + alone))
        })
    }

    fn log(&mut self) -> Option<&mut Log> {
        Some(&mut self.log)
    }
}
