//! The network of the learner's machine: the open calls of its programs, and which program waits for which response.
//!
//! Programs run on the shell's executor and use [`cli::Transport`], while the members run in the simulation and use
//! messages. This module translates between the two.

mod dial;
mod failure;
mod forwards;
mod grpc;
mod loopback;
mod ports;

pub(crate) use loopback::is_loopback;

use crate::hosting::Hosting;
use crate::presented::{API_PORT, Presented};
use container_api::{CERTIFICATE, DESTINATION, SOURCE, TLS_ALERT};
use etcd_api::rpc::{self, MemberListResponse};
use machine_api::{Arrival, Certificate, Listener, Message, Names, Network, Sending, ServerTls, is_own, resolves};
use net::{Code, HttpRequest, Request, Response};
use program::downloads::Downloads;
use program::tls;
use program::transport::{
    BindError, Binding, Call as ClientCall, CallError, CallStream, Endpoint, Forward, LocalBoxFuture, Port, Tls,
    Transport,
};
use program::web::Web;
use shell::Files;
use sim::NodeId;
use sorted::SortedMap;
use std::{
    any::Any,
    cell::RefCell,
    collections::VecDeque,
    future::poll_fn,
    rc::Rc,
    task::{Poll, Waker},
};

/// The maximum number of unread responses in a stream. A program that reads too slowly loses the connection, as it does
/// when a real server's buffers are full.
const STREAM_BACKLOG: usize = 100_000;

/// The kubelet's port with TLS.
const KUBELET_PORT: u16 = 10_250;

/// A response, or the normal end of a stream (`None`).
type Item = Result<Option<Response>, CallError>;

#[derive(Default)]
struct Call {
    to: NodeId,
    arrived: VecDeque<Item>,
    /// Whether no more responses will arrive.
    ended: bool,
    waker: Option<Waker>,
}

impl Call {
    fn push(&mut self, item: Item, last: bool) {
        if !self.ended {
            self.ended = last || self.arrived.len() >= STREAM_BACKLOG;
            self.arrived.push_back(item);
        }
        if let Some(waker) = self.waker.take() {
            waker.wake();
        }
    }
}

#[derive(Default)]
struct State {
    /// The external web servers.
    web: Option<Web>,
    downloads: Downloads,
    notices: shell::Notices,
    names: Names,
    tls: SortedMap<NodeId, ServerTls>,
    /// As in [`Network`].
    stopped: Vec<NodeId>,
    without_clients_on_peer_port: Vec<NodeId>,
    local_only: Vec<(String, u16)>,
    /// The services of the first node, for containers.
    hosting: Option<Hosting>,
    presented: Presented,
    last_call: u64,
    calls: SortedMap<u64, Call>,
    outbox: Vec<Sending>,
    /// The sockets of programs in the shells of all nodes, in the order of their ids.
    sockets: Vec<ports::ListeningSocket>,
    /// The loopback ports of the learner's machine at which the last connection has found a pod.
    pod_ports: Vec<u16>,
    /// The forwarded ports of proxies, each with the address of its machine.
    forwards: SortedMap<(String, u16), Forward>,
}

impl State {
    /// The process that listens at an endpoint, if client and server agree on TLS.
    fn resolve(&self, to: &Endpoint) -> Result<NodeId, CallError> {
        if !resolves(&to.host) {
            return Err(CallError::NoSuchHost(to.host.clone()));
        }
        match self.names.find(&to.host, to.port) {
            None => Err(CallError::Refused),
            // The certificate of a server in a pod, or of a kubelet, arrives with its response.
            Some(Listener::Client(node)) if self.is_routed(to) || to.port == KUBELET_PORT => Ok(node),
            // The connection is refused before any handshake.
            Some(Listener::Client(node) | Listener::Peer(node)) if self.stopped.contains(&node) => Ok(node),
            Some(Listener::Metrics(node)) => {
                tls::handshake(to.tls.as_ref(), None, &to.host).map_err(CallError::Tls)?;
                Ok(node)
            }
            Some(Listener::Client(node) | Listener::Peer(node)) => {
                let client = to.tls.as_ref().map(|client| self.presented.timed(client));
                let server = self.shown(node, to);
                tls::handshake(client.as_ref(), server.as_ref(), &to.host).map_err(CallError::Tls)?;
                let required = client.filter(|_| server.is_some_and(|server| server.client_authority.is_some()));
                match required.and_then(|client| self.presented.client(&client)) {
                    Some((_, Some(_))) => Err(CallError::Tls(tls::EXPIRED.into())),
                    _ => Ok(node),
                }
            }
        }
    }

