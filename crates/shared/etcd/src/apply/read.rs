//! Reads that a member answers from its own state, once it is current enough, and the permissions for them.

use etcd_api::Feature;

use super::{StateMachine, kv};
use crate::auth::{Access, AuthInfo};
use crate::rpc::*;

impl StateMachine {
    /// Reads a range.
    ///
    /// # Errors
    /// `permission_denied`, `user_empty`, `auth_old_revision`; `compacted`, `future_rev`.
    pub fn range(&self, info: &AuthInfo, r: &RangeRequest) -> Result<RangeResponse, Status> {
        self.auth.check_range(info, &r.key, &r.range_end)?;
        let mut response = self.store.range_request(r)?;
        if r.keys_only && r.sort_target != SortTarget::Value && self.series.has(Feature::KeysFromIndex) {
            response.kvs.iter_mut().for_each(|pair| pair.lease = 0);
        }
        Ok(response)
    }

    /// Runs a read-only transaction.
    ///
    /// # Errors
    /// Those of [`StateMachine::range`].
    pub fn txn_read_only(&self, info: &AuthInfo, r: &TxnRequest) -> Result<TxnResponse, Status> {
        self.auth.check_txn(info, &self.lessor, r)?;
        kv::run_read_only(&self.store, r)
    }

    /// The remaining time of a lease, as the leader knows it. A lease that does not exist has -1 seconds left (etcd:
    /// server/etcdserver/api/v3rpc/lease.go, `LeaseTimeToLive`).
    pub fn lease_time_to_live(&self, now: u64, r: &LeaseTimeToLiveRequest) -> LeaseTimeToLiveResponse {
        let none = || LeaseTimeToLiveResponse { id: r.id, ttl: -1, ..Default::default() };
        self.lessor.time_to_live(now, r.id, r.keys).unwrap_or_else(none)
    }

    /// Checks those permissions that are checked before a request is proposed or answered. Permissions for changes of
    /// keys and users are checked when the change is applied.
    ///
    /// # Errors
    /// `user_empty`, `user_not_found`, `permission_denied`.
    pub fn authorize(&self, info: &AuthInfo, request: &Request) -> Result<(), Status> {
        let auth = &self.auth;
        if !auth.is_enabled() {
            return Ok(());
        }
        match request {
            Request::Range(r) => auth.check_range(info, &r.key, &r.range_end),
            Request::Watch(WatchRequest::Create(r)) => auth.check_range(info, &r.key, &r.range_end),
            Request::MemberAdd(_) | Request::MemberRemove(_) | Request::MemberUpdate(_) | Request::MemberPromote(_) => {
                auth.check_admin(info)
            }
            Request::Defragment(_) | Request::Snapshot(_) | Request::Hash(_) | Request::HashKv(_) => {
                let checked = auth.check_admin(info);
                if self.series.has(Feature::MaintenanceErrorCodes) { checked } else { checked.map_err(unmapped) }
            }
            _ if !self.series.has(Feature::GuardedMaintenance) => Ok(()),
            Request::Status(_) if self.series.has(Feature::OpenStatus) => auth.check_known(info),
            Request::Compact(_) => auth.check_admin(info),
            Request::LeaseGrant(_) | Request::LeaseRevoke(_) | Request::MemberList(_) => auth.check_known(info),
            Request::LeaseKeepAlive(r) => {
                auth.check_known(info)?;
                auth.check_lease(info, &self.lessor, r.id, Access::Write)
            }
            Request::LeaseTimeToLive(r) => {
                auth.check_known(info)?;
                if r.keys { auth.check_lease(info, &self.lessor, r.id, Access::Read) } else { Ok(()) }
            }
            Request::LeaseLeases(_) => {
                auth.check_known(info)?;
                let mut leases = self.lessor.list().into_iter();
                leases.try_for_each(|l| auth.check_lease(info, &self.lessor, l.id, Access::Read))
            }
            Request::Alarm(r) if r.action == AlarmAction::Get => auth.check_known(info),
            Request::Alarm(_) | Request::Status(_) | Request::MoveLeader(_) | Request::Downgrade(_) => {
                auth.check_admin(info)
            }
            _ => Ok(()),
        }
    }
}

/// Some maintenance calls return the inner error to gRPC unchanged, so its code is `Unknown` and its text that of the
/// inner layer (etcd: server/etcdserver/api/v3rpc/maintenance.go, `isAuthenticated`).
fn unmapped(status: Status) -> Status {
    let text = if status == errors::user_not_found() {
        "auth: user not found".to_owned()
    } else {
        status.message.replacen("etcdserver: ", "auth: ", 1)
    };
    Status::new(Code::Unknown, text)
}
