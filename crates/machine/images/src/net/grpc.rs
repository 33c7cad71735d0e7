//! Connections from a container to members of etcd: see [`program::grpc`].

use super::{CONNECTING, PodNet};
use container_api::{PacketAnswer, PacketRequest, is_loopback};
use program::grpc;
use program::transport::{CallError, Endpoint};

impl PodNet {
    pub(super) async fn open_grpc(self, command: u64, to: Endpoint) -> Result<Endpoint, CallError> {
        let on_node = self.node.locate(&to);
        let route = if self.node_network(&on_node).is_some() {
            on_node
        } else {
            let address = self.address(&to).await?;
            grpc::route(&to, self.find_member(&address, to.port, CONNECTING).await?)
        };
        self.node.connect_grpc(command, &route).await
    }

    /// The host and port in the world of the member that answers at an address. Waits for at most `timeout`
    /// microseconds.
    ///
    /// # Errors
    /// If no member answers.
    pub async fn find_member(&self, address: &str, port: u16, timeout: u64) -> Result<(String, u16), CallError> {
        let preface = PacketRequest::Http(grpc::preface(Some(address)).into());
        let answer = self.send(address, port, false, preface, timeout).await.ok_or(CallError::Refused)?;

        let found = match answer {
            PacketAnswer::Http(response) => grpc::member(&response),
            PacketAnswer::Refused | PacketAnswer::Unreachable => Err(CallError::Refused),
            _ => Err(CallError::Disconnected),
        };

        // The packet has reached the node, whose own members are not in its table of containers.
        let is_on_node = !is_loopback(address) && self.node.listens(address, port);
        if found.is_err() && is_on_node { Ok((address.to_owned(), port)) } else { found }
    }
}
