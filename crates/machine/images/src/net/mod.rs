//! The network for programs in containers: names are resolved as by the C library, and packets pass through the rules
//! of the node.

mod grpc;
mod port;
mod visits;

use calendar::micros::SECOND;
use container_api::{
    Answer, CERTIFICATE, Channel, Event, PacketAnswer, PacketRequest, Query, QueryKind, Spec, StandIn, Wiring,
};
use net::{HttpRequest, HttpResponse};
use program::resolver::{Found, resolve};
use program::transport::{
    BindError, Binding, Call, CallError, CallStream, Endpoint, Heard, LocalBoxFuture, Port, Transport,
};
use program::transport::{Request, Response};
use program::web::Web;
use protocol::Revision;
use shell::Files;
use sorted::SortedMap;
use std::any::Any;
use std::cell::RefCell;
use std::collections::VecDeque;
use std::future::poll_fn;
use std::rc::Rc;
use std::task::{Poll, Waker};

/// How long the kernel tries to connect: with six retries and doubling delays (`tcp_syn_retries`).
const CONNECTING: u64 = 133 * SECOND;
/// The timeout of the C library for a name server (`resolv.conf(5)`).
const PATIENCE: u64 = 5 * SECOND;

/// Text that was received over a connection: its flow, the text, and whether the other end expects an HTTP response.
type Typed = (u64, String, bool);

/// The pending requests to a port, and the program that waits for the next one.
type Requests = (VecDeque<(u64, HttpRequest)>, Option<Waker>);

/// What a server without a process does with the response to its packet, or without one.
type Callback = Box<dyn FnOnce(&PodNet, Option<PacketAnswer>)>;

/// The most packets of a server that wait for a response, as with the usual `worker_connections` of nginx.
const CALLS: usize = 1_024;

#[derive(Default)]
struct State {
    last: u64,
    sent: Vec<Event>,
    listens: Vec<u16>,
    /// The programs that wait for a connection to a port, with the received text.
    listeners: SortedMap<u16, (Option<Typed>, Option<Waker>)>,
    /// The requests by port.
    requests: SortedMap<u16, Requests>,
    /// The responses to packets, and the programs that wait for them.
    open: SortedMap<u64, (Option<Option<PacketAnswer>>, Option<Waker>)>,
    callbacks: SortedMap<u64, Callback>,
    /// The ports that the image's server has opened with [`PodNet::bind`].
    bound: Vec<u16>,
    /// What the image's server has loaded at its start, and whether that was in the original of this copy.
    loaded: Option<Rc<dyn Any>>,
    is_inherited: bool,
    wiring: Wiring,
    /// Set while a stand-in listens.
    visits: Option<visits::Visits>,
}

impl State {
    fn report_ports(&mut self) {
        self.sent.push(Event::Listens([&self.listens[..], &self.bound, self.ports_of_stand_in()].concat()));
    }
}

/// The network of the node on which a container runs.
pub trait NodeNetwork: Transport {
    /// Whether a process of the node listens at this address.
    fn listens(&self, host: &str, port: u16) -> bool;

    /// The endpoint under which the world knows one that a process of the node dials.
    fn locate(&self, to: &Endpoint) -> Endpoint;
}

/// The network of a container.
#[derive(Clone)]
pub struct PodNet {
    state: Rc<RefCell<State>>,
    files: Files,
    image: Rc<str>,
    ip: Rc<str>,
    stand_in: Option<Rc<StandIn>>,
    /// The node's own network, and whether the container uses it.
    node: Rc<dyn NodeNetwork>,
    on_host_network: bool,
    /// The web servers outside of the cluster.
    web: Option<Web>,
    pub(crate) revision: Revision,
}

