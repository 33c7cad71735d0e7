//! Encodes etcd's messages in the wire format, with the field numbers of rpc.proto, kv.proto and auth.proto.

use protowire::write::varint_len;
use protowire::{Encoder, ToWire};

use super::*;

impl ToWire for ResponseHeader {
    fn fields(&self, e: Encoder) -> Encoder {
        e.uint(1, self.cluster_id).uint(2, self.member_id).int(3, self.revision).uint(4, self.raft_term)
    }
}

/// The header, which is field 1 of every response; omitted if it was not set.
fn header(e: Encoder, header: &ResponseHeader) -> Encoder {
    e.optional(1, (*header != ResponseHeader::default()).then_some(header))
}

impl ToWire for KeyValue {
    fn fields(&self, e: Encoder) -> Encoder {
        e.bytes(1, &self.key)
            .int(2, self.create_revision)
            .int(3, self.mod_revision)
            .int(4, self.version)
            .bytes(5, &self.value)
            .int(6, self.lease)
    }
}

impl ToWire for PutRequest {
    fn fields(&self, e: Encoder) -> Encoder {
        e.bytes(1, &self.key)
            .bytes(2, &self.value)
            .int(3, self.lease)
            .flag(4, self.prev_kv)
            .flag(5, self.ignore_value)
            .flag(6, self.ignore_lease)
    }
}

impl ToWire for RangeResponse {
    fn fields(&self, e: Encoder) -> Encoder {
        header(e, &self.header).repeated(2, &self.kvs).flag(3, self.more).int(4, self.count)
    }
}

impl ToWire for PutResponse {
    fn fields(&self, e: Encoder) -> Encoder {
        header(e, &self.header).optional(2, self.prev_kv.as_ref())
    }
}

impl ToWire for DeleteRangeResponse {
    fn fields(&self, e: Encoder) -> Encoder {
        header(e, &self.header).int(2, self.deleted).repeated(3, &self.prev_kvs)
    }
}

impl ToWire for TxnResponse {
    fn fields(&self, e: Encoder) -> Encoder {
        header(e, &self.header).flag(2, self.succeeded).repeated(3, &self.responses)
    }
}

impl ToWire for ResponseOp {
    fn fields(&self, e: Encoder) -> Encoder {
        match self {
            ResponseOp::Range(r) => e.message(1, r),
            ResponseOp::Put(r) => e.message(2, r),
            ResponseOp::DeleteRange(r) => e.message(3, r),
            ResponseOp::Txn(r) => e.message(4, r),
        }
    }
}

