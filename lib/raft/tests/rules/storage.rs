//! What a member asks its storage to write, and when it may apply and answer.

use raft::MessageKind::*;
use raft::{Config, Error, HardState, LOCAL_APPEND_THREAD, MemStorage, Message, RawNode, Ready, Role};

use crate::*;

fn asynchronous() -> Config {
    Config { async_storage_writes: true, ..config() }
}

fn receive(node: &mut Node, message: Message) -> Ready {
    node.step(message).expect("the message is accepted");
    node.ready().expect("the member works")
}

/// The message of this kind for the storage, if there is one.
fn task(ready: &Ready, kind: MessageKind) -> Option<Message> {
    ready.messages.iter().find(|message| message.kind == kind).cloned()
}

/// Carries out a task of the storage, and delivers the responses for the member itself.
fn finish(node: &mut Node, task: Message) {
    if let Some(snapshot) = task.snapshot {
        node.storage_mut().apply_snapshot(snapshot).expect("a newer snapshot");
    }
    if task.kind == StorageAppend {
        node.storage_mut().append(&task.entries).expect("the next entries");
    }
    for response in task.responses.into_iter().filter(|response| response.to == 1) {
        node.step(response).expect("the response is accepted");
    }
}

fn write(node: &mut Node, message: Message) -> Message {
    task(&receive(node, message), StorageAppend).expect("there is something to write")
}

/// The indexes of the entries that may be applied now, and the task for them.
fn to_apply(node: &mut Node) -> (Vec<u64>, Option<Message>) {
    let ready = node.ready().expect("the member works");
    (ready.committed_entries.iter().map(|entry| entry.index).collect(), task(&ready, StorageApply))
}

fn terms(node: &Node) -> Vec<u64> {
    node.entries(1, u64::MAX).expect("nothing is compacted").iter().map(|entry| entry.term).collect()
}

#[test]
fn a_ready_contains_what_has_changed_and_is_synced_for_entries_term_and_vote() {
    let mut node = follower(config());
    let vote = |candidate| Message { log_term: 1, index: 1, ..from(candidate, Vote, 2) };
    let steps = [
        ("a new term", Message { index: 0, log_term: 0, ..vote(3) }, (false, true, true)),
        ("a vote", vote(2), (false, true, true)),
        ("a new leader", from(2, Heartbeat, 2), (true, false, false)),
        ("an entry", append(2, (1, 1), entries(2, 2..=2), 1), (false, false, true)),
        ("a commit index", Message { commit: 2, ..from(2, Heartbeat, 2) }, (false, true, false)),
    ];
    for (what, message, expected) in steps {
        let ready = receive(&mut node, message);
        assert_eq!((ready.soft_state.is_some(), ready.hard_state.is_some(), ready.must_sync), expected, "{what}");
        node.storage_mut().append(&ready.entries).expect("the next entries");
        node.advance().expect("the member works");
    }
    node.step(from(3, HeartbeatResp, 3)).expect("it is a member");
    drive(&mut node);
    node.step(from(3, HeartbeatResp, 4)).expect("it is a member");
    assert!(node.has_ready(), "a new term alone has to be stored");
}

#[test]
fn a_vote_leaves_only_after_it_is_written() {
    let ready = receive(&mut follower(asynchronous()), Message { log_term: 1, index: 1, ..from(2, Vote, 2) });
    let [write] = &ready.messages[..] else { panic!("{:?}", ready.messages) };
    assert_eq!((write.kind, write.to, write.from), (StorageAppend, LOCAL_APPEND_THREAD, 1));
    assert_eq!((write.term, write.vote, write.commit), (2, 2, 1));
    assert_eq!(write.responses.iter().map(|response| response.kind).collect::<Vec<_>>(), [VoteResp]);
}

#[test]
fn the_storage_gets_a_task_only_if_there_is_something_to_write() {
    let mut node = follower(asynchronous());
    assert_eq!(task(&receive(&mut node, from(2, Heartbeat, 1)), StorageAppend), None);
    assert_eq!(write(&mut node, from(2, Heartbeat, 2)).term, 2);
}

#[test]
fn committed_entries_are_applied_after_they_are_written() {
    let mut node = follower(asynchronous());
    let written = write(&mut node, append(2, (1, 1), entries(2, 2..=3), 3));
    assert!(!node.has_ready());
    finish(&mut node, written);
    let (indexes, applying) = to_apply(&mut node);
    assert_eq!((indexes, node.basic_status().applied), (vec![2, 3], 1));
    finish(&mut node, applying.expect("there are entries to apply"));
    assert_eq!(node.basic_status().applied, 3);
}

#[test]
fn the_entries_that_are_being_applied_share_one_size_limit() {
    let mut node = follower(Config { max_committed_size_per_ready: 30, ..asynchronous() });
    let written = write(&mut node, append(2, (1, 1), entries(2, 2..=9), 2));
    finish(&mut node, written);
    let mut tasks = Vec::new();
    for (commit, expected) in [(2, vec![2]), (9, vec![3, 4]), (9, vec![])] {
        node.step(Message { commit, ..from(2, Heartbeat, 2) }).expect("it is the leader");
        let (indexes, task) = to_apply(&mut node);
        assert_eq!(indexes, expected);
        tasks.extend(task);
    }
    finish(&mut node, tasks.remove(0));
    assert_eq!(to_apply(&mut node).0, [5]);

    let mut node = follower(Config { max_committed_size_per_ready: 25, ..asynchronous() });
    let written = write(&mut node, append(2, (1, 1), entries(2, 2..=9), 9));
    finish(&mut node, written);
    assert_eq!([(); 2].map(|()| to_apply(&mut node).0), [vec![2, 3], vec![]], "the next entry does not fit");
}

