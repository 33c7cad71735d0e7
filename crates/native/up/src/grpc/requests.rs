//! Decodes etcd's requests, with the field numbers of rpc.proto and auth.proto.

use super::fields::{Fields, damaged};
use etcd::rpc::*;

/// How deeply transactions can nest.
const DEPTH_MAX: u32 = 32;

/// The method in a path such as `etcdserverpb.KV/Range`, if it can belong to that service.
pub fn method_of(path: &str) -> Option<&str> {
    let (service, method) = path.strip_prefix("etcdserverpb.")?.split_once('/')?;
    let own = match method {
        "Range" | "Put" | "DeleteRange" | "Txn" | "Compact" => "KV",
        "Watch" => "Watch",
        _ if method.starts_with("Lease") => "Lease",
        _ if method.starts_with("Member") => "Cluster",
        _ if ["Auth", "User", "Role"].iter().any(|prefix| method.starts_with(prefix)) => "Auth",
        _ => "Maintenance",
    };
    (service == own).then_some(method)
}

/// The request of a method.
pub fn decode(method: &str, message: &[u8]) -> Result<Request, Status> {
    let f = &Fields::of(message)?;
    Ok(match method {
        "Range" => range(f)?.into(),
        "Put" => put(f).into(),
        "DeleteRange" => delete_range(f).into(),
        "Txn" => txn(f, 0)?.into(),
        "Compact" => CompactionRequest { revision: f.int(1), physical: f.flag(2) }.into(),
        "Watch" => watch(f)?.into(),
        "LeaseGrant" => LeaseGrantRequest { ttl: f.int(1), id: f.int(2) }.into(),
        "LeaseRevoke" => LeaseRevokeRequest { id: f.int(1) }.into(),
        "LeaseKeepAlive" => LeaseKeepAliveRequest { id: f.int(1) }.into(),
        "LeaseTimeToLive" => LeaseTimeToLiveRequest { id: f.int(1), keys: f.flag(2) }.into(),
        "LeaseLeases" => LeaseLeasesRequest {}.into(),
        "MemberAdd" => MemberAddRequest { peer_urls: f.texts(1), is_learner: f.flag(2) }.into(),
        "MemberRemove" => MemberRemoveRequest { id: f.uint(1) }.into(),
        "MemberUpdate" => MemberUpdateRequest { id: f.uint(1), peer_urls: f.texts(2) }.into(),
        "MemberPromote" => MemberPromoteRequest { id: f.uint(1) }.into(),
        "MemberList" => MemberListRequest { linearizable: f.flag(1) }.into(),
        "Alarm" => {
            let action = f.choice(1, &[AlarmAction::Get, AlarmAction::Activate, AlarmAction::Deactivate])?;
            let alarm = f.choice(3, &[AlarmType::None, AlarmType::NoSpace, AlarmType::Corrupt])?;
            AlarmRequest { action, member_id: f.uint(2), alarm }.into()
        }
        "Status" => StatusRequest {}.into(),
        "Defragment" => DefragmentRequest {}.into(),
        "Hash" => HashRequest {}.into(),
        "HashKV" => HashKvRequest { revision: f.int(1) }.into(),
        "Snapshot" => SnapshotRequest {}.into(),
        "MoveLeader" => MoveLeaderRequest { target_id: f.uint(1) }.into(),
        "Downgrade" => {
            let action = f.choice(1, &[DowngradeAction::Validate, DowngradeAction::Enable, DowngradeAction::Cancel])?;
            DowngradeRequest { action, version: f.text(2) }.into()
        }
        _ => return auth(method, f),
    })
}

fn auth(method: &str, f: &Fields) -> Result<Request, Status> {
    let (name, second) = (f.text(1), f.text(2));
    Ok(match method {
        "AuthEnable" => AuthEnableRequest {}.into(),
        "AuthDisable" => AuthDisableRequest {}.into(),
        "AuthStatus" => AuthStatusRequest {}.into(),
        "Authenticate" => AuthenticateRequest { name, password: second }.into(),
        "UserAdd" => {
            let options = f.has(3).then_some(UserAddOptions { no_password: f.message(3)?.flag(1) });
            AuthUserAddRequest { name, password: second, options, hashed_password: f.text(4) }.into()
        }
        "UserGet" => AuthUserGetRequest { name }.into(),
        "UserList" => AuthUserListRequest {}.into(),
        "UserDelete" => AuthUserDeleteRequest { name }.into(),
        "UserChangePassword" => {
            AuthUserChangePasswordRequest { name, password: second, hashed_password: f.text(3) }.into()
        }
        "UserGrantRole" => AuthUserGrantRoleRequest { user: name, role: second }.into(),
        "UserRevokeRole" => AuthUserRevokeRoleRequest { name, role: second }.into(),
        "RoleAdd" => AuthRoleAddRequest { name }.into(),
        "RoleGet" => AuthRoleGetRequest { role: name }.into(),
        "RoleList" => AuthRoleListRequest {}.into(),
        "RoleDelete" => AuthRoleDeleteRequest { role: name }.into(),
        "RoleGrantPermission" => {
            let perm = f.message(2)?;
            let perm_type =
                perm.choice(1, &[PermissionType::Read, PermissionType::Write, PermissionType::ReadWrite])?;
            let perm = Permission { perm_type, key: perm.bytes(2), range_end: perm.bytes(3) };
            AuthRoleGrantPermissionRequest { name, perm }.into()
        }
        "RoleRevokePermission" => {
            AuthRoleRevokePermissionRequest { role: name, key: f.bytes(2), range_end: f.bytes(3) }.into()
        }
        _ => return Err(Status::new(Code::Unimplemented, format!("unknown method {method}"))),
    })
}

