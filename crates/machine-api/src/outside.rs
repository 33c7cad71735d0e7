//! What real clients on your own computer send to a world. Sessions store these messages, so new variants go at the
//! end, here and in the types that they contain.

use crate::Message;
use etcd::rpc::{Response, Status};
use serde::{Deserialize, Serialize};
use sim::NodeId;

/// A message from outside. In the world, it comes from the learner's machine.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Outside {
    /// A message of a client, with an id from [`Outside::FIRST_ID`] on.
    Client { to: NodeId, message: Message },
    /// The response of a webhook to the call of an API server, or why there is none.
    Webhook { to: NodeId, id: u64, result: Result<Response, Status> },
}

impl Outside {
    /// The lowest id of a call from outside. The machine's own calls never reach it.
    pub const FIRST_ID: u64 = 1 << 62;
    /// The header of a call to a webhook that contains its `caBundle`.
    pub const CA_BUNDLE: &str = "x-ca-bundle";
}
