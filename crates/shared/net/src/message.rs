//! The messages between a client and a server. They are the same for every service.

use std::fmt;

use etcd_api::rpc;
use sim::{Digest, Payload};

use crate::{Request, Response, Status};

/// The bytes that a message takes in addition to its content.
pub const FRAME: u64 = 64;

/// A message. A call's `id` is unique for its client. A stream is identified by the id of the call that opened it.
#[derive(Clone, Debug)]
pub enum Message {
    /// Client to server: a call, or the request that opens a stream.
    Call {
        /// The id for the response.
        id: u64,
        /// The metadata `token` of gRPC, which identifies a user of etcd.
        token: Option<String>,
        /// The request.
        request: Request,
    },
    /// Client to server: another request on an open stream.
    StreamSend {
        /// The id of the stream.
        id: u64,
        /// The request.
        request: Request,
    },
    /// Client to server: cancels a call or closes a stream.
    Cancel {
        /// The id of the call.
        id: u64,
    },
    /// Server to client: the response to a call.
    Reply {
        /// The id of the call.
        id: u64,
        /// The response.
        result: Result<Response, Status>,
    },
    /// Server to client: one message of a stream.
    StreamItem {
        /// The id of the stream.
        id: u64,
        /// The message.
        response: Response,
    },
    /// Server to client: the end of a stream, with code `Ok` if there was no error.
    StreamEnd {
        /// The id of the stream.
        id: u64,
        /// The reason.
        status: Status,
    },
    /// Client to server: opens a connection without sending a request yet.
    Dial {
        /// The id for the response.
        id: u64,
    },
    /// Client to server: a connection whose TLS handshake the server rejects.
    Rejected {
        /// The client's address.
        address: String,
        /// The server's error.
        error: String,
    },
    /// Server to client: the connection is accepted.
    Accepted {
        /// The id of the `Dial`.
        id: u64,
    },
}

impl Message {
    /// The kind of message. Stored sessions identify a dropped or delayed message by it.
    pub fn kind(&self) -> &'static str {
        match self {
            Self::Call { .. }
            | Self::StreamSend { .. }
            | Self::Cancel { .. }
            | Self::Dial { .. }
            | Self::Rejected { .. } => "client request",
            Self::Reply { .. } | Self::StreamItem { .. } | Self::StreamEnd { .. } | Self::Accepted { .. } => "answer",
        }
    }
}

impl Payload for Message {
    fn digest(&self, digest: &mut Digest) {
        let mut head = |tag: u8, id: u64| {
            digest.u8(tag);
            digest.u64(id);
        };
        match self {
            Self::Call { id, token, request } => {
                head(1, *id);
                digest.bool(token.is_some());
                request.digest(digest);
            }
            Self::StreamSend { id, request } => {
                head(2, *id);
                request.digest(digest);
            }
            Self::Cancel { id } => head(3, *id),
            Self::Reply { id, result } => {
                head(4, *id);
                match result {
                    Ok(response) => response.digest(digest),
                    Err(status) => status.digest(digest),
                }
            }
            Self::StreamItem { id, response } => {
                head(5, *id);
                response.digest(digest);
            }
            Self::StreamEnd { id, status } => {
                head(6, *id);
                status.digest(digest);
            }
            Self::Dial { id } => head(11, *id),
            Self::Accepted { id } => head(12, *id),
            Self::Rejected { address, error } => {
                head(16, 0);
                digest.str(address);
                digest.str(error);
            }
        }
    }

    fn size(&self) -> u64 {
        let content = match self {
            Self::Call { request, .. } | Self::StreamSend { request, .. } => request.size(),
            Self::Reply { result: Ok(response), .. } | Self::StreamItem { response, .. } => response.size(),
            _ => 0,
        };
        FRAME + content
    }
}

/// A short label for the diagram: `Put`, `PutResponse`.
impl fmt::Display for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Call { request, .. } | Self::StreamSend { request, .. } => f.write_str(request.name()),
            Self::Cancel { .. } => f.write_str("Cancel"),
            Self::StreamItem { response: Response::Etcd(rpc::Response::Watch(watch)), .. }
                if !watch.events.is_empty() =>
            {
                write!(f, "WatchResponse ({} events)", watch.events.len())
            }
            Self::Reply { result: Ok(response), .. } | Self::StreamItem { response, .. } => {
                write!(f, "{}Response", response.name())
            }
            Self::Reply { result: Err(status), .. } => write!(f, "error: {status}"),
            Self::StreamEnd { status, .. } if status.message.is_empty() => f.write_str("end of stream"),
            Self::StreamEnd { status, .. } => write!(f, "end: {status}"),
            Self::Dial { .. } | Self::Rejected { .. } => f.write_str("connect"),
            Self::Accepted { .. } => f.write_str("connected"),
        }
    }
}
