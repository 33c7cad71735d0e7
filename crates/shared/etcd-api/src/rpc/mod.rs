//! etcd's API, version 3: requests, responses and errors with the names of `rpc.proto`, `kv.proto` and `auth.proto`
//! (etcd 3.5). All layers use these types: the console's client, the simulated wire, the server.
//!
//! There are two differences from the proto: a `oneof` is an enum, so tag and content cannot mismatch, and a header is
//! always present. Where the proto's field name is not in snake case, serde renames the field, so JSON output has the
//! real names.

mod auth;
mod cluster;
pub mod errors;
mod kv;
mod lease;
mod maintenance;
mod payload;
mod status;
mod watch;
mod wire;

pub use auth::*;
pub use cluster::*;
pub use kv::*;
pub use lease::*;
pub use maintenance::*;
pub use status::{Code, Status};
pub use watch::*;
pub use wire::request_size;

use serde::{Deserialize, Serialize};

/// The metadata in every response: which member answered, and at which revision.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ResponseHeader {
    /// The id of the cluster, a hash of its initial members.
    pub cluster_id: u64,
    /// The id of the member that answered.
    pub member_id: u64,
    /// The revision of the key-value store when the request was applied. 0 in a watch progress response means unknown.
    pub revision: i64,
    /// The Raft term when the request was applied.
    pub raft_term: u64,
}

