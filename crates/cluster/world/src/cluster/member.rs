//! An etcd process of the cluster, with its addresses.

use super::condition::Condition;
use machine_api::{InContainer, Launch, Listener, Names, OWN_ADDRESSES, ServerTls};
use sim::NodeId;

/// The addresses and the data directory of an etcd process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Member {
    pub name: String,
    pub node: NodeId,
    /// The address it advertises to other members.
    pub host: String,
    pub client_port: u16,
    pub peer_port: u16,
    /// Addresses and ports for clients and for peers.
    pub clients: Vec<(String, u16)>,
    pub peers: Vec<(String, u16)>,
    /// See [`Launch::local_ports`].
    pub local_ports: Vec<u16>,
    /// Additional addresses for metrics, without TLS.
    pub metrics: Vec<(String, u16)>,
    /// The TLS settings of these ports.
    pub tls: Option<ServerTls>,
    pub peer_tls: Option<ServerTls>,
    pub data_dir: String,
    pub wal_dir: String,
    /// Whether its log was missing there when the world last looked. Only the page's views depend on it.
    pub lacks_files: bool,
    pub container: Option<InContainer>,
    pub condition: Condition,
}

impl Member {
    /// A member with the name, the ports and the directories of a launch. It gets its node when it joins the cluster.
    pub fn launched(name: &str, launch: &Launch) -> Self {
        let port = |sockets: &[(String, u16)]| sockets.first().map_or(0, |(_, port)| *port);
        Self {
            name: name.to_owned(),
            node: NodeId(0),
            host: "127.0.0.1".into(),
            client_port: port(&launch.clients),
            peer_port: port(&launch.peers),
            clients: launch.clients.clone(),
            peers: launch.peers.clone(),
            local_ports: launch.local_ports.clone(),
            metrics: launch.metrics.clone(),
            tls: launch.tls.clone(),
            peer_tls: launch.peer_tls.clone(),
            data_dir: launch.data_dir.clone(),
            wal_dir: launch.wal_dir.clone(),
            lacks_files: false,
            container: launch.container.clone(),
            condition: Condition::default(),
        }
    }

    /// The name of the machine with its data, unless that is the learner's.
    pub fn other_machine(&self) -> Option<&str> {
        self.data_dir.split_once(":/").map(|(machine, _)| machine)
    }

    /// Whether it runs in a container that has an address of its own.
    pub fn has_own_network(&self) -> bool {
        self.container.as_ref().is_some_and(|container| container.has_own_network)
    }

    /// Adds its addresses to `names`.
    pub fn listen(&self, names: &mut Names) {
        for (host, port) in &self.clients {
            names.listen(host, *port, Listener::Client(self.node));
        }
        for (host, port) in &self.peers {
            names.listen(host, *port, Listener::Peer(self.node));
        }
        for (host, port) in &self.metrics {
            names.listen(host, *port, Listener::Metrics(self.node));
        }
    }

    /// The URLs under which other members may know it.
    pub fn peer_urls(&self) -> Vec<String> {
        let scheme = if self.peer_tls.is_some() { "https" } else { "http" };
        fn names(host: &str) -> Vec<&str> {
            match host {
                "127.0.0.1" => vec!["127.0.0.1", "localhost"],
                "0.0.0.0" | "::" => [&["localhost"], OWN_ADDRESSES].concat(),
                host => vec![host],
            }
        }
        let urls = |(host, port): &(String, u16)| {
            names(host).iter().map(|host| format!("{scheme}://{host}:{port}")).collect::<Vec<_>>()
        };
        self.peers.iter().flat_map(urls).collect()
    }
}
