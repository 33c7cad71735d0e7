//! The state of a request in progress.

use std::sync::Arc;

use sim::{Cause, Micros, NodeId, Random, Time};

use crate::change::ChangeResponse;
use crate::conversion::Conversions;
use crate::progress::Progress;
use crate::webhook::Webhook;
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
    pub(super) progress: Progress,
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
            progress: Progress::default(),
        }
    }

    /// Whether one of your commands has sent it. Only such requests are recorded in detail.
    pub(super) fn is_from_command(&self) -> bool {
        matches!(self.caller, Caller::Http { .. }) && self.cause.root != 0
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

/// The phase of the reinvocations, between the mutating and the validating webhooks.
pub(super) const REINVOCATION: usize = 1;

/// The progress of a request through the webhooks.
#[derive(Clone, Debug, Default)]
pub(crate) struct WebhookState {
    /// The phase, and the webhook that was called last there.
    pub(super) phase: usize,
    pub(super) last: Option<String>,
    /// The object that this webhook reviewed.
    pub(super) reviewed: Option<Object>,
    /// The webhooks that request reinvocation (`reinvocationPolicy`), and those that will be called again.
    reinvocable: Vec<String>,
    pub(super) to_reinvoke: Vec<String>,
    /// Whether a webhook has changed the object.
    pub(crate) has_changed: bool,
}

impl WebhookState {
    /// Records the call of a webhook.
    pub(super) fn record_call(&mut self, webhook: &Webhook) {
        self.last = Some(webhook.id.clone());
        if self.phase < REINVOCATION && webhook.hook["reinvocationPolicy"] == "IfNeeded" {
            self.reinvocable.push(webhook.id.clone());
        }
    }

    /// Records that the last webhook has changed the object, so that earlier ones are called again if they request it.
    pub(super) fn record_change(&mut self) {
        self.has_changed = true;
        if self.phase < REINVOCATION {
            self.to_reinvoke = self.reinvocable.iter().filter(|id| Some(*id) != self.last.as_ref()).cloned().collect();
        }
    }
}

/// Whether a request is for a log.
pub(super) fn is_log(request: &Request) -> bool {
    request.resource == "pods" && request.subresource == "log"
}

/// Whether a request opens a stream to a container.
pub(super) fn is_exec(request: &Request) -> bool {
    request.resource == "pods" && matches!(request.subresource.as_ref(), "exec" | "attach" | "portforward")
}
