//! The rules of one member, checked message by message: elections, replication, storage and membership.

mod elections;
mod formats;
mod membership;
mod replication;
mod storage;

use std::sync::Arc;

use raft::{
    AnyConfChange, ConfState, Config, Entry, HardState, LogLevel, MemStorage, Message, MessageKind, RawNode, Role,
    Snapshot, SnapshotMetadata,
};

type Node = RawNode<MemStorage>;

/// The configuration of member 1, without the extensions that delay elections.
fn config() -> Config {
    Config { id: 1, pre_vote: false, check_quorum: false, log_level: Some(LogLevel::Info), ..Config::default() }
}

fn voters() -> ConfState {
    ConfState::new(vec![1, 2, 3], Vec::new())
}

/// Entries of 10 bytes each when encoded.
fn entries(term: u64, indexes: std::ops::RangeInclusive<u64>) -> Vec<Entry> {
    indexes.map(|index| Entry { term, index, ..Entry::proposal("data") }).collect()
}

fn snapshot(index: u64, term: u64) -> Option<Arc<Snapshot>> {
    Some(Arc::new(Snapshot { metadata: SnapshotMetadata { conf_state: voters(), index, term }, ..Snapshot::default() }))
}

/// A follower in term 1 of a group of three, whose first entry is committed and applied.
fn follower(config: Config) -> Node {
    let mut storage = MemStorage::with_conf_state(voters());
    storage.append(&entries(1, 1..=1)).expect("the first entry");
    storage.set_hard_state(HardState { term: 1, vote: 0, commit: 1 });
    RawNode::new(Config { applied: 1, ..config }, storage).expect("a valid configuration")
}

/// The leader of term 2, whose empty entry at index 2 no follower has acknowledged yet.
fn new_leader(config: Config) -> Node {
    let mut node = follower(config);
    node.campaign().expect("it is a voter");
    drive(&mut node);
    deliver(&mut node, from(2, MessageKind::VoteResp, 2));
    assert_eq!(role(&node), Role::Leader);
    node
}

/// The leader of term 2, whose followers have both entries of its log.
fn leader(config: Config) -> Node {
    let mut node = new_leader(config);
    acknowledge(&mut node, 2, 2);
    acknowledge(&mut node, 3, 2);
    node
}

fn from(member: u64, kind: MessageKind, term: u64) -> Message {
    Message { from: member, term, ..Message::new(kind, 1) }
}

/// An append of member 2 in `term`, after the entry with this term and index.
fn append(term: u64, (log_term, index): (u64, u64), entries: Vec<Entry>, commit: u64) -> Message {
    Message { log_term, index, entries, commit, ..from(2, MessageKind::App, term) }
}

/// Stores and applies everything that is ready, and returns the messages to send.
fn drive(node: &mut Node) -> Vec<Message> {
    let mut sent = Vec::new();
    while node.has_ready() {
        let ready = node.ready().expect("the member works");
        if let Some(snapshot) = ready.snapshot {
            node.storage_mut().apply_snapshot(snapshot).expect("a newer snapshot");
        }
        node.storage_mut().append(&ready.entries).expect("the next entries");
        for entry in ready.committed_entries {
            if let Some(change) = AnyConfChange::from_entry(entry.kind, &entry.data).expect("a valid entry") {
                node.apply_conf_change(change).expect("a valid change");
            }
        }
        sent.extend(ready.messages);
        node.advance().expect("the member works");
    }
    sent
}

fn deliver(node: &mut Node, message: Message) -> Vec<Message> {
    node.step(message).expect("the message is accepted");
    drive(node)
}

fn acknowledge(node: &mut Node, member: u64, index: u64) -> Vec<Message> {
    deliver(node, Message { index, ..from(member, MessageKind::AppResp, 2) })
}

fn tick(node: &mut Node, ticks: u32) -> Vec<Message> {
    (0..ticks).for_each(|_| node.tick().expect("the member works"));
    drive(node)
}

fn role(node: &Node) -> Role {
    node.basic_status().soft_state.role
}

fn log_lines(node: &mut Node) -> Vec<String> {
    node.drain_log().map(|line| format!("{} {}", line.level, line.text)).collect()
}
