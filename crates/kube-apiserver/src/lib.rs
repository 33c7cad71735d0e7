//! kube-apiserver: the only client of etcd, to which all other components connect.
//!
//! It caches everything under `/registry/` with a single etcd watch. A read requests the current revision from etcd,
//! and waits until the cache has reached it. A write is a transaction that requires an unchanged object; if the object
//! has changed, the write is computed again. The requests to etcd have the client's request as their cause.

#![forbid(unsafe_code)]

mod admission;
mod audit;
mod authn;
mod authz;
mod backend;
mod bootstrap;
mod cache;
mod cleanup;
mod compaction;
mod components;
mod connections;
mod conversion;
mod custom;
mod dial;
mod encryption;
mod exec;
mod feed;
mod forward;
mod gates;
mod heartbeat;
mod http;
mod impersonation;
mod logs;
mod meta;
mod naming;
mod offered;
mod options;
mod page;
mod read;
mod reload;
mod server;
mod serving;
mod task;
mod tokens;
mod view;
mod watchers;
mod webhook;
mod write;

pub use http::query::{Query, split_target};
pub use meta::generated;

pub mod testing;
#[cfg(test)]
mod tests;

use kube_runtime::connection::{ConnectError, Listener, Machine, Network, Target};
use std::sync::Arc;

use sim::{Actor, Input, NodeId, Out, Time};

use admission::Plugins;
use audit::Audit;
use encryption::Encryption;
use kube_api::{User, cel, defaults, patch, quantity, schema, selector, strategy, table, validate};
use kube_runtime::Invocation;
use kube_runtime::Log;
use kube_runtime::flags::{ETCD_PATIENCE, NO_ETCD};
use kube_runtime::{Daemon, Summary};
use kube_runtime::{Msg, Note};
use net::Message;
use server::Server;
use sorted::SortedMap;

pub(crate) use authz::Modes;

/// The flags of kube-apiserver.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Config {
    /// The etcd members of a server that is created without a command line.
    pub etcd: Vec<NodeId>,
    /// `--etcd-servers` with `--etcd-cafile`, `--etcd-certfile` and `--etcd-keyfile`
    pub etcd_servers: Vec<Target>,
    pub kubelet_client: Option<connections::KubeletClient>,
    pub machine: Machine,
    pub keys: tokens::Keys,
    /// `--advertise-address`: the address for other components.
    pub address: String,
    /// The name of the machine.
    pub hostname: String,
    /// `--service-cluster-ip-range`
    pub service_cidr: String,
    /// The kubelets by address.
    pub kubelets: Arc<[(String, NodeId)]>,
    /// The Unix time at which the simulation starts, in seconds.
    pub epoch: u64,
    /// The version in `/version`: `v1.36.2`.
    pub version: String,
    /// `--service-node-port-range`: the first and the last port.
    pub node_ports: (i64, i64),
    /// `--authorization-mode`
    pub modes: Modes,
    /// `--allow-privileged`
    pub allows_privileged: bool,
    /// `--anonymous-auth`
    pub anonymous: bool,
    /// `--token-auth-file`: tokens with their users.
    pub tokens: Vec<(String, User)>,
    /// `--service-account-extend-token-expiration`
    pub extends_tokens: bool,
    /// `--service-account-max-token-expiration` in seconds
    pub max_token_seconds: Option<i64>,
    /// `--event-ttl` in seconds
    pub event_seconds: i64,
    /// `--kubernetes-service-node-port`
    pub own_node_port: Option<i64>,
    pub serving: serving::Serving,
    pub gates: gates::Gates,
    pub offered: offered::Offered,
    /// The firewalls of nodes by address. They are not a setting: the simulation has no connection on which they act.
    pub firewalls: SortedMap<String, machine_api::firewall::Firewall>,
    pub plugins: Plugins,
    pub audit: Arc<Audit>,
    pub encryption: Arc<Encryption>,
}

/// The settings of a server without a command line. A command line replaces all that have a flag.
impl Default for Config {
    fn default() -> Self {
        Self {
            etcd: Vec::new(),
            etcd_servers: Vec::new(),
            kubelet_client: None,
            machine: Machine::default(),
            keys: Default::default(),
            address: "172.18.0.10".into(),
            hostname: "controlplane".into(),
            service_cidr: "10.96.0.0/12".into(),
            kubelets: Arc::default(),
            epoch: 1_767_225_600,
            version: kube_api::RELEASE.into(),
            node_ports: (30_000, 32_767),
            modes: Modes::default(),
            allows_privileged: true,
            anonymous: true,
            tokens: Vec::new(),
            extends_tokens: true,
            max_token_seconds: None,
            event_seconds: 3_600,
            own_node_port: None,
            serving: Default::default(),
            gates: Default::default(),
            offered: Default::default(),
            firewalls: SortedMap::new(),
            plugins: Plugins::default(),
            audit: Arc::default(),
            encryption: Arc::default(),
        }
    }
}

/// The API server of a machine: its flags, and the process while it is running. It stores nothing on disk.
#[derive(Clone, Debug)]
pub struct ApiServer {
    config: Arc<Config>,
    network: Network,
    /// Why its last attempt to connect to etcd has failed before it reached a member.
    etcd_error: Option<ConnectError>,
    /// The log message about its port.
    serving: String,
    server: Option<Box<Server>>,
    log: Log,
    /// The number of requests since the start, by verb.
    requests: SortedMap<String, u64>,
}

