//! How messages and notes appear in the trace and on the network: label, size, reliability and digest.

use std::collections::BTreeMap;
use std::fmt::Debug;
use std::sync::Arc;

use etcd::rpc::*;
use etcd::server::{Msg, Note, PeerMessage};
use net::status_text;
use raft::{Entry, Message, MessageKind};
use sim::{Digest, Payload};

use super::put;

fn call(request: impl Into<net::Request>) -> Msg {
    Msg::Net(net::Message::Call { id: 1, token: None, request: request.into() })
}

fn reply(response: impl Into<net::Response>) -> Msg {
    Msg::Net(net::Message::Reply { id: 1, result: Ok(response.into()) })
}

fn item(response: impl Into<net::Response>) -> Msg {
    Msg::Net(net::Message::StreamItem { id: 1, response: response.into() })
}

fn peer(message: Message) -> Msg {
    Msg::Peer(Arc::new(PeerMessage { release: 5, cluster: 1, message, image: None, snapshot_arrived: false }))
}

fn message(kind: MessageKind) -> Message {
    Message { term: 2, index: 7, commit: 5, ..Message::new(kind, 1) }
}

fn with_entries(kind: MessageKind, count: u64) -> Msg {
    let entries = (8..8 + count).map(|index| Entry { term: 2, index, ..Entry::proposal("abc") }).collect();
    peer(Message { entries, ..message(kind) })
}

fn pair(key: &str, value: &str) -> KeyValue {
    KeyValue { key: key.into(), value: value.into(), ..Default::default() }
}

fn range(key: &str, end: &str, revision: i64) -> RangeRequest {
    RangeRequest { key: key.into(), range_end: end.into(), revision, ..Default::default() }
}

/// All combinations of three flags.
fn flags() -> impl Iterator<Item = (bool, bool, bool)> {
    (0..8).map(|bits| (bits & 1 != 0, bits & 2 != 0, bits & 4 != 0))
}

fn assert_digests_differ<T: Payload + Debug>(values: &[T]) {
    let mut seen = BTreeMap::new();
    for value in values {
        let mut digest = Digest::new();
        value.digest(&mut digest);
        if let Some(other) = seen.insert(digest.finish(), value) {
            panic!("{value:?} has the digest of {other:?}");
        }
    }
}

#[test]
fn different_requests_have_different_digests() {
    let mut all = vec![call(put("b", "1")), call(put("a", "2")), call(StatusRequest {}), call(HashRequest {})];
    all.extend(flags().map(|(prev_kv, ignore_value, ignore_lease)| {
        call(PutRequest { prev_kv, ignore_value, ignore_lease, ..put("a", "1") })
    }));
    all.extend(
        [("a", "", 0), ("b", "", 0), ("a", "b", 0), ("a", "", 1), ("a", "", 2)]
            .map(|(key, end, at)| call(range(key, end, at))),
    );
    for target in [CompareTarget::Version, CompareTarget::Create, CompareTarget::Mod, CompareTarget::Lease] {
        let compare = |number| vec![Compare { target: target(number), ..Default::default() }];
        all.extend((0..4).map(|number| call(TxnRequest { compare: compare(number), ..Default::default() })));
    }
    assert_digests_differ(&all);
}

#[test]
fn different_responses_have_different_digests() {
    let mut all = vec![Msg::Net(net::Message::Reply { id: 1, result: Err(errors::timeout()) })];
    for prev_kv in [None, Some(pair("a", "1")), Some(pair("a", "2"))] {
        let response = PutResponse { prev_kv, ..Default::default() };
        all.push(reply(TxnResponse { responses: vec![ResponseOp::Put(response.clone())], ..Default::default() }));
        all.push(reply(response));
    }
    all.extend(flags().map(|(created, canceled, fragment)| {
        item(WatchResponse { created, canceled, fragment, ..Default::default() })
    }));
    all.extend(flags().map(|(deleted, with_previous, other_key)| {
        let event = Event {
            r#type: if deleted { EventType::Delete } else { EventType::Put },
            kv: pair(if other_key { "b" } else { "a" }, "1"),
            prev_kv: with_previous.then(|| pair("a", "0")),
        };
        item(WatchResponse { events: vec![event], ..Default::default() })
    }));
    assert_digests_differ(&all);
}

#[test]
fn different_raft_messages_and_notes_have_different_digests() {
    let both = |kind| [false, true].map(|reject| peer(Message { reject, ..message(kind) }));
    assert_digests_differ(MessageKind::ALL.map(both).as_flattened());
    assert_digests_differ(&[
        Note::Committed { index: 1 },
        Note::Committed { index: 2 },
        Note::ReadConfirmed { index: 1 },
    ]);
}

