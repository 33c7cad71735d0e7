//! How one component reaches another. A server opens ports according to its flags, the world passes them on to the
//! possible clients, and [`Network::connect`] decides whether a client's address, CA, certificate and key fit.

use certificate::tls::{ClientTls, handshake_at};
use certificate::{Certificate, Extensions, ServerTls, Usage};
use kube_api::User;
use net::{Bytes, HttpRequest, Url};
use sim::NodeId;
use std::fmt;
use std::net::IpAddr;
use std::sync::Arc;

/// The address of every machine for itself.
pub const LOOPBACK: &str = "127.0.0.1";

/// The machine on which a program runs.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Machine {
    pub address: String,
    /// The content of `/etc/hosts`. No name server knows the machines.
    pub hosts: Bytes,
}

/// An open port.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Port {
    /// The address to which it is bound.
    pub address: String,
    pub number: u16,
    pub tls: Option<ServerTls>,
}

/// What a server offers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Service {
    Etcd,
    Api,
    Kubelet(Access),
    /// Health and metrics, which no component asks for.
    Status,
}

/// Who may use the secure port of a kubelet.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Access {
    /// The CAs in `clientCAFile`.
    pub authorities: Vec<Certificate>,
    pub allows_anonymous: bool,
    pub ignores_tokens: bool,
    pub allows_everything: bool,
    /// What the kubelet shows to its clients; `None` while it waits for the cluster to sign a certificate.
    pub certificate: Option<Box<Certificate>>,
}

/// A server with its ports.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Listener {
    /// The address of its machine.
    pub machine: String,
    pub service: Service,
    pub ports: Vec<Port>,
}

/// What a client knows about its server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Target {
    pub url: Url,
    /// Only used if the scheme is `https`.
    pub tls: ClientTls,
}

/// Why there is no connection, in the words of Go's libraries.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ConnectError {
    Dial(String),
    Handshake(String),
}

/// The servers that have opened ports, the latest one last. The simulation refuses messages to those that have ended.
#[derive(Clone, Debug, Default)]
pub struct Network(Vec<(NodeId, Arc<Listener>)>);

impl fmt::Display for ConnectError {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        let (Self::Dial(why) | Self::Handshake(why)) = self;
        f.write_str(why)
    }
}

impl ConnectError {
    /// The error for a port on which nothing listens.
    pub fn refused(address: &str, port: u16) -> Self {
        Self::Dial(format!("dial tcp {address}:{port}: connect: connection refused"))
    }
}

fn is_wildcard(address: &str) -> bool {
    matches!(address, "0.0.0.0" | "::")
}

impl Port {
    /// Whether it accepts connections to an address of its machine.
    pub fn accepts(&self, address: &str) -> bool {
        self.address == address || is_wildcard(&self.address)
    }
}

impl Machine {
    /// The words in each line of `/etc/hosts`.
    fn entries(&self) -> impl Iterator<Item = std::str::SplitWhitespace<'_>> {
        let lines = str::from_utf8(&self.hosts).unwrap_or_default().lines().filter_map(|line| line.split('#').next());
        lines.map(str::split_whitespace)
    }

    /// The address in the line of `/etc/hosts` that contains a word.
    fn entry(&self, word: &str) -> Option<&str> {
        self.entries().find(|words| words.clone().any(|known| known == word))?.next()
    }

    /// The names in `/etc/hosts`, each with its address.
    pub fn names(&self) -> Vec<(String, String)> {
        let mut names = Vec::new();
        for mut words in self.entries() {
            let Some(address) = words.next() else { continue };
            names.extend(words.map(|name| (name.to_owned(), address.to_owned())));
        }
        names
    }

    fn resolve<'a>(&'a self, host: &'a str) -> Option<&'a str> {
        match host {
            "localhost" | "0.0.0.0" => Some(LOOPBACK),
            _ if host.parse::<IpAddr>().is_ok() => Some(host),
            _ => self.entry(host),
        }
    }

    /// Opens a port.
    ///
    /// # Errors
    /// The machine does not have the address.
    pub fn listen(&self, address: &str, number: u16, tls: Option<ServerTls>) -> Result<Port, String> {
        let address = if address == "localhost" { LOOPBACK } else { address };
        if !(is_wildcard(address) || address.starts_with("127.") || address == "::1" || address == self.address) {
            return Err(format!("listen tcp {address}:{number}: bind: cannot assign requested address"));
        }
        Ok(Port { address: address.to_owned(), number, tls })
    }
}