    /// Tells a member that the handshake of connection `id` has failed. It logs the reason.
    fn report_rejection(&mut self, id: u64, from: &str, to: &Endpoint, error: &CallError, command: u64) {
        let CallError::Tls(error) = error else { return };
        let Some(Listener::Client(node)) = self.names.find(&to.host, to.port).filter(|_| to.port != API_PORT) else {
            return;
        };
        let Some(error) = tls::rejection(to.tls.as_ref(), self.tls.get(&node), error) else { return };
        let address = format!("{from}:{}", program::transport::local_port(id));
        let error = error.to_owned();
        self.send(node, Message::Reject { address, error }, command);
    }

    /// The TLS configuration of a process's port.
    fn shown(&self, node: NodeId, to: &Endpoint) -> Option<ServerTls> {
        Some(self.presented.server(self.tls.get(&node)?, to))
    }

    /// The API server's side of a handshake, if the endpoint is the Service `kubernetes`, whose address is in its
    /// certificate.
    fn behind_service(&self, to: &Endpoint) -> Option<ServerTls> {
        let direct = Endpoint { host: protocol::Nodes::address(0), port: API_PORT, tls: None };
        let Some(Listener::Client(node)) = self.names.find(&direct.host, direct.port) else { return None };
        let is_it =
            |server: &ServerTls| to.port == 443 && !is_own(&to.host) && server.certificate.hosts.contains(&to.host);
        self.shown(node, &direct).filter(is_it)
    }

    /// Whether an endpoint stands for a port on the loopback interface of its machine. The programs of another machine
    /// than the learner's reach such a port at that machine's address, in place of `localhost`.
    fn is_local_only(&self, to: &Endpoint) -> bool {
        let is_of_daemon =
            machine_api::node::LOOPBACK_PORTS.contains(&to.port) && self.names.kernel(&to.host).is_some();
        is_of_daemon || self.local_only.iter().any(|(host, port)| *host == to.host && *port == to.port)
    }

    /// Whether a gateway leads to an endpoint.
    fn is_beyond(&self, to: &Endpoint) -> bool {
        self.is_routed(to) && self.names.find(&to.host, to.port).is_some()
    }

    /// Whether an endpoint is reached through the gateway to the cluster's network.
    fn is_routed(&self, to: &Endpoint) -> bool {
        !self.names.is_taken(&to.host, to.port)
    }

    /// Whether an endpoint is a peer port, and whether it is a metrics port.
    fn kind_of_port(&self, to: &Endpoint) -> (bool, bool) {
        let found = self.names.find(&to.host, to.port);
        (matches!(found, Some(Listener::Peer(_))), matches!(found, Some(Listener::Metrics(_))))
    }

    fn send(&mut self, to: NodeId, message: Message, command: u64) {
        if to != OWN {
            self.outbox.push(Sending { to, message, command });
        }
    }

    /// The token that represents the client's certificate if the member requires one (etcd: server/auth/store.go,
    /// `AuthInfoFromTLS`).
    fn name_of_client(&self, to: &Endpoint) -> Option<String> {
        let Some(Listener::Client(node)) = self.names.find(&to.host, to.port) else { return None };
        self.tls.get(&node)?.client_authority.as_ref()?;
        let (certificate, _) = to.tls.as_ref()?.identity.as_ref()?;
        Some(rpc::token_of_certificate(&Certificate::read(certificate)?.subject))
    }
}

/// The address for calls to programs of this machine, which no process in the network has.
const OWN: NodeId = NodeId(u32::MAX);