fn range(f: &Fields) -> Result<RangeRequest, Status> {
    use SortTarget::{Create, Key, Mod, Value, Version};
    Ok(RangeRequest {
        key: f.bytes(1),
        range_end: f.bytes(2),
        limit: f.int(3),
        revision: f.int(4),
        sort_order: f.choice(5, &[SortOrder::None, SortOrder::Ascend, SortOrder::Descend])?,
        sort_target: f.choice(6, &[Key, Version, Create, Mod, Value])?,
        serializable: f.flag(7),
        keys_only: f.flag(8),
        count_only: f.flag(9),
        min_mod_revision: f.int(10),
        max_mod_revision: f.int(11),
        min_create_revision: f.int(12),
        max_create_revision: f.int(13),
    })
}

fn put(f: &Fields) -> PutRequest {
    let (prev_kv, ignore_value, ignore_lease) = (f.flag(4), f.flag(5), f.flag(6));
    PutRequest { key: f.bytes(1), value: f.bytes(2), lease: f.int(3), prev_kv, ignore_value, ignore_lease }
}

fn delete_range(f: &Fields) -> DeleteRangeRequest {
    DeleteRangeRequest { key: f.bytes(1), range_end: f.bytes(2), prev_kv: f.flag(3) }
}

fn txn(f: &Fields, depth: u32) -> Result<TxnRequest, Status> {
    if depth > DEPTH_MAX {
        return Err(errors::too_many_ops());
    }
    let operation = |message| {
        let f = Fields::of(message)?;
        Ok(match (1..=4).find(|number| f.has(*number)) {
            Some(1) => RequestOp::Range(range(&f.message(1)?)?),
            Some(2) => RequestOp::Put(put(&f.message(2)?)),
            Some(3) => RequestOp::DeleteRange(delete_range(&f.message(3)?)),
            Some(_) => RequestOp::Txn(txn(&f.message(4)?, depth + 1)?),
            None => return Err(errors::key_not_found()),
        })
    };
    Ok(TxnRequest {
        compare: f.all(1).map(|message| compare(&Fields::of(message)?)).collect::<Result<_, _>>()?,
        success: f.all(2).map(operation).collect::<Result<_, _>>()?,
        failure: f.all(3).map(operation).collect::<Result<_, _>>()?,
    })
}

fn compare(f: &Fields) -> Result<Compare, Status> {
    use CompareResult::{Equal, Greater, Less, NotEqual};
    let target = match f.uint(2) {
        0 => CompareTarget::Version(f.int(4)),
        1 => CompareTarget::Create(f.int(5)),
        2 => CompareTarget::Mod(f.int(6)),
        3 => CompareTarget::Value(f.bytes(7)),
        4 => CompareTarget::Lease(f.int(8)),
        _ => return Err(damaged("a comparison has an unknown target")),
    };
    Ok(Compare {
        result: f.choice(1, &[Equal, Greater, Less, NotEqual])?,
        target,
        key: f.bytes(3),
        range_end: f.bytes(64),
    })
}

fn watch(f: &Fields) -> Result<WatchRequest, Status> {
    if f.has(2) {
        return Ok(WatchRequest::Cancel(WatchCancelRequest { watch_id: f.message(2)?.int(1) }));
    } else if !f.has(1) {
        return Ok(WatchRequest::Progress(WatchProgressRequest {}));
    }
    let f = f.message(1)?;
    Ok(WatchRequest::Create(WatchCreateRequest {
        key: f.bytes(1),
        range_end: f.bytes(2),
        start_revision: f.int(3),
        progress_notify: f.flag(4),
        filters: f
            .numbers(5)
            .map(|filter| if filter == 0 { FilterType::NoPut } else { FilterType::NoDelete })
            .collect(),
        prev_kv: f.flag(6),
        watch_id: f.int(7),
        fragment: f.flag(8),
    }))
}

#[cfg(test)]
mod tests {
    use super::*;
    use protowire::{Encoder, ToWire};

    #[test]
    fn a_put_is_read_as_it_was_written_and_no_part_of_it_panics() {
        let put =
            PutRequest { key: "k".into(), value: "v".into(), lease: -7, ignore_lease: true, ..PutRequest::default() };
        let message = put.encode();
        assert_eq!(decode("Put", &message), Ok(put.into()));
        assert!(decode("Put", &message[..message.len() - 1]).is_err());
        for method in ["Range", "Txn", "Watch", "UserAdd", "RoleGrantPermission"] {
            (0..message.len()).for_each(|start| drop(decode(method, &message[start..])));
        }
    }

    #[test]
    fn transactions_nest_only_so_deeply() {
        let wrap = |inner: Vec<u8>, _| Encoder::new().bytes(2, &Encoder::new().bytes(4, &inner).finish()).finish();
        let nested = |depth| decode("Txn", &(0..depth).fold(Encoder::new().uint(9, 1).finish(), wrap));
        assert!(nested(DEPTH_MAX).is_ok());
        assert_eq!(nested(2_000), Err(errors::too_many_ops()));
    }
}
