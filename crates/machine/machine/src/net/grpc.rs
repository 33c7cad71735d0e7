//! Connections to members of etcd, which can be in containers: see [`program::grpc`].

use super::{Call, Net, OpenCall};
use machine_api::{Listener, Message};
use net::{HttpRequest, HttpResponse, Request, Response};
use program::grpc;
use program::transport::{Call as ClientCall, CallError, Endpoint, Transport};

impl Net {
    pub(super) async fn open_grpc(self, command: u64, to: Endpoint) -> Result<Endpoint, CallError> {
        let mut route = to.clone();
        if !self.has_socket(&to) && !self.is_beyond(&to) {
            Transport::connect(&self, command, &to).await?;
            route = self.toward_pod(&to);
        }

        if self.has_socket(&route) || self.is_beyond(&route) {
            let found = self.find_member(command, &route).await;
            route = grpc::route(&to, found.inspect_err(|error| self.record_failure(command, &to, error))?);
            Transport::connect(&self, command, &route).await?;
        }

        let state = self.0.borrow();
        match state.names.find(&route.host, route.port) {
            Some(Listener::Peer(node)) if route.tls.is_none() && state.without_clients_on_peer_port.contains(&node) => {
                Err(grpc::not_grpc())
            }
            _ => Ok(route),
        }
    }

    async fn find_member(&self, command: u64, at: &Endpoint) -> Result<(String, u16), CallError> {
        let to = Endpoint { tls: None, ..at.clone() };
        match self.call(ClientCall { command, to, token: None, request: grpc::preface(None).into() }).await {
            Ok(Response::Http(response)) => grpc::member(&response),
            Ok(_) => Err(CallError::Disconnected),
            // A gateway reports connections that were refused behind it.
            Err(CallError::Status(_)) => Err(CallError::Refused),
            Err(error) => Err(error),
        }
    }

    /// Passes a request that has arrived in a container to its member, without another handshake. Returns the first
    /// part of the response.
    pub async fn pass_to_member(&self, host: &str, port: u16, mut request: HttpRequest) -> Option<HttpResponse> {
        let call = {
            let mut state = self.0.borrow_mut();
            let listener = state.names.find(host, port)?;
            let (Listener::Client(to) | Listener::Peer(to) | Listener::Metrics(to)) = listener;
            request.at_peer_port = matches!(listener, Listener::Peer(_));
            request.at_metrics_port = matches!(listener, Listener::Metrics(_));

            state.last_call += 1;
            let id = state.last_call;
            state.calls.insert(id, Call { to, ..Call::default() });
            state.send(to, Message::Call { id, token: None, request: Request::Http(request) }, 0);
            OpenCall { net: self.clone(), id, to, command: 0, secured: Default::default() }
        };

        let Ok(Some(Response::Http(response))) = call.next().await else { return None };
        Some(response)
    }
}
