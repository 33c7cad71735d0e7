//! The state machine without a server: quota, permissions, tokens, and the bytes that commands share.

use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};

use calendar::micros::SECOND;
use etcd::Bytes;
use etcd::apply::{Command, Op, StateMachine};
use etcd::auth::{Auth, AuthInfo, hash_password};
use etcd::rpc::*;
use etcd::store::KeyRange;
use etcd::v2::{self, KeyRequest, Method};
use serde::Deserialize;
use serde::de::value::{BoolDeserializer, Error, StrDeserializer};

use super::put;

const EMPTY_DATABASE: i64 = 20_480;

fn apply_op(machine: &mut StateMachine, op: Op) -> Result<Response, Status> {
    let command = Command { id: 1, auth: machine.auth.root(), op };
    let shared = Command::decode_shared(&command.encode().into()).expect("it was encoded like this");
    machine.apply(0, machine.consistent_index() + 1, 2, &shared).result.expect("it has a result")
}

fn apply(machine: &mut StateMachine, request: impl Into<Request>) -> Result<Response, Status> {
    apply_op(machine, Op::from_request(request.into()).expect("it goes through the log"))
}

/// A state with authentication, in which ann may read the key `a`, which is attached to lease 7.
fn with_users() -> StateMachine {
    let mut machine = StateMachine::new(2, 0);
    let mut requests: Vec<Request> =
        vec![LeaseGrantRequest { id: 7, ttl: 60 }.into(), PutRequest { lease: 7, ..put("a", "1") }.into()];
    for name in ["root", "ann", "bob"].map(str::to_owned) {
        requests.push(AuthUserAddRequest { name: name.clone(), ..Default::default() }.into());
        requests.push(AuthRoleAddRequest { name: name.clone() }.into());
        requests.push(AuthUserGrantRoleRequest { user: name.clone(), role: name }.into());
    }
    let perm = Permission { perm_type: PermissionType::Read, key: "a".into(), range_end: Bytes::default() };
    requests.extend([AuthRoleGrantPermissionRequest { name: "ann".into(), perm }.into(), AuthEnableRequest {}.into()]);
    for request in requests {
        apply(&mut machine, request).expect("the request is valid");
    }
    machine
}

#[test]
fn a_request_fits_if_its_cost_stays_below_the_quota() {
    let branch = |value: &str| vec![RequestOp::Put(put("key", value)), RequestOp::Put(put("k", ""))];
    let nested = RequestOp::Txn(TxnRequest { success: branch("v"), failure: branch("value"), ..Default::default() });
    let costs: [(Request, i64); 3] = [
        (put("key", "value").into(), 256 + 8),
        (TxnRequest { success: vec![nested], ..Default::default() }.into(), 2 * 256 + 9),
        (LeaseGrantRequest { id: 1, ttl: 60 }.into(), 64),
    ];
    for (request, cost) in costs {
        let fits = |quota| StateMachine::new(2, quota).has_space_for(&request);
        let quotas = [EMPTY_DATABASE + cost, EMPTY_DATABASE + cost + 1, -1];
        assert_eq!(quotas.map(fits), [false, true, true], "{}", request.name());
    }
}

#[test]
fn a_transaction_without_a_put_needs_no_space() {
    let mut machine = StateMachine::new(2, 1);
    let raise = |alarm| AlarmRequest { action: AlarmAction::Activate, member_id: 1, alarm };
    apply(&mut machine, raise(AlarmType::None)).expect("it is ignored");
    assert_eq!(machine.alarms().list(AlarmType::None), []);
    apply(&mut machine, raise(AlarmType::NoSpace)).expect("alarms can be raised");
    let delete = RequestOp::DeleteRange(DeleteRangeRequest { key: "a".into(), ..Default::default() });
    apply(&mut machine, TxnRequest { success: vec![delete], ..Default::default() }).expect("it frees space");
}

