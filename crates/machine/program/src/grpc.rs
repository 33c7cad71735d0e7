//! How a client of etcd reaches a member in a container.
//!
//! The network of containers only carries single requests, while gRPC needs streams. So the client sends the preface of
//! HTTP/2 as such a request, to which DNS, Services, policies and published ports apply. The container answers with the
//! name under which the world knows its member, and the calls of the connection go there.

use net::{HttpRequest, HttpResponse};

use crate::transport::{CallError, Endpoint, Tls};

const METHOD: &str = "PRI";
const HOST_HEADER: &str = "x-member-host";
const PORT_HEADER: &str = "x-member-port";

/// The request that opens a connection. `address` is the one that was dialed, if no proxy is in between.
pub fn preface(address: Option<&str>) -> HttpRequest {
    let headers = address.map(|address| ("Host".to_owned(), address.to_owned())).into_iter().collect();
    HttpRequest { method: METHOD.into(), target: "*".into(), headers, ..HttpRequest::default() }
}

/// Whether a request is a [`preface`].
pub fn is_preface(request: &HttpRequest) -> bool {
    request.method == METHOD
}

/// The response to a preface from a member with this host and port in the world.
pub fn accept(host: &str, port: u16) -> HttpResponse {
    let headers = vec![(HOST_HEADER.to_owned(), host.to_owned()), (PORT_HEADER.to_owned(), port.to_string())];
    HttpResponse { status: 200, headers, ..HttpResponse::default() }
}

/// The host and port in the response to a preface.
///
/// # Errors
/// If another server has answered.
pub fn member(response: &HttpResponse) -> Result<(String, u16), CallError> {
    let port = response.header(PORT_HEADER).and_then(|port| port.parse().ok());
    response.header(HOST_HEADER).map(str::to_owned).zip(port).ok_or_else(not_grpc)
}

/// The endpoint for the calls of a connection to `dialed` that has led to a member.
pub fn route(dialed: &Endpoint, (host, port): (String, u16)) -> Endpoint {
    // The certificate has to be valid for the name that the client has used.
    let tls = dialed.tls.clone().map(|tls| Tls { server_name: tls.server_name.or(Some(dialed.host.clone())), ..tls });
    Endpoint { host, port, tls }
}

/// The error for a server that answers the preface with HTTP/1.1.
pub fn not_grpc() -> CallError {
    let message = "error reading server preface: http2: failed reading the frame payload: http2: frame too large, note \
        that the frame header looked like an HTTP/1.1 header";
    CallError::Tls(message.into())
}
