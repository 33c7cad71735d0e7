//! What real clients on your own computer send to a world. Sessions store these messages, so their encoding is
//! defined here and does not follow the network's types. New variants of the types that they contain go at the end.

use crate::Message;
use etcd_api::rpc;
use net::{HttpResponse, Request, Status};
use serde::{Deserialize, Serialize};
use sim::NodeId;

/// A message from outside. In the world, it comes from the learner's machine.
#[derive(Clone, Debug, PartialEq)]
pub enum Outside {
    /// A message of a client, with an id from [`Outside::FIRST_ID`] on.
    Client { to: NodeId, message: Message },
    /// The response of a webhook to the call of an API server, or why there is none.
    Webhook { to: NodeId, id: u64, result: Result<HttpResponse, Status> },
}

impl Outside {
    /// The lowest id of a call from outside. The machine's own calls never reach it.
    pub const FIRST_ID: u64 = 1 << 62;
    /// The header of a call to a webhook that contains its `caBundle`.
    pub const CA_BUNDLE: &str = "x-ca-bundle";

    /// Encodes the message for a session; `None` for a DNS query, which no real client can send.
    pub fn encode(&self) -> Option<Vec<u8>> {
        let (head, request) = match self {
            Self::Webhook { to, id, result } => {
                (Head::Webhook { to: *to, id: *id, result: result.clone().map(|response| (HTTP, response)) }, None)
            }
            Self::Client { to, message } => {
                let (step, request) = match message.clone() {
                    Message::Call { id, token, request } => (Step::Call { id, token }, Some(request)),
                    Message::More { id, request } => (Step::More { id }, Some(request)),
                    Message::Cancel { id } => (Step::Cancel { id }, None),
                    Message::Dial { id } => (Step::Dial { id }, None),
                    Message::Reject { address, error } => (Step::Reject { address, error }, None),
                };
                (Head::Client { to: *to, step }, request)
            }
        };
        match request {
            None => protocol::encode(&head).ok(),
            Some(Request::Etcd(request)) => protocol::encode(&(head, request)).ok(),
            Some(Request::Http(request)) => protocol::encode(&(head, HTTP, request)).ok(),
            Some(Request::Dns { .. }) => None,
        }
    }

    /// Decodes a message of a session; `None` if it is damaged.
    pub fn decode(bytes: &[u8]) -> Option<Self> {
        let (head, rest) = postcard::take_from_bytes(bytes).ok()?;
        let (to, step) = match head {
            Head::Client { to, step } => (to, step),
            Head::Webhook { result: Ok((service, _)), .. } if service != HTTP => return None,
            Head::Webhook { to, id, result } => {
                return Some(Self::Webhook { to, id, result: result.map(|(_, response)| response) });
            }
        };
        let request = || match rest {
            [HTTP, request @ ..] => protocol::decode(request).ok().map(Request::Http),
            _ => protocol::decode(rest).ok().map(Request::Etcd),
        };
        let message = match step {
            Step::Call { id, token } => Message::Call { id, token, request: request()? },
            Step::More { id } => Message::More { id, request: request()? },
            Step::Cancel { id } => Message::Cancel { id },
            Step::Dial { id } => Message::Dial { id },
            Step::Reject { address, error } => Message::Reject { address, error },
        };
        Some(Self::Client { to, message })
    }
}

/// The first byte of a stored HTTP request or response. Lower numbers are the methods of etcd.
const HTTP: u8 = 41;
const _: () =
    assert!(rpc::Request::METHODS == HTTP as usize, "a new method needs a stored number other than that of HTTP");

/// A stored message up to its request.
#[derive(Serialize, Deserialize)]
enum Head {
    Client { to: NodeId, step: Step },
    Webhook { to: NodeId, id: u64, result: Result<(u8, HttpResponse), Status> },
}

/// A [`Message`] without its request.
#[derive(Serialize, Deserialize)]
enum Step {
    Call { id: u64, token: Option<String> },
    More { id: u64 },
    Cancel { id: u64 },
    Dial { id: u64 },
    Reject { address: String, error: String },
}