#[test]
fn a_transaction_can_read_from_the_compacted_revision_to_the_current_one() {
    let mut machine = StateMachine::new(2, 0);
    for value in ["1", "2", "3"] {
        apply(&mut machine, put("a", value)).expect("there is space");
    }
    apply(&mut machine, CompactionRequest { revision: 3, physical: false }).expect("the revision exists");
    for (revision, error) in [(2, Some(errors::compacted())), (3, None), (4, None), (5, Some(errors::future_rev()))] {
        let read = RequestOp::Range(RangeRequest { key: "a".into(), revision, ..Default::default() });
        let mut machine = machine.clone();
        let txn = TxnRequest { success: vec![RequestOp::Put(put("b", "1")), read], ..Default::default() };
        assert_eq!(apply(&mut machine, txn).err(), error, "revision {revision}");
        assert_eq!(machine.store.revision(), if error.is_some() { 4 } else { 5 }, "revision {revision}");
    }
}

#[test]
fn the_consistent_index_never_goes_back() {
    let mut machine = StateMachine::new(2, 0);
    for (index, term) in [(5, 2), (5, 3), (4, 3)] {
        machine.skip(index, term);
        assert_eq!((machine.consistent_index(), machine.consistent_term()), (5, 2));
    }
    machine.apply(
        0,
        6,
        2,
        &Command { id: 1, auth: AuthInfo::default(), op: Op::ClusterVersionSet { version: "3.5.0".into() } },
    );
    assert_eq!(machine.cluster_version(), "3.5.0");
}

#[test]
fn calls_outside_the_log_need_permissions_for_the_keys_they_touch() {
    let mut machine = with_users();
    let alarm = |action| AlarmRequest { action, ..Default::default() };
    let cases: [(Request, [bool; 3]); 7] = [
        (RangeRequest { key: "a".into(), ..Default::default() }.into(), [true, true, false]),
        (
            WatchRequest::Create(WatchCreateRequest { key: "a".into(), ..Default::default() }).into(),
            [true, true, false],
        ),
        (LeaseKeepAliveRequest { id: 7 }.into(), [true, false, false]),
        (LeaseTimeToLiveRequest { id: 7, keys: true }.into(), [true, true, false]),
        (LeaseTimeToLiveRequest { id: 7, keys: false }.into(), [true, true, true]),
        (alarm(AlarmAction::Get).into(), [true, true, true]),
        (alarm(AlarmAction::Deactivate).into(), [true, false, false]),
    ];
    let users = ["root", "ann", "bob"]
        .map(|name| machine.auth.info_from_token(0, Some(&token_of_certificate(name))).expect("it is valid"));
    for (request, allowed) in cases {
        assert_eq!(users.each_ref().map(|user| machine.authorize(user, &request).is_ok()), allowed, "{request:?}");
    }
    let outdated = AuthInfo { revision: users[1].revision - 1, ..users[1].clone() };
    assert_eq!(machine.auth.check_range(&outdated, &"a".into(), &Bytes::default()), Err(errors::auth_old_revision()));
}

#[test]
fn root_can_lose_any_role_but_its_own() {
    let mut machine = with_users();
    for (user, role) in [("root", "ann"), ("ann", "root")] {
        apply(&mut machine, AuthUserGrantRoleRequest { user: user.into(), role: role.into() }).expect("both exist");
        apply(&mut machine, AuthUserRevokeRoleRequest { name: user.into(), role: role.into() })
            .expect("it was granted");
    }
    let own = AuthUserRevokeRoleRequest { name: "root".into(), role: "root".into() };
    assert_eq!(apply(&mut machine, own), Err(errors::invalid_auth_mgmt()));
}

#[test]
fn a_permission_needs_a_range_that_is_not_empty() {
    let perm = Permission { perm_type: PermissionType::Read, key: "a".into(), range_end: "a".into() };
    let granted = apply(&mut with_users(), AuthRoleGrantPermissionRequest { name: "ann".into(), perm });
    assert_eq!(granted, Err(errors::invalid_auth_mgmt()));
}

