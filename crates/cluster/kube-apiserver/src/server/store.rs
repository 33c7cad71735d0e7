//! Sends changes to etcd, and keeps the lease with which events expire.

use etcd::rpc::{DeleteRangeRequest, LeaseGrantRequest, PutRequest, RequestOp};

use crate::backend::{Purpose, if_unchanged};
use crate::change::Change;
use crate::server::state::{Out, Server};
use crate::task::Pending;
use crate::write;
use kube_api::{Dry, Verb};

/// After how many heartbeats new events get a new lease.
pub(super) const HEARTBEATS_PER_LEASE: i64 = 30;

/// The most events with the same lease (`defaultLeaseMaxObjectCount`,
/// `staging/src/k8s.io/apiserver/pkg/storage/etcd3/lease_manager.go`).
const MAX_EVENTS_PER_LEASE: u32 = 1_000;

impl Server {
    /// Sends the transaction for a change, unless the request is a dry run.
    pub(super) fn store(&mut self, number: u64, change: Change, out: &mut Out) {
        if let Some(task) = self.tasks.get_mut(&number) {
            task.creates = change.revision == 0 && task.request.verb != Verb::Create;
        }
        if self.tasks.get(&number).is_some_and(|task| task.request.options.dry == Dry::All) {
            return self.finish(number, Ok(write::dry_run(change)), out);
        }
        let Change { key, revision, value, response, other_ops, other_revisions } = change;
        let mut ops = vec![match value {
            Some(value) => {
                let bytes = self.config.encryption.encrypt(&key, &kube_api::stored::write(&key, &value));
                let lease = if key.starts_with("/registry/events/") { self.lease_for_event(out) } else { 0 };
                let put = PutRequest { key: key.as_str().into(), value: bytes.clone(), lease, ..PutRequest::default() };
                self.cache.add_pending(&key, number, bytes, value);
                RequestOp::Put(put)
            }
            None => RequestOp::DeleteRange(DeleteRangeRequest { key: key.as_str().into(), ..Default::default() }),
        }];
        ops.extend(other_ops);
        if let Some(task) = self.tasks.get_mut(&number) {
            let txn = if_unchanged(&key, revision, &other_revisions, ops);
            task.pending = Some(Pending { key, response });
            self.backend.txn(number, txn, out);
        }
    }

    pub(super) fn request_events_lease(&mut self, out: &mut Out) {
        // The lease is shared by the events of the whole interval, so the first ones are kept slightly longer.
        let ttl = self.config.event_seconds + HEARTBEATS_PER_LEASE * 10;
        self.backend.send_request(Purpose::EventsLease, LeaseGrantRequest { ttl, id: 0 }.into(), out);
    }

    /// Returns the lease for another event. The old one is used until a new one has been granted.
    pub(super) fn lease_for_event(&mut self, out: &mut Out) -> i64 {
        self.identity.events += 1;
        if self.identity.events == MAX_EVENTS_PER_LEASE {
            self.request_events_lease(out);
        }
        self.identity.events_lease
    }

    /// Stores a lease for events that etcd has granted.
    pub(super) fn set_events_lease(&mut self, lease: i64) {
        (self.identity.events_lease, self.identity.events) = (lease, 0);
    }
}
