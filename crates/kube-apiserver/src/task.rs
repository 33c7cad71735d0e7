//! The state of a request in progress.

use std::sync::Arc;

use sim::{Cause, Micros, NodeId, Random, Time};

use crate::admission::WebhookState;
use crate::conversion::Conversions;
use crate::write::Paths;
use kube_api::{Object, Request};

/// The maximum duration of a request (`--request-timeout`).
pub(super) const REQUEST_TIMEOUT: Micros = Micros::secs(60);

/// The recipient of the response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Caller {
    /// The server itself, for the objects that it creates at startup.
    Inside,
    /// A task with several parts.
    Part { of: u64 },
    /// A component of the cluster.
    Component { node: NodeId, id: u64 },
    /// An HTTP client.
    Http { node: NodeId, id: u64 },
}

impl Caller {
    pub(super) fn address(self) -> Option<(NodeId, u64)> {
        match self {
            Self::Inside | Self::Part { .. } => None,
            Self::Component { node, id } | Self::Http { node, id } => Some((node, id)),
        }
    }
}

/// A request in progress.
#[derive(Clone, Debug)]
pub(super) struct Task {
    pub(super) caller: Caller,
    pub(super) request: Arc<Request>,
    pub(super) cause: Cause,
    /// The deadline.
    pub(super) deadline: Time,
    /// Whether the cache is at least as new as the request, so that a rejection is final.
    pub(super) fresh: bool,
    /// The number of conflicts with other writes.
    pub(super) conflicts: u32,
    /// The change that was sent to etcd.
    pub(super) pending: Option<Pending>,
    /// The number of unfinished parts, and the response after the last one.
    pub(super) parts: Option<(usize, Object)>,
    /// The webhooks that were called for the request.
    pub(super) webhooks: WebhookState,
    /// What a conversion webhook has converted for it.
    pub(super) conversions: Conversions,
    /// Whether it continues a watch whose response has already begun.
    pub(super) is_resumed: bool,
    /// Whether an update or apply creates its object.
    pub(super) creates: bool,
    /// Warnings for the client.
    pub(super) warnings: Vec<String>,
    /// The state of the random number generator for the created object, and its generated name ([`sim::Out::make_up`]).
    /// They are the same for every attempt.
    pub(super) made_up: Option<(Random, Option<String>)>,
}

impl Task {
    /// A request that has just arrived.
    pub(super) fn new(caller: Caller, request: Arc<Request>, cause: Cause, now: Time) -> Self {
        Self {
            caller,
            request,
            cause,
            deadline: now + REQUEST_TIMEOUT,
            fresh: false,
            conflicts: 0,
            pending: None,
            parts: None,
            webhooks: WebhookState::default(),
            conversions: Conversions::default(),
            is_resumed: false,
            creates: false,
            warnings: Vec::new(),
            made_up: None,
        }
    }

    /// The time at which the request arrived.
    pub(super) fn received(&self) -> Time {
        Time(self.deadline.0.saturating_sub(REQUEST_TIMEOUT.0))
    }
}

/// A change that was sent to etcd.
#[derive(Clone, Debug)]
pub(super) struct Pending {
    pub(super) key: String,
    /// The response if it succeeds.
    pub(super) response: ChangeResponse,
}

/// The response to a successful change.
#[derive(Clone, Debug)]
pub(super) enum ChangeResponse {
    /// The object, with its new resource version.
    Stored,
    /// The object before its conversion to the storage version, with its new resource version; or its `Scale`.
    InVersion(Object, Option<Paths>),
    /// Another object, such as the `Status` of a deletion, or a `Scale`.
    Other(Object),
    /// The `Scale` of the stored object.
    Scale(Paths),
}
