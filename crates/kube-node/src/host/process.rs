//! Starts processes in containers that are clients of the API server.

use kube_api::User;
use kube_runtime::Clock;
use kube_runtime::client::{Client, Settings};
use sim::{NodeId, Time};
use std::sync::Arc;

/// The parameters for such a process.
pub(super) struct StartOptions<'a> {
    pub(super) now: Time,
    pub(super) server: NodeId,
    /// The Unix time at which the simulation starts, in seconds.
    pub(super) epoch: u64,
    /// The name of its pod or node.
    pub(super) host: &'a str,
    /// The first id of its calls.
    pub(super) first: u64,
}

impl StartOptions<'_> {
    /// Creates its client of the API server.
    pub(super) fn client(&self, agent: &'static str, name: &str, groups: &[&str]) -> Client {
        let groups = groups.iter().map(|group| (*group).into()).collect();
        let client = Client::new(Settings {
            server: self.server,
            address: "10.96.0.1:443".into(),
            user: Arc::new(User::new(name, groups)),
            agent: agent.into(),
            host: self.host.to_owned().into(),
            clock: Clock { epoch: self.epoch },
            rate: None,
        });
        client.numbered_from(self.first)
    }

    /// Creates a client with a service account of `kube-system`.
    pub(super) fn client_of_account(&self, account: &'static str) -> Client {
        let groups = ["system:serviceaccounts", "system:serviceaccounts:kube-system", "system:authenticated"];
        self.client(account, &format!("system:serviceaccount:kube-system:{account}"), &groups)
    }
}
