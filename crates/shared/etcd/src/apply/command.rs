//! The commands in the Raft log (etcd: api/etcdserverpb/raft_internal.proto).

use serde::{Deserialize, Serialize};

use crate::Bytes;
use crate::auth::AuthInfo;
use crate::rpc::*;
use crate::v2::{AuthChange, KeyRequest};

/// An entry of the log. It is encoded once, by the member that proposes it. All members share the encoding and the
/// values in it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Command {
    /// The id by which the proposing member finds the waiting client.
    pub id: u64,
    /// The user on whose behalf it was proposed.
    pub auth: AuthInfo,
    /// The operation.
    pub op: Op,
}

/// A write, or a read that has to be ordered with the writes.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Op {
    /// KV: write a key.
    Put(PutRequest),
    /// KV: delete a range.
    DeleteRange(DeleteRangeRequest),
    /// KV: run a transaction. Read-only transactions need not go through the log.
    Txn(TxnRequest),
    /// KV: compact history.
    Compact(CompactionRequest),
    /// Lease: grant one. The client or the proposing member has chosen the id.
    LeaseGrant(LeaseGrantRequest),
    /// Lease: revoke one.
    LeaseRevoke(LeaseRevokeRequest),
    /// Lease: publish the remaining time of some leases.
    LeaseCheckpoint(LeaseCheckpointRequest),
    /// Maintenance: list, raise or disarm alarms.
    Alarm(AlarmRequest),
    /// Auth: log in. The password has already been checked.
    Authenticate {
        /// The user.
        name: String,
        /// The random letters with which the token begins.
        simple_token: String,
    },
    /// Auth: enable authentication.
    AuthEnable(AuthEnableRequest),
    /// Auth: disable authentication.
    AuthDisable(AuthDisableRequest),
    /// Auth: return whether authentication is enabled.
    AuthStatus(AuthStatusRequest),
    /// Auth: add a user. The password is already hashed.
    UserAdd(AuthUserAddRequest),
    /// Auth: return a user's roles.
    UserGet(AuthUserGetRequest),
    /// Auth: list the users.
    UserList(AuthUserListRequest),
    /// Auth: delete a user.
    UserDelete(AuthUserDeleteRequest),
    /// Auth: change a password. The new one is already hashed.
    UserChangePassword(AuthUserChangePasswordRequest),
    /// Auth: grant a role to a user.
    UserGrantRole(AuthUserGrantRoleRequest),
    /// Auth: revoke a role from a user.
    UserRevokeRole(AuthUserRevokeRoleRequest),
    /// Auth: add a role.
    RoleAdd(AuthRoleAddRequest),
    /// Auth: return a role's permissions.
    RoleGet(AuthRoleGetRequest),
    /// Auth: list the roles.
    RoleList(AuthRoleListRequest),
    /// Auth: delete a role.
    RoleDelete(AuthRoleDeleteRequest),
    /// Auth: grant a permission to a role.
    RoleGrantPermission(AuthRoleGrantPermissionRequest),
    /// Auth: revoke a permission from a role.
    RoleRevokePermission(AuthRoleRevokePermissionRequest),
    /// The leader sets the cluster version, which all members support. No client waits for it.
    ClusterVersionSet {
        /// For example `3.5.0`.
        version: String,
    },
    /// A member that has started publishes its name and client URLs. The server manages the membership; here, the entry
    /// only has its place in the log.
    MemberAttributes {
        /// The member.
        member_id: u64,
        /// Its name.
        name: String,
        /// The URLs for clients.
        client_urls: Vec<String>,
    },
    /// A downgrade is enabled or disabled.
    DowngradeInfoSet {
        /// Whether it is enabled.
        enabled: bool,
        /// The target version.
        version: String,
    },
    /// Version 2: a write, or a read that has to be ordered with the writes.
    V2(KeyRequest),
    /// Version 2: a change of users or roles.
    V2Auth(AuthChange),
}

