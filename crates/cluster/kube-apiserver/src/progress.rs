//! How far a request has come. It is only a record, and decides nothing.

use json::Value;
use kube_api::{Reason, Status, Words};
use kube_runtime::decisions::field_changes;
use protocol::decisions::{ApiStage, FieldChange, Grant};

#[derive(Clone, Debug)]
pub(crate) struct Progress {
    pub(crate) stage: ApiStage,
    pub(crate) kind: Words,
    pub(crate) grant: Option<Grant>,
    pub(crate) mutations: Option<Vec<FieldChange>>,
    /// The revision at which etcd has stored it.
    pub(crate) revision: Option<i64>,
}

impl Default for Progress {
    /// A request that has not been processed yet waits for etcd's current revision.
    fn default() -> Self {
        Self { stage: ApiStage::Storage, kind: Words::default(), grant: None, mutations: None, revision: None }
    }
}

impl Progress {
    /// Adds what admission has changed. A request can pass it several times.
    pub(crate) fn record_mutation(&mut self, before: &Value, after: &Value) {
        let mutations = self.mutations.get_or_insert_default();
        for change in field_changes(before, after) {
            mutations.retain(|earlier| earlier.path != change.path);
            mutations.push(change);
        }
    }

    /// Assigns an error in computing a change to the stage in which a real server finds it. This one looks at its
    /// cache for what a real one learns from storage.
    pub(crate) fn record_error(&mut self, status: &Status) {
        self.stage = match (self.stage, status.reason) {
            (ApiStage::Mutation, _) => ApiStage::Mutation,
            (_, Reason::NotFound | Reason::AlreadyExists | Reason::Conflict) => ApiStage::Storage,
            (stage, Reason::BadRequest | Reason::UnsupportedMediaType | Reason::MethodNotAllowed) => stage,
            _ => ApiStage::Validation,
        };
    }
}
