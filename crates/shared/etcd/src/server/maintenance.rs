//! The Maintenance service: status, hashes, and leadership transfer (etcd: server/etcdserver/api/v3rpc/maintenance.go).

use etcd_api::{Feature, Series};
use sim::Time;

use super::Effects;
use super::members::MemberId;
use super::process::Process;
use super::proposals::Caller;
use super::say::minor;
use crate::apply::Op;
use crate::auth::AuthInfo;
use crate::rpc::*;

/// A client that waits for a leadership transfer.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Transfer {
    caller: Caller,
    to: MemberId,
    since: Time,
    /// When to check next: once per heartbeat interval.
    look_at: Time,
}

impl Process {
    pub(crate) fn status(&self) -> StatusResponse {
        let basic = self.raft.basic_status();
        let mut problems = Vec::new();
        if self.lead() == 0 {
            problems.push(errors::no_leader().message);
        }
        for alarm in self.machine.alarms().list(AlarmType::None) {
            problems.push(alarm.text(Series::new(&self.config.version)));
        }
        let has_storage = self.config.has(Feature::StorageVersion);
        let downgrade = self.members.version.clone().filter(|_| has_storage && self.members.is_downgrading);
        let status = StatusResponse {
            storage_version: if has_storage { self.members.version.clone().unwrap_or_default() } else { String::new() },
            db_size_quota: if has_storage { self.config.quota() } else { 0 },
            downgrade_target: downgrade.unwrap_or_default(),
            version: self.config.version.clone(),
            db_size: self.machine.store.db_size(),
            leader: self.lead(),
            raft_index: basic.hard_state.commit,
            raft_term: basic.hard_state.term,
            ..StatusResponse::default()
        };
        if !self.config.has(Feature::StatusDetails) {
            return status;
        }

        StatusResponse {
            raft_applied_index: self.applied.index,
            errors: problems,
            db_size_in_use: self.machine.store.db_size_in_use(),
            is_learner: self.is_learner(),
            ..status
        }
    }

    pub(crate) fn hash_kv(&self, r: &HashKvRequest) -> Result<Response, Status> {
        let hash = self.machine.store.hash_kv(r.revision)?;
        let (compact_revision, revision) = (hash.compact_revision, hash.revision);
        let hash_revision = if self.config.has(Feature::HashRevision) { revision } else { 0 };
        let mut response = HashKvResponse { hash: hash.hash, compact_revision, hash_revision, ..Default::default() };
        response.header.revision = self.machine.store.revision();
        Ok(response.into())
    }

    /// The cluster version without a downgrade: `3.6.0`.
    fn own_version(&self) -> String {
        format!("{}.0", minor(&self.config.version))
    }

    /// Validates, enables or cancels a downgrade (etcd: server/etcdserver/version/downgrade.go). The cluster version
    /// changes immediately.
    pub(crate) fn downgrade(
        &mut self,
        caller: Caller,
        auth: AuthInfo,
        r: &DowngradeRequest,
        out: &mut Effects,
    ) -> Result<Option<Response>, Status> {
        let known = self.members.version.clone().ok_or_else(errors::cluster_version_unavailable)?;
        let is_on = self.members.is_downgrading;
        let target = match r.action {
            DowngradeAction::Cancel => self.own_version(),
            _ => {
                let numbers: Option<Vec<u32>> = r.version.split('.').map(|number| number.parse().ok()).collect();
                let Some([major, lower] | [major, lower, _]) = numbers.as_deref() else {
                    return Err(errors::wrong_downgrade_version_format());
                };
                if minor(&known) != format!("{major}.{}", u64::from(*lower) + 1) {
                    return Err(errors::invalid_downgrade_target_version());
                }
                if is_on {
                    return Err(errors::downgrade_in_process());
                }
                format!("{major}.{lower}.0")
            }
        };
        // Canceling without a downgrade is not an error.
        if r.action == DowngradeAction::Validate || !is_on && r.action == DowngradeAction::Cancel {
            return Ok(Some(DowngradeResponse { version: minor(&known).to_owned(), ..Default::default() }.into()));
        }
        self.propose(caller, auth, Op::ClusterVersionSet { version: target }, out);
        Ok(None)
    }

    /// Transfers the leadership to another member. The response waits until this member follows the new leader, which
    /// is checked once per heartbeat interval.
    pub(crate) fn move_leader(
        &mut self,
        caller: Caller,
        r: &MoveLeaderRequest,
        _out: &mut Effects,
    ) -> Result<Option<Response>, Status> {
        if !self.is_leader() {
            return Err(errors::not_leader());
        }
        if self.members.get(r.target_id).is_none_or(|member| member.is_learner) {
            return Err(errors::bad_leader_transferee());
        }
        if r.target_id == self.me() {
            return Ok(Some(MoveLeaderResponse::default().into()));
        }
        if let Err(error) = self.raft.transfer_leader(r.target_id) {
            return Err(Status::new(Code::Internal, error.to_string()));
        }
        self.transfers.push(Transfer {
            caller,
            to: r.target_id,
            since: self.now,
            look_at: self.now + self.config.heartbeat,
        });
        Ok(None)
    }

    pub(crate) fn check_transfers(&mut self, out: &mut Effects) {
        if self.transfers.is_empty() {
            return;
        }
        let (lead, now, timeout) = (self.lead(), self.now, self.config.request_timeout());
        for mut transfer in core::mem::take(&mut self.transfers) {
            if now >= transfer.look_at && lead == transfer.to {
                self.answer(&transfer.caller, Ok(MoveLeaderResponse::default().into()), out);
            } else if now - transfer.since >= timeout {
                let status =
                    Status::new(Code::Unavailable, "etcdserver: request timed out, leader transfer took too long");
                self.answer(&transfer.caller, Err(status), out);
            } else {
                if now >= transfer.look_at {
                    transfer.look_at = now + self.config.heartbeat;
                }
                self.transfers.push(transfer);
            }
        }
    }
}
