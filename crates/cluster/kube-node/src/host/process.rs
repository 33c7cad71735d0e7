//! The clients of the API server that the host implements itself: CoreDNS, metrics-server and the network plugin.

use kube_api::{Reason, User};
use kube_runtime::client::{Client, Settings};
use kube_runtime::host::Container;
use kube_runtime::{Clock, Msg};
use sim::{Input, NodeId, Time};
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
    pub(super) fn client(&self, agent: &'static str, user: User) -> Client {
        let client = Client::new(Settings {
            server: self.server,
            address: "10.96.0.1:443".into(),
            user: Arc::new(user),
            agent: agent.into(),
            host: self.host.to_owned().into(),
            clock: Clock { epoch: self.epoch },
            rate: None,
        });
        client.numbered_from(self.first)
    }
}

/// The user of a container's ServiceAccount.
pub(super) fn account(container: &Container) -> User {
    let Container { namespace, account, .. } = container;
    let groups = ["system:serviceaccounts", &format!("system:serviceaccounts:{namespace}"), "system:authenticated"];
    User::new(format!("system:serviceaccount:{namespace}:{account}"), groups.map(str::to_owned).into())
}

/// The line for a container's log if this input forbids one of the client's watches. The client tries again by itself.
pub(super) fn rejection(client: &Client, now: Time, input: &Input<Msg>) -> Option<String> {
    let Input::Message { msg: Msg::Answer { id, result: Err(status) }, .. } = input else { return None };
    let kind = client.watched_by(*id).filter(|_| status.reason == Reason::Forbidden)?;
    let time = client.clock().micros(now);
    Some(container_api::watch_failure(&time, (&kind.api_version(), &kind.kind), false, &status.message))
}
