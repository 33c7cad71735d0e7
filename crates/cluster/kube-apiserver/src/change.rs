//! A change of stored objects that a request makes, and the response to it.

use etcd::rpc::RequestOp;

use crate::scale::Paths;
use kube_api::Object;

/// A change of a key, together with related changes.
#[derive(Clone, Debug)]
pub(super) struct Change {
    pub(super) key: String,
    /// The current revision of the key; 0 if it does not exist.
    pub(super) revision: i64,
    /// The new value without a resource version; `None` deletes the key.
    pub(super) value: Option<Object>,
    pub(super) response: ChangeResponse,
    /// Other operations in the same transaction.
    pub(super) other_ops: Vec<RequestOp>,
    /// Other keys with their required revisions; 0 if they must not exist.
    pub(super) other_revisions: Vec<(String, i64)>,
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
