//! Finds the peers of a member through the network of its container, like etcd's prober (rafthttp/probing_status.go).

use calendar::micros::SECOND;
use etcd_api::flags::urls;
use images::net::PodNet;
use machine_api::Routes;
use shell::Process;

/// The interval between two attempts to find a peer, in microseconds.
pub(super) const RETRY_INTERVAL: u64 = SECOND;
/// The interval between two checks of a connection, in microseconds.
const PROBE_INTERVAL: u64 = 5 * SECOND;
/// How long a peer may take to answer, in microseconds. It allows one retransmission.
const DIAL_TIMEOUT: u64 = 1_500_000;

/// An open connection to a peer.
struct Connection {
    url: String,
    /// The address that its host had. A connection outlasts a failure of DNS.
    address: String,
    /// The URL under which the world knows the peer.
    in_world: String,
    checked_at: u64,
}

pub(super) struct Finder<'a> {
    net: &'a PodNet,
    process: &'a Process,
    connections: Vec<Connection>,
}

impl<'a> Finder<'a> {
    pub fn new(net: &'a PodNet, process: &'a Process) -> Self {
        Self { net, process, connections: Vec::new() }
    }

    /// Connects to these URLs, and checks the connections that are due. Returns the routes if they have changed.
    pub async fn update(&mut self, peer_urls: &[String]) -> Option<Routes> {
        let before = self.routes();
        let mut open = std::mem::take(&mut self.connections);

        for url in peer_urls {
            let known = open.iter().position(|connection| connection.url == *url).map(|at| open.swap_remove(at));
            let connection = match known {
                Some(known) if self.process.now() < known.checked_at + PROBE_INTERVAL => Some(known),
                Some(known) => self.dial(url, known.address).await,
                None => match self.net.address_of(&urls::socket(url).0).await {
                    Some(address) => self.dial(url, address).await,
                    None => None,
                },
            };
            self.connections.extend(connection);
        }

        Some(self.routes()).filter(|routes| *routes != before)
    }

    async fn dial(&self, url: &str, address: String) -> Option<Connection> {
        let (scheme, _) = url.split_once("://")?;
        let (host, port) = self.net.find_member(&address, urls::socket(url).1, DIAL_TIMEOUT).await.ok()?;

        let in_world = format!("{scheme}://{host}:{port}");
        Some(Connection { url: url.to_owned(), address, in_world, checked_at: self.process.now() })
    }

    fn routes(&self) -> Routes {
        self.connections.iter().map(|connection| (connection.url.clone(), connection.in_world.clone())).collect()
    }
}
