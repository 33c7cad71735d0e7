//! Requests from clients outside of the cluster, such as the learner's console.

use super::Host;
use super::traffic::{FLOW_TIMEOUT, Origin};
use container_api::{Answer, DESTINATION, Packet, PacketAnswer, PacketRequest, Query, QueryKind, Record};
use etcd::rpc::Response;
use etcd::server::Msg as EtcdMsg;
use json::json;
use kube_runtime::Msg;
use kube_runtime::client::Out;
use net::{HttpRequest, HttpResponse};
use sim::NodeId;

impl Host {
    /// Handles a request from outside of the cluster to a port of the node, which is in the request's `Host` header.
    pub(super) fn handle_outside_request(&mut self, node: NodeId, id: u64, mut request: HttpRequest, out: &mut Out) {
        let authority = request.header(DESTINATION).or(request.header("host")).unwrap_or_default().to_owned();
        let (host, port) = authority.rsplit_once(':').unwrap_or((&authority, "80"));
        request.headers.retain(|(name, _)| name != DESTINATION);
        // A query to a name server, in the format of RFC 8484.
        let query = request.target.strip_prefix("/dns-query?name=").and_then(|query| query.split_once("&type="));
        let query = query
            .filter(|_| port == "53")
            .map(|(name, kind)| Query { name: name.to_owned(), kind: QueryKind::parse(kind).unwrap_or(QueryKind::A) });
        let packet = Packet {
            flow: 0,
            // The console runs on the control plane node.
            source: self.config.ip.clone(),
            to: if kube_runtime::netfilter::number(host).is_some() && !host.starts_with("127.") {
                host.to_owned()
            } else {
                self.config.ip.clone()
            },
            port: port.parse().unwrap_or(80),
            udp: query.is_some(),
            request: match query {
                Some(query) => PacketRequest::Query(query),
                // A check whether the port is open, or text sent over the connection.
                None if request.method == "CONNECT" && request.body.is_empty() => PacketRequest::Connect,
                None if request.method == "CONNECT" => {
                    PacketRequest::Text(String::from_utf8_lossy(&request.body).into_owned())
                }
                None => PacketRequest::Http(request.into()),
            },
        };
        let connects = packet.request == PacketRequest::Connect;
        self.send_packet(Origin::Outside { node, id, connects }, FLOW_TIMEOUT, packet, out);
    }
}

/// Sends the response to such a client.
pub(super) fn send_outside(node: NodeId, id: u64, answer: &PacketAnswer, out: &mut Out) {
    let msg = match answer {
        PacketAnswer::Http(response) => EtcdMsg::Reply { id, result: Ok(Response::Http((**response).clone())) },
        PacketAnswer::Text(text) => EtcdMsg::Reply { id, result: Ok(Response::Http(HttpResponse::new(200, "", text))) },
        PacketAnswer::Names(answer) => EtcdMsg::Reply { id, result: Ok(Response::Http(as_json(answer))) },
        _ => {
            let status = etcd::rpc::Status::new(etcd::rpc::Code::Unavailable, "connection refused");
            EtcdMsg::Reply { id, result: Err(status) }
        }
    };
    out.send(node, Msg::Etcd(msg));
}

/// A DNS response in JSON (`application/dns-json`).
fn as_json(answer: &Answer) -> HttpResponse {
    let list = |records: Vec<Record>| {
        let one = |(name, kind, data): Record| json!({ "name": name, "type": kind.number(), "TTL": 30, "data": data });
        records.into_iter().map(one).collect::<Vec<_>>()
    };
    let status = match answer {
        Answer::ServerFailure => 2,
        Answer::NoSuchName => 3,
        _ => 0,
    };
    // Records without a name belong to the requested name.
    let (records, additional) = (list(answer.records("")), list(answer.additional()));
    let body = json!({ "Status": status, "Answer": records, "Additional": additional }).to_string();
    HttpResponse::new(200, "application/dns-json", body)
}
