//! The Watch service: a stream of requests in one direction and of events in the other.

use serde::{Deserialize, Serialize};

use super::{KeyValue, ResponseHeader};
use crate::Bytes;

/// The kind of change.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum EventType {
    /// The key was written.
    #[default]
    #[serde(rename = "PUT")]
    Put,
    /// The key was deleted, by a client or with its lease.
    #[serde(rename = "DELETE")]
    Delete,
}

/// A change of one key.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Event {
    /// The kind of change.
    pub r#type: EventType,
    /// The key after the change. For a deletion, only the key and `mod_revision`, the revision of the deletion, are
    /// set.
    pub kv: KeyValue,
    /// The key before the change, if requested and not compacted.
    pub prev_kv: Option<KeyValue>,
}

/// A request on a watch stream.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum WatchRequest {
    /// Create another watcher on this stream.
    #[serde(rename = "create_request")]
    Create(WatchCreateRequest),
    /// Cancel a watcher.
    #[serde(rename = "cancel_request")]
    Cancel(WatchCancelRequest),
    /// Request the progress of the stream's watchers.
    #[serde(rename = "progress_request")]
    Progress(WatchProgressRequest),
}

/// Events to exclude.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FilterType {
    /// Exclude writes.
    #[serde(rename = "NOPUT")]
    NoPut,
    /// Exclude deletions.
    #[serde(rename = "NODELETE")]
    NoDelete,
}

/// Creates a watcher.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct WatchCreateRequest {
    /// The first key.
    pub key: Bytes,
    /// The end of the range, as in [`super::RangeRequest::range_end`].
    pub range_end: Bytes,
    /// The first revision, inclusive; 0 for changes from now on.
    pub start_revision: i64,
    /// Send an empty response from time to time when there are no events.
    pub progress_notify: bool,
    /// Events to exclude.
    pub filters: Vec<FilterType>,
    /// Include the previous key-value pairs.
    pub prev_kv: bool,
    /// The watcher's id, chosen by the client; 0 lets the server choose.
    pub watch_id: i64,
    /// Allow the server to split large revisions into several responses.
    pub fragment: bool,
}

/// Cancels a watcher.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct WatchCancelRequest {
    /// The id of the watcher.
    pub watch_id: i64,
}

/// Requests the progress, which is reported once every watcher of the stream has caught up.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct WatchProgressRequest {}

/// A message to the client.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct WatchResponse {
    /// The response header. Its revision is the one up to which the watcher has received all events.
    pub header: ResponseHeader,
    /// The id of the watcher; -1 for the whole stream.
    pub watch_id: i64,
    /// Whether the watcher was created.
    pub created: bool,
    /// Whether the watcher was canceled.
    pub canceled: bool,
    /// If it was canceled because its start revision was compacted: the first revision still available.
    pub compact_revision: i64,
    /// Why it was canceled.
    pub cancel_reason: String,
    /// Whether more events of the same revision follow.
    pub fragment: bool,
    /// The events, sorted by revision.
    pub events: Vec<Event>,
}
