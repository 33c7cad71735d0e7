//! Retries failed calls (etcd: client/v3/retry.go, client/v3/retry_interceptor.go).

use etcd::rpc::{Code, Request, Status, errors};

use super::error::is_etcd_error;

/// The maximum number of attempts.
pub const MAX_ATTEMPTS: u32 = 100;

/// The delay after each quorum of endpoints was tried, in microseconds.
pub const BACKOFF: u64 = 25_000;

/// Whether a request may be sent twice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Policy {
    /// Reads, and changes that have the same effect when repeated.
    Repeatable,
    /// Changes that must not be repeated.
    Once,
}

/// The upstream policy for each request.
pub fn policy(request: &Request) -> Policy {
    match request {
        Request::Range(_)
        | Request::LeaseGrant(_)
        | Request::LeaseRevoke(_)
        | Request::LeaseTimeToLive(_)
        | Request::LeaseLeases(_)
        | Request::LeaseKeepAlive(_)
        | Request::MemberList(_)
        | Request::Alarm(_)
        | Request::Status(_)
        | Request::Hash(_)
        | Request::HashKv(_)
        | Request::Snapshot(_)
        | Request::MoveLeader(_)
        | Request::UserList(_)
        | Request::UserGet(_)
        | Request::RoleList(_)
        | Request::RoleGet(_) => Policy::Repeatable,
        _ => Policy::Once,
    }
}

/// Whether a call with this status can be retried on one of `endpoints` endpoints.
pub fn is_safe(policy: Policy, status: &Status, endpoints: usize) -> bool {
    if status.message == errors::not_supported_for_learner().message && endpoints > 1 {
        return true;
    }
    match policy {
        Policy::Repeatable => status.code == Code::Unavailable,
        // Upstream only retries a change if there was no connection. Here, such calls wait in the balancer.
        Policy::Once => false,
    }
}

/// Whether a new token is needed for the next attempt.
pub fn wants_new_token(status: &Status, have_credentials: bool) -> bool {
    let is = |error: Status| is_etcd_error(status) && status.message == error.message;
    if is(errors::user_empty()) {
        return have_credentials;
    }
    is(errors::invalid_auth_token()) || is(errors::auth_old_revision())
}

/// Whether the server's own deadline has passed or it canceled the call, so that the client can retry.
pub fn is_context_error(status: &Status) -> bool {
    matches!(status.code, Code::DeadlineExceeded | Code::Canceled)
}
