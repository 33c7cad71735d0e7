//! The connection between programs and the cluster. The world implements [`Transport`] on the simulated network; tests
//! connect it to a single store. Clients are responsible for balancing, retries and timeouts.

use std::any::Any;
use std::fmt;
use std::net::IpAddr;
use std::pin::Pin;

use container_api::{Answer, QueryKind};
use etcd_api::rpc::Member;
use machine_api::node::Socket;
use net::{HttpRequest, HttpResponse, Status};
pub use net::{Request, Response};

use crate::downloads::Downloads;
use crate::web::Web;

/// A boxed future that stays on its thread; the same type as `shell::LocalBoxFuture`.
pub type LocalBoxFuture<'a, T> = Pin<Box<dyn Future<Output = T> + 'a>>;

/// The server to connect to, and how.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Endpoint {
    /// The host name or address, without brackets.
    pub host: String,
    pub port: u16,
    /// The TLS configuration; `None` for plain text.
    pub tls: Option<Tls>,
}

/// The client's side of a TLS connection: the contents of the files from `--cacert`, `--cert` and `--key`.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Tls {
    /// Trusted authorities in PEM; `None` uses those of the system.
    pub ca: Option<Vec<u8>>,
    /// The client's certificate and key in PEM.
    pub identity: Option<(Vec<u8>, Vec<u8>)>,
    /// The name that the server's certificate must contain, if it is not the host.
    pub server_name: Option<String>,
    /// `--insecure-skip-tls-verify`.
    pub skip_verify: bool,
    /// The minimum and maximum TLS version of the client, where 2 means TLS 1.2. `None` allows all versions.
    pub versions: Option<(u8, u8)>,
    /// The client's time in seconds since 1970. The network of the nodes fills it in; without it, no certificate expires.
    pub now: Option<i64>,
    /// Whether the common name counts if a certificate has no other names, as with OpenSSL but not with Go.
    pub trusts_common_name: bool,
    /// Whether the response keeps the header with the server's certificate.
    pub keeps_certificate: bool,
}

/// The host to connect to. An empty one stands for this machine (Go: `net.Dial`).
pub fn dialled(host: &str) -> &str {
    if matches!(host, "" | "0.0.0.0") { "127.0.0.1" } else { host }
}

/// The local port of an outgoing connection with this number. Linux chooses even ports.
pub fn local_port(number: u64) -> u64 {
    32_768 + number % 14_116 * 2
}

/// A call: the server, the credentials and the request.
#[derive(Clone, Debug, PartialEq)]
pub struct Call {
    /// The id of the learner's command that made this call (`Process::command_id`), which is the root of its trace.
    pub command: u64,
    pub to: Endpoint,
    /// The authentication token, if there is one.
    pub token: Option<String>,
    pub request: Request,
}

/// Why a call failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CallError {
    /// Nothing listens at the endpoint.
    Refused,
    /// The host name cannot be resolved.
    NoSuchHost(String),
    /// The connection broke after the request was sent, so the request may have been processed.
    Disconnected,
    /// The TLS handshake failed, with the reason.
    Tls(String),
    /// The server returned an error.
    Status(Status),
}