/// The network stack of the learner's machine, the address of another node that uses it, and the kernel of the node.
#[derive(Clone, Default)]
pub(crate) struct Net(Rc<RefCell<State>>, Option<Rc<str>>, Option<Hosting>);

impl Net {
    /// The network stack for a copy of the machine on which nothing is running: with the same names, but without open
    /// calls. The call ids continue from those of the original, so that responses to its calls are ignored here.
    pub fn fork(&self) -> Self {
        let state = self.0.borrow();
        let fork = State {
            web: state.web,
            downloads: state.downloads.fork(),
            names: state.names.clone(),
            tls: state.tls.clone(),
            stopped: state.stopped.clone(),
            without_clients_on_peer_port: state.without_clients_on_peer_port.clone(),
            local_only: state.local_only.clone(),
            last_call: state.last_call,
            ..State::default()
        };
        Self(Rc::new(RefCell::new(fork)), None, None)
    }

    /// Creates a network with access to these web servers.
    pub fn with_web(web: Web, downloads: Downloads) -> Self {
        Self(Rc::new(RefCell::new(State { web: Some(web), downloads, ..State::default() })), None, None)
    }

    /// The same network for the node with this address.
    pub fn at(&self, address: &str) -> Self {
        Self(Rc::clone(&self.0), Some(address.into()), None)
    }

    /// The notices of all machines and containers on this network.
    pub fn notices(&self) -> shell::Notices {
        self.0.borrow().notices.clone()
    }

    /// Sets the files of the machine to which it belongs.
    pub fn belong_to(&self, files: Files) {
        self.0.borrow_mut().presented.files = Some(files);
    }

    /// Sets the clock by which certificates expire, and when the initial ones became valid.
    pub fn set_clock(&self, clock: Rc<dyn Fn() -> i64>, began: i64) {
        let presented = &mut self.0.borrow_mut().presented;
        (presented.clock, presented.began) = (Some(clock), began);
    }

    /// Sets the addresses of the processes, and the TLS configurations of members' client ports.
    pub fn connect(&self, network: Network) {
        let mut state = self.0.borrow_mut();
        state.names = network.names;
        state.tls = network.tls.into_iter().collect();
        state.stopped = network.stopped;
        state.without_clients_on_peer_port = network.without_clients_on_peer_port;
        state.local_only = network.local_only;
    }

    /// Sets the services of the first node.
    pub fn set_hosting(&self, hosting: &Hosting) {
        self.0.borrow_mut().hosting = Some(hosting.clone());
    }

    /// The services of the first node, through which containers start members of etcd.
    pub fn hosting(&self) -> Hosting {
        self.0.borrow().hosting.clone().expect("a machine sets it before it has containers")
    }

    /// Whether a process is known to listen at an address of the cluster.
    pub fn listens(&self, host: &str, port: u16) -> bool {
        self.0.borrow().names.is_taken(host, port)
    }

    /// Whether an endpoint is in the cluster's network, which is reached through the gateway.
    pub fn is_beyond(&self, to: &Endpoint) -> bool {
        self.0.borrow().is_beyond(to) && !self.has_socket(to)
    }

    /// The messages that programs have sent since the last call.
    pub fn take_outbox(&self) -> Vec<Sending> {
        std::mem::take(&mut self.0.borrow_mut().outbox)
    }

    /// Passes received data to the program that waits for it.
    pub fn deliver(&self, arrival: Arrival) {
        let mut state = self.0.borrow_mut();
        let (id, item, last) = match arrival {
            Arrival::Answer { id, result } => (id, result.map(Some).map_err(CallError::Status), true),
            Arrival::Accepted { id } => (id, Ok(None), true),
            Arrival::Item { id, response } => (id, Ok(Some(response)), false),
            Arrival::End { id, status } if status.code == Code::Ok => (id, Ok(None), true),
            Arrival::End { id, status } => (id, Err(CallError::Status(status)), true),
            Arrival::Refused { id } => (id, Err(CallError::Refused), true),
            Arrival::Disconnected { peer } => {
                for call in state.calls.values_mut().filter(|call| call.to == peer) {
                    call.push(Err(CallError::Disconnected), true);
                }
                return;
            }
        };
        if let Some(call) = state.calls.get_mut(&id) {
            call.push(item, last);
        }
    }

