//! The services that every Kubernetes node has, kubelet and containerd. They do not run in this shell: the node's own
//! systemd and containerd answer requests about them.

use std::rc::Rc;

use program::host::Host;

use super::unit::State;

/// The units of these services.
pub const UNITS: [&str; 2] = ["containerd.service", "kubelet.service"];

/// The connection to the node's services; `None` on other machines.
#[derive(Clone)]
pub struct Node(pub Option<Rc<dyn Host>>);

impl Node {
    /// The connection of a tool with this environment.
    pub fn of(environment: &program::Environment) -> Self {
        Self(environment.host.clone().filter(|_| environment.node.is_some()))
    }

    /// Whether a unit belongs to the node.
    pub fn has(&self, unit: &str) -> bool {
        self.0.is_some() && UNITS.contains(&unit)
    }

    /// Sends a request. Returns `None` if there is no response.
    pub async fn ask(&self, words: &[&str]) -> Option<String> {
        match &self.0 {
            Some(host) => host.ask(words).await,
            None => None,
        }
    }

    /// The state of a unit of the node.
    pub async fn state(&self, unit: &str) -> State {
        let text = self.ask(&["show", unit]).await.unwrap_or_default();
        State::parse(&text)
    }
}
