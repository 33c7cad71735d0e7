//! The Lease service.

use serde::{Deserialize, Serialize};

use super::ResponseHeader;
use crate::Bytes;

/// Grants a lease.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeaseGrantRequest {
    /// The requested time to live in seconds.
    #[serde(rename = "TTL")]
    pub ttl: i64,
    /// The requested id; 0 lets the server choose.
    #[serde(rename = "ID")]
    pub id: i64,
}

/// The response to [`LeaseGrantRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeaseGrantResponse {
    /// The response header.
    pub header: ResponseHeader,
    /// The lease.
    #[serde(rename = "ID")]
    pub id: i64,
    /// The granted time to live in seconds: never shorter than an election.
    #[serde(rename = "TTL")]
    pub ttl: i64,
    /// Unused; errors are returned as a status.
    pub error: String,
}

/// Revokes a lease and deletes its keys.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeaseRevokeRequest {
    /// The lease.
    #[serde(rename = "ID")]
    pub id: i64,
}

/// The response to [`LeaseRevokeRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeaseRevokeResponse {
    /// The response header.
    pub header: ResponseHeader,
}

/// The remaining time of a lease, sent from the leader to the followers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeaseCheckpoint {
    /// The lease.
    #[serde(rename = "ID")]
    pub id: i64,
    /// The remaining seconds.
    #[serde(rename = "remaining_TTL")]
    pub remaining_ttl: i64,
}

/// Publishes the remaining time of long leases, so that a new leader does not restart them with their full time.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeaseCheckpointRequest {
    /// The checkpoints, one for each lease.
    pub checkpoints: Vec<LeaseCheckpoint>,
}

/// Renews a lease.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeaseKeepAliveRequest {
    /// The lease.
    #[serde(rename = "ID")]
    pub id: i64,
}

/// The response to [`LeaseKeepAliveRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeaseKeepAliveResponse {
    /// The response header.
    pub header: ResponseHeader,
    /// The lease.
    #[serde(rename = "ID")]
    pub id: i64,
    /// Seconds until it expires; 0 if it no longer exists.
    #[serde(rename = "TTL")]
    pub ttl: i64,
}

/// Requests the remaining time of a lease.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeaseTimeToLiveRequest {
    /// The lease.
    #[serde(rename = "ID")]
    pub id: i64,
    /// Whether to return its keys.
    pub keys: bool,
}

/// The response to [`LeaseTimeToLiveRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeaseTimeToLiveResponse {
    /// The response header.
    pub header: ResponseHeader,
    /// The lease.
    #[serde(rename = "ID")]
    pub id: i64,
    /// The remaining seconds; -1 if the lease does not exist.
    #[serde(rename = "TTL")]
    pub ttl: i64,
    /// The granted time to live in seconds.
    #[serde(rename = "grantedTTL")]
    pub granted_ttl: i64,
    /// The attached keys, if requested.
    pub keys: Vec<Bytes>,
}

/// Lists the leases.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeaseLeasesRequest {}

/// An entry in the list of leases.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeaseStatus {
    /// The lease.
    #[serde(rename = "ID")]
    pub id: i64,
}

/// The response to [`LeaseLeasesRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeaseLeasesResponse {
    /// The response header.
    pub header: ResponseHeader,
    /// The leases, earliest expiry first.
    pub leases: Vec<LeaseStatus>,
}