impl PodNet {
    pub fn new(spec: &Spec, files: &Files, node: &(impl NodeNetwork + Clone + 'static), revision: Revision) -> Self {
        let web = node.web();
        let node = Rc::new(node.clone());
        let image = spec.image.as_str().into();
        let stand_in = spec.stand_in.clone().map(Rc::<StandIn>::from);
        let wiring = stand_in.as_ref().map(|one| one.wiring.clone()).unwrap_or_default();
        let state = Rc::new(RefCell::new(State { wiring, ..State::default() }));
        Self {
            state,
            files: files.clone(),
            image,
            ip: spec.ip.as_str().into(),
            stand_in,
            node,
            on_host_network: spec.on_host_network,
            web,
            revision,
        }
    }

    /// The network for a copy of the container. It ignores responses to requests of the original.
    pub fn copy(&self, spec: &Spec, files: &Files, node: &(impl NodeNetwork + Clone + 'static)) -> Self {
        let copy = Self::new(spec, files, node, self.revision);
        let State { last, bound, loaded, wiring, visits, .. } = &*self.state.borrow();
        let (wiring, visits) = (wiring.clone(), visits.as_ref().map(|open| visits::Visits::on(open.ports.clone())));
        let (bound, loaded, is_inherited) = (bound.clone(), loaded.clone(), loaded.is_some());
        copy.state.replace(State { last: *last, bound, loaded, is_inherited, wiring, visits, ..State::default() });
        copy
    }

    /// The container's image.
    pub fn image(&self) -> &str {
        &self.image
    }

    /// What runs in place of a program that Kubarium does not have.
    pub(crate) fn stand_in(&self) -> Option<&StandIn> {
        self.stand_in.as_deref()
    }

    /// Listens on ports of the container, until the returned value is dropped.
    pub fn listen(&self, ports: Vec<u16>) -> Listening {
        let mut state = self.state.borrow_mut();
        state.listens.extend(ports.iter().copied());
        state.report_ports();
        Listening { net: self.clone(), ports }
    }

    /// Opens a port for the image's server until [`Self::unbind`]. Returns `false` if the port is in use in the pod.
    pub async fn bind(&self, port: u16, is_local: bool) -> bool {
        let is_own = self.is_bound(port) || self.state.borrow().listens.contains(&port);
        let is_free =
            !is_own && self.ask(|flow| Event::Binds { flow, port, is_local }).await == Some(PacketAnswer::Connected);
        let mut state = self.state.borrow_mut();
        state.bound.extend(is_free.then_some(port));
        state.report_ports();
        is_free
    }

    /// Whether [`Self::bind`] has opened a port.
    pub fn is_bound(&self, port: u16) -> bool {
        self.state.borrow().bound.contains(&port)
    }

    /// Closes ports of the image's server.
    pub fn unbind(&self, closes: impl Fn(u16) -> bool) {
        let mut state = self.state.borrow_mut();
        state.bound.retain(|port| !closes(*port));
        state.report_ports();
    }

    /// Stores the settings or the data that a server has loaded, for its programs and for the answers to requests.
    pub(crate) fn load<T: Any>(&self, value: T) -> Rc<T> {
        let value = Rc::new(value);
        self.state.borrow_mut().loaded = Some(value.clone());
        value
    }

    pub(crate) fn loaded<T: Any>(&self) -> Option<Rc<T>> {
        self.state.borrow().loaded.clone()?.downcast().ok()
    }

    /// What a server that starts again in a fork had loaded in the original. It still has its ports.
    pub(crate) fn inherited<T: Any>(&self) -> Option<Rc<T>> {
        let is_inherited = std::mem::take(&mut self.state.borrow_mut().is_inherited);
        self.loaded().filter(|_| is_inherited)
    }

    /// Whether the container is a copy in a fork, in which its server was running.
    pub(crate) fn is_copy(&self) -> bool {
        self.state.borrow().is_inherited
    }

    /// Forgets a server that has ended, and closes its ports.
    pub(crate) fn unload(&self) {
        self.state.borrow_mut().loaded = None;
        self.unbind(|_| true);
    }

    /// Writes a line to the container's log.
    pub(crate) fn log(&self, line: &str) {
        self.report(Event::Wrote { id: 0, channel: Channel::Out, data: format!("{line}\n").into() });
    }

    /// Sends an event to the node.
    pub fn report(&self, event: Event) {
        self.state.borrow_mut().sent.push(event);
    }

    /// Sends a packet for a server that has no process to wait for the response.
    pub(crate) fn send_then(
        &self,
        (to, port): (&str, u16),
        request: PacketRequest,
        timeout: u64,
        then: impl FnOnce(&PodNet, Option<PacketAnswer>) + 'static,
    ) {
        if self.state.borrow().callbacks.len() >= CALLS {
            return then(self, Some(PacketAnswer::Refused));
        }
        let mut state = self.state.borrow_mut();
        state.last += 1;
        let (flow, udp) = (state.last, matches!(request, PacketRequest::Query(_)));
        state.callbacks.insert(flow, Box::new(then));
        state.sent.push(Event::Sent { flow, to: to.to_owned(), port, udp, request, timeout });
    }

    /// Passes received text to the program that listens on the port; `false` if there is none.
    pub fn deliver_text(&self, flow: u64, port: u16, text: &str, is_http: bool) -> bool {
        let mut state = self.state.borrow_mut();
        let Some((received, waker)) = state.listeners.get_mut(&port) else { return false };
        *received = Some((flow, text.to_owned(), is_http));
        waker.take().into_iter().for_each(Waker::wake);
        true
    }

    /// Passes a request to the program that serves its port; `false` if there is none.
    pub fn deliver_request(&self, flow: u64, port: u16, request: &HttpRequest) -> bool {
        let mut state = self.state.borrow_mut();
        let Some((waiting, waker)) = state.requests.get_mut(&port) else { return false };
        waiting.push_back((flow, request.clone()));
        waker.take().into_iter().for_each(Waker::wake);
        true
    }

    /// Waits for the next request to a port. Returns it with the number of its flow.
    pub async fn next_request(&self, port: u16) -> (u64, HttpRequest) {
        poll_fn(|context| {
            let mut state = self.state.borrow_mut();
            let (waiting, waker) = state.requests.entry(port).or_default();
            match waiting.pop_front() {
                Some(request) => Poll::Ready(request),
                None => {
                    *waker = Some(context.waker().clone());
                    Poll::Pending
                }
            }
        })
        .await
    }

    /// Responds to a request from [`Self::next_request`].
    pub fn respond(&self, flow: u64, response: HttpResponse) {
        let answer = PacketAnswer::Http(response.into());
        self.state.borrow_mut().sent.push(Event::Served { flow, answer, line: None });
    }

    async fn receive_at(self, port: u16) -> Heard {
        let _listening = self.listen(vec![port]);
        self.state.borrow_mut().listeners.insert(port, (None, None));
        let (flow, text, is_http) = poll_fn(|context| {
            let mut state = self.state.borrow_mut();
            let Some((received, waker)) = state.listeners.get_mut(&port) else { return Poll::Pending };
            match received.take() {
                Some(received) => Poll::Ready(received),
                None => {
                    *waker = Some(context.waker().clone());
                    Poll::Pending
                }
            }
        })
        .await;
        self.state.borrow_mut().listeners.remove(&port);
        let net = self.clone();
        let answer = move |text: String| {
            let answer = if is_http { parse_response(&text) } else { PacketAnswer::Text(text) };
            net.state.borrow_mut().sent.push(Event::Served { flow, answer, line: None });
        };
        Heard { text, answer: Box::new(answer) }
    }

    /// The rules of the node's kernel.
    pub async fn rules(&self, table: Option<&str>) -> String {
        match self.send("", 0, false, PacketRequest::Rules(table.map(str::to_owned)), PATIENCE).await {
            Some(PacketAnswer::Rules(rules)) => rules,
            _ => String::new(),
        }
    }

    /// The first address of a host.
    pub async fn address_of(&self, host: &str) -> Option<String> {
        match resolve(&self.files, self, if host == "localhost" { "127.0.0.1" } else { host }).await {
            Found::Addresses(_, addresses) => addresses.into_iter().next(),
            _ => None,
        }
    }

    /// Sends a request to a port.
    pub async fn send_request(&self, address: &str, port: u16, request: PacketRequest) -> Option<PacketAnswer> {
        self.send(address, port, false, request, CONNECTING).await
    }

    pub fn take_sent(&self) -> Vec<Event> {
        std::mem::take(&mut self.state.borrow_mut().sent)
    }

    /// Handles the response to a packet; `None` if there was none.
    pub fn deliver_answer(&self, flow: u64, answer: Option<PacketAnswer>) {
        let callback = self.state.borrow_mut().callbacks.remove(&flow);
        if let Some(callback) = callback {
            return callback(self, answer);
        }
        if let Some((arrived, waker)) = self.state.borrow_mut().open.get_mut(&flow) {
            *arrived = Some(answer);
            waker.take().into_iter().for_each(Waker::wake);
        }
    }

    /// Sends a packet and waits for the response; `None` if there is none.
    async fn send(&self, to: &str, port: u16, udp: bool, request: PacketRequest, timeout: u64) -> Option<PacketAnswer> {
        self.ask(|flow| Event::Sent { flow, to: to.to_owned(), port, udp, request, timeout }).await
    }

    /// Reports an event with a new flow, and waits for the node's answer.
    async fn ask(&self, event: impl FnOnce(u64) -> Event) -> Option<PacketAnswer> {
        let flow = {
            let mut state = self.state.borrow_mut();
            state.last += 1;
            let flow = state.last;
            state.open.insert(flow, (None, None));
            state.sent.push(event(flow));
            flow
        };
        let _open = PendingPacket { net: self, flow };
        poll_fn(|context| {
            let mut state = self.state.borrow_mut();
            let Some((arrived, waker)) = state.open.get_mut(&flow) else { return Poll::Ready(None) };
            match arrived.take() {
                Some(answer) => Poll::Ready(answer),
                None => {
                    *waker = Some(context.waker().clone());
                    Poll::Pending
                }
            }
        })
        .await
    }

    /// The address of an endpoint, or the error.
    async fn address(&self, to: &Endpoint) -> Result<String, CallError> {
        self.address_of(&to.host).await.ok_or_else(|| CallError::NoSuchHost(to.host.clone()))
    }

    /// Makes a call. Only HTTP reaches other pods.
    async fn request(self, call: Call) -> Result<HttpResponse, CallError> {
        match call.request {
            Request::Http(request) => self.http(call.to, request).await,
            _ => self.address(&call.to).await.and(Err(CallError::Disconnected)),
        }
    }

    /// Sends an HTTP request through the rules of the node.
    pub async fn http(self, to: Endpoint, mut request: HttpRequest) -> Result<HttpResponse, CallError> {
        let address = self.address(&to).await?;
        request.headers.extend(to.tls.iter().flat_map(|client| program::tls::hello(client, &to.host)));
        match self.send(&address, to.port, false, PacketRequest::Http(request.into()), CONNECTING).await {
            Some(PacketAnswer::Http(response)) => {
                let mut response = (*response).clone();
                // Servers that return no certificate are those of the cluster itself, which every pod trusts.
                if let Some(tls) = to.tls.as_ref().filter(|_| response.header(CERTIFICATE).is_some()) {
                    program::tls::shown(tls, &to.host, &mut response).map_err(CallError::Tls)?;
                }
                Ok(response)
            }
            Some(PacketAnswer::Refused | PacketAnswer::Unreachable) | None => Err(CallError::Refused),
            Some(
                PacketAnswer::Connected
                | PacketAnswer::Text(_)
                | PacketAnswer::Names(_)
                | PacketAnswer::Rules(_)
                | PacketAnswer::Reply(_),
            ) => Err(CallError::Disconnected),
        }
    }

    /// The node's network, if the container uses it and a process of the node listens on the port.
    fn node_network(&self, to: &Endpoint) -> Option<&dyn NodeNetwork> {
        (self.on_host_network && self.node.listens(&to.host, to.port)).then_some(&*self.node)
    }

    /// The node's network, if it carries a call. Those to etcd follow [`Transport::connect_grpc`].
    fn carrier(&self, call: &Call) -> Option<&dyn NodeNetwork> {
        if matches!(call.request, Request::Etcd(_)) { Some(&*self.node) } else { self.node_network(&call.to) }
    }
}

/// A request in the format of HTTP/1.1.
pub fn format_request(request: &HttpRequest) -> String {
    let mut text = format!("{} {} HTTP/1.1\r\n", request.method, request.target);
    let sent = request.headers.iter().filter(|(name, _)| !container_api::is_internal_header(name));
    sent.for_each(|(name, value)| text.push_str(&format!("{name}: {value}\r\n")));
    text + "\r\n" + &String::from_utf8_lossy(&request.body)
}

/// Parses a response that was typed by hand. Without a status line, it is not a response.
fn parse_response(text: &str) -> PacketAnswer {
    let (head, body) = text.split_once("\r\n\r\n").or_else(|| text.split_once("\n\n")).unwrap_or((text, ""));
    let mut lines = head.lines();
    let status = lines.next().and_then(|line| line.strip_prefix("HTTP/1.")?.split(' ').nth(1)?.parse().ok());
    let Some(status) = status else { return PacketAnswer::Connected };
    let headers = lines.filter_map(|line| line.split_once(':'));
    let headers = headers.map(|(name, value)| (name.to_owned(), value.trim().to_owned())).collect();
    PacketAnswer::Http(HttpResponse { status, headers, body: body.into(), ..HttpResponse::default() }.into())
}

/// The ports on which a program listens.
pub struct Listening {
    net: PodNet,
    ports: Vec<u16>,
}

impl Drop for Listening {
    fn drop(&mut self) {
        let mut state = self.net.state.borrow_mut();
        state.listens.retain(|port| !self.ports.contains(port));
        state.report_ports();
    }
}

/// A packet that waits for its response.
struct PendingPacket<'a> {
    net: &'a PodNet,
    flow: u64,
}

impl Drop for PendingPacket<'_> {
    fn drop(&mut self) {
        self.net.state.borrow_mut().open.remove(&self.flow);
    }
}