#[test]
fn a_token_ends_after_five_idle_minutes_or_with_the_process() {
    let mut machine = with_users();
    let login = apply_op(&mut machine, Op::Authenticate { name: "ann".into(), simple_token: "abc".into() });
    let Ok(Response::Authenticate(AuthenticateResponse { token, .. })) = login else { panic!("the login failed") };
    assert_eq!((Auth::token_index(&token), Auth::token_index("abc")), (Some(machine.consistent_index()), None));
    let is_valid = |machine: &StateMachine, now| machine.auth.clone().info_from_token(now, Some(&token)).is_ok();
    assert!(is_valid(&machine, 300 * SECOND - 1) && !is_valid(&machine, 300 * SECOND));
    machine.restart();
    assert!(!is_valid(&machine, 0));
}

/// Saved snapshots contain these hashes, so another result would lock their users out.
#[test]
fn the_hash_of_a_password_stays_the_same() {
    assert_eq!(hash_password("secret", 0x0123_4567_89ab_cdef), "0123456789abcdef$d38426fa3af93ddc");
}

#[test]
fn the_store_shares_values_with_the_log_entry_but_copies_short_keys_of_other_values() {
    for (length, is_shared) in [(127, false), (128, true)] {
        let key = "k".repeat(length);
        let entry: raft::Bytes =
            Command { id: 1, auth: AuthInfo::default(), op: Op::Put(put(&key, "1")) }.encode().into();
        let Some(Command { op: Op::Put(decoded), .. }) = Command::decode_shared(&entry) else { panic!("it is a put") };
        let is_in_entry = |bytes: &Bytes| entry.as_ptr_range().contains(&bytes.as_ptr());
        assert!(is_in_entry(&decoded.key) && is_in_entry(&decoded.value));

        let mut machine = StateMachine::new(2, 0);
        machine.lessor.grant(0, 7, 60).expect("the id is new");
        machine.lessor.attach(7, &decoded.key);
        assert_eq!(machine.lessor.keys(7).map(is_in_entry).collect::<Vec<_>>(), [is_shared], "{length} bytes");

        let mut txn = machine.store.write();
        txn.put(&decoded.key, "other".into(), 0);
        let found = txn.range(&KeyRange::single(&decoded.key), Default::default()).expect("the revision exists");
        assert_eq!(is_in_entry(&found.kvs[0].key), is_shared, "{length} bytes");
    }
}

#[test]
fn bytes_are_base64_in_text_formats_and_hash_like_their_content() {
    assert_eq!(Bytes::deserialize(StrDeserializer::<Error>::new("YWJj")), Ok("abc".into()));
    let refusal = Bytes::deserialize(BoolDeserializer::<Error>::new(true)).expect_err("it is no text");
    assert_eq!(refusal.to_string(), "invalid type: boolean `true`, expected base64 text");
    assert_eq!(format!("{:?}", Bytes::from(b"a\n\xff")), r#"b"a\n\xff""#);
    let hasher = BuildHasherDefault::<DefaultHasher>::default();
    assert_eq!(hasher.hash_one(Bytes::from("abc")), hasher.hash_one(&b"abc"[..]));
}

#[test]
fn version_2_rounds_the_remaining_time_up_and_forgets_canceled_watchers() {
    let now = 1_767_225_600 * SECOND;
    let (mut store, mut hub) = (v2::Store::default(), v2::WatchHub::default());
    store.apply(&KeyRequest { expiration: Some(now + 5 * SECOND), ..KeyRequest::new(Method::Put, "/a", now) });
    let get = KeyRequest::new(Method::Get, "/a", now);
    assert_eq!(
        [0, 1, SECOND].map(|later| store.get(&get, now + later).map(|event| event.node.ttl).ok()),
        [5, 5, 4].map(Some)
    );
    assert_eq!(Op::V2(get.clone()).name(), "GET");
    for id in [1, 2] {
        hub.watch(id, &get, &store).expect("it starts now");
    }
    hub.cancel(1);
    assert_eq!((hub.len(), hub.is_empty()), (1, false));
    hub.cancel(2);
    assert!(hub.is_empty());
}
