//! Pending calls, and the conversion of each kind of response to HTTP.

use json::{Map, Value};

use super::health::{Probe, health_answer};
use super::{gateway, members};
use crate::rpc::{Response, Status};
use crate::v2::{Code, Error, refusal};
use net::HttpResponse;

/// The kind of response that an HTTP client is waiting for.
#[derive(Clone, Debug)]
pub(super) enum Pending {
    /// A key of version 2.
    Keys,
    /// Whether the member can serve; `reason` for releases since 3.5, which give a reason.
    Health { with_reason: bool },
    /// The same with details.
    Probe(Probe),
    /// A membership change of version 2.
    Members(members::Change),
    /// A call of version 3; `old` for the error format of release 3.4.
    Gateway { old: bool },
}

impl Pending {
    /// The response after an operation of version 2, which results in a page.
    pub(super) fn complete(self, page: HttpResponse) -> HttpResponse {
        if let Pending::Health { with_reason } = self { health_answer("", with_reason) } else { page }
    }

    pub(super) fn translate(self, result: Result<Response, Status>) -> HttpResponse {
        match self {
            Pending::Keys => match result {
                Ok(_) => raft_error("received response with no Event/Watcher"),
                Err(status) => raft_error(&status.message),
            },
            Pending::Health { with_reason } => match result {
                Ok(_) => health_answer("", with_reason),
                Err(status) if with_reason => health_answer(&format!("RANGE ERROR:{}", status.message), true),
                Err(status) => health_answer(&format!("QGET ERROR:{}", status.message), false),
            },
            Pending::Probe(probe) => probe.answer(result.err()),
            Pending::Members(change) => change.answer(result),
            Pending::Gateway { old } => gateway::answer(result, old),
        }
    }
}

/// Describes an error from the log in the words of version 2.
fn raft_error(cause: &str) -> HttpResponse {
    refusal(&Error { code: Code::RaftInternal, cause: cause.to_owned(), index: 0 })
}

/// A JSON object of these fields.
pub(super) fn object(fields: impl IntoIterator<Item = (&'static str, Value)>) -> Value {
    fields.into_iter().map(|(name, value)| (name.to_owned(), value)).collect::<Map>().into()
}