    /// Sends the first message of a call, or ends the call immediately if nothing can be reached.
    fn open(&self, to: &Endpoint, command: u64, message: impl FnOnce(u64) -> Message) -> OpenCall {
        let mut state = self.0.borrow_mut();
        state.last_call += 1;
        let id = state.last_call;
        let mut call = Call::default();
        let is_hidden = state.is_local_only(to) && self.1.as_deref() != Some(&to.host);
        let found = if is_hidden { Err(CallError::Refused) } else { state.resolve(to) };
        match (state.find_socket(self.address(), to), found) {
            (Some(socket), _) => call = state.hand_over(id, socket, message(id)),
            (None, Ok(node)) => {
                let kernel = self.1.as_ref().filter(|_| state.is_routed(to)).and_then(|own| state.names.kernel(own));
                call.to = kernel.unwrap_or(node);
                state.send(call.to, message(id), command);
            }
            (None, Err(error)) => {
                state.report_rejection(id, self.source_for(to), to, &error, command);
                call.push(Err(error), true);
            }
        }
        let to = call.to;
        state.calls.insert(id, call);
        OpenCall { net: self.clone(), id, to, command, secured: RefCell::default() }
    }

    /// Sends the first message of a call straight to a process.
    fn open_at(&self, to: NodeId, command: u64, message: impl FnOnce(u64) -> Message) -> OpenCall {
        let mut state = self.0.borrow_mut();
        state.last_call += 1;
        let id = state.last_call;

        state.calls.insert(id, Call { to, ..Call::default() });
        state.send(to, message(id), command);
        OpenCall { net: self.clone(), id, to, command, secured: RefCell::default() }
    }

    /// Creates a call that has already failed.
    fn fail(&self, command: u64, error: CallError) -> OpenCall {
        self.end(command, Err(error))
    }

    fn end(&self, command: u64, item: Item) -> OpenCall {
        let mut state = self.0.borrow_mut();
        state.last_call += 1;
        let (id, to) = (state.last_call, NodeId(0));
        let mut call = Call::default();
        call.push(item, true);
        state.calls.insert(id, call);
        OpenCall { net: self.clone(), id, to, command, secured: RefCell::default() }
    }

    /// Sends a call. An HTTP request contains whether it goes to a peer or metrics port.
    fn open_call(&self, call: ClientCall) -> OpenCall {
        let ClientCall { command, mut to, mut token, mut request } = call;
        let forwarded = self.forwarded(&to);
        if let Some((end, member)) = forwarded {
            if let (Some(member), Request::Etcd(rpc::Request::MemberList(_))) = (member, &request) {
                let list = MemberListResponse { members: vec![member], ..MemberListResponse::default() };
                return self.end(command, Ok(Some(list.into())));
            }
            to = end;
        }
        if matches!(request, Request::Http(_)) {
            to = self.toward_pod(&to);
        }
        let (at_peer_port, at_metrics_port) = self.0.borrow().kind_of_port(&to);
        let mut secured = None;
        if let Request::Http(request) = &mut request {
            (request.at_peer_port, request.at_metrics_port) = (at_peer_port, at_metrics_port);
            // Only the network can set this header, which represents the client's certificate from the TLS handshake.
            request.headers.retain(|(name, _)| !name.eq_ignore_ascii_case(container_api::CLIENT_CERTIFICATE));
            let state = self.0.borrow();
            if to.port == API_PORT && !state.is_routed(&to) {
                // The load balancer opens a connection of its own.
                let source = if to.host == protocol::Nodes::BALANCER { &to.host } else { self.source_for(&to) };
                request.headers.insert(0, (SOURCE.to_owned(), source.to_owned()));
            }
            let client = to.tls.as_ref().map(|client| state.presented.timed(client));
            let identity = client.as_ref().and_then(|client| state.presented.client(client));
            request.headers.extend(identity.map(|(certificate, expiry)| tls::client(&certificate, expiry)));
            if state.is_routed(&to) || to.port == KUBELET_PORT {
                request.headers.extend(client.iter().flat_map(|client| tls::hello(client, &to.host)));
                request.headers.push((DESTINATION.to_owned(), format!("{}:{}", to.host, to.port)));
                secured = client.map(|client| match state.behind_service(&to) {
                    Some(server) => Secured::Known(tls::handshake(Some(&client), Some(&server), &to.host)),
                    None => Secured::Later(client, to.host.clone()),
                });
            } else if let Some(client) = client.filter(|client| client.versions.is_some() || client.keeps_certificate) {
                request.headers.extend(tls::hello(&client, &to.host));
                let server = state.resolve(&to).ok().and_then(|node| state.shown(node, &to));
                secured = Some(Secured::Done(server.filter(|_| client.keeps_certificate).map(|it| it.certificate)));
            }
        } else if at_peer_port && to.tls.is_some() {
            // A peer port with TLS only supports HTTP/1.1 (etcd: server/embed/etcd.go, `servePeers`).
            return self.fail(command, CallError::Tls("error reading server preface: EOF".into()));
        } else if at_metrics_port {
            return self.fail(command, CallError::Disconnected);
        } else if token.is_none() {
            token = self.0.borrow().name_of_client(&to);
        }
        let call = self.open(&to, command, |id| Message::Call { id, token, request });
        call.secured.replace(secured);
        call
    }

