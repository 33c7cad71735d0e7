//! Requests from clients outside of the cluster, such as the learner's console.

use super::Host;
use super::traffic::{FLOW_TIMEOUT, Origin};
use container_api::{DESTINATION, Packet, PacketAnswer, PacketRequest};
use kube_runtime::Msg;
use kube_runtime::client::Out;
use net::{HttpRequest, HttpResponse, Message, Response};
use sim::NodeId;

impl Host {
    /// Handles a request from outside of the cluster to a port of the node, which is in the request's `Host` header.
    pub(super) fn handle_outside_request(&mut self, node: NodeId, id: u64, mut request: HttpRequest, out: &mut Out) {
        let authority = request.header(DESTINATION).or(request.header("host")).unwrap_or_default().to_owned();
        let (host, port) = authority.rsplit_once(':').unwrap_or((&authority, "80"));
        request.headers.retain(|(name, _)| name != DESTINATION);
        let request = match request.method.as_str() {
            // A check whether the port is open, or text sent over the connection.
            "CONNECT" if request.body.is_empty() => PacketRequest::Connect,
            "CONNECT" => PacketRequest::Text(String::from_utf8_lossy(&request.body).into_owned()),
            _ => PacketRequest::Http(request.into()),
        };
        self.send_from_outside(node, id, (host, port.parse().unwrap_or(80)), request, out);
    }

    /// Sends the request of such a client to a host and port.
    pub(super) fn send_from_outside(
        &mut self,
        node: NodeId,
        id: u64,
        (host, port): (&str, u16),
        request: PacketRequest,
        out: &mut Out,
    ) {
        let is_elsewhere = kube_runtime::netfilter::number(host).is_some() && !host.starts_with("127.");
        let connects = request == PacketRequest::Connect;
        let packet = Packet {
            flow: 0,
            source: self.config.ip.clone(),
            to: if is_elsewhere { host.to_owned() } else { self.config.ip.clone() },
            port,
            udp: matches!(request, PacketRequest::Query(_)),
            request,
            repeats: 0,
        };
        self.send_packet(Origin::Outside { node, id, connects }, FLOW_TIMEOUT, packet, out);
    }
}

/// Sends the response to such a client.
pub(super) fn send_outside(node: NodeId, id: u64, answer: &PacketAnswer, out: &mut Out) {
    let failure = |words| Message::Reply { id, result: Err(net::Status::new(net::Code::Unavailable, words)) };
    let msg = match answer {
        PacketAnswer::Http(response) => Message::Reply { id, result: Ok(Response::Http((**response).clone())) },
        PacketAnswer::Text(text) => Message::Reply { id, result: Ok(Response::Http(HttpResponse::new(200, "", text))) },
        PacketAnswer::Names(answer) => Message::Reply { id, result: Ok(Response::Dns(answer.clone())) },
        PacketAnswer::Refused | PacketAnswer::Unreachable => failure("connection refused"),
        // The server has accepted the connection, and closed it without an answer that this client can read.
        PacketAnswer::Connected | PacketAnswer::Rules(_) | PacketAnswer::Reply(_) => failure("EOF"),
    };
    out.send(node, Msg::Net(msg));
}
