//! Finds out whether a port of a node is open, as `nc -z` does.

use super::Net;
use machine_api::{Listener, Message};
use program::transport::{CallError, Endpoint, Transport};

impl Net {
    /// Connects to a port. The handshake fails without a packet, so the process is asked whether it still runs.
    pub(super) fn knock(self, command: u64, to: Endpoint) -> impl Future<Output = Result<(), CallError>> {
        let connected = Transport::connect(&self, command, &to);
        async move {
            let result = connected.await;
            let listener = self.0.borrow().names.find(&to.host, to.port).filter(|_| to.tls.is_none());

            if let (Err(CallError::Tls(_)), Some(Listener::Client(node) | Listener::Peer(node))) = (&result, listener) {
                self.open_at(node, command, |id| Message::Dial { id }).next().await?;
            }
            result
        }
    }
}