    fn poll_next(&self, id: u64, waker: &Waker) -> Poll<Item> {
        let mut state = self.0.borrow_mut();
        let Some(call) = state.calls.get_mut(&id) else { return Poll::Ready(Err(CallError::Disconnected)) };
        match call.arrived.pop_front() {
            Some(item) => Poll::Ready(item),
            None if call.ended => Poll::Ready(Err(CallError::Disconnected)),
            None => {
                call.waker = Some(waker.clone());
                Poll::Pending
            }
        }
    }
}

/// An open call. Dropping it cancels the call on the member.
struct OpenCall {
    net: Net,
    id: u64,
    to: NodeId,
    command: u64,
    /// The rest of the handshake, until the first response.
    secured: RefCell<Option<Secured>>,
}

/// The state of a handshake when the request is sent.
enum Secured {
    /// The certificate of this host arrives with its response.
    Later(Tls, String),
    /// The result, if a response arrives at all.
    Known(Result<(), String>),
    /// Only the version of TLS is open. Contains the server's certificate if the client wants to see it.
    Done(Option<Certificate>),
}

impl OpenCall {
    async fn next(&self) -> Item {
        let mut item = poll_fn(|context| self.net.poll_next(self.id, context.waker())).await;
        if let Some(secured) = self.secured.take()
            && let Ok(Some(Response::Http(response))) = &mut item
        {
            match secured {
                Secured::Later(tls, host) => tls::shown(&tls, &host, response).map_err(CallError::Tls)?,
                Secured::Known(result) => result.map_err(CallError::Tls)?,
                Secured::Done(_) if response.header(TLS_ALERT).is_some() => {
                    return Err(CallError::Tls(tls::NO_VERSION.into()));
                }
                Secured::Done(shown) => response.headers.extend(shown.map(|it| (CERTIFICATE.into(), it.short().0))),
            }
        }
        item
    }
}

impl Drop for OpenCall {
    fn drop(&mut self) {
        let mut state = self.net.0.borrow_mut();
        let open = state.calls.remove(&self.id).is_some_and(|call| !call.ended);
        if open {
            state.send(self.to, Message::Cancel { id: self.id }, self.command);
        }
    }
}

impl images::net::NodeNetwork for Net {
    fn listens(&self, host: &str, port: u16) -> bool {
        Net::listens(self, host, port)
    }

    fn locate(&self, to: &Endpoint) -> Endpoint {
        if self.1.is_some() && is_loopback(to) { self.at_own_address(to) } else { to.clone() }
    }
}