/// Sends calls to endpoints. Programs hold it as `Rc<dyn Transport>`.
pub trait Transport {
    /// Opens a connection. The future is ready once the server has answered the handshake, fails if the server cannot
    /// be reached, and is pending while the process is paused or the network drops everything. It never times out by
    /// itself.
    fn connect(&self, command: u64, to: &Endpoint) -> LocalBoxFuture<'static, Result<(), CallError>> {
        let _ = (command, to);
        Box::pin(std::future::ready(Ok(())))
    }

    /// Like [`Transport::connect`], for a client of etcd. Returns the endpoint for the calls of this connection: see
    /// [`crate::grpc`].
    fn connect_grpc(&self, command: u64, to: &Endpoint) -> LocalBoxFuture<'static, Result<Endpoint, CallError>> {
        let connected = self.connect(command, to);
        let to = to.clone();
        Box::pin(async move { connected.await.map(|()| to) })
    }

    /// Checks whether something listens at the endpoint.
    fn dial(&self, command: u64, to: &Endpoint) -> LocalBoxFuture<'static, Result<(), CallError>> {
        self.connect(command, to)
    }

    /// Sends text over a separate connection. Returns everything received until the other side closes it.
    fn talk(&self, command: u64, to: &Endpoint, text: String) -> LocalBoxFuture<'static, Result<String, CallError>> {
        let _ = text;
        let connected = self.dial(command, to);
        Box::pin(async move { connected.await.map(|()| String::new()) })
    }

    /// Waits for the next connection to a port; `None` if this machine cannot listen.
    fn hear(&self, port: u16) -> Option<LocalBoxFuture<'static, Heard>> {
        let _ = port;
        None
    }

    /// Sends a query to a name server; `None` if there is no response in time.
    fn query(&self, server: &str, name: &str, kind: QueryKind) -> LocalBoxFuture<'static, Option<Answer>> {
        let _ = (server, name, kind);
        Box::pin(std::future::ready(None))
    }

    /// Checks a certificate and its key, both in PEM.
    ///
    /// # Errors
    /// The error message of Go's TLS library if one of them is invalid, or they do not match.
    fn key_pair(&self, certificate: &[u8], key: &[u8]) -> Result<(), String> {
        let _ = (certificate, key);
        Ok(())
    }

    /// The external web servers, if the machine can reach any.
    fn web(&self) -> Option<Web> {
        None
    }

    /// The files from the real Internet. Pods have none.
    fn downloads(&self) -> Option<Downloads> {
        None
    }

    /// Listens on a port of this machine.
    ///
    /// # Errors
    /// If the port is in use, or the machine does not have the address.
    fn listen(&self, binding: Binding) -> Result<Box<dyn Port>, BindError> {
        let _ = binding;
        Err(BindError::ForeignAddress)
    }

    /// The sockets that are open because of [`Transport::listen`].
    fn sockets(&self) -> Vec<Socket> {
        Vec::new()
    }

    /// Forwards a port of the loopback interface to other endpoints until the returned value is dropped. `None` if the
    /// port is in use.
    fn forward(&self, port: u16, to: Forward) -> Option<Box<dyn Any>> {
        let _ = (port, to);
        None
    }

    /// A unary call. It never times out by itself; dropping the future cancels the call.
    fn call(&self, call: Call) -> LocalBoxFuture<'static, Result<Response, CallError>>;

    /// A streaming call (watch, keep-alive, snapshot). Dropping the stream closes it.
    fn stream(&self, call: Call) -> Box<dyn CallStream>;
}

/// Where a process wants to listen.
#[derive(Clone, Copy, Debug)]
pub struct Binding {
    /// The unspecified address stands for all addresses of the machine.
    pub address: IpAddr,
    pub port: u16,
    pub program: &'static str,
    pub pid: u32,
}

/// Why a process cannot listen. It is displayed in Go's words.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BindError {
    InUse,
    ForeignAddress,
}

impl fmt::Display for BindError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Self::InUse => "bind: address already in use",
            Self::ForeignAddress => "bind: cannot assign requested address",
        })
    }
}

/// The destination of a forwarded port.
#[derive(Clone, Debug, Default)]
pub struct Forward {
    /// The candidates, of which the first one that is listening is used.
    pub to: Vec<Endpoint>,
    /// The response to a request for the member list: the proxy itself. `None` forwards the request.
    pub member: Option<Member>,
}

/// Data received over a connection, and a way to respond.
pub struct Heard {
    pub text: String,
    pub answer: Box<dyn FnOnce(String)>,
}

/// A port on which a program of this machine listens. Dropping it closes the port.
pub trait Port {
    /// The next request, with an id for the response. Dropping the future loses no request.
    fn next(&mut self) -> LocalBoxFuture<'_, (u64, HttpRequest)>;

    /// Responds to a request; `None` closes the connection.
    fn answer(&mut self, id: u64, response: Option<HttpResponse>);
}

/// A bidirectional stream of messages.
pub trait CallStream {
    /// Sends another request. Errors are only reported by [`CallStream::recv`].
    fn send(&mut self, request: Request);

    /// The next message, or `None` after the server has ended the stream normally. Dropping the future loses no
    /// message.
    fn recv(&mut self) -> LocalBoxFuture<'_, Result<Option<Response>, CallError>>;
}