macro_rules! methods {
    ($($(#[$doc:meta])* $name:ident($request:ident, $response:ident),)*) => {
        /// A request of a client, with a variant for each method of etcd's gRPC services.
        #[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
        pub enum Request {
            $($(#[$doc])* $name($request),)*
        }

        /// The response to a [`Request`], in the variant with the same name.
        #[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
        pub enum Response {
            $($(#[$doc])* $name($response),)*
        }

        impl Request {
            /// The number of methods.
            pub const METHODS: usize = [$(stringify!($name),)*].len();

            /// The method's name, as shown in the trace.
            pub fn name(&self) -> &'static str {
                match self { $(Request::$name(_) => stringify!($name),)* }
            }
        }

        impl Response {
            /// The method's name, as shown in the trace.
            pub fn name(&self) -> &'static str {
                match self { $(Response::$name(_) => stringify!($name),)* }
            }

            /// The response header.
            pub fn header(&self) -> &ResponseHeader {
                match self { $(Response::$name(r) => &r.header,)* }
            }

            /// The response header, for the server to fill in.
            pub fn header_mut(&mut self) -> &mut ResponseHeader {
                match self { $(Response::$name(r) => &mut r.header,)* }
            }
        }

        $(
            impl From<$request> for Request {
                fn from(r: $request) -> Self { Request::$name(r) }
            }
            impl From<$response> for Response {
                fn from(r: $response) -> Self { Response::$name(r) }
            }
        )*
    };
}

methods! {
    /// KV: read a range of keys.
    Range(RangeRequest, RangeResponse),
    /// KV: write a key.
    Put(PutRequest, PutResponse),
    /// KV: delete a range of keys.
    DeleteRange(DeleteRangeRequest, DeleteRangeResponse),
    /// KV: compare, then run one of two lists of operations in a single revision.
    Txn(TxnRequest, TxnResponse),
    /// KV: compact the history up to a revision.
    Compact(CompactionRequest, CompactionResponse),
    /// Watch: a stream for create, cancel and progress requests.
    Watch(WatchRequest, WatchResponse),
    /// Lease: grant one.
    LeaseGrant(LeaseGrantRequest, LeaseGrantResponse),
    /// Lease: revoke one and delete its keys.
    LeaseRevoke(LeaseRevokeRequest, LeaseRevokeResponse),
    /// Lease: renew one. A stream in which each message is one renewal.
    LeaseKeepAlive(LeaseKeepAliveRequest, LeaseKeepAliveResponse),
    /// Lease: return the remaining time of one.
    LeaseTimeToLive(LeaseTimeToLiveRequest, LeaseTimeToLiveResponse),
    /// Lease: list all.
    LeaseLeases(LeaseLeasesRequest, LeaseLeasesResponse),
    /// Cluster: add a member.
    MemberAdd(MemberAddRequest, MemberAddResponse),
    /// Cluster: remove a member.
    MemberRemove(MemberRemoveRequest, MemberRemoveResponse),
    /// Cluster: change a member's peer URLs.
    MemberUpdate(MemberUpdateRequest, MemberUpdateResponse),
    /// Cluster: promote a learner to a voter.
    MemberPromote(MemberPromoteRequest, MemberPromoteResponse),
    /// Cluster: list the members.
    MemberList(MemberListRequest, MemberListResponse),
    /// Maintenance: list, raise or disarm alarms.
    Alarm(AlarmRequest, AlarmResponse),
    /// Maintenance: return a member's status.
    Status(StatusRequest, StatusResponse),
    /// Maintenance: free the unused pages of the database.
    Defragment(DefragmentRequest, DefragmentResponse),
    /// Maintenance: hash the whole database.
    Hash(HashRequest, HashResponse),
    /// Maintenance: hash the key-value store up to a revision.
    HashKv(HashKvRequest, HashKvResponse),
    /// Maintenance: return the whole database, as a stream of blobs.
    Snapshot(SnapshotRequest, SnapshotResponse),
    /// Maintenance: transfer the leadership.
    MoveLeader(MoveLeaderRequest, MoveLeaderResponse),
    /// Maintenance: validate, enable or cancel a downgrade.
    Downgrade(DowngradeRequest, DowngradeResponse),
    /// Auth: enable authentication.
    AuthEnable(AuthEnableRequest, AuthEnableResponse),
    /// Auth: disable authentication.
    AuthDisable(AuthDisableRequest, AuthDisableResponse),
    /// Auth: return whether authentication is enabled.
    AuthStatus(AuthStatusRequest, AuthStatusResponse),
    /// Auth: get a token for a name and password.
    Authenticate(AuthenticateRequest, AuthenticateResponse),
    /// Auth: add a user.
    UserAdd(AuthUserAddRequest, AuthUserAddResponse),
    /// Auth: return a user's roles.
    UserGet(AuthUserGetRequest, AuthUserGetResponse),
    /// Auth: list the users.
    UserList(AuthUserListRequest, AuthUserListResponse),
    /// Auth: delete a user.
    UserDelete(AuthUserDeleteRequest, AuthUserDeleteResponse),
    /// Auth: change a user's password.
    UserChangePassword(AuthUserChangePasswordRequest, AuthUserChangePasswordResponse),
    /// Auth: grant a role to a user.
    UserGrantRole(AuthUserGrantRoleRequest, AuthUserGrantRoleResponse),
    /// Auth: revoke a role from a user.
    UserRevokeRole(AuthUserRevokeRoleRequest, AuthUserRevokeRoleResponse),
    /// Auth: add a role.
    RoleAdd(AuthRoleAddRequest, AuthRoleAddResponse),
    /// Auth: return a role's permissions.
    RoleGet(AuthRoleGetRequest, AuthRoleGetResponse),
    /// Auth: list the roles.
    RoleList(AuthRoleListRequest, AuthRoleListResponse),
    /// Auth: delete a role.
    RoleDelete(AuthRoleDeleteRequest, AuthRoleDeleteResponse),
    /// Auth: grant a permission on a range of keys to a role.
    RoleGrantPermission(AuthRoleGrantPermissionRequest, AuthRoleGrantPermissionResponse),
    /// Auth: revoke a permission from a role.
    RoleRevokePermission(AuthRoleRevokePermissionRequest, AuthRoleRevokePermissionResponse),
}

/// The gRPC service of a method.
pub fn service_of(method: &str) -> &'static str {
    let starts_with = |starts: &[&str]| starts.iter().any(|start| method.starts_with(start));
    match method {
        "Range" | "Put" | "DeleteRange" | "Txn" | "Compact" => "KV",
        "Watch" => "Watch",
        _ if starts_with(&["Lease"]) => "Lease",
        _ if starts_with(&["Member"]) => "Cluster",
        _ if starts_with(&["Auth", "User", "Role"]) => "Auth",
        _ => "Maintenance",
    }
}
