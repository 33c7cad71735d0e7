//! The server as an actor of the simulation, and as a daemon of its node.

use std::sync::Arc;

use machine_api::firewall::Firewall;
use sim::{Actor, Input, NodeId, Out, Time};

use crate::config::Config;
use crate::decisions::RequestLog;
use crate::options;
use crate::server::state::Server;
use kube_runtime::connection::{ConnectError, Listener, Network, Target};
use kube_runtime::decisions::{AccessInquiry, Inquiry};
use kube_runtime::flags::{ETCD_PATIENCE, NO_ETCD};
use kube_runtime::{Daemon, Invocation, Log, Msg, Note, Summary};
use protocol::decisions::Decisions;
use protocol::mechanisms::Access;
use protocol::store::ObjectWrite;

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
    /// The record of the last process, while none is running.
    request_log: RequestLog,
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
            request_log: RequestLog::default(),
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

    /// Logs that there is no connection to etcd, in the words of gRPC.
    fn log_etcd_error(&mut self, now: Time) {
        let Some(Target { url, .. }) = self.config.etcd_servers.first() else { return };
        let why = match self.etcd_error.clone().unwrap_or_else(|| ConnectError::refused(&url.address(), url.port)) {
            ConnectError::Dial(why) => format!("transport: Error while dialing: {why}"),
            // In TLS 1.3, a client learns after its handshake that the server has refused it.
            ConnectError::Handshake(why) if why.starts_with("remote") => format!("error reading server preface: {why}"),
            ConnectError::Handshake(why) if url.scheme == "http" => why,
            ConnectError::Handshake(why) => format!("transport: authentication handshake failed: {why}"),
        };
        let address = url.authority();
        let text = format!(
            "[core] grpc: addrConn.createTransport failed to connect to {{Addr: {address:?}, ServerName: {address:?}}}. \
             Err: connection error: desc = {why:?}"
        );
        self.log.warn(now, "logging.go:55", &text);
    }

    /// Takes the firewall of a node, which its connections to the kubelet there have to pass.
    fn set_firewall(&mut self, address: &str, rules: &[u8]) {
        let firewall = Firewall::parse(&String::from_utf8_lossy(rules));
        if *self.config.firewalls.get(address).unwrap_or(&Firewall::default()) == firewall {
            return;
        }
        let configs = std::iter::once(&mut self.config).chain(self.server.as_mut().map(|server| &mut server.config));
        for config in configs {
            Arc::make_mut(config).firewalls.insert(address.to_owned(), firewall.clone());
        }
    }

    fn request_log(&self) -> &RequestLog {
        self.server.as_ref().map_or(&self.request_log, |server| &server.request_log)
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
                server.request_log = std::mem::take(&mut self.request_log);
                self.etcd_error = server.dial_etcd(now);
                server.start(now, out);
                self.server = Some(server);
            }
            Input::Stop => out.exit(0),
            input => {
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
        if let Some(server) = self.server.take() {
            self.request_log = server.request_log;
        }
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

    fn decisions(&self, inquiry: &Inquiry) -> Option<Decisions> {
        let in_flight = self.server.iter().flat_map(|server| server.tasks.values()).map(|task| &**task);
        Some(Decisions::ApiServer(self.request_log().report(in_flight, inquiry)))
    }

    fn access(&self, inquiry: &AccessInquiry) -> Option<Access> {
        self.server.as_ref()?.access(inquiry)
    }

    fn listed_at(&self) -> Option<Time> {
        self.server.as_ref().filter(|server| server.is_ready()).map(|server| server.listed_at)
    }

    fn object_writes(&self) -> Vec<&ObjectWrite> {
        self.request_log().object_writes().collect()
    }

    fn summary(&self) -> Summary {
        Summary::of(&self.log)
    }

    fn log(&mut self) -> Option<&mut Log> {
        Some(&mut self.log)
    }
}