#[test]
fn a_size_limit_spans_written_and_unwritten_entries() {
    let mut node = follower(config());
    deliver(&mut node, append(1, (1, 1), entries(1, 2..=4), 1));
    node.step(append(1, (1, 4), entries(1, 5..=7), 1)).expect("it is the leader");
    let limits = [0, 19, 20, 29, 30, 39, 40, 49, 50, 60];
    assert_eq!(
        limits.map(|limit| node.entries(2, limit).map(|found| found.len())),
        [1, 1, 2, 2, 3, 3, 4, 4, 5, 6].map(Ok)
    );

    // A small entry must not overtake a large one that does not fit.
    let mut node = follower(config());
    deliver(&mut node, append(1, (1, 1), vec![Entry { term: 1, index: 2, ..Entry::proposal("x".repeat(100)) }], 1));
    node.step(append(1, (1, 2), entries(1, 3..=3), 1)).expect("it is the leader");
    assert_eq!(node.entries(1, 50), Ok(entries(1, 1..=1)));
}

#[test]
fn a_new_leader_replaces_unwritten_entries_from_the_first_conflict() {
    let conflict = |index| format!("INFO found conflict at index {index} [existing term: 2, conflicting term: 3]");
    let cases = [
        (2, vec![1, 3], vec![conflict(2), "INFO replace the unstable entries from index 2".into()]),
        (4, vec![1, 2, 2, 3], vec![conflict(4), "INFO truncate the unstable entries before index 4".into()]),
        (5, vec![1, 2, 2, 2, 3], vec![conflict(5), "INFO truncate the unstable entries before index 5".into()]),
        (6, vec![1, 2, 2, 2, 2, 3], vec![]),
    ];
    for (index, expected, lines) in cases {
        let mut node = follower(asynchronous());
        write(&mut node, append(2, (1, 1), entries(2, 2..=5), 1));
        assert!(log_lines(&mut node).iter().all(|line| !line.contains("unstable")));
        node.step(from(2, Heartbeat, 3)).expect("it is the leader");
        log_lines(&mut node);
        let second =
            write(&mut node, append(3, (expected[index as usize - 2], index - 1), entries(3, index..=index), 1));
        assert_eq!((terms(&node), second.entries), (expected, entries(3, index..=index)));
        assert_eq!(log_lines(&mut node), lines);
    }
}

#[test]
fn a_write_that_ends_in_a_later_term_confirms_no_entries() {
    let mut node = follower(asynchronous());
    let written = write(&mut node, append(2, (1, 1), entries(2, 2..=2), 2));
    write(&mut node, from(3, Heartbeat, 3));
    log_lines(&mut node);
    finish(&mut node, written);
    let line = "INFO 1 [term: 3] ignored entry appends from a MsgStorageAppendResp message with lower term [term: 2]";
    assert_eq!((log_lines(&mut node), to_apply(&mut node).0), (vec![line.to_owned()], vec![]));
}

#[test]
fn a_snapshot_counts_as_applied_when_it_is_written_whatever_the_term() {
    for term in [2, 3] {
        let mut node = follower(asynchronous());
        let written = write(&mut node, Message { snapshot: snapshot(7, 2), ..from(2, Snap, 2) });
        assert_eq!((&written.snapshot, node.basic_status().first_index), (&snapshot(7, 2), 8));
        node.campaign().expect("the member works");
        assert_eq!(role(&node), Role::Follower, "it does not campaign before that");
        receive(&mut node, from(2, Heartbeat, term));
        log_lines(&mut node);
        finish(&mut node, written);
        assert_eq!((node.basic_status().applied, log_lines(&mut node)), (7, vec![]));
    }
}

#[test]
fn the_stored_commit_index_must_be_within_the_log() {
    for (commit, is_valid) in [(4, false), (5, true), (6, true), (7, false)] {
        let mut storage = MemStorage::new();
        storage.apply_snapshot(snapshot(5, 1).expect("it exists")).expect("the first snapshot");
        storage.append(&entries(1, 6..=6)).expect("the next entry");
        storage.set_hard_state(HardState { term: 1, vote: 0, commit });
        let error = RawNode::new(Config { applied: 5, ..config() }, storage).err();
        assert_eq!(error, (!is_valid).then(|| Error::Fatal(format!("1 state.commit {commit} is out of range [5, 6]"))));
    }
}

#[test]
fn a_member_cannot_have_applied_more_than_is_committed() {
    let error = RawNode::new(Config { applied: 1, ..config() }, MemStorage::new()).err();
    assert_eq!(error, Some(Error::Fatal("applied(1) is out of range [prevApplied(0), committed(0)]".into())));
}

#[test]
fn with_synchronous_storage_committed_entries_are_ready_together_with_their_write() {
    let ready = receive(&mut follower(config()), append(2, (1, 1), entries(2, 2..=3), 3));
    assert_eq!((ready.entries, ready.committed_entries), (entries(2, 2..=3), entries(2, 2..=3)));
}
