//! The services on the network: HTTP, DNS and etcd's gRPC.

use etcd_api::rpc;
use serde::{Deserialize, Serialize};
use sim::{Digest, Payload};

use crate::dns::{Answer, Query};
use crate::{Code, HttpRequest, HttpResponse, Status};

/// The size that is assumed for the content of an HTTP or DNS message.
const NOMINAL_SIZE: u64 = 64;

/// A request to one of the services.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Request {
    /// HTTP. It opens a stream if the response comes in parts.
    Http(HttpRequest),
    /// A query to the name server at the address `server`.
    Dns { server: String, query: Query },
    /// A method of etcd's API, version 3.
    Etcd(rpc::Request),
}

/// The response to a [`Request`], in the variant with the same name.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Response {
    Http(HttpResponse),
    Dns(Answer),
    Etcd(rpc::Response),
}

impl Request {
    /// The name of the service or of etcd's method, as shown in the trace.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Http(_) => "Http",
            Self::Dns { .. } => "Dns",
            Self::Etcd(request) => request.name(),
        }
    }
}

impl Response {
    /// The name of the service or of etcd's method, as shown in the trace.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Http(_) => "Http",
            Self::Dns(_) => "Dns",
            Self::Etcd(response) => response.name(),
        }
    }

    /// The response as a client of etcd reads it.
    ///
    /// # Errors
    /// That of grpc-go if the server speaks another protocol.
    pub fn into_etcd(self) -> Result<rpc::Response, Status> {
        match self {
            Self::Etcd(response) => Ok(response),
            _ => Err(Status::new(Code::Unavailable, "error reading server preface: http2: frame too large")),
        }
    }
}

impl From<HttpRequest> for Request {
    fn from(request: HttpRequest) -> Self {
        Self::Http(request)
    }
}

impl From<HttpResponse> for Response {
    fn from(response: HttpResponse) -> Self {
        Self::Http(response)
    }
}

impl<T: Into<rpc::Request>> From<T> for Request {
    fn from(request: T) -> Self {
        Self::Etcd(request.into())
    }
}

impl<T: Into<rpc::Response>> From<T> for Response {
    fn from(response: T) -> Self {
        Self::Etcd(response.into())
    }
}

impl Payload for Request {
    fn digest(&self, digest: &mut Digest) {
        match self {
            Self::Http(request) => {
                digest.str(&request.method);
                digest.str(&request.target);
                hash_content(digest, &request.headers, &request.body);
            }
            Self::Dns { server, query } => {
                digest.str(server);
                digest.str(&query.name);
                digest.u8(query.kind as u8);
            }
            Self::Etcd(request) => request.digest(digest),
        }
    }

    fn size(&self) -> u64 {
        if let Self::Etcd(request) = self { request.size() } else { NOMINAL_SIZE }
    }
}

impl Payload for Response {
    fn digest(&self, digest: &mut Digest) {
        match self {
            Self::Http(response) => {
                digest.u64(response.status.into());
                digest.bool(response.more);
                hash_content(digest, &response.headers, &response.body);
            }
            Self::Dns(answer) => {
                digest.str(answer.status());
                answer.records("").iter().for_each(|(_, _, data)| digest.str(data));
            }
            Self::Etcd(response) => response.digest(digest),
        }
    }

    fn size(&self) -> u64 {
        if let Self::Etcd(response) = self { response.size() } else { NOMINAL_SIZE }
    }
}

fn hash_content(digest: &mut Digest, headers: &[(String, String)], body: &[u8]) {
    for (name, value) in headers {
        digest.str(name);
        digest.str(value);
    }
    digest.bytes(body);
}