impl Transport for Net {
    fn key_pair(&self, certificate: &[u8], key: &[u8]) -> Result<(), String> {
        tls::key_pair(certificate, key).map(|_| ())
    }

    fn web(&self) -> Option<Web> {
        self.0.borrow().web
    }

    fn downloads(&self) -> Option<Downloads> {
        Some(self.0.borrow().downloads.clone())
    }

    fn connect(&self, command: u64, to: &Endpoint) -> LocalBoxFuture<'static, Result<(), CallError>> {
        let forwarded = self.forwarded(to);
        let to = forwarded.as_ref().map_or(to, |(end, _)| end);
        self.forget_pod_at(to);
        let call = self.open(to, command, |id| Message::Dial { id });
        let to = to.clone();
        Box::pin(async move {
            match call.next().await {
                Err(CallError::Refused) if call.net.is_open_on_node(&to).await => Ok(()),
                Ok(_) => {
                    call.net.retract_failures(command, &to);
                    Ok(())
                }
                Err(error) => {
                    call.net.record_failure(command, &to, &error);
                    Err(error)
                }
            }
        })
    }

    fn connect_grpc(&self, command: u64, to: &Endpoint) -> LocalBoxFuture<'static, Result<Endpoint, CallError>> {
        Box::pin(self.clone().open_grpc(command, to.clone()))
    }

    fn dial(&self, command: u64, to: &Endpoint) -> LocalBoxFuture<'static, Result<(), CallError>> {
        if !self.is_beyond(to) {
            return Box::pin(self.clone().knock(command, to.clone()));
        }
        let said = self.talk(command, to, String::new());
        Box::pin(async move { said.await.map(|_| ()) })
    }

    fn talk(&self, command: u64, to: &Endpoint, text: String) -> LocalBoxFuture<'static, Result<String, CallError>> {
        let to = Endpoint { tls: None, ..self.toward_pod(to) };
        // Pods receive the text itself. All other servers expect HTTP.
        let is_raw = self.is_beyond(&to);
        let request = if is_raw {
            HttpRequest { method: "CONNECT".into(), body: text.as_str().into(), ..HttpRequest::default() }
        } else {
            container_api::wire::request(&text)
        };
        let answer = self.call(ClientCall { command, to, token: None, request: Request::Http(request) });
        Box::pin(async move {
            match answer.await {
                Ok(Response::Http(response)) if is_raw => Ok(String::from_utf8_lossy(&response.body).into_owned()),
                Ok(Response::Http(response)) => Ok(container_api::wire::response(&response)),
                Ok(_) => Ok(String::new()),
                // A gateway reports connections that were refused behind it.
                Err(CallError::Status(status)) if status.message == "connection refused" => Err(CallError::Refused),
                Err(error) => Err(error),
            }
        })
    }

    fn call(&self, call: ClientCall) -> LocalBoxFuture<'static, Result<Response, CallError>> {
        let call = self.open_call(call);
        Box::pin(async move { call.next().await.and_then(|answer| answer.ok_or(CallError::Disconnected)) })
    }

    fn listen(&self, binding: Binding) -> Result<Box<dyn Port>, BindError> {
        self.bind(binding)
    }

    fn sockets(&self) -> Vec<machine_api::node::Socket> {
        self.list_sockets()
    }

    fn forward(&self, port: u16, to: Forward) -> Option<Box<dyn Any>> {
        self.open_forward(port, to)
    }

    fn stream(&self, call: ClientCall) -> Box<dyn CallStream> {
        Box::new(OpenStream(self.open_call(call)))
    }
}

struct OpenStream(OpenCall);

impl CallStream for OpenStream {
    fn send(&mut self, request: Request) {
        let call = &self.0;
        let mut state = call.net.0.borrow_mut();
        if state.calls.get(&call.id).is_some_and(|open| !open.ended) {
            state.send(call.to, Message::More { id: call.id, request }, call.command);
        }
    }

    fn recv(&mut self) -> LocalBoxFuture<'_, Result<Option<Response>, CallError>> {
        Box::pin(self.0.next())
    }
}