impl ApiServer {
    /// Creates a server that is not started yet.
    pub fn new(config: Config) -> Self {
        let log = Log::new(kube_runtime::Clock { epoch: config.epoch });
        Self {
            config: Arc::new(config),
            network: Network::default(),
            etcd_error: None,
            serving: String::new(),
            server: None,
            log,
            requests: SortedMap::new(),
        }
    }

    /// The current configuration.
    pub fn config(&self) -> &Config {
        &self.config
    }

    /// Whether it accepts requests: it has read the contents of etcd.
    pub fn is_ready(&self) -> bool {
        self.server.as_ref().is_some_and(|server| server.is_ready())
    }

    /// Counts a request.
    fn count(&mut self, input: &Input<Msg>) {
        let verb = match input {
            Input::Message { msg: Msg::Call { request, .. }, .. } => request.verb.name(),
            Input::Message { msg: Msg::Net(Message::Call { request: net::Request::Http(request), .. }), .. } => {
                &request.method
            }
            _ => return,
        };
        match self.requests.get_mut(verb) {
            Some(count) => *count += 1,
            None => drop(self.requests.insert(verb.to_owned(), 1)),
        }
    }

    /// Logs the start of serving, and changes of the connection to etcd.
    fn log_changes(
        &mut self,
        now: Time,
        (was_ready, was_watching): (bool, bool),
        (is_ready, is_watching): (bool, bool),
    ) {
        if is_ready && !was_ready {
            self.log.info(now, "cacher.go:489", "cacher: initialized");
            self.log.info(now, "secure_serving.go:211", &self.serving);
        }
        if was_watching && !is_watching {
            self.log_etcd_error(now);
        }
    }

    /// The number of open watches.
    pub fn watches(&self) -> usize {
        self.server.as_ref().map_or(0, |server| server.watches())
    }
}

impl Actor for ApiServer {
    type Msg = Msg;
    type Note = Note;

    fn handle(&mut self, now: Time, input: Input<Msg>, out: &mut Out<Msg, Note>) {
        match input {
            Input::Start => {
                let text = format!("Version: {}", self.config.version);
                self.log.info(now, "server.go:150", &text);
                let mut server = Box::new(Server::new(Arc::clone(&self.config)));
                server.network = self.network.clone();
                self.etcd_error = server.dial_etcd(now);
                server.start(now, out);
                self.server = Some(server);
            }
            Input::Stop => out.exit(0),
            input => {
                self.count(&input);
                let Some(server) = &mut self.server else { return };
                let (before, lacked_etcd) = ((server.is_ready(), server.has_watch()), server.lacks_etcd);
                if !server.has_watch() && matches!(input, Input::Wakeup) {
                    self.etcd_error = server.dial_etcd(now);
                }
                server.handle_input(now, input, out);
                let after = (server.is_ready(), server.has_watch());
                let printed = std::mem::take(&mut server.printed);
                printed.into_iter().for_each(|line| self.log.raw(line));
                server.errors.drain(..).for_each(|(place, text)| self.log.error(now, place, &text));
                // A server only starts with a connection to etcd.
                let lacks_etcd = server.lacks_etcd;
                let gives_up = lacks_etcd && server.started + ETCD_PATIENCE <= now;
                self.log_changes(now, before, after);
                if lacks_etcd && !lacked_etcd {
                    self.log_etcd_error(now);
                }
                if gives_up {
                    self.log_etcd_error(now);
                    self.log.fatal(now, "instance.go:226", NO_ETCD);
                    out.exit(1);
                }
            }
        }
    }

    fn next_wakeup(&self) -> Option<Time> {
        self.server.as_ref().and_then(|server| server.next_wakeup())
    }

    fn crash(&mut self, _lose_unsynced: bool) {
        self.server = None;
        self.requests.clear();
    }

    fn wipe(&mut self) {}
}

impl Daemon for ApiServer {
    fn configure(&mut self, invocation: &Invocation) -> Result<(), String> {
        self.config = Arc::new(options::read(&self.config, invocation)?);
        self.serving = invocation.serving(6_443);
        Ok(())
    }

    fn reload(&mut self, invocation: &Invocation) {
        self.server.iter_mut().for_each(|server| server.reload(invocation));
    }

    fn on_listener(&mut self, process: NodeId, listener: &Arc<Listener>) {
        self.network.add(process, listener);
        self.server.iter_mut().for_each(|server| server.network.add(process, listener));
    }

    fn on_disk(&mut self, folder: &str, files: &[(String, Vec<u8>)]) {
        if folder == machine_api::firewall::PATH {
            files.iter().for_each(|(address, rules)| self.set_firewall(address, rules));
        }
    }

    fn summary(&self) -> Summary {
        let summary = Summary::of(&self.log).with("Address", format!("https://{}:6443", self.config.address));
        let Some(server) = &self.server else { return summary };
        let requests: Vec<String> = self.requests.iter().map(|(verb, count)| format!("{verb} {count}")).collect();
        let state = if server.is_ready() { "ready" } else { "starting: it is reading the objects from etcd" };
        summary
            .with("State", state)
            .with("Cached objects", server.cache.len())
            .with("As of revision", server.cache.revision())
            .with("Client watches", server.watches())
            .with("Requests in flight", server.tasks.len())
            .with("Requests by verb", requests.join(", "))
            .with("etcd", if server.has_watch() { "connected" } else { "not reached" })
    }

    fn log(&mut self) -> Option<&mut Log> {
        Some(&mut self.log)
    }
}
