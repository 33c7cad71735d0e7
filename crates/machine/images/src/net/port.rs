//! The port of a tool that listens in a container, such as `kubectl proxy`.

use super::{Listening, PodNet};
use container_api::{Event, PacketAnswer};
use net::{HttpRequest, HttpResponse};
use program::transport::{BindError, Binding, LocalBoxFuture, Port};

struct OpenPort {
    listening: Listening,
    number: u16,
}

impl PodNet {
    pub(super) fn open_port(&self, Binding { address, port, .. }: Binding) -> Result<Box<dyn Port>, BindError> {
        // The network of pods has no IPv6.
        let is_own = address.is_loopback() || address.is_unspecified() || self.ip.parse() == Ok(address);
        if address.is_ipv6() || !is_own {
            return Err(BindError::ForeignAddress);
        }
        if self.is_bound(port) || self.state.borrow().listens.contains(&port) {
            return Err(BindError::InUse);
        }

        // This tells the node whether the port is local. Nobody waits for the answer to flow 0.
        self.report(Event::Binds { flow: 0, port, is_local: address.is_loopback() });
        self.state.borrow_mut().requests.entry(port).or_default();
        Ok(Box::new(OpenPort { listening: self.listen(vec![port]), number: port }))
    }
}

impl Port for OpenPort {
    fn next(&mut self) -> LocalBoxFuture<'_, (u64, HttpRequest)> {
        Box::pin(self.listening.net.next_request(self.number))
    }

    fn answer(&mut self, flow: u64, response: Option<HttpResponse>) {
        let net = &self.listening.net;
        match response {
            Some(response) => net.respond(flow, response),
            None => net.report(Event::Served { flow, answer: PacketAnswer::Connected, line: None }),
        }
    }
}

impl Drop for OpenPort {
    fn drop(&mut self) {
        self.listening.net.state.borrow_mut().requests.remove(&self.number);
    }
}
