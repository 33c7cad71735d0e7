//! The KV service: range, put, delete, transaction and compaction.

use serde::{Deserialize, Serialize};

use super::ResponseHeader;
use crate::Bytes;

/// A key with its value and history.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyValue {
    /// The key; never empty.
    pub key: Bytes,
    /// The revision at which the key was created; the last time, if it was deleted in between.
    pub create_revision: i64,
    /// The revision of the last change.
    pub mod_revision: i64,
    /// The number of changes since the creation: 1 for a new key. A deletion resets it.
    pub version: i64,
    /// The value.
    pub value: Bytes,
    /// The lease the key is attached to; 0 for none.
    pub lease: i64,
}

/// The order of the keys in a response.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum SortOrder {
    /// As stored: sorted by key.
    #[default]
    #[serde(rename = "NONE")]
    None,
    /// Lowest first.
    #[serde(rename = "ASCEND")]
    Ascend,
    /// Highest first.
    #[serde(rename = "DESCEND")]
    Descend,
}

/// The field by which a range is sorted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum SortTarget {
    /// The key.
    #[default]
    #[serde(rename = "KEY")]
    Key,
    /// The version.
    #[serde(rename = "VERSION")]
    Version,
    /// The revision of creation.
    #[serde(rename = "CREATE")]
    Create,
    /// The revision of the last change.
    #[serde(rename = "MOD")]
    Mod,
    /// The value.
    #[serde(rename = "VALUE")]
    Value,
}

/// Reads the keys of `[key, range_end)`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RangeRequest {
    /// The first key.
    pub key: Bytes,
    /// The end of the range, exclusive. Empty for `key` alone; a single zero byte for all keys from `key` on.
    pub range_end: Bytes,
    /// The most keys to return; 0 for no limit.
    pub limit: i64,
    /// The revision to read; 0 or less for the current one.
    pub revision: i64,
    /// The sort order.
    pub sort_order: SortOrder,
    /// The field to sort by.
    pub sort_target: SortTarget,
    /// Answer from the member's own state, which may lag, instead of first asking the leader for the current index.
    pub serializable: bool,
    /// Omit the values.
    pub keys_only: bool,
    /// Return only the count.
    pub count_only: bool,
    /// Return only keys last changed at or after this revision; 0 for no limit.
    pub min_mod_revision: i64,
    /// Return only keys last changed at or before this revision; 0 for no limit.
    pub max_mod_revision: i64,
    /// Return only keys created at or after this revision; 0 for no limit.
    pub min_create_revision: i64,
    /// Return only keys created at or before this revision; 0 for no limit.
    pub max_create_revision: i64,
}

/// The response to [`RangeRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RangeResponse {
    /// The response header.
    pub header: ResponseHeader,
    /// The keys; empty with `count_only`.
    pub kvs: Vec<KeyValue>,
    /// Whether the limit truncated the range.
    pub more: bool,
    /// The number of keys in the range, regardless of the limit and the revision filters.
    pub count: i64,
}

/// Writes a key.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PutRequest {
    /// The key.
    pub key: Bytes,
    /// The value.
    pub value: Bytes,
    /// The lease to attach the key to; 0 for none.
    pub lease: i64,
    /// Return the previous key-value pair.
    pub prev_kv: bool,
    /// Keep the current value; the key must exist.
    pub ignore_value: bool,
    /// Keep the current lease; the key must exist.
    pub ignore_lease: bool,
}

/// The response to [`PutRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PutResponse {
    /// The response header.
    pub header: ResponseHeader,
    /// The previous key-value pair, if requested.
    pub prev_kv: Option<KeyValue>,
}

/// Deletes the keys of `[key, range_end)`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeleteRangeRequest {
    /// The first key.
    pub key: Bytes,
    /// The end of the range, as in [`RangeRequest::range_end`].
    pub range_end: Bytes,
    /// Return the deleted key-value pairs.
    pub prev_kv: bool,
}

/// The response to [`DeleteRangeRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeleteRangeResponse {
    /// The response header.
    pub header: ResponseHeader,
    /// The number of deleted keys.
    pub deleted: i64,
    /// The deleted key-value pairs, if requested.
    pub prev_kvs: Vec<KeyValue>,
}

/// One operation of a transaction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum RequestOp {
    /// Read.
    #[serde(rename = "request_range")]
    Range(RangeRequest),
    /// Write.
    #[serde(rename = "request_put")]
    Put(PutRequest),
    /// Delete.
    #[serde(rename = "request_delete_range")]
    DeleteRange(DeleteRangeRequest),
    /// A nested transaction.
    #[serde(rename = "request_txn")]
    Txn(TxnRequest),
}

/// The response to a [`RequestOp`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ResponseOp {
    /// Read.
    #[serde(rename = "response_range")]
    Range(RangeResponse),
    /// Write.
    #[serde(rename = "response_put")]
    Put(PutResponse),
    /// Delete.
    #[serde(rename = "response_delete_range")]
    DeleteRange(DeleteRangeResponse),
    /// A nested transaction.
    #[serde(rename = "response_txn")]
    Txn(TxnResponse),
}

/// The relation between the stored and the given value that a compare requires.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum CompareResult {
    /// The stored value is equal to the given one.
    #[default]
    #[serde(rename = "EQUAL")]
    Equal,
    /// The stored value is greater.
    #[serde(rename = "GREATER")]
    Greater,
    /// The stored value is less.
    #[serde(rename = "LESS")]
    Less,
    /// The stored value is different.
    #[serde(rename = "NOT_EQUAL")]
    NotEqual,
}

/// The compared field with the given value: `target` and `target_union` of the proto in one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CompareTarget {
    /// The key's version; 0 for a key that does not exist.
    #[serde(rename = "version")]
    Version(i64),
    /// The revision at which it was created.
    #[serde(rename = "create_revision")]
    Create(i64),
    /// The revision of its last change.
    #[serde(rename = "mod_revision")]
    Mod(i64),
    /// Its value. For a key that does not exist, every comparison of values fails.
    #[serde(rename = "value")]
    Value(Bytes),
    /// Its lease.
    #[serde(rename = "lease")]
    Lease(i64),
}

impl Default for CompareTarget {
    fn default() -> Self {
        CompareTarget::Version(0)
    }
}

/// One condition of a transaction.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Compare {
    /// The relation.
    pub result: CompareResult,
    /// The compared field and value.
    pub target: CompareTarget,
    /// The first key.
    pub key: Bytes,
    /// The end of the range, as in [`RangeRequest::range_end`]. The condition must hold for every key in the range.
    pub range_end: Bytes,
}

/// Runs `success` if every compare holds, otherwise `failure`, in a single revision.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TxnRequest {
    /// The conditions, all of which must hold.
    pub compare: Vec<Compare>,
    /// The operations to run if they hold.
    pub success: Vec<RequestOp>,
    /// The operations to run otherwise.
    pub failure: Vec<RequestOp>,
}

/// The response to [`TxnRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TxnResponse {
    /// The response header.
    pub header: ResponseHeader,
    /// Whether all compares held.
    pub succeeded: bool,
    /// The responses, one for each operation that ran.
    pub responses: Vec<ResponseOp>,
}

/// Compacts the history up to a revision.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CompactionRequest {
    /// The revision. Superseded versions at or before it are removed.
    pub revision: i64,
    /// Respond only after the space has been freed.
    pub physical: bool,
}

/// The response to [`CompactionRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CompactionResponse {
    /// The response header.
    pub header: ResponseHeader,
}