impl ToWire for Event {
    fn fields(&self, e: Encoder) -> Encoder {
        e.int(1, i64::from(self.r#type == EventType::Delete)).message(2, &self.kv).optional(3, self.prev_kv.as_ref())
    }
}

impl ToWire for WatchResponse {
    /// Like etcdctl, omits the watcher's id and the reason of a cancellation.
    fn fields(&self, e: Encoder) -> Encoder {
        e.message(1, &self.header)
            .flag(3, self.created)
            .flag(4, self.canceled)
            .int(5, self.compact_revision)
            .repeated(11, &self.events)
    }
}

impl ToWire for Member {
    fn fields(&self, e: Encoder) -> Encoder {
        e.uint(1, self.id)
            .bytes(2, self.name.as_bytes())
            .texts(3, &self.peer_urls)
            .texts(4, &self.client_urls)
            .flag(5, self.is_learner)
    }
}

impl ToWire for MemberAddResponse {
    fn fields(&self, e: Encoder) -> Encoder {
        header(e, &self.header).message(2, &self.member).repeated(3, &self.members)
    }
}

macro_rules! members {
    ($($name:ident)*) => {
        $(impl ToWire for $name {
            fn fields(&self, e: Encoder) -> Encoder {
                header(e, &self.header).repeated(2, &self.members)
            }
        })*
    };
}

members!(MemberRemoveResponse MemberUpdateResponse MemberPromoteResponse MemberListResponse);

macro_rules! header_only {
    ($($name:ident)*) => {
        $(impl ToWire for $name {
            fn fields(&self, e: Encoder) -> Encoder {
                header(e, &self.header)
            }
        })*
    };
}

header_only!(
    CompactionResponse LeaseRevokeResponse DefragmentResponse AuthEnableResponse AuthDisableResponse
    MoveLeaderResponse AuthUserAddResponse AuthUserDeleteResponse AuthUserChangePasswordResponse
    AuthUserGrantRoleResponse AuthUserRevokeRoleResponse AuthRoleAddResponse AuthRoleDeleteResponse
    AuthRoleGrantPermissionResponse AuthRoleRevokePermissionResponse
);

impl ToWire for AlarmMember {
    fn fields(&self, e: Encoder) -> Encoder {
        e.uint(1, self.member_id).int(2, self.alarm as i64)
    }
}

impl ToWire for AlarmResponse {
    fn fields(&self, e: Encoder) -> Encoder {
        header(e, &self.header).repeated(2, &self.alarms)
    }
}

impl ToWire for DowngradeResponse {
    fn fields(&self, e: Encoder) -> Encoder {
        header(e, &self.header).bytes(2, self.version.as_bytes())
    }
}

impl ToWire for AuthStatusResponse {
    fn fields(&self, e: Encoder) -> Encoder {
        header(e, &self.header).flag(2, self.enabled).uint(3, self.auth_revision)
    }
}

impl ToWire for AuthUserGetResponse {
    fn fields(&self, e: Encoder) -> Encoder {
        header(e, &self.header).texts(2, &self.roles)
    }
}

impl ToWire for AuthUserListResponse {
    fn fields(&self, e: Encoder) -> Encoder {
        header(e, &self.header).texts(2, &self.users)
    }
}

impl ToWire for AuthRoleListResponse {
    fn fields(&self, e: Encoder) -> Encoder {
        header(e, &self.header).texts(2, &self.roles)
    }
}

impl ToWire for AuthRoleGetResponse {
    fn fields(&self, e: Encoder) -> Encoder {
        header(e, &self.header).repeated(2, &self.perm)
    }
}

impl ToWire for Permission {
    fn fields(&self, e: Encoder) -> Encoder {
        e.int(1, self.perm_type as i64).bytes(2, &self.key).bytes(3, &self.range_end)
    }
}

impl ToWire for LeaseStatus {
    fn fields(&self, e: Encoder) -> Encoder {
        e.int(1, self.id)
    }
}

impl ToWire for StatusResponse {
    fn fields(&self, e: Encoder) -> Encoder {
        header(e, &self.header)
            .bytes(2, self.version.as_bytes())
            .int(3, self.db_size)
            .uint(4, self.leader)
            .uint(5, self.raft_index)
            .uint(6, self.raft_term)
            .uint(7, self.raft_applied_index)
            .texts(8, &self.errors)
            .int(9, self.db_size_in_use)
            .flag(10, self.is_learner)
            .bytes(11, self.storage_version.as_bytes())
            .int(12, self.db_size_quota)
    }
}

/// Any response of a gRPC method. Plain HTTP has no fields.
impl ToWire for Response {
    fn fields(&self, e: Encoder) -> Encoder {
        macro_rules! or_own_fields {
            ($($name:ident)*, $($rest:tt)*) => {
                match self { $(Response::$name(r) => r.fields(e),)* $($rest)* }
            };
        }
        or_own_fields!(
            Range Put DeleteRange Txn Compact LeaseRevoke MemberAdd MemberRemove MemberUpdate MemberPromote MemberList
            Alarm Status Defragment MoveLeader Downgrade AuthEnable AuthDisable AuthStatus UserAdd UserGet UserList UserDelete
            UserChangePassword UserGrantRole UserRevokeRole RoleAdd RoleGet RoleList RoleDelete RoleGrantPermission
            RoleRevokePermission,
            Response::Watch(r) => r.fields(e).int(2, r.watch_id).bytes(6, r.cancel_reason.as_bytes()).flag(7, r.fragment),
            Response::LeaseGrant(r) => header(e, &r.header).int(2, r.id).int(3, r.ttl).bytes(4, r.error.as_bytes()),
            Response::LeaseKeepAlive(r) => header(e, &r.header).int(2, r.id).int(3, r.ttl),
            Response::LeaseTimeToLive(r) => {
                let e = header(e, &r.header).int(2, r.id).int(3, r.ttl).int(4, r.granted_ttl);
                r.keys.iter().fold(e, |e, key| e.bytes(5, key))
            }
            Response::LeaseLeases(r) => header(e, &r.header).repeated(2, &r.leases),
            Response::Hash(r) => header(e, &r.header).uint(2, r.hash.into()),
            Response::HashKv(r) => {
                header(e, &r.header).uint(2, r.hash.into()).int(3, r.compact_revision).int(4, r.hash_revision)
            }
            Response::Snapshot(r) => header(e, &r.header).uint(2, r.remaining_bytes).bytes(3, &r.blob),
            Response::Authenticate(r) => header(e, &r.header).bytes(2, r.token.as_bytes()),
        )
    }
}

/// The approximate size of a request on the wire in bytes, for the client's limit. Requests without a key count as empty.
pub fn request_size(request: &Request) -> u64 {
    match request {
        Request::Put(put) => put.encode().len() as u64,
        Request::Range(RangeRequest { key, range_end, .. })
        | Request::DeleteRange(DeleteRangeRequest { key, range_end, .. }) => {
            let sizes = [key, range_end].map(|bytes| bytes.len() as u64);
            sizes.into_iter().filter(|size| *size > 0).map(|size| 1 + varint_len(size) + size).sum()
        }
        Request::Txn(txn) => {
            let puts = txn.success.iter().chain(&txn.failure).filter_map(|op| match op {
                RequestOp::Put(put) => Some(put.encode().len() as u64),
                _ => None,
            });
            // Each operation is wrapped twice, with a tag and a length.
            puts.map(|size| size + 2 * (1 + varint_len(size))).sum()
        }
        _ => 0,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn size_of_a_put_request_is_the_same_as_in_the_real_client() {
        let put = PutRequest { key: "k".into(), value: vec![b'z'; 3_000_000].into(), ..PutRequest::default() };
        assert_eq!(request_size(&put.into()), 3_000_008);
    }
}
