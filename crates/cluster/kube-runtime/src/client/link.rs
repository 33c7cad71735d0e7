//! A client's connection to the server in its kubeconfig.

use super::Client;
use crate::Invocation;
use crate::addresses::NOBODY;
use crate::connection::{ConnectError, Listener, Network};
use crate::kubeconfig::{EMPTY, Kubeconfig};
use kube_api::Credentials;
use sim::{NodeId, Time};
use std::sync::Arc;

/// The state of the connection.
#[derive(Clone, Debug, Default)]
pub(super) struct Link {
    network: Network,
    /// `None` for a client in a pod that uses the Service `kubernetes`.
    kubeconfig: Option<Arc<Kubeconfig>>,
    pub(super) credentials: Option<Arc<Credentials>>,
    /// Whether the server has answered. An open connection outlasts a change of its certificate.
    pub(super) is_open: bool,
    /// The time of the latest input, at which a new connection checks the dates of certificates.
    pub(super) now: Time,
    pub(super) error: Option<ConnectError>,
}

impl Client {
    /// Uses the kubeconfig at a path, or else the ServiceAccount of the pod (client-go: `BuildConfigFromFlags`).
    ///
    /// # Errors
    /// The kubeconfig is invalid, or the program has neither.
    pub fn configure(&mut self, invocation: &Invocation, path: Option<&str>) -> Result<(), String> {
        match path.filter(|path| !path.is_empty()) {
            Some(path) => self.connect(Kubeconfig::load(invocation, path)?),
            None => {
                self.act_as(invocation.account.clone().ok_or(EMPTY)?);
                self.link = Link { network: self.link.network.clone(), ..Link::default() };
                self.server = self.settings().server;
            }
        }
        Ok(())
    }

    /// Sends all further requests according to a kubeconfig.
    pub fn connect(&mut self, kubeconfig: Kubeconfig) {
        self.act_as(kubeconfig.user.clone());
        self.link.credentials = kubeconfig.credentials.clone().map(Arc::new);
        self.link.kubeconfig = Some(Arc::new(kubeconfig));
        self.dial();
    }

    /// Takes note of the ports of an API server.
    pub fn on_listener(&mut self, process: NodeId, listener: &Arc<Listener>) {
        self.link.network.add(process, listener);
        if !self.link.is_open {
            self.dial();
        }
    }

    /// Finds the server for a new connection.
    pub(super) fn dial(&mut self) {
        self.link.is_open = false;
        let Some(config) = &self.link.kubeconfig else { return };
        let now = self.settings().clock.seconds(self.link.now);
        (self.server, self.link.error) = match self.link.network.connect(now, &config.machine, &config.target) {
            Ok((server, _)) => (server, None),
            Err(error) => (NOBODY, Some(error)),
        };
    }

    /// The error of a request for a path that has not reached a server.
    pub(super) fn refusal(&self, path: &str) -> String {
        let Some(config) = &self.link.kubeconfig else {
            return format!("dial tcp {}: connect: connection refused", self.settings().address);
        };
        let url = &config.target.url;
        match &self.link.error {
            Some(ConnectError::Handshake(_)) if url.scheme == "http" => {
                "the server rejected our request for an unknown reason".into()
            }
            Some(ConnectError::Handshake(why)) => format!("Get \"{}\": {why}", url.at(path, "")),
            Some(error) => error.to_string(),
            None => ConnectError::refused(&url.address(), url.port).to_string(),
        }
    }
}
