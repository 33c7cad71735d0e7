//! Real clients and webhooks on your own computer. They share the address of the learner's machine.

use crate::World;
use kube_runtime::Msg;
use machine_api::{Arrival, Listener, Outside, Sending};
use net::{Code, HttpRequest, Message, Request, Status, Url};
use sim::{Input, Mail, NodeId};

const API_PORT: u16 = 6443;

/// A message that leaves the world.
#[derive(Clone, Debug)]
pub enum Outbound {
    /// For a real client.
    Arrival(Arrival),
    /// An API server calls a webhook on loopback. The target of the request is the whole URL.
    Webhook { from: NodeId, id: u64, request: HttpRequest },
}

impl World {
    /// The address at which clients reach the Kubernetes API, if the world has one.
    pub fn api_server(&self) -> Option<NodeId> {
        match self.cluster.names().find(&self.cluster.setup().nodes.endpoint(), API_PORT)? {
            Listener::Client(node) => Some(node),
            Listener::Peer(_) | Listener::Metrics(_) => None,
        }
    }

    /// The address of a process.
    pub fn address_of(&self, name: &str) -> Option<NodeId> {
        self.cluster.node(name)
    }

    /// The names of all processes, running or not.
    pub fn process_names(&self) -> Vec<String> {
        self.cluster.conditions().map(|(node, _)| self.cluster.name_of(node).to_owned()).collect()
    }

    /// Takes the messages for real clients. They are kept from the first call on.
    pub fn take_outbound(&mut self) -> Vec<Outbound> {
        self.outbound.replace(Vec::new()).unwrap_or_default()
    }

    /// Applies a [`protocol::Input::Outside`]. A damaged one has no effect.
    pub(crate) fn receive_from_outside(&mut self, encoded: &[u8]) {
        match Outside::decode(encoded) {
            Some(Outside::Client { to, message }) if self.cluster.sim.power(to).is_some() => {
                self.send(vec![Sending { to, message, command: 0 }]);
            }
            Some(Outside::Webhook { to, id, result }) if self.cluster.sim.power(to).is_some() => {
                self.cluster.run_until(self.now());
                self.cluster.send_to(to, Message::Reply { id, result: result.map(net::Response::Http) }.into());
            }
            _ => {}
        }
    }

    /// Hands an arrival to those whom it concerns.
    pub(crate) fn deliver(&mut self, arrival: Arrival) {
        let id = arrival.id();
        if let Some(outbound) = self.outbound.as_mut().filter(|_| id.is_none_or(|id| id >= Outside::FIRST_ID)) {
            outbound.push(Outbound::Arrival(arrival.clone()));
        }
        if id.is_none_or(|id| id < Outside::FIRST_ID) {
            self.machine.deliver(arrival);
        }
    }

    /// Handles mail if it is the call of a webhook. In a replay, the response is among the inputs.
    pub(crate) fn call_webhook(&mut self, mail: &Mail<Msg>) {
        let Input::Message { from, msg: Msg::Net(Message::Call { id, request: Request::Http(request), .. }) } =
            &mail.input
        else {
            return;
        };
        if let Some(outbound) = &mut self.outbound {
            outbound.push(Outbound::Webhook { from: *from, id: *id, request: request.clone() });
        } else if !self.cluster.setup().serves_outside {
            let port = Url::parse(&request.target, "https").map_or(443, |url| url.port);
            let refused =
                Status::new(Code::Unavailable, format!("dial tcp 127.0.0.1:{port}: connect: connection refused"));
            self.cluster.send_to(*from, Message::Reply { id: *id, result: Err(refused) }.into());
        }
    }
}