#[test]
fn the_size_of_a_message_is_its_payload_and_a_frame() {
    let found = RangeResponse { kvs: vec![pair("key", "value"), pair("k", "")], ..Default::default() };
    let cases = [
        (Msg::Net(net::Message::Cancel { id: 1 }), 0),
        (call(put("key", "value")), 8),
        (call(range("key", "kz", 0)), 5),
        (call(StatusRequest {}), 64),
        (reply(found), 9 + 2 * 16),
        (reply(PutResponse::default()), 64),
        (Msg::Net(net::Message::Reply { id: 1, result: Err(errors::timeout()) }), 0),
        (item(SnapshotResponse { blob: "12345".into(), ..Default::default() }), 5),
        (with_entries(MessageKind::App, 2), 2 * 9),
    ];
    for (msg, payload) in cases {
        assert_eq!(msg.size(), 64 + payload, "{msg}");
    }
}

#[test]
fn between_members_only_proposals_and_snapshots_travel_reliably() {
    let reliable: Vec<_> = MessageKind::ALL.into_iter().filter(|kind| peer(message(*kind)).reliable()).collect();
    assert_eq!(reliable, [MessageKind::Prop, MessageKind::Snap]);
    let receipt = PeerMessage {
        release: 5,
        cluster: 1,
        message: message(MessageKind::AppResp),
        image: None,
        snapshot_arrived: true,
    };
    assert!(Msg::Peer(Arc::new(receipt)).reliable());
    assert!(!Msg::LinkHeartbeat { member: 1, cluster: 1 }.reliable());
    assert!(call(put("a", "1")).reliable());
}

#[test]
fn every_message_has_a_label_and_a_kind() {
    use MessageKind::*;
    let plain = |kind| peer(message(kind));
    let rejected = |kind| peer(Message { reject: true, ..message(kind) });
    let events = vec![Event::default(); 2];
    let cases = [
        (call(put("a", "1")), "Put", "client request"),
        (reply(PutResponse::default()), "PutResponse", "answer"),
        (item(WatchResponse::default()), "WatchResponse", "answer"),
        (item(WatchResponse { events, ..Default::default() }), "WatchResponse (2 events)", "answer"),
        (Msg::Net(net::Message::StreamEnd { id: 1, status: Status::new(Code::Ok, "") }), "end of stream", "answer"),
        (
            Msg::Net(net::Message::StreamEnd { id: 1, status: errors::no_leader() }),
            "end: etcdserver: no leader",
            "answer",
        ),
        (plain(App), "MsgApp commit 5", "commit notice"),
        (with_entries(App, 1), "MsgApp idx 8 (1 entry)", "append entries"),
        (with_entries(App, 3), "MsgApp idx 8–10 (3 entries)", "append entries"),
        (with_entries(Prop, 2), "MsgProp (2 proposed)", "forwarded proposal"),
        (plain(AppResp), "MsgAppResp has 7", "append answer"),
        (rejected(AppResp), "MsgAppResp rejected at 7", "append answer"),
        (plain(Heartbeat), "MsgHeartbeat commit 5", "heartbeat"),
        (plain(HeartbeatResp), "MsgHeartbeatResp term 2", "heartbeat answer"),
        (plain(Vote), "MsgVote term 2", "vote request"),
        (rejected(VoteResp), "MsgVoteResp rejected", "vote"),
        (plain(PreVote), "MsgPreVote term 2", "pre-vote request"),
        (plain(PreVoteResp), "MsgPreVoteResp term 2", "pre-vote"),
        (plain(Snap), "MsgSnap at 0", "snapshot"),
        (plain(ReadIndex), "MsgReadIndex term 2", "read index request"),
        (plain(ReadIndexResp), "MsgReadIndexResp term 2", "read index"),
        (plain(TimeoutNow), "MsgTimeoutNow term 2", "leadership handed over"),
        (plain(TransferLeader), "MsgTransferLeader term 2", "leadership transfer request"),
    ];
    for (msg, label, kind) in cases {
        assert_eq!((msg.to_string().as_str(), msg.kind()), (label, kind));
    }
    assert_eq!(Note::Appended { first: 3, last: 5, voters: 3 }.to_string(), "appended entries 3 to 5");
}

#[test]
fn statuses_have_their_usual_texts() {
    let texts = [408, 410, 500, 501, 599].map(status_text);
    assert_eq!(texts, ["Request Timeout", "Gone", "Internal Server Error", "Not Implemented", ""]);
    assert_eq!(errors::no_leader().to_string(), "etcdserver: no leader");
}