impl Transport for PodNet {
    fn connect(&self, command: u64, to: &Endpoint) -> LocalBoxFuture<'static, Result<(), CallError>> {
        if let Some(net) = self.node_network(to) {
            return Transport::connect(net, command, to);
        }
        // The connection is established with the first request, but the name is resolved before.
        let (net, to) = (self.clone(), to.clone());
        Box::pin(async move { net.address(&to).await.map(|_| ()) })
    }

    fn connect_grpc(&self, command: u64, to: &Endpoint) -> LocalBoxFuture<'static, Result<Endpoint, CallError>> {
        Box::pin(self.clone().open_grpc(command, to.clone()))
    }

    fn dial(&self, command: u64, to: &Endpoint) -> LocalBoxFuture<'static, Result<(), CallError>> {
        if let Some(net) = self.node_network(to) {
            return net.dial(command, to);
        }
        let (net, to) = (self.clone(), to.clone());
        Box::pin(async move {
            let address = net.address(&to).await?;
            match net.send(&address, to.port, false, PacketRequest::Connect, CONNECTING).await {
                Some(PacketAnswer::Refused) => Err(CallError::Refused),
                Some(PacketAnswer::Unreachable) | None => Err(CallError::Disconnected),
                Some(_) => Ok(()),
            }
        })
    }

    fn talk(&self, command: u64, to: &Endpoint, text: String) -> LocalBoxFuture<'static, Result<String, CallError>> {
        if let Some(net) = self.node_network(to) {
            return net.talk(command, to, text);
        }
        let (net, to) = (self.clone(), to.clone());
        Box::pin(async move {
            let address = net.address(&to).await?;
            match net.send(&address, to.port, false, PacketRequest::Text(text), CONNECTING).await {
                Some(PacketAnswer::Refused) => Err(CallError::Refused),
                Some(PacketAnswer::Unreachable) | None => Err(CallError::Disconnected),
                Some(PacketAnswer::Text(text)) => Ok(text),
                Some(_) => Ok(String::new()),
            }
        })
    }

    fn hear(&self, port: u16) -> Option<LocalBoxFuture<'static, Heard>> {
        Some(Box::pin(self.clone().receive_at(port)))
    }

    fn listen(&self, binding: Binding) -> Result<Box<dyn Port>, BindError> {
        self.open_port(binding)
    }

    fn query(&self, server: &str, name: &str, kind: QueryKind) -> LocalBoxFuture<'static, Option<Answer>> {
        let (net, server, name) = (self.clone(), server.to_owned(), name.to_owned());
        Box::pin(async move {
            match net.send(&server, 53, true, PacketRequest::Query(Query { name, kind }), PATIENCE).await {
                Some(PacketAnswer::Names(answer)) => Some(answer),
                _ => None,
            }
        })
    }

    fn key_pair(&self, certificate: &[u8], key: &[u8]) -> Result<(), String> {
        program::tls::key_pair(certificate, key).map(|_| ())
    }

    fn web(&self) -> Option<Web> {
        self.web
    }

    fn call(&self, call: Call) -> LocalBoxFuture<'static, Result<Response, CallError>> {
        match self.carrier(&call) {
            Some(net) => net.call(call),
            None => {
                let net = self.clone();
                Box::pin(async move { net.request(call).await.map(Response::Http) })
            }
        }
    }

    fn stream(&self, call: Call) -> Box<dyn CallStream> {
        match self.carrier(&call) {
            Some(net) => net.stream(call),
            None => Box::new(SingleResponse { net: self.clone(), call: Some(call) }),
        }
    }
}

/// A stream with a single response.
struct SingleResponse {
    net: PodNet,
    call: Option<Call>,
}

impl CallStream for SingleResponse {
    fn send(&mut self, _request: Request) {}

    fn recv(&mut self) -> LocalBoxFuture<'_, Result<Option<Response>, CallError>> {
        let (net, call) = (self.net.clone(), self.call.take());
        Box::pin(async move {
            match call {
                Some(call) => net.request(call).await.map(|response| Some(Response::Http(response))),
                None => Ok(None),
            }
        })
    }
}