impl Op {
    /// The operation for a request that goes through the log. `None` for other requests, and for `Authenticate`, which
    /// needs a token first.
    pub fn from_request(request: Request) -> Option<Op> {
        Some(match request {
            Request::Put(r) => Op::Put(r),
            Request::DeleteRange(r) => Op::DeleteRange(r),
            Request::Txn(r) => Op::Txn(r),
            Request::Compact(r) => Op::Compact(r),
            Request::LeaseGrant(r) => Op::LeaseGrant(r),
            Request::LeaseRevoke(r) => Op::LeaseRevoke(r),
            Request::Alarm(r) => Op::Alarm(r),
            Request::AuthEnable(r) => Op::AuthEnable(r),
            Request::AuthDisable(r) => Op::AuthDisable(r),
            Request::AuthStatus(r) => Op::AuthStatus(r),
            Request::UserAdd(r) => Op::UserAdd(r),
            Request::UserGet(r) => Op::UserGet(r),
            Request::UserList(r) => Op::UserList(r),
            Request::UserDelete(r) => Op::UserDelete(r),
            Request::UserChangePassword(r) => Op::UserChangePassword(r),
            Request::UserGrantRole(r) => Op::UserGrantRole(r),
            Request::UserRevokeRole(r) => Op::UserRevokeRole(r),
            Request::RoleAdd(r) => Op::RoleAdd(r),
            Request::RoleGet(r) => Op::RoleGet(r),
            Request::RoleList(r) => Op::RoleList(r),
            Request::RoleDelete(r) => Op::RoleDelete(r),
            Request::RoleGrantPermission(r) => Op::RoleGrantPermission(r),
            Request::RoleRevokePermission(r) => Op::RoleRevokePermission(r),
            _ => return None,
        })
    }

    /// The kind of operation, as shown in the trace.
    pub fn name(&self) -> &'static str {
        match self {
            Op::Put(_) => "Put",
            Op::DeleteRange(_) => "DeleteRange",
            Op::Txn(_) => "Txn",
            Op::Compact(_) => "Compact",
            Op::LeaseGrant(_) => "LeaseGrant",
            Op::LeaseRevoke(_) => "LeaseRevoke",
            Op::LeaseCheckpoint(_) => "LeaseCheckpoint",
            Op::Alarm(_) => "Alarm",
            Op::Authenticate { .. } => "Authenticate",
            Op::AuthEnable(_) => "AuthEnable",
            Op::AuthDisable(_) => "AuthDisable",
            Op::AuthStatus(_) => "AuthStatus",
            Op::UserAdd(_) => "UserAdd",
            Op::UserGet(_) => "UserGet",
            Op::UserList(_) => "UserList",
            Op::UserDelete(_) => "UserDelete",
            Op::UserChangePassword(_) => "UserChangePassword",
            Op::UserGrantRole(_) => "UserGrantRole",
            Op::UserRevokeRole(_) => "UserRevokeRole",
            Op::RoleAdd(_) => "RoleAdd",
            Op::RoleGet(_) => "RoleGet",
            Op::RoleList(_) => "RoleList",
            Op::RoleDelete(_) => "RoleDelete",
            Op::RoleGrantPermission(_) => "RoleGrantPermission",
            Op::RoleRevokePermission(_) => "RoleRevokePermission",
            Op::ClusterVersionSet { .. } => "ClusterVersionSet",
            Op::MemberAttributes { .. } => "MemberAttributes",
            Op::DowngradeInfoSet { .. } => "DowngradeInfoSet",
            Op::V2(r) => r.method.name(),
            Op::V2Auth(_) => "V2Auth",
        }
    }
}

impl Command {
    /// Encodes the command.
    pub fn encode(&self) -> Vec<u8> {
        // Encoding to memory cannot fail: every type here has a known shape.
        postcard::to_vec(self).unwrap_or_default()
    }

    /// Encodes the command to shared bytes, with `buffer` as a reusable scratch buffer.
    pub(crate) fn encode_by(&self, buffer: &mut Vec<u8>) -> raft::Bytes {
        /// Enough for most commands; a larger buffer is not kept.
        const KEPT: usize = 64 << 10;
        postcard::to_extend(self, buffer).unwrap_or_default();
        let bytes = buffer.as_slice().into();
        buffer.clear();
        buffer.shrink_to(KEPT);
        bytes
    }

    /// Decodes a command; `None` if the bytes are invalid.
    pub fn decode(bytes: &[u8]) -> Option<Command> {
        postcard::from_bytes(bytes).ok()
    }

    /// Decodes a command from an entry's data. Large values share the entry's memory, and so are shared between the
    /// members.
    pub fn decode_shared(data: &raft::Bytes) -> Option<Command> {
        Bytes::sharing(data, Command::decode)
    }

    /// The size on the wire and on disk in bytes, computed without encoding.
    pub fn size(&self) -> u64 {
        let counted = postcard::serialize_with_flavor(self, postcard::ser_flavors::Size::default());
        counted.map_or(0, |n| n as u64)
    }
}