impl Network {
    /// Replaces the ports of a process.
    pub fn add(&mut self, process: NodeId, listener: &Arc<Listener>) {
        self.0.retain(|(known, _)| *known != process);
        self.0.push((process, Arc::clone(listener)));
    }

    /// Whether a process requires a certificate from the clients of a port.
    pub fn checks_clients(&self, process: NodeId, port: u16) -> bool {
        let mut ports = self.0.iter().filter(|(known, _)| *known == process).flat_map(|(_, listener)| &listener.ports);
        ports.any(|open| open.number == port && open.tls.as_ref().is_some_and(|tls| tls.client_authority.is_some()))
    }

    /// Opens a connection: resolves the name, finds the port, and lets both ends check the certificates. `now` is in
    /// seconds since 1970.
    ///
    /// # Errors
    /// The first step that fails.
    pub fn connect(
        &self,
        now: i64,
        from: &Machine,
        Target { url, tls }: &Target,
    ) -> Result<(NodeId, &Service), ConnectError> {
        let unknown = || ConnectError::Dial(format!("dial tcp: lookup {} on 172.18.0.1:53: no such host", url.host));
        let address = from.resolve(&url.host).ok_or_else(unknown)?;
        let machine = if address.starts_with("127.") { &from.address } else { address };
        let mut there = self.0.iter().rev().filter(|(_, listener)| listener.machine == machine);
        for (process, listener) in there.clone() {
            if let Some(port) = listener.ports.iter().find(|port| port.number == url.port && port.accepts(address)) {
                let tls = Some(tls).filter(|_| url.scheme == "https");
                handshake_at(now, tls, port.tls.as_ref(), &url.host).map_err(ConnectError::Handshake)?;
                // Every server here asks for a certificate, even if it does not require one.
                if let Some(ClientTls { identity: Some(Err(why)), .. }) = tls {
                    return Err(ConnectError::Handshake(why.clone()));
                }
                return Ok((*process, &listener.service));
            }
        }
        if machine == from.address || there.next().is_some() || from.entry(machine).is_some() {
            return Err(ConnectError::refused(address, url.port));
        }
        Err(ConnectError::Dial(format!("dial tcp {address}:{}: connect: no route to host", url.port)))
    }
}

/// The user of a request without credentials.
pub fn anonymous() -> User {
    User::new("system:anonymous", vec!["system:unauthenticated".into()])
}

/// The user in the client certificate of an HTTP request if one of these CAs has issued it, or else why it does not
/// count. The network passes the certificate in a header: `CN=jane,O=dev,O=ops,issuer=kubernetes,signer=KEY`.
pub fn certified(request: &HttpRequest, authorities: &[Certificate]) -> Option<Result<User, String>> {
    // A server without CAs does not look at certificates.
    let header = request.header("x-client-certificate").filter(|_| !authorities.is_empty())?;
    let (subject, issuer) = header.rsplit_once(",issuer=")?;
    if let Some((_, why)) = issuer.split_once(",invalid=") {
        return Some(Err(why.to_owned()));
    }
    let (issuer, signer) = issuer.split_once(",signer=").map_or((issuer, None), |(name, key)| (name, Some(key.into())));
    let extensions = Extensions { signer, ..Extensions::default() };
    let shown = Certificate { issuer: issuer.into(), extensions, ..Certificate::default() };
    if let Err(why) = shown.check_issuer(authorities, Usage::Client) {
        return Some(Err(why));
    }
    let all = |name: &'static str| subject.split(',').filter_map(move |field| field.trim().strip_prefix(name));
    let groups = all("O=").chain(["system:authenticated"]).map(str::to_owned).collect();
    Some(Ok(User::new(all("CN=").next_back().unwrap_or_default(), groups)))
}
