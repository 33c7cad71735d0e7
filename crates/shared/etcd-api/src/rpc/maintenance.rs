//! The Maintenance service.

use serde::{Deserialize, Serialize};

use super::ResponseHeader;
use crate::Bytes;

/// The kinds of alarms.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum AlarmType {
    /// No alarm; in a request, any.
    #[default]
    #[serde(rename = "NONE")]
    None = 0,
    /// The database has reached its quota: only reads and deletions are allowed.
    #[serde(rename = "NOSPACE")]
    NoSpace = 1,
    /// The data of the members differs.
    #[serde(rename = "CORRUPT")]
    Corrupt = 2,
}

impl AlarmType {
    /// The name in the proto, as printed.
    pub fn name(self) -> &'static str {
        match self {
            AlarmType::None => "NONE",
            AlarmType::NoSpace => "NOSPACE",
            AlarmType::Corrupt => "CORRUPT",
        }
    }
}

/// An action on alarms.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum AlarmAction {
    /// List them.
    #[default]
    #[serde(rename = "GET")]
    Get,
    /// Raise an alarm.
    #[serde(rename = "ACTIVATE")]
    Activate,
    /// Disarm an alarm.
    #[serde(rename = "DEACTIVATE")]
    Deactivate,
}

/// Lists, raises or disarms alarms.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AlarmRequest {
    /// The action.
    pub action: AlarmAction,
    /// The member with the alarm; 0 for all members when listing.
    #[serde(rename = "memberID")]
    pub member_id: u64,
    /// The kind of alarm.
    pub alarm: AlarmType,
}

/// A raised alarm.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct AlarmMember {
    /// The member.
    #[serde(rename = "memberID")]
    pub member_id: u64,
    /// The kind of alarm.
    pub alarm: AlarmType,
}

/// The response to [`AlarmRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AlarmResponse {
    /// The response header.
    pub header: ResponseHeader,
    /// The listed, raised or disarmed alarms.
    pub alarms: Vec<AlarmMember>,
}

/// Requests a member's status.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StatusRequest {}

/// A member's status.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StatusResponse {
    /// The response header.
    pub header: ResponseHeader,
    /// The version of the server.
    pub version: String,
    /// The size of the database file in bytes.
    #[serde(rename = "dbSize")]
    pub db_size: i64,
    /// The id of the leader it knows; 0 for none.
    pub leader: u64,
    /// The last index it knows to be committed.
    #[serde(rename = "raftIndex")]
    pub raft_index: u64,
    /// Its term.
    #[serde(rename = "raftTerm")]
    pub raft_term: u64,
    /// The last applied index.
    #[serde(rename = "raftAppliedIndex")]
    pub raft_applied_index: u64,
    /// Problems: no leader, or alarms.
    pub errors: Vec<String>,
    /// The used bytes of the database; the rest is free pages.
    #[serde(rename = "dbSizeInUse")]
    pub db_size_in_use: i64,
    /// Whether it is a learner.
    #[serde(rename = "isLearner")]
    pub is_learner: bool,
    /// The version of the database's layout. Release 3.5 does not set this and the following fields.
    #[serde(rename = "storageVersion", default)]
    pub storage_version: String,
    /// The size of the database at which writes are refused, in bytes.
    #[serde(rename = "dbSizeQuota", default)]
    pub db_size_quota: i64,
    /// The target version of the current downgrade; empty without one.
    #[serde(default)]
    pub downgrade_target: String,
}

/// Frees the unused pages of the database file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DefragmentRequest {}

/// The response to [`DefragmentRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DefragmentResponse {
    /// The response header.
    pub header: ResponseHeader,
}

/// Requests the hash of the whole database.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HashRequest {}

/// The response to [`HashRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HashResponse {
    /// The response header.
    pub header: ResponseHeader,
    /// The hash.
    pub hash: u32,
}

/// Requests the hash of the key-value store.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HashKvRequest {
    /// The last revision to hash; 0 for the current one.
    pub revision: i64,
}

/// The response to [`HashKvRequest`]. The hash is equal on members with the same content.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HashKvResponse {
    /// The response header.
    pub header: ResponseHeader,
    /// The hash.
    pub hash: u32,
    /// The revision at which the hashed history begins.
    pub compact_revision: i64,
    /// The revision at which it ends; not set by release 3.5.
    #[serde(default)]
    pub hash_revision: i64,
}

/// Requests the whole database.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SnapshotRequest {}

/// A part of the database.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SnapshotResponse {
    /// The response header.
    pub header: ResponseHeader,
    /// The number of bytes after this part.
    pub remaining_bytes: u64,
    /// The data.
    pub blob: Bytes,
}

/// Transfers the leadership.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MoveLeaderRequest {
    /// The new leader.
    #[serde(rename = "targetID")]
    pub target_id: u64,
}

/// The response to [`MoveLeaderRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MoveLeaderResponse {
    /// The response header.
    pub header: ResponseHeader,
}

/// An action on a downgrade.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum DowngradeAction {
    /// Check whether it is possible.
    #[default]
    #[serde(rename = "VALIDATE")]
    Validate,
    /// Enable it.
    #[serde(rename = "ENABLE")]
    Enable,
    /// Cancel it.
    #[serde(rename = "CANCEL")]
    Cancel,
}

/// Prepares the cluster for an older version.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DowngradeRequest {
    /// The action.
    pub action: DowngradeAction,
    /// The target version, `major.minor`.
    pub version: String,
}

/// The response to [`DowngradeRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DowngradeResponse {
    /// The response header.
    pub header: ResponseHeader,
    /// The current version of the cluster.
    pub version: String,
}

impl AlarmMember {
    /// The alarm on one line, as the Protobuf library of a release formats it.
    pub fn text(&self, series: crate::Series) -> String {
        let space = if series.has(crate::Feature::SpaceAfterAlarm) { " " } else { "" };
        format!("memberID:{} alarm:{}{space}", self.member_id, self.alarm.name())
    }
}
