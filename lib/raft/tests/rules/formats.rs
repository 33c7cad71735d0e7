//! Texts, conversions, and the checks of a configuration.

use std::borrow::Borrow;
use std::sync::Arc;

use raft::quorum::{Index, JointConfig, MajorityConfig, VoteResult};
use raft::{
    Bytes, ConfChangeSingle, ConfChangeTransition, ConfChangeV2, Describe, Error, ReadOnlyOption, Ready, StorageError,
};
use serde::Deserialize;
use serde::de::value::{self, BoolDeserializer, SeqDeserializer, StrDeserializer};

use crate::*;

#[test]
fn contradictory_options_are_refused() {
    let refusal = |config| RawNode::new(config, MemStorage::new()).err();
    let window = |max_inflight_bytes| refusal(Config { max_size_per_msg: 10, max_inflight_bytes, ..config() });
    assert_eq!(
        [9, 10, 11].map(window),
        [Some(Error::Config("max inflight bytes must be >= max message size")), None, None]
    );
    let lease =
        |check_quorum| refusal(Config { read_only_option: ReadOnlyOption::LeaseBased, check_quorum, ..config() });
    assert_eq!([false, true].map(|check_quorum| lease(check_quorum).is_some()), [true, false]);
}

#[test]
fn a_membership_change_is_written_as_etcd_does() {
    let changes = ConfChangeSingle::parse_list("v1 l2 r3 u4").expect("valid changes");
    assert_eq!(ConfChangeSingle::format_list(&changes), "v1 l2 r3 u4");
    let change = ConfChangeV2 {
        transition: ConfChangeTransition::JointImplicit,
        changes: changes[..1].to_vec(),
        context: "why".into(),
    };
    let text =
        r#"transition:ConfChangeTransitionJointImplicit changes:{type:ConfChangeAddNode node_id:1} context:"why""#;
    assert_eq!(change.to_string(), text);
    assert_eq!(ConfChangeV2::decode(&change.encode()).as_ref(), Ok(&change));
    assert_eq!(AnyConfChange::from(change).context(), &Bytes::from("why"));
}

#[test]
fn memberships_are_equivalent_in_any_order() {
    let of = |voters: &[u64]| ConfState::new(voters.to_vec(), Vec::new());
    assert!(of(&[1, 2]).is_equivalent(&of(&[2, 1])));
    assert!(!of(&[1, 2]).is_equivalent(&of(&[1, 3])));
}

#[test]
fn a_quorum_is_drawn_with_a_bar_for_each_voter() {
    let group =
        JointConfig { incoming: MajorityConfig::from_iter([1, 2, 3]), outgoing: MajorityConfig::from_iter([3, 4]) };
    let acknowledged = sorted::SortedMap::from_iter([(1, 7), (2, 12), (4, 7)]);
    let lines = [
        "        idx",
        "x>        7    (id=1)",
        "xxx>     12    (id=2)",
        "?         0    (id=3)",
        "x>        7    (id=4)",
    ];
    assert_eq!(group.describe(&acknowledged).lines().collect::<Vec<_>>(), lines);
    assert_eq!(format!("{} {}", Index::INFINITY, VoteResult::Pending), "∞ VotePending");
}

#[test]
fn the_responses_in_a_message_are_indented() {
    let message =
        Message { responses: vec![from(2, MessageKind::AppResp, 3)], ..from(1, MessageKind::StorageAppend, 0) };
    let text = "1->1 MsgStorageAppend Term:0 Log:0/0 Responses:[\n  2->1 MsgAppResp Term:3 Log:0/0\n]";
    assert_eq!(Describe(&message).to_string(), text);
    assert_eq!(Describe(&Ready { must_sync: true, ..Ready::default() }).to_string(), "<empty Ready>");
    assert_eq!(StorageError::Compacted.to_string(), "requested index is unavailable due to compaction");
    assert!(Snapshot::default().is_empty());
}

#[test]
fn events_beyond_the_capacity_are_counted_as_lost() {
    let mut node = follower(Config { log_level: None, record_events: true, trace_capacity: 2, ..config() });
    (0..3).for_each(|_| node.campaign().expect("it is a voter"));
    assert_eq!((node.drain_events().count(), node.lost_lines()), (2, 3));
}

#[test]
fn bytes_are_the_same_from_every_source() {
    let bytes = Bytes::from("ab");
    assert_eq!(
        [String::from("ab").into(), Arc::<[u8]>::from(&b"ab"[..]).into(), Bytes::from_iter(*b"ab")],
        [(); 3].map(|()| bytes.clone())
    );
    let views: [&[u8]; 2] = [bytes.as_ref(), bytes.borrow()];
    assert_eq!(views, [b"ab".as_slice(); 2]);
    assert_eq!(format!("{:?}", Bytes::from(b"a\n")), r#"b"a\n""#);
    assert_eq!(Bytes::deserialize(StrDeserializer::<value::Error>::new("ab")).as_ref(), Ok(&bytes));
    assert_eq!(Bytes::deserialize(SeqDeserializer::<_, value::Error>::new(b"ab".iter().copied())), Ok(bytes));
    let refusal = Bytes::deserialize(BoolDeserializer::<value::Error>::new(true)).expect_err("it is a flag");
    assert_eq!(refusal.to_string(), "invalid type: boolean `true`, expected bytes");
}

#[test]
fn a_change_of_one_member_survives_its_encoding() {
    let change = raft::ConfChange {
        id: 128,
        change_type: raft::ConfChangeType::RemoveNode,
        node_id: 1 << 14,
        context: Bytes::EMPTY,
    };
    assert_eq!(raft::ConfChange::decode(&change.encode()), Ok(change.clone()));
    let entry = Entry { term: 1, index: 128, kind: raft::EntryKind::ConfChange, data: change.encode() };
    assert_eq!(entry.encoded_size(), 2 + 3 + 2 + 2 + 9, "term, index, kind, and the data with its length");
}
